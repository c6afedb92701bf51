"""Find out which of a student's lines run in one step, with which values, and what they print."""

import io
import linecache
import re
import sys
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from traceback import walk_stack
from types import CodeType, FrameType
from typing import Any, NamedTuple

from raft_lab.base.words import exact_seconds
from raft_lab.guard.printing import printing_to
from raft_lab.guard.python_mistakes.finding import mistake_in
from raft_lab.guard.reading import UNKNOWN, Line, attribute_of
from raft_lab.guard.work_limit import is_students_file
from raft_lab.one_page.freezing import fields_of
from raft_lab.one_page.sorted_set import SortedSet
from raft_lab.one_page.wire import is_number
from raft_lab.raft import Log
from raft_lab.raft.state import Candidate, Follower, Leader

_ACTIONS = ("send", "apply", "redirect", "reset_election_timer")
_TARGET = re.compile(r"^\s*([\w.\[\], ]+=(?!=)|for .*? in )")  # what a line assigns, and does not read
_NO_CODE = re.compile(r"""".*?"|'.*?'|#.*""")
_DOTTED_NAME = re.compile(r"(?<![\w.])[^\W\d][\w.]*(?![\w.]| *=[^=])")  # not the name of a keyword argument
_MAX_CHARS = 60  # of a value
_MAX_PRINTED_CHARS = 300  # of a line
_LONG_NUMBER = 1_000_000  # from here on, digits are grouped
_ENDLESS_ROUNDS = 200  # are enough to show what an endless loop does
_MAX_LOOKS = 20  # for a mistake in one line of a loop
_MAX_ROUNDS = 4  # of a loop, whose values are shown


class CodeLine(NamedTuple):
    """One of the student's lines that ran in a step.

    Attributes:
        number: its number in the cell or file.
        function: the function that contains it.
        text: its code, with the indentation; or '' if Python does not have the source.
        effects: the fields that it changed, and what it asked the host to do.
        values: the simple values of its names when it began, and after an arrow those that it set or returned; or ''.
        printed: what it printed, or ''.
        slip: why it cannot do what it seems to do, such as a method that is not called; or ''.
        skipped: the code of the lines that follow it, but did not run.
    """

    number: int
    function: str
    text: str
    effects: tuple[str, ...] = ()
    values: str = ""
    printed: str = ""
    slip: str = ""
    skipped: tuple[str, ...] = ()

    def __str__(self) -> str:
        place = f"line {self.number} of {self.function}"
        return f"{place}: {self.text.strip()}" if self.text else place


def lines_run(
    step: Callable[[], object],
    handlers: tuple[str, ...] = ("",),
    last_call: bool = False,
    times: Iterable[str] = (),
    may_not_end: bool = False,
    within: CodeType | None = None,
) -> list[CodeLine]:
    """Call `step`, and return the student's lines that it runs, each once, function by function.

    Args:
        step: it may fail, but it must be known to end, unless `may_not_end` is set.
        handlers: how the names of the functions begin whose calls count. What they call counts, too.
        last_call: whether only the last of these calls counts.
        times: the names whose values are microseconds. They are also shown in seconds.
        may_not_end: whether the step may have an endless loop. Then only the first rounds are listed.
        within: only calls made while this code runs count. That keeps the lines of a lecturer's own check out.
    """
    tracer = _Tracer(handlers, may_not_end, within)
    earlier = sys.gettrace()
    with printing_to(tracer), suppress(Exception, SystemExit):  # the verdict already has the error
        sys.settrace(tracer.on_call)
        try:
            step()
        finally:
            sys.settrace(earlier)
    functions: dict[str, dict[int, list[_Visit]]] = defaultdict(lambda: defaultdict(list))
    for visit in tracer.visits:
        if not last_call or visit.call is tracer.visits[-1].call:
            functions[visit.line.function][visit.line.number].append(visit)
    assigned = {name for visit in tracer.visits for name in visit.changed}  # these may have another unit by now
    times = set(times) - assigned
    return [
        _summed_up(visits[number], times)._replace(skipped=_skipped_after(visits[number][0], visits.keys()))
        for visits in functions.values()
        for number in sorted(visits)
    ]


@dataclass
class _Visit:
    """One execution of a line. All values are in words, by their names; see `_shown`.

    Attributes:
        call: the frame of the handler in which it ran.
        code: the function that contains it.
        line: the line.
        read: the values of its names when it began.
        before: the local variables when it began.
        after: the local variables and the server's fields when it ended, and what it returned.
        changed: the names in `after` that it set to a new value.
        effects: as in `CodeLine`.
        printed: what it printed.
        slip: as in `CodeLine`.
    """

    call: FrameType
    code: CodeType
    line: CodeLine
    read: dict[str, str]
    before: dict[str, str]
    after: dict[str, str] = field(default_factory=dict)
    changed: list[str] = field(default_factory=list)
    effects: set[str] = field(default_factory=set)
    printed: str = ""
    slip: str = ""


def _summed_up(visits: list[_Visit], times: Container[str]) -> CodeLine:
    if len(visits) > 1 and visits[0].line.text.lstrip().startswith("for ") and not visits[-1].changed:
        visits = visits[:-1]  # it only ends the loop
    rounds = [_with_seconds(visit.read, times) for visit in visits]
    read = _in_words((name for visit in visits for name in visit.read), rounds)
    results = _in_words((name for visit in visits for name in visit.changed), [visit.after for visit in visits])
    printed = "".join(visit.printed for visit in visits).rstrip()
    return visits[0].line._replace(
        slip=next((visit.slip for visit in visits if visit.slip), ""),
        effects=tuple(sorted(set().union(*(visit.effects for visit in visits)))),
        values=f"{read} → {results}".strip() if results else read,
        printed=printed if len(printed) <= _MAX_PRINTED_CHARS else f"…{printed[-_MAX_PRINTED_CHARS:]}",
    )


def _skipped_after(visit: _Visit, ran: Collection[int]) -> tuple[str, ...]:
    """Return the lines between a line and the next one that ran, if a branch has left them out."""
    following = min((number for number in ran if number > visit.line.number), default=0)
    between = range(visit.line.number + 1, following)
    own = {number for _, _, number in visit.code.co_lines()}
    texts = {number: linecache.getline(visit.code.co_filename, number).rstrip() for number in between}
    if own.isdisjoint(between):
        return ()
    skipped = [text for number, text in texts.items() if number in own or text.strip() == "else:"]
    while skipped and skipped[-1].strip() in ("else:", ""):  # that branch did run
        skipped.pop()
    return tuple(skipped)


def _with_seconds(values: Mapping[str, str], times: Container[str]) -> dict[str, str]:
    explained = dict(values)
    for name, value in values.items():
        if name in times and value.replace("_", "").isdecimal():
            explained[name] = f"{value} ({exact_seconds(int(value))} s)"
    return explained


def _in_words(names: Iterable[str], rounds: Sequence[Mapping[str, str]]) -> str:
    """Return the values of these names in the last rounds of a loop, as in "term = 1; peer = 'S2', then 'S3'"."""
    parts = []
    for name in dict.fromkeys(names):
        values = [values[name] or "…" for values in rounds if name in values]
        if len(values) > _MAX_ROUNDS and len(set(values)) > 1:
            values = ["…", *values[-_MAX_ROUNDS:]]
        else:
            while len(values) > 1 and values[-1] == values[-2]:
                values.pop()
        if set(values) - {"…"}:
            parts.append(f"{name}{' ' if name == 'returns' else ' = '}{', then '.join(values)}")
    return "; ".join(parts)


class _Tracer(io.TextIOBase):
    """Notes each line that runs. It is also the stream to which these lines print."""

    def __init__(self, handlers: tuple[str, ...], may_not_end: bool, within: CodeType | None) -> None:
        self.visits: list[_Visit] = []
        self._handlers = handlers
        self._may_not_end = may_not_end
        self._within = within
        self._running: dict[FrameType, _Visit | None] = {}  # the current line of each call that has not returned yet
        self._server: object = None
        self._fields: dict[str, str] = {}
        self._looks: Counter[tuple[CodeType, int]] = Counter()  # how often each line has begun in this call

    @property
    def _current(self) -> _Visit | None:
        return next(reversed(self._running.values()), None)

    def write(self, text: str) -> int:
        if self._current:
            self._current.printed += text
        return len(text)

    def on_call(self, frame: FrameType, *_: Any) -> Any:
        """Return the function that traces the lines of this call, or None if they are of no interest."""
        code = frame.f_code
        if not is_students_file(code.co_filename):
            if code.co_name in _ACTIONS and self._current and frame.f_back in self._running:
                self._current.effects.add(code.co_name)
            return None
        if code.co_name.startswith("<"):  # a lambda or a comprehension belongs to the line that contains it
            return self._on_inner_line if self._current else None
        if not self._running:
            if not code.co_name.startswith(self._handlers):
                return None
            if self._within and not any(caller.f_code is self._within for caller, _ in walk_stack(frame)):
                return None
            self._looks.clear()
            self._server = frame.f_locals.get(code.co_varnames[0]) if code.co_argcount else None
        self._note_changed_fields()
        self._running[frame] = None
        return self._on_line

    def _on_line(self, frame: FrameType, kind: str, result: Any) -> Any:
        self._note_changed_fields()
        variables = _all_shown(frame.f_locals)
        if ended := self._running.get(frame):
            ended.after = variables | {f"self.{name}": value for name, value in self._fields.items()}
            ended.changed += [name for name, value in variables.items() if ended.before.get(name) != value]
            if kind == "return" and result is not None and "return" in ended.line.text:
                ended.after["returns"] = _shown(result)
                ended.changed.append("returns")
        if kind == "return":
            self._running.pop(frame, None)
        elif kind == "line":
            text = linecache.getline(frame.f_code.co_filename, frame.f_lineno).rstrip()
            line = CodeLine(frame.f_lineno, frame.f_code.co_name, text)
            handler, read = next(iter(self._running)), _values_in(text, frame.f_locals)
            self.visits.append(_Visit(handler, frame.f_code, line, read, variables))
            self._running[frame] = self.visits[-1]
            self._look_for_a_mistake(frame)
        return self._on_line

    def _on_inner_line(self, frame: FrameType, kind: str, _: Any) -> Any:
        if kind == "line":
            self._look_for_a_mistake(frame)
        return self._on_inner_line

    def _look_for_a_mistake(self, frame: FrameType) -> None:
        self._looks[frame.f_code, frame.f_lineno] += 1
        looks = self._looks[frame.f_code, frame.f_lineno]
        if self._may_not_end and looks > _ENDLESS_ROUNDS:
            sys.settrace(None)  # the limit on its work ends the loop
        if self._current and not self._current.slip and looks <= _MAX_LOOKS:
            with suppress(Exception):  # no object of a student, however odd, may keep the lines from being shown
                self._current.slip = mistake_in(Line(frame, frame.f_lineno))

    def _note_changed_fields(self) -> None:
        fields = _all_shown(fields_of(self._server))
        for name, value in fields.items():
            if self._current and self._fields.get(name) != value:
                self._current.changed.append(f"self.{name}")
                self._current.effects.add(name)
        self._fields = fields


def _values_in(text: str, variables: Mapping[str, Any]) -> dict[str, str]:
    """Return the simple values of the local variables in a line, and of their fields."""
    code = _TARGET.sub("", _NO_CODE.sub("", text))
    bound = re.findall(r"\w+", " ".join(re.findall(r"\b(?:for|lambda) (.*?)(?: in |:)", code)))  # inside of this line
    values = {}
    for dotted in _DOTTED_NAME.findall(code):
        path, *attributes = dotted.split(".")
        value = ... if path in bound else variables.get(path, ...)
        for name in attributes:
            if (inner := _attribute(value, name)) is ...:
                break
            path, value = f"{path}.{name}", inner
        values[path] = value
    return _all_shown(values)


def _attribute(owner: Any, name: str) -> Any:
    """Return an attribute, or `...` if it is a method, or if reading it might run the student's code."""
    value = attribute_of(owner, name)
    return ... if value is UNKNOWN or callable(value) else value


def _all_shown(values: Mapping[str, Any]) -> dict[str, str]:
    return {name: _shown(value) for name, value in values.items() if not name.startswith("_")}


def _shown(value: Any) -> str:
    """Return a value in a few words, or '' if it is too large, or if showing it might run the student's code."""
    if isinstance(value, Follower | Candidate | Leader):
        return f"a {type(value).__name__}"
    if isinstance(value, Log):
        snapshot = f"a snapshot up to entry {value.first_index - 1}, and " if value.first_index > 1 else ""
        shown = snapshot + _terms_of([entry for _, entry in value])
    elif type(value) is int and _LONG_NUMBER <= abs(value) < 10**_MAX_CHARS:
        shown = f"{value:_}"
    elif _is_simple(value):
        shown = repr(SortedSet(value) if isinstance(value, set | frozenset) else value)
    elif type(value) in (list, tuple) and all(map(_is_entry, value)):
        shown = _terms_of(value)
    else:
        return ""
    return shown if len(shown) <= _MAX_CHARS else ""


def _is_entry(value: Any) -> bool:
    return type(value).__name__ == "Entry" and is_number(_attribute(value, "term"))


def _terms_of(entries: Sequence[Any]) -> str:
    return f"(terms {', '.join(str(entry.term) for entry in entries)})" if entries else "no entries"


def _is_simple(value: Any) -> bool:
    if type(value) is dict:
        value = [*value, *value.values()]
    items = value if type(value) in (list, tuple, set, frozenset, SortedSet) else [value]
    return all(item is None or type(item) in (bool, str, bytes, float) or is_number(item) for item in items)
