"""What happens around every check: the answer prints little, and a notebook records it for the grader."""

import contextlib
import functools
import sys
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from typing import Any, TypeVar, cast

from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.progress.answers import remember
from raft_lab.raft.guard.printing import prints_little

Check = TypeVar("Check", bound=Callable[..., Verdict])

_may_record = ContextVar("may_record", default=True)
_is_brief = ContextVar("is_brief", default=False)


def checks_an_answer(check: Check) -> Check:
    """Decorate the method `check(self, answer, *, seed=0)` of an exercise.

    The decorated method shortens what the answer prints, and remembers the answer for `my_answer` and for the map. In a
    notebook, it also records an answer that earns points in the cell's output; see `raft_lab.grading.records`.
    """

    @functools.wraps(check)
    def checked(exercise: Any, *arguments: Any, **options: Any) -> Verdict:
        def judge() -> Verdict:
            with without_records(), prints_little():  # a check may call that of its base class
                return check(exercise, *arguments, **options)

        # The answer is given by position or by keyword, and exercises have different names for it.
        given = [*arguments, *(value for name, value in options.items() if name != "seed")]
        if not (given and _may_record.get()):
            return judge()  # without an answer, Python reports the missing argument
        answer, seed = given[0], options.get("seed", 0)
        if is_recording():
            from raft_lab.grading.records.recording import judge_and_record

            verdict = judge_and_record(exercise, answer, seed, judge)
        else:
            verdict = judge()
        remember(exercise, answer, verdict)
        return verdict

    return cast(Check, checked)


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
    """Let checks of handlers leave out their searches and some situations. A ✗ is still certain then, but no ✓."""
    token = _is_brief.set(True)
    try:
        yield
    finally:
        _is_brief.reset(token)


def is_brief() -> bool:
    """Return whether this check runs inside `briefly`."""
    return _is_brief.get()


def is_recording() -> bool:
    """Return whether a check should record its answer: in a notebook, if a student's cell has called it."""
    ipython = sys.modules.get("IPython")
    return _may_record.get() and ipython is not None and ipython.get_ipython() is not None
