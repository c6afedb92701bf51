"""What a history consists of: the operations of clients, and marks for what happened to the servers."""

import contextlib
from math import isnan
from typing import Any

from raft_lab.base.values import MAX_COPIED_ITEMS, FrozenMap, ShownValue, Value
from raft_lab.histories.errors import HistoryError
from raft_lab.histories.texts import value_text
from raft_lab.histories.transactions import ETCD_TXN, Part, Txn

_MISSING: Any = None
"""`called` follows optional fields, so it needs a default. Any number would let operations overlap."""


class Operation(ShownValue):
    """One request of a client, and its result.

    Moments are whole numbers. They only show the order of events: an operation precedes another one if it returned
    before the other was called.

    Attributes:
        client: the name of the client that sent the request.
        kind: the kind of request, such as "write", "read" or "acquire". Each `Model` knows certain kinds.
        key: the key that the request reads or writes, or None if the object has no keys.
        argument: the request's argument, such as the value to write, or None.
        called: the moment at which the client sent the request. It is required.
        returned: the moment at which the client got the result. None if it never did; then nobody knows whether the
            operation happened or still will.
        result: the result that the client got. An operation with a result needs `returned`.
        failed: whether the client was told that the operation did not happen and never will.

    Raises:
        HistoryError: if `called` is missing, a moment is not a number, or the operation returns before it is called.
            Also if the key, the argument or the result cannot be hashed: use tuples instead of lists.

    Example:
        >>> from raft_lab import Operation
        >>> read = Operation("bob", "read", "x", called=2, returned=3, result=1)
        >>> read.unknown
        False
        >>> write = Operation("alice", "write", "x", 1, called=0)  # it never returns
        >>> print(write)
        write x 1
        >>> write.unknown
        True
    """

    client: str
    kind: str
    key: Any = None
    argument: Any = None
    called: int = _MISSING
    returned: int | None = None
    result: Any = None
    failed: bool = False

    def __post_init__(self) -> None:
        if self.called is _MISSING:
            raise HistoryError(f"{self.client}'s {self} needs the moment at which it was sent: give it called=…")
        has_nan = any(isinstance(moment, float) and isnan(moment) for moment in (self.called, self.returned))
        if isinstance(self.called, str) or isinstance(self.returned, str) or has_nan:
            moments = f"{self.called!r} and {self.returned!r}"
            raise HistoryError(f"{self.client}'s {self} must be called and return at numbers, not at {moments}")
        if self.returned is not None and self.returned < self.called:
            raise HistoryError(f"{self.client}'s {self} returns before it is called")
        is_large_map = isinstance(self.result, FrozenMap) and len(self.result) > MAX_COPIED_ITEMS  # slow to hash
        try:
            hash((self.key, self.argument, None if is_large_map else self.result))
        except TypeError:
            raise HistoryError(
                f"{self.client}'s {self.kind} contains something that can change: its key, argument and result must "
                "consist of numbers, strings, tuples and FrozenMaps"
            ) from None

    @property
    def unknown(self) -> bool:
        """Whether the client never got an answer, so that nobody knows whether the operation happened."""
        return self.returned is None

    @property
    def replies(self) -> list[tuple[Part, Any]]:
        """The parts that an answered transaction executed, each with its reply.

        Its result is `(succeeded, replies)`, or `(revision, succeeded, replies)` for etcd.
        """
        *_, succeeded, replies = self.result
        executed = Txn.of(self.argument).branch(succeeded)
        return list(zip(executed, replies, strict=False))

    def __str__(self) -> str:
        return self.text()

    def text(self, quotes: bool = False) -> str:
        """Return the request in a readable form, such as `write x 1`.

        Args:
            quotes: whether to put strings in quotes, so that "1" looks different from 1.
        """
        if self.kind in ("txn", ETCD_TXN):
            with contextlib.suppress(TypeError, ValueError):  # a malformed transaction is shown like any other request
                return Txn.of(self.argument).text(quotes)
        words = [value_text(value, quotes) for value in (self.key, self.argument) if value is not None]
        return " ".join([self.kind, *words])


class Mark(Value):
    """Something that happened to the servers or the network, such as a crash, a partition or an election.

    Attributes:
        at: the moment at which it happened.
        kind: "leader", "crash", "restart", "cut", "heal", or "" for anything else.
        text: what happened, in words.
    """

    at: int
    kind: str
    text: str
