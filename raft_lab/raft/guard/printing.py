"""Shorten what an answer prints and logs while it is checked: a check may call it thousands of times."""

import contextlib
import io
import logging
import sys
import threading
from collections.abc import Iterator
from typing import Any, TextIO

from raft_lab.raft.guard.work_limit import is_students_file

SHOWN = 10  # the number of lines, and of log records, that are shown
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


@contextlib.contextmanager
def prints_little() -> Iterator[None]:
    """Show only the first lines that a check prints or logs.

    Do so only in the main thread, since all threads share one output.
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    with _few_log_records(), _first_lines_of("stdout"), _first_lines_of("stderr"):
        yield


@contextlib.contextmanager
def _first_lines_of(name: str) -> Iterator[None]:
    """Shorten `sys.stdout` or `sys.stderr`."""
    whole = getattr(sys, name)
    shortened = FirstLines(whole)
    setattr(sys, name, shortened)
    try:
        yield
    finally:
        setattr(sys, name, whole)
        # The first call of `logging.debug` sets up a handler, which must not keep the shortened stream.
        for handler in logging.root.handlers:
            if isinstance(handler, logging.StreamHandler) and handler.stream is shortened:
                handler.setStream(whole)


@contextlib.contextmanager
def _few_log_records() -> Iterator[None]:
    """Turn logging off after the answer's first records. Its handlers keep their own streams and files."""
    make_record = logging.getLogRecordFactory()
    disabled_before = logging.root.manager.disable
    out = sys.stderr
    count = 0

    def counted(*arguments: Any, **options: Any) -> logging.LogRecord:
        nonlocal count
        record = make_record(*arguments, **options)
        if is_students_file(record.pathname):  # the kernel logs, too, whenever a lab sends it a message
            count += 1
        if count == SHOWN:
            logging.disable()
        return record

    logging.setLogRecordFactory(counted)
    try:
        yield
    finally:
        logging.setLogRecordFactory(make_record)
        logging.disable(disabled_before)
        if count >= SHOWN and out is not None:
            out.write(f"Only the first {SHOWN} log records were written. A check calls your code thousands of times.\n")
