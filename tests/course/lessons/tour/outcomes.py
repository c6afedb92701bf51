"""What the runs of lesson 00 must show."""

from course.outcome_facts import votes

SHOWS_THE_ANSWER = {
    "00-two": lambda c: votes(c, "S2") == 1 and c["S2"].current_term == 1 + 3 and not c.leader,
    "00-votes": lambda c: votes(c, "S5") == 2 and not c.messages and not c.leader,
}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
