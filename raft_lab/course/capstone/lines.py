"""Find out which of a student's lines run in one step, and what each of them does."""

import linecache
import re
import sys
from collections import Counter
from collections.abc import Callable, Mapping
from copy import copy
from itertools import takewhile
from types import CodeType, FrameType
from typing import Any, NamedTuple

from raft_lab.base.words import names
from raft_lab.one_page.freezing import fields_of
from raft_lab.one_page.sorted_set import SortedSet
from raft_lab.one_page.wire import is_number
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
    "next_index",
    "match_index",
)
_TARGET = re.compile(r"^\s*([\w.\[\], ]+=(?!=)|for .*? in )")  # what a line assigns, and does not read
_VARIABLE = re.compile(r"""(?<![\w."'])(\w+)(?:\.(\w+))?""")
_SETS_ANY_FIELD = re.compile(r"\b(vars\(|setattr\(|__dict__)")
_MAX_VALUE = 60  # characters


class Line(NamedTuple):
    """One of the student's lines that ran in a step.

    Attributes:
        number: its number in the cell or file.
        function: the function that contains it.
        text: its code, with the indentation; or '' if Python does not have the source.
        effects: the fields that it changed, and the host's methods that it called.
        caller: the number of the line that called its function when it last had an effect, or 0.
        skipped: the code right after it that did not run, or that its condition skipped in some round of a loop.
        values: a sentence with the simple values that it read, or ''. Those that varied in a loop are left out.
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()
    caller: int = 0
    skipped: str = ""
    values: str = ""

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


def _values_in(text: str, variables: Mapping[str, Any]) -> list[str]:
    """Describe the simple values of the local variables in a line, and of their fields."""
    code = _TARGET.sub("", text.partition("#")[0])
    bound = re.findall(r"\w+", " ".join(re.findall(r"\bfor (.*?) in ", code)))  # by a comprehension
    shown = {}
    for match in _VARIABLE.finditer(code):
        name, field = match.groups()
        value: Any = ... if name in bound else variables.get(name, ...)
        if field:
            fields = value._asdict() if hasattr(type(value), "_asdict") else fields_of(value)
            value = fields.get(field, ...)
        if _is_simple(value):
            shown[match[0]] = repr(SortedSet(value) if isinstance(value, set) else value)
    return [f"{name} = {value}" for name, value in shown.items() if len(value) <= _MAX_VALUE]


def _is_simple(value: Any) -> bool:
    """Return whether a value can be shown without running the student's code."""
    if type(value) is dict:
        value = [*value, *value.values()]
    items = value if type(value) in (list, set, SortedSet) else [value]
    return all(item is None or type(item) in (bool, str) or is_number(item) for item in items)


class _Tracer:
    """Compares the server's fields after every line."""

    def __init__(self, page: type) -> None:
        self.effects: dict[Line, set[str]] = {}
        self._page = page
        self._callers: dict[Line, int] = {}
        self._values: dict[Line, list[str]] = {}
        self._codes: dict[Line, CodeType] = {}
        self._counts: Counter[int] = Counter()  # how often each line has run, by its number
        self._server: object = None
        self._fields: dict[str, object] = {}
        self._running: list[Line | None] = []  # the current line of each call that has not returned yet

    def completed(self, line: Line) -> Line:
        """Return a line with all that is known about it after the step."""
        code = self._codes[line]
        later = sorted({number for _, _, number in code.co_lines() if number and number > line.number})
        left_out = list(takewhile(lambda number: not self._counts[number], later))
        if not left_out and line.text.lstrip().startswith(("if ", "elif ")):
            left_out = [number for number in later[:1] if self._counts[number] < self._counts[line.number]]
        skipped = "".join(linecache.getline(code.co_filename, number) for number in left_out)
        effects = tuple(sorted(self.effects[line]))
        values = f"It ran with {names(self._values[line])}." if self._values[line] else ""
        return line._replace(effects=effects, caller=self._callers.get(line, 0), skipped=skipped, values=values)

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
            self._counts[line.number] += 1
            self._codes[line] = frame.f_code
            values = _values_in(text, frame.f_locals)
            self._values[line] = [value for value in self._values.get(line, values) if value in values]
        return self._on_line

    def _note_changes(self) -> None:
        stored = fields_of(self._server)  # reading a property would run the student's code
        fields = {name: copy(stored.get(name)) for name in _FIELDS}
        self._note({name for name in _FIELDS if fields[name] != self._fields.get(name)})
        self._fields = fields

    def _note(self, effects: set[str]) -> None:
        lines = [line for line in self._running if line]
        if not effects or not lines:
            return
        if len(lines) > 1 and _SETS_ANY_FIELD.search(lines[-1].text):  # its caller chooses the field and the value
            lines.pop()
        self.effects[lines[-1]] |= effects
        if len(lines) > 1:
            self._callers[lines[-1]] = lines[-2].number
