"""How the running check works: whether it records its answer, whether it is brief, and who waits for it."""

import contextlib
import sys
from collections.abc import Iterator
from contextvars import ContextVar

_may_record = ContextVar("may_record", default=True)
_is_brief = ContextVar("is_brief", default=False)
_is_awaited = ContextVar("is_awaited", default=False)


@contextlib.contextmanager
def without_records() -> Iterator[None]:
    """Let checks record nothing, because another check or the grader calls them."""
    token = _may_record.set(False)
    try:
        yield
    finally:
        _may_record.reset(token)


@contextlib.contextmanager
def briefly() -> Iterator[None]:
    """Let checks leave out their searches, and some situations or runs. A ✗ is still certain then, but no ✓."""
    token = _is_brief.set(True)
    try:
        yield
    finally:
        _is_brief.reset(token)


@contextlib.contextmanager
def awaited(by_a_student: bool) -> Iterator[None]:
    """Say whether a student waits for the check in a notebook, rather than a grader or a script."""
    token = _is_awaited.set(by_a_student)
    try:
        yield
    finally:
        _is_awaited.reset(token)


def is_awaited() -> bool:
    """Return whether a student waits for this check. It may then report a slip before it has counted any points."""
    return _is_awaited.get()


def is_brief() -> bool:
    """Return whether this check runs inside `briefly`."""
    return _is_brief.get()


def may_record() -> bool:
    """Return whether this check runs outside `without_records`."""
    return _may_record.get()


def is_recording() -> bool:
    """Return whether a check should record its answer: in a notebook, if a student's cell has called it."""
    ipython = sys.modules.get("IPython")
    return may_record() and ipython is not None and ipython.get_ipython() is not None
