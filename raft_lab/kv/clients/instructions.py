"""What the values mean that a program yields. `raft_lab.kv.clients.process` shows such a program.

Everything that runs programs in simulated time asks `meaning_of`, so a program means the same to `Clients` and to the
course's checks. Such a host carries out only the five kinds of `Meaning`. It may add faults, and instructions of its
own.
"""

import re
from numbers import Real
from typing import Any, NamedTuple

from raft_lab.kv.clients.process import Pause, ReadClock, Until, Within
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.etcdctl import parse_request
from raft_lab.kv.protocol.requests import RegisterClient, WatchCreate
from raft_lab.kv.server import REQUESTS

_OF_THE_STORE = tuple(kind for kind in REQUESTS if kind is not RegisterClient)
_MAX_US = 1e300  # hosts compute with floats
_ADDRESS = re.compile(r" at 0x[0-9a-fA-F]*")


class ResumeAtOnce(NamedTuple):
    """The `yield` returns the `outcome` without waiting, or raises it if it is an error."""

    outcome: Any


class SleepFor(NamedTuple):
    """The `yield` returns None after `us` microseconds. The number is negative if the program is already late."""

    us: int


class SendRequest(NamedTuple):
    """The `yield` returns the response, or raises `EtcdError` or `Unknown`.

    Attributes:
        request: what to send.
        limit_us: how long to wait for the answer at most, or None for the client's usual patience.
    """

    request: Any
    limit_us: int | None = None


Meaning = ResumeAtOnce | SleepFor | SendRequest | WatchCreate | BaseWatch
"""For a `WatchCreate`, the `yield` returns a new watch. For a watch, it waits until `hand_over` returns something."""


def meaning_of(yielded: object, now_us: int, commands: tuple[type, ...] = _OF_THE_STORE, advice: str = "") -> Meaning:
    """Return what to do for a value that a program has yielded.

    Args:
        yielded: the value. If it is no instruction, its `yield` raises a `TypeError`.
        now_us: the time by the program's clock.
        commands: the classes of the values that are sent as they are. A line of etcdctl is parsed, unless `str` is one.
        advice: a sentence about the host's own instructions, for that `TypeError`.
    """
    match yielded:
        case Pause(us) if _is_a_time(us):
            return SleepFor(max(round(us), 1))  # time must pass, or a loop of pauses would never end
        case Until(us) if _is_a_time(us):
            return SleepFor(round(us) - now_us)
        case ReadClock():
            return ResumeAtOnce(now_us)
        case WatchCreate() | BaseWatch():
            return yielded
        case Within(us, request) if _is_a_time(us) and isinstance(request, commands):
            return SendRequest(request, round(us))
        case _ if isinstance(yielded, commands):
            return SendRequest(yielded)
        case str(line):
            try:
                return SendRequest(parse_request(line))
            except ValueError as error:
                return ResumeAtOnce(EtcdError("INVALID_ARGUMENT", str(error)))
    return ResumeAtOnce(no_instruction(yielded, advice))


def no_instruction(yielded: object, advice: str = "") -> TypeError:
    """Return the error for a yielded value that means nothing."""
    shown = _ADDRESS.sub("", repr(yielded)[:80])[:60]
    if isinstance(yielded, Pause | Until | Within) and not _is_a_time(yielded.us):
        remedy = "A time must be a number of microseconds, and not a huge one. For two seconds, write 2_000_000."
    elif shown.startswith("<generator object"):  # the grader gets only the `repr` of a generator
        remedy = "To call a function that has a `yield` of its own, write `yield from` instead of `yield`."
    else:
        remedy = f'Yield a request such as Range("x") or Put("x", "1"), a Pause(microseconds) or a watch. {advice}'
    return TypeError(f"the program yields {shown}. {remedy}".strip())


def _is_a_time(us: object) -> bool:
    if isinstance(us, int):
        return abs(us) < _MAX_US
    return isinstance(us, Real) and abs(float(us)) < _MAX_US
