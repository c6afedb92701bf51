"""What all actions have in common: a guard, `refusal(world)`, and an effect, `perform(world, now)`."""

import re
from dataclasses import dataclass, fields
from typing import Any, ClassVar, dataclass_transform

from raft_lab.base.showing import Shown
from raft_lab.raft.state import Event, State
from raft_lab.sim.world import Transition, World


@dataclass_transform(frozen_default=True)
@dataclass(frozen=True)
class Action(Shown):
    """Something that can happen to a world. Every subclass is a frozen dataclass.

    An action prints as the call that performs it. Most users make these calls, and never create an action themselves.

    Attributes:
        verb: the method of `Cluster` that performs it: "check_quorum" for `CheckQuorum`.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.sim.actions import Heartbeat
        >>> print(Heartbeat("S1"))
        cluster.heartbeat('S1')
        >>> Heartbeat("S1").refusal(Cluster(3).world)
        'S1 is a follower; only a leader sends heartbeats'
    """

    verb: ClassVar[str]

    def __init_subclass__(cls) -> None:
        """Make the subclass a frozen dataclass, and derive its verb from its name unless it has its own."""
        dataclass(frozen=True)(cls)
        if "verb" not in vars(cls):
            cls.verb = re.sub(r"\B(?=[A-Z])", "_", cls.__name__).lower()

    def refusal(self, world: World) -> str | None:
        """Return why this is impossible, and what would make it possible. Return None if it is possible.

        Args:
            world: the cluster before the action.

        Raises:
            UnknownName: the action names a server that does not exist.
        """
        return None

    def perform(self, world: World, now: int = 0) -> Transition:
        """Return the effect of this action. The world itself does not change.

        Args:
            world: the cluster before the action. The action must be possible there.
            now: the clock of the server that handles it, in microseconds.

        Raises:
            HandlerError: a student's handler fails.
        """
        return Transition(world)  # some actions only change the schedule

    @property
    def actor(self) -> str:
        """The server that handles an event because of this action, or ''."""
        return ""

    def arguments(self) -> tuple[Any, ...]:
        """Return the arguments of the call that performs this."""
        return tuple(getattr(self, field.name) for field in fields(self))

    def __str__(self) -> str:
        return self.call(*map(repr, self.arguments()))

    def call(self, *arguments: str) -> str:
        """Return the call of this action as Python code.

        Args:
            *arguments: the arguments, each as Python code.
        """
        return f"cluster.{self.verb}({', '.join(arguments)})"


class OnServer(Action):
    """An event at one running server.

    Attributes:
        server: the name of the server.
        causes: the class of the event. It has the fields of the action, except for `server`.
    """

    server: str
    causes: ClassVar[type[Event]]

    @property
    def actor(self) -> str:
        return self.server

    def refusal(self, world: World) -> str | None:
        state = world.server(self.server)
        return world.standstill(self.server) or self.refused_by(state)

    def refused_by(self, state: State) -> str | None:
        """Return why a running server in this state cannot do it, or None."""
        return None

    @property
    def event(self) -> Event:
        """What the server handles."""
        field_names: Any = self.__match_args__  # quicker than `fields`, and searches need this very often
        return self.causes(*[getattr(self, name) for name in field_names[1:]])  # all fields but `server`

    def perform(self, world: World, now: int = 0) -> Transition:
        return world.let(self.server, self.event, now)


class Braces(list[str]):
    """Names that print as a set in a fixed order."""

    def __repr__(self) -> str:
        if not self:
            return "set()"
        return "{" + ", ".join(map(repr, self)) + "}"
