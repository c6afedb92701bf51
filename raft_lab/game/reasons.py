"""Why a server says no or a false yes, and why a customer still waits. The reasons follow these servers' rules."""

from collections.abc import Iterator

from raft_lab.base.words import names
from raft_lab.raft import Command, Server, State
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote
from raft_lab.raft.rules import rule
from raft_lab.raft.state import Leader
from raft_lab.sim.actions import Deliver
from raft_lab.sim.shop.customers import Visit
from raft_lab.sim.shop.orders import shop_order_of
from raft_lab.sim.tape import Step
from raft_lab.sim.world import World


def why_no_vote(step: Step, is_for_visitors: bool) -> str:
    """Return why a server has refused its vote in this step, as the end of a sentence. Return '' if that is unknown."""
    behaviour = step.world.behaviour
    request = step.action.message if isinstance(step.action, Deliver) else None
    if not (isinstance(request, RequestVote) and isinstance(behaviour, type) and issubclass(behaviour, Server)):
        return ""  # a slow disk has held the refusal back, so this is not the step that decided it
    voter = behaviour(step.world.servers[request.dst])
    if request.term < voter.current_term:
        return f"{request.src} has missed a later election"
    if not voter.may_vote_for(request.src):
        return "a server votes only once in an election"
    if not voter.log_is_up_to_date(request.last_log_index, request.last_log_term):
        return f"{request.src}'s {'records are' if is_for_visitors else 'log is'} behind"
    return ""


def false_confirmations(step: Step) -> Iterator[tuple[str, str]]:
    """Yield a follower that accepts entries in this step although its log differs, and the words after "confirms"."""
    request = step.action.message if isinstance(step.action, Deliver) else None
    is_accepted = any(isinstance(reply, AppendEntriesReply) and reply.success for reply in step.transition.sent)
    if not (isinstance(request, AppendEntries) and is_accepted):
        return
    log = step.world.servers[request.dst].log
    indexes, previous = range(log.first_index, log.last_index + 1), request.prev_log_index
    if previous in indexes and log.term(previous) != request.prev_log_term:
        yield request.dst, f"{request.src}'s news, although the logs differ at entry {previous}"
    for index, entry in enumerate(request.entries, start=previous + 1):
        order = shop_order_of(entry.value.op) if isinstance(entry.value, Command) else None
        if order and index in indexes and log.term(index) == entry.term and log.entry(index) != entry:
            reason = f"another entry {index} of term {entry.term} is already there"
            yield request.dst, f"{order.customer}'s order without storing it: {reason}"


def why_no_ticket(visit: Visit, world: World) -> str:
    """Return why the server at which a customer waits has not committed the order, or '' if that is unknown."""
    state = world.servers[visit.server]
    if not isinstance(state.role, Leader) or not _has_uncommitted_entry(state, visit):
        return ""
    confirmed = {state.id} | {name for name, known in state.role.progress.items() if known.match_index >= visit.index}
    members = state.configuration
    are_separate = rule("separate majorities").holds(world.behaviour)
    for group in (members.old, members.voters) if are_separate else (members.old | members.voters,):
        if group and 2 * len(group & confirmed) <= len(group):
            return f"{state.id} needs more than half of {names(sorted(group))} to confirm the order"
    if visit.term < state.current_term and rule("current-term commit").holds(world.behaviour):
        return f"{state.id} does not count the copies of an order from an earlier term"
    return ""


def is_applied_by_follower(visit: Visit, step: Step) -> bool:
    """Return whether the server at which a customer waits applies the order in this step, but no longer leads."""
    if step.parent is None:
        return False
    before, after = step.parent.world.servers[visit.server], step.world.servers[visit.server]
    is_applied = before.last_applied < visit.index <= after.last_applied
    return is_applied and not after.is_leader and after.log.matches(visit.index, visit.term)


def _has_uncommitted_entry(state: State, visit: Visit) -> bool:
    is_in_log = state.commit_index < visit.index <= state.log.last_index
    return is_in_log and state.log.term(visit.index) == visit.term
