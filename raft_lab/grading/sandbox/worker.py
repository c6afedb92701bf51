"""The fork server: it loads everything once, and forks a child for each answer.

It never runs students' code itself. On "begin" it forks a child, which gives up its rights (`confinement.py`) and runs
the answer (`answer_process.py`). When the grader asks, it ends the child and reports how it had ended.
"""

import ast
import contextlib
import gc
import importlib
import os
import pkgutil
import signal
import socket
import sys
import time

from raft_lab.compare.situations.small import KINDS, small_situations
from raft_lab.grading.sandbox import confinement
from raft_lab.grading.sandbox.answer_process import AnswerProcess
from raft_lab.kv.protocol.errors import MissingLibrary

assert sys.platform != "win32"  # tells mypy that signals and `fork` exist

_TOOLS = {"antigravity", "idlelib", "turtledemo", "lib2to3", "distutils", "f2py", "test", "tests", "conftest", "setup"}
"""Programs and tests that come with the libraries. They are slow to import, or do something when they are imported."""


def serve(control: socket.socket, judges: bool) -> None:
    """Fork and end children on request, until the grader hangs up. Unless it `judges`, they only repeat steps."""
    _load_everything(judges)
    control.send(b"ready")
    child = 0
    while True:
        said, descriptors, *_ = socket.recv_fds(control, 16, 1)
        if child:
            control.send(_end(child, patience_s=2.0 if said == b"hung up" else 0.0).encode())
            child = 0
        if not said:
            return
        if said == b"begin":
            child = os.fork()
            if not child:
                _be_a_child(control, descriptors[0])
            os.close(descriptors[0])


_FOR_ANSWERS = ("base", "raft", "sim", "histories", "search", "compare", "check", "kv", "kube", "course")
"""Our folders from which answers may import."""


def _load_everything(judges: bool) -> None:
    for name in (*sorted(sys.stdlib_module_names), "numpy", "pandas"):
        _import_all(name)  # for answers, since nothing else can be loaded once they are confined
    ast.unparse(ast.Module([], []))  # loads another module in Python 3.14
    for package in (f"raft_lab.{room}" for room in _FOR_ANSWERS):
        for module in pkgutil.walk_packages(importlib.import_module(package).__path__, f"{package}."):
            with contextlib.suppress(ImportError, MissingLibrary):  # it is for another system, or needs an extra
                importlib.import_module(module.name)

    for kind in KINDS if judges else ():
        small_situations(kind)  # the purity check runs answers in these
    gc.collect()
    gc.freeze()
    gc.set_threshold(100_000, 50, 50)


def _import_all(name: str) -> None:
    """Import a module with all its public submodules. Libraries import many of them only when they are first used."""
    last = name.rpartition(".")[2]
    if not last.startswith("_") and last not in _TOOLS:
        with contextlib.suppress(Exception):  # it is for another system, or needs a display or another library
            for inner in pkgutil.iter_modules(getattr(importlib.import_module(name), "__path__", ()), f"{name}."):
                _import_all(inner.name)


def _end(child: int, patience_s: float) -> str:
    """Kill the child and everything that it started, and return how it had ended, or "alive".

    A child that hung up may need a moment to end by itself, so wait for it at most `patience_s`.
    """
    until = time.monotonic() + patience_s
    while not (ended := os.waitpid(child, os.WNOHANG))[0] and time.monotonic() < until:
        time.sleep(0.005)
    done, status = ended
    for kill in (os.killpg, os.kill):
        with contextlib.suppress(ProcessLookupError, PermissionError):
            kill(child, signal.SIGKILL)
    if not done:
        os.waitpid(child, 0)
        return "alive"
    if not os.WIFSIGNALED(status):
        return f"exit {os.WEXITSTATUS(status)}"
    return next((one.name for one in signal.Signals if one == os.WTERMSIG(status)), "another signal")


def _be_a_child(control: socket.socket, descriptor: int) -> None:
    status = 70
    try:
        os.setsid()
        control.close()
        AnswerProcess(socket.socket(fileno=descriptor), confinement.confine(descriptor)).serve()
        status = 0
    except (EOFError, OSError):
        status = 0  # the grader hung up
    finally:
        os._exit(status)


if __name__ == "__main__":
    from raft_lab.grading.sandbox import worker

    try:
        worker.serve(socket.socket(fileno=int(sys.argv[1])), sys.argv[2] == "1")
    finally:
        with contextlib.suppress(OSError):
            os.rmdir(os.getcwd())  # noqa: PTH106, PTH109  its own folder, in case the grader was killed
        os._exit(0)  # skip the interpreter's shutdown, which takes long after loading so much
