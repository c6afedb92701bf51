"""Limit the work that a handler does in one step, so that an endless loop raises an error and cannot hang the notebook.

The limit counts loop rounds and function calls in code that does not belong to this package, to Python or to an
installed library. The verdict therefore does not depend on the machine or its load. An endless loop inside the
interpreter or a library, such as `sum(itertools.repeat(1))`, cannot be counted.

Jumps and calls are counted as they happen. Python 3.12 and later report them, and can leave out those of libraries. On
Python 3.11, we trace calls, and every instruction of functions that have a loop.
"""

import atexit
import contextlib
import ctypes
import dis
import functools
import sys
import sysconfig
import threading
from collections.abc import Callable
from pathlib import Path
from types import CodeType, FrameType
from typing import Any

import raft_lab
from raft_lab.base.authorship import home
from raft_lab.base.errors import HandlerError

MOST_WORK = 100_000  # loop rounds and calls that a handler may use in one step; a correct one needs a few dozen
_DEPTH_CHECKED_EVERY = 50
_NEARLY = 100
"""A handler is stopped this many calls before the recursion limit. Otherwise, one that catches RecursionError and
calls itself again would need hours to use up its budget."""
_OURS = (
    *(sysconfig.get_path(name) for name in ("stdlib", "platstdlib")),
    str(Path(contextlib.__file__).parent),  # in Pyodide, the standard library is a zip file in another place
    *raft_lab.__path__,
    "<frozen ",
    "<string>",  # methods that `dataclass` generated
)


class _Exhausted(BaseException):
    """Stops a handler that has used up its budget. `except Exception` does not catch it."""


class _Budget(threading.local):
    """The work that the handler running in this thread may still do."""

    left: int | None = None  # the remaining loop rounds and calls; None while no handler runs
    stopped_in: CodeType  # the code that used up the budget
    stopped_at: int  # the offset in that code
    why: str  # what the code did too often
    spent = 0  # the work of all handlers of this thread so far

    def charge(self, code: CodeType, offset: int) -> bool:
        """Count one loop round or call at an offset in `code`. Return whether the budget is used up."""
        if self.left is None:
            return False
        self.left -= 1
        if self.left >= 0 and self.left % _DEPTH_CHECKED_EVERY == 0:
            frame: FrameType | None = sys._getframe()
            above = sys.getrecursionlimit() - _NEARLY
            while frame is not None and above:
                frame, above = frame.f_back, above - 1
            if frame is not None:
                self.stopped_in, self.stopped_at, self.left = code, offset, -1
                self.why = "because it calls itself again and again. Which call never returns?"
        elif self.left == -1:
            self.stopped_in, self.stopped_at = code, offset
            self.why = f"after {MOST_WORK:,} loop iterations and calls in one step. Which loop never ends?"
        return self.left < 0


_budget = _Budget()


def work_done() -> int:
    """Return how much work this thread has counted so far."""
    return _budget.spent


def limited(definition: Any, where: str, call: Callable[..., Any], *arguments: Any) -> Any:
    """Call a student's function or method within the budget. `where` names the server and event in error messages."""
    _count_package(home(definition).partition(".")[0])
    around = _budget.left
    _budget.left = MOST_WORK
    try:
        with contextlib.suppress(_Exhausted):
            given = _counted(call, *arguments)
        if _budget.left >= 0:
            return given
    finally:
        _budget.spent += min(MOST_WORK, MOST_WORK - _budget.left)
        _budget.left = around
    code, offset = _budget.stopped_in, _budget.stopped_at
    line = next((line for start, end, line in code.co_lines() if start <= offset < end), None)
    who = getattr(definition, "__name__", type(definition).__name__)
    raise HandlerError(f"{who} takes too long: {code.co_name} on {where} was stopped in line {line}, {_budget.why}")


_installed: set[str] = set()  # the folders of installed packages that contain handlers


@functools.lru_cache(maxsize=1024)
def _count_package(package: str) -> None:
    """Count the code of an installed package, because it defines handlers itself."""
    file = str(getattr(sys.modules.get(package), "__file__", None) or "")
    if "-packages" in file and str(Path(file).parent) not in _installed:
        _installed.add(str(Path(file).parent))
        is_students_file.cache_clear()
        if sys.version_info >= (3, 12):
            sys.monitoring.restart_events()


@functools.lru_cache(maxsize=8192)
def is_students_file(file: str) -> bool:
    """Return whether a file belongs to no library, so that the work of its code is counted."""
    if "-packages" in file:
        return str(Path(file).parent) in _installed
    return not file.startswith(_OURS)


if sys.version_info >= (3, 12):
    _events = sys.monitoring.events

    def _charge(code: CodeType, offset: int) -> None:
        if _budget.charge(code, offset):
            raise _Exhausted

    def _on_jump(code: CodeType, offset: int, destination: int) -> None:
        if destination <= offset:
            _charge(code, offset)

    def _on_start(code: CodeType, offset: int) -> Any:
        if not is_students_file(code.co_filename):
            return sys.monitoring.DISABLE
        if _budget.left is not None:
            tool = _tool()
            if tool is not None and not sys.monitoring.get_local_events(tool, code):
                sys.monitoring.set_local_events(tool, code, _events.JUMP | _events.PY_RESUME)
            _charge(code, offset)
        return None

    @functools.cache
    def _tool() -> int | None:
        """Start monitoring. Return our tool ID in `sys.monitoring`, or None if other tools have taken all IDs."""
        number = next((number for number in (4, 3) if sys.monitoring.get_tool(number) is None), None)
        if number is not None:
            sys.monitoring.use_tool_id(number, __name__)
            sys.monitoring.register_callback(number, _events.JUMP, _on_jump)
            sys.monitoring.register_callback(number, _events.PY_START, _on_start)
            sys.monitoring.register_callback(number, _events.PY_RESUME, _charge)
            sys.monitoring.set_events(number, _events.PY_START)
            atexit.register(sys.monitoring.set_events, number, 0)
        return number

    def _counted(call: Callable[..., Any], *arguments: Any) -> Any:
        _tool()
        return call(*arguments)

else:
    _BACKWARD = frozenset(number for name, number in dis.opmap.items() if "JUMP_BACKWARD" in name)
    _raise_soon = ctypes.pythonapi.PyThreadState_SetAsyncExc
    _raise_soon.argtypes = (ctypes.c_ulong, ctypes.py_object)
    """Raises an exception in a thread at its next jump or call. An exception of a trace function would end the tracing,
    and a handler that catches everything could go on for ever. The trace functions below call this through `map` and
    unpack the result, because after a direct call the exception would be raised in the trace function itself."""

    @functools.lru_cache(maxsize=4096)
    def _has_loop(code: CodeType) -> bool:
        return any(step.opcode in _BACKWARD for step in dis.get_instructions(code))

    def _on_instruction(frame: FrameType, kind: str, _: Any) -> Any:
        is_jump = kind == "opcode" and frame.f_code.co_code[frame.f_lasti] in _BACKWARD
        if is_jump and _budget.charge(frame.f_code, frame.f_lasti):
            [_] = map(_raise_soon, (threading.get_ident(),), (_Exhausted,))
        return _on_instruction

    def _on_call(frame: FrameType, *_: Any) -> Any:
        code = frame.f_code
        if not is_students_file(code.co_filename):
            return None
        local = None
        if _has_loop(code):
            frame.f_trace_lines, frame.f_trace_opcodes = False, True
            local = _on_instruction
        if _budget.charge(code, frame.f_lasti):
            [_] = map(_raise_soon, (threading.get_ident(),), (_Exhausted,))
        return local

    def _counted(call: Callable[..., Any], *arguments: Any) -> Any:
        if sys.gettrace() is not None:  # a debugger, a coverage tool or an outer call of ours is tracing
            return call(*arguments)
        sys.settrace(_on_call)
        try:
            return call(*arguments)
        finally:
            sys.settrace(None)
