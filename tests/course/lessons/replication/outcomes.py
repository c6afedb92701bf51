"""What the runs of lesson 02 must show."""

from course.outcome_facts import before
from raft_lab.sim import scenarios

SHOWS_THE_ANSWER = {
    "02-mos-plan": lambda c: [broken.invariant for broken in c.now.violations] == ["One Ticket per Seat"],
    "02-check": lambda c: (
        c["S2"].log == before(c).server("S2").log and [m.success for m in c.messages if m.src == "S2"] == [False]
    ),
}

WHAT_IT_LEADS_TO = {
    "no_consistency_check": (
        scenarios.log_conflict_start,
        lambda c: [broken.invariant for _, broken in c.violations] == ["Log Matching"],
    )
}

WITHOUT_A_RUN = set()
