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

from .failures import explanation
from .installers import PYTHON, TESTED_VERSIONS, UNFINISHED, VENV, install
from .pythons import CHECKOUT, OLDEST_PYTHON
from .steps import StepFailed, run, say, succeeds

EXTRAS = {
    "serve": "raft_lab and JupyterLab",
    "quick-test": "raft_lab and the packages for its quick tests",
    "test": "raft_lab and the packages for all of its tests",
}
"""The extras that a command may need, and what users read while they wait. Each includes the ones above it."""
WARM_UP = "import plotly.express, raft_lab; raft_lab.styled(plotly.express.strip(x=[1])); raft_lab.Cluster(3).lab()"
"""Python compiles a module when it is first imported. For pandas and plotly, that takes seconds."""

_RECORD = VENV / "raft_lab.txt"


def installed(extra: str = "serve") -> str:
    """Return the Python of the folder `.venv`, after installing this checkout and the extra there if necessary."""
    if is_up_to_date(extra):
        return PYTHON
    try:
        with _one_at_a_time():
            if not is_up_to_date(extra):  # another terminal may have done it
                interrupted = UNFINISHED.read_text(encoding="utf-8") if UNFINISHED.exists() else ""
                _install(interrupted if interrupted in _extras_including(extra) else extra)
    except (StepFailed, OSError) as failure:
        has_worked = any(_recorded().startswith(f"{CHECKOUT}\n{larger}\n") for larger in _extras_including(extra))
        if not has_worked:
            sys.exit(explanation(str(failure), "raft_lab could not be installed."))
        say(explanation(str(failure), "The packages could not be updated."))
        say("That can wait: for now, raft_lab tries the packages that you have.\n")
    return PYTHON


def is_up_to_date(extra: str) -> bool:
    """Return whether `.venv` has this checkout and the extra, with today's requirements."""
    return not UNFINISHED.exists() and _recorded() in map(_record_of, _extras_including(extra))


def _extras_including(extra: str) -> list[str]:
    names = list(EXTRAS)
    return names[names.index(extra) :]


def _recorded() -> str:
    """Return the record of the last installation that was finished, or ''."""
    has_python = os.access(PYTHON, os.X_OK)  # an upgrade of Python can leave a dead link
    return _RECORD.read_text(encoding="utf-8", errors="replace") if has_python and _RECORD.exists() else ""


def _record_of(extra: str) -> str:
    """Return a text that changes whenever the installation has to be repeated."""
    requirements = [(CHECKOUT / name).read_text(encoding="utf-8") for name in ("pyproject.toml", TESTED_VERSIONS)]
    return "\n".join([str(CHECKOUT), extra, *requirements])


def _install(extra: str) -> None:
    say(f"Installing {EXTRAS[extra]} into the folder .venv.")
    is_new = not _is_usable()
    try:
        if is_new:
            run(sys.executable, "-m", "venv", "--clear", "--without-pip", str(VENV))
        install(extra)
    except BaseException:
        if is_new:
            shutil.rmtree(VENV, ignore_errors=True)  # editors and shells would take half an environment for a whole one
        raise
    _RECORD.write_text(_record_of(extra), encoding="utf-8")
    if extra == "serve":
        succeeds(PYTHON, "-P", "-c", WARM_UP)
    if sys.stderr.isatty():
        say(" Done.")


def _is_usable() -> bool:
    """Return whether `.venv` is a whole environment, in its first place, with a Python that is new enough."""
    was_moved = _recorded() and not _recorded().startswith(f"{CHECKOUT}\n")  # then its programs do not start
    is_whole = any(VENV.glob("*/activate*")) or (VENV / "conda-meta").exists()  # venv writes these scripts last
    fail_if_old = f"import sys; sys.exit(sys.version_info < {OLDEST_PYTHON})"
    return is_whole and not was_moved and succeeds(PYTHON, "-c", fail_if_old)


@contextlib.contextmanager
def _one_at_a_time() -> Iterator[None]:
    """Wait until no other terminal installs this checkout. The system frees the lock if its process dies."""
    with (CHECKOUT / ".venv.lock").open("ab") as file:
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
