"""The settings of a cluster's time: how long things take, and how unreliable the network is."""

from collections.abc import Callable, Mapping
from dataclasses import field, fields
from numbers import Real
from typing import Any

from raft_lab.base.guesses import guides_arguments
from raft_lab.base.showing import Parts
from raft_lab.base.values import LATER, FrozenMap, ShownValue
from raft_lab.sim.regions import REGIONS

_ELECTION_TIMEOUT_US = (150_000, 300_000)
_HEARTBEAT_US = 50_000
_LATENCY_US = (5_000, 15_000)
_DISK_US = (1_000, 5_000)
_NO_SERVERS: FrozenMap[str, Any] = FrozenMap()


class Timing(ShownValue):
    """How long things take, and how unreliable the network is. Give it to a cluster: `Cluster(5, timing=…)`.

    Give each duration in milliseconds (`_ms`) or in whole microseconds (`_us`). If both are given, the milliseconds
    count. Durations are stored in microseconds, so you read them as `timing.heartbeat_us`. A cluster refuses a
    setting that would have no effect on it.

    Args:
        election_timeout_ms: shortest and longest election timeout; usually (150, 300). Every timer gets a random one
            (section 5.2). If the range is narrow, votes are often split.
        heartbeat_ms: how often a leader sends heartbeats; usually 50. Keep it well below the shortest election timeout.
        latency_ms: shortest and longest time from sending a message to its arrival; usually (5, 15).
        answer_ms: the same for replies, if it differs. It includes the recipient's disk and processor (section 5.6).
        disk_ms: shortest and longest time of a write to a disk; usually (1, 5). To give some servers other disks,
            name them: `{"S2": (200, 300)}`. Both forms need `Cluster(…, rules=["slow disk"])`.

    Attributes:
        election_timeout_us: the election timeouts, in microseconds.
        heartbeat_us: the time between heartbeats, in microseconds.
        latency_us: the travel times of messages, in microseconds.
        answer_us: those of replies, in microseconds, or None if they are the same.
        disk_us: the times of a write, in microseconds: for all servers, or for some by name.
        loss: probability that the network loses a message.
        duplication: probability that the network delivers a message twice.
        speeds: how fast the clocks of some servers run, by name. 1 is correct, 0.5 is half as fast.
        regions: where servers are: "Frankfurt", "London", "Sydney", "Tokyo" or "Virginia", by name. Between them,
            messages take as long as between real data centers, not `latency_us`.

    Raises:
        ValueError: a setting is impossible.

    Example:
        >>> from raft_lab import Cluster, Timing
        >>> slow = Timing(election_timeout_ms=(1000, 2000), heartbeat_ms=100)
        >>> cluster = Cluster(3, timing=slow)
        >>> _ = cluster.run_until(leader=True)
        >>> cluster.time_ms > 1000
        True
    """

    election_timeout_us: tuple[int, int] = _ELECTION_TIMEOUT_US
    heartbeat_us: int = _HEARTBEAT_US
    latency_us: tuple[int, int] = _LATENCY_US
    loss: float = 0.0
    duplication: float = 0.0
    disk_us: FrozenMap[str, tuple[int, int]] | tuple[int, int] = _DISK_US
    speeds: FrozenMap[str, float] = field(default_factory=FrozenMap)
    answer_us: tuple[int, int] | None = None
    regions: FrozenMap[str, str] = field(default_factory=FrozenMap, metadata=LATER)

    @guides_arguments("Timing")
    def __init__(
        self,
        election_timeout_us: tuple[int, int] = _ELECTION_TIMEOUT_US,
        heartbeat_us: int = _HEARTBEAT_US,
        latency_us: tuple[int, int] = _LATENCY_US,
        loss: float = 0.0,
        duplication: float = 0.0,
        disk_us: tuple[int, int] | Mapping[str, tuple[int, int]] = _DISK_US,
        speeds: Mapping[str, float] = _NO_SERVERS,
        answer_us: tuple[int, int] | None = None,
        regions: Mapping[str, str] = _NO_SERVERS,
        *,
        election_timeout_ms: tuple[float, float] | None = None,
        heartbeat_ms: float | None = None,
        latency_ms: tuple[float, float] | None = None,
        answer_ms: tuple[float, float] | None = None,
        disk_ms: tuple[float, float] | Mapping[str, tuple[float, float]] | None = None,
    ) -> None:
        settings = {
            "election_timeout_us": _range("election_timeout", election_timeout_us, election_timeout_ms),
            "heartbeat_us": _heartbeat(heartbeat_us, heartbeat_ms),
            "latency_us": _range("latency", latency_us, latency_ms),
            "loss": _probability("loss", loss),
            "duplication": _probability("duplication", duplication),
            "disk_us": _disks(disk_us, disk_ms),
            "speeds": _by_server("speeds", speeds, _is_speed, "numbers above 0, such as {'S1': 0.5}"),
            "answer_us": None if answer_us is None and answer_ms is None else _range("answer", answer_us, answer_ms),
            "regions": _by_server("regions", regions, _is_region, f"{', '.join(REGIONS)}, such as {{'S1': 'Tokyo'}}"),
        }
        for name, value in settings.items():
            object.__setattr__(self, name, value)

    def changes(self) -> dict[str, Any]:
        """Return the settings that are not the usual ones, by name."""
        usual = Timing()
        values = {setting.name: getattr(self, setting.name) for setting in fields(self)}
        return {name: value for name, value in values.items() if value != getattr(usual, name)}

    def __repr__(self) -> str:
        arguments = ", ".join(f"{label}{value!r}" for label, value in self._parts().items)
        return f"Timing({arguments})"

    def _parts(self) -> Parts:
        """Return the call that creates it, with durations in milliseconds."""
        arguments = []
        for name, value in self.changes().items():
            if name.endswith("_us"):
                arguments.append((f"{name.removesuffix('_us')}_ms=", _to_milliseconds(value)))
            else:
                arguments.append((f"{name}=", value))
        return Parts("Timing(", arguments, ")")

    def local(self, server: str, now_us: int) -> int:
        """Return what the clock of `server` shows when the cluster's clock shows `now_us`."""
        if server not in self.speeds:
            return now_us
        return int(now_us * self.speeds[server])

    def lasts(self, server: str, local_us: int) -> int:
        """Return how much time really passes while the clock of `server` moves by `local_us`."""
        if server not in self.speeds:
            return local_us
        return max(1, int(local_us / self.speeds[server]))


def disk_range_us(timing: Timing, server: str) -> tuple[int, int]:
    """Return the shortest and the longest time of a write to the disk of `server`."""
    if isinstance(timing.disk_us, tuple):
        return timing.disk_us
    return timing.disk_us.get(server, _DISK_US)


_MAX_DURATION_MS = 1e12  # more than thirty years; this also refuses infinity


def _range(name: str, in_us: Any, in_ms: Any) -> tuple[int, int]:
    """Return a shortest and a longest duration in microseconds. Milliseconds count if they were given."""
    if in_ms is None:
        if not (_is_pair(in_us, _is_microseconds) and in_us[0] <= in_us[1]):
            raise ValueError(f"{name}_us must be two whole numbers of microseconds, 0 < shortest <= longest")
        return in_us[0], in_us[1]
    in_ms = _without_numpy(in_ms)
    if not _is_pair(in_ms, _is_milliseconds):
        raise ValueError(f"{name}_ms must be two numbers of milliseconds, from 0.001 up, not {in_ms!r:.100}")
    shortest, longest = in_ms
    if shortest > longest:
        raise ValueError(f"{name}_ms takes the shortest time first: ({longest}, {shortest})")
    return _to_microseconds(shortest), _to_microseconds(longest)


def _disks(in_us: Any, in_ms: Any) -> FrozenMap[str, tuple[int, int]] | tuple[int, int]:
    """Return the times of all disks, or of some by name, in microseconds. Milliseconds count if they were given."""
    chosen = in_us if in_ms is None else in_ms
    if not isinstance(chosen, Mapping):
        return _range("disk", in_us, in_ms)
    if in_ms is None:
        wanted = "two whole numbers of microseconds, such as {'S2': (200_000, 300_000)}"
        pairs = _by_server("disk_us", chosen, lambda pair: _is_pair(pair, _is_microseconds), wanted)
        ranges = {server: _range("disk", pair, None) for server, pair in pairs.items()}
    else:
        wanted = "two numbers of milliseconds, such as {'S2': (200, 300)}"
        pairs = _by_server("disk_ms", chosen, lambda pair: _is_pair(pair, _is_milliseconds), wanted)
        ranges = {server: _range("disk", None, pair) for server, pair in pairs.items()}
    return FrozenMap(ranges) if ranges else _DISK_US


def _heartbeat(in_us: int, in_ms: float | None) -> int:
    """Return the time between heartbeats in microseconds. Milliseconds count if they were given."""
    if in_ms is None:
        if not _is_microseconds(in_us):
            raise ValueError("heartbeat_us must be a whole number of microseconds above 0")
        return in_us
    if not _is_milliseconds(in_ms):
        raise ValueError(f"heartbeat_ms must be one number of milliseconds, from 0.001 up, not {in_ms!r:.100}")
    return _to_microseconds(in_ms)


def _to_microseconds(ms: float) -> int:
    return round(float(ms) * 1000)


def _to_milliseconds(us: int | tuple[int, int] | Mapping[str, tuple[int, int]]) -> object:
    if isinstance(us, Mapping):
        return {server: _to_milliseconds(pair) for server, pair in us.items()}
    if isinstance(us, tuple):
        return tuple(map(_to_milliseconds, us))
    return us / 1000 if us % 1000 else us // 1000


def _without_numpy(value: Any) -> Any:
    """Turn a number or an array of numpy into Python's own."""
    return value.tolist() if hasattr(value, "tolist") else value


def _probability(name: str, value: float) -> float:
    value = _without_numpy(value)
    if not (isinstance(value, int | float) and 0 <= value < 1):
        raise ValueError(f"{name} is a probability: at least 0 and below 1")
    return value


def _by_server(name: str, chosen: object, is_valid: Callable[[Any], bool], wanted: str) -> FrozenMap[str, Any]:
    """Return a setting that has a value for some servers. `wanted` describes these values."""
    rule = f"{name} maps servers to {wanted}"
    if not isinstance(chosen, Mapping):
        raise ValueError(rule)
    values = {server: _without_numpy(value) for server, value in chosen.items()}
    for server, value in values.items():
        if not (isinstance(server, str) and is_valid(value)):
            raise ValueError(f"{rule}; it cannot map {server!r:.30} to {value!r:.30}")
    return FrozenMap(values)


def _is_pair(value: object, is_valid: Callable[[Any], bool]) -> bool:
    return isinstance(value, tuple | list) and len(value) == 2 and all(map(is_valid, value))


def _is_microseconds(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and value > 0


def _is_milliseconds(value: Any) -> bool:
    is_number = isinstance(value, Real) and not isinstance(value, bool)
    return is_number and bool(0.001 <= value <= _MAX_DURATION_MS)


def _is_speed(value: object) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 < value < 1000


def _is_region(value: object) -> bool:
    return isinstance(value, str) and value in REGIONS


AS_ETCD = Timing(election_timeout_us=(1_000_000, 2_000_000), heartbeat_us=100_000, latency_us=(100, 300))
"""Timing like that of an etcd in one data center."""
