"""Crashes, broken links and slow links, and how they are repaired."""

from dataclasses import replace
from typing import Any

from raft_lab.base.errors import with_python
from raft_lab.raft import state as events
from raft_lab.sim.actions.action import Action, Braces, OnServer
from raft_lab.sim.actions.clock import is_span
from raft_lab.sim.actions.requests import Boot
from raft_lab.sim.earlier_rules import Edition, marked_edition
from raft_lab.sim.world import Transition, World


class Crash(OnServer):
    """The server stops and loses everything that is not on its disk."""

    def refusal(self, world: World) -> str | None:
        world.server(self.server)  # raises if there is no such server
        return f"{self.server} has already crashed" if self.server in world.crashed else None

    def perform(self, world: World, now: int = 0) -> Transition:
        before = world.servers[self.server]
        world = replace(world, ghosts=world.ghosts.crash(before))
        world = world.with_state(world.behaviour.crashed(before))
        return Transition(replace(world, crashed=world.crashed | {self.server}, paused=world.paused - {self.server}))


class Restart(OnServer):
    """The server starts again from what is on its disk."""

    @property
    def event(self) -> events.Event:
        return events.Restart()

    def refusal(self, world: World) -> str | None:
        world.server(self.server)  # raises if there is no such server
        return None if self.server in world.crashed else f"{self.server} is running; crash it first"

    def perform(self, world: World, now: int = 0) -> Transition:
        return replace(world, crashed=world.crashed - {self.server}).let(self.server, self.event, now)


class Wipe(Restart):
    """The server starts again under its old name, but has lost its disk. Raft cannot always survive this."""

    def perform(self, world: World, now: int = 0) -> Transition:
        ghosts = replace(world.ghosts, wiped=world.ghosts.wiped | {self.server})
        with_empty_disk = Boot(self.server).perform(world).world  # replaces its state with that of a new server
        edition = marked_edition(world.behaviour)
        if edition is not None and edition >= Edition.V1_6:  # unlike a new member of etcd, it has a store to rebuild
            with_empty_disk = with_empty_disk.with_state(world.behaviour.crashed(with_empty_disk.servers[self.server]))
        return super().perform(replace(with_empty_disk, ghosts=ghosts), now)


class OnLink(Action):
    """Something that happens to a link in one direction. The other direction is a link of its own.

    Attributes:
        src: the server that sends on this link.
        dst: the server that receives.
    """

    src: str
    dst: str

    def refusal(self, world: World) -> str | None:
        world.server(self.src)  # raises if there is no such server
        world.server(self.dst)
        return f"{self.src} needs no link to itself" if self.src == self.dst else self.refused_by(world)

    def refused_by(self, world: World) -> str | None:
        """Return why it cannot happen to this link, or None."""
        return None


class Cut(OnLink):
    """The link breaks."""

    def refused_by(self, world: World) -> str | None:
        is_cut = (self.src, self.dst) in world.cuts
        return f"the link from {self.src} to {self.dst} is already cut" if is_cut else None

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(replace(world, cuts=world.cuts | {(self.src, self.dst)}))


class Mend(OnLink):
    """The link works again."""

    def refused_by(self, world: World) -> str | None:
        return None if (self.src, self.dst) in world.cuts else f"the link from {self.src} to {self.dst} is not cut"

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(replace(world, cuts=world.cuts - {(self.src, self.dst)}))


class SetLatency(OnLink):
    """From now on, new messages on the link take a fixed time.

    Attributes:
        us: that time in microseconds, or 0 for their usual time.
        one_way: whether the other direction stays as it is.
    """

    us: int
    one_way: bool = False

    @property
    def links(self) -> tuple[tuple[str, str], ...]:
        """The links that change, each as (from, to)."""
        if self.one_way:
            return ((self.src, self.dst),)
        return ((self.src, self.dst), (self.dst, self.src))

    def refused_by(self, world: World) -> str | None:
        if self.us == 0 or is_span(self.us):
            return None
        return with_python(
            "a latency is more than 0 milliseconds and less than 30 years", ": cluster.set_latency('S1', 'S2', ms=100)"
        )

    def __str__(self) -> str:
        ms = f"{self.us / 1000:.12g}" if self.us else "None"
        arguments = [repr(self.src), repr(self.dst), f"ms={ms}"]
        if self.one_way:
            arguments.append("one_way=True")
        return self.call(*arguments)


class Partition(Action):
    """The network divides: all links between different groups break, and all links within a group work.

    Attributes:
        groups: the sides of the partition. Every server is in exactly one of them.
    """

    groups: tuple[frozenset[str], ...]

    def arguments(self) -> tuple[Any, ...]:
        return tuple(Braces(sorted(group)) for group in self.groups)

    def refusal(self, world: World) -> str | None:
        if len(self.groups) < 2 or not all(self.groups):
            return with_python(
                "a partition needs at least two sides, each with a server", ": cluster.partition({'S1'}) cuts off S1"
            )
        named = [name for group in self.groups for name in sorted(group)]
        for name in named:
            world.server(name)  # raises if there is no such server
        if len(named) != len(set(named)):
            return "a server can be on only one side of a partition"
        if missing := [name for name in world.servers if name not in named]:
            return f"say on which side {' and '.join(missing)} should be: every server belongs to one group"
        return None

    def perform(self, world: World, now: int = 0) -> Transition:
        side = {name: number for number, group in enumerate(self.groups) for name in group}
        cuts = frozenset((a, b) for a in world.servers for b in world.servers if side[a] != side[b])
        return Transition(replace(world, cuts=cuts))


class Heal(Action):
    """All links work again."""

    def refusal(self, world: World) -> str | None:
        return None if world.cuts else "no link is cut, so there is nothing to heal"

    def perform(self, world: World, now: int = 0) -> Transition:
        return Transition(replace(world, cuts=frozenset()))
