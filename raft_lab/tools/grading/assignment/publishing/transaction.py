"""Change many files together, so that an interrupted command leaves the old state or the new one.

No file system replaces several files in one step. So a transaction works like a database with a write-ahead log:

1. New contents are staged in a private folder.
2. `commit` writes a plan, and moves each staged file beside its target, as a hidden draft. Everything that needs disk
   space or permission happens here. If it fails, the drafts are deleted.
3. Renaming the plan commits the transaction.
4. The drafts are renamed to their targets. Ctrl-C waits until that is done.

If the process is killed, the next transaction finds the plan. It finishes a committed one, and discards any other.
"""

import hashlib
import itertools
import os
import shutil
import signal
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple, Self

from filelock import FileLock, Timeout

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import relative_path, replace_patiently, why_not_written, write_whole
from raft_lab.base.words import printable
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.privacy import make_private

FORMAT = JsonFormat("raft_lab transaction", version=1)

_PLANNED = "planned.json"
_COMMITTED = "committed.json"
_RECOVERED = (
    "The last command was interrupted while it saved its files. They are saved now. "
    "If it changed any points, changes.csv lists them."
)
_SIGNALS_THAT_END_US = ("SIGINT", "SIGTERM", "SIGHUP", "SIGBREAK")  # no system has all of them


class _Step(NamedTuple):
    """What happens to one file.

    Attributes:
        target: the file.
        old_digest: what `_digest` returned for it before the transaction.
        is_removal: whether the file is removed. Otherwise its draft replaces it.
    """

    target: Path
    old_digest: str
    is_removal: bool

    @property
    def draft(self) -> Path:
        """Where the new content waits. The name is short, because the target's may be as long as is allowed."""
        return self.target.with_name(".draft-" + hashlib.sha256(os.fsencode(self.target.name)).hexdigest()[:16])

    def is_done(self) -> bool:
        """Return whether this step of a committed plan was taken."""
        return not (self.target if self.is_removal else self.draft).exists()


class _Plan(NamedTuple):
    """The steps of a transaction in their order, and the folders that it creates for them, parents first."""

    steps: list[_Step]
    new_folders: list[Path]


class Transaction:
    """The context in which a command reads files, stages its changes, and calls `commit`. Other commands are refused.

    Enter it before you read anything: that takes the lock, and finishes the work of a command that was killed. Leaving
    it without `commit` changes no file. Files are replaced in the order in which they were staged.

    Args:
        saved: the folder for the lock and the staged files. It is created if necessary.
        home: if given, an earlier command's plan may change only files in this folder. The folder may be a copy, or
            come from another person, so its plan's other paths cannot be trusted. A commit makes it private.

    Attributes:
        remarks: sentences for the instructor about an earlier command that was interrupted.
    """

    def __init__(self, saved: Path, home: Path | None = None) -> None:
        self.remarks: list[str] = []
        self._home = home
        self._staging = saved.resolve() / "staging"
        self._staged: dict[Path, Path | None] = {}  # by target; None stands for a removal
        self._watched: dict[Path, str] = {}
        self._numbers = itertools.count()
        self._at_exit = ExitStack()

    def __enter__(self) -> Self:
        with ExitStack() as at_exit:
            at_exit.enter_context(_locked(self._staging.parent))
            if self._home:
                self._refuse_plans_beyond(self._home)
            if (self._staging / _COMMITTED).exists():
                self.remarks.append(_RECOVERED)
                with _signals_deferred():
                    self._finish(_read_plan(self._staging / _COMMITTED))
            with _explaining_failure(self._staging):
                self._discard()
                self._staging.mkdir()
            self._at_exit = at_exit.pop_all()
        return self

    def __exit__(self, *error: object) -> None:
        with self._at_exit, suppress(OSError):  # the next transaction tidies up what we cannot
            self._discard()

    def watch(self, path: Path) -> None:
        """Make `commit` fail if a file is edited, created or deleted from now on. Call this before you read it."""
        self._watched.setdefault(path, _digest(path))

    def write(self, path: Path, content: str | bytes) -> None:
        """Stage a file's content, unless it already has that content. Missing folders will be created."""
        data = content if isinstance(content, bytes) else content.encode(errors="backslashreplace")
        target = path.resolve()  # a symbolic link stays, and the file that it points to is written
        with _explaining_failure(path):
            if target.is_file() and target.read_bytes() == data:
                self._staged.pop(target, None)
            elif why := why_not_written(target, len(data)):
                raise RaftLabError(f"{path} cannot be written: {why}. Nothing was changed.")
            else:
                self.place_for(target).write_bytes(data)

    def copy(self, source: Path, path: Path) -> Path:
        """Stage a copy of the file `source`. Return where the copy can be read until the commit."""
        with _explaining_failure(path):
            return shutil.copyfile(source, self.place_for(path))

    def place_for(self, path: Path) -> Path:
        """Return a place at which the caller must create a file or a new folder. The commit moves it to `path`."""
        # On Windows, a file from a folder of `tempfile` would stay unreadable for other users after it is moved.
        place = self._staging / str(next(self._numbers)) / path.name
        place.parent.mkdir()
        self._staged[path.resolve()] = place
        return place

    def remove(self, path: Path) -> None:
        """Stage the removal of a file. A folder is removed only if earlier removals have left it empty."""
        self._staged[path.parent.resolve() / path.name] = None

    def commit(self) -> None:
        """Make all staged changes. From the moment of the commit, Ctrl-C waits for the end of the context.

        Raises:
            RaftLabError: a watched file was edited, or a file cannot be written.
        """
        steps = [_Step(target, _digest(target), place is None) for target, place in self._staged.items()]
        new_folders = {folder for step in steps for folder in step.target.parents if not folder.exists()}
        plan = _Plan(steps, sorted(new_folders))
        _write_plan(self._staging / _PLANNED, plan)
        for step in steps:
            with _explaining_failure(step.target):
                _prepare(step, self._staged[step.target])
        for path, digest in self._watched.items():
            if _digest(path) != digest:
                raise RaftLabError(f"{path} was edited while this command ran, so run it again. Nothing was changed.")
        if self._home:
            with _explaining_failure(self._home):
                make_private(self._home)  # now, so that the drafts are private before they get their names
        self._at_exit.enter_context(_signals_deferred())
        replace_patiently(self._staging / _PLANNED, self._staging / _COMMITTED)
        self._finish(plan)
        self._staged.clear()
        self._watched.clear()

    def _refuse_plans_beyond(self, home: Path) -> None:
        for file in filter(Path.exists, (self._staging / _COMMITTED, self._staging / _PLANNED)):
            plan = _read_plan(file)
            for path in [*(step.target for step in plan.steps), *plan.new_folders]:
                if not path.resolve().is_relative_to(home.resolve()):
                    raise RaftLabError(
                        f"An interrupted command was about to change {printable(str(path))}, which is outside {home}. "
                        f"If this is your own assignment, delete {file}, and repeat that command. Nothing was changed."
                    )

    def _finish(self, plan: _Plan) -> None:
        """Take the remaining steps of the committed plan."""
        for step in plan.steps:
            try:
                self._take(step)
            except OSError as error:
                raise RaftLabError(
                    f"{step.target} cannot be replaced: {error.strerror or error}. Some files still have the old "
                    "points. Close any program that has this file open, and run the command again."
                ) from None
        (self._staging / _COMMITTED).unlink()

    def _take(self, step: _Step) -> None:
        if step.is_done():
            return
        if _digest(step.target) not in (step.old_digest, ""):
            self.remarks.append(f"{step.target} was edited in the meantime, so that command did not change it.")
            _delete(step.draft)
        elif not step.is_removal:
            replace_patiently(step.draft, step.target)
        elif step.target.is_dir():
            _remove_if_empty(step.target)
        else:
            step.target.unlink()

    def _discard(self) -> None:
        """Delete everything that was staged or prepared, unless a committed plan still needs it."""
        if (self._staging / _COMMITTED).exists():
            return
        if (self._staging / _PLANNED).exists():
            plan = _read_plan(self._staging / _PLANNED)
            for step in plan.steps:
                _delete(step.draft)
            for folder in reversed(plan.new_folders):
                _remove_if_empty(folder)
        _delete(self._staging)


def _prepare(step: _Step, staged: Path | None) -> None:
    """Check that a step's target can be changed, and put its draft on the disk beside it."""
    if step.target.is_file():
        step.target.open("r+b").close()  # on Windows, this fails while Excel has the file open
    if staged is None:
        return
    step.target.parent.mkdir(parents=True, exist_ok=True)
    _delete(step.draft)
    shutil.move(staged, step.draft)  # this copies if the target is on another disk
    if step.draft.is_file():
        with step.draft.open("r+b") as file:
            os.fsync(file.fileno())
        if step.target.exists():
            shutil.copymode(step.target, step.draft)


def _write_plan(file: Path, plan: _Plan) -> None:
    """Save a plan with relative paths, because the assignment's folder may be moved before the plan is read."""
    steps = [(relative_path(step.target, file.parent), step.old_digest, step.is_removal) for step in plan.steps]
    new_folders = [relative_path(folder, file.parent) for folder in plan.new_folders]
    write_whole(file, FORMAT.text({"steps": steps, "new_folders": new_folders}))


def _read_plan(file: Path) -> _Plan:
    def absolute(name: str) -> Path:
        return Path(os.path.normpath(file.parent / name))

    with suppress(*DAMAGE):
        content = FORMAT.fields_in(file.read_bytes())
        steps = [_Step(absolute(name), digest, is_removal) for name, digest, is_removal in content["steps"]]
        return _Plan(steps, [absolute(name) for name in content["new_folders"]])
    raise RaftLabError(f"{file} is damaged or from another version. Delete it, and run the command again.")


def _digest(path: Path) -> str:
    """Return a hash of a file's content, or '' if there is no such file."""
    if not path.is_file():
        return ""
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def _delete(path: Path) -> None:
    if path.is_dir():
        shutil.rmtree(path)
    elif path.exists():
        path.unlink()


def _remove_if_empty(folder: Path) -> None:
    with suppress(OSError):
        folder.rmdir()


@contextmanager
def _explaining_failure(path: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        sentences = [f"{path} cannot be written: {error.strerror or error}."]
        if isinstance(error, PermissionError):
            sentences.append("If it is open in Excel or another program, close it.")
        raise RaftLabError(" ".join([*sentences, "Nothing was changed."])) from None


@contextmanager
def _locked(folder: Path) -> Iterator[None]:
    """Hold a lock of the operating system, which ends with our process. So no lock is ever left behind."""
    with _explaining_failure(folder):
        folder.mkdir(parents=True, exist_ok=True)
    try:
        lock = FileLock(folder / "lock").acquire(timeout=0)
    except Timeout:
        raise RaftLabError(
            f"Another raft-lab command is working in {folder.parent}. Try again when it has ended. Nothing was changed."
        ) from None
    with lock:
        yield


@contextmanager
def _signals_deferred() -> Iterator[None]:
    """Let Ctrl-C, `kill` and a closed terminal take effect only at the end of the context."""
    if threading.current_thread() is not threading.main_thread():  # only the main thread can handle signals
        yield
        return
    received: list[int] = []
    numbers = [getattr(signal, name) for name in _SIGNALS_THAT_END_US if hasattr(signal, name)]
    handlers = {number: signal.signal(number, lambda sent, _: received.append(sent)) for number in numbers}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        for number in received:
            signal.raise_signal(number)
