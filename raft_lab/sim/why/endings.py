"""Lead from the end of a run to its first hop: the line that broke a promise, or the field that stands still."""

from dataclasses import replace
from typing import TYPE_CHECKING

from raft_lab.raft import State
from raft_lab.raft.state import Candidate, Leader
from raft_lab.sim.actions import Crash, Wipe
from raft_lab.sim.why.hop import Hop, shown_for
from raft_lab.sim.why.origins import why_field
from raft_lab.sim.why.stayed import why_stayed
from raft_lab.sim.why.steps import trace_of

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step, Violation

_FIELDS_OF = {
    "role": ("Leader Completeness", "Election Safety", "Elected by a Majority", "Role Moves"),
    "commit_index": ("Commit Rule", "A Quorum Has It", "State Machine Safety"),
    "log": ("Committed Stays", "A Quorum Has It", "Log Matching", "Log Terms", "Leader Append-Only"),
    "voted_for": ("One Vote", "Votes Stay"),
    "votes": ("Votes Are Real",),
    "match_index": ("Progress Is True", "Match Only Grows"),
}
"""The invariants that are about a field. For the others, the trail begins at the step's last change."""


def why_broken(step: "Step", violation: "Violation") -> Hop:
    """Return the line in a step that broke an invariant."""
    name, broke = step.action.actor if step.action else "", f"“{violation.invariant}” broke"
    if isinstance(step.action, Crash | Wipe):
        return Hop(step, f"{broke} when {name} crashed")
    trace = trace_of(step)
    changes = [change for visit in trace.visits for change in visit.changes if change.new]
    fields = [field for field, invariants in _FIELDS_OF.items() if violation.invariant in invariants]
    meant = [change for field in fields for change in changes if change.affects(field)]
    if changes and (hop := why_field(step, name, (meant[0] if meant else changes[-1]).key)).step is step:
        return replace(hop, words=f"{broke} {'when' if meant else 'in the step in which'} {hop.words}")
    last = trace.sendings[-1].visit if trace.sendings else next(reversed(trace.visits), None)
    return Hop(step, f"{broke} when {name or 'the cluster'} took this step", last and shown_for(last))


def why_stuck(step: "Step") -> Hop | None:
    """Return why the field stays at which a run makes no progress, or None if no line has kept it so."""
    running = [state for name, state in step.world.servers.items() if not step.world.standstill(name)]
    return next(filter(None, (why_stayed(step, name, key) for name, key in _fields_that_lag(running))), None)


def _fields_that_lag(running: list[State]) -> list[tuple[str, str]]:
    latest = sorted(running, key=lambda state: (state.log.last_term, state.log.last_index), reverse=True)
    leader = max((state for state in running if state.is_leader), key=lambda state: state.current_term, default=None)
    if leader is None or not isinstance(leader.role, Leader):
        candidates = [state for state in latest if isinstance(state.role, Candidate)]
        return [(state.id, key) for key in ("votes", "voted_for", "current_term") for state in [*candidates, *latest]]
    last, names = leader.log.last_index, [state.id for state in running]
    behind = [peer for peer, known in leader.role.progress.items() if peer in names and known.match_index < last]
    return [
        *([(leader.id, "commit_index")] if leader.commit_index < last and not behind else ()),
        *((leader.id, f"match_index[{peer}]") for peer in behind),
        *((state.id, "commit_index") for state in running if state.commit_index < last),
        *((state.id, "last_applied") for state in running if state.last_applied < state.commit_index),
    ]
