"""The invariants: what must hold in every run.

    registry.py      what an invariant is, and the list `INVARIANTS`
    alarms.py        the `Alarm` that each declares beside its function: what people read when it is broken
    of_raft/         Raft's invariants, by subject
    of_consensus.py  invariants that compare only commands, and so also hold in Paxos
    of_the_shop.py   the shop's promises to its customers
    promised.py      which of all these are checked for a class
    counting.py      how the invariants count votes and copies
    reading.py       what several of them read from a step or a log

These names are imported at once. So however `INVARIANTS` is imported, Raft's invariants are already in it.
"""

from raft_lab.sim.invariants import of_raft
from raft_lab.sim.invariants.registry import INVARIANTS, Change, Invariant, Invariants, Scope, invariant

__all__ = ["INVARIANTS", "Change", "Invariant", "Invariants", "Scope", "invariant", "of_raft"]
