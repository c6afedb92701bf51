"""Explain a mistake in a page, and find the student's line that made it."""

import difflib
import linecache
import re
import sys
import tomllib
import traceback
from collections.abc import Callable, Iterable
from contextlib import redirect_stdout, suppress
from io import StringIO
from pathlib import Path
from types import CodeType, FrameType
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.guard.step import where_it_failed
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft import Log

TEXTS: dict[str, str] = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text(encoding="utf-8"))
PLACE = re.compile(r" \(line (?P<number>\d+) of (?P<function>[\w<>]+): (?P<text>.*)\)")
"""Matches what `place_in` has added to a message, so that a card can set it as code."""
_TOO_MANY_FIELDS = re.compile(
    r"(RequestVote|AppendEntries)\w*\.\w+\(\) takes (?P<wanted>\d+) positional arguments but (?P<given>\d+)"
)
_USUAL_NAMES = {"term": "current_term", "state": "role", "leader": "leader_id", "vote": "voted_for"}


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


def closest(name: str, known: Iterable[str], cutoff: float = 0.7) -> str:
    """Return the known name that `name` may be a misspelling of, or ''. Case and underscores do not count."""
    by_letters = {_letters(other): other for other in sorted(known)}
    if _USUAL_NAMES.get(name) in by_letters.values():
        return _USUAL_NAMES[name]
    matches = difflib.get_close_matches(_letters(name), by_letters, n=1, cutoff=cutoff)
    return by_letters[matches[0]] if matches else ""


def _letters(name: str) -> str:
    return name.lower().replace("_", "")


def suggestion(name: object, known: Iterable[str]) -> str:
    """Return a question to append to a sentence, or '' if no known name is like `name`."""
    meant = closest(str(name), known)
    return f' Did you mean "{meant}"?' if meant else ""


def place_in(code: CodeType, line: int | None = None) -> str:
    """Return a line of a function in words, to append to a sentence. By default, it is the first line."""
    line = line or code.co_firstlineno
    if text := linecache.getline(code.co_filename, line).strip():
        return f" (line {line} of {code.co_name}: {text})"
    return f" (line {line} of {code.co_name})"


def place_of(error: BaseException) -> str:
    """Return the student's line that was running when an error was raised, or ''."""
    for frame, line in reversed(list(traceback.walk_tb(error.__traceback__))):
        if is_students_file(frame.f_code.co_filename):
            return place_in(frame.f_code, line)
    return ""


def explain(error: BaseException) -> str:
    """Describe an error with the student's line. For a misspelled attribute, suggest the right one."""
    if isinstance(error, PageMistake):
        return f"{error}{error.place or place_of(error)}"
    text = where_it_failed(error)
    if habit := _habit_of_earlier_lessons(error):
        return f"{text}. {TEXTS[habit]}"
    if isinstance(error, AttributeError) and error.name:
        if hasattr(getattr(error.obj, "host", None), error.name):
            return f"{text}. Did you mean self.host.{error.name}?"
        if meant := closest(error.name, [name for name in dir(error.obj) if not name.startswith("__")]):
            return f"{text}. Did you mean {meant}?"
    if isinstance(error, NameError) and error.name:
        frame, _ = list(traceback.walk_tb(error.__traceback__))[-1]
        if error.name in dir(frame.f_locals.get("self")):
            return f"{text}. Did you mean self.{error.name}?"
    return text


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
