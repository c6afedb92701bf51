"""Keep an answer from handing its task to our own code, in a notebook and in the grader alike.

Names prove little: a student's helper may be called like ours, and ours can be reached in many ways. So we watch the
calls. During a check, each of our functions that would solve the task refuses to work for the answer.
"""

import contextlib
import functools
import pkgutil
import sys
from collections.abc import Iterable, Iterator
from types import FrameType, FunctionType
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.course.folders import folder_of
from raft_lab.course.lessons.declaration import task_of
from raft_lab.guard.student_code import functions_in, student_code
from raft_lab.guard.work_limit import is_students_file
from raft_lab.raft import Server


class Borrowed(HandlerError):
    """An answer uses one of our functions that solve its task."""


def borrowing(name: str) -> Borrowed:
    """Return the error for an answer that uses our function with this name."""
    return Borrowed(f"Your code uses raft_lab's own {name}, which does this task for you. Please do without it.")


def missing_from_raft(exercise: object) -> list[tuple[type, str]]:
    """Return the name of each method that students must write, after the class of the engine that defines it."""
    return [(cls, name) for cls in Server.__mro__ for name in getattr(exercise, "missing", ()) if name in vars(cls)]


@contextlib.contextmanager
def kept_from(answer: Any, exercise: object) -> Iterator[None]:
    """Let our functions that solve an exercise raise `Borrowed` if this answer calls them. Other callers still may.

    Raises:
        Borrowed: the answer has its own name for such a function, so that we would not see the calls.
    """
    with contextlib.ExitStack() as restoring:
        if callable(answer):
            for cls, name in missing_from_raft(exercise):
                restoring.enter_context(_guarded(cls, name, answer, student_code(answer).functions))
            for owner, name in _solved_elsewhere(exercise):
                restoring.enter_context(_guarded(owner, name, answer, _asked_for(answer, exercise)))
        yield


def _solved_elsewhere(exercise: object) -> Iterator[tuple[object, str]]:
    """Yield our functions that solve a task, apart from the methods that it takes out of `Server`."""
    task = task_of(exercise)
    if task is None or not task.is_ours:
        return
    for path in folder_of(task.lesson).read("solutions.toml").get("solved_by", {}).get(task.name, ()):
        owner, _, name = path.rpartition(".")
        yield pkgutil.resolve_name(f"raft_lab.{owner}"), name


def _asked_for(answer: Any, exercise: object) -> tuple[FunctionType, ...]:
    """Return the functions that the task asks for. A class's other methods may need `quorum_min`, as in lesson 02."""
    methods = [getattr(answer, name, None) for name in getattr(exercise, "missing", ())]
    return functions_in(methods) or student_code(answer).functions


@contextlib.contextmanager
def _guarded(owner: object, name: str, answer: Any, callers: Iterable[FunctionType]) -> Iterator[None]:
    """Let the function `name` of a class or module refuse to run inside one of the `callers`."""
    original = vars(owner)[name]
    if original in _named_by(answer):
        raise borrowing(name)
    codes = {id(caller.__code__) for caller in callers}
    if not (codes and isinstance(original, FunctionType)):  # such as the grader's proxy, which has no student's code
        yield
        return

    @functools.wraps(original)
    def guard(*arguments: Any, **options: Any) -> Any:
        frame: FrameType | None = sys._getframe(1)
        while frame is not None:
            if id(frame.f_code) in codes:
                raise borrowing(_called_by_the_student(sys._getframe(1), name))
            frame = frame.f_back
        return original(*arguments, **options)

    setattr(owner, name, guard)
    try:
        yield
    finally:
        setattr(owner, name, original)


def _called_by_the_student(frame: FrameType, name: str) -> str:
    """Return the name that the student's own line has called, given that `frame` calls `name`."""
    while frame.f_back is not None and not is_students_file(frame.f_code.co_filename):
        frame, name = frame.f_back, frame.f_code.co_name
    return name


def _named_by(answer: Any) -> list[FunctionType]:
    """Return the functions that an answer has looked up before the check, as in `tally = Server.tally`."""
    code = student_code(answer)
    values = [answer, *(binding.value for binding in code.bindings)]
    for function in code.functions:
        values += [function.__defaults__, function.__kwdefaults__]
    values += [value.func for value in values if isinstance(value, functools.partialmethod)]
    return [function for value in values for function in functions_in(value)]
