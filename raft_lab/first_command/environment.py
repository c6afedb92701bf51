"""Keep the folder `.venv` in step with the checkout.

A record in that folder says which checkout was installed, with which requirements. While it is true, a start runs no
installer, and needs no network.
"""

import contextlib
import errno
import os
import shutil
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from .failures import explanation
from .installers import TESTED_VERSIONS, UNFINISHED, Installers
from .pythons import OLDEST_PYTHON, python_in
from .steps import StepFailed, Steps, say

EXTRAS = {
    "serve": "raft_lab and JupyterLab",
    "quick-test": "raft_lab and the packages for its quick tests",
    "test": "raft_lab and the packages for all of its tests",
}
"""The extras that a command may need, and what users read while they wait. Each includes the ones above it."""
WARM_UP = "import plotly.express, raft_lab; raft_lab.styled(plotly.express.strip(x=[1])); raft_lab.Cluster(3).lab()"
"""Python compiles a module when it is first imported. For pandas and plotly, that takes seconds."""

_RECORD = ".venv/raft_lab.txt"
_CHECKED = "\nThe packages were checked.\n"
"""The end of a record. Up to version 1.8, it is missing, and the installer may have put the packages elsewhere."""
_LOCK = ".venv.lock"


def installed(checkout: Path, extra: str = "serve") -> str:
    """Return the Python of the folder `.venv`, after installing this checkout and the extra there if necessary."""
    python = python_in(checkout / ".venv")
    if _is_up_to_date(checkout, extra):
        return python
    try:
        with _one_at_a_time(checkout):
            _check_old_record(checkout)
            if not _is_up_to_date(checkout, extra):  # another terminal may have done it
                _install(checkout, _with_unfinished(checkout, extra))
    except (StepFailed, OSError) as failure:
        if not _has_worked_before(checkout, extra):
            sys.exit(explanation(str(failure), "raft_lab could not be installed."))
        say(explanation(str(failure), "The packages could not be updated."))
        say("That can wait: for now, raft_lab tries the packages that you have.\n")
    return python


def _is_up_to_date(checkout: Path, extra: str) -> bool:
    if (checkout / ".venv" / UNFINISHED).exists():
        return False
    return _recorded(checkout) in [_record_of(checkout, sufficient) for sufficient in _extras_including(extra)]


def _check_old_record(checkout: Path) -> None:
    """Confirm a record that was written without a look at the packages, or delete it if it is false."""
    recorded = _recorded(checkout)
    extra = next((extra for extra in EXTRAS if recorded.startswith(f"{checkout}\n{extra}\n")), None)
    if extra is None or recorded.endswith(_CHECKED):
        return
    try:
        Installers(checkout / ".venv", extra, Steps(checkout)).check()
    except StepFailed:
        (checkout / _RECORD).unlink()
    else:
        (checkout / _RECORD).write_text(recorded + _CHECKED, encoding="utf-8")


def _with_unfinished(checkout: Path, extra: str) -> str:
    """Return the extra to install. If the installation of a larger one was interrupted, that one needs the repair."""
    mark = checkout / ".venv" / UNFINISHED
    interrupted = mark.read_text(encoding="utf-8") if mark.exists() else ""
    return interrupted if interrupted in _extras_including(extra) else extra


def _has_worked_before(checkout: Path, extra: str) -> bool:
    """Return whether the extra was installed for this checkout, perhaps with earlier requirements."""
    return any(_recorded(checkout).startswith(f"{checkout}\n{sufficient}\n") for sufficient in _extras_including(extra))


def _extras_including(extra: str) -> list[str]:
    names = list(EXTRAS)
    return names[names.index(extra) :]


def _recorded(checkout: Path) -> str:
    """Return the record of the last installation that was finished, or ''."""
    has_python = os.access(python_in(checkout / ".venv"), os.X_OK)  # an upgrade of Python can leave a dead link
    if not has_python or not (checkout / _RECORD).exists():
        return ""
    return (checkout / _RECORD).read_text(encoding="utf-8", errors="replace")


def _record_of(checkout: Path, extra: str) -> str:
    """Return a text that changes whenever the installation has to be repeated."""
    project = (checkout / "pyproject.toml").read_text(encoding="utf-8")
    versions = checkout / TESTED_VERSIONS
    tested = versions.read_text(encoding="utf-8") if versions.exists() else ""
    return f"{checkout}\n{extra}\n{project}{tested}{_CHECKED}"


def _install(checkout: Path, extra: str) -> None:
    say(f"Installing {EXTRAS[extra]} into the folder .venv.")
    steps = Steps(checkout)
    if _is_usable(checkout, steps):
        _fill(checkout, extra, steps)
    else:
        _create_and_fill(checkout, extra, steps)
    if extra == "serve":
        steps.succeeds("Preparing tables and charts", [python_in(checkout / ".venv"), "-P", "-c", WARM_UP])


def _create_and_fill(checkout: Path, extra: str, steps: Steps) -> None:
    folder = checkout / ".venv"
    try:
        steps.run("Creating the folder", [sys.executable, "-m", "venv", "--clear", "--without-pip", str(folder)])
        _fill(checkout, extra, steps)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)  # editors and shells would take half an environment for a whole one
        raise


def _is_usable(checkout: Path, steps: Steps) -> bool:
    """Return whether `.venv` is a whole environment, in its first place, with a Python that is new enough."""
    recorded = _recorded(checkout)
    if recorded and not recorded.startswith(f"{checkout}\n"):  # after a move, its programs no longer start
        return False
    python = python_in(checkout / ".venv")
    programs = Path(python).parent
    if (programs.parent / "pyvenv.cfg").exists() and not any(programs.glob("activate*")):  # venv writes these last
        return False
    fail_if_old = f"import sys; sys.exit(sys.version_info < {OLDEST_PYTHON})"
    return steps.succeeds("Checking Python", [python, "-c", fail_if_old])


def _fill(checkout: Path, extra: str, steps: Steps) -> None:
    """Install the packages into an environment that exists, and record that."""
    Installers(checkout / ".venv", extra, steps).install()
    _make_path_file_relative(checkout)
    (checkout / _RECORD).write_text(_record_of(checkout, extra), encoding="utf-8")


def _make_path_file_relative(checkout: Path) -> None:
    """Take the checkout's name out of the `.pth` file that points to it.

    Before version 3.13, Python on Windows reads that file in the local code page, and fails on accented letters.
    """
    for pattern in ("Lib/site-packages/*raft_lab.pth", "lib/*/site-packages/*raft_lab.pth"):
        for file in (checkout / ".venv").glob(pattern):
            file.write_text(f"{os.path.relpath(checkout, file.parent)}\n", encoding="utf-8")


@contextlib.contextmanager
def _one_at_a_time(checkout: Path) -> Iterator[None]:
    """Wait until no other terminal installs this checkout. The system frees the lock if its process dies."""
    with (checkout / _LOCK).open("ab") as file:
        if not _try_to_lock(file.fileno()):
            say("Waiting for the installation in another terminal.")
            while not _try_to_lock(file.fileno()):
                time.sleep(0.2)
        yield


def _try_to_lock(descriptor: int) -> bool:
    """Return False if another process has the lock. Some network drives have no locks, and must not stop us."""
    try:
        if sys.platform == "win32":
            import msvcrt

            msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
        else:
            import fcntl

            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        return error.errno not in (errno.EACCES, errno.EAGAIN)
    return True
