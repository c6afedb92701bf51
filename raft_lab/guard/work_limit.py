"""Limit the work that a handler does in one step, so that an endless loop raises an error and cannot hang the notebook.

The limit counts loop rounds and function calls in code that does not belong to this package, to Python or to an
installed library. The verdict therefore does not depend on the machine or its load. An endless loop inside the
interpreter or a library, such as `sum(itertools.repeat(1))`, cannot be counted.

`sys.monitoring` reports jumps and calls as they happen, and leaves out those of libraries. The reports end when no
handler runs.
"""

import atexit
import contextlib
import functools
import os
import sys
import sysconfig
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from types import CodeType
from typing import Any
from weakref import WeakValueDictionary

import raft_lab
from raft_lab.base.authorship import home
from raft_lab.base.errors import FailureKind, HandlerError, RaftLabError
from raft_lab.guard.cells import line_in_the_editor
from raft_lab.guard.debuggers import call_past_the_debugger

MAX_WORK = 100_000  # loop rounds and calls that a handler may use in one step; a correct one needs a few dozen
LONG_LOG = 100  # entries
FACTOR_FOR_LONG_LOGS = 5  # so that a handler may compare each entry with every other in the checks' longest logs
_WHY_STOPPED = {
    FailureKind.STEP_LIMIT: "after {:,} loop iterations and calls in one step. Which loop never ends?",
    FailureKind.ENDLESS: "because it calls itself again and again. Which call never returns?",
}
_DEPTH_CHECKED_EVERY = 50  # loop rounds and calls
_RECURSION_MARGIN = 100
"""A handler is stopped this many calls before the recursion limit. Otherwise, one that catches RecursionError and
calls itself again would need hours to use up its budget."""
_GENERATED = "<string>"  # the file of the methods that `dataclass` generates, but also of `exec` and `python -c`
_UNCOUNTED_PATHS = (
    *(sysconfig.get_path(name) for name in ("stdlib", "platstdlib")),
    str(Path(contextlib.__file__).parent),  # in Pyodide, the standard library is a zip file in another place
    *raft_lab.__path__,
    "<frozen ",
    _GENERATED,
)


class _Exhausted(BaseException):
    """Stops a handler that has used up its budget. `except Exception` does not catch it."""


class _Budget(threading.local):
    """The work that the handler running in this thread may still do.

    Attributes:
        left: the remaining loop rounds and calls. It is negative once the handler must stop, and None while none runs.
        spent: the work of all handlers of this thread so far.
        stopped_in: the code that used up the budget.
        stopped_at: the offsets in that code of the call, or of both ends of the jump.
        why: what the code did too often.
        started: inside `noting_calls`, the code that handlers have begun, by its `id`.
    """

    left: int | None = None
    spent = 0
    stopped_in: CodeType
    stopped_at: tuple[int, ...]
    why: FailureKind
    started: dict[int, CodeType] | None = None

    def charge(self, code: CodeType, offsets: tuple[int, ...]) -> bool:
        """Count one loop round or call in `code`. Return whether the budget is used up."""
        if self.left is None:
            return False
        if self.left < 0:  # the handler goes on after it was stopped; keep the place where that happened
            return True
        self.left -= 1
        if self.left < 0:
            self._stop(code, offsets, FailureKind.STEP_LIMIT)
            return True
        if self.left % _DEPTH_CHECKED_EVERY == 0 and _is_near_recursion_limit():
            self._stop(code, offsets, FailureKind.ENDLESS)
            return True
        return False

    def _stop(self, code: CodeType, offsets: tuple[int, ...], why: FailureKind) -> None:
        self.left = -1
        self.stopped_in = code
        self.stopped_at = offsets
        self.why = why

    def stopped_line(self) -> int | None:
        """Return the line in which the handler was stopped. Pythons differ in which end of a jump is a loop's head."""
        spans = self.stopped_in.co_lines()
        lines = (line for start, end, line in spans if any(start <= offset < end for offset in self.stopped_at))
        return min(filter(None, lines), default=None)


def _is_near_recursion_limit() -> bool:
    try:
        sys._getframe(sys.getrecursionlimit() - _RECURSION_MARGIN)
    except ValueError:  # the stack is not that deep
        return False
    return True


_budget = _Budget()


def work_done() -> int:
    """Return how much work this thread has counted so far."""
    return _budget.spent


@contextlib.contextmanager
def noting_calls(started: dict[int, CodeType]) -> Iterator[None]:
    """Fill a dictionary with the student's code that begins in this block while its work is limited, by its `id`."""
    earlier, _budget.started = _budget.started, started
    try:
        yield
    finally:
        _budget.started = earlier


def limited(definition: Any, where: str, call: Callable[..., Any], *arguments: Any, entries: int = 0) -> Any:
    """Call a student's function or method within the budget, and return its result.

    Args:
        definition: the student's class or function.
        where: the server and the event, for the error message.
        call: what to call.
        *arguments: its arguments.
        entries: the length of the log that it works on. A longer log adds to the budget.

    Raises:
        HandlerError: the call used up the budget.
        RaftLabError: other tools have taken all IDs of `sys.monitoring`, so nothing could stop the call.
    """
    count_package_of(definition)
    outer_budget = _budget.left  # calls can be nested
    allowed = MAX_WORK * (FACTOR_FOR_LONG_LOGS if entries > LONG_LOG else 1)
    _budget.left = allowed
    try:
        with contextlib.suppress(_Exhausted):
            result = _counted(call, *arguments)
        if _budget.left >= 0:  # ask the budget, because a handler can catch `_Exhausted` with a bare `except`
            return result
    finally:
        _budget.spent += allowed - max(_budget.left, 0)
        _budget.left = outer_budget
    name = getattr(definition, "__name__", type(definition).__name__)
    number, text = line_in_the_editor(_budget.stopped_in, _budget.stopped_line() or 0)
    code = f" at `{text}`" if text else ""
    raise HandlerError(
        f"{name} takes too long: {_budget.stopped_in.co_name} on {where} "
        f"was stopped in line {number}{code}, {_WHY_STOPPED[_budget.why].format(allowed)}",
        kind=_budget.why,
    )


_installed: set[str] = set()  # the folders of installed packages that contain handlers


def count_package_of(definition: Any) -> None:
    """If a class or function with handlers comes from an installed package, treat that package as a student's code."""
    _count_package(home(definition).partition(".")[0])


@functools.lru_cache(maxsize=1024)
def _count_package(package: str) -> None:
    """Count the code of an installed package, because it defines handlers itself."""
    file = str(getattr(sys.modules.get(package), "__file__", None) or "")
    if "-packages" in file and str(Path(file).parent) not in _installed:
        _installed.add(str(Path(file).parent))
        is_students_file.cache_clear()
        sys.monitoring.restart_events()  # `_on_start` may have turned off the reports for this package


@functools.lru_cache(maxsize=8192)
def is_students_file(file: str) -> bool:
    """Return whether a file belongs to no library, so that the work of its code is counted."""
    if "-packages" in file:
        return str(Path(file).parent) in _installed
    return not file.startswith(_UNCOUNTED_PATHS)


_events = sys.monitoring.events
_TOOL_IDS = (4, 3, 5, 2, 1, 0)  # those that are meant for optimizers, profilers, coverage and debuggers come last

_IDLE_REPORTS = 500
"""Monitoring stops after this many calls and loop rounds in a row outside handlers. They take about as long
as Python needs to prepare a step's code for monitoring again. So it does not stop after every step."""


class _Monitor:
    """Has Python report calls and loop rounds, but only while handlers run. Reports slow down a user's code.

    Attributes:
        tool: our ID in `sys.monitoring`, or None before the first handler.
        running: how many handlers are running now, in all threads.
        idle_reports: how many reports have come from outside handlers since the last one began.
        watched: the functions whose loop rounds are reported.
        lock: keeps one thread from stopping the reports while another begins a handler.
    """

    def __init__(self) -> None:
        self.tool: int | None = None
        self.running = 0
        self.idle_reports = 0
        self.watched: WeakValueDictionary[int, CodeType] = WeakValueDictionary()  # equal code may exist twice
        self.lock = threading.RLock()

    def has_tool(self) -> bool:
        """Return whether we have an ID. Another tool can take it away at any time."""
        return self.tool is not None and sys.monitoring.get_tool(self.tool) == __name__

    def begin_handler(self) -> None:
        with self.lock:
            self.idle_reports = 0
            if self.tool is None or not self.has_tool():
                self.tool = _new_tool()
            if not sys.monitoring.get_events(self.tool):
                sys.monitoring.set_events(self.tool, _events.PY_START | _events.PY_RESUME)
            self.running += 1

    def end_handler(self) -> None:
        with self.lock:
            self.running -= 1

    def watch_loops(self, code: CodeType) -> None:
        if self.tool is not None and not sys.monitoring.get_local_events(self.tool, code):
            self.watched[id(code)] = code
            sys.monitoring.set_local_events(self.tool, code, _events.JUMP)

    def stop(self) -> None:
        with self.lock:
            self.idle_reports = 0
            if self.running or self.tool is None or not self.has_tool():
                return
            sys.monitoring.set_events(self.tool, 0)
            while self.watched:
                _, code = self.watched.popitem()
                sys.monitoring.set_local_events(self.tool, code, 0)

    def renew_lock(self) -> None:
        """A thread that had the lock during a fork does not exist in the child."""
        self.lock = threading.RLock()


_monitor = _Monitor()
atexit.register(_monitor.stop)
if hasattr(os, "register_at_fork"):  # Windows and browsers cannot fork
    os.register_at_fork(after_in_child=_monitor.renew_lock)


def _charge(code: CodeType, *offsets: int) -> None:
    if _budget.left is None:  # no handler runs in this thread
        _monitor.idle_reports += 1
        if _monitor.idle_reports >= _IDLE_REPORTS:
            _monitor.stop()
    elif _budget.charge(code, offsets):
        raise _Exhausted


def _on_jump(code: CodeType, offset: int, destination: int) -> None:
    if destination <= offset:  # a jump backwards begins a loop round
        _charge(code, offset, destination)


def _on_start(code: CodeType, offset: int) -> Any:
    """Count a call of a student's function or a generator's next turn, and have its jumps reported from now on."""
    if not _is_counted(code):
        return sys.monitoring.DISABLE
    if _budget.left is not None:
        _monitor.watch_loops(code)
        if (started := _budget.started) is not None:
            started[id(code)] = code
    _charge(code, offset)
    return None


def _is_counted(code: CodeType) -> bool:
    if code.co_filename == _GENERATED:
        return not code.co_name.startswith("__")
    return is_students_file(code.co_filename)


def _probe(reports: list[bool]) -> list[bool]:
    """Return the list. If Python reports that, `_on_probe` adds an item to it."""
    return reports


def _on_probe(_code: CodeType, _offset: int, reports: list[bool]) -> None:
    reports.append(True)


def _new_tool() -> int:
    """Take a free ID in `sys.monitoring`, and return it."""
    number = next((number for number in _TOOL_IDS if sys.monitoring.get_tool(number) is None), None)
    if number is None:
        others = ", ".join(str(sys.monitoring.get_tool(number)) for number in sorted(_TOOL_IDS))
        raise RaftLabError(
            f"the lab needs an ID of sys.monitoring to stop endless loops, but all are taken by {others}. "
            "Turn one of these tools off"
        )
    sys.monitoring.use_tool_id(number, __name__)
    sys.monitoring.register_callback(number, _events.JUMP, _on_jump)
    sys.monitoring.register_callback(number, _events.PY_START, _on_start)
    sys.monitoring.register_callback(number, _events.PY_RESUME, _on_start)
    sys.monitoring.register_callback(number, _events.PY_RETURN, _on_probe)
    sys.monitoring.set_local_events(number, _probe.__code__, _events.PY_RETURN)
    return number


def _counted(call: Callable[..., Any], *arguments: Any) -> Any:
    """Make a call, and count its work."""
    _monitor.begin_handler()
    try:
        if _probe([]):
            return call(*arguments)
        return call_past_the_debugger(call, *arguments)
    finally:
        _monitor.end_handler()
