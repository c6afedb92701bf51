"""What the runs of lesson 08 must show."""

SHOWS_THE_ANSWER = {
    "08-lacks": lambda c: (
        c["S1"].is_leader and c["S1"].log.last_index < c.world.ghosts.committed.last_index and not c.violations
    )
}

WHAT_IT_LEADS_TO = {}

WITHOUT_A_RUN = set()
