"""Record a user's code while it runs. The recording is a flat list, which `building.py` turns into a `Trace`."""

import ast
import functools
import io
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from types import CodeType, FrameType
from typing import Any, NamedTuple

from raft_lab.base.words import inflected, names
from raft_lab.guard.originals import ORIGINALS
from raft_lab.guard.printing import copying_prints
from raft_lab.guard.python_mistakes.finding import mistake_in
from raft_lab.guard.reading import UNKNOWN, Line, attribute_of
from raft_lab.guard.tracing.fields import cached_by_class
from raft_lab.guard.tracing.kept import FIXED, Described, kept
from raft_lab.guard.tracing.sites import Listener, Site, SiteKind
from raft_lab.guard.tracing.source import Function
from raft_lab.guard.tracing.twins import twins_for
from raft_lab.guard.tracing.watching import FieldWatcher
from raft_lab.guard.work_limit import noting_calls
from raft_lab.raft.core import Core

MAX_VISITS = 1500  # statements in one step
MAX_REPORTS = 20_000  # of all kinds, in one step
_MAX_PRINTED_CHARS = 20_000  # in one step
_MAX_LOOKS = 20  # for a mistake in one line of a loop
_CALL, _LEAVE = SiteKind.CALL, SiteKind.LEAVE  # to look up a member of an enum takes long
_NO_HANDLERS = ("__init__", "timers")

# What a recording has besides sites, each with one value
PRINTED = "printed"  # a text
SLIP = "slip"  # why the present line cannot do what it seems to do
FIELDS = "fields"  # the names and values of the fields of a server that is new to the recording
SERVER = "server"  # the number of the server on which the next call works, if that is another than its caller's
UPDATE = "update"  # the present line has changed a field
OUTSIDE = "outside"  # the server of the next call has changed where nothing was recorded
PAUSED = "paused"  # the number of a generator that no longer runs


class TheServer(Described):
    """What is kept of the server itself."""

    __slots__ = ()


@cached_by_class
def _the_server(kind: type) -> TheServer:
    return TheServer(kind, "")


@functools.lru_cache(maxsize=1024)
def _shared[Items: tuple[Any, ...]](items: Items) -> Items:
    """Return an equal tuple that is already in use. Most steps of a run take one of a few ways through the code."""
    return items


class Recording(NamedTuple):
    """What some code has reported.

    Attributes:
        reporters: the sites that have reported, in order; and between them, the strings above.
        values: what they have reported, as `kept` returns it.
        obstacle: why some lines are missing, as a sentence; or ''.
        is_cut_short: whether the code went on after the last report.
    """

    reporters: tuple[Site | str, ...] = ()
    values: tuple[Any, ...] = ()
    obstacle: str = ""
    is_cut_short: bool = False

    def reports(self) -> Iterator[tuple[Site | str, tuple[Any, ...]]]:
        """Yield each reporter with its values. A `VALUE` or a `TEST` has one, and a `STATEMENT` has none."""
        place = 0
        for reporter in self.reporters:
            count = 1 if isinstance(reporter, str) or reporter.kind in _WITH_ONE_VALUE else len(reporter.names)
            yield reporter, self.values[place : place + count]
            place += count


_WITH_ONE_VALUE = (SiteKind.VALUE, SiteKind.TEST, SiteKind.ERROR, SiteKind.RESUME)


type _Running = tuple[Function, FieldWatcher | None, FrameType | None]
"""A call that has not ended, with the watcher of its server. Only a generator's has its frame. Steps make many."""


class Recorder(Listener):
    """Keeps what twins report. Nothing that goes wrong in here may reach the code that it hears.

    Args:
        is_handler: chooses the calls that count. What they call counts, too.
        only_the_last: whether each call of a handler replaces the earlier ones.

    Attributes:
        started: the user's functions that have begun, with or without a twin.
    """

    def __init__(self, is_handler: Callable[[Function], bool] | None = None, *, only_the_last: bool = False) -> None:
        self._is_handler = is_handler or _is_a_handler
        self._only_the_last = only_the_last
        self._stack: list[_Running] = []
        self._is_on = False  # whether a handler runs, and there is room
        self._is_new = False  # whether the last report was the call of a generator
        self._has_generators = False
        self.started: dict[int, CodeType] = {}
        self.begin_again()

    def begin_again(self) -> None:
        """Forget all reports so far."""
        self._reporters: list[Site | str] = []
        self._values: list[Any] = []
        self._watchers: list[FieldWatcher] = []
        self._generators: set[int] = set()
        self._watch(None)
        self._may_have_changed = False
        self._visits = self._printed_chars = 0
        self._error: BaseException | None = None
        self._obstacle = ""

    def recording(self) -> Recording:
        """Return what has been heard."""
        obstacle = self._obstacle or _about_the_missing(self.started)
        return Recording(_shared(tuple(self._reporters)), tuple(self._values), obstacle, bool(self._obstacle))

    def _add(self, reporter: Site | str, value: Any) -> None:
        self._reporters.append(reporter)
        self._values.append(value)

    def _kept(self, value: Any) -> Any:
        return self._the_server if value is self._server else kept(value)

    def _give_up(self, obstacle: str) -> None:
        self._obstacle, self._is_on = self._obstacle or obstacle, False

    def _fail(self, error: Exception) -> None:
        self._give_up(f"The lab cannot follow the rest of this step ({type(error).__name__}).")

    # What twins report

    def value(self, site: Site, value: Any) -> Any:
        """Keep a value, and return it."""
        if self._is_on:
            try:
                self._values.append(value if type(value) in FIXED else self._kept(value))
                self._reporters.append(site)
            except Exception as error:
                self._fail(error)
        return value

    def begin(self, site: Site) -> bool:
        """Note that a statement begins, after what the previous one has changed."""
        if self._is_on:
            if self._may_have_changed:
                self._note_updates()
            self._may_have_changed = site.may_write
            self._visits += 1
            if self._visits > MAX_VISITS:
                self._give_up(f"This step runs more than {MAX_VISITS:,} statements, so only the first ones are shown.")
            else:
                self._reporters.append(site)
        return True

    def note(self, site: Site, values: tuple[Any, ...]) -> None:
        """Note the beginning or the end of a call, an error, or new values of variables."""
        try:
            kind = site.kind
            if kind is _CALL:
                self._call(site, values)
            elif kind is _LEAVE or kind is SiteKind.PAUSE:
                self._leave(site)
            elif kind is SiteKind.RESUME:
                self._resume(site, values[0])
            elif self._is_on and kind is SiteKind.ERROR:
                self._note_error(site)
            elif self._is_on:
                if self._may_have_changed and isinstance(site.node, ast.stmt):
                    self._note_updates()
                    self._may_have_changed = kind is SiteKind.CASE  # a guard may follow
                self._add_all(site, values)
        except Exception as error:
            self._fail(error)

    def write(self, text: str) -> None:
        """Note that the present line prints something."""
        if self._is_on and self._printed_chars < _MAX_PRINTED_CHARS:
            self._printed_chars += len(text)
            self._add(PRINTED, text if self._printed_chars < _MAX_PRINTED_CHARS else f"{text[:_MAX_PRINTED_CHARS]}…")

    def _add_all(self, site: Site, values: tuple[Any, ...]) -> None:
        if len(self._reporters) >= MAX_REPORTS:
            self._give_up(f"This step computes more than {MAX_REPORTS:,} values, so only the first ones are shown.")
            return
        add = self._values.append
        for each in values:
            add(each if type(each) in FIXED else self._kept(each))
        self._reporters.append(site)

    def _note_error(self, site: Site) -> None:
        error = sys.exception()
        if error is None or site.function.is_plumbing or isinstance(error, GeneratorExit):
            return
        self._note_updates()
        line = error.__traceback__.tb_lineno if error.__traceback__ else None
        is_passed_on, self._error = error is self._error, error
        self._add(site, ("" if is_passed_on else _error_in_words(error), line))

    # Calls

    def _call(self, site: Site, values: tuple[Any, ...]) -> None:
        if self._has_generators:
            self._drop_paused()
        function = site.function
        if not self._stack:
            if function.is_plumbing or not self._is_handler(function):
                return
            if self._only_the_last:
                self.begin_again()
        elif self._is_on and self._may_have_changed:
            self._note_updates()
        self._is_on = not self._obstacle
        if self._is_on and values and values[0] is not self._server and not function.is_plumbing:
            self._turn_to(values[0])
        self._stack.append((function, self._watcher, None))
        self._is_new = function.is_a_generator
        self._may_have_changed = False
        if self._is_on:
            self._add_all(site, values)

    def _leave(self, site: Site) -> None:
        if self._has_generators and site.kind is SiteKind.LEAVE:
            self._drop_paused()
        if not self._stack or self._stack[-1][0] is not site.function:
            return
        if self._is_on:
            if self._may_have_changed:
                self._note_updates()
            self._reporters.append(site)
        self._pop()

    def _pop(self) -> None:
        stack = self._stack
        stack.pop()
        if not stack:
            self._is_on = False
            self._watch(None)
        elif stack[-1][1] is not self._watcher:
            self._watch(stack[-1][1])
        self._may_have_changed = True  # its caller goes on

    def _resume(self, site: Site, frame: FrameType) -> None:
        self._has_generators = True
        if self._is_new:
            self._is_new = False
            self._stack[-1] = (site.function, self._watcher, frame)
            self._generators.add(id(frame))
        else:
            self._drop_paused()
            if self._stack and self._stack[-1][2] is frame:
                return
            is_replaced = self._only_the_last and id(frame) not in self._generators
            if not self._stack and (is_replaced or not self._is_handler(site.function)):
                return
            if self._is_on:
                self._note_updates()
            self._stack.append((site.function, self._watcher, frame))
            self._is_on, self._may_have_changed = not self._obstacle, True
        if self._is_on:
            self._add(site, id(frame))

    def _drop_paused(self) -> None:
        """A generator that waits in `yield from` reports no pause. But then its frame has no caller."""
        while self._stack and (frame := self._stack[-1][2]) and frame.f_back is None:
            if self._is_on:
                self._add(PAUSED, id(frame))
            self._pop()

    # Fields

    def _turn_to(self, first: Any) -> None:
        """If the first argument of a call is another server, watch that."""
        watcher = next((each for each in self._watchers if each.server is first), None)
        if watcher is None:
            if type(first) in FIXED or not self._is_a_server(first):
                return
            self._watchers.append(watcher := FieldWatcher(first))
            fields = watcher.fields()
            self._add(FIELDS, (_shared(tuple(fields)), *fields.values()))
        self._add(SERVER, self._watchers.index(watcher))
        for update in watcher.updates():
            self._add(OUTSIDE, update)
        self._watch(watcher)

    def _watch(self, watcher: FieldWatcher | None) -> None:
        self._watcher = watcher
        self._server = watcher.server if watcher else UNKNOWN
        self._the_server = _the_server(type(self._server))

    def _is_a_server(self, thing: object) -> bool:
        """A student's own record of a vote may have a `current_term`, too. But no handler is a method of that."""
        kind = type(thing)
        is_called_by_us = not (self._stack and self._stack[-1][0].is_students)
        may_be = is_called_by_us or issubclass(kind, Core) or hasattr(kind, "on_any_message")
        return may_be and attribute_of(thing, "current_term") is not UNKNOWN

    def _note_updates(self) -> None:
        if self._watcher is not None:
            try:
                for update in self._watcher.updates():
                    self._add(UPDATE, update)
            except Exception as error:
                self._fail(error)


class SlipFinder(Recorder):
    """A recorder that also searches each of the student's lines for a mistake in Python, as a verdict needs."""

    def begin_again(self) -> None:
        """Forget all reports so far."""
        super().begin_again()
        self._looks: dict[Site, int] = {}

    def begin(self, site: Site) -> bool:
        """Note that a statement begins, and search it."""
        super().begin(site)
        self._search(site, sys._getframe(2))
        return True

    def note(self, site: Site, values: tuple[Any, ...]) -> None:
        """Note a report. In a lambda or a comprehension, search the line again, now with its variables."""
        super().note(site, values)
        if site.kind is SiteKind.BIND and not isinstance(site.node, ast.stmt):
            self._search(site, sys._getframe(2))

    def _search(self, site: Site, frame: FrameType) -> None:
        self._looks[site] = self._looks.get(site, 0) + 1
        if self._is_on and site.function.is_students and self._looks[site] <= _MAX_LOOKS:
            self._is_on = False  # the search may read a property of ours
            with suppress(Exception):  # no object of a student, however odd, may keep the lines from being shown
                if slip := mistake_in(Line(frame, site.statement.lineno - site.function.offset)):
                    self._add(SLIP, slip)
            self._is_on = True


class PrintsOf(io.TextIOBase):
    """A stream that gives a recorder all that is printed, and shows none of it."""

    def __init__(self, recorder: Recorder) -> None:
        self._recorder = recorder

    def write(self, text: str) -> int:
        self._recorder.write(text)
        return len(text)


@contextmanager
def record(definition: Any, recorder: Recorder | None = None, *, with_ours: bool = False) -> Iterator[Recorder]:
    """Record a user's code that runs in this block, in this thread. Its results, errors and prints stay the same.

    A generator must be created in such a block, too. Each of its later turns can then have a block of its own, and one
    `TraceBuilder` joins their recordings.

    Args:
        definition: a class of servers, another class or a function. All that it uses by name is recorded.
        recorder: by default, a new one that takes all calls.
        with_ours: whether our own methods of a server are recorded, too.

    Yields:
        The recorder. After the block, even one that has failed, its method `recording` returns what it has heard.
    """
    recorder = recorder or Recorder()
    twins = twins_for(definition, with_ours=with_ours)
    with twins.heard_by(recorder), copying_prints(recorder.write), noting_calls(recorder.started):
        yield recorder


def _is_a_handler(function: Function) -> bool:
    return function.name not in _NO_HANDLERS


def _about_the_missing(started: dict[int, CodeType]) -> str:
    without_twins = {code.co_name for code in started.values() if code not in ORIGINALS}
    missing = sorted(name for name in without_twins if not name.startswith(("<", "__annotate")))
    if not missing:
        return ""
    functions = names([f"`{name}`" for name in missing])
    return f"{functions} ran, but the lab cannot find {inflected(len(missing), 'its', 'their')} lines."


def _error_in_words(error: BaseException) -> str:
    """Name an exception. Those of a student's own classes could run the student's code to describe themselves."""
    kind = type(error)
    has_plain_text = kind.__module__ == "builtins" and all(type(each) in (str, int) for each in error.args)
    return f"{kind.__name__}: {error}"[:200] if has_plain_text else kind.__name__
