"""What the runs of lesson 03 must show."""

from course.outcomes.facts import before, ever_led
from raft_lab.sim import scenarios

SHOWS_THE_ANSWER = {
    "03-mo": lambda c: {broken.invariant for _, broken in c.violations} == {"Tickets Stay Valid"},
    "03-how-much": lambda c: c["S1"].log.first_index == c["S1"].log.last_index == 5,
    "03-tail": lambda c: before(c).server("S3").log.last_index == 5 and c["S3"].log.last_index == 3,
    "03-power": lambda c: c["S3"].last_applied >= 2 and "Ben" in str(c["S3"].log.entry(2)) and not ever_led(c, "S3"),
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
    ),
    "a_snapshot_without_sessions": (
        scenarios.with_a_session,
        lambda c: "Snapshot Is the Prefix" in {broken.invariant for _, broken in c.violations},
    ),
}

WITHOUT_A_RUN = set()
