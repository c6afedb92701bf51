"""Find the steps on which the outcome of a run depends."""

import functools
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.raft import Candidate, Leader, Server, State, messages as rpc
from raft_lab.raft.derived_classes import modified
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import Applied, ReadDone
from raft_lab.sim import actions, step_notes
from raft_lab.sim.copies import Copy
from raft_lab.sim.narration.key_steps.episodes import at_server
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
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
    """Return the steps at which a run breaks a promise, and the most telling ones in which it differs from Raft."""
    harmful = [step for step in run if step.violations]
    noted = {step: step_notes.departures[step].about for step in run if step in step_notes.departures}
    departures = list(noted) or [step for step in run if harmful and departs_from_raft(step)]
    first_of_each_kind = {noted.get(step): step for step in reversed(departures)}
    until_harm = run[: run.index(harmful[0]) + 1] if harmful and departures else ()
    # A step without effect is, for example, a wrong vote that the winner has not counted.
    without_effect = set(until_harm) - influences(until_harm) if until_harm else set()
    effective_last = sorted(departures, key=lambda step: step not in without_effect)
    return {*harmful[:1], *harmful[-1:], *first_of_each_kind.values(), *effective_last[-_LATEST_DEPARTURES:]}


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
    if acting is None or isinstance(step.action, actions.Wipe) or not _means_to_be_ours(acting.traits):
        return None
    clock_us = step.schedule.timing.local(acting.name, step.schedule.now_us)
    try:
        return acting.action.perform(replace(acting.before, behaviour=_ours_for(acting.traits.server)), clock_us)
    except Exception:  # a mistake can leave a state that our handlers never meet
        return None


def _means_to_be_ours(traits: ServerTraits) -> bool:
    """Return whether the servers are a change to our Raft or Paxos, and run in this process."""
    server = traits.server
    if traits.program or traits.is_read_from_logs or traits.is_sandboxed or not isinstance(server, type):
        return False
    return bool(modified(server)) and not (has_backup(server) or issubclass(server, Copy))


@functools.lru_cache(maxsize=16)
def _ours_for(server: type[Server]) -> type[Server]:
    """Return our Raft or Paxos with the optional rules, the snapshots and the state machine of a class."""
    designs = (cls for cls in server.__mro__ if vars(cls).get("is_paxos") or vars(cls).get("another_machine"))
    design: Any = with_rules(next(filter(is_ours, designs), Server), *server.rules_on)

    class Ours(design):  # type: ignore[misc]  # the base class is known only now
        compact_above = server.compact_above

        if ServerTraits(server).is_own_raft:  # its layers count that vote in their own way, which no task decides
            _count_own_vote = server._count_own_vote
            _is_the_only_voter = server._is_the_only_voter  # type: ignore[attr-defined]

        def _receive(self, m: rpc.Message) -> None:
            if not is_own(m):  # Raft has no handler for a user's message, so it changes nothing
                super()._receive(m)

        def _run_program(self, data: Any, op: Any) -> tuple[Any, Any]:
            return server(server.initial(self.id, self.log))._run_program(data, op)

    return Ours


def _essence(effect: Transition, name: str) -> tuple[object, ...]:
    """Return what matters for safety in a step. Which entries a leader sends, and when, does not."""
    state = effect.world.servers[name]
    promises = [_promise_in(message) for message in effect.sent]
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


def _promise_in(message: rpc.Message) -> object:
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
