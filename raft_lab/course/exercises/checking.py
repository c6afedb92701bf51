"""What happens around every check: the answer's prints are kept back, and a notebook records it for the grader."""

import functools
import io
import sys
from collections.abc import Callable
from typing import Any, TypeVar, cast

from raft_lab.base.garbage import seldom_collecting
from raft_lab.course.exercises.check_modes import awaited, is_recording, may_record, without_records
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.progress.answers import remember
from raft_lab.guard.printing import FirstLines, printing_to

Check = TypeVar("Check", bound=Callable[..., Verdict])


def checks_an_answer(check: Check) -> Check:
    """Decorate the method `check(self, answer, *, seed=0)` of an exercise.

    The decorated method remembers the answer for `my_answer` and for the map. In a notebook, it also records an answer
    that earns points in the cell's output; see `raft_lab.course.records`. What the answer prints appears in the
    verdict's `code`. If a wrong answer has none, its first lines are printed instead.
    """

    @functools.wraps(check)
    @seldom_collecting()
    def checked(exercise: Any, *arguments: Any, **options: Any) -> Verdict:
        def judge() -> Verdict:
            printed = io.StringIO()
            # A check may call that of its base class, which must record nothing.
            with awaited(is_recording()), without_records(), printing_to(FirstLines(printed)):
                verdict = check(exercise, *arguments, **options)
            if not (verdict.passed or verdict.is_reminder or verdict.code):
                sys.stdout.write(printed.getvalue())
            return verdict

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
