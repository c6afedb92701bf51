"""The fork server: it loads everything once, and forks a child for each answer.

It never runs students' code itself. On request it forks a child, which gives up its rights (`confinement.py`) and runs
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
import traceback

import raft_lab
from raft_lab.check.compare.situations.drawn import sample_runs
from raft_lab.check.compare.situations.small import KINDS, small_situations
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.lesson_exercise import LessonExercise
from raft_lab.course.proxies.protocol import REPLY_LENGTH
from raft_lab.kv.protocol.errors import MissingLibrary
from raft_lab.tools.grading.sandbox import confinement
from raft_lab.tools.grading.sandbox.answer_process import AnswerProcess, predefined_names
from raft_lab.tools.grading.sandbox.fork_server import BEGIN, HUNG_UP, JUDGES, MAX_MESSAGE_BYTES, READY
from raft_lab.tools.grading.sandbox.old_imports import add_old_paths

assert sys.platform != "win32"  # tells mypy that signals and `fork` exist

_FOR_ANSWERS = ("base", "raft", "guard", "sim", "histories", "check", "kv", "kube", "course", "one_page", "tools.lease")
"""Our folders from which answers may import."""
_TOOLS = {"antigravity", "idlelib", "turtledemo", "lib2to3", "distutils", "f2py", "test", "tests", "conftest", "setup"}
"""Programs and tests that come with the libraries. They are slow to import, or do something when they are imported."""


def serve(control: socket.socket, judges: bool) -> None:
    """Fork and end children on request, until the grader hangs up.

    Args:
        control: the connection to the grader.
        judges: whether the children check answers. If not, they only repeat steps, and need less preparation.
    """
    _load_everything(judges)
    control.send(READY)
    child: int | None = None  # the process id of the running child; there is at most one
    while True:
        message, descriptors, *_ = socket.recv_fds(control, MAX_MESSAGE_BYTES, maxfds=1)
        if child is not None:  # the message is END or HUNG_UP, or the grader is gone
            ending = _end(child, patience_s=2.0 if message == HUNG_UP else 0.0)
            control.send(ending.encode())
            child = None
        if not message:  # the grader is gone
            return
        if message == BEGIN:
            child = _fork_child(control, descriptors[0])


def _fork_child(control: socket.socket, descriptor: int) -> int:
    """Start a child that serves the grader on the socket `descriptor`, and return its process id."""
    child = os.fork()
    if child == 0:
        _be_a_child(control, descriptor)
    os.close(descriptor)
    return child


def _load_everything(judges: bool) -> None:
    """Import all that an answer may import, since a confined process cannot load anything."""
    gc.disable()  # nearly all of this stays in use
    for library in (*sorted(sys.stdlib_module_names), "numpy", "pandas"):
        _import_all(library)
    ast.unparse(ast.Module([], []))  # loads another module in Python 3.14
    _import_our_folders()
    for name in dir(raft_lab):  # such as `replay`, which a notebook may import in the same line as `Server`
        getattr(raft_lab, name)
    add_old_paths()
    predefined_names()  # fills a cache
    if judges:
        for kind in KINDS:
            small_situations(kind)  # fills a cache; the purity check runs answers in these situations
        sample_runs()  # and in these, which a child cannot make once it has removed methods from Raft
        for task in GRADED.values():
            if isinstance(task.exercise, LessonExercise):  # or each child would choose the same sample again
                task.exercise._usual_sample()
    # The garbage collector would write to all these objects, and each child would then copy their memory.
    gc.collect()
    gc.freeze()
    gc.set_threshold(100_000, 50, 50)
    gc.enable()


def _import_our_folders() -> None:
    for folder in _FOR_ANSWERS:
        package = importlib.import_module(f"raft_lab.{folder}")
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}."):
            with contextlib.suppress(ImportError, MissingLibrary):  # it is for another system, or needs an extra
                importlib.import_module(module.name)


def _import_all(name: str) -> None:
    """Import a module with all its public submodules. Libraries import many of them only when they are first used."""
    own_name = name.rpartition(".")[2]
    if own_name.startswith("_") or own_name in _TOOLS:
        return
    with contextlib.suppress(Exception):  # it is for another system, or needs a display or another library
        module = importlib.import_module(name)
        for submodule in pkgutil.iter_modules(getattr(module, "__path__", ()), f"{name}."):
            _import_all(submodule.name)


def _end(child: int, patience_s: float) -> str:
    """Kill the child and everything that it started, and return how it had ended, or "alive".

    A child that hung up may need a moment to end by itself, so wait for it at most `patience_s`.
    """
    status = _wait_for(child, patience_s)
    for kill in (os.killpg, os.kill):  # a new child may not yet have a process group of its own
        with contextlib.suppress(ProcessLookupError, PermissionError):
            kill(child, signal.SIGKILL)
    if status is None:
        os.waitpid(child, 0)
        return "alive"
    if not os.WIFSIGNALED(status):
        return f"exit {os.WEXITSTATUS(status)}"
    try:
        return signal.Signals(os.WTERMSIG(status)).name
    except ValueError:
        return "another signal"


def _wait_for(child: int, patience_s: float) -> int | None:
    """Return the status with which the child ends, or None if it still runs after this time."""
    deadline = time.monotonic() + patience_s
    while True:
        has_ended, status = os.waitpid(child, os.WNOHANG)
        if has_ended:
            return status
        if time.monotonic() >= deadline:
            return None
        time.sleep(0.005)


def _prepared(line: socket.socket) -> AnswerProcess:
    """Give up all rights. Then send the error that has prevented that, or an empty one, before any answer can."""
    error = b""
    try:
        return AnswerProcess(line, confinement.confine(keep=line.fileno()))
    except Exception as cause:
        error = repr(cause).encode()  # a traceback would need files
        raise
    finally:
        line.sendall(REPLY_LENGTH.pack(len(error)) + error)


def _be_a_child(control: socket.socket, descriptor: int) -> None:
    """Give up all rights, and serve the grader on the socket `descriptor`. This never returns."""
    status = os.EX_SOFTWARE
    try:
        os.setsid()
        control.close()
        line = socket.socket(fileno=descriptor)
        _prepared(line).serve()
        status = 0
    except (EOFError, OSError):
        status = 0  # the grader hung up
    finally:
        os._exit(status)


if __name__ == "__main__":
    from raft_lab.tools.grading.sandbox import worker  # under its real name, because the answer will replace `__main__`

    try:
        control_descriptor, hash_seed = map(int, sys.argv[1:])
        worker.serve(socket.socket(fileno=control_descriptor), judges=hash_seed == JUDGES)
    except Exception:
        traceback.print_exc()
    finally:
        with contextlib.suppress(OSError):
            os.rmdir(os.getcwd())  # noqa: PTH106, PTH109  its own folder, in case the grader was killed
        os._exit(0)  # skip the interpreter's shutdown, which takes long after loading so much
