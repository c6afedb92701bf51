"""Explain an error in a student's code. Every exercise, lab and search uses these words.

    NameError: name 'log' is not defined (line 9 of on_compact: log.compact(snapshot)). Did you mean self.log?

The explanation is one text, because the grader gets it from another process. `parts_of` takes it apart for a card.
"""

import re
import traceback
from collections.abc import Callable
from dataclasses import FrozenInstanceError
from types import CodeType, TracebackType
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.guesses import without_advice
from raft_lab.guard.cells import line_in_the_editor
from raft_lab.guard.checks import advice_on_unsupported, mistake
from raft_lab.guard.reading import Line
from raft_lab.guard.suggestions import suggestion_for
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft.core import Core
from raft_lab.raft.own_messages import own_kinds

_MAX_ERROR_CHARS = 300
_PLACE = re.compile(r" \(line (?P<number>\d+) of (?P<function>[\w<>]+): (?P<code>.*?)\)(?:\.?$|\. (?=[A-Z`]))", re.M)


def explain(error: BaseException, suggestion: str = "") -> str:
    """Describe an error, the last line of the student's code that led to it, and how it may be repaired.

    Args:
        error: the error.
        suggestion: what to say in place of the usual suggestion.
    """
    text = _describe(error) + place_of(error)
    suggestion = suggestion or _suggestion_for(error)
    return f"{text.removesuffix('.')}. {suggestion}" if suggestion else text


def explained[T](where: str, call: Callable[..., T], *arguments: object) -> T:
    """Call a student's code. If it fails, raise a `HandlerError` whose message begins with `where`."""
    try:
        return call(*arguments)
    except HandlerError:
        raise
    except Exception as error:
        raise HandlerError(f"{where}: {explain(error)}") from error


def place_of(error: BaseException) -> str:
    """Return the student's line that was running when an error was raised, to append to a sentence; or ''."""
    place = _last_place(error)
    return place_in(place.tb_frame.f_code, place.tb_lineno) if place else ""


def place_in(code: CodeType, line: int | None = None) -> str:
    """Return a line of a function in words, to append to a sentence. By default, it is the first line."""
    line = line or code.co_firstlineno
    number, text = line_in_the_editor(code, line)
    return f" (line {number} of {code.co_name}: {text})" if text else f" (line {number} of {code.co_name})"


class Parts(NamedTuple):
    """An explanation that names a line.

    Attributes:
        error: the words before the line.
        number: the line's number.
        function: the function that contains it.
        code: its code.
        suggestion: the words after it, or ''.
    """

    error: str
    number: int
    function: str
    code: str
    suggestion: str


def parts_of(explanation: str) -> Parts | None:
    """Take a text apart at the first line that `place_in` has put into it. Return None if it has none."""
    place = _PLACE.search(explanation)
    if place is None:
        return None
    before, after = explanation[: place.start()], explanation[place.end() :]
    return Parts(before, int(place["number"]), place["function"], place["code"], after.strip())


def _last_place(error: BaseException) -> TracebackType | None:
    """Return the last entry of a traceback in the student's code. A call with the wrong parameters has none."""
    last, place = None, error.__traceback__
    while place is not None:
        if is_students_file(place.tb_frame.f_code.co_filename):
            last = place
        place = place.tb_next
    return last


def _describe(error: BaseException) -> str:
    if isinstance(error, RecursionError):
        return "it takes too long, because it calls itself again and again"
    message = " ".join(without_advice(error).split())[:_MAX_ERROR_CHARS]
    return f"{type(error).__name__}: {message}" if message else type(error).__name__


def _message_being_created(error: BaseException) -> type | None:
    """Return the class of a user's message if the error comes from its `__init__`, or from a wrong call of that."""
    if not isinstance(error, TypeError | AttributeError):
        return None
    functions = [frame.f_code.co_qualname for frame, _ in traceback.walk_tb(error.__traceback__)]
    suspects = (*functions, without_advice(error).partition("()")[0])
    for kind in own_kinds():
        if any(suspect.split(".")[-2:] == [kind.__name__, "__init__"] for suspect in suspects):
            return kind
    return None


_FROZEN = "Messages, entries, roles and keys cannot be changed: create a new one with `dataclasses.replace(…)`."
_NEW_PROGRESS = "Such a value cannot be changed. A leader calls `self.note_progress(peer, Progress(…))` with a new one."
_FOR_FROZEN_FIELDS = {
    "votes": "A role cannot be changed, so assign a new one: `self.role = Candidate(…)`.",
    "next_index": _NEW_PROGRESS,
    "match_index": _NEW_PROGRESS,
}


def _suggestion_for(error: BaseException) -> str:
    if kind := _message_being_created(error):
        return f"{mistake('fields of a message', kind)}."
    if isinstance(error, FrozenInstanceError):
        return next((advice for field, advice in _FOR_FROZEN_FIELDS.items() if repr(field) in str(error)), _FROZEN)
    missing = error.name if isinstance(error, AttributeError) and isinstance(error.obj, Core) else None
    if missing and (advice := advice_on_unsupported(missing)):
        return f"{advice}."
    place = _last_place(error)
    if place is None or not isinstance(error, NameError | AttributeError | TypeError | LookupError | ValueError):
        return ""
    try:
        server = place.tb_frame.f_locals.get("self")
        if isinstance(error, IndexError) and isinstance(server, Core) and server.commit_index > server.log.last_index:
            return f"`self.commit_index` is {server.commit_index}, but a server can commit only entries in its log."
        line = Line(place.tb_frame, place.tb_lineno)
        return suggestion_for(error, line, line.part_that_failed(place)).strip()
    except Exception:  # no object of a student, however odd, may hide the error itself
        return ""
