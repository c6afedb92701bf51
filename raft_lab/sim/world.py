"""The world: every server, every message in flight and every broken link, as one value.

It has only the protocol's state, without time or order of messages. Worlds that Raft cannot tell apart are equal.
"""

from __future__ import annotations

from collections.abc import Container, Iterable
from dataclasses import field, replace
from typing import TYPE_CHECKING

from raft_lab.base.errors import with_python
from raft_lab.base.shared_map import StoredMap, shares_maps
from raft_lab.base.showing import Parts, Unquoted, shown_fields
from raft_lab.base.values import LATER_BUT_HASHED, FrozenMap, ShownValue
from raft_lab.raft import Message, Server
from raft_lab.raft.messages import ReadIndex
from raft_lab.raft.state import Accepted, Answer, Event, Leader, Outcome, Rejected, State
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.errors import NoLeader, UnknownName
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.shop.customers import Customers
from raft_lab.sim.traits import ServerTraits


@shares_maps("network")
class World(ShownValue):
    """The whole cluster as a value. An invariant of your own gets one, and `cluster.world` is the present one.

    Attributes:
        servers: the state of each server, by name. A crashed server has the state that is on its disk.
        ghosts: what has happened before, such as every entry that was ever committed (`ghosts.committed`).
        network: the messages in flight, each with its number of copies.
        crashed: the servers that are down.
        cuts: the broken links, as (from, to). The way back may still work.
        behaviour: how servers react to events; usually their class.
        paused: the servers that stand still, but keep their memory.
    """

    servers: FrozenMap[str, State]
    ghosts: Ghosts
    network: FrozenMap[Message, int] = field(default_factory=FrozenMap)
    crashed: frozenset[str] = frozenset()
    cuts: frozenset[tuple[str, str]] = frozenset()
    behaviour: Behaviour = Server
    paused: frozenset[str] = field(default=frozenset(), metadata=LATER_BUT_HASHED)

    _details = ("crashed", "cuts", "behaviour", "paused")

    if TYPE_CHECKING:

        @property
        def _stored_network(self) -> StoredMap[Message, int]:
            """`shares_maps` adds this. Steps use it, because `network` copies the messages that have piled up."""

    def _parts(self) -> Parts:
        shown = shown_fields(self) | {"ghosts": Unquoted("Ghosts(…)")}  # they repeat the whole run
        return Parts("World(", [(f"{name}=", item) for name, item in shown.items()], ")")

    @property
    def lacks(self) -> frozenset[str]:
        """The verbs of the actions that these servers do not support. Only programs lack some."""
        return ServerTraits(self.behaviour).unsupported_verbs

    @property
    def is_shop(self) -> bool:
        """Whether the servers are a `Shop`."""
        return ServerTraits(self.behaviour).sells_tickets

    @property
    def customers(self) -> Customers:
        """What the customers of a `Shop` have asked and been told, such as `customers.tickets("Ben")`."""
        return self.ghosts.customers

    def server(self, name: str) -> State:
        """Return the state of the server `name`, or raise `UnknownName`. For None, that can be a `NoLeader`."""
        try:
            return self.servers[name]
        except (KeyError, TypeError):
            if name is None and not any(state.is_leader for state in self.servers.values()):
                raise NoLeader(f"there is no leader now; {self._leader_advice()}") from None
            if isinstance(name, State):
                raise UnknownName(f"give the server's name, {name.id!r}, instead of its state") from None
            raise UnknownName(f"there is no server {name!r}; the servers are {', '.join(self.servers)}") from None

    def _newest_leaders(self) -> list[str]:
        """Return the running leaders of the highest term that has one. Only a broken Raft has several."""
        leaders = [state for state in self.servers.values() if state.is_leader and not self.standstill(state.id)]
        term = max((state.current_term for state in leaders), default=None)
        return [state.id for state in leaders if state.current_term == term]

    def role(self, name: str) -> str:
        """Return what the server `name` is now: a follower, candidate, leader and so on, or crashed."""
        if name in self.crashed:
            return "crashed"
        return type(self.servers[name].role).__name__.lower()

    def standstill(self, name: str) -> str | None:
        """Return why the server `name` does nothing now, or None."""
        if name in self.crashed:
            return with_python(f"{name} has crashed; restart it first", f": cluster.restart({name!r})")
        if name in self.paused:
            return with_python(f"{name} is paused; wake it first", f": cluster.wake({name!r})")
        return None

    def _leader_advice(self) -> str:
        """Return what to do if there is no leader."""
        return self._obstacle_to_election() or "call cluster.run_until(leader=True) first"

    def _obstacle_to_election(self) -> str:
        """Return why too few servers can reach each other to elect a leader, and what helps; or '' if enough can."""
        quorums = quorums_in(self)
        running = [name for name in self.servers if not self.standstill(name)]

        def can_win(candidate: str, cuts: Container[tuple[str, str]]) -> bool:
            voters = [name for name in running if (candidate, name) not in cuts and (name, candidate) not in cuts]
            return quorums.can_elect(self.servers[candidate].configuration, voters)

        if any(can_win(name, self.cuts) for name in running):
            return ""
        if any(can_win(name, cuts=()) for name in running):
            return "no server can reach enough voters, so call cluster.heal() first"
        stopped = next(filter(None, map(self.standstill, self.servers)), "")
        return f"too few servers are running to elect a leader. {stopped}".strip()

    def blocked(self, message: Message) -> str | None:
        """Return why `message` cannot arrive now, or None."""
        return self._why_closed(message.src, message.dst)

    def _why_closed(self, src: str, dst: str) -> str | None:
        """Return why no message from `src` can arrive at `dst` now, or None."""
        if dst not in self.servers:
            return f"there is no server {dst!r}, so the message cannot arrive"
        if reason := self.standstill(dst):
            return reason
        if (src, dst) in self.cuts:
            return with_python(f"the link from {src} to {dst} is cut; mend it first", ": cluster.heal()")
        return None

    def waiting_reads(self) -> set[str]:
        """Return the names of the strong reads that a leader or a message still knows."""
        waiting: set[str] = set()
        for state in self.servers.values():
            if isinstance(state.role, Leader):
                waiting.update(read.id for read in state.role.reads)
        unsent = [message for state in self.servers.values() for message in state.waiting]  # they wait for a slow disk
        for message in (*self.network, *unsent):
            if isinstance(message, ReadIndex):
                waiting.add(message.id)
            waiting.update(getattr(message, "reads", ()))  # a leader's messages name the reads that it has confirmed
        return waiting

    def without_old_ghosts(self) -> World:
        """Return the world without the history that no invariant can ask for any more. Long runs need this."""
        return replace(self, ghosts=self.ghosts.let_go(self.servers.values(), self.waiting_reads()))

    def plus(self, messages: Iterable[Message]) -> World:
        """Return the world with one more copy of each of `messages` in flight."""
        network = self._stored_network
        for message in messages:
            network = network.with_item(message, network.get(message, 0) + 1)
        return self._with(self.servers, self.ghosts, network)

    def minus(self, message: Message) -> World:
        """Return the world with one copy fewer of `message` in flight."""
        network = self._stored_network
        copies = network[message] - 1
        network = network.with_item(message, copies) if copies else network.without(message)
        return self._with(self.servers, self.ghosts, network)

    def let(self, name: str, event: Event, now: int = 0) -> Transition:
        """Let the server `name` handle `event` when its clock shows `now` microseconds."""
        before = self.servers[name]
        outcome: Outcome = self.behaviour.step(before, event, now)
        world = self if outcome.state is before else self.with_state(outcome.state)
        if outcome.messages:
            world = world.plus(outcome.messages)
        if self.is_shop:
            customers = world.customers.observe(name, event, outcome.answers)
            world = world._with(world.servers, world.ghosts.with_customers(customers), world._stored_network)
        return Transition(world, outcome.messages, name if outcome.timer_reset else None, outcome.answers)

    def with_state(self, after: State) -> World:
        """Return the world with one server in the state `after`, and with the ghosts updated."""
        logs_before = (state.log for state in self.servers.values())
        ghosts = self.ghosts.observe(after, self.behaviour, logs_before)
        return self._with(self.servers.with_item(after.id, after), ghosts, self._stored_network)

    def _with_behaviour(self, behaviour: Behaviour) -> World:
        """Do the same as `replace`, but without copying the messages."""
        return World(self.servers, self.ghosts, self._stored_network, self.crashed, self.cuts, behaviour, self.paused)  # type: ignore[arg-type]

    def _with(self, servers: FrozenMap[str, State], ghosts: Ghosts, network: StoredMap[Message, int]) -> World:
        """Do the same as `replace` in one third of the time. Every step needs this once or twice."""
        return World(servers, ghosts, network, self.crashed, self.cuts, self.behaviour, self.paused)  # type: ignore[arg-type]


class Transition(ShownValue):
    """The effect of an action.

    Attributes:
        world: the world after it.
        sent: the messages that were sent.
        timer_reset: the server that reset its election timer, or None.
        answers: what clients were told.
    """

    world: World
    sent: tuple[Message, ...] = ()
    timer_reset: str | None = None
    answers: tuple[Answer, ...] = ()

    @property
    def reply(self) -> Accepted | Rejected | None:
        """The immediate answer to a request, or None."""
        return next((answer for answer in self.answers if isinstance(answer, Accepted | Rejected)), None)
