"""Find the steps on which the outcome of a run depends."""

from collections.abc import Sequence
from dataclasses import replace

from raft_lab.raft import Candidate, Leader, Server, State, messages as rpc
from raft_lab.raft.state import Applied, ReadDone
from raft_lab.sim import actions
from raft_lab.sim.narration.key_steps.episodes import at_server
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.tape import Step
from raft_lab.sim.world import Transition

_LATEST_DEPARTURES = 2  # a mistake may repeat at every step; these and the first one are enough to show it


def influences(run: Sequence[Step]) -> set[Step]:
    """Return the steps that have happened before the outcome, in Lamport's sense.

    If a promise breaks, the outcome is at the servers that it names, and at the one that acts last. Otherwise, it is at
    all servers. A step has influenced the outcome if a chain of messages leads from that step to one of them.
    """
    concerned = {name for step in run for violation in step.violations for name in violation.servers}
    last = at_server(run[-1])
    concerned |= {last.name} if last and concerned else set(run[-1].world.servers)
    received: set[rpc.Message] = set()
    found = set()
    for step in reversed(run):
        acting = at_server(step)
        if acting and (acting.name in concerned or received.intersection(step.transition.sent)):
            found.add(step)
            concerned.add(acting.name)
            if acting.message:
                received.add(acting.message)
    return found


def turns_of(run: Sequence[Step]) -> set[Step]:
    """Return the steps at which a run that breaks a promise goes wrong. Other runs have none."""
    harmful = [step for step in run if step.violations]
    if not harmful:
        return set()
    departures = [step for step in run if departs_from_raft(step)]
    until_harm = run[: run.index(harmful[0]) + 1]
    without_effect = set(until_harm) - influences(until_harm)  # such as a wrong vote that the winner has not counted
    effective_last = sorted(departures, key=lambda step: step not in without_effect)
    return {harmful[0], harmful[-1], *departures[:1], *effective_last[-_LATEST_DEPARTURES:]}


def departs_from_raft(step: Step) -> bool:
    """Return whether our own server would have done something else. That is no verdict: both ways may be safe."""
    acting = at_server(step)
    if acting is None or not acting.traits.is_changed_raft:
        return False
    usual = usual_effect(step)
    return usual is not None and _essence(usual, acting.name) != _essence(step.transition, acting.name)


def usual_effect(step: Step) -> Transition | None:
    """Return what our own server does in the place of the one that acts, or None if it cannot take that place."""
    acting = at_server(step)
    if acting is None or isinstance(step.action, actions.Wipe):
        return None
    traits = acting.traits
    if traits.is_relative or traits.program or traits.is_read_from_logs:
        return None
    ours = Shop if traits.sells_tickets else Server
    clock_us = step.schedule.timing.local(acting.name, step.schedule.now_us)
    try:
        effect = acting.action.perform(replace(acting.before, behaviour=with_rules(ours, *traits.rules_on)), clock_us)
    except Exception:  # a mistake, or another state machine, can leave a state that our handlers never meet
        return None
    if traits.has_machine_of(ours):
        return effect
    state = replace(effect.world.servers[acting.name], machine=acting.new.machine)  # other data is no departure
    return replace(effect, world=replace(effect.world, servers=effect.world.servers.with_item(acting.name, state)))


def _essence(effect: Transition, name: str) -> tuple[object, ...]:
    """Return what matters for safety in a step. Which entries a leader sends, and when, does not."""
    state = effect.world.servers[name]
    promises = [promise_in(message) for message in effect.sent]
    answers = [type(answer) for answer in effect.answers if isinstance(answer, Applied | ReadDone)]
    standing = (state.current_term, state.voted_for, type(state.role), _support(state))
    return (
        *standing,
        state.log,
        state.commit_index,
        state.last_applied,
        state.machine,
        answers,
        list(filter(None, promises)),
    )


def promise_in(message: rpc.Message) -> object:
    """Return what a reply promises: a vote, or the log up to an index. Return None for other messages."""
    match message:
        case rpc.RequestVoteReply(vote_granted=True):
            return "a vote"
        case rpc.AppendEntriesReply(success=True) | rpc.InstallSnapshotReply():
            return message.match_index
    return None


def _support(state: State) -> object:
    """Return the votes that a candidate has counted, or the copies of which a leader knows."""
    if isinstance(state.role, Leader):
        return {peer: progress.match_index for peer, progress in state.role.progress.items() if progress.match_index}
    return state.role.votes if isinstance(state.role, Candidate) else None
