"""The errors that raft_lab raises. Their messages name the cause, and what would help."""

from enum import StrEnum, auto


class FailureKind(StrEnum):
    """How a user's code has failed, if searches or the grader must treat that differently from an ordinary error."""

    STEP_LIMIT = auto()  # it did too much work in one step
    TOTAL_LIMIT = auto()  # it did too much work in all steps together
    ENDLESS = auto()  # its calls, its retries or the nesting of a value never end
    TIMED_OUT = auto()  # its process did not reply in time
    FLOOD = auto()  # its process writes, or sends messages, without bounds
    KILLED = auto()  # something else ended its process
    NOT_STARTED = auto()  # its process could not be started


TOO_MUCH_WORK = (FailureKind.STEP_LIMIT, FailureKind.TOTAL_LIMIT, FailureKind.ENDLESS)
"""The failures that are found by counting, and so do not depend on the machine."""


class _AdvisedRefusal(str):
    """A refusal that ends with advice in Python. `plain` is its text without that advice."""

    plain: str


def with_python(plain: str, advice: str) -> str:
    """Return a refusal with advice that only callers in Python get. Someone who has clicked sees only `plain`.

    Pass the result on as it is. A text that is built from it no longer knows where the advice begins.

    Args:
        plain: why the action is refused, without any Python.
        advice: the rest of the message, beginning with its punctuation.
    """
    refusal = _AdvisedRefusal(plain + advice)
    refusal.plain = plain
    return refusal


def without_python(refusal: str | None) -> str:
    """Return a refusal as a picture shows it, or '' if there is none."""
    return refusal.plain if isinstance(refusal, _AdvisedRefusal) else refusal or ""


class RaftLabError(Exception):
    """The base class of raft_lab's own errors. A wrong argument may raise `ValueError` or `TypeError` instead."""


class HandlerError(RaftLabError):
    """A `Server` subclass declares something invalid, or its handler failed or left something invalid behind.

    Args:
        *args: the message, as for any exception.
        kind: how it failed.

    Attributes:
        kind: how it failed, such as "step_limit" for an endless loop. It is None for an ordinary error.
    """

    kind: FailureKind | None = None

    def __init__(self, *args: object, kind: FailureKind | None = None) -> None:
        super().__init__(*args)
        self.kind = kind


class ImpureHandler(HandlerError):
    """A handler uses, or changes, something besides its server's state and the message."""


class TraceError(RaftLabError):
    """A file or share line cannot be read or written."""


def failure_kind_of(error: BaseException) -> FailureKind | None:
    """Return how a user's code has failed if it raised this error, or None for an ordinary error."""
    if isinstance(error, RecursionError):
        return FailureKind.ENDLESS
    return error.kind if isinstance(error, HandlerError) else None


def unclear_truth(result: str, advice: str) -> TypeError:
    """Return the error for `if result:`, where a result has more than one meaning, or no answer yet.

    Args:
        result: what was tested, such as "a report of fuzz".
        advice: a sentence that names the attribute to test instead, without a full stop.
    """
    return TypeError(f"{result} is neither true nor false. {advice}")
