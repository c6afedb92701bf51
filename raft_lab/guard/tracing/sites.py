"""The places at which a twin reports, and the listener that hears it. See `twins.py`."""

import ast
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from enum import Enum, auto
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from raft_lab.guard.tracing.source import Function


class SiteKind(Enum):
    """What a site reports. The first goes to `Listener.begin`, the next two to `value`, and all others to `note`."""

    STATEMENT = auto()  # a statement begins, or a `while` tests its condition again
    VALUE = auto()  # an expression has a value
    TEST = auto()  # a condition, or a part of one, is true or false
    CALL = auto()  # the function begins, with these parameters
    BIND = auto()  # an assignment, a loop, a `with`, a comprehension or a lambda has given values to these names
    CASE = auto()  # a pattern fits, and has given values to these names
    ERROR = auto()  # an exception leaves a block, or an `except` catches it
    PAUSE = auto()  # a generator yields
    RESUME = auto()  # a generator runs, in this frame
    LEAVE = auto()  # the function ends, in whatever way


@dataclass(eq=False, slots=True)
class Site:
    """A place in a function. A twin has its sites as constants, and calls their methods.

    Attributes:
        kind: what it reports.
        node: the syntax that it reports on.
        statement: the statement that contains it. For a `CALL` or a `LEAVE`, that is the definition.
        function: the function that contains it.
        names: the variables whose values it reports.
        is_deferred: whether it is in a lambda or a generator expression, which may run during another statement.
        bound_by: for a variable of a comprehension or a lambda, the name or parameter that introduces it.
        may_write: whether its statement can change a field.
    """

    kind: SiteKind
    node: ast.AST
    statement: ast.stmt
    function: "Function"
    names: tuple[str, ...] = ()
    is_deferred: bool = False
    bound_by: ast.AST | None = None
    may_write: bool = False

    @property
    def text(self) -> str:
        """Its code, on one line."""
        return " ".join((ast.get_source_segment("".join(self.function.lines), self.node) or "").split())

    @property
    def can_be_skipped(self) -> bool:
        """Whether a listener's `begin` can keep its statement from running."""
        return self.kind is SiteKind.STATEMENT and isinstance(self.node, SKIPPABLE)

    def begin(self) -> bool:
        """Report a statement, and return whether it should run."""
        return (heard_by := _current()) is None or heard_by.begin(self)

    def value(self, value: Any) -> Any:
        """Report a value, and return the one with which the code goes on."""
        return value if (heard_by := _current()) is None else heard_by.value(self, value)

    def note(self, *values: Any) -> bool:
        """Report anything else. Return True, so that this can be a part of a condition."""
        if (heard_by := _current()) is not None:
            heard_by.note(self, values)
        return True

    def pause(self, value: Any) -> Any:
        """Report that a generator is about to yield a value, and return that."""
        self.note()
        return value

    def resume(self, value: Any = True) -> Any:
        """Report which generator is running, and pass a value on."""
        self.note(sys._getframe(1))
        return value


SKIPPABLE = (ast.Expr, ast.Assign, ast.AugAssign, ast.AnnAssign, ast.Delete, ast.Return, ast.Break, ast.Continue)


class Listener:
    """Hears what twins do. This one changes nothing; a subclass can record, or make the code take another way.

    To flip a condition or shift a number, return another value from `value`. To skip a line, return False from `begin`.
    To stop an endless loop, raise a `BaseException` there.
    """

    def begin(self, site: Site) -> bool:
        """Hear that a statement begins. Return whether it should run, which counts if it `can_be_skipped`."""
        return True

    def value(self, site: Site, value: Any) -> Any:
        """Hear a value, and return the one with which the code goes on. That of a `TEST` is True or False."""
        return value

    def note(self, site: Site, values: tuple[Any, ...]) -> None:
        """Hear any other report. Usually, `values` are those of the site's `names`."""

    def begin_again(self) -> None:
        """Hear that the step is taken once more, and that only the new attempt counts."""


listener: ContextVar[Listener | None] = ContextVar("listener", default=None)
"""Without a listener, as in another thread, a twin does just what its original does."""
_current = listener.get


def begin_again() -> None:
    """Tell the listener, if there is one, that the step is taken once more."""
    if (heard_by := _current()) is not None:
        heard_by.begin_again()


@contextmanager
def unheard() -> Iterator[None]:
    """Let no listener hear what runs in this block, because it is no part of the step."""
    token = listener.set(None)
    try:
        yield
    finally:
        listener.reset(token)
