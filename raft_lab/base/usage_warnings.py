"""Warnings about code that runs, but probably does not do what its author meant.

If a call can only be a mistake, or would give a wrong result or lose something, raft_lab raises an error. It warns only
if the call does just what it says, and a correct program might make it, too.
"""

import dis
import functools
import sys
import warnings
from collections.abc import Callable, Collection
from types import FrameType
from typing import Any, NoReturn, cast

_PACKAGE = __name__.partition(".")[0]


def warn(text: str) -> None:
    """Show a warning, and point at the user's line that led to it."""
    frame: FrameType | None = sys._getframe()
    level = 1
    while frame is not None and frame.f_back is not None and _runs_our_code(frame):
        frame = frame.f_back
        level += 1
    warnings.warn(text, stacklevel=level)


def _runs_our_code(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).partition(".")[0] == _PACKAGE


def is_called_by_user() -> bool:
    """Return whether the function that asks this was called directly by code outside this package."""
    return not _runs_our_code(_outside_wrappers(sys._getframe(2)))


def is_discarded_by_user() -> bool:
    """Return whether a user has called the function that asks this, and will neither use nor show its result."""
    caller = _outside_wrappers(sys._getframe(2))
    if _runs_our_code(caller):
        return False
    later = (instruction for instruction in dis.get_instructions(caller.f_code) if instruction.offset > caller.f_lasti)
    return next(later).opname == "POP_TOP"


def is_followed_by(methods: Collection[str]) -> bool:
    """Return whether a user has called the function that asks this, and names one of the methods later in that line."""
    caller = _outside_wrappers(sys._getframe(2))
    if _runs_our_code(caller):
        return False
    later = (instruction for instruction in dis.get_instructions(caller.f_code) if instruction.offset > caller.f_lasti)
    in_that_line = (one for one in later if one.positions and one.positions.lineno == caller.f_lineno)
    return any(instruction.argval in methods for instruction in in_that_line)


def _outside_wrappers(caller: FrameType) -> FrameType:
    """Return the real caller. The wrapper that explains wrong arguments is none."""
    while caller.f_back is not None and caller.f_globals.get("__name__") == f"{_PACKAGE}.base.guesses":
        caller = caller.f_back
    return caller


def check_comparisons(kind: type, suspects: tuple[type, ...], check: Callable[[Any, Any], None]) -> None:
    """Make a dataclass notice if a user compares it with something that it can never equal, with `==` or `!=`.

    Args:
        kind: the dataclass.
        suspects: the types of the other side that can be a mistake.
        check: gets both sides of such a comparison. It may warn, or raise an error.
    """
    are_equal: Any = kind.__eq__

    def compare(self: object, other: object) -> Any:
        if type(other) is type(self):
            return are_equal(self, other)
        if isinstance(other, suspects) and is_called_by_user():
            check(self, other)
        return NotImplemented

    kind.__eq__ = compare  # type: ignore[assignment,method-assign]


def only_on_the_class[T](constructor: T) -> T:
    """Make a class method that returns a new object, such as `Cluster.load`, refuse to be called on an existing one.

    `cluster.load(path)` looks as if it changed `cluster`, but it would not.
    """
    return cast("T", _Constructor(cast("Any", constructor).__func__))


class _Constructor(classmethod):  # type: ignore[type-arg]
    """A class method that notices whether it was looked up on the class or on an object."""

    def __get__(self, instance: Any, owner: type | None = None) -> Any:
        method = super().__get__(instance, owner)
        if instance is None:
            return method

        @functools.wraps(method)
        def refuse(*_by_place: Any, **_by_name: Any) -> NoReturn:
            kind, name = type(instance).__name__, method.__name__
            raise TypeError(
                f"{name}() returns a new {kind}, and cannot change the one that you called it on. "
                f"Call it on the class, and keep the result: new = {kind}.{name}(…)"
            )

        return refuse
