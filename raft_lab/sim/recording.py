"""Runs that happened elsewhere: each step is a recorded state of one server."""

import functools
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Server, State
from raft_lab.raft.messages import Envelope
from raft_lab.sim.actions.action import Action
from raft_lab.sim.actions.messages import Deliver
from raft_lab.sim.world import Transition, World


class Recorded(Server):
    """Servers that are known only by their recorded states. Nothing new can happen to them.

    Attributes:
        promises: the names of the invariants that can be checked with what the recording contains.
        note: why majorities cannot be checked, or ''.
        is_recorded: always True. The cluster and the lab then offer no new actions.
    """

    promises: ClassVar[frozenset[str]] = frozenset(("Election Safety", "One Vote", "Terms Only Grow"))
    note: ClassVar[str] = ""
    is_recorded: ClassVar[bool] = True

    @classmethod
    def timers(cls, _: State) -> tuple[str, ...]:
        return ()


UNKNOWABLE = ("role", "votes", "log")
"""The parts of a recorded state that can be mere placeholders."""

MAJORITY = "Elected by a Majority"
COMMIT_RULE = "Commit Rule"
_INVARIANTS_OF_LOGS = (
    "Index Order",
    "Log Terms",
    "Log Matching",
    "State Machine Safety",
    "Leader Completeness",
    "Leader Append-Only",
    "Committed Stays",
    "Votes Stay",
)


@functools.cache
def recorded(knows_logs: bool, majorities: tuple[str, ...] = (), note: str = "") -> type[Recorded]:
    """Return the behaviour of recorded servers, with the invariants that their recording can show.

    Args:
        knows_logs: whether the recording contains the servers' log entries.
        majorities: which of `MAJORITY` and `COMMIT_RULE` can be checked. They need the lines of all servers.
        note: why they cannot be checked, or ''.
    """
    promises = Recorded.promises.union(majorities)
    if knows_logs:
        promises = promises.union(_INVARIANTS_OF_LOGS)
    return type("Recorded", (Recorded,), {"promises": promises, "note": note})


class RecordedMessage(Envelope):
    """A message about which little more than its name is known.

    Attributes:
        name: what the recorded program calls it.
    """

    name: str


class Arrive(Deliver):
    """A recorded message arrives. What the server then does is recorded, too.

    Attributes:
        message: the `RecordedMessage`.
        source: the file and the line that say so.
    """

    message: Any
    source: str
    verb: ClassVar[str] = Deliver.verb

    @property
    def words(self) -> str:
        """What happened, in a sentence."""
        return f"{self.message.dst} receives “{self.message.name}” from {self.message.src}."

    def refusal(self, _: World) -> None:
        return None

    def perform(self, world: World, _: int = 0) -> Transition:
        return Transition(world.minus(self.message))


class Record(Action):
    """A server has reached a recorded state.

    Attributes:
        state: that state.
        words: what happened, in a sentence.
        source: the file and the line that say so.
        sent: the messages that the server sent then.
        restarts: whether the server has forgotten what is not on its disk.
        is_down: whether the server is crashed now.
        unknown: for each server, which of `UNKNOWABLE` the recording does not tell at this step.
        tells_changes: whether the `words` tell a change of the state, and not only a stop, a restart or messages.
    """

    state: State
    words: str
    source: str
    sent: tuple[Any, ...] = ()
    restarts: bool = False
    is_down: bool = False
    unknown: Mapping[str, tuple[str, ...]] = FrozenMap()
    tells_changes: bool = True

    @property
    def actor(self) -> str:
        return self.state.id

    def perform(self, world: World, _: int = 0) -> Transition:
        crashed = world.crashed | {self.actor} if self.is_down else world.crashed - {self.actor}
        after = replace(world.with_state(self.state), crashed=crashed)
        return Transition(after.plus(self.sent), self.sent)
