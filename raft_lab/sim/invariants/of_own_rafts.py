"""Raft's invariants as they are checked for a student's own Raft.

A few of them also demand habits of our own handlers, which Figure 2 does not ask for. Nothing corrects a student's
values, so for their Raft, only the part on which safety depends is checked.
"""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.raft import Command, Machine, State
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.of_raft.clients import fresh_reads, snapshot_is_the_prefix, state_is_the_fold, stored_reply
from raft_lab.sim.invariants.of_raft.elections import votes_are_real
from raft_lab.sim.invariants.of_raft.logs import false_matches
from raft_lab.sim.invariants.registry import Change, Invariant, Reasons
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.world import World

ONLY_HABITS = frozenset({"Match Only Grows"})
"""A late reply may lower `match_index`. That costs only a message."""


def _votes_of_others_are_real(change: Change, after: World) -> Reasons:
    """Let a candidate count its own vote before it is on disk. It cannot win before then, because its requests wait."""
    for reason in votes_are_real(change, after):
        is_unsaved = getattr(reason, "kind", None) is ViolationKind.VOTE_NOT_SAVED
        if not (is_unsaved and getattr(reason, "servers", ()) == (change.new.id,)):
            yield reason


def _state_is_the_fold(state: State, ghosts: Ghosts) -> Reasons:
    return state_is_the_fold(replace(state, machine=_unrenewed(state.machine, state.last_applied, ghosts)), ghosts)


def _snapshot_is_the_prefix(state: State, ghosts: Ghosts) -> Reasons:
    snapshot = state.log.snapshot
    machine = _unrenewed(snapshot.machine, snapshot.last_included_index, ghosts)
    if machine is not snapshot.machine:
        state = replace(state, log=type(state.log)(replace(snapshot, machine=machine)))
    return snapshot_is_the_prefix(state, ghosts)


def _unrenewed(machine: Machine, index: int, ghosts: Ghosts) -> Machine:
    """Return a state machine with our sessions, if it differs only because repeated commands have kept them alive."""
    if not ghosts.committed.snapshot.last_included_index <= index <= ghosts.committed.last_index:
        return machine
    ours = ghosts.machine(index).sessions
    if machine.sessions == ours:
        return machine
    for client, session in ours.items():
        theirs = machine.sessions.get(client)
        if (
            theirs is None
            or theirs.active_us < session.active_us
            or replace(theirs, active_us=0) != replace(session, active_us=0)
        ):
            return machine
    return replace(machine, sessions=ours)


def _unless_a_renewal_matters(reasons: Callable[..., Reasons]) -> Callable[..., Reasons]:
    """Return a check that does not compare with our state machine if a student's may rightly differ from it."""

    def relaxed(subject: State | Change, *others: Ghosts) -> Reasons:
        for reason in reasons(subject, *others):
            if _a_renewal_matters(subject.ghosts if isinstance(subject, Change) else others[0]):
                return
            yield reason

    return relaxed


def _a_renewal_matters(ghosts: Ghosts) -> bool:
    """Return whether a client has used a session that has expired for us, but that a repeat may have kept alive."""
    committed = ghosts.committed
    repeated: set[str] = set()
    for index in range(committed.first_index, committed.last_index + 1):
        command = committed.entry(index).value
        if isinstance(command, Command) and command.client:
            before, after = (ghosts.machine(each).sessions.get(command.client) for each in (index - 1, index))
            if command.client in repeated and (after is None or after.seq == 0):
                return True
            if command.seq and before is not None and before == after:
                repeated.add(command.client)
    return False


_RELAXED: dict[str, Callable[..., Reasons]] = {
    "Progress Is True": false_matches,  # a `next_index` that is too low only repeats entries
    "Votes Are Real": _votes_of_others_are_real,
    "State Is the Fold": _unless_a_renewal_matters(_state_is_the_fold),
    "Snapshot Is the Prefix": _unless_a_renewal_matters(_snapshot_is_the_prefix),
    "Stored Reply": _unless_a_renewal_matters(stored_reply),
    "Fresh Reads": _unless_a_renewal_matters(fresh_reads),
}


def for_an_own_raft(invariant: Invariant) -> Invariant:
    """Return one of Raft's invariants as it is checked for a student's own Raft."""
    reasons = _RELAXED.get(invariant.name)
    if reasons is None:
        return invariant
    return replace(invariant, ask=lambda *subjects: next(reasons(*subjects), None), reasons=reasons)
