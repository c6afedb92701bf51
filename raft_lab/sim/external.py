"""What the simulator asks of servers that are separate programs."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, ClassVar

from raft_lab.raft import Server, State

if TYPE_CHECKING:
    from raft_lab.sim.narration.wording import Sentence

REFUSED = "an error that promises no effect"
"""The reply in the answer of a program that refuses a request later than at once."""


class ExternalServer(Server):
    """The base class of servers that are processes (`raft_lab.tools.programs`).

    We know only what such a server reports about itself. Its states cannot be made up, and each step is slow.

    Attributes:
        recorder: the subclass of `Recorder` that turns its runs into histories.
    """

    recorder: ClassVar[type[Any]]

    @classmethod
    def client_of(cls, state: State) -> str:
        """Return the name of the client that sends the next request to this server."""
        raise NotImplementedError

    @classmethod
    def broken_by(cls, before: Any, action: Any, done: Any) -> Iterator[Any]:
        """Yield a `Violation` for each rule that a step broke, among those that `Server` keeps for its subclasses."""
        raise NotImplementedError

    @classmethod
    def reports_the_same(cls, old: State, new: State) -> bool:
        """Return whether two states of a server differ only in the lines that it has read."""
        raise NotImplementedError

    @classmethod
    def explain(cls, step: Any) -> "Sentence":
        """Say what the server did in a `ServerStep`. The lab's own narrator would give Raft's reasons for it."""
        raise NotImplementedError

    @classmethod
    def describe_run(cls, run: Any) -> str:
        """Return the text of a `Counterexample`."""
        raise NotImplementedError
