"""A key that only the leader should write, with and without fencing.

A lease cannot stop a former leader that does not know yet that it lost the lease. Only the storage can: it refuses
writes with an older token than it has seen (Martin Kleppmann, "How to do distributed locking").
"""

from contextlib import suppress
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.election.context import Ask, Context, NoAnswer, Sleep
from raft_lab.kv import EtcdError, Unknown
from raft_lab.kv.clients.clients import Program
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget, Put, Range, Txn, TxnResponse

NONE, RESOURCE_VERSION, TRANSITIONS = "none", "resourceVersion", "leaseTransitions"
FENCING = (NONE, RESOURCE_VERSION, TRANSITIONS)
"""What a write must contain: nothing, the resourceVersion at which the lease was acquired, or the lease's number of
transitions. The resourceVersion grows with every write to etcd. The number of transitions starts again if someone
deletes the lease."""


class Write(Value):
    """An accepted write."""

    revision: int
    token: int  # the token of its writer, even if no token is required
    turn: int  # the writer's turn as leader, named by the revision at which it acquired the lease
    who: str
    number: int  # the number of the write in this turn, from 1


class Guarded:
    """A key that only the leader should write."""

    def __init__(self, key: str = "guarded", fencing: str = NONE) -> None:
        if fencing not in FENCING:
            raise ValueError(f"fencing must be one of {', '.join(FENCING)}, not {fencing!r}")
        self.key = key
        self.fencing = fencing
        self.writes: list[Write] = []  # all accepted writes, in the store's order
        self.rejected: list[Write] = []  # writes with an older token than the last accepted one

    def request(self, token: int, turn: int, who: str, number: int) -> Any:
        """Return the request that writes. The value begins with the token, so that the store can compare it."""
        key = self.key.encode()
        write = Put(key, f"{token:020} {turn} {number} {who}".encode())
        if self.fencing == NONE:
            return write
        newer = Compare(key, CompareTarget.VALUE, CompareResult.GREATER, f"{token:020}~".encode())
        return Txn((newer,), (Range(key),), (write,))

    def record_write(self, value: bytes, revision: int) -> None:
        self.writes.append(_write(value, revision))

    def is_rejected(self, response: Any) -> bool:
        """Return whether this response means that the store rejected the write."""
        return isinstance(response, TxnResponse) and response.succeeded

    def token_of(self, request: Any) -> int:
        """Return the token of a write, even if no token is required."""
        put: Any = request.failure[0] if isinstance(request, Txn) else request
        return _write(put.value, 0).token

    def newest_token(self, refusal: TxnResponse) -> int:
        """Return the newest token that the store had seen when it rejected a write."""
        found: Any = refusal.responses[0]
        return _write(found.kvs[0].value, 0).token

    def record_answer(self, request: Any, response: Any) -> None:
        """Record the write if the store rejected it."""
        if self.is_rejected(response):
            self.rejected.append(_write(request.failure[0].value, response.revision))

    @property
    def interleaved(self) -> list[Write]:
        """The writes of an earlier turn that came after writes of a later one. Fencing prevents them."""
        newest, found = 0, []
        for write in self.writes:
            if write.turn < newest:
                found.append(write)
            newest = max(newest, write.turn)
        return found


def _write(value: bytes, revision: int) -> Write:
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
