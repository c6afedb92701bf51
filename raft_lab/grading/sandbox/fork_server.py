"""Processes that have loaded everything and fork a child for each answer, so that an answer starts quickly."""

import atexit
import contextlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.programs.machine import MachineFault

JUDGES = 1  # the hash seed of the fork server whose children check the answers
REPEATS = 2  # that of the one whose children repeat some steps, with sets in another order
NOT_HERE = "grading needs Linux or macOS; on Windows, use WSL"
MEMORY = 1 << 30  # bytes of memory that an answer may use in addition to the interpreter
PROCESSOR_S = 300  # seconds of processor time in total; this is a safety net, since instructions are counted first


class ForkServer:
    """The grader's connection to a process that runs `worker.py`."""

    def __init__(self, hash_seed: int = JUDGES) -> None:
        self.hash_seed = hash_seed  # chooses the order of its sets
        if os.name != "posix":
            raise RaftLabError(NOT_HERE)
        self.folder = tempfile.mkdtemp(prefix="raft-lab-")
        self.control, there = socket.socketpair()
        package = str(Path(__file__).resolve().parents[3])
        names = {"PYTHONPATH": package, "PYTHONHASHSEED": str(hash_seed), "HOME": self.folder}
        self.process = subprocess.Popen(  # noqa: S603  our own interpreter
            [sys.executable, "-P", "-m", "raft_lab.grading.sandbox.worker", str(there.fileno()), str(hash_seed)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            cwd=self.folder,
            env={**names, "LANG": "C.UTF-8", "OPENBLAS_NUM_THREADS": "1"},
            pass_fds=(there.fileno(),),
            start_new_session=True,
        )
        there.close()
        if self.control.recv(16) != b"ready":
            self.close()
            raise MachineFault("the process in which answers run did not start; is memory short?")

    def begin(self) -> socket.socket:
        """Fork a child, and return a connection to it."""
        here, there = socket.socketpair()
        if sys.platform != "win32":  # which the constructor refuses; mypy wants to read it here, too
            socket.send_fds(self.control, [b"begin"], [there.fileno()])
        there.close()
        return here

    def end(self, hung_up: bool = False) -> str:
        """Kill the child. Return how it had ended before: "alive", "exit 0", "SIGKILL", or "" if that is unknown."""
        try:
            self.control.send(b"hung up" if hung_up else b"end")
            said = self.control.recv(16).decode()
        except OSError:
            said = ""
        if not said:  # the fork server itself has ended
            self.close()
        return said

    def close(self) -> None:
        """End the process and delete its folder."""
        self.control.close()
        try:
            self.process.wait(5)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)


_idle: dict[tuple[int, int], list[ForkServer]] = {}  # those without a child, by their parent's process id and hash seed


def take(hash_seed: int) -> ForkServer:
    """Return an idle fork server, or start one."""
    idle = _idle.get((os.getpid(), hash_seed), [])
    with contextlib.suppress(IndexError):  # other threads take from the same list
        while (server := idle.pop()).process.poll() is not None:
            server.close()
        return server
    return ForkServer(hash_seed)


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
