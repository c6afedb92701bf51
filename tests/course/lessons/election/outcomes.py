"""What the runs of lesson 01 must show."""

from course.outcome_facts import has_just_erased, has_just_won, leaders

SHOWS_THE_ANSWER = {
    "01-stopwatches": lambda c: has_just_won(c, "S2") and leaders(c) == {"S2": 1},
    "01-ben": lambda c: has_just_erased(c, "S2", "Ben") and "Ben" not in str(c["S1"].log) and not c.violations,
}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
