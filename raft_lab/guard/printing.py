"""Keep back what an answer prints and logs while it is checked: a check may call it thousands of times."""

import contextlib
import io
import logging
import sys
import threading
from collections.abc import Iterator
from typing import Any, TextIO

from raft_lab.guard.work_limit import is_students_file

SHOWN = 10  # the number of lines that are shown
AND_SO_ON = "… and so on. A check calls your code thousands of times.\n"


class FirstLines(io.TextIOBase):
    """A stream that passes the first `shown` lines on to `out`, and then says that there are more."""

    def __init__(self, out: TextIO, shown: int = SHOWN) -> None:
        self._out = out
        self._lines_left = shown

    def write(self, text: str) -> int:
        for line in text.splitlines(keepends=True):
            if self._lines_left <= 0:
                break
            self._out.write(line)
            if line.endswith("\n"):
                self._lines_left -= 1
            if self._lines_left == 0:
                self._out.write(AND_SO_ON)
        return len(text)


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
    try:
        yield
    finally:
        sys.breakpointhook = usual_hook
        logging.Logger.callHandlers = call_handlers  # type: ignore[method-assign]
        sys.stdout, sys.stderr = out.target, errors.target = out.usual, errors.usual


def skip_breakpoint(*_: object, **__: object) -> None:
    """Do nothing. As `sys.breakpointhook`, this lets an answer go on at a `breakpoint()`."""


class _MutedInThread(_Diverted):
    """Stands in for `sys.stdout`, and drops what one thread prints."""

    def __init__(self, usual: TextIO, thread: threading.Thread) -> None:
        super().__init__(usual, usual)
        self._thread = thread

    def write(self, text: str) -> int:
        return len(text) if threading.current_thread() is self._thread else super().write(text)


@contextlib.contextmanager
def silenced_in(thread: threading.Thread) -> Iterator[None]:
    """Hide what another thread prints, such as the one that runs a student's servers in real time."""
    sys.stdout = muted = _MutedInThread(sys.stdout, thread)
    try:
        yield
    finally:
        if sys.stdout is muted:
            sys.stdout = muted.usual


def silence() -> contextlib.AbstractContextManager[None]:
    """Hide what an answer prints and logs."""
    return printing_to(FirstLines(io.StringIO()))
