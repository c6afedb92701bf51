"""Check the arguments that users pass to a cluster, and turn them into the engine's values."""

import re
from collections.abc import Iterable, Mapping
from numbers import Integral, Real
from typing import Any, cast

from raft_lab.base.usage_warnings import warn
from raft_lab.raft import Server
from raft_lab.sim.actions.requests import MAX_SERVERS, misnamed
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.shop.orders import shop_order_of
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.unsupported import advice_on_several_classes

_MAX_CHARS_SHOWN = 100  # characters of a wrong argument in an error message
MAX_SECONDS = 1_000_000  # of a duration
_LIKE_A_COMMAND = re.compile(
    r"""
    (set|add|get) [\s(:]+ \S                          # our verbs, in another form
    | (put|write|store|insert|update|append|read|del|delete|remove|unset|cas|incr?|increment|decr?|decrement)
      [\s(:]+ [^\s\d\#]                               # another store's verb and a key; "write 3" is only a label
    | [\w/.]+ \s* ([-+:]?=|<-|←) \s* \S               # an assignment
    """,
    re.IGNORECASE | re.VERBOSE,
)


def shown(value: object) -> str:
    """Return a wrong argument as an error message shows it: shortened if it is long."""
    text = repr(value)
    return text if len(text) <= _MAX_CHARS_SHOWN else f"{text[: _MAX_CHARS_SHOWN - 1]}…"


# Numbers


def plain_number(value: Any) -> Any:
    """Turn a number of numpy, as found in pandas' tables, into Python's own. Return other values as they are.

    A whole number becomes an `int`, because pandas turns 3 into 3.0 in a row that also has fractions.
    """
    if isinstance(value, bool):
        return value
    if isinstance(value, Integral):
        return int(value)
    if isinstance(value, Real):
        number = float(value)
        is_exactly_whole = number.is_integer() and abs(number) < 2**53  # larger floats have lost digits
        return int(number) if is_exactly_whole else number
    return value


def step_count(count: int) -> int:
    """Return `count` if it is a number of steps. Otherwise, raise `ActionRefused`."""
    count = plain_number(count)
    if type(count) is not int or count < 1:
        raise ActionRefused(f"the number of steps must be a whole number above 0, not {count!r}")
    return count


def microseconds(ms: float, method: str, *, may_be_zero: bool = False) -> int:
    """Convert milliseconds that a user gave to `method`. Raise `ActionRefused` if they are not a possible duration."""
    ms = cast(float, plain_number(ms))
    is_a_duration = type(ms) in (int, float) and ms >= 0
    if not is_a_duration or (ms == 0 and not may_be_zero):
        lowest = "from 0 up" if may_be_zero else "above 0"
        raise ActionRefused(f"{method} takes a number of milliseconds {lowest}, not {ms!r}")
    if ms >= MAX_SECONDS * 1000:
        raise ActionRefused(f"{method} takes fewer than {MAX_SECONDS * 1000:,} milliseconds, not {shown(ms)}")
    return round(ms * 1000)


# Names


def rule_names(names: Iterable[str]) -> tuple[str, ...]:
    """Return the names of rules as a tuple. They may be given as one text, with commas between them."""
    if isinstance(names, str):
        return _split_at_commas(names)
    if not _are_names(names):
        raise ValueError(f"give rules by name, such as ['pre-vote'], not {names!r}")
    return tuple(names)


def server_set(names: Iterable[str], existing: Iterable[str] = ()) -> frozenset[str]:
    """Return the names of servers as a set. A text is one of the `existing` names, or names with commas between."""
    if isinstance(names, str):
        return frozenset([names] if names in existing else _split_at_commas(names))
    if not _are_names(names):
        raise ActionRefused(f"give servers by name, such as {{'S1', 'S2'}}, not {names!r}")
    return frozenset(names)


def server_names(servers: int | Iterable[str]) -> tuple[str, ...]:
    """Return the names of a new cluster's servers: S1, S2, … for a number, or the names that were given.

    A text is read as a number ("3"), or as names with commas between them ("S1, S2, S3").

    Raises:
        ValueError: there are too few or too many servers, or a name is invalid or appears twice.
    """
    servers = plain_number(servers)
    if isinstance(servers, str) and re.fullmatch(r"\s*[-+]?\d{1,9}\s*", servers):
        servers = int(servers)
    if isinstance(servers, int):
        _check_size(servers)
        return tuple(f"S{number}" for number in range(1, servers + 1))
    names = _in_a_fixed_order(servers)
    if any(isinstance(item, type) for item in (servers.values() if isinstance(servers, Mapping) else names)):
        advice = advice_on_several_classes(names)
        raise ValueError(f"servers takes a number or names, so give your class as in Cluster(3, server=Mine){advice}")
    _check_server_names(names)
    if isinstance(servers, str) and len(names) == 1:
        warn(
            f"This cluster has only one server, which is called {servers!r}. For several servers, write Cluster(3) or "
            f"Cluster(['S1', 'S2', 'S3']). If you do want one, write Cluster([{servers!r}])."
        )
    return names


def _in_a_fixed_order(servers: object) -> tuple[str, ...]:
    """Return the items of a text or a collection. Anything else has none."""
    if isinstance(servers, str):
        return _split_at_commas(servers)
    if isinstance(servers, set | frozenset):
        return tuple(sorted(servers, key=str))  # a set has another order in every process, and the run would differ
    if isinstance(servers, Iterable):
        return tuple(servers)
    return ()


def _check_server_names(names: tuple[str, ...]) -> None:
    if not names or not _are_names(names) or len(set(names)) != len(names):
        raise ValueError("servers must be a number or a list of different names such as ['S1', 'S2', 'S3']")
    _check_size(len(names))
    for name in names:
        if why := misnamed(name):
            raise ValueError(why)


def _check_size(count: int) -> None:
    if isinstance(count, bool) or not 1 <= count <= MAX_SERVERS:
        raise ValueError(f"a cluster has 1 to {MAX_SERVERS} servers, not {count}")


def _split_at_commas(text: str) -> tuple[str, ...]:
    """Return the names in a text such as "S1, S2"."""
    if "," not in text:
        return (text,)
    return tuple(name.strip() for name in text.split(",") if name.strip())


def _are_names(names: object) -> bool:
    return isinstance(names, list | tuple | set | frozenset) and all(isinstance(name, str) for name in names)


# Arguments that are allowed, but probably not meant


def check_timing(timing: Timing) -> None:
    """Warn about a heartbeat that is allowed, but was probably meant in another unit."""
    shortest_latency_us, _ = timing.latency_us
    # Heartbeats less than a millisecond apart make sense only in a network that is about as fast.
    if timing.heartbeat_us < 1000 and timing.heartbeat_us * 10 < shortest_latency_us:
        warn(
            f"heartbeat_us={timing.heartbeat_us} is in microseconds, so the leader will flood the network. "
            f"For {timing.heartbeat_us} ms, write heartbeat_ms={timing.heartbeat_us}."
        )


def check_command(op: object, server: object) -> None:
    """Warn about a text that looks like a command for a store, but that the standard state machine does not know.

    Other texts are fine: lessons use words such as "first" to tell entries apart.
    """
    traits = ServerTraits(server)
    has_standard_machine = traits.has_machine_of(Server) and not traits.program
    if not isinstance(op, str) or not has_standard_machine:
        return
    if not is_known_command(op, server) and _LIKE_A_COMMAND.match(op.strip()):
        warn(
            f"The servers will replicate {shown(op)}, but it does nothing to their data. "
            "The commands are 'set KEY VALUE', 'add KEY VALUE' and 'get KEY'."
        )


def is_known_command(op: object, server: object) -> bool:
    """Return whether the servers have the standard state machine or the shop's, and this is one of its commands."""
    traits = ServerTraits(server)
    if traits.has_machine_of(Shop):
        return shop_order_of(op) is not None
    match op.split(maxsplit=2) if isinstance(op, str) else []:
        case ["set" | "add", _, _] | ["get", _]:
            return traits.has_machine_of(Server)
    return False


def check_order(op: object, server: object) -> None:
    """Warn about a command that a shop does not know."""
    if ServerTraits(server).has_machine_of(Shop) and shop_order_of(op) is None:
        warn(
            f"The shop does not know the command {shown(op)}, so it sells nothing. Its commands are 'buy 14 Ben', "
            "'buy any Ben' and 'show 14 Ben'. You can also write cluster.order('Ben', seat=14), and "
            "cluster.ask('Ben', seat=14) to ask whether a seat is free."
        )
