"""Time: when each message arrives and each timer runs out.

A schedule is a value that is updated after every action, including those that users choose. Every random number is a
hash of the seed and of its purpose. So a run is the same on every machine, and a change in one place leaves the random
numbers elsewhere as they were.
"""

import hashlib
import math
from collections.abc import Iterable, Sequence
from dataclasses import field, replace
from typing import Any, NamedTuple

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.values import LATER, FrozenMap, ShownValue, Value
from raft_lab.raft.messages import ANSWERS, Message
from raft_lab.raft.state import State
from raft_lab.sim import actions as act
from raft_lab.sim.behaviour import Behaviour
from raft_lab.sim.flights import Flight, first_to_arrive, on_link, with_replaced, with_sent
from raft_lab.sim.regions import one_way_us
from raft_lab.sim.timing import Timing, disk_range_us
from raft_lab.sim.unsupported import checked_timers
from raft_lab.sim.world import Transition, World

DRAWS = 1 << 64  # how many numbers can be drawn


def draw(*key: object) -> int:
    """Return a number from 0 to 2**64 - 1 that depends only on `key`."""
    return _hashed("/".join(map(str, key)))


def _hashed(text: str) -> int:
    return int.from_bytes(hashlib.blake2b(text.encode(), digest_size=8).digest(), "big")


class Draws:
    """Random numbers that depend only on a seed, on their purpose, and on how many were drawn for it before."""

    def __init__(self, seed: int, drawn: FrozenMap[str, int] | None = None) -> None:
        self.seed = seed
        self.drawn = drawn or FrozenMap()

    def draw(self, purpose: str) -> int:
        """Return the next number for this purpose."""
        count = self.drawn.get(purpose, 0)
        self.drawn = self.drawn.with_item(purpose, count + 1)
        return _hashed(f"{self.seed}/{purpose}/{count}")

    def between(self, purpose: str, low: int, high: int) -> int:
        """Return the next number for this purpose, from `low` to `high` inclusive."""
        return low + self.draw(purpose) % (high - low + 1)

    def happens(self, purpose: str, probability: float) -> bool:
        """Return True with this probability. If that is 0, no random number is drawn."""
        return probability > 0 and self.draw(purpose) < probability * DRAWS


class Timer(Value):
    """A running timer: when it was started, and when it will run out."""

    from_us: int
    due_us: int


class Due(NamedTuple):
    """Something that will happen by itself, and when."""

    at_us: int
    action: act.Action


TimerName = tuple[str, str]
"""A server, and one of its timers: "election", "silence", "heartbeat", "quorum" or "disk"."""

_ON_TIMER: dict[str, type[act.OnServer]] = {
    "election": act.Timeout,
    "silence": act.Silence,
    "heartbeat": act.Heartbeat,
    "quorum": act.CheckQuorum,
    "disk": act.WriteDisk,
}
TIMERS = {action.verb: kind for kind, action in _ON_TIMER.items()}
"""For the verb of each action that a timer causes, the kind of that timer."""

_RESET_WITH_ELECTION_TIMER = ("election", "silence", "quorum")


class Schedule(ShownValue):
    """The clock, and when everything is due.

    Attributes:
        seed: chooses all random numbers.
        timing: durations and probabilities.
        now_us: the clock, in microseconds since the start.
        flights: every copy of a message in flight, in the order of sending.
        timers: the running timers, by server and kind.
        drawn: how many random numbers were used, by purpose.
        serials: the serial number of the last copy that was sent.
        latencies: how long messages take on links whose latency was set, in microseconds, by (from, to).
    """

    seed: int
    timing: Timing = Timing()
    now_us: int = 0
    flights: Sequence[Flight] = ()
    timers: FrozenMap[TimerName, Timer] = field(default_factory=FrozenMap)
    drawn: FrozenMap[str, int] = field(default_factory=FrozenMap)
    serials: int = 0
    latencies: FrozenMap[tuple[str, str], int] = field(default_factory=FrozenMap, metadata=LATER)

    @classmethod
    def begin(cls, world: World, seed: int, timing: Timing, now_us: int = 0) -> "Schedule":
        """Return the schedule of a world that starts at `now_us`."""
        draft = _Draft(cls(seed, timing), now_us)
        for message, copies in world.network.items():
            draft.send([message] * copies)
        for name in world.servers:
            draft.update_timers(world, name, restarted=())
        return draft.done(world)

    def follow(self, before: World, action: act.Action, done: Transition, now_us: int) -> "Schedule":
        """Return the schedule after `action` at `now_us`, which turned `before` into `done.world`."""
        draft = _Draft(self, now_us)
        draft.change_network(action)
        if done.sent:
            draft.send(done.sent)
        after = done.world
        # To save time, skip the servers whose timers cannot have changed.
        concerns_all = action.verb in TIMERS or after.crashed is not before.crashed
        for name, state in after.servers.items():
            if concerns_all or name == done.timer_reset or state is not before.servers.get(name):
                draft.update_timers(after, name, _restarted_timers(name, action, done))
        return draft.done(after)

    def latency_us(self, src: str, dst: str) -> int | None:
        """Return how long messages from `src` to `dst` take, or None if it is a random time, as on most links."""
        if (src, dst) in self.latencies:
            return self.latencies[src, dst]
        regions = self.timing.regions
        if src in regions and dst in regions:
            return one_way_us(regions[src], regions[dst])
        return None

    def first_flight(self, message: Message) -> Flight:
        """Return the copy of `message` that will arrive first. The message must be in flight."""
        for flight in on_link(self.flights, message.src, message.dst):
            if flight.message is message or flight.message == message:  # comparing messages takes time
                return flight
        raise ValueError(f"{message} is not in flight")

    def next(self, world: World) -> Due | None:
        """Return what is due next in `world`, or None if nothing is. Nothing is due at a paused server.

        If several things are due at the same time, messages come before timers, and older ones before newer ones.
        """
        flight, timer = first_to_arrive(self.flights, world.paused), self._next_timer(world)
        if flight is not None and not flight.held and (timer is None or flight.due_us <= self.timers[timer].due_us):
            return Due(flight.due_us, _fate(flight, world))
        if timer is not None:
            server, kind = timer
            return Due(self.timers[timer].due_us, _ON_TIMER[kind](server))
        return None

    def _next_timer(self, world: World) -> TimerName | None:
        first, first_us = None, math.inf
        for name, timer in self.timers.items():
            if timer.due_us < first_us and name[0] not in world.paused:
                first, first_us = name, timer.due_us
        return first


def _fate(flight: Flight, world: World) -> act.Action:
    """Return what happens to a copy of a message when it is due."""
    if flight.lost or world.blocked(flight.message):
        return act.Drop(flight.message)
    if flight.twin:
        return act.Duplicate(flight.message)
    return act.Deliver(flight.message)


def _needed_timers(behaviour: Behaviour, state: State) -> tuple[str, ...]:
    """Return the timers that a server needs. A heartbeat leaves most servers as they were, so remember the answer."""
    asked_class, asked_state, timers = _latest_answers.get(state.id, (None, None, ()))
    if asked_class is behaviour and asked_state is state:
        return timers
    timers = checked_timers(behaviour, state)
    if isinstance(behaviour, type) and is_all_ours(behaviour):  # users change their classes, even between two steps
        _latest_answers[state.id] = behaviour, state, timers
    return timers


_latest_answers: dict[str, tuple[Behaviour, State, tuple[str, ...]]] = {}  # by the name of the server


def _restarted_timers(server: str, action: act.Action, done: Transition) -> tuple[str, ...]:
    """Return the kinds of this server's timers that begin again: those that it reset, and the one that ran out."""
    reset = _RESET_WITH_ELECTION_TIMER if server == done.timer_reset else ()
    if action.verb in TIMERS and server == action.actor:
        return (*reset, TIMERS[action.verb])
    return reset


class _Draft(Draws):
    """A working copy of a schedule. Its methods change it, and `done` turns it into a `Schedule` again.

    A map is copied only when it changes, so the new schedule shares the others with the old one.
    """

    def __init__(self, schedule: Schedule, now_us: int) -> None:
        super().__init__(schedule.seed, schedule.drawn)
        self.old = schedule
        self.now_us = now_us
        self.flights = schedule.flights
        self.sent: list[Flight] = []
        self.timers = schedule.timers
        self.serials = schedule.serials
        self.latencies = schedule.latencies

    def done(self, world: World) -> Schedule:
        """Return the new schedule of `world`. Every step needs this, and keywords would take longer."""
        old, flights = self.old, with_sent(self.flights, self.sent, len(world.servers))
        return Schedule(
            old.seed, old.timing, self.now_us, flights, self.timers, self.drawn, self.serials, self.latencies
        )

    def change_network(self, action: act.Action) -> None:
        """Note what an action does to the messages in flight or to a link."""
        now_us = self.now_us
        match action:
            case act.Deliver(message) | act.Drop(message):
                self.flights = with_replaced(self.flights, self.old.first_flight(message), None)
            case act.Duplicate(message):
                self._change(self.old.first_flight(message), twin=False)
                self.send([message], may_fail=False)  # the new copy is neither lost nor duplicated again
            case act.Hold(message):
                self._change(self.old.first_flight(message), held=True)
            case act.Release(message):
                flight = self._first_held(message)
                self._change(flight, held=False, due_us=max(flight.due_us, now_us))
            case act.Delay(message, us):
                flight = self.old.first_flight(message)
                self._change(flight, due_us=max(flight.due_us, now_us) + us)
            case act.SetLatency():
                latencies = {link: us for link, us in self.latencies.items() if link not in action.links}
                if action.us:  # 0 gives the links their usual time again
                    latencies |= dict.fromkeys(action.links, action.us)
                self.latencies = FrozenMap(latencies)

    def _change(self, flight: Flight, **changes: Any) -> None:
        self.flights = with_replaced(self.flights, flight, replace(flight, **changes))

    def _first_held(self, message: Message) -> Flight:
        """Return the held copy of a message that is due first, or any first copy if none is held."""
        held = (flight for flight in on_link(self.flights, message.src, message.dst) if flight.held)
        return next((flight for flight in held if flight.message == message), self.old.first_flight(message))

    def send(self, messages: Iterable[Message], may_fail: bool = True) -> None:
        """Put messages in flight, and decide when they arrive and whether they get lost or duplicated."""
        timing, now_us = self.old.timing, self.now_us
        may_fail = may_fail and (timing.loss > 0 or timing.duplication > 0)
        for message in messages:
            link = f"{message.src}>{message.dst}"
            due_us = now_us + self._travel_time_us(message, link)
            lost = may_fail and self.happens(f"loss {link}", timing.loss)
            twin = may_fail and self.happens(f"duplication {link}", timing.duplication)
            self.serials += 1
            self.sent.append(Flight(self.serials, message, now_us, due_us, lost=lost, twin=twin))

    def _travel_time_us(self, message: Message, link: str) -> int:
        if fixed_us := self.old.latency_us(message.src, message.dst):
            return fixed_us
        timing = self.old.timing
        if timing.answer_us and isinstance(message, ANSWERS):
            return self.between(f"latency {link}", *timing.answer_us)
        return self.between(f"latency {link}", *timing.latency_us)

    def update_timers(self, world: World, server: str, restarted: tuple[str, ...]) -> None:
        """Start the timers that a server needs now, begin the `restarted` ones again, and stop the others."""
        needed = () if server in world.crashed else _needed_timers(world.behaviour, world.servers[server])
        for kind in _ON_TIMER:
            name = (server, kind)
            is_running = name in self.timers
            if kind not in needed:
                if is_running:
                    self.timers = self.timers.without(name)
            elif kind in restarted or not is_running:
                timer = Timer(self.now_us, self.now_us + self._duration_us(server, kind))
                self.timers = self.timers.with_item(name, timer)

    def _duration_us(self, server: str, kind: str) -> int:
        """Return how long a new timer runs. All but the disk depend on the speed of the server's clock."""
        timing = self.old.timing
        shortest, longest = timing.election_timeout_us
        match kind:
            case "disk":
                return self.between(f"disk {server}", *disk_range_us(timing, server))
            case "heartbeat":
                local_us = timing.heartbeat_us
            case "silence":
                local_us = shortest
            case "quorum":
                local_us = longest
            case _:
                local_us = self.between(f"election {server}", shortest, longest)
        return timing.lasts(server, local_us)
