"""What a recording tells about one step: its calls, the visits of its statements, and their values."""

import ast
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any, Literal, NamedTuple

from raft_lab.guard.tracing.sites import Site
from raft_lab.guard.tracing.source import Function


class Origin(NamedTuple):
    """Where a value comes from, as far as one step can tell.

    Attributes:
        kind: whether it is a field of the server or of the message that has arrived, or what a line has computed.
        name: the name of the field or of the variable, or of the function whose result it is.
        visit: the line that gave it. It is None if that happened in an earlier step.
    """

    kind: Literal["field", "message", "variable", "result"]
    name: str
    visit: "Visit | None" = None


@dataclass(eq=False, slots=True)
class Seen:
    """A value that a line has read.

    Attributes:
        value: the value itself, or `UNKNOWN` if it is one that can change, such as a list.
        text: the value in a few characters, as it was then; or '' if it is not worth showing.
        origin: where it comes from, or None.
        path: how to get it from the server or the message, as in "self.log[2]" or "m"; or "constant", or ''.
        parts: for a new message, what was given for each field.
        read_in: the line that has read it.
        kind: its class.
        length: if it is a list, how long that was.
        truth: if it was a condition or a part of one, whether it counted as true.
        site: the place that has reported it, or None.
        moment: orders the values and the changes of a step.
        taken_at: if it has a path from the server, the moment at which the field was read.
    """

    value: Any
    text: str = ""
    origin: Origin | None = None
    path: str = ""
    parts: "dict[str, Seen] | None" = None
    read_in: "Visit | None" = None
    kind: type | None = None
    length: int | None = None
    truth: bool | None = None
    site: Site | None = None
    moment: int = 0
    taken_at: int = 0


class Change(NamedTuple):
    """A new value of a field, such as "commit_index" or "next_index[S2]". Of the log, `indexes` has what differs."""

    key: str
    old: str
    new: str
    indexes: range = range(0)
    moment: int = 0  # orders the changes: a line begins before the lines that it calls, but assigns after them
    places: tuple[str, ...] = ()  # if only some items of another collection differ, their keys, such as "rows[1][0]"

    def affects(self, key: str) -> bool:
        """Return whether this changes a field or a part of one, such as "log[3]"."""
        if self.key == "log" and key.startswith("log["):
            return int(key[4:-1]) in self.indexes
        if self.key == key or _is_inside(self.key, key):
            return True
        if self.key == "log" or not key.startswith(f"{self.key}["):
            return False
        return any(key == place or _is_inside(key, place) or _is_inside(place, key) for place in self.places or [key])


def _is_inside(key: str, outer: str) -> bool:
    return key.startswith((f"{outer}[", f"{outer}."))


@dataclass(eq=False, slots=True)
class Call:
    """One call of a function.

    Attributes:
        function: the function.
        caller: the line that called it, or None for a handler.
        is_withheld: whether it is a part of our answer to a task, so that only its name and effects may be shown.
        variables: the latest value of each parameter and variable.
        arguments: the first value of each parameter, in words.
        visits: its lines, in the order in which they ran.
        wraps: for a method of a layer, the handler to which it has passed its call on; or None.
    """

    function: Function
    caller: "Visit | None"
    is_withheld: bool = False
    variables: dict[str, Seen] = field(default_factory=dict)
    arguments: dict[str, str] = field(default_factory=dict)
    visits: "list[Visit]" = field(default_factory=list)
    wraps: "Call | None" = None

    @property
    def is_layer(self) -> bool:
        """Whether it only works around a handler. A layer's method that passes nothing on is the handler itself."""
        if not self.function.is_in_a_layer:
            return False
        return bool(self.wraps or self.function.name == "send" or (self.caller and self.caller.call.is_layer))

    def caller_outside_layers(self) -> "Visit | None":
        """Return the line that has called it through its layers, or None for a handler."""
        return next((visit for visit in self.callers() if visit.call.wraps is not self), None)

    def ours_up_to_the_student(self) -> "list[Call]":
        """Return this call and its callers, the nearest first, until one is the student's."""
        calls = (self, *(visit.call for visit in self.callers()))
        return list(takewhile(lambda call: not call.function.is_students, calls))

    def callers(self) -> "Iterator[Visit]":
        """Yield the lines that have led to this call, the nearest first."""
        visit = self.caller
        while visit:
            yield visit
            visit = visit.call.caller


@dataclass(eq=False, slots=True)
class Visit:
    """One execution of one statement.

    Attributes:
        index: its place among the visits of the step.
        call: the call that it belongs to.
        number: the number of its first line.
        node: its syntax, or None if the source is missing.
        seen: the value of each part that it has evaluated. In a comprehension, a part has several.
        truth: for an `if` or a `while`, whether its condition held.
        changes: the fields that it changed itself, and not through a traced call.
        results: the new values of its variables in words, and under "returns" what it returned. A field that it
            has given the same value again is there, too, as in "stays 3".
        actions: what it asked of the lab, such as "send" or "reset_election_timer".
        printed: what it printed.
        slip: why it cannot do what it seems to do, such as a method that is not called; or ''.
        error: the exception that it raised, in words; or ''.
        has_failed: whether an exception has ended it, even one that a line which it called has raised.
        fits: for a `case`, whether its pattern fitted. Its `truth` also depends on its guard.
        site: the place that has reported its beginning. A `case` has none, nor do the later rounds of a `for`.
        sources: the lines of this step whose results it has read: variables, fields and returned values.
    """

    index: int
    call: Call
    number: int
    node: ast.stmt | None
    seen: dict[ast.AST, list[Seen]] = field(default_factory=dict)
    truth: bool | None = None
    changes: list[Change] = field(default_factory=list)
    results: dict[str, str] = field(default_factory=dict)
    actions: list[str] = field(default_factory=list)
    printed: str = ""
    slip: str = ""
    error: str = ""
    has_failed: bool = False
    fits: bool | None = None
    site: Site | None = None
    sources: "list[Visit]" = field(default_factory=list)

    @property
    def text(self) -> str:
        """Its first line, or '' if that is missing or withheld."""
        return "" if self.call.is_withheld else self.call.function.text(self.number)

    def own(self) -> "Visit":
        """Return the student's line that led to this one, or this one if there is none."""
        return next((visit for visit in (self, *self.call.callers()) if visit.call.function.is_students), self)

    def guards(self) -> "list[Visit]":
        """Return the conditions and loops that let this line run, the nearest first, also in its callers."""
        found: dict[ast.stmt, Visit] = {}
        for earlier in reversed(self.call.visits):
            if earlier.index < self.index and isinstance(test := earlier.node, ast.If | ast.While | ast.For):
                could_leave = isinstance(test.body[-1], ast.Return | ast.Continue | ast.Break)
                if could_leave or test.lineno < self.number <= (test.end_lineno or 0):
                    found.setdefault(test, earlier)
        caller = self.call.caller_outside_layers()
        return [*found.values(), *(caller.guards() if caller else ())]

    def controls(self) -> "list[Visit]":
        """Return the lines on which it directly depends that this one ran, the nearest first.

        These are the conditions and loops of its own call that contain it or could have left before it, and its caller.
        """
        found: dict[ast.stmt, Visit] = {}
        for earlier in reversed(self.call.visits):
            test = earlier.node
            if earlier.index < self.index and isinstance(test, ast.If | ast.While | ast.For) and test is not self.node:
                could_leave = any(isinstance(each, ast.Return | ast.Continue | ast.Break) for each in ast.walk(test))
                if could_leave or test.lineno <= self.number <= (test.end_lineno or 0):
                    found.setdefault(test, earlier)
        return [*found.values(), *filter(None, [self.call.caller])]


class Sending(NamedTuple):
    """A message before any layer has added to it, the line that sent it, and what was given for each of its fields."""

    message: Any
    visit: Visit
    parts: dict[str, Seen]


@dataclass(eq=False)
class Trace:
    """The lines that ran in one step.

    Attributes:
        calls: all calls of handlers, and of the methods and student's functions that they use.
        visits: all their statements, in the order in which they began.
        sendings: the messages that they sent.
        obstacle: why some or all lines are missing, as a sentence; or ''.
        is_cut_short: whether the step went on after the last of the visits.
        is_repeated: whether the step had no recording, so that these are the lines of a repetition with its outcome.
    """

    calls: list[Call] = field(default_factory=list)
    visits: list[Visit] = field(default_factory=list)
    sendings: list[Sending] = field(default_factory=list)
    obstacle: str = ""
    is_cut_short: bool = False
    is_repeated: bool = False

    def last_writer(self, key: str, before: int | None = None) -> Visit | None:
        """Return the line that has last changed a field, at all or `before` a moment; or None."""
        changes = ((change, visit) for visit in self.visits for change in visit.changes if change.affects(key))
        writers = {change.moment: visit for change, visit in changes if before is None or change.moment < before}
        return writers[max(writers)] if writers else None

    def inside(self, call: Call) -> list[Visit]:
        """Return the visits of a call, and of all that it calls. A layer gets no credit for the student's handler."""
        visits = [each for each in self.visits if any(one.call is call for one in (each, *each.call.callers()))]
        if call.function.is_in_a_layer:
            return [each for each in visits if call in each.call.ours_up_to_the_student()]
        return visits


def net_changes(visits: list[Visit]) -> list[Change]:
    """Return each field that these lines leave with another value, with its first and its last one."""
    changes: dict[str, Change] = {}
    for change in sorted((change for visit in visits for change in visit.changes), key=lambda each: each.moment):
        changes[change.key] = change._replace(old=changes.get(change.key, change).old)
    return [change for change in changes.values() if change.old != change.new or change.indexes]
