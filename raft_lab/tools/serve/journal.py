"""Keep a cluster on a disk: each server's term, vote, log and snapshot, in one SQLite file.

All servers run in one process and crash together, so one transaction can save them all. It is written before any client
hears about the changes. Entries with the same index and term are identical (Log Matching, section 5.3), so each is
stored once for all logs that contain it. A removed server keeps only its term, vote and name, which is not reused.

SQLite appends changes to a second file, the WAL. It moves them to the main file at a checkpoint, and when it closes.
It notices no damage inside a value, so we keep a checksum. `lost_writes.py` notices when the end of the WAL is lost.
"""

import contextlib
import functools
import json
import sqlite3
import stat
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab import Cluster, Entry, Log, RaftLabError, Snapshot
from raft_lab.base.errors import TraceError
from raft_lab.base.files import write_whole
from raft_lab.base.values import FrozenMap
from raft_lab.base.words import names
from raft_lab.raft.state import Disk, State
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.saved.values import decode, encode
from raft_lab.sim.world import World
from raft_lab.tools.serve import checksum
from raft_lab.tools.serve.lost_writes import LostWrites, Mark

FILE = "raft-lab.sqlite3"
VERSION = 2
_VERSION_WITHOUT_CHECKSUM = 1
SNAPSHOT_EVERY = 10_000  # log entries between snapshots. A snapshot contains the whole store, so it should be rare.

# about      the version of this format, the cluster's time, and the number of writes
# servers    `place` is the server's place in the order of all servers. `snapshot` is the last index in its snapshot, or
#            NULL if the server was removed.
# logs       which entries each server has after its snapshot. In all tables, `position` is an index in the log.
# peers      the peer URLs that clients have set, as JSON
# checksum   that of all other tables
_TABLES = """
CREATE TABLE IF NOT EXISTS about (name TEXT PRIMARY KEY, value);
CREATE TABLE IF NOT EXISTS servers (name TEXT PRIMARY KEY, place INTEGER, term INTEGER, vote TEXT, snapshot INTEGER);
CREATE TABLE IF NOT EXISTS logs (server TEXT, position INTEGER, term INTEGER, PRIMARY KEY (server, position));
CREATE TABLE IF NOT EXISTS entries (position INTEGER, term INTEGER, value TEXT, PRIMARY KEY (position, term));
CREATE TABLE IF NOT EXISTS snapshots (position INTEGER PRIMARY KEY, value TEXT);
CREATE TABLE IF NOT EXISTS peers (server TEXT PRIMARY KEY, urls TEXT);
CREATE TABLE IF NOT EXISTS checksum (value INTEGER);
"""
_CHECKED_TABLES = ("about", "servers", "logs", "entries", "snapshots", "peers")


class JournalError(RaftLabError):
    """The file is damaged, missing, in use by another process or from another version, or cannot be written."""


class _ServerRow(NamedTuple):
    """A row of the table `servers`."""

    name: str
    place: int
    term: int
    vote: str | None
    snapshot_index: int | None  # None if the server was removed


class Journal(contextlib.AbstractContextManager["Journal"]):
    """The file in which a cluster is saved. Use it in a `with`; no other process can open it meanwhile.

    Args:
        folder: the folder for the file. It is created if necessary. Only you may read the file. The folder becomes
            private, too, unless it is the current one or has other files.
        accept_lost_writes: whether to open a folder that may have lost its latest changes, and go on without them.

    Attributes:
        path: the file.
        peers: the members' peer URLs that clients have set.

    Raises:
        JournalError: the file cannot be opened, is lost, may have lost its latest changes, or is in use.
    """

    def __init__(self, folder: Path, *, accept_lost_writes: bool = False) -> None:
        self.path = Path(folder) / FILE
        self.peers: dict[str, tuple[str, ...]] = {}
        self._saved: dict[str, Disk | None] = {}  # what the file has for each server; None if the server was removed
        self._writes = 0  # that are finished and counted, also by earlier processes
        self._is_marked = False
        try:
            _create_privately(self.path)
            has_wal = Path(f"{self.path}-wal").exists()
            self._db = sqlite3.connect(self.path, isolation_level=None, check_same_thread=False, timeout=0.2)
        except (OSError, sqlite3.Error, TraceError) as error:
            raise JournalError(f"{self.path} cannot be opened: {error}") from None
        with contextlib.ExitStack() as on_error, self._as_journal_errors():
            on_error.callback(self._db.close)
            self._db.setconfig(sqlite3.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, has_wal)  # a refused folder stays as it is
            self._db.execute("PRAGMA locking_mode = EXCLUSIVE")
            self._db.execute("PRAGMA journal_mode = WAL")
            self._db.execute("PRAGMA synchronous = FULL")
            self._db.execute("PRAGMA fullfsync = ON")  # otherwise macOS may leave data in the disk's cache
            self._db.executescript("BEGIN IMMEDIATE; COMMIT;")  # from now on, we have the lock
            self._lost_writes = LostWrites(self.path, *self._db.execute("PRAGMA user_version").fetchone())
            if not accept_lost_writes:
                self._refuse_lost_writes()
            self._db.executescript(f"BEGIN IMMEDIATE;{_TABLES}COMMIT;")
            checksum.keep_up_to_date(self._db, _CHECKED_TABLES)
            on_error.pop_all()
        self._identities = {path: _identity(path) for path in (self.path, self._lost_writes.wal)}

    def __exit__(self, *_: object) -> None:
        if self._saved:  # otherwise, the file is from an earlier process, and has not been checked
            with contextlib.suppress(sqlite3.Error, OSError):
                self._db.executescript(f"PRAGMA user_version = {Mark.NONE}; PRAGMA wal_checkpoint(TRUNCATE);")
                self._lost_writes.count_file.unlink()
                self._db.setconfig(sqlite3.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, False)
        self._db.close()

    def open(self, fresh: Cluster) -> Cluster:
        """Return the saved cluster, with all servers just restarted.

        Args:
            fresh: a new cluster, which is saved and returned if the file is empty. Otherwise it only provides the class
                of the servers, the seed and the timing.

        Raises:
            JournalError: the file is damaged, or from another version of raft_lab.
        """
        with self._as_journal_errors():
            about = dict(self._db.execute("SELECT name, value FROM about"))
            version = about.get("version", VERSION)
            if version not in (VERSION, _VERSION_WITHOUT_CHECKSUM):
                raise JournalError(f"{self.path} comes from another version of raft_lab ({version!r})")
            if damage := self._damage(about):
                raise JournalError(f"{self.path} is damaged: {damage}")
            if not about:
                self.write(fresh.world, now_us=0)
                return fresh
            try:
                world = self._load(fresh)
            except (KeyError, TypeError, ValueError) as error:
                raise JournalError(f"{self.path} is damaged: {error}") from None
            self._note_count(about.get("writes", 0))
            if version == _VERSION_WITHOUT_CHECKSUM:
                self._add_checksum()
        origin = f"cluster = ...  # as saved in {self.path.parent}"
        schedule = fresh.schedule
        return Cluster.at(world, seed=schedule.seed, timing=schedule.timing, origin=origin, now_us=about["now_us"])

    # --- Noticing damage ---

    def _refuse_lost_writes(self) -> None:
        has_tables = self._db.execute("SELECT 1 FROM sqlite_schema WHERE name = 'about'").fetchall()
        about = dict(self._db.execute("SELECT name, value FROM about")) if has_tables else {}
        writes, version = about.get("writes", 0), about.get("version", VERSION)
        if not isinstance(writes, int):
            raise JournalError(f"{self.path} is damaged: its number of writes is {writes!r:.40}")
        if doubt := self._lost_writes.doubt(writes, is_counted=version == VERSION):
            raise JournalError(
                f"{self.path}: {doubt}. Use a copy of the whole folder. To start without these changes, "
                "add --accept-lost-writes once, or accept_lost_writes=True in Python"
            )

    def _damage(self, about: Mapping[str, Any]) -> str:
        """Return what is wrong with the file, or ''."""
        advice = "Use a copy of the folder, or start with a new one"
        if self._db.execute("PRAGMA integrity_check(1)").fetchall() != [("ok",)]:
            return f"SQLite's own check fails. {advice}"
        stored = checksum.stored(self._db)
        is_old = stored is None and about.get("version") == _VERSION_WITHOUT_CHECKSUM
        if not is_old and (stored or 0) != checksum.computed(self._db, _CHECKED_TABLES):
            return f"its data does not match its checksum. {advice}"
        return ""

    def _add_checksum(self) -> None:
        """Convert a file of version 1. It is one transaction, so an interruption leaves the old file or the new one."""
        with self._db:
            self._db.execute("BEGIN IMMEDIATE")
            self._db.execute("INSERT OR REPLACE INTO about VALUES ('version', ?)", (VERSION,))
            self._db.execute("INSERT INTO checksum VALUES (?)", (checksum.computed(self._db, _CHECKED_TABLES),))

    def _note_count(self, writes: int) -> None:
        try:
            self._lost_writes.note_count(writes)
        except OSError as error:
            raise JournalError(f"{self._lost_writes.count_file} cannot be written: {error}") from None
        self._writes = writes

    # --- Writing ---

    def write(self, world: World, now_us: int, peers: Mapping[str, tuple[str, ...]] | None = None) -> None:
        """Save what has changed since the last call, and return when it is on the disk.

        Args:
            world: the state of the cluster.
            now_us: the cluster's time.
            peers: the members' peer URLs that clients have set.

        Raises:
            JournalError: this change could not be saved. Earlier ones still are, but clients must not hear about this
                one or later ones.
        """
        if not self._saved:  # nothing was loaded or written yet
            self._check_is_empty()
            self._note_count(0)
        new_disks = {
            name: disk for name, disk in _disks_in(world) if name not in self._saved or self._saved[name] != disk
        }
        new_peers = {name: urls for name, urls in (peers or {}).items() if urls != self.peers.get(name)}
        if not new_disks and not new_peers:
            return

        with self._as_journal_errors(), self._db:  # the connection commits at the end, or rolls back after an error
            self._db.execute("BEGIN IMMEDIATE")
            if not self._saved:
                self._db.execute("INSERT INTO checksum VALUES (0)")
            self._write_servers(new_disks, world)
            peer_rows = [(name, json.dumps(urls)) for name, urls in new_peers.items()]
            self._db.executemany("INSERT OR REPLACE INTO peers VALUES (?, ?)", peer_rows)
            about_rows = [("version", VERSION), ("now_us", now_us), ("writes", self._writes + 1)]
            self._db.executemany("INSERT OR REPLACE INTO about VALUES (?, ?)", about_rows)
        self._check_files_exist()
        self._saved.update(new_disks)
        self.peers.update(new_peers)
        self._note_count(self._writes + 1)
        if not self._is_marked:  # only now, so that a marked file never has the count 0, as a wiped one has
            with self._as_journal_errors():
                self._db.executescript(f"PRAGMA user_version = {Mark.NEEDS_COUNT}; PRAGMA wal_checkpoint;")
            self._is_marked = True

    def _check_is_empty(self) -> None:
        """Refuse to write to a file with a saved cluster that was not opened, since this would mix two clusters."""
        with self._as_journal_errors():
            (rows,) = self._db.execute("SELECT COUNT(*) FROM about").fetchone()
        if rows:
            raise JournalError(
                f"{self.path} already contains a cluster: load it with journal.open(fresh), or choose another folder"
            )

    def _check_files_exist(self) -> None:
        """Check that the files are still there, since the operating system lets a program write to deleted files."""
        for path, identity in self._identities.items():
            if _identity(path) != identity:
                raise JournalError(f"{path} was deleted or replaced: the latest changes are lost")

    def _write_servers(self, disks: dict[str, Disk | None], world: World) -> None:
        order = list(world.servers)
        for name, disk in disks.items():
            place = order.index(name)
            if disk is None:
                state = world.servers[name]
                row = _ServerRow(name, place, state.current_term, state.voted_for, snapshot_index=None)
                self._db.execute("DELETE FROM logs WHERE server = ?", (name,))
            else:
                row = _ServerRow(name, place, disk.current_term, disk.voted_for, disk.log.snapshot.last_included_index)
                self._write_log(name, disk.log)
            self._db.execute("INSERT OR REPLACE INTO servers VALUES (?, ?, ?, ?, ?)", row)
        self._delete_unused()

    def _write_log(self, name: str, log: Log) -> None:
        """Write the parts of a server's log that differ from the saved one."""
        saved = self._saved.get(name)
        snapshot_index = log.snapshot.last_included_index
        if saved is None or saved.log.snapshot is not log.snapshot:
            text = json.dumps(encode(log.snapshot))
            self._db.execute("INSERT OR IGNORE INTO snapshots VALUES (?, ?)", (snapshot_index, text))

        # The rows after the snapshot and up to `last_unchanged` stay. All others are deleted, and the new ones added.
        last_unchanged = snapshot_index if saved is None else max(snapshot_index, log.common_with(saved.log))
        self._db.execute(
            "DELETE FROM logs WHERE server = ? AND (position <= ? OR position > ?)",
            (name, snapshot_index, last_unchanged),
        )
        new_entries = list(enumerate(log.after(last_unchanged), start=last_unchanged + 1))
        log_rows = [(name, index, entry.term) for index, entry in new_entries]
        self._db.executemany("INSERT INTO logs VALUES (?, ?, ?)", log_rows)
        entry_rows = [(index, entry.term, _as_text(entry)) for index, entry in new_entries]
        self._db.executemany("INSERT OR IGNORE INTO entries VALUES (?, ?, ?)", entry_rows)

    def _delete_unused(self) -> None:
        """Delete the entries and snapshots that no server needs."""
        self._db.execute("DELETE FROM entries WHERE position <= (SELECT MIN(snapshot) FROM servers)")
        self._db.execute(
            "DELETE FROM snapshots WHERE position NOT IN (SELECT snapshot FROM servers WHERE snapshot IS NOT NULL)"
        )

    # --- Reading ---

    def _load(self, fresh: Cluster) -> World:
        """Return the saved world, and remember what the file contains."""
        behaviour = fresh.world.behaviour
        snapshots = self._read_snapshots()
        latest_snapshot = snapshots[max(snapshots)]
        entries = self._read_entries()
        states = {}
        saved: dict[str, Disk | None] = {}
        for row in self._read_servers():
            if row.snapshot_index is None:  # a removed server has no log of its own
                state = behaviour.initial(row.name, Log(latest_snapshot), row.term, row.vote)
                saved[row.name] = None
            else:
                log = Log(snapshots[row.snapshot_index], (entries[key] for key in self._read_log_keys(row.name)))
                state = behaviour.initial(row.name, log, row.term, row.vote)
                saved[row.name] = state.on_disk
            states[row.name] = behaviour.crashed(state)  # it is not new, so it must rebuild its store

        not_members = _not_members(states)  # they stay down
        ghosts = _saved_ghosts(states, latest_snapshot)
        self._saved = saved
        self.peers = self._read_peers()
        return World(FrozenMap(states), ghosts, crashed=not_members, behaviour=behaviour)

    def _read_servers(self) -> list[_ServerRow]:
        rows = self._db.execute("SELECT name, place, term, vote, snapshot FROM servers ORDER BY place")
        return [_ServerRow(*row) for row in rows]

    def _read_snapshots(self) -> dict[int, Snapshot]:
        rows = self._db.execute("SELECT position, value FROM snapshots")
        return {index: decode(json.loads(text), Snapshot) for index, text in rows}

    def _read_entries(self) -> dict[tuple[int, int], Entry]:
        """Return the entries of all logs, by index and term."""
        rows = self._db.execute("SELECT position, term, value FROM entries")
        return {(index, term): decode(json.loads(text), Entry) for index, term, text in rows}

    def _read_log_keys(self, name: str) -> list[tuple[int, int]]:
        """Return the index and the term of each entry in a server's log."""
        return list(self._db.execute("SELECT position, term FROM logs WHERE server = ? ORDER BY position", (name,)))

    def _read_peers(self) -> dict[str, tuple[str, ...]]:
        rows = self._db.execute("SELECT server, urls FROM peers")
        return {name: tuple(json.loads(urls)) for name, urls in rows}

    @contextlib.contextmanager
    def _as_journal_errors(self) -> Iterator[None]:
        try:
            yield
        except UnicodeDecodeError:  # SQLite's message quotes a damaged definition of a table
            raise JournalError(f"{self.path} is damaged: its tables cannot be read") from None
        except (sqlite3.Error, OSError) as error:
            reason = "another process is using it" if "locked" in str(error) else str(error)
            raise JournalError(f"{self.path}: {reason}") from None


def _create_privately(file: Path) -> None:
    """Create the file and its folder if necessary, and keep other users out. SQLite gives new files the same mode."""
    folder = file.parent
    folder.mkdir(0o700, parents=True, exist_ok=True)
    ours = {path for path in folder.iterdir() if path.name in (FILE, f"{FILE}-wal", f"{FILE}-shm", f"{FILE}-count")}
    if not ours:
        with contextlib.closing(sqlite3.connect(":memory:")) as new:  # a kill must not leave an empty file
            new.executescript(_TABLES)
            write_whole(file, new.serialize(), is_private=True)
        ours = {file}
    elif not file.exists() or file.stat().st_size == 0:  # SQLite would begin a new database, and delete the WAL
        raise JournalError(
            f"{file} is {'empty' if file.exists() else 'missing'}. Restore it from a copy. "
            f"To start a new cluster instead, delete {names(sorted(path.name for path in ours))} in that folder"
        )
    with contextlib.suppress(PermissionError):  # some disks have no modes, and only its owner may change a file's
        for path in ours:
            path.chmod(0o600)
        is_shared = folder.stat().st_mode & stat.S_ISVTX  # as /tmp is
        if ours == set(folder.iterdir()) and not is_shared and not folder.samefile("."):
            folder.chmod(0o700)


def _not_members(states: Mapping[str, State]) -> frozenset[str]:
    """Return the servers that are not members according to the most up-to-date log."""
    most_up_to_date = max(states.values(), key=lambda state: (state.log.last_term, state.log.last_index))
    return frozenset(name for name in states if name not in most_up_to_date.configuration.members)


def _saved_ghosts(states: Mapping[str, State], latest_snapshot: Snapshot) -> Ghosts:
    """Return what the invariants remember about the past, as far as the file has it.

    It shows only that the latest snapshot was committed, and that each server has cast the vote that it has saved.
    """
    votes = {(state.id, state.current_term): state.voted_for for state in states.values() if state.voted_for}
    return Ghosts(Log(latest_snapshot), votes=FrozenMap(votes))


def _disks_in(world: World) -> Iterator[tuple[str, Disk | None]]:
    """Yield what each server must find after a restart, or None for servers that were removed and have stopped."""
    members = world.ghosts.committed.configuration.members
    for name, state in world.servers.items():
        is_removed = name in world.crashed and name not in members
        yield name, None if is_removed else state.on_disk


def _identity(path: Path) -> tuple[int, int] | None:
    """Return the numbers by which the operating system identifies a file, or None if there is no such file."""
    try:
        status = path.stat()
    except OSError:
        return None
    return status.st_dev, status.st_ino


@functools.lru_cache(maxsize=64)
def _as_text(entry: Entry) -> str:
    """Return an entry as JSON. It is cached because several servers write the same entries, one after the other."""
    return json.dumps(encode(entry))
