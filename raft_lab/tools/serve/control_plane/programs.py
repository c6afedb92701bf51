"""Find the programs of Kubernetes, and run them apart from the user's own settings."""

import contextlib
import os
import platform
import shutil
import subprocess
import sys
import time
import weakref
from collections.abc import Callable
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import shell_command
from raft_lab.base.words import names

PROGRAMS = ("kube-apiserver", "kube-scheduler", "kubectl")
CONTROLLER_MANAGER = "kube-controller-manager"  # Kubernetes also starts without it
PACKAGES = ("kubernetes-server=1.34", "kubernetes-client=1.34")
KUBECONFIG = "kubeconfig"
MAX_OUTPUT_BYTES = 100_000
_POLL_S = 0.2
_CONDA_PLATFORMS = {
    ("Linux", "x86_64"): "linux-64",
    ("Linux", "aarch64"): "linux-aarch64",
    ("Darwin", "arm64"): "osx-arm64",
}
_TESTED_PLATFORM = "linux-64"


_leashes: "weakref.WeakSet[subprocess.Popen[bytes]]" = weakref.WeakSet()


def _drop_leashes() -> None:
    """Close a forked process's copies of the pipes. A pool of workers would otherwise keep the programs alive."""
    for leash in _leashes:
        if leash.stdin is not None:
            leash.stdin.close()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_drop_leashes)


class CannotStart(RaftLabError):
    """Something is missing, and nothing has been started. The message says what to do."""


def find_programs() -> dict[str, str]:
    """Return the path of each of the `PROGRAMS`, and that of the controller manager if it is installed.

    Raises:
        CannotStart: one of the `PROGRAMS` is missing.
    """
    found = {name: path for name in (*PROGRAMS, CONTROLLER_MANAGER) if (path := find_program(name))}
    if missing := [name for name in PROGRAMS if name not in found]:
        raise CannotStart(f"Real Kubernetes needs {names(missing)}, which this machine lacks.\n{how_to_get_them()}")
    return found


def find_program(name: str) -> str | None:
    """Return the path of a program that is beside this Python, or on PATH."""
    path = shutil.which(name, path=_places())
    return str(Path(path).absolute()) if path else None


def _places() -> str:
    return os.pathsep.join([str(pythons_folder()), os.environ.get("PATH", "")])


def pythons_folder() -> Path:
    """Return the folder with the programs of this Python's environment, such as `.venv/bin`."""
    return Path(sys.executable).parent


def conda_platform() -> str | None:
    """Return conda-forge's name for this kind of machine, or None if we know of no Kubernetes for it."""
    return _CONDA_PLATFORMS.get((platform.system(), platform.machine()))


def can_download() -> bool:
    """Return whether the programs exist for this machine, and this user may put them beside Python."""
    return conda_platform() is not None and os.access(pythons_folder(), os.W_OK)


def how_to_get_them() -> str:
    """Return advice that fits this machine. A command in it has a line of its own."""
    if conda_platform() is None:
        own_linux = {"Windows": ", or WSL", "Darwin": ", or a virtual machine with Linux"}.get(platform.system(), "")
        return f"We know of no download for this kind of machine. Use Binder, which has the programs{own_linux}."
    if not can_download():
        return (
            f"You may not add programs to {pythons_folder()}. Ask its owner for conda-forge's {names(PACKAGES)}. "
            "Or use Binder, which has the programs."
        )
    caveat = "" if conda_platform() == _TESTED_PLATFORM else "This is untested on your kind of machine. "
    return (
        "To download the programs from conda-forge into this Python's environment, run this in a terminal:\n"
        f"    {shell_command(sys.executable, '-m', 'raft_lab.tools.serve.control_plane.download')}\n"
        f"Then run your cell or command again. {caveat}Or use Binder, which has the programs."
    )


class Program:
    """A running program, which cannot outlive this Python.

    Args:
        name: what to call it, and its file of output.
        command: its path and its arguments.
        folder: the control plane's folder. The program takes it for the user's home, so it finds only our kubeconfig.
        owns_folder: whether the folder is deleted when the program is killed.
    """

    def __init__(self, name: str, command: list[str], folder: Path, *, owns_folder: bool = False) -> None:
        self.name = name
        self._log = folder / f"{name}.log"
        environment = {
            "HOME": str(folder),
            "KUBECONFIG": str(folder / KUBECONFIG),
            "KUBE_EDITOR": "false",  # there is no terminal for an editor
            "ETCDCTL_API": "3",  # before version 3.4, this was not the default
            "GOMAXPROCS": "2",  # a hub's machine may have a hundred cores, and Go would take memory for each
            **{name: os.environ[name] for name in ("PATH", "SYSTEMROOT", "LD_LIBRARY_PATH") if name in os.environ},
        }
        leash = [sys.executable, "-I", "-S", str(Path(__file__).with_name("leash.py"))]
        with self._log.open("wb") as log:
            self._leash = subprocess.Popen(  # noqa: S603  no shell reads it
                [*leash, str(folder) if owns_folder else "", *command],
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                env=environment,
                start_new_session=True,  # so that interrupting another cell does not reach it
            )
        _leashes.add(self._leash)

    @property
    def is_running(self) -> bool:
        """Whether it has not ended yet."""
        return self._leash.poll() is None

    def output(self) -> str:
        """Return the beginning of what it has printed, or '' if the folder has been deleted."""
        with contextlib.suppress(FileNotFoundError), self._log.open("rb") as log:
            text = log.read(MAX_OUTPUT_BYTES).decode(errors="replace")
            return f"{text}\n… and more, after these {MAX_OUTPUT_BYTES:,} bytes." if log.read(1) else text
        return ""

    def has_printed(self, words: bytes) -> bool:
        """Return whether these words, in lower case, are anywhere in its output."""
        return words in self._log.read_bytes().lower()

    def last_words(self) -> str:
        """Return the last line that it has printed."""
        return self._log.read_bytes().strip().rpartition(b"\n")[2].decode(errors="replace")[:500]

    def wait(self, seconds: float, on_output: Callable[[str], None] | None = None) -> int | None:
        """Wait for its end, and return its exit code. If it takes longer, kill it, and return None.

        Whenever it has printed more in the meantime, `on_output` gets the whole text so far.
        """
        deadline_s = time.monotonic() + seconds
        reported = ""
        try:
            while time.monotonic() < deadline_s:
                with contextlib.suppress(subprocess.TimeoutExpired):
                    return self._leash.wait(_POLL_S)
                text = self.output()
                if on_output is not None and len(text) > len(reported):
                    reported = text
                    on_output(text)
            return None
        finally:
            self.kill()

    def kill(self) -> None:
        """End it at once, as a crash would, and wait until it is gone."""
        assert self._leash.stdin is not None
        self._leash.stdin.close()
        self._leash.wait()
