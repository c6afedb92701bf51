"""A damaged data folder is refused, and one without a checksum gets one."""

import contextlib
import itertools
import shutil
import sqlite3
import sys

import pytest

from raft_lab import Cluster
from raft_lab.kv import KV, KVServer
from raft_lab.tools.serve import checksum, journal, lost_writes
from raft_lab.tools.serve.journal import FILE, VERSION, Journal, JournalError

pytestmark = pytest.mark.slow


def logs_in(folder, **options):
    with Journal(folder, **options) as file:
        return {name: state.log for name, state in file.open(Cluster(3, server=KVServer)).world.servers.items()}


def run_sql(folder, script):
    with contextlib.closing(sqlite3.connect(folder / FILE)) as db:
        db.executescript(script)


def version_of(folder):
    with contextlib.closing(sqlite3.connect(folder / FILE)) as db:
        return db.execute("SELECT value FROM about WHERE name = 'version'").fetchone()[0]


def misspell(path):
    content = path.read_bytes()
    assert b"Benjamin" in content
    path.write_bytes(content.replace(b"Benjamin", b"Bdnjamin"))


@pytest.fixture
def folder(tmp_path):
    """A folder whose servers have stopped properly. Beside it, `crashed` is a copy from just before that."""
    with Journal(tmp_path / "stopped") as file:
        cluster = file.open(Cluster(3, server=KVServer))
        store = KV(cluster)
        for name in ("Ada", "Benjamin"):
            store.put("seat", name)
            file.write(cluster.world, cluster.schedule.now_us, {"S1": ("http://127.0.0.1:2380",)})
        shutil.copytree(tmp_path / "stopped", tmp_path / "crashed")
    return tmp_path / "stopped"


@pytest.fixture
def old_folder(folder):
    run_sql(folder, "DROP TABLE checksum; DELETE FROM about WHERE name = 'writes'")
    run_sql(folder, "UPDATE about SET value = 1 WHERE name = 'version'")
    return folder


def test_a_changed_letter_is_refused_every_time(folder):
    misspell(folder / FILE)
    for _ in range(2):
        with pytest.raises(JournalError, match=r"damaged.*checksum"):
            logs_in(folder)


@pytest.mark.parametrize(
    "damage",
    [
        "UPDATE servers SET vote = NULL",
        "UPDATE peers SET server = 'S2'",
        "UPDATE about SET value = 1 WHERE name = 'version'",
        "DELETE FROM logs WHERE position = (SELECT MAX(position) FROM logs)",
        "DELETE FROM about",
        "DROP TABLE checksum",
    ],
)
def test_a_changed_or_missing_row_is_refused(folder, damage):
    run_sql(folder, damage)
    with pytest.raises(JournalError, match="damaged"):
        logs_in(folder)


def test_a_file_that_has_lost_all_its_bytes_is_no_new_cluster(folder):
    (folder / FILE).write_bytes(b"")
    with pytest.raises(JournalError, match="is empty"):
        logs_in(folder)


def test_a_crash_is_no_damage(folder):
    assert logs_in(folder.with_name("crashed")) == logs_in(folder)


def test_a_damaged_wal_is_refused_until_the_user_gives_up_its_changes(folder):
    crashed = folder.with_name("crashed")
    wal = crashed / f"{FILE}-wal"
    misspell(wal)
    content = wal.read_bytes()
    for _ in range(2):
        with pytest.raises(JournalError, match=r"latest changes are lost.*--accept-lost-writes"):
            logs_in(crashed)
    assert wal.read_bytes() == content
    logs_in(crashed, accept_lost_writes=True)
    longest = max(log.last_index for log in logs_in(folder).values())
    assert max(log.last_index for log in logs_in(crashed).values()) == longest - 1


def files_in(folder):
    return {path.name: path.read_bytes() for path in folder.iterdir()}


def change(path, how):
    """Replace a file's content with what a function makes of it. None deletes the file."""
    if how is None:
        path.unlink()
    else:
        path.write_bytes(how(path.read_bytes()))


def as_earlier_release_left_it(stopped, *, version, is_stopping=False):
    """Return a folder as 2.0 or 2.1 left it after a kill: the main file is marked, and the WAL takes that back."""
    killed = stopped.with_name("killed")
    with contextlib.closing(sqlite3.connect(stopped / FILE, isolation_level=None)) as db:
        db.execute("PRAGMA locking_mode = EXCLUSIVE")
        db.executescript("PRAGMA user_version = 1; PRAGMA wal_checkpoint; PRAGMA user_version = 0;")
        if version == 2:
            checksum.keep_up_to_date(db, ["about"])
        for writes in range(4, 8):
            db.execute("INSERT OR REPLACE INTO about VALUES ('writes', ?)", (writes,))
        if is_stopping:
            db.execute("PRAGMA user_version = 0")
        shutil.copytree(stopped, killed)
    if version == 2 and not is_stopping:
        (killed / f"{FILE}-count").write_bytes(writes.to_bytes(8))
    return killed


DAMAGED_WALS = {
    "missing": None,
    "empty": lambda _: b"",
    "only its header": lambda content: content[:32],
    "only its first page": lambda content: content[: 32 + 24 + 4096],
    "cut": lambda content: content[: len(content) // 2],
    "wiped": lambda content: bytes(len(content)),
}
COUNTS = {
    "intact": lambda content: content,
    "missing": None,
    "empty": lambda _: b"",
    "cut": lambda content: content[:4],
    "wiped": lambda content: bytes(len(content)),
}


@pytest.mark.parametrize("is_from_2_1", [False, True])
def test_a_damaged_wal_is_refused_unchanged_whatever_became_of_the_count(folder, is_from_2_1):
    crashed = as_earlier_release_left_it(folder, version=2) if is_from_2_1 else folder.with_name("crashed")
    for wal, count in itertools.product(DAMAGED_WALS, COUNTS):
        copy = shutil.copytree(crashed, folder.with_name(f"{wal}, {count}"))
        change(copy / f"{FILE}-wal", DAMAGED_WALS[wal])
        change(copy / f"{FILE}-count", COUNTS[count])
        before = files_in(copy)
        with pytest.raises(JournalError, match=r"be lost|are lost"):
            logs_in(copy)
        assert files_in(copy) == before
    assert logs_in(copy, accept_lost_writes=True) == logs_in(copy)


def test_another_program_that_opens_the_database_does_not_hide_a_loss(folder):
    crashed = folder.with_name("crashed")
    change(crashed / f"{FILE}-wal", DAMAGED_WALS["cut"])
    (crashed / f"{FILE}-count").unlink()
    run_sql(crashed, "SELECT * FROM about")
    with pytest.raises(JournalError, match="may be lost"):
        logs_in(crashed)


def test_a_count_from_an_older_copy_is_refused(folder):
    (folder.with_name("crashed") / f"{FILE}-count").write_bytes((1).to_bytes(8))
    with pytest.raises(JournalError, match="may be lost"):
        logs_in(folder.with_name("crashed"))


@pytest.mark.parametrize("is_stopping", [False, True])
def test_a_folder_opens_after_2_1_was_killed(folder, is_stopping):
    assert logs_in(as_earlier_release_left_it(folder, version=2, is_stopping=is_stopping)) == logs_in(folder)


def test_a_killed_folder_of_version_1_opens_unless_its_wal_is_empty(old_folder):
    killed = as_earlier_release_left_it(old_folder, version=1)
    emptied = shutil.copytree(killed, killed.with_name("emptied"))
    assert logs_in(killed) == logs_in(old_folder)
    change(emptied / f"{FILE}-wal", DAMAGED_WALS["empty"])
    with pytest.raises(JournalError, match="are lost"):
        logs_in(emptied)


@pytest.mark.parametrize("name", ["new", "stopped", "crashed", "version 1"])
def test_a_kill_before_any_line_leaves_a_folder_that_opens(folder, name, request):
    data = request.getfixturevalue("old_folder") if name == "version 1" else folder.with_name(name)
    moments = []

    def remember_files(frame, *_):
        if frame.f_code.co_filename not in (journal.__file__, lost_writes.__file__):
            return None
        if data.exists() and files_in(data) not in moments:
            moments.append(files_in(data))
        return remember_files

    earlier_tracer = sys.gettrace()
    sys.settrace(remember_files)
    try:
        with Journal(data) as file:
            cluster = file.open(Cluster(3, server=KVServer))
            for port in (1, 2):
                file.write(cluster.world, 0, {"S2": (f"http://127.0.0.1:{port}",)})
    finally:
        sys.settrace(earlier_tracer)

    assert len(moments) > 8
    for number, files in enumerate(moments):
        killed = folder.with_name(f"killed {number}")
        killed.mkdir()
        for file_name, content in files.items():
            (killed / file_name).write_bytes(content)
        assert logs_in(killed) == logs_in(data)


def test_an_old_folder_keeps_its_logs_and_is_checked_from_then_on(old_folder):
    logs = logs_in(old_folder.with_name("crashed"))
    assert logs_in(old_folder) == logs
    assert (version_of(old_folder), logs_in(old_folder)) == (VERSION, logs)
    misspell(old_folder / FILE)
    with pytest.raises(JournalError, match="checksum"):
        logs_in(old_folder)


def test_an_interrupted_conversion_leaves_the_old_folder(old_folder, monkeypatch):
    killed = old_folder.with_name("killed")

    def interrupt(*_):
        shutil.copytree(old_folder, killed)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(checksum, "computed", interrupt)
        with pytest.raises(KeyboardInterrupt):
            logs_in(old_folder)
    for left in (old_folder, killed):
        assert version_of(left) == 1
        assert logs_in(left) == logs_in(old_folder.with_name("crashed"))
