"""Find out which of a student's lines run in one step, and what each of them does."""

import linecache
import sys
from collections.abc import Callable
from copy import copy
from types import FrameType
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
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()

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
    return tuple(line._replace(effects=tuple(sorted(effects))) for line, effects in tracer.effects.items())


class _Tracer:
    """Compares the server's fields after every line."""

    def __init__(self, page: type) -> None:
        self.effects: dict[Line, set[str]] = {}
        self._page = page
        self._server: object = None
        self._fields: dict[str, object] = {}
        self._running: list[Line | None] = []  # the current line of each call that has not returned yet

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
        return self._on_line

    def _note_changes(self) -> None:
        stored = getattr(self._server, "__dict__", {})  # reading a property would run the student's code
        fields = {name: copy(stored.get(name)) for name in _FIELDS}
        self._note({name for name in _FIELDS if fields[name] != self._fields.get(name)})
        self._fields = fields

    def _note(self, effects: set[str]) -> None:
        if self._running and (line := self._running[-1]):
            self.effects[line] |= effects
