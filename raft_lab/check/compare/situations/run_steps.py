"""Make and record the steps of a planned run. A `Cluster` would spend most of its time on clocks and invariants."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.raft import Event, Message, Server, State
from raft_lab.raft.state import Receive
from raft_lab.sim import World, actions as act
from raft_lab.sim.choices import Choices
from raft_lab.sim.start import first_world

_SPARE_SERVERS = 3  # they can join the cluster, if members may change


class Extent(NamedTuple):
    """How large a run is.

    Attributes:
        voters: the number of servers at its beginning.
        elections: how many elections it leaves to chance.
        burst: how many requests a leader may get in a row, and how many terms a candidate may skip.
        age: how many terms and requests pass at its beginning.
        duel: the order in which two servers, A and B, first take turns to lead, as in Figure 8.
        commands: how many commands of sessions a first leader commits, one at a time.
    """

    voters: int
    elections: int
    burst: int
    age: int = 0
    duel: str = ""
    commands: int = 0


class RunStep(NamedTuple):
    """A step of a run.

    Attributes:
        position: how many actions came before it.
        state: the state of the server that acts, before the step.
        event: what happens to it.
        messages_so_far: how many messages had been sent to it by then.
    """

    position: int
    state: State
    event: Event
    messages_so_far: int


class RecordedRun:
    """The servers of a run, and all that has happened to them.

    Args:
        choices: decides all that the plan leaves to chance.
        extent: how large the run is.
        topics: what happens besides elections and replication.
        server: the class of the servers.

    Attributes:
        start: the world at its beginning.
        actions: all that has happened since.
        moments: the steps that are worth a look. Of a series of similar steps, that is only the last.
        sent_to: for each server, the messages that these steps have sent to it.
    """

    def __init__(self, choices: Choices, extent: Extent, topics: Collection[Topic], server: type[Server]) -> None:
        self._choose = choices
        self._extent = extent
        self._topics = topics
        self._server = server
        self.start = _new_world(extent.voters, _SPARE_SERVERS if Topic.MEMBERS in topics else 0, server)
        self.actions: list[act.Action] = []
        self.moments: list[RunStep] = []
        self.sent_to: dict[str, list[Message]] = defaultdict(list)
        self._states = dict(self.start.servers)
        self._on_link: dict[tuple[str, str], list[Message]] = defaultdict(list)  # what the plan may deliver next

    def time_at(self, position: int) -> int:
        """Return what all clocks show at this position, in microseconds. Only sessions need time to pass."""
        return 1000 * position if Topic.SESSIONS in self._topics else 0

    def world_before(self, position: int) -> World:
        """Return the world before the action at this position, without messages, and without unused spare servers."""
        world = self.start
        for number, action in enumerate(self.actions[:position]):
            if isinstance(action, act.Deliver):
                world = world.plus([action.message])
            world = replace(action.perform(world, self.time_at(number)).world, network=FrozenMap())
        changes = [action for action in self.actions[:position] if isinstance(action, act.Reconfigure)]
        used = self.start.servers["S1"].configuration.voters.union(*(one.voters | one.learners for one in changes))
        return replace(world, servers=FrozenMap({name: world.servers[name] for name in world.servers if name in used}))

    # Steps

    def _exchange(self, sender: str, receiver: str, replies: float) -> None:
        """Deliver a message on a link, usually the newest. Deliver its reply with the probability `replies`."""
        waiting = self._on_link[sender, receiver]
        if not waiting:
            return
        place = len(waiting) - 1 if self._choose.happens(0.6) else self._choose.between(0, len(waiting) - 1)
        request = waiting[place]
        del waiting[: place + 1]
        for reply in self._do(act.Deliver(request)):
            if self._choose.happens(replies):
                self._do(act.Deliver(reply))

    def _perhaps_overtaken(self, sender: str, receiver: str) -> None:
        """Perhaps deliver a message from an earlier term of the sender, and the reply, which has the present term."""
        term = self._states[sender].current_term
        old = [message for message in self.sent_to[receiver] if message.src == sender and message.term < term]
        if old and self._choose.happens(0.1 if self._states[sender].is_leader else 0.4):
            for reply in self._do(act.Deliver(old[-1])):
                self._do(act.Deliver(reply))

    def _restart(self, name: str) -> None:
        self.actions.append(act.Crash(name))
        self._states[name] = self._server.crashed(self._states[name])
        self._do(act.Restart(name))

    def _do_series(self, series: Sequence[act.OnServer]) -> None:
        """Do similar actions. The messages of all but the last are lost."""
        for action in series[:-1]:
            now = self.time_at(len(self.actions))
            self.actions.append(action)
            self._states[action.server] = self._server.step(self._states[action.server], action.event, now).state
        self._do(series[-1])

    def _do(self, action: act.OnServer | act.Deliver) -> tuple[Message, ...]:
        """Make one step, and return the messages that it sends."""
        name = action.actor
        event = Receive(action.message) if isinstance(action, act.Deliver) else action.event
        now = self.time_at(len(self.actions))
        self.moments.append(RunStep(len(self.actions), self._states[name], event, len(self.sent_to[name])))
        self.actions.append(action)
        outcome = self._server.step(self._states[name], event, now)
        self._states[name] = outcome.state
        sent = tuple(message for message in outcome.messages if message.dst in self._states)
        for message in sent:
            self.sent_to[message.dst].append(message)
            self._on_link[name, message.dst].append(message)
        return sent

    # Choices

    def _others(self, name: str) -> list[str]:
        return self._choose.shuffled(member for member in self._states[name].configuration.members if member != name)

    def _count(self) -> int:
        """Return how often something happens in a row. Usually that is once or twice."""
        return self._choose.between(1, self._choose.one_of([1, min(2, self._extent.burst), self._extent.burst]))


def _new_world(voters: int, spares: int, server: type[Server]) -> World:
    names = tuple(f"S{number}" for number in range(1, voters + spares + 1))
    world = first_world(names[:voters], server, logs={})
    for name in names[voters:]:
        world = act.Boot(name).perform(world).world
    return world
