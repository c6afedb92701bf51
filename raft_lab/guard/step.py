"""Run one step of a student's class: limit its work, check its results, and explain its errors."""

from contextlib import suppress
from contextvars import ContextVar
from functools import lru_cache, partial
from types import FunctionType
from typing import NamedTuple

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import HandlerError, failure_kind_of
from raft_lab.base.own_data import CannotBeKept
from raft_lab.guard.checks import check_results, mistake, with_truth_values
from raft_lab.guard.compared_roles import refuse_compared_roles
from raft_lab.guard.explaining import explain
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.guard.originals import code_of
from raft_lab.guard.overrides import can_return_a_value, methods_with_results
from raft_lab.guard.printing import few_prints, is_searching
from raft_lab.guard.student_code import StudentCode, student_code
from raft_lab.guard.tracing.sites import begin_again, unheard
from raft_lab.guard.work_limit import limited
from raft_lab.raft.clients import Clients
from raft_lab.raft.core import Core
from raft_lab.raft.state import Event, Outcome, Receive, State

_FAILURES = (Exception, SystemExit, GeneratorExit)  # not KeyboardInterrupt: the user must be able to stop a cell


class FailedStep(NamedTuple):
    """A step in which a student's handler has failed, with the message of its `HandlerError`."""

    cls: type[Core]
    state: State
    event: Event
    now: int
    message: str


latest_failure: ContextVar[FailedStep | None] = ContextVar("latest_failure", default=None)
"""A search reports only the message of an error. With this, a verdict can also show the situation and the lines."""


def step(cls: type[Core], state: State, event: Event, now: int) -> Outcome:
    """Do what `Core.step` does, but limit the work, and turn every error into a `HandlerError` that explains it."""
    try:
        code = student_code(cls)
        refuse_compared_roles(cls, code)  # type: ignore[arg-type]
        if is_searching() and not code.opens_a_debugger:  # the limit would also hide the debugger's answers
            with few_prints():
                return _explained_step(cls, code, state, event, now)
        return _explained_step(cls, code, state, event, now)
    except HandlerError as error:
        latest_failure.set(FailedStep(cls, state, event, now, str(error)))
        raise


def _explained_step(cls: type[Core], code: StudentCode, state: State, event: Event, now: int) -> Outcome:
    event_name = type(event.message if isinstance(event, Receive) else event).__name__
    try:
        server = cls(state, now)

        def handle_and_freeze() -> Outcome:  # to freeze a server also calls methods that a class can override
            server._handle(event)
            return _checked_outcome(server, code, state, event_name)

        where = f"{state.id} while handling {event_name}"
        outcome: Outcome = limited(cls, where, handle_and_freeze, entries=len(state.log))
        return outcome
    except _FAILURES as error:
        failed = f"{cls.__name__} failed on {state.id} while handling {event_name}"
        # An error about None often appears far from its cause, which is a method without a `return`.
        if "None" in str(error) and (method := _method_without_return(cls, state, event, now)):
            if _is_own_question(cls, method) and can_return_a_value(code_of(getattr(cls, method))):
                begin_again()
                return step(_with_truth_values(cls, method), state, event, now)  # type: ignore[arg-type]
            raise HandlerError(f"{failed}: {mistake('returned nothing', cls, method=method)}") from error
        if isinstance(error, CannotBeKept):
            raise HandlerError(f"{failed}: {error}") from None
        if isinstance(error, HandlerError):
            raise
        raise HandlerError(f"{failed}: {explain(error)}", kind=failure_kind_of(error)) from error


def _checked_outcome(server: Core, code: StudentCode, before: State, event_name: str) -> Outcome:
    """Check what a handler has left behind, and freeze it."""
    cls = type(server)
    try:
        if code.uses_numpy:
            vars(server).update(without_numpy(vars(server)))
        _settle_truth_values(server)
        check_results(server, before.id)
        return server._outcome(before)
    except (AttributeError, RecursionError) as error:
        why = "a value is nested without an end" if isinstance(error, RecursionError) else str(error)
        raise HandlerError(
            f"{cls.__name__} left {before.id} invalid while handling {event_name}: {why}", kind=failure_kind_of(error)
        ) from error


def _settle_truth_values(server: Core) -> None:
    """Put True or False into the messages. A method that can never say yes has only lost its `return`."""
    cls = type(server)
    for position, message in enumerate(server._outbox):
        if (settled := with_truth_values(message)) is not message:
            if method := _never_says_yes(cls):  # type: ignore[arg-type]
                raise HandlerError(mistake("returned nothing", cls, method=method))
            server._outbox[position] = settled


@lru_cache(maxsize=16)
def _never_says_yes(cls: type[Core]) -> str:
    """Return the name of a student's method that must say yes or no, but can only return None. Otherwise, ''."""
    questions = (name for name in sorted(methods_with_results()) if _is_own_question(cls, name))
    return next((name for name in questions if not can_return_a_value(code_of(getattr(cls, name)))), "")


def _method_without_return(cls: type[Core], state: State, event: Event, now: int) -> str:
    """Repeat a step that failed. Return the name of the first method that returned None instead of a result, or ''."""
    returned_none: list[str] = []

    def call_and_watch(server: Core, name: str, *arguments: object) -> object:
        result = getattr(cls, name)(server, *arguments)
        if result is None:
            returned_none.append(name)
        return result

    with suppress(*_FAILURES), unheard():
        server = cls(state, now)
        for name in methods_with_results():
            if not is_ours(getattr(cls, name)):  # on this one object, wrap the student's method
                vars(server)[name] = partial(call_and_watch, server, name)
        limited(cls, state.id, server._handle, event)
    return returned_none[0] if returned_none else ""


def _is_own_question(cls: type[Core], name: str) -> bool:
    """Return whether a student has written this method, which must say yes or no."""
    method = getattr(cls, name, None)
    is_own = isinstance(method, FunctionType) and not is_ours(method)
    return is_own and getattr(Clients, name).__annotations__["return"] in (bool, "bool")


@lru_cache(maxsize=16)
def _with_truth_values(cls: type[Core], name: str) -> type[Core]:
    """Return a subclass in which this method returns False in place of None."""

    def truth_value(server: Core, *arguments: object) -> bool:
        return bool(getattr(cls, name)(server, *arguments))

    return type(cls.__name__, (cls,), {name: truth_value, "__module__": cls.__module__})
