"""What the runs of lesson 04 must show."""

SHOWS_THE_ANSWER = {}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
