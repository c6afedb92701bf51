"""A key that only the leader should write, with and without fencing.

A lease cannot stop a former leader that does not know yet that it lost the lease. Only the storage can: it refuses
writes with an older token than it has seen (Martin Kleppmann, "How to do distributed locking").
"""

from contextlib import suppress
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.election.context import Ask, Context, NoAnswer, Sleep
from raft_lab.kv import EtcdError, Unknown
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget, Put, Range, Txn
from raft_lab.kv.protocol.responses import TxnResponse

NONE = "none"
RESOURCE_VERSION = "resourceVersion"
TRANSITIONS = "leaseTransitions"
FENCING = (NONE, RESOURCE_VERSION, TRANSITIONS)
"""What a write must contain: nothing, the resourceVersion at which the lease was acquired, or the lease's number of
transitions. The resourceVersion grows with every write to etcd. The number of transitions starts again if someone
deletes the lease."""


def check_fencing(fencing: str) -> None:
    """Raise a `ValueError` unless `fencing` is one of `FENCING`."""
    if fencing not in FENCING:
        raise ValueError(f"fencing must be one of {', '.join(FENCING)}, not {fencing!r}")


class Write(Value):
    """A write to the guarded key.

    Attributes:
        revision: the store's revision after it accepted or rejected the write.
        token: the fencing token of its writer, even if no token is required.
        turn: the writer's turn as leader, named by the revision at which it acquired the lease.
        who: the writer's identity.
        number: the number of the write in this turn, from 1.
    """

    revision: int
    token: int
    turn: int
    who: str
    number: int


class Guarded:
    """A key that only the leader should write.

    Attributes:
        key: its name in etcd.
        fencing: the token that a write must contain: "none", "resourceVersion" or "leaseTransitions".
        writes: all accepted writes, in the store's order.
        rejected: the writes that had an older token than the last accepted one.
    """

    def __init__(self, key: str = "guarded", fencing: str = NONE) -> None:
        check_fencing(fencing)
        self.key = key
        self.fencing = fencing
        self.writes: list[Write] = []
        self.rejected: list[Write] = []

    def __repr__(self) -> str:
        return f"<Guarded with fencing={self.fencing!r}: {len(self.writes)} accepted, {len(self.rejected)} rejected>"

    def request(self, token: int, turn: int, who: str, number: int) -> Put | Txn:
        """Return the request that writes, unless the key has a newer token. `Write` explains the arguments."""
        # The store compares values as bytes. So a value begins with its token, padded to a fixed length.
        key = self.key.encode()
        put = Put(key, f"{token:020} {turn} {number} {who}".encode())
        if self.fencing == NONE:
            return put
        # "~" sorts after the space, so all values with the same token are smaller than this one.
        has_newer_token = Compare(key, CompareTarget.VALUE, CompareResult.GREATER, f"{token:020}~".encode())
        # So the write is in the failure branch. A rejected write reads the key, to learn the newer token.
        return Txn((has_newer_token,), success=(Range(key),), failure=(put,))

    def record_write(self, value: bytes, revision: int) -> None:
        """Record a value that the store has accepted."""
        self.writes.append(_parse_write(value, revision))

    def is_rejected(self, response: Any) -> bool:
        """Return whether this response means that the store rejected the write."""
        return isinstance(response, TxnResponse) and response.succeeded  # its condition is that a newer token exists

    def token_of(self, request: Any) -> int:
        """Return the token of a write, even if no token is required."""
        put: Any = request.failure[0] if isinstance(request, Txn) else request
        return _token_in(put.value)

    def newest_token(self, refusal: TxnResponse) -> int:
        """Return the newest token that the store had seen when it rejected a write."""
        read: Any = refusal.responses[0]
        return _token_in(read.kvs[0].value)

    def record_answer(self, request: Any, response: Any) -> None:
        """Record the write if the store rejected it."""
        if self.is_rejected(response):
            self.rejected.append(_parse_write(request.failure[0].value, response.revision))


def _token_in(value: bytes) -> int:
    token, _, _ = value.partition(b" ")
    return int(token)


def _parse_write(value: bytes, revision: int) -> Write:
    token, turn, number, who = value.decode().split(" ", 3)
    return Write(revision, int(token), int(turn), who, int(number))


class Turn(Value):
    """A turn as leader."""

    who: str
    version: int  # the resourceVersion at which the lease was acquired
    token: int  # the token of all writes in this turn


def work(guarded: Guarded, turn: Turn, every_us: int, context: Context) -> Program:
    """Write again and again until the context ends, like a leader's code, which knows only its context."""
    number = 0
    while not context.done:
        number += 1
        with suppress(NoAnswer, EtcdError, Unknown):  # a real application would handle these errors
            yield Ask(guarded.request(turn.token, turn.version, turn.who, number), context)
        yield Sleep(every_us, context)
