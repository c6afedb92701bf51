"""Record clients' requests and their results. From these, a checker decides whether the store was correct.

A history consists of operations, each with the moments at which it was called and returned. Moments are whole numbers
that only show the order of events; the clock's times and the tape's steps are separate lists.
"""

import contextlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import field
from functools import partial
from os import PathLike
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.slips import warns_on_instances
from raft_lab.base.values import Value
from raft_lab.sim.saved.values import LATER


class HistoryError(RaftLabError):
    """A history cannot be read, or makes no sense."""


class WrongFile(HistoryError):
    """What is wrong with a file, and in which line (0 if it concerns no single line)."""

    def __init__(self, what: str, line: int = 0) -> None:
        super().__init__(f"line {line}: {what}" if line else what)


class Operation(Value):
    """One request of a client.

    Attributes:
        kind: the kind of request, such as "set", "read" or "acquire". Each model knows certain kinds.
        argument: its argument, or None; any value that can be hashed.
        called: the moment at which the client sent it.
        returned: the moment at which the client got the result. None if it never did; then nobody knows whether the
            operation happened or still will.
        result: the result that the client got.
        failed: whether the client was told that the operation did not happen and never will.
    """

    client: str
    kind: str
    key: Any = None
    argument: Any = None
    called: int = 0
    returned: int | None = None
    result: Any = None
    failed: bool = False

    def __post_init__(self) -> None:
        if isinstance(self.called, str | None) or isinstance(self.returned, str):
            moments = f"{self.called!r} and {self.returned!r}"
            raise HistoryError(f"{self.client}'s {self} must be called and return at numbers, not at {moments}")
        if self.returned is not None and self.returned < self.called:
            raise HistoryError(f"{self.client}'s {self} returns before it is called")
        try:
            hash((self.key, self.argument, self.result))
        except TypeError:
            raise HistoryError(
                f"{self.client}'s {self.kind} contains something that can change: its key, argument and result must "
                "consist of numbers, strings, tuples and FrozenMaps"
            ) from None

    @property
    def unknown(self) -> bool:
        """Whether the client never heard what happened to it."""
        return self.returned is None

    @property
    def replies(self) -> list[tuple[Any, Any]]:
        """The parts that an answered transaction executed, each with its reply."""
        *_, holds, replies = self.result
        return list(zip(self.argument[1 if holds else 2], replies, strict=False))

    def __str__(self) -> str:
        return self.text()

    def text(self, quotes: bool = False) -> str:
        """Return the request in a readable form: `write x 1`. See `value_text` about `quotes`."""
        if self.kind in ("txn", "txn (etcd)"):
            with contextlib.suppress(TypeError, ValueError):
                return _transaction_text(self.argument, quotes)
        parts = (value_text(part, quotes) for part in (self.key, self.argument) if part is not None)
        return " ".join([self.kind, *parts])


def value_text(value: Any, quotes: bool = False) -> str:
    """Return a key, argument or result in a readable form: `1`, `nothing`, `{x: 1}`, `[r x]`.

    With `quotes`, strings are in quotes: `"1"`. So are strings with control characters, which a terminal would obey.
    """
    match value:
        case str() if quotes or not value.isprintable():
            return json.dumps(value, ensure_ascii=not value.isprintable())
        case None:
            return "nothing"
        case "":
            return "''"
        case Mapping():
            items = (f"{value_text(key, quotes)}: {value_text(item, quotes)}" for key, item in value.items())
            return "{" + ", ".join(items) + "}"
        case tuple():
            return "[" + " ".join(value_text(item, quotes) for item in value) + "]"
    return str(value)


def _transaction_text(transaction: tuple[Any, ...], quotes: bool) -> str:
    """Return a transaction in a readable form: `txn [if x = 1: put x 2 else get x]`."""
    compare, then, otherwise = transaction
    show = partial(value_text, quotes=quotes)
    condition = " and ".join(f"{show(key)} {how} {show(value)}" for key, how, value in compare)
    does, else_does = (
        ", ".join(" ".join([kind, *(show(item) for item in items if item is not None)]) for kind, *items in parts)
        for parts in (then, otherwise)
    )
    return f"txn [{f'if {condition}: ' if compare else ''}{does}{f' else {else_does}' if otherwise else ''}]"


class Mark(Value):
    """Something that happened to the servers or the network, such as a crash, a partition or an election."""

    at: int
    kind: str  # "leader", "crash", "restart", "cut", "heal", or "" for anything else
    text: str


class History(Value):
    """Operations of concurrent clients.

    Attributes:
        operations: the operations, in the order in which they were called.
        marks: what happened to the servers meanwhile.
        source: where the history comes from, in words.
        times_us: the clock's time at each moment, in microseconds; empty if it is not known.
        steps: the tape's step at each moment, for `cluster.goto`; empty if there was no tape.
        start: what a register contains, or the state machine's data, before the first operation; None if unknown.
        nil_is_unknown: whether a read that returned None proves nothing, as in Jepsen's histories.
    """

    operations: tuple[Operation, ...]
    marks: tuple[Mark, ...] = ()
    source: str = ""
    times_us: tuple[int, ...] = ()
    steps: tuple[int, ...] = ()
    start: Any = None
    nil_is_unknown: bool = field(default=False, metadata=LATER)

    def __post_init__(self) -> None:
        operations = list(self.operations) if isinstance(self.operations, Iterable) else [self.operations]
        if not all(isinstance(operation, Operation) for operation in operations):
            raise HistoryError(
                "a History takes a list of operations, such as [Operation('alice', 'write', 'x', 1, called=0, "
                f"returned=1)], not {self.operations!r:.100}. To read a file, use History.load(path)"
            )
        object.__setattr__(self, "operations", tuple(sorted(operations, key=lambda o: o.called)))

    def proves_nothing(self, operation: Operation) -> bool:
        """Return whether nobody knows what this read returned."""
        unread = operation.kind.startswith("read") and operation.result in (None, (None, None))
        return self.nil_is_unknown and unread and not operation.failed

    def when(self, moment: int) -> str:
        """Return a moment in words: by the clock if it ran, otherwise by the tape's step."""
        span = self.times_us[-1] - self.times_us[0] if self.times_us else 0
        if span:
            us = self.times_us[moment]
            return f"{us / 1000:.1f} ms" if span >= 10_000 else f"{us} µs"
        return f"step {self.steps[moment]}" if self.steps else f"moment {moment}"

    @warns_on_instances
    @classmethod
    def load(cls, path: str | PathLike[str]) -> "History":
        """Read what `save` wrote, or a history of Jepsen, Porcupine or etcd's robustness tests.

        `history_files.py` and `operation_files.py` describe the formats. A `HistoryError` names the line that is wrong.
        `path` may also be a pipe, or "-" for the standard input.
        """
        from raft_lab.histories.formats.history_files import load

        return load(path)

    def save(self, path: str | PathLike[str]) -> None:
        """Write the history as JSON. If writing fails, there is no half-written file."""
        from raft_lab.histories.formats.history_files import save

        save(self, path)

    def __str__(self) -> str:
        clients = len({operation.client for operation in self.operations})
        told = sum(not o.failed and not o.unknown for o in self.operations)
        failed = sum(operation.failed for operation in self.operations)
        count = len(self.operations)
        return (
            f"{count} operation{'s' * (count != 1)} of {clients} client{'s' * (clients != 1)}"
            f"{f' ({self.source})' if self.source else ''}: {told} answered, {failed} refused, "
            f"{count - told - failed} without an answer"
        )

    def __repr__(self) -> str:
        return f"<History of {self}>"

    def _repr_mimebundle_(self, **_: Any) -> Any:
        from raft_lab.view.histories.picture import mimebundle

        return mimebundle(self)
