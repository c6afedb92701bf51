"""Notice when a run breaks a property of Figure 3 in a way that customers would notice."""

from collections.abc import Sequence

from raft_lab.check.directed_runs.continuation import Harmed
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft import State
from raft_lab.sim import Violation
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.of_raft import election_safety
from raft_lab.sim.invariants.reading import order_in
from raft_lab.sim.shop.orders import ANY


def watch_for_harm(steps: Sequence[ServerStep]) -> None:
    """Raise `Harmed` if a term has two leaders after these steps, or if a committed order is missing."""
    step = steps[-1]
    ghosts = step.after.ghosts
    if reason := next(election_safety(step.new, ghosts), None):
        raise Harmed(steps, Violation("Election Safety", str(reason)))
    has_new_commit = ghosts.committed is not step.before.ghosts.committed
    for state in step.after.servers.values() if has_new_commit else [step.new]:
        if violation := _missing_order(state, ghosts):
            raise Harmed(steps, violation)


def _missing_order(state: State, ghosts: Ghosts) -> Violation | None:
    """Return how a server leads or commits without a committed order. A lost no-op would convince no student."""
    log, committed = state.log, ghosts.committed
    for index in range(log.common_with(committed) + 1, committed.last_index + 1):
        entry = committed.entry(index)
        order = order_in(entry)
        if order is None or order.seat == ANY or any(own.value == entry.value for _, own in log):
            continue
        lost = f"{order.customer}'s committed order"
        if state.is_leader and ghosts.commit_term(index) <= state.current_term:
            reason = f"{state.id} leads term {state.current_term} without {lost}."
            return Violation("Leader Completeness", reason, (state.id,), entry=entry)
        if index <= min(state.commit_index, log.last_index):
            reason = f"{state.id} commits another entry in place of {lost}."
            return Violation("State Machine Safety", reason, (state.id,))
    return None
