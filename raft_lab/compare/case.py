"""A situation, with Raft's result and that of another class."""

from dataclasses import replace
from typing import Any

from raft_lab.base.values import Value
from raft_lab.compare.situations.situation import Situation
from raft_lab.raft.state import DiskWritten, Outcome, Receive, State


class Case(Value):
    """A situation, what Raft does in it, and what the other class does."""

    situation: Situation
    right: Outcome
    found: Outcome
    is_free: bool = False  # whether the class may do whatever a single step cannot judge

    def __post_init__(self) -> None:
        """Count messages that wait for the disk as sent; the row "disk" compares whether they wait."""
        before = 0 if isinstance(self.situation.event, DiskWritten) else len(self.before.waiting)
        for name, outcome in (("right", self.right), ("found", self.found)):
            messages = (*outcome.state.waiting, *outcome.messages)[before:]
            object.__setattr__(self, name, replace(outcome, messages=messages))

    @property
    def before(self) -> State:
        return self.situation.state

    @property
    def remembers(self) -> bool:
        """Whether the class has noted something in its own fields, so that it may act later."""
        noted = self.found.state.extra
        return self.is_free and (noted != self.before.extra or any(noted.values()))

    @property
    def message(self) -> Any:
        return self.situation.event.message if isinstance(self.situation.event, Receive) else None

    @property
    def is_stale(self) -> bool:
        """Whether a message with an old term arrives."""
        return self.message is not None and self.message.term < self.before.current_term


Contrast = tuple[str, str]  # what was expected and what was found, as the two halves of one sentence
