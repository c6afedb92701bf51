"""The replicated log: entries numbered from 1, on top of a snapshot."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from typing import Any

from raft_lab.base.values import Chain, Value, extend
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration


class Noop(Value):
    """The entry that a leader appends at the start of its term, to find out what is committed (section 8)."""

    def __str__(self) -> str:
        return "no-op"


class Command(Value):
    """A client's operation on the state machine.

    A client whose session has expired needs a new name. Otherwise, a delayed copy of an old command could be applied
    again (6.3).
    """

    op: Any  # the operation for the state machine: text, or a frozen value
    client: str = ""  # the client whose session it belongs to, or ''
    seq: int = 0  # its number in the session, starting at 1. Number 0 opens the session.
    time_us: int = 0  # the leader's clock when it appended the command. Log time is the latest of these.

    def __str__(self) -> str:
        return str(self.op)


class Entry(Value):
    """One log entry: its value, and the term in which a leader received it (5.3)."""

    term: int
    value: Noop | Command | Configuration

    def __str__(self) -> str:
        return f"{self.value} (term {self.term})"


class Snapshot(Value):
    """What replaces the beginning of a log (section 7). A new cluster's snapshot ends at index 0 in term 0.

    `configuration` and `machine` are the configuration and the state machine at `last_included_index`.
    """

    configuration: Configuration
    last_included_index: int = 0
    last_included_term: int = 0
    machine: Machine = Machine()


class Log:
    """An immutable log. Methods such as `append` return a new log, which shares the unchanged entries.

    Indexes are those of the paper: the very first entry has index 1, even after a snapshot has replaced it.
    """

    __slots__ = ("_configurations", "_entries", "last_index", "last_term", "snapshot")

    def __init__(self, snapshot: Snapshot, entries: Iterable[Entry] = ()) -> None:
        self._become(snapshot, None, ())
        grown = self.append(*entries)
        self._become(snapshot, grown._entries, grown._configurations)

    def _become(self, snapshot: Snapshot, entries: Chain[Entry] | None, configurations: tuple[int, ...]) -> Log:
        self.snapshot = snapshot
        self._entries = entries
        self._configurations = configurations  # the indexes of the entries that contain a configuration
        self.last_index = snapshot.last_included_index + (entries.length if entries else 0)
        self.last_term = entries.item.term if entries else snapshot.last_included_term
        return self

    def _with(self, entries: Chain[Entry] | None, configurations: tuple[int, ...]) -> Log:
        return Log.__new__(Log)._become(self.snapshot, entries, configurations)

    @property
    def first_index(self) -> int:
        """The index of the first entry after the snapshot, even if there is none yet."""
        return self.snapshot.last_included_index + 1

    def _upto(self, index: int) -> int:
        """Return how many entries there are after the snapshot, up to `index`."""
        if not self.snapshot.last_included_index <= index <= self.last_index:
            raise IndexError(f"the log holds entries {self.first_index} to {self.last_index}, not {index}")
        return index - self.snapshot.last_included_index

    def entry(self, index: int) -> Entry:
        """Return the entry at `index`. If the log does not have it, raise an `IndexError`."""
        count = self._upto(index)
        if index == 0:
            raise IndexError("there is no entry 0; the first entry of a log has index 1")
        if self._entries is None or not count:
            raise IndexError(f"entry {index} is inside the snapshot; the log starts at {self.first_index}")
        return self._entries.shared[count - 1]

    def term(self, index: int) -> int:
        """Return the term of the entry at `index`, which may be the snapshot's last one, or raise an `IndexError`."""
        count = self._upto(index)
        return self._entries.shared[count - 1].term if self._entries and count else self.snapshot.last_included_term

    def matches(self, index: int, term: int) -> bool:
        """Return whether the log has an entry at `index` with `term` (the consistency check, section 5.3).

        What the snapshot covers is committed, so it matches.
        """
        if index < self.snapshot.last_included_index:
            return True
        return index <= self.last_index and self.term(index) == term

    def after(self, index: int, limit: int | None = None) -> tuple[Entry, ...]:
        """Return the entries after `index`, at most `limit` of them."""
        last = self.last_index if limit is None else min(self.last_index, index + limit)
        if self._entries is None or last <= index:
            return ()
        begin = max(0, index - self.snapshot.last_included_index)
        return tuple(self._entries.shared[begin : self._upto(last)])

    def append(self, *entries: Entry) -> Log:
        """Return the log with `entries` at its end."""
        new = (n for n, e in enumerate(entries, start=self.last_index + 1) if isinstance(e.value, Configuration))
        return self._with(extend(self._entries, entries), (*self._configurations, *new))

    def truncate(self, index: int) -> Log:
        """Return the log without the entries from `index` on, and so perhaps with an earlier configuration (4.1)."""
        count = self._upto(index - 1)
        kept = self._entries.prefix(count) if self._entries and count else None
        return self._with(kept, tuple(n for n in self._configurations if n < index))

    def compact(self, snapshot: Snapshot) -> Log:
        """Return a log that consists of `snapshot` and the entries after it."""
        return Log(snapshot, self.after(snapshot.last_included_index))

    @property
    def configuration(self) -> Configuration:
        """The latest configuration in the log, committed or not, else the snapshot's (dissertation 4.1)."""
        return self.configuration_at(self.last_index)

    @property
    def configuration_index(self) -> int:
        """The index of the latest configuration. If it is in the snapshot, the snapshot's last index."""
        return self._configurations[-1] if self._configurations else self.snapshot.last_included_index

    def configuration_at(self, index: int) -> Configuration:
        """Return the latest configuration at or before `index`."""
        for n in reversed(self._configurations):
            if n <= index:
                value = self.entry(n).value
                assert isinstance(value, Configuration)
                return value
        return self.snapshot.configuration

    def last_index_of_term(self, term: int) -> int:
        """Return the last index whose term is at most `term`, even if no entry has exactly that term."""
        before = self.snapshot.last_included_index
        return before + bisect_right(range(self.first_index, self.last_index + 1), term, key=self.term)

    def common_with(self, other: Log) -> int:
        """Return the last index up to which both logs have the same entries. This log's snapshot is not compared."""
        index, least = min(self.last_index, other.last_index), self.snapshot.last_included_index
        while index > least and not self.same_prefix(other, index):
            index -= 1
        return index

    def same_prefix(self, other: Log, index: int) -> bool:
        """Return whether both logs reach `index` and have the same entries up to it, as far as both still have them."""
        if index > min(self.last_index, other.last_index):
            return False
        low, high = sorted((self.snapshot.last_included_index, other.snapshot.last_included_index))
        if index <= low:
            return True  # both snapshots cover it, so it is committed
        if low == high and self._entries and other._entries:  # the same as the last line, but quicker
            return self._entries.begins_like(other._entries, index - high)
        if index <= high:  # only the end of a snapshot can be compared
            return index < high or self.term(index) == other.term(index)
        return self.after(high, index - high) == other.after(high, index - high)

    def __iter__(self) -> Iterator[tuple[int, Entry]]:
        return enumerate(self.after(self.snapshot.last_included_index), start=self.first_index)

    def __len__(self) -> int:
        return self._entries.length if self._entries else 0

    def __eq__(self, other: object) -> bool:
        if self is other:
            return True
        if not isinstance(other, Log) or self.last_index != other.last_index or self.snapshot != other.snapshot:
            return False
        return self._entries == other._entries

    def __hash__(self) -> int:
        return hash((self.last_index, self.last_term))  # quick, and different logs rarely agree in both

    def __reduce__(self) -> tuple[type, tuple[Snapshot, tuple[Entry, ...]]]:
        return Log, (self.snapshot, self.after(self.snapshot.last_included_index))

    def __repr__(self) -> str:
        shown = [f"{index}: {entry}" for index, entry in self][-8:]
        more = "… " if len(self) > len(shown) else ""
        return f"Log[{more}{', '.join(shown)}]"
