"""Timers that run out, and time that passes."""

from dataclasses import replace
from typing import Any, ClassVar

from raft_lab.base.errors import with_python
from raft_lab.raft import Event, State, state as events
from raft_lab.sim.actions.action import Action, OnServer
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

MAX_SPAN_US = 10**15  # how far the clock can move at once: some thirty years, in microseconds


class Timeout(OnServer):
    """The server's election timer runs out."""

    causes: ClassVar[type[Event]] = events.ElectionTimeout

    def refusal(self, world: World) -> str | None:
        if refusal := super().refusal(world):
            return refusal
        state = world.servers[self.server]
        if state.is_leader:
            return f"{state.id} is the leader of term {state.current_term}; a leader has no election timer"
        if ServerTraits(world.behaviour).program and isinstance(state.role, events.Follower):
            return None  # even if it is no member: it has no other way to learn that its leader is silent
        if "election" in world.behaviour.timers(state):
            return None
        traits = ServerTraits(world.behaviour)
        if not traits.configuration_of(state).is_voter(state.id):
            return f"{state.id} is not a voting member of {state.configuration}, so it never starts an election"
        if traits.has_own_campaigning_rule:
            return with_python(f"{state.id} has no election timer", ", because its may_campaign() returns False")
        return f"{state.id} has no election timer, so it starts no election"


class Heartbeat(OnServer):
    """The leader's heartbeat interval passes."""

    causes: ClassVar[type[Event]] = events.HeartbeatTimeout

    def refused_by(self, state: State) -> str | None:
        if not state.is_leader:
            return f"{state.id} is a {type(state.role).__name__.lower()}; only a leader sends heartbeats"
        return None


class Silence(OnServer):
    """The minimum election timeout passes since the server last heard from a leader (rule "leader stickiness")."""

    causes: ClassVar[type[Event]] = events.Silence

    def refused_by(self, state: State) -> str | None:
        if isinstance(state.role, events.Follower) and state.role.in_touch:
            return None
        return "not available: needs the rule 'leader stickiness' and a known leader"


class CheckQuorum(OnServer):
    """A whole election timeout passes for a leader. It gives up an unfinished transfer, and checks for a quorum."""

    causes: ClassVar[type[Event]] = events.QuorumTimeout

    def refused_by(self, state: State) -> str | None:
        return None if state.is_leader else f"{state.id} is not the leader"


class WriteDisk(OnServer):
    """The server's pending write reaches its disk."""

    causes: ClassVar[type[Event]] = events.DiskWritten

    def refused_by(self, state: State) -> str | None:
        return None if state.disk is not None else f"{state.id} has no unfinished write to its disk"


class Pause(OnServer):
    """The server stands still, as in a long garbage-collection pause. Its messages and timers wait."""

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(replace(world, paused=world.paused | {self.server}))


class Wake(OnServer):
    """The paused server goes on where it stopped."""

    def refusal(self, world: World) -> str | None:
        world.server(self.server)  # raises if there is no such server
        return None if self.server in world.paused else f"{self.server} is not paused"

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(replace(world, paused=world.paused - {self.server}))


class OnClock(Action):
    """The clock moves forward.

    Attributes:
        us: by how many microseconds.
    """

    us: int

    def arguments(self) -> tuple[Any, ...]:
        return (self.us / 1000,)

    def refusal(self, world: World) -> str | None:
        return None if is_span(self.us) else "the clock only moves forward, and by at most some thirty years at a time"


class Wait(OnClock):
    """`us` microseconds pass in which nothing is due."""


class Stall(OnClock):
    """`us` microseconds pass and nothing happens. Everything that was due in that time happens late."""


def is_span(us: object) -> bool:
    """Return whether the clock can move by `us` microseconds at once."""
    return type(us) is int and 0 < us <= MAX_SPAN_US
