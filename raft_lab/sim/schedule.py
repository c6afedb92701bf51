"""Time: when each message arrives and each timer runs out.

A schedule is a value that is updated after every action, including those that users choose. Every random number is a
hash of the seed and of its purpose. So a run is the same on every machine, and a change in one place leaves the random
numbers elsewhere as they were.
"""

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import field, fields, replace
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.raft.messages import ANSWERS, Message
from raft_lab.sim import actions as act
from raft_lab.sim.regions import REGIONS, one_way_us
from raft_lab.sim.saved.values import LATER
from raft_lab.sim.world import Transition, World

DRAWS = 1 << 64  # how many numbers can be drawn


def draw(*key: object) -> int:
    """Return a number from 0 to 2**64 - 1 that depends only on `key`."""
    text = "/".join(str(part) for part in key)
    return int.from_bytes(hashlib.blake2b(text.encode(), digest_size=8).digest(), "big")


class Draws:
    """Random numbers that depend only on a seed, on their purpose, and on how many were drawn for it before."""

    def __init__(self, seed: int, drawn: Mapping[str, int] | None = None) -> None:
        self.seed = seed
        self.drawn = dict(drawn or {})

    def draw(self, purpose: str) -> int:
        """Return the next number for this purpose."""
        count = self.drawn.get(purpose, 0)
        self.drawn[purpose] = count + 1
        return draw(self.seed, purpose, count)

    def between(self, purpose: str, low: int, high: int) -> int:
        return low + self.draw(purpose) % (high - low + 1)

    def happens(self, purpose: str, probability: float) -> bool:
        return bool(probability) and self.draw(purpose) < probability * DRAWS


def _is_number(value: object, kind: Any = int | float) -> bool:
    return isinstance(value, kind) and not isinstance(value, bool)


class Timing(Value):
    """How long things take, in microseconds, and how unreliable the network is.

    Attributes:
        election_timeout_us: shortest and longest election timeout. Every timer gets a random one (section 5.2).
        heartbeat_us: how often a leader sends heartbeats.
        latency_us: shortest and longest time from sending a message to its arrival.
        answer_us: the same for replies, if it differs. It includes the recipient's disk and processor (section 5.6).
        loss: probability that the network loses a message.
        duplication: probability that the network delivers a message twice.
        disk_us: shortest and longest time of a write to a disk (rule "slow disk").
        speeds: how fast the clocks of some servers run, by name. 1 is correct, 0.5 is half as fast.
        regions: where servers are: "Frankfurt", "London", "Sydney", "Tokyo" or "Virginia", by name. Between them,
            messages take as long as between real data centers (`sim/regions.py`) instead of `latency_us`.
    """

    election_timeout_us: tuple[int, int] = (150_000, 300_000)
    heartbeat_us: int = 50_000
    latency_us: tuple[int, int] = (5_000, 15_000)
    loss: float = 0.0
    duplication: float = 0.0
    disk_us: tuple[int, int] = (1_000, 5_000)
    speeds: FrozenMap[str, float] = field(default_factory=FrozenMap)
    answer_us: tuple[int, int] | None = None
    regions: FrozenMap[str, str] = field(default_factory=FrozenMap, metadata=LATER)

    def __post_init__(self) -> None:
        for name in ("election_timeout_us", "latency_us", "disk_us", "answer_us"):
            pair = getattr(self, name)
            if pair is None and name == "answer_us":
                continue
            low, high = pair if isinstance(pair, tuple | list) and len(pair) == 2 else (0, 0)
            if not (_is_number(low, int) and _is_number(high, int) and 0 < low <= high):
                raise ValueError(f"{name} must be two whole numbers of microseconds, 0 < shortest <= longest")
            object.__setattr__(self, name, (low, high))
        if not (_is_number(self.heartbeat_us, int) and self.heartbeat_us > 0):
            raise ValueError("heartbeat_us must be a whole number of microseconds above 0")
        for name in ("loss", "duplication"):
            odds = getattr(self, name)
            if not (isinstance(odds, int | float) and 0 <= odds < 1):
                raise ValueError(f"{name} is a probability: at least 0 and below 1")
        for name, is_valid, wanted in (
            ("speeds", lambda speed: _is_number(speed) and 0 < speed < 1000, "numbers above 0, such as {'S1': 0.5}"),
            ("regions", REGIONS.__contains__, f"{', '.join(REGIONS)}, such as {{'S1': 'Tokyo'}}"),
        ):
            chosen = getattr(self, name)
            if not (isinstance(chosen, dict) and all(isinstance(n, str) and is_valid(v) for n, v in chosen.items())):
                raise ValueError(f"{name} maps servers to {wanted}")
            object.__setattr__(self, name, FrozenMap(chosen))

    def changes(self) -> dict[str, Any]:
        """Return the settings that are not the usual ones, by name."""
        usual = Timing()
        values = {setting.name: getattr(self, setting.name) for setting in fields(self)}
        return {name: value for name, value in values.items() if value != getattr(usual, name)}

    def __repr__(self) -> str:
        return f"Timing({', '.join(f'{name}={value!r}' for name, value in self.changes().items())})"

    def local(self, server: str, now_us: int) -> int:
        """Return what the server's own clock shows at `now_us`."""
        return int(now_us * self.speeds[server]) if server in self.speeds else now_us

    def lasts(self, server: str, local_us: int) -> int:
        """Return how much time really passes while the server's clock moves by `local_us`."""
        return max(1, int(local_us / self.speeds[server])) if server in self.speeds else local_us


class Flight(Value):
    """One copy of a message in flight."""

    serial: int  # a number that no other copy in this run has
    message: Message
    sent_us: int
    due_us: int
    held: bool = False  # whether it waits until it is released
    lost: bool = False  # whether the network will lose it when it is due
    twin: bool = False  # whether the network will duplicate it when it is due


class Timer(Value):
    """A running timer."""

    from_us: int
    due_us: int


class Schedule(Value):
    """The clock, and when everything is due."""

    seed: int  # chooses all random numbers
    timing: Timing = Timing()  # durations and probabilities
    now_us: int = 0  # the clock, in microseconds since the start
    flights: tuple[Flight, ...] = ()  # every copy of a message in flight, in the order of sending
    # The running timers by server and kind: "election", "heartbeat", "silence", "quorum", "disk".
    timers: FrozenMap[tuple[str, str], Timer] = field(default_factory=FrozenMap)
    drawn: FrozenMap[str, int] = field(default_factory=FrozenMap)  # how many random numbers were used, by purpose
    serials: int = 0  # the serial number of the last copy that was sent
    # How long messages take on links whose latency was set, in microseconds, by (from, to).
    latencies: FrozenMap[tuple[str, str], int] = field(default_factory=FrozenMap, metadata=LATER)

    @classmethod
    def begin(cls, world: World, seed: int, timing: Timing, now_us: int = 0) -> "Schedule":
        """Return the schedule of a world that starts at `now_us`."""
        draft = _Draft(cls(seed, timing, now_us))
        for message, copies in world.network.items():
            draft.send([message] * copies)
        draft.settle_timers(None, world, None, None)
        return draft.done()

    def follow(self, before: World, action: act.Action, done: Transition, now_us: int) -> "Schedule":
        """Return the schedule after `action` at `now_us`, which turned `before` into `done.world`."""
        draft = _Draft(replace(self, now_us=now_us))
        match action:
            case act.Deliver(message) | act.Drop(message):
                gone = self.first_flight(message)
                draft.flights = [flight for flight in draft.flights if flight is not gone]
            case act.Duplicate(message):
                flight = self.first_flight(message)
                draft.flights[draft.flights.index(flight)] = replace(flight, twin=False)
                draft.send([message], may_fail=False)
            case act.Hold(message) | act.Release(message):
                held = isinstance(action, act.Hold)
                flight = self.first_flight(message, held=not held) or self.first_flight(message)
                due = flight.due_us if held else max(flight.due_us, now_us)
                draft.flights[draft.flights.index(flight)] = replace(flight, held=held, due_us=due)
            case act.Delay(message, us):
                flight = self.first_flight(message)
                due = max(flight.due_us, now_us) + us
                draft.flights[draft.flights.index(flight)] = replace(flight, due_us=due)
            case act.SetLatency():
                others = {link: us for link, us in self.latencies.items() if link not in action.links}
                changed = dict.fromkeys(action.links, action.us) if action.us else {}
                draft.schedule = replace(draft.schedule, latencies=FrozenMap(others | changed))
        draft.send(done.sent)
        fired = (action.actor, TIMERS[action.verb]) if action.verb in TIMERS else None
        draft.settle_timers(before, done.world, done.timer_reset, fired)
        return draft.done()

    def latency_us(self, src: str, dst: str) -> int | None:
        """Return how long messages take on this link, or None if it is a random time, as on most links."""
        regions = self.timing.regions
        if (src, dst) in self.latencies:
            return self.latencies[src, dst]
        return one_way_us(regions[src], regions[dst]) if src in regions and dst in regions else None

    def first_flight(self, message: Message, held: bool | None = None) -> Flight:
        """Return the copy of `message` that is due first, or None if `held` excludes all copies."""
        copies = [f for f in self.flights if f.message == message and (held is None or f.held == held)]
        return min(copies, key=lambda f: (f.held, f.due_us, f.serial), default=None)  # type: ignore[return-value]

    def next(self, world: World) -> tuple[int, act.Action] | None:
        """Return when something is due next, and what will happen then, or None if nothing is due."""
        due = min(self._due(world), default=None)  # ranks are unique, so flights and timers are never compared
        return (due[0], self._action(due[3], world)) if due else None

    def _due(self, world: World) -> Iterator[tuple[int, int, int, Flight | tuple[str, str]]]:
        """Yield when everything is due, except at paused servers. Messages come before timers, the oldest first."""
        for flight in self.flights:
            if not flight.held and flight.message.dst not in world.paused:
                yield flight.due_us, 0, flight.serial, flight
        for rank, (timer_of, timer) in enumerate(self.timers.items()):
            if timer_of[0] not in world.paused:
                yield timer.due_us, 1, rank, timer_of

    def _action(self, due: Flight | tuple[str, str], world: World) -> act.Action:
        """Return the action that happens when this message or timer is due."""
        if isinstance(due, tuple):
            name, kind = due
            return _ON_TIMER[kind](name)
        if due.lost or world.blocked(due.message):
            return act.Drop(due.message)
        return act.Duplicate(due.message) if due.twin else act.Deliver(due.message)


_ON_TIMER: dict[str, type[act.OnServer]] = {
    "election": act.Timeout,
    "silence": act.Silence,
    "heartbeat": act.Heartbeat,
    "quorum": act.CheckQuorum,
    "disk": act.WriteDisk,
}
TIMERS = {action.verb: kind for kind, action in _ON_TIMER.items()}  # the kind of timer behind each of these verbs


class _Draft(Draws):
    """A schedule that can be changed until it is `done`."""

    def __init__(self, schedule: Schedule) -> None:
        super().__init__(schedule.seed, schedule.drawn)
        self.schedule = schedule
        self.flights = list(schedule.flights)
        self.timers = dict(schedule.timers)
        self.serials = schedule.serials

    def done(self) -> Schedule:
        flights, timers, drawn = tuple(self.flights), FrozenMap(self.timers), FrozenMap(self.drawn)
        old = self.schedule  # `replace` takes longer, and every step needs this
        return Schedule(old.seed, old.timing, old.now_us, flights, timers, drawn, self.serials, old.latencies)

    def send(self, messages: tuple[Message, ...] | list[Message], may_fail: bool = True) -> None:
        timing, now = self.schedule.timing, self.schedule.now_us
        for message in messages:
            link = f"{message.src}>{message.dst}"
            travels = timing.answer_us if timing.answer_us and isinstance(message, ANSWERS) else timing.latency_us
            latency = self.schedule.latency_us(message.src, message.dst) or self.between(f"latency {link}", *travels)
            lost = may_fail and self.happens(f"loss {link}", timing.loss)
            twin = may_fail and self.happens(f"duplication {link}", timing.duplication)
            self.serials += 1
            self.flights.append(Flight(self.serials, message, now, now + latency, lost=lost, twin=twin))

    def settle_timers(self, old: World | None, after: World, reset: str | None, fired: tuple[str, str] | None) -> None:
        """Start the timers that servers need now, reset those that ran out, and stop the others."""
        for name, state in after.servers.items():
            same = old is not None and state is old.servers.get(name) and after.crashed is old.crashed
            if same and fired is None and name != reset:
                continue
            wanted = () if name in after.crashed else after.behaviour.timers(state)
            for kind in _ON_TIMER:
                key = (name, kind)
                restarts = key == fired or (name == reset and kind in ("election", "silence", "quorum"))
                if kind not in wanted:
                    self.timers.pop(key, None)
                elif restarts or key not in self.timers:
                    self.timers[key] = self.timer(name, kind)

    def timer(self, name: str, kind: str) -> Timer:
        timing, now = self.schedule.timing, self.schedule.now_us
        shortest, longest = timing.election_timeout_us
        if kind == "disk":
            return Timer(now, now + self.between(f"disk {name}", *timing.disk_us))
        lasts = {"heartbeat": timing.heartbeat_us, "silence": shortest, "quorum": longest}
        local = lasts[kind] if kind in lasts else self.between(f"election {name}", shortest, longest)
        return Timer(now, now + timing.lasts(name, local))
