"""Find out which of a student's lines run in one step, and what each of them does."""

import linecache
import re
import sys
from collections.abc import Callable
from copy import copy
from itertools import takewhile
from types import CodeType, FrameType
from typing import Any, NamedTuple

from raft_lab.raft.guard.work_limit import is_students_file

_HOST_CALLS = ("send", "apply", "redirect", "reset_election_timer")
_FIELDS = (
    "current_term",
    "voted_for",
    "log",
    "commit_index",
    "last_applied",
    "role",
    "leader_id",
    "votes",
    "match_index",
)


class Line(NamedTuple):
    """One of the student's lines that ran in a step.

    Attributes:
        number: its number in the cell or file.
        function: the function that contains it.
        text: its code, with the indentation; or '' if Python does not have the source.
        effects: the fields that it changed, and the host's methods that it called.
        caller: the number of the line that called its function when it last had an effect, or 0.
        skipped: the code right after it that did not run.
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()
    caller: int = 0
    skipped: str = ""

    def __str__(self) -> str:
        place = f"line {self.number} of {self.function}"
        return f"{place}: {self.text.strip()}" if self.text else place


def lines_run(page: type, step: Callable[[], object]) -> tuple[Line, ...]:
    """Call `step`, and return the lines that the handlers of `page` run, each once, in the order of their first use.

    The step must be known to end: on Python 3.11, tracing turns off the limit on a handler's work.
    """
    tracer = _Tracer(page)
    earlier = sys.gettrace()
    sys.settrace(tracer.on_call)
    try:
        step()
    finally:
        sys.settrace(earlier)
    return tuple(map(tracer.completed, tracer.effects))


def lines_of_persistent(page: Any) -> list[Line]:
    """Return the lines that assign `persistent`, in the cell or file that defines the page's `__init__`."""
    code = getattr(page.__init__, "__code__", None)
    source = enumerate(linecache.getlines(code.co_filename) if code else [], start=1)
    lines = (Line(number, f"class {page.__name__}", text.rstrip()) for number, text in source)
    return [line for line in lines if re.match(r"\s+persistent\b.*=", line.text)]


class _Tracer:
    """Compares the server's fields after every line."""

    def __init__(self, page: type) -> None:
        self.effects: dict[Line, set[str]] = {}
        self._page = page
        self._callers: dict[Line, int] = {}
        self._codes: dict[Line, CodeType] = {}
        self._server: object = None
        self._fields: dict[str, object] = {}
        self._running: list[Line | None] = []  # the current line of each call that has not returned yet

    def completed(self, line: Line) -> Line:
        """Return a line with all that is known about it after the step."""
        code = self._codes[line]
        ran = {other.number for other in self.effects}
        later = sorted({number for _, _, number in code.co_lines() if number and number > line.number})
        left_out = takewhile(lambda number: number not in ran, later)
        skipped = "".join(linecache.getline(code.co_filename, number) for number in left_out)
        effects = tuple(sorted(self.effects[line]))
        return line._replace(effects=effects, caller=self._callers.get(line, 0), skipped=skipped)

    def on_call(self, frame: FrameType, *_: Any) -> Any:
        """Return the function that traces the lines of this call, or None if they are of no interest."""
        name = frame.f_code.co_name
        if not is_students_file(frame.f_code.co_filename):
            caller = frame.f_back
            if name in _HOST_CALLS and caller and is_students_file(caller.f_code.co_filename):
                self._note({name})
            return None
        if name.startswith("<"):  # a lambda or a comprehension belongs to the line that contains it
            return None
        if not self._running:
            if not name.startswith(("on_", "become_")):  # the host is only building or reading the object
                return None
            self._server = next((value for value in frame.f_locals.values() if isinstance(value, self._page)), None)
        self._note_changes()
        self._running.append(None)
        return self._on_line

    def _on_line(self, frame: FrameType, kind: str, _: Any) -> Any:
        self._note_changes()
        if kind == "return":
            self._running.pop()
        elif kind == "line":
            text = linecache.getline(frame.f_code.co_filename, frame.f_lineno).rstrip()
            line = self._running[-1] = Line(frame.f_lineno, frame.f_code.co_name, text)
            self.effects.setdefault(line, set())
            self._codes[line] = frame.f_code
        return self._on_line

    def _note_changes(self) -> None:
        stored = getattr(self._server, "__dict__", {})  # reading a property would run the student's code
        fields = {name: copy(stored.get(name)) for name in _FIELDS}
        self._note({name for name in _FIELDS if fields[name] != self._fields.get(name)})
        self._fields = fields

    def _note(self, effects: set[str]) -> None:
        if self._running and (line := self._running[-1]):
            self.effects[line] |= effects
            if effects and len(self._running) > 1 and (caller := self._running[-2]):
                self._callers[line] = caller.number
