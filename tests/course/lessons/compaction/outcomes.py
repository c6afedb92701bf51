"""What the runs of lesson 03 must show."""

from course.outcome_facts import before
from raft_lab.sim import scenarios

SHOWS_THE_ANSWER = {
    "03-tail": lambda c: before(c).server("S3").log.last_index == 5 and c["S3"].log.last_index == 3,
    "03-spare": lambda c: "One Ticket per Seat" in {broken.invariant for broken in c.now.violations},
}

LAST_FRAME_ANSWERS = {
    "03-restart": lambda picture: picture.runs[0][-1]["memory"] == {"last_applied": 0, "table": {}},
    "03-mo": lambda picture: picture.runs[0][-1]["slips"][-1]["outcome"] == "refused",
}

WHAT_IT_LEADS_TO = {
    "a_tail_that_does_not_fit": (
        scenarios.stray_tail_start,
        lambda c: [broken.invariant for _, broken in c.violations] == ["Log Terms"],
    )
}

WITHOUT_A_RUN = set()
