"""What happens around every check: the answer prints little, and a notebook records it for the grader."""

import functools
from collections.abc import Callable
from typing import Any, TypeVar, cast

from raft_lab.base.garbage import seldom_collecting
from raft_lab.course.exercises.check_modes import is_recording, may_record, without_records
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.progress.answers import remember
from raft_lab.raft.guard.printing import prints_little

Check = TypeVar("Check", bound=Callable[..., Verdict])


def checks_an_answer(check: Check) -> Check:
    """Decorate the method `check(self, answer, *, seed=0)` of an exercise.

    The decorated method shortens what the answer prints, and remembers the answer for `my_answer` and for the map. In a
    notebook, it also records an answer that earns points in the cell's output; see `raft_lab.course.records`.
    """

    @functools.wraps(check)
    @seldom_collecting()
    def checked(exercise: Any, *arguments: Any, **options: Any) -> Verdict:
        def judge() -> Verdict:
            with without_records(), prints_little():  # a check may call that of its base class
                return check(exercise, *arguments, **options)

        # The answer is given by position or by keyword, and exercises have different names for it.
        given = [*arguments, *(value for name, value in options.items() if name != "seed")]
        if not (given and may_record()):
            return judge()  # without an answer, Python reports the missing argument
        answer, seed = given[0], options.get("seed", 0)
        if is_recording():
            from raft_lab.course.records.recording import judge_and_record

            verdict = judge_and_record(exercise, answer, seed, judge)
        else:
            verdict = judge()
        remember(exercise, answer, verdict)
        return verdict

    return cast(Check, checked)
