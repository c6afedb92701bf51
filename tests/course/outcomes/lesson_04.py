"""What the runs of lesson 04 must show."""

from course.outcomes.facts import before, has_just_committed

SHOWS_THE_ANSWER = {
    "04-leader": lambda c: has_just_committed(c, "S1") and before(c).server("S1").is_leader and not c["S1"].is_leader
}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
