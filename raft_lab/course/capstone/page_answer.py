"""Everything in the check that touches the student's class. In the grader, this part runs in another process."""

import linecache
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from itertools import chain, pairwise
from traceback import walk_stack
from types import FrameType, FunctionType
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.check.compare.purity import refuse_impure
from raft_lab.check.directed_runs.directed_run import CRASH, LEADER
from raft_lab.course.capstone.own_work import borrowed
from raft_lab.course.capstone.partner import partner
from raft_lab.course.capstone.stages import names_that_play, names_up_to
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.guard.printing import silence
from raft_lab.guard.student_code import functions_in, student_code
from raft_lab.guard.tracing.listing import CodeLine, lines_run
from raft_lab.guard.work_limit import is_students_file
from raft_lab.one_page.fields import first_fields
from raft_lab.one_page.host import Host, hosted
from raft_lab.one_page.page import Page, instructions_of
from raft_lab.one_page.raft import Raft
from raft_lab.raft import Event, Server, State

_HANDLERS = ("on_", "become_")  # how their names begin
_USUAL_FIELDS = frozenset(vars(Raft("S1", [], None)))  # type: ignore[no-untyped-call]


class PageAnswer:
    """A student's page, as the check sees it. Apart from `server`, all methods return plain values.

    Args:
        page: what the student has given to `check`.
    """

    def __init__(self, page: Any) -> None:
        self._page = page

    def refusal(self) -> str:
        """Return why the page cannot be checked, or ''."""
        if not isinstance(self._page, type):
            return "Give check() your class itself, as in YOUR_RAFT.check(Raft)."
        return borrowed(self._page) or not_allowed(self._page)

    def obstacle(self, stage: int) -> str:
        """Return why the page cannot run up to this stage, such as a misspelled handler; or ''."""
        try:
            server = self.server(stage, Server.max_entries_per_message)
            # This only reads the code, since the host watches what it does.
            refuse_impure(server if stage == CRASH else _code_up_to(self._page, stage), sample=())
        except HandlerError as error:
            return str(error)
        return ""

    def defines(self) -> tuple[str, ...]:
        """Return the names that the stages need and the page has."""
        return tuple(name for name in names_up_to(CRASH) if hasattr(self._page, name))

    def server(self, stage: int, entries_per_message: int) -> type[Server]:
        """Return a shop that runs the page up to this stage. The engine plays the others; see stages.py."""
        return hosted(self._page, partner(entries_per_message), only=names_that_play(stage))

    def lines(self, stage: int, entries_per_message: int, state: State, event: Event) -> tuple[tuple[Any, ...], ...]:
        """Return the fields of each `CodeLine` that runs when such a `server` handles an event."""
        server = self.server(stage, entries_per_message)
        return tuple(tuple(line) for line in lines_run(lambda: server.step(state, event), server, _HANDLERS))

    def functions_called(self, stage: int, entries_per_message: int, state: State, event: Event) -> tuple[str, ...]:
        """Return the names of the student's handlers that run in such a step, and of the functions that they call.

        Points can depend on this, so it does not use a recording, which ends in a long step.
        """
        called = set()

        def note_call(frame: FrameType, happening: str, _: object) -> None:
            is_students = happening == "call" and is_students_file(frame.f_code.co_filename)
            if is_students and any(caller.f_code.co_name.startswith(_HANDLERS) for caller, _ in walk_stack(frame)):
                called.add(frame.f_code.co_name)

        server, profiler = self.server(stage, entries_per_message), sys.getprofile()
        sys.setprofile(note_call)
        try:
            with suppress(HandlerError), silence():
                server.step(state, event)
        finally:
            sys.setprofile(profiler)
        return tuple(sorted(called))

    def lines_of_persistent(self) -> tuple[tuple[Any, ...], ...]:
        """Return the fields of each `CodeLine` that sets `persistent`, in the cell or file of the page's `__init__`."""
        code = getattr(self._page.__init__, "__code__", None)
        source = enumerate(linecache.getlines(code.co_filename) if code else [], start=1)
        lines = (CodeLine(number, f"class {self._page.__name__}", text.rstrip()) for number, text in source)
        return tuple(tuple(line) for line in lines if re.match(r"\s+persistent\b.*=", line.text))

    def own_fields(self, functions: tuple[str, ...] | None = None) -> tuple[str, ...]:
        """Return the added fields of the state and the messages that these functions use. By default, all count."""
        page = Page(self._page)
        forms = (page.entry, *page.messages.values())
        first = first_fields(page, "S1", ("S2", "S3"), Host(None))
        added = page.written.union(first, *(form.own_fields for form in forms))
        added.difference_update(_USUAL_FIELDS, *(form.usual_fields for form in forms))
        added -= {name for name, value in first.items() if value == "S1"}  # other names for `id`
        used: set[str] = set()
        for code in page.namespaces:
            is_wanted = functions is None or any(name in functions for name in code.co_qualname.split("."))
            if is_wanted and code.co_name != "__init__":
                used.update(code.co_names)
        return tuple(sorted(added & used))

    def reassigned_fields(self) -> tuple[str, ...]:
        """Return the fields of the state that the page also assigns outside of `__init__`."""
        page = Page(self._page)
        assigned: set[str] = set()
        for code in page.namespaces:
            if code.co_name != "__init__":
                assigned.update(each.argval for each in instructions_of(code) if each.opname == "STORE_ATTR")
        return tuple(sorted(assigned.intersection(first_fields(page, "S1", ("S2", "S3"), Host(None)))))

    def fields_of_entries(self) -> tuple[str, ...]:
        """Return the fields that the page has added to its entries."""
        return Page(self._page).entry.own_fields


def _code_up_to(page: type, stage: int) -> type[Server]:
    """Return a class that leads `refuse_impure` only to the handlers up to this stage, and to the methods they name."""
    reached = {}
    waiting = ["__init__", *names_up_to(stage)]
    if stage >= LEADER:  # the engine's candidate calls it
        waiting.append("become_leader")
    while waiting:
        name = waiting.pop()
        if name not in reached:
            reached[name] = functions_in(getattr(page, name, None))
            waiting += [used for function in reached[name] for used in _names_on_self(function)]
    users_code = type("UsersCode", (), {"_methods": tuple(chain.from_iterable(reached.values()))})
    return type(page.__name__, (users_code, Server), {})


def _names_on_self(function: FunctionType) -> Iterator[str]:
    """Yield each name that follows `self.`, so that `self.log.append` does not count as a method of the page."""
    for code in student_code(function).codes.values():
        for owner, attribute in pairwise(instructions_of(code)):
            if attribute.opname == "LOAD_ATTR" and owner.argrepr.endswith("self"):
                yield attribute.argval
