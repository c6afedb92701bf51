"""Processes that have loaded everything and fork a child for each answer, so that an answer starts quickly."""

import atexit
import os
import shutil
import socket
import subprocess
import sys
import tempfile

from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.tools.programs.processes.machine import MachineFault

JUDGES = 1  # the hash seed of the fork server whose children check the answers
REPEATS = 2  # the hash seed of the fork server whose children repeat some steps, with sets in another order
NOT_HERE = "grading needs Linux or macOS; on Windows, use WSL"

# The messages between the grader and a fork server. It replies to END and HUNG_UP with how the child had ended.
READY = b"ready"  # the fork server has loaded everything
BEGIN = b"begin"  # fork a child, which uses the socket that comes with this message
END = b"end"  # kill the child
HUNG_UP = b"hung up"  # the child has closed its socket; give it a moment to end by itself, and then kill it
MAX_MESSAGE_BYTES = 16


class ForkServer:
    """The grader's connection to a process that runs `worker.py`.

    Args:
        hash_seed: chooses the order of the sets in that process and its children.

    Raises:
        RaftLabError: this system cannot fork, or the process did not start.
    """

    def __init__(self, hash_seed: int = JUDGES) -> None:
        self.hash_seed = hash_seed
        if os.name != "posix":
            raise RaftLabError(NOT_HERE)
        self.folder = tempfile.mkdtemp(prefix="raft-lab-")
        self.control, its_end = socket.socketpair()
        environment = {
            "PYTHONPATH": str(PACKAGE.parent),
            "PYTHONHASHSEED": str(hash_seed),
            "HOME": self.folder,
            "LANG": "C.UTF-8",
            "OPENBLAS_NUM_THREADS": "1",
        }
        self._errors = tempfile.TemporaryFile()  # noqa: SIM115  `close` closes it
        self.process = subprocess.Popen(  # noqa: S603  our own interpreter
            [
                sys.executable,
                "-P",
                "-m",
                "raft_lab.tools.grading.sandbox.worker",
                str(its_end.fileno()),
                str(hash_seed),
            ],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=self._errors,
            cwd=self.folder,
            env=environment,
            pass_fds=(its_end.fileno(),),
            start_new_session=True,
        )
        its_end.close()
        if self.control.recv(MAX_MESSAGE_BYTES) != READY:
            cause = self.close() or f"Its exit code was {self.process.returncode}."
            raise MachineFault(f"the process in which answers run did not start:\n{cause}")
        self._errors.seek(0)  # forget the warnings of the libraries that it has loaded
        self._errors.truncate()

    def begin(self) -> socket.socket:
        """Fork a child, and return a connection to it."""
        our_end, its_end = socket.socketpair()
        if sys.platform != "win32":  # only for mypy: the constructor refuses Windows
            socket.send_fds(self.control, [BEGIN], [its_end.fileno()])
        its_end.close()
        return our_end

    def end(self, hung_up: bool = False) -> str:
        """Kill the child. Return how it had ended before: "alive", "exit 0", "SIGKILL", or "" if that is unknown.

        Raises:
            MachineFault: the fork server itself has failed with an error.
        """
        try:
            self.control.send(HUNG_UP if hung_up else END)
            ending = self.control.recv(MAX_MESSAGE_BYTES).decode()
        except OSError:
            ending = ""
        if not ending and (cause := self.close()):  # the fork server itself has ended
            raise MachineFault(f"the process in which answers run has failed:\n{cause}")
        return ending

    def close(self) -> str:
        """End the process and delete its folder. Return the errors that it has printed."""
        if self._errors.closed:
            return ""
        self.control.close()
        try:
            self.process.wait(5)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)
        with self._errors:
            self._errors.seek(0)
            return self._errors.read().decode(errors="replace").strip()


_idle: dict[tuple[int, int], list[ForkServer]] = {}  # those without a child, by their parent's process id and hash seed


def take(hash_seed: int) -> ForkServer:
    """Return an idle fork server, or start one."""
    idle = _idle.get((os.getpid(), hash_seed), [])
    while True:
        try:
            server = idle.pop()  # do not test the list first: other threads take from it, too
        except IndexError:
            return ForkServer(hash_seed)
        if server.process.poll() is None:
            return server
        server.close()


def give_back(server: ForkServer) -> None:
    """Make a fork server available again, if it still runs."""
    if server.process.poll() is None:
        _idle.setdefault((os.getpid(), server.hash_seed), []).append(server)


@atexit.register
def close_fork_servers() -> None:
    """End every idle fork server of this process."""
    for seed in (JUDGES, REPEATS):
        for server in _idle.pop((os.getpid(), seed), []):
            server.close()
