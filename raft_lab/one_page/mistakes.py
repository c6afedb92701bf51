"""Explain a mistake in a page, and find the student's line that made it."""

import re
import sys
import tomllib
from collections.abc import Callable, Iterable
from contextlib import redirect_stdout, suppress
from io import StringIO
from pathlib import Path
from types import FrameType
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.guard.explaining import explain, place_in, place_of
from raft_lab.guard.spelling import closest
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft import Log

TEXTS: dict[str, str] = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text(encoding="utf-8"))
_TOO_MANY_FIELDS = re.compile(
    r"(RequestVote|AppendEntries)\w*\.\w+\(\) takes (?P<wanted>\d+) positional arguments but (?P<given>\d+)"
)


class PageMistake(BaseException):
    """A page has done something that the host cannot accept. The page's own `except Exception` does not catch it.

    Attributes:
        key: the key of its text in mistakes.toml.
        place: the student's line in words, or '' if it is not known yet.
    """

    def __init__(self, key: str, place: str = "", /, **gaps: object) -> None:
        super().__init__(TEXTS[key].format(**gaps))
        self.key = key
        self.place = place


class _WithoutTraceback(Exception):
    def _render_traceback_(self) -> list[str]:
        """Let a notebook show only the message. The traceback would contain only the lab's own code."""
        return [str(self)]


class CannotRun(_WithoutTraceback, HandlerError):
    """A page has a mistake that shows before its first step."""


class NotAPage(_WithoutTraceback, TypeError):
    """Something other than a plain class was given as a page."""


def suggestion(name: object, known: Iterable[str]) -> str:
    """Return a question to append to a sentence, or '' if no known name is like `name`."""
    meant = closest(str(name), known)
    return f' Did you mean "{meant}"?' if meant else ""


def explain_on_a_page(error: BaseException) -> str:
    """Explain an error as everywhere else. But a page also has mistakes and habits of its own."""
    if isinstance(error, PageMistake):
        return f"{error}{error.place or place_of(error)}"
    return explain(error, suggestion=TEXTS.get(_habit_of_earlier_lessons(error), ""))


def _habit_of_earlier_lessons(error: BaseException) -> str:
    """Return the key of a hint if an error comes from names that a subclass of `Server` has, but no page; or ''."""
    if isinstance(error, AttributeError) and error.name in ("src", "dst"):
        return "habit: sender"
    if isinstance(error, AttributeError) and isinstance(error.obj, list) and hasattr(Log, error.name or ""):
        return "habit: log"
    counts = _TOO_MANY_FIELDS.search(str(error)) if isinstance(error, TypeError) else None
    return "habit: addresses" if counts and int(counts["given"]) > int(counts["wanted"]) else ""


def place_that_causes(is_wrong: Callable[[], bool], run: Callable[[], object]) -> str:
    """Repeat a step that is known to end. Return the student's line after which `is_wrong` stayed true, or ''."""
    running = blamed = ""

    def trace(frame: FrameType, event: str, _: object) -> Any:
        nonlocal running, blamed
        if not is_students_file(frame.f_code.co_filename):
            return None
        if not is_wrong():
            blamed = ""
        elif not blamed:
            blamed = running
        if event == "return" and frame.f_back:  # the rest of the caller's line runs next
            frame = frame.f_back
        running = place_in(frame.f_code, frame.f_lineno) if is_students_file(frame.f_code.co_filename) else ""
        return trace

    earlier = sys.gettrace()
    with suppress(PageMistake, Exception), redirect_stdout(StringIO()):
        sys.settrace(trace)
        try:
            run()
        finally:
            sys.settrace(earlier)
    return blamed
