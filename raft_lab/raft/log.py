"""The replicated log: entries numbered from 1, on top of a snapshot."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from typing import Any

from raft_lab.base.guesses import guides_guesses
from raft_lab.base.showing import Parts, Shown, Unquoted, shortened, text_of
from raft_lab.base.values import Chain, ShownValue, Value, extend
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration


class Noop(Value):
    """The entry that a leader appends at the start of its term, to find out what is committed (section 8)."""

    def __str__(self) -> str:
        return "no-op"


class Command(ShownValue):
    """A client's operation on the state machine.

    A client whose session has expired needs a new name. Otherwise, a delayed copy of an old command could be applied
    again (6.3).

    Attributes:
        op: the operation for the state machine: text, or a frozen value.
        client: the client whose session it belongs to, or ''.
        seq: its number in the session, starting at 1. Number 0 opens the session.
        time_us: the leader's clock when it appended the command. Log time is the latest of these.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> command = scenarios.with_a_session()["S1"].log.entry(3).value
        >>> command.op, command.client, command.seq
        ('add x 1', 'alice', 1)
    """

    op: Any
    client: str = ""
    seq: int = 0
    time_us: int = 0

    def __str__(self) -> str:
        return str(self.op)


@guides_guesses(is_in_every_step=True)
class Entry(ShownValue):
    """One log entry (5.3). It does not contain its index, which is its position in the log.

    Attributes:
        term: the term in which a leader created it.
        value: a client's `Command`, a new leader's `Noop`, or a `Configuration`.

    Example:
        >>> from raft_lab import Command, Entry
        >>> print(Entry(2, Command("set x 1")))
        set x 1 (term 2)
    """

    term: int
    value: Noop | Command | Configuration

    def __str__(self) -> str:
        return f"{self.value} (term {self.term})"


@guides_guesses(is_in_every_step=True)
class Snapshot(ShownValue):
    """What replaces the beginning of a log (section 7). A new cluster's snapshot ends at index 0 in term 0.

    Attributes:
        configuration: the configuration at its last entry.
        last_included_index: the index of the last entry that it replaces.
        last_included_term: the term of that entry.
        machine: the state machine after that entry.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> snapshot = scenarios.needs_snapshot()["S1"].log.snapshot
        >>> snapshot.last_included_index, snapshot.machine.data
        (4, {'x': '3'})
    """

    configuration: Configuration
    last_included_index: int = 0
    last_included_term: int = 0
    machine: Machine = Machine()


@guides_guesses(brackets=True, is_in_every_step=True)
class Log(Shown):
    """An immutable log. Methods such as `append` return a new log, which shares the unchanged entries.

    Indexes are those of the paper: the very first entry has index 1, even after a snapshot has replaced it.
    Iterating yields pairs of an index and an entry, and `len` counts the entries after the snapshot.

    Args:
        snapshot: what comes before the entries.
        entries: the entries after the snapshot.

    Attributes:
        snapshot: what replaces the beginning of the log. It ends at index 0 if nothing has been compacted.
        last_index: the index of the last entry, or 0 if there has never been one.
        last_term: the term of the last entry, or 0.

    Example:
        >>> from raft_lab import Cluster
        >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
        >>> log
        Log[1: a (term 1), 2: b (term 1), 3: c (term 3)]
        >>> log.last_index, log.last_term
        (3, 3)
        >>> [index for index, entry in log if entry.term == 1]
        [1, 2]
    """

    __slots__ = ("_configurations", "_entries", "last_index", "last_term", "snapshot")

    def __init__(self, snapshot: Snapshot, entries: Iterable[Entry] = ()) -> None:
        self._become(snapshot, None, ())  # start empty, so that `append` can find the entries with configurations
        grown = self.append(*entries)
        self._become(snapshot, grown._entries, grown._configurations)

    def _become(self, snapshot: Snapshot, entries: Chain[Entry] | None, configurations: tuple[int, ...]) -> Log:
        """Set all fields of a log that is being created, and return it."""
        self.snapshot = snapshot
        self._entries = entries
        self._configurations = configurations  # the indexes of the entries that contain a configuration
        self.last_index = snapshot.last_included_index + (entries.length if entries else 0)
        self.last_term = entries.item.term if entries else snapshot.last_included_term
        return self

    def _with(self, entries: Chain[Entry] | None, configurations: tuple[int, ...]) -> Log:
        """Return a new log with the same snapshot. It skips `__init__`, which would go through all entries."""
        return Log.__new__(Log)._become(self.snapshot, entries, configurations)

    @property
    def first_index(self) -> int:
        """The index of the first entry after the snapshot, even if there is none yet."""
        return self.snapshot.last_included_index + 1

    def _upto(self, index: int) -> int:
        """Return how many entries follow the snapshot, up to `index`. Raise an `IndexError` outside the log."""
        if not self.snapshot.last_included_index <= index <= self.last_index:
            raise self._no_entry(index)
        return index - self.snapshot.last_included_index

    def _no_entry(self, index: int) -> IndexError:
        """Return the error for an index at which the log has no entry."""
        if index < 1:
            return IndexError(f"there is no entry {index}; the first entry of a log has index 1")
        if index < self.first_index:
            return IndexError(f"entry {index} is inside the snapshot; the log starts at {self.first_index}")
        if self.last_index == 0:
            return IndexError(f"there is no entry {index}; the log is empty")
        return IndexError(f"there is no entry {index}; the log ends at index {self.last_index}")

    def entry(self, index: int) -> Entry:
        """Return one entry.

        Args:
            index: its index. The very first entry has index 1.

        Raises:
            IndexError: the log does not reach this index, or the snapshot has replaced the entry.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> print(log.entry(3))
            c (term 3)
        """
        count = self._upto(index)
        if self._entries is None or not count:
            raise self._no_entry(index)
        return self._entries.shared[count - 1]

    def term(self, index: int) -> int:
        """Return the term of one entry.

        Args:
            index: its index. It may be the snapshot's last one, so index 0 of a new log has term 0.

        Raises:
            IndexError: the log does not reach this index, or it is before the end of the snapshot.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> log.term(0), log.term(3)
            (0, 3)
        """
        count = self._upto(index)
        if self._entries and count:
            return self._entries.shared[count - 1].term
        return self.snapshot.last_included_term  # `index` is the snapshot's last one

    def matches(self, index: int, term: int) -> bool:
        """Return whether the log has an entry at `index` with `term` (the consistency check, section 5.3).

        What the snapshot covers is committed, so it matches.

        Args:
            index: the index of the entry. It may be beyond the end of the log.
            term: the term that it must have.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> log.matches(2, 1), log.matches(3, 2), log.matches(9, 3)
            (True, False, False)
        """
        if index < self.snapshot.last_included_index:
            return True
        return index <= self.last_index and self.term(index) == term

    def after(self, index: int, limit: int | None = None) -> tuple[Entry, ...]:
        """Return the entries after an index.

        Args:
            index: the index before the first entry to return. Entries inside the snapshot are left out.
            limit: go at most this far beyond `index`. None means to the end of the log.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> [str(entry) for entry in log.after(1)]
            ['b (term 1)', 'c (term 3)']
        """
        last = self.last_index if limit is None else min(self.last_index, index + limit)
        if self._entries is None or last <= max(index, self.snapshot.last_included_index):
            return ()
        begin = max(0, index - self.snapshot.last_included_index)
        return tuple(self._entries.shared[begin : self._upto(last)])

    def append(self, *entries: Entry) -> Log:
        """Return a longer log. This one does not change, so a handler writes `self.log = self.log.append(…)`.

        Args:
            *entries: the new entries, in order.

        Example:
            >>> from raft_lab import Cluster, Command, Entry
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> log.append(Entry(3, Command("d"))).last_index, log.last_index
            (4, 3)
        """
        new = (n for n, e in enumerate(entries, start=self.last_index + 1) if isinstance(e.value, Configuration))
        return self._with(extend(self._entries, entries), (*self._configurations, *new))

    def truncate(self, index: int) -> Log:
        """Return the log without the entries from `index` on, and so perhaps with an earlier configuration (4.1).

        Args:
            index: the first entry to delete. `last_index + 1` deletes nothing.

        Raises:
            IndexError: the index is inside the snapshot, or beyond `last_index + 1`.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> log.truncate(2)
            Log[1: a (term 1)]
        """
        if not self.first_index <= index <= self.last_index + 1:
            raise self._no_entry(index)
        count = index - self.first_index
        kept = self._entries.prefix(count) if self._entries and count else None
        return self._with(kept, tuple(n for n in self._configurations if n < index))

    def compact(self, snapshot: Snapshot) -> Log:
        """Return a log that consists of `snapshot` and the entries after it.

        Args:
            snapshot: a snapshot that ends no earlier than the log's present one.
        """
        return Log(snapshot, self.after(snapshot.last_included_index))

    @property
    def configuration(self) -> Configuration:
        """The latest configuration in the log, committed or not, else the snapshot's (dissertation 4.1)."""
        return self.configuration_at(self.last_index) if self._configurations else self.snapshot.configuration

    @property
    def configuration_index(self) -> int:
        """The index of the latest configuration. If it is in the snapshot, the snapshot's last index."""
        return self._configurations[-1] if self._configurations else self.snapshot.last_included_index

    def configuration_at(self, index: int) -> Configuration:
        """Return the latest configuration at or before `index`.

        Args:
            index: any index. If no entry up to there has a configuration, the result is the snapshot's.
        """
        for n in reversed(self._configurations):
            if n <= index:
                value = self.entry(n).value
                assert isinstance(value, Configuration)
                return value
        return self.snapshot.configuration

    def last_index_of_term(self, term: int) -> int:
        """Return the last index whose term is at most `term`, even if no entry has exactly that term.

        This is a binary search, so the log's terms must never decrease. In Paxos, they can.

        Args:
            term: any term. If all entries have higher terms, the result is the snapshot's last index.

        Example:
            >>> from raft_lab import Cluster
            >>> log = Cluster(3, logs={"S1": [(1, "a"), (1, "b"), (3, "c")]})["S1"].log
            >>> log.last_index_of_term(2)
            2
        """
        before = self.snapshot.last_included_index
        return before + bisect_right(range(self.first_index, self.last_index + 1), term, key=self.term)

    def common_with(self, other: Log) -> int:
        """Return the last index up to which both logs have the same entries. This log's snapshot is not compared.

        Args:
            other: the other log.
        """
        index = min(self.last_index, other.last_index)
        while index > self.snapshot.last_included_index and not self.same_prefix(other, index):
            index -= 1
        return index

    def same_prefix(self, other: Log, index: int) -> bool:
        """Return whether both logs reach `index` and have the same entries up to it, as far as both still have them.

        Args:
            other: the other log.
            index: the last index to compare.
        """
        if index > min(self.last_index, other.last_index):
            return False
        earlier_end, later_end = sorted((self.snapshot.last_included_index, other.snapshot.last_included_index))
        if index <= earlier_end:
            return True  # both snapshots cover it, so it is committed
        count = index - later_end  # how many entries up to `index` are in neither snapshot
        if earlier_end == later_end and self._entries and other._entries:  # the same as the last line, but quicker
            return self._entries.begins_like(other._entries, count)
        if index < later_end:  # it is inside one snapshot, so nothing is left to compare
            return True
        if index == later_end:  # that snapshot still knows the term of its last entry
            return self.term(index) == other.term(index)
        return self.after(later_end, count) == other.after(later_end, count)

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
        if not more and (end := self.snapshot.last_included_index):
            shown.insert(0, f"snapshot up to {end}")
        return f"Log[{more}{', '.join(shown)}]"

    def __str__(self) -> str:
        return text_of(self)

    def _parts(self) -> Parts:
        end = self.snapshot.last_included_index
        lines = [f"snapshot up to {end} (term {self.snapshot.last_included_term})"] if end else []
        lines += [f"{index}: {entry}" for index, entry in self]
        return Parts("Log[", [("", Unquoted(line)) for line in shortened(lines)], "]")

    _repr_pretty_ = Shown._repr_pretty_  # IPython prefers a class's own `__repr__` to an inherited method
