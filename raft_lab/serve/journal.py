"""Keeps a cluster on a disk: each server's term, vote, log and snapshot, in one SQLite file.

All servers run in one process and crash together, so one transaction can save them all. It is written before any client
hears about the changes. Entries with the same index and term are identical (Log Matching, section 5.3), so each is
stored once for all logs that contain it. A removed server keeps only its term, vote and name, which is not reused.
"""

import contextlib
import functools
import json
import sqlite3
from collections.abc import Iterator, Mapping
from pathlib import Path

from raft_lab import Cluster, Entry, Log, RaftLabError, Snapshot
from raft_lab.base.values import FrozenMap
from raft_lab.raft.state import Disk, State
from raft_lab.sim.saved.values import decode, encode
from raft_lab.sim.world import Ghosts, World

FILE = "raft-lab.sqlite3"
VERSION = 1
SNAPSHOT_EVERY = 10_000  # log entries between snapshots. A snapshot contains the whole store, so it should be rare.

_TABLES = """
CREATE TABLE IF NOT EXISTS about (name TEXT PRIMARY KEY, value);
CREATE TABLE IF NOT EXISTS servers (name TEXT PRIMARY KEY, place INTEGER, term INTEGER, vote TEXT, snapshot INTEGER);
CREATE TABLE IF NOT EXISTS logs (server TEXT, position INTEGER, term INTEGER, PRIMARY KEY (server, position));
CREATE TABLE IF NOT EXISTS entries (position INTEGER, term INTEGER, value TEXT, PRIMARY KEY (position, term));
CREATE TABLE IF NOT EXISTS snapshots (position INTEGER PRIMARY KEY, value TEXT);
CREATE TABLE IF NOT EXISTS peers (server TEXT PRIMARY KEY, urls TEXT);
"""


class JournalError(RaftLabError):
    """The file is damaged, missing, in use by another process or from another version, or cannot be written."""


class Journal(contextlib.AbstractContextManager["Journal"]):
    """The journal in a folder, which is created if necessary. Use it in a `with`. Failures raise `JournalError`."""

    def __init__(self, folder: Path) -> None:
        self.path = Path(folder) / FILE
        self.peers: dict[str, tuple[str, ...]] = {}  # the members' peer URLs that clients have set
        self._written: dict[str, Disk | None] = {}  # what each server has in the file
        try:
            self.path.parent.mkdir(parents=True, exist_ok=True)
            self._db = sqlite3.connect(self.path, isolation_level=None, check_same_thread=False, timeout=0.2)
        except (OSError, sqlite3.Error) as error:
            raise JournalError(f"{self.path} cannot be opened: {error}") from None
        with self._explained():
            self._db.execute("PRAGMA locking_mode = EXCLUSIVE")
            self._db.execute("PRAGMA journal_mode = WAL")
            self._db.execute("PRAGMA synchronous = FULL")
            self._db.execute("PRAGMA fullfsync = ON")  # otherwise macOS may leave data in the disk's cache
            self._db.executescript(f"BEGIN IMMEDIATE;{_TABLES}COMMIT;")
        self._files = {str(path): _identity(path) for path in (self.path, Path(f"{self.path}-wal"))}

    def __exit__(self, *_: object) -> None:
        self._db.close()

    def open(self, fresh: Cluster) -> Cluster:
        """Return the saved cluster, with all servers just restarted. If nothing was saved, return `fresh`."""
        with self._explained():
            about = dict(self._db.execute("SELECT name, value FROM about"))
            if not about:
                self.write(fresh.world, 0)
                return fresh
            if about.get("version") != VERSION:
                raise JournalError(f"{self.path} comes from another version of raft_lab ({about.get('version')!r})")
            try:
                world = self._world(fresh)
            except (KeyError, TypeError, ValueError) as error:
                raise JournalError(f"{self.path} is damaged: {error}") from None
        origin = f"cluster = …  # as saved in {self.path.parent}"
        schedule = fresh.schedule
        return Cluster.at(world, seed=schedule.seed, timing=schedule.timing, origin=origin, now_us=about["now_us"])

    def write(self, world: World, now_us: int, peers: Mapping[str, tuple[str, ...]] | None = None) -> None:
        """Save what has changed since the last call, and return when it is on the disk.

        After a `JournalError`, earlier changes are still saved. Clients must not hear about this one or later ones.
        """
        if not self._written:
            self._refuse_another()
        changed = {name: disk for name, disk in _on_disk(world) if self._written.get(name, "") != disk}
        moved = {name: urls for name, urls in (peers or {}).items() if urls != self.peers.get(name)}
        if not changed and not moved:
            return
        with self._explained(), self._db:  # which commits, or rolls back after an error
            self._db.execute("BEGIN IMMEDIATE")
            places = list(world.servers)
            for name, disk in changed.items():
                if disk is None:
                    self._write_removed(name, places.index(name), world.servers[name])
                else:
                    self._write_server(name, places.index(name), disk)
            self._forget()
            peer_rows = [(name, json.dumps(urls)) for name, urls in moved.items()]
            self._db.executemany("INSERT OR REPLACE INTO peers VALUES (?, ?)", peer_rows)
            about = [("version", VERSION), ("now_us", now_us)]
            self._db.executemany("INSERT OR REPLACE INTO about VALUES (?, ?)", about)
        self._refuse_lost()
        self._written.update(changed)
        self.peers.update(moved)

    def _refuse_another(self) -> None:
        """Refuse to write to a file with a saved cluster that was not opened, since this would mix two clusters."""
        with self._explained():
            kept = self._db.execute("SELECT COUNT(*) FROM about").fetchone()[0]
        if kept:
            raise JournalError(
                f"{self.path} already contains a cluster: load it with journal.open(fresh), or choose another folder"
            )

    def _refuse_lost(self) -> None:
        """Check that the files still exist, since the operating system lets a program write to deleted files."""
        for path, identity in self._files.items():
            if _identity(Path(path)) != identity:
                raise JournalError(f"{path} was deleted or replaced: the latest changes are lost")

    def _write_removed(self, name: str, place: int, state: State) -> None:
        row = (name, place, state.current_term, state.voted_for, None)
        self._db.execute("INSERT OR REPLACE INTO servers VALUES (?, ?, ?, ?, ?)", row)
        self._db.execute("DELETE FROM logs WHERE server = ?", (name,))

    def _write_server(self, name: str, place: int, disk: Disk) -> None:
        known, log = self._written.get(name), disk.log
        base = log.snapshot.last_included_index
        same = base if known is None else max(base, log.common_with(known.log))
        if known is None or known.log.snapshot is not log.snapshot:
            text = json.dumps(encode(log.snapshot))
            self._db.execute("INSERT OR IGNORE INTO snapshots VALUES (?, ?)", (base, text))
        row = (name, place, disk.current_term, disk.voted_for, base)
        self._db.execute("INSERT OR REPLACE INTO servers VALUES (?, ?, ?, ?, ?)", row)
        self._db.execute("DELETE FROM logs WHERE server = ? AND (position > ? OR position <= ?)", (name, same, base))
        new = list(enumerate(log.after(same), start=same + 1))
        self._db.executemany("INSERT INTO logs VALUES (?, ?, ?)", [(name, at, entry.term) for at, entry in new])
        texts = [(at, entry.term, _text(entry)) for at, entry in new]
        self._db.executemany("INSERT OR IGNORE INTO entries VALUES (?, ?, ?)", texts)

    def _forget(self) -> None:
        """Delete entries and snapshots that no server needs."""
        self._db.execute("DELETE FROM entries WHERE position <= (SELECT MIN(snapshot) FROM servers)")
        self._db.execute(
            "DELETE FROM snapshots WHERE position NOT IN (SELECT snapshot FROM servers WHERE snapshot IS NOT NULL)"
        )

    def _world(self, fresh: Cluster) -> World:
        behaviour = fresh.world.behaviour
        states: dict[str, State] = {}
        snapshots = {
            position: decode(json.loads(text), Snapshot)
            for position, text in self._db.execute("SELECT position, value FROM snapshots")
        }
        entries = {
            (position, term): decode(json.loads(text), Entry)
            for position, term, text in self._db.execute("SELECT position, term, value FROM entries")
        }
        base = snapshots[max(snapshots)]
        servers = self._db.execute("SELECT name, term, vote, snapshot FROM servers ORDER BY place").fetchall()
        for name, term, vote, snapshot in servers:
            places = self._db.execute("SELECT position, term FROM logs WHERE server = ? ORDER BY position", (name,))
            log = Log(base if snapshot is None else snapshots[snapshot], (entries[place] for place in places))
            states[name] = behaviour.initial(name, log, term, vote)
        removed = {name for name, _, _, snapshot in servers if snapshot is None}
        latest = max(states.values(), key=lambda state: (state.log.last_term, state.log.last_index))
        votes = {(name, s.current_term): s.voted_for for name, s in states.items() if s.voted_for is not None}
        gone = frozenset(name for name in states if name not in latest.configuration.members)
        ghosts = Ghosts(Log(base), votes=FrozenMap(votes))
        self._written = {
            name: None if name in removed else Disk(s.current_term, s.voted_for, s.log) for name, s in states.items()
        }
        peers = self._db.execute("SELECT server, urls FROM peers")
        self.peers = {name: tuple(json.loads(urls)) for name, urls in peers}
        return World(FrozenMap(states), ghosts, crashed=gone, behaviour=behaviour)

    @contextlib.contextmanager
    def _explained(self) -> Iterator[None]:
        try:
            yield
        except sqlite3.Error as error:
            why = "another process is using it" if "locked" in str(error) else str(error)
            raise JournalError(f"{self.path}: {why}") from None


def _on_disk(world: World) -> Iterator[tuple[str, Disk | None]]:
    """Yield what each server must find after a restart, or None for servers that were removed and have stopped."""
    members = world.ghosts.committed.configuration.members
    for name, state in world.servers.items():
        gone = name in world.crashed and name not in members
        yield name, None if gone else state.disk or Disk(state.current_term, state.voted_for, state.log)


def _identity(path: Path) -> tuple[int, int] | None:
    with contextlib.suppress(OSError):
        found = path.stat()
        return found.st_dev, found.st_ino
    return None


@functools.lru_cache(maxsize=64)
def _text(entry: Entry) -> str:
    """Return an entry as text. Several servers write the same entries, one after the other."""
    return json.dumps(encode(entry))
