"""Say what a campaign has checked. "No run broke an invariant" means less for a class that promises less than Raft."""

from collections.abc import Iterable

from raft_lab.base.words import names
from raft_lab.check.fuzz.generation.relatives import has_own_quorums
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.stepper import LINEARIZABILITY
from raft_lab.sim.invariants.promised import not_promised_by
from raft_lab.sim.invariants.summary import what_was_checked
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import promised_by


def extent_in_words(plan: Plan, mixes: Iterable[Mix]) -> str:
    """Return the sentences about a class whose runs came from these `mixes`. If it is plain Raft, return ''."""
    mixes = list(mixes)
    if not mixes or not (ServerTraits(plan.server).is_relative or _promises_less(plan)):
        return ""
    lines = [_invariants(plan), _at_the_end(plan, mixes)]
    if has_own_quorums(plan.server):
        lines.append(_sizes(mixes))
    return "\n".join(line for line in lines if line)


def _promises_less(plan: Plan) -> bool:
    """Return whether a class leaves out some of Raft's invariants. A program has checks of its own for them."""
    return not ServerTraits(plan.server).program and bool(not_promised_by(plan.server))


def _invariants(plan: Plan) -> str:
    promised = promised_by(plan.server, also=plan.invariants or ())
    return what_was_checked(plan.server, [invariant for invariant in promised if _counts(invariant.name, plan)])


def _at_the_end(plan: Plan, mixes: list[Mix]) -> str:
    checks = dict.fromkeys([*(mix.goal for mix in mixes), LINEARIZABILITY])
    counted = [name for name in checks if _counts(name, plan)]
    return f"Checked at the end of each run: {', '.join(counted)}." if counted else ""


def _counts(name: str, plan: Plan) -> bool:
    return plan.invariants is None or name in plan.invariants


def _sizes(mixes: list[Mix]) -> str:
    sizes = sorted({size for mix in mixes for size in mix.sizes})
    return (
        f"Cluster size: {names([str(size) for size in sizes])}. The same quorums can give another result with another "
        "number of servers; choose it with size=… or --size."
    )
