"""The invariants. `of_raft.py` states those of Raft, and `registry.py` says what an invariant is and keeps the list.

These names are imported at once. So however `INVARIANTS` is imported, Raft's invariants are already in it.
"""

from raft_lab.sim.invariants import of_raft
from raft_lab.sim.invariants.registry import INVARIANTS, Change, Invariant, Invariants, Scope, invariant

__all__ = ["INVARIANTS", "Change", "Invariant", "Invariants", "Scope", "invariant", "of_raft"]
