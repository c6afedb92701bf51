"""Define what is compared: a situation, with Raft's outcome and that of another class."""

from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.check.compare.situations.situation import Crash, Situation
from raft_lab.raft import Message, Server
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import DiskWritten, Outcome, Receive, State


class Case(Value):
    """A situation, what Raft does in it, and what the other class does.

    In both outcomes, messages that begin to wait for the disk count as sent. Only the claim "disk" compares whether
    they wait.

    Attributes:
        situation: the server's state, and the event.
        expected: what Raft does.
        actual: what the other class does.
        is_free: whether the class may do anything that a single step cannot judge. That is so in `fuzz` and `explore`,
            which judge a whole design. An exercise asks for exactly what Raft does.
        raft: the class that has made Raft's step.
        sends_own: whether a free class sends messages of its own. The outcomes' messages leave those out.
    """

    situation: Situation
    expected: Outcome
    actual: Outcome
    is_free: bool = False
    raft: type[Server] = Server
    sends_own: bool = False

    def __post_init__(self) -> None:
        expected, actual = self._with_waiting_messages(self.expected), self._with_waiting_messages(self.actual)
        if self.is_free and any(map(is_own, actual.messages)):
            object.__setattr__(self, "sends_own", True)
            expected, actual = _without_own_messages(expected), _without_own_messages(actual)
        object.__setattr__(self, "expected", expected)
        object.__setattr__(self, "actual", actual)

    def _with_waiting_messages(self, outcome: Outcome) -> Outcome:
        """Return the outcome with the messages that this step has produced, whether they were sent or wait.

        When the disk is written, the messages that waited for it count as this step's own.
        """
        messages = (*outcome.state.waiting, *outcome.messages)
        if not isinstance(self.situation.event, DiskWritten):
            messages = messages[len(self.before.waiting) :]  # those that waited already belong to earlier steps
        return replace(outcome, messages=messages)

    @property
    def before(self) -> State:
        """The server's state before the event."""
        return self.situation.state

    @property
    def message(self) -> Message | None:
        """The message that arrives, or None if the event is something else."""
        event = self.situation.event
        return event.message if isinstance(event, Receive) else None

    @property
    def is_stale(self) -> bool:
        """Whether a message with an old term arrives."""
        return self.message is not None and self.message.term < self.before.current_term

    @property
    def is_crash(self) -> bool:
        """Whether the server crashes."""
        return isinstance(self.situation.event, Crash)

    @property
    def may_act_later(self) -> bool:
        """Whether a free class has noted something in its own fields. It may then be postponing its reaction."""
        own_fields = self.actual.state.extra
        return self.is_free and (own_fields != self.before.extra or any(own_fields.values()))


def _without_own_messages(outcome: Outcome) -> Outcome:
    return replace(outcome, messages=tuple(message for message in outcome.messages if not is_own(message)))


class Contrast(NamedTuple):
    """What was expected and what was found, as the two halves of one sentence.

    Attributes:
        expected: what Raft does.
        found: what the class does. A verdict shows this half alone, so it must make sense by itself.
        is_habit: whether that is safe, and can only cost time.
    """

    expected: str
    found: str
    is_habit: bool = False


def compare_values(name: str, expected: object, actual: object) -> Contrast | None:
    """Return the sentence for a value that is not what it should be, or None if it is."""
    if expected == actual:
        return None
    in_the_middle = name[0].lower() + name[1:] if name.startswith(("The ", "Entry ", "In ")) else name
    return Contrast(f"{name} should now be {expected};", f"with your code, {in_the_middle} is {actual}.")
