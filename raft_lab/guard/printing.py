"""Shorten what a student's code prints: a check or a cluster may call it thousands of times."""

import contextlib
import io
import logging
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from typing import Any, TextIO

from raft_lab.guard.work_limit import is_students_file

SHOWN = 10  # the number of lines that are shown
AND_SO_ON = "… and so on. A check calls your code thousands of times.\n"
SHOWN_OF_STEPS = 20  # lines of a page, or of any class in a search
REST_OF_STEPS = "… Your later prints are left out. To see each one, step through a Cluster by hand.\n"
PAUSE_S = 3  # after this long without a step, the count starts again
_LONGEST_LINE = 2_000  # characters. Without this, `print(…, end=" ")` would never reach the limit.


class FirstLines(io.TextIOBase):
    """A stream that passes the first `shown` lines on to `out`. If more follow, it writes the `notice` once."""

    def __init__(self, out: TextIO, shown: int = SHOWN, notice: str = AND_SO_ON) -> None:
        self._out = out
        self._lines_left = shown
        self._notice = notice
        self._column = 0

    def write(self, text: str) -> int:
        for line in text.splitlines(keepends=True):
            if self._column >= _LONGEST_LINE and line != "\n":
                self._pass_on("\n")
            self._pass_on(line)
        return len(text)

    def _pass_on(self, line: str) -> None:
        if self._lines_left > 0:
            self._out.write(line)
            self._column += len(line)
            if line.endswith("\n"):
                self._lines_left -= 1
                self._column = 0
        elif self._notice:
            self._out.write(self._notice)
            self._notice = ""


class _ThisThread(threading.local):
    """What the student's code has printed in one thread.

    Attributes:
        is_diverted: whether `printing_to` takes all of it.
        is_searching: whether `fuzz` or `explore` is running.
        outputs: by the `id` of a stream, the part of it that steps may use.
        cell: the number of the notebook's cell in which the last limited step was taken.
        last_step_s: when that step ended.
    """

    def __init__(self) -> None:
        self.is_diverted = False
        self.is_searching = False
        self.outputs: dict[int, FirstLines] = {}
        self.cell = 0
        self.last_step_s = 0.0


_this_thread = _ThisThread()


# In a check


class _Diverted:
    """Stands in for `sys.stdout` or `sys.stderr`. An answer may keep it, so its `target` is reset at the end."""

    def __init__(self, usual: TextIO, target: io.TextIOBase | TextIO) -> None:
        self.usual = usual
        self.target = target

    def write(self, text: str) -> int:
        if not isinstance(text, str):
            raise TypeError(f"write() argument must be str, not {type(text).__name__}")
        is_from_answer = threading.current_thread() is threading.main_thread()  # and not from a served cluster
        return (self.target if is_from_answer else self.usual).write(text)

    def flush(self) -> None:
        self.target.flush()

    def __getattr__(self, name: str) -> Any:
        return getattr(self.usual, name)


@contextlib.contextmanager
def printing_to(stream: io.TextIOBase) -> Iterator[None]:
    """Send everything that is printed, and the messages that a student's code logs, only to a stream.

    Do so only in the main thread, since all threads share one output. Meanwhile, `breakpoint()` does nothing, because
    nobody would see the debugger's prompt.
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    out, errors = _Diverted(sys.stdout, stream), _Diverted(sys.stderr, stream)
    call_handlers = logging.Logger.callHandlers

    def divert(logger: logging.Logger, record: logging.LogRecord) -> None:
        if not is_students_file(record.pathname):  # the kernel logs, too
            call_handlers(logger, record)
            return
        with contextlib.suppress(TypeError, ValueError):  # as in logging, a wrong format stops no program
            stream.write(f"{record.getMessage()}\n")

    usual_hook, sys.breakpointhook = sys.breakpointhook, skip_breakpoint
    sys.stdout, sys.stderr = out, errors
    logging.Logger.callHandlers = divert  # type: ignore[method-assign, assignment]
    was_diverted, _this_thread.is_diverted = _this_thread.is_diverted, True
    try:
        yield
    finally:
        _this_thread.is_diverted = was_diverted
        sys.breakpointhook = usual_hook
        logging.Logger.callHandlers = call_handlers  # type: ignore[method-assign]
        sys.stdout, sys.stderr = out.target, errors.target = out.usual, errors.usual


def skip_breakpoint(*_: object, **__: object) -> None:
    """Do nothing. As `sys.breakpointhook`, this lets an answer go on at a `breakpoint()`."""


def silence() -> contextlib.AbstractContextManager[None]:
    """Hide what an answer prints and logs."""
    return printing_to(FirstLines(io.StringIO()))


# In a page's step, and in the steps of a search


@contextlib.contextmanager
def searching() -> Iterator[None]:
    """Let all classes print only a few lines, because this thread is about to take thousands of steps."""
    was_searching, _this_thread.is_searching = _this_thread.is_searching, True
    try:
        yield
    finally:
        _this_thread.is_searching = was_searching


def is_searching() -> bool:
    """Return whether this thread is inside `searching`."""
    return _this_thread.is_searching


class _Limited:
    """Stands in for `sys.stdout` or `sys.stderr`, for the threads that are inside `few_prints` or `copying_prints`."""

    def __init__(self, usual: TextIO) -> None:
        self.usual = usual

    def write(self, text: str) -> int:
        copy_to = _copying_threads.get(threading.get_ident())
        if copy_to and isinstance(text, str) and (self is sys.stdout or self is sys.stderr):
            copy_to(text)
        if threading.get_ident() not in _threads_in_a_step or not isinstance(text, str):
            return self.usual.write(text)
        stream: Any = self.usual
        while isinstance(stream, _Diverted | _Limited):  # a check in the main thread does not renew this one's limit
            stream = stream.usual
        if id(stream) not in _this_thread.outputs:
            _this_thread.outputs[id(stream)] = FirstLines(stream, SHOWN_OF_STEPS, REST_OF_STEPS)
        return _this_thread.outputs[id(stream)].write(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.usual, name)


_threads_in_a_step: set[int] = set()
_copying_threads: dict[int, Callable[[str], None]] = {}
_stand_ins: deque[_Limited] = deque(maxlen=16)
"""The latest stand-ins. Older Pythons crash if a stream is freed while another thread's `print` still uses it."""


@contextlib.contextmanager
def few_prints() -> Iterator[None]:
    """Limit what a step prints. All steps of a thread share the limit, until a new cell or a pause."""
    if _this_thread.is_diverted:
        yield
        return
    cell = _running_cell()
    if cell != _this_thread.cell or time.monotonic() - _this_thread.last_step_s >= PAUSE_S:
        _this_thread.cell = cell
        _this_thread.outputs.clear()
    try:
        _threads_in_a_step.add(threading.get_ident())
        _limit_streams()
        yield
    finally:
        _threads_in_a_step.discard(threading.get_ident())
        _restore_streams()
        _this_thread.last_step_s = time.monotonic()


@contextlib.contextmanager
def copying_prints(copy_to: Callable[[str], None]) -> Iterator[None]:
    """Call a function with each text that this thread prints. The text still appears as usual."""
    thread = threading.get_ident()
    earlier = _copying_threads.get(thread)
    try:
        _copying_threads[thread] = copy_to
        _limit_streams()
        yield
    finally:
        if earlier:
            _copying_threads[thread] = earlier
        else:
            _copying_threads.pop(thread, None)
        _restore_streams()


def _running_cell() -> int:
    """Return the number of the notebook's cell that this thread runs, or 0."""
    if threading.current_thread() is not threading.main_thread() or "IPython" not in sys.modules:
        return 0
    return getattr(sys.modules["IPython"].get_ipython(), "execution_count", 0)


def _limit_streams() -> None:
    streams = vars(sys)
    for name in ("stdout", "stderr"):
        usual = streams[name]
        if usual is not None and not isinstance(usual, _Limited):
            stand_in = _stand_in_for(usual)
            if streams[name] is usual:  # another thread may have redirected it meanwhile
                streams[name] = stand_in


def _stand_in_for(usual: TextIO) -> _Limited:
    for known in tuple(_stand_ins):
        if known.usual is usual:
            return known
    stand_in = _Limited(usual)
    _stand_ins.appendleft(stand_in)
    return stand_in


def _restore_streams() -> None:
    streams = vars(sys)
    for name in ("stdout", "stderr"):
        stream = streams[name]
        if isinstance(stream, _Limited) and not (_threads_in_a_step or _copying_threads) and streams[name] is stream:
            streams[name] = stream.usual
