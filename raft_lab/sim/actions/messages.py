"""What can happen to one copy of a message in flight."""

from raft_lab.base.errors import with_python
from raft_lab.raft import state as events
from raft_lab.raft.messages import Envelope, Message
from raft_lab.sim.actions.action import Action
from raft_lab.sim.actions.clock import is_span
from raft_lab.sim.world import Transition, World


class OnMessage(Action):
    """Something that happens to one copy of a message in flight.

    Attributes:
        message: the message, such as one of `cluster.messages`.
    """

    message: Message

    def refusal(self, world: World) -> str | None:
        if not isinstance(self.message, Envelope):
            return with_python(f"{self.message!r} is not a message", "; cluster.messages lists those in flight")
        if self.message not in world._stored_network:
            what = f"{type(self.message).__name__} from {self.message.src} to {self.message.dst}"
            return with_python(f"this {what} is not in flight now", "; cluster.messages lists the messages that are")
        return None


class Deliver(OnMessage):
    """The message arrives."""

    @property
    def actor(self) -> str:
        return self.message.dst

    def refusal(self, world: World) -> str | None:
        return super().refusal(world) or world.blocked(self.message)

    def perform(self, world: World, now: int = 0) -> Transition:
        return world.minus(self.message).let(self.message.dst, events.Receive(self.message), now)


class Drop(OnMessage):
    """The network loses the message."""

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(world.minus(self.message))


class Duplicate(OnMessage):
    """The network makes another copy of the message."""

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(world.plus([self.message]))


class Hold(OnMessage):
    """The message stays in flight until it is released or delivered by hand."""


class Release(OnMessage):
    """A held message continues on its way, and arrives when it is due."""


class Delay(OnMessage):
    """The message arrives later than it would have.

    Attributes:
        us: how much later, in microseconds.
    """

    us: int

    def refusal(self, world: World) -> str | None:
        if not is_span(self.us):
            return with_python(
                "a message can only be delayed, by less than about thirty years", ": cluster.delay('S1', 'S2', ms=20)"
            )
        return super().refusal(world)

    def arguments(self) -> tuple[object, ...]:
        return (self.message,)

    def call(self, *arguments: str) -> str:
        """Return the call as Python code: the `arguments` that name the message, and then the delay."""
        return super().call(*arguments, f"ms={self.us / 1000:.12g}")
