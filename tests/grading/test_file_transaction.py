"""A transaction changes all of its files or none."""

import errno
import itertools
import os
from contextlib import suppress
from pathlib import Path

import pytest

from grading.file_faults import FULL_DISK, KILL, KINDS, Fault, Killed, injected, state_of
from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.publishing import transaction as module
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from systems import needs_symbolic_links

OLD = {"settings": b"old", "table": b"old", "pages": None, "pages/ada": b"old"}
NEW = {"settings": b"new", "table": b"new", "downloads": None, "downloads/first": None, "downloads/first/copy": b"old"}


def in_old_state(folder: Path) -> Path:
    (folder / "pages").mkdir(parents=True)
    for name in ("settings", "table", "pages/ada"):
        (folder / name).write_bytes(b"old")
    return folder


def update(folder: Path) -> None:
    with Transaction(folder / ".saved") as transaction:
        transaction.copy(folder / "table", folder / "downloads/first/copy")
        transaction.write(folder / "settings", "new")
        transaction.write(folder / "table", "new")
        transaction.remove(folder / "pages/ada")
        transaction.remove(folder / "pages")
        transaction.commit()


def recover(folder: Path) -> list[str]:
    with Transaction(folder / ".saved") as transaction:
        return transaction.remarks


def fail_after_commit(folder: Path, error: BaseException) -> None:
    """Update the folder, but fail when the settings are about to be replaced."""

    def replace(draft: Path, target: Path) -> None:
        if target.name == "settings":
            raise error
        draft.replace(target)

    with pytest.MonkeyPatch.context() as patch, suppress(Killed):
        patch.setattr(module, "replace_patiently", replace)
        update(folder)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    return in_old_state(tmp_path / "hw1")


@pytest.mark.slow
@pytest.mark.parametrize("kind", KINDS)
def test_a_fault_at_any_operation_leaves_the_old_state_or_the_new_one(tmp_path: Path, kind: str) -> None:
    states = []
    for count in itertools.count():
        folder, fault = in_old_state(tmp_path / str(count)), Fault(kind, count)
        has_succeeded = False
        with suppress(KeyboardInterrupt, RaftLabError, OSError), injected(fault, folder):
            update(folder)
            has_succeeded = True
        if not fault.has_happened:
            break
        if kind == KILL:
            recover(folder)
        if kind == FULL_DISK:
            assert state_of(folder) == (NEW if has_succeeded else OLD)
        states.append(state_of(folder))
    assert [state for state, _ in itertools.groupby(states)] == [OLD, NEW]


def test_a_killed_command_is_finished_even_if_the_folder_was_moved(folder: Path) -> None:
    fail_after_commit(folder, Killed())
    moved = folder.rename(folder.with_name("moved"))
    assert "was interrupted" in recover(moved)[0]
    assert state_of(moved) == NEW
    assert recover(moved) == []


def test_an_edit_after_a_kill_is_kept(folder: Path) -> None:
    fail_after_commit(folder, Killed())
    (folder / "settings").write_bytes(b"edited")
    assert "settings was edited" in recover(folder)[1]
    assert state_of(folder) == NEW | {"settings": b"edited"}


def test_an_error_after_the_commit_says_that_the_work_is_not_finished(folder: Path) -> None:
    with pytest.raises(RaftLabError, match="Some files still have the old points"):
        fail_after_commit(folder, PermissionError())
    recover(folder)
    assert state_of(folder) == NEW


def test_an_edit_during_the_run_stops_the_commit(folder: Path) -> None:
    with Transaction(folder / ".saved") as transaction:
        transaction.watch(folder / "settings")
        transaction.write(folder / "settings", "new")
        transaction.write(folder / "table", "new")
        (folder / "settings").write_bytes(b"edited")
        with pytest.raises(RaftLabError, match="settings was edited while this command ran"):
            transaction.commit()
    assert state_of(folder) == OLD | {"settings": b"edited"}


def test_a_table_that_is_open_in_excel_leaves_the_old_state(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_open = Path.open

    def open_as_on_windows(path: Path, mode: str = "r", *arguments, **options):
        if path == folder / "table" and mode != "rb":
            raise PermissionError(errno.EACCES, "Permission denied")
        return real_open(path, mode, *arguments, **options)

    monkeypatch.setattr(Path, "open", open_as_on_windows)
    with pytest.raises(RaftLabError, match="open in Excel"):
        update(folder)
    assert state_of(folder) == OLD


def test_files_can_be_on_another_disk(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def rename(*paths: Path) -> None:
        raise OSError(errno.EXDEV, "Invalid cross-device link")

    monkeypatch.setattr(os, "rename", rename)
    update(folder)
    assert state_of(folder) == NEW


def test_a_second_transaction_stops_without_harming_the_first(folder: Path) -> None:
    with Transaction(folder / ".saved") as first:
        first.write(folder / "table", "first")
        with pytest.raises(RaftLabError, match="Another raft-lab command"):
            update(folder)
        first.commit()
    assert state_of(folder) == OLD | {"table": b"first"}


def test_equal_content_is_not_written_again(folder: Path) -> None:
    os.utime(folder / "table", (1, 1))
    with Transaction(folder / ".saved") as transaction:
        transaction.write(folder / "table", "old")
        transaction.commit()
    assert (folder / "table").stat().st_mtime == 1


@needs_symbolic_links
def test_links_and_permissions_stay(folder: Path, tmp_path: Path) -> None:
    private = (folder / "table").rename(tmp_path / "private")
    private.chmod(0o600)
    (folder / "table").symlink_to(private)
    update(folder)
    assert (private.read_bytes(), private.stat().st_mode & 0o777) == (b"new", 0o600)
