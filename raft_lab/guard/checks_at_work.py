"""Tell whether a check of an exercise is running. It takes thousands of steps, and any of them several times."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

_is_checking = ContextVar("is_checking", default=False)


@contextmanager
def checking() -> Iterator[None]:
    """Let clusters record no lines in this block, and let any handler be repeated."""
    token = _is_checking.set(True)
    try:
        yield
    finally:
        _is_checking.reset(token)


def is_checking() -> bool:
    """Return whether this thread is inside `checking`."""
    return _is_checking.get()
