"""Search for a shorter way to the mistake that a random run has shown."""

from collections import Counter
from dataclasses import replace

from raft_lab.check.counterexample import Counterexample
from raft_lab.check.explore import Report, explore
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.check.search.moves import Bounds
from raft_lab.sim import Action, Cluster, Violation, World, actions as act
from raft_lab.sim.invariants.of_consensus import CONSENSUS_INVARIANTS
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.invariants.registry import INVARIANTS
from raft_lab.sim.traits import ServerTraits

SHORTER_STATES = 15_000  # the limit for finding a shorter counterexample

_BOUND_OF_VERB = {  # the bound of a search that allows each kind of action; the other kinds are free
    "propose": "commands",
    "heartbeat": "heartbeats",
    "crash": "crashes",
    "drop": "drops",
    "duplicate": "duplicates",
    "read": "reads",
    "reconfigure": "reconfigurations",
    "transfer_leadership": "transfers",
    "compact": "compactions",
}


def search_for_shorter(run: Counterexample) -> Counterexample:
    """Return a shorter run that breaks the same invariant, or `run` if a search with its kinds of actions finds none.

    Shrinking only leaves actions out. A search can also find another way to the same mistake.
    """
    name = run.violation.invariant
    is_invariant = any(invariant.name == name for invariant in (*INVARIANTS, *CONSENSUS_INVARIANTS, *SHOP_INVARIANTS))
    can_be_searched = is_invariant or name == NO_HANDLER_FAILS  # unlike progress and linearizability
    is_short_enough = len(run.actions) < 3
    if is_short_enough or not can_be_searched:
        return run
    start = Cluster.at(run.start, origin=run.origin)
    invariants = [name] if is_invariant else []  # every search notices a handler that fails
    report = explore(start, bounds=_bounds_for_shorter(run), invariants=invariants)
    shorter = _counterexample_in(report)
    if shorter is None or shorter.violation.invariant != name:
        return run
    return replace(shorter, minimal=True)


def _bounds_for_shorter(run: Counterexample) -> Bounds:
    """Return bounds that allow as many actions of each kind as `run` has, but fewer in total."""
    used = Counter(_bound_of(action) for action in run.actions if action.verb in _BOUND_OF_VERB)
    term = _term_after(run.start, elections=2)
    return Bounds(term=term, log=4, states=SHORTER_STATES, depth=len(run.actions) - 1, **used)


def _bound_of(action: Action) -> str:
    if isinstance(action, act.Reconfigure) and action.single:
        return "single_changes"
    return _BOUND_OF_VERB[action.verb]


def _term_after(world: World, elections: int) -> int:
    """Return the highest term that this many more elections can reach. In Paxos, a candidate skips others' terms."""
    terms_per_election = len(world.servers) if ServerTraits(world.behaviour).algorithm == "Paxos" else 1
    return max(state.current_term for state in world.servers.values()) + elections * terms_per_election


def _counterexample_in(report: Report) -> Counterexample | None:
    """Return the run that breaks an invariant, or in which a handler fails."""
    failing = report.failing
    if failing is None:
        return report.counterexample
    violation = Violation(NO_HANDLER_FAILS, report.failure, failure_kind=report.failure_kind)
    return Counterexample(failing.start, failing.actions, violation, shortest=True, origin=failing.origin)
