"""Compare a class of servers with Raft, one step at a time.

differences.py     the entrance: find the smallest situation in which a class differs from Raft
situations/        the situations that are tried
case.py            one situation, with both outcomes
claims.py          what must be true of an outcome; the checks are in state_claims.py and message_claims.py
allowances.py      steps that differ from Raft's and are still right
shortcuts.py       steps in which a class dares more than Raft
baseline.py        which steps of a class are still Raft's own, so that `fuzz` need not compare them
designs.py         Raft with the choices of the class
reasons.py         the rule behind a difference
wording.py         situations in words
purity.py          whether the class always does the same in the same situation
"""
