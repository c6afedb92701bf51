"""A restarted member serves its store only after it has rebuilt it.

A crash takes the store back to the last snapshot, and the member must learn from a leader which later entries are
committed. Until then, it would deny keys that it has already shown. So its state notes where its log ended, and the
note goes when the member has applied that entry, or one of a later term. Raft's own rules never read the note.
"""

from dataclasses import replace

from raft_lab.base.values import is_same
from raft_lab.raft import Outcome, State
from raft_lab.raft.state import REBUILDS_UP_TO

_FIRST_ENTRY = (1, 1)  # A goal is a term and an index. This is the goal of a member that crashes with an empty log.


def is_rebuilt(state: State) -> bool:
    """Return whether a member may serve its own store: that is at least as new as before any of its crashes."""
    return REBUILDS_UP_TO not in state.extra


def begin_rebuilding(before: State, crashed: State) -> State:
    """Return the state that a crash has left, with a note of how far the log went `before` it."""
    end_of_log = (before.log.last_term, before.log.last_index)
    return _with_goal(crashed, max(end_of_log, before.extra.get(REBUILDS_UP_TO, _FIRST_ENTRY)))


def continue_rebuilding(before: State, outcome: Outcome) -> Outcome:
    """Return the outcome of a step, with the note of the state `before` it if that is still needed."""
    if is_rebuilt(before):
        return outcome
    after = _with_goal(outcome.state, before.extra[REBUILDS_UP_TO])
    return replace(outcome, state=before if is_same(after, before) else after)


def _with_goal(state: State, goal: tuple[int, int]) -> State:
    """Return the state with the note, or without it if the member has reached the goal."""
    index = min(state.last_applied, state.log.last_index)  # a faulty Raft can lose applied entries
    is_reached = index >= state.log.snapshot.last_included_index and (state.log.term(index), index) >= goal
    if is_reached:
        return as_rebuilt(state)
    return replace(state, extra=state.extra.with_item(REBUILDS_UP_TO, goal))


def as_rebuilt(state: State) -> State:
    """Return the state without the note."""
    return state if is_rebuilt(state) else replace(state, extra=state.extra.without(REBUILDS_UP_TO))
