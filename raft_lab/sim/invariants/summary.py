"""Say which invariants a search has checked, for servers that make other promises than Raft."""

from collections.abc import Collection

from raft_lab.base.words import inflected
from raft_lab.sim.behaviour import Behaviour, behaviour_name
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.promised import not_promised_by, promised_by
from raft_lab.sim.invariants.registry import Invariant

_MAX_INVARIANTS_NAMED = 10  # if there are more of Raft's invariants, give only their number
_RAFT_NAMES = frozenset(invariant.name for invariant in RAFT_INVARIANTS)


def what_was_checked(behaviour: Behaviour, checked: Collection[Invariant]) -> str:
    """Name the `checked` invariants, and those of Raft that the class leaves out. Return '' if it promises all."""
    left_out = not_promised_by(behaviour)
    if not left_out:
        return ""
    server = behaviour_name(behaviour)
    if not any(invariant.name in _RAFT_NAMES for invariant in promised_by(behaviour)):
        not_checked = f"Not checked: Raft's invariants, because {server} promises none of them."
    else:
        them = inflected(len(left_out), "it", "them")
        not_checked = f"Not checked, because {server} does not promise {them}: {_listed(left_out)}."
    return f"Checked: {_listed([invariant.name for invariant in checked])}.\n{not_checked}"


def _listed(names: list[str]) -> str:
    others = [name for name in names if name not in _RAFT_NAMES]
    of_raft = len(names) - len(others)
    if of_raft > _MAX_INVARIANTS_NAMED:
        names = [*others, f"{of_raft} of Raft's invariants"]
    return ", ".join(names) or "nothing"
