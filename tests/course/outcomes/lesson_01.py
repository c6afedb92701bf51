"""What the runs of lesson 01 must show."""

from course.outcomes.facts import has_just_erased, has_just_won, leaders

SHOWS_THE_ANSWER = {
    "01-stopwatches": lambda c: has_just_won(c, "S2") and leaders(c) == {"S2": 1},
    "01-ben": lambda c: has_just_erased(c, "S1", "Ben") and c["S1"].current_term == 2 and not c.violations,
    "01-longer-log": lambda c: (
        (c["S3"].current_term, c["S3"].voted_for) == (3, None)
        and c["S1"].log.last_index > c["S3"].log.last_index
        and (c["S1"].log.last_term, c["S3"].log.last_term) == (1, 2)
        and bool(c.world.customers.tickets("Cleo"))
    ),
}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
