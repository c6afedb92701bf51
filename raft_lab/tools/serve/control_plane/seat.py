"""Follow seat 14 through Raft's logs, among the hundreds of entries that Kubernetes writes for itself."""

import bisect
from dataclasses import dataclass, field

from raft_lab import Command, Entry, State
from raft_lab.kv import KeyValue, Put, Txn
from raft_lab.raft.log import Log
from raft_lab.sim import World

KEY = b"/registry/configmaps/default/seat-14"
OWNER_FIELD = b"\n\x05owner\x12"
"""In the protobuf of a ConfigMap, these bytes come before the length of the owner's name, and that name."""
_LONGEST_NAME = 127  # a greater length takes more than one byte


@dataclass
class SeatEntry:
    """A committed entry that tries to write the seat.

    Attributes:
        index: its index.
        term: its term.
        owner: whom it names.
        has_failed: whether its transaction has left the seat as it was.
        seen_on: the servers that have had it at some time.
        is_lost: whether a later leader has lacked it.
    """

    index: int
    term: int
    owner: str
    has_failed: bool
    seen_on: set[str] = field(default_factory=set)
    is_lost: bool = False

    def is_in(self, log: Log) -> bool:
        """Return whether a log has this entry, or a snapshot that includes it."""
        if self.index < log.first_index:
            return not self.is_lost
        return log.matches(self.index, self.term)


class Seat:
    """What Raft's leaders have made of the seat since it was last deleted.

    Attributes:
        stored: its key in etcd, or None if the seat is free.
        entries: its entries, in the order in which they were committed.
        freed_index: a log that reaches this index has the latest deletion.
        lost_by: the first leader that lacked the sale, or ''.
    """

    def __init__(self) -> None:
        self.stored: KeyValue | None = None
        self.entries: list[SeatEntry] = []
        self.freed_index = 0
        self.lost_by = ""
        self._leader: State | None = None  # as it was when its log was last read

    @property
    def sale(self) -> SeatEntry | None:
        """The entry that has sold the seat first."""
        return next((entry for entry in self.entries if not entry.has_failed), None)

    @property
    def owner(self) -> str:
        """Who has the seat according to etcd, or '' if it is free."""
        return _owner_in(self.stored.value) if self.stored else ""

    def follow(self, world: World, leader: State | None) -> None:
        """Move on to a later state of the cluster."""
        newest_term = self._leader.current_term if self._leader else 0
        if leader and leader.current_term >= newest_term:
            if self.sale and not self.sale.is_in(leader.log):
                self.sale.is_lost = True
                self.lost_by = self.lost_by or leader.id
            # Until a leader has applied an entry of its own term, its store may be out of date.
            if leader.last_applied and leader.log.matches(leader.last_applied, leader.current_term):
                self._read(leader)
        for entry in self.entries:
            entry.seen_on.update(name for name, state in world.servers.items() if entry.is_in(state.log))

    def _read(self, leader: State) -> None:
        before, self.stored = self.stored, leader.machine.data.at(0).get(KEY)
        read_index = min(self._leader.last_applied, matching_index(self._leader.log, leader.log)) if self._leader else 0
        self._leader = leader
        is_gone = before and (not self.stored or self.stored.create_revision != before.create_revision)
        if is_gone and not self.lost_by:
            self.entries = []
            self.freed_index = leader.last_applied
            return
        for index in range(max(read_index + 1, leader.log.first_index), leader.last_applied + 1):
            entry = leader.log.entry(index)
            if value := _seat_in(entry):
                has_failed = not self.stored or self.stored.value != value
                self.entries.append(SeatEntry(index, entry.term, _owner_in(value), has_failed))


def matching_index(one: Log, other: Log) -> int:
    """Return the index up to which two logs match. Entries in a snapshot count as matching."""
    last = min(one.last_index, other.last_index)
    indexes = range(max(one.first_index, other.first_index), last + 1)
    matching = bisect.bisect_left(indexes, True, key=lambda index: one.term(index) != other.term(index))
    return min(last, indexes.start - 1 + matching)


def _seat_in(entry: Entry) -> bytes:
    """Return the ConfigMap of the seat that an entry writes, or b''. The API server wraps it in a transaction."""
    match entry.value:
        case Command(op=Put(key, value) | Txn(success=(Put(key, value),))) if key == KEY:
            return value
    return b""


def _owner_in(config_map: bytes) -> str:
    _, found, rest = config_map.rpartition(OWNER_FIELD)
    if not (found and rest and 0 < rest[0] <= _LONGEST_NAME):
        return "someone"
    return rest[1 : 1 + rest[0]].decode(errors="replace")
