"""A damaged data folder is refused, and one without a checksum gets one."""

import contextlib
import shutil
import sqlite3

import pytest

from raft_lab import Cluster
from raft_lab.kv import KV, KVServer
from raft_lab.tools.serve import checksum
from raft_lab.tools.serve.journal import FILE, VERSION, Journal, JournalError

pytestmark = pytest.mark.slow


def logs_in(folder):
    with Journal(folder) as journal:
        return {name: state.log for name, state in journal.open(Cluster(3, server=KVServer)).world.servers.items()}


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
    with Journal(tmp_path / "stopped") as journal:
        cluster = journal.open(Cluster(3, server=KVServer))
        store = KV(cluster)
        for name in ("Ada", "Benjamin"):
            store.put("seat", name)
            journal.write(cluster.world, cluster.schedule.now_us, {"S1": ("http://127.0.0.1:2380",)})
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
        with pytest.raises(JournalError, match=f"latest changes are lost.*{FILE}-count"):
            logs_in(crashed)
    assert wal.read_bytes() == content
    (crashed / f"{FILE}-count").unlink()
    longest = max(log.last_index for log in logs_in(folder).values())
    assert max(log.last_index for log in logs_in(crashed).values()) == longest - 1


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
