"""What happens around every check: the answer's prints are kept back, and a notebook records it for the grader."""

import functools
import inspect
import io
import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import FailureKind
from raft_lab.base.garbage import seldom_collecting
from raft_lab.course.exercises.check_modes import awaited, is_recording, may_record, without_records
from raft_lab.course.exercises.feedback.reached_lines import watching_lines
from raft_lab.course.exercises.our_answers import Borrowed, kept_from
from raft_lab.course.exercises.own_methods import is_empty
from raft_lab.course.exercises.record import note_of_failure
from raft_lab.course.exercises.verdict import Verdict, reminder_to_write, with_remark
from raft_lab.course.exercises.way_out import with_a_way_out
from raft_lab.course.own_raft.sections import OF_THE_STACK, Section, section_of
from raft_lab.course.progress.answers import remember
from raft_lab.guard.checks_at_work import checking
from raft_lab.guard.printing import FirstLines, printing_to, silence
from raft_lab.guard.python_mistakes.remarks import remark_on_breakpoints

if TYPE_CHECKING:
    from raft_lab.sim.why.hop import Hop


class _Interrupted(KeyboardInterrupt):
    """The student has stopped a check. Like any interrupt, this also stops the cells that wait behind it."""

    def _render_traceback_(self) -> list[str]:
        """Let a notebook show one line. The traceback would contain only the check's own code."""
        return ["You stopped the check, so there is no verdict. To repeat it, run the cell again."]


def checks_an_answer[Check: Callable[..., Verdict]](check: Check) -> Check:
    """Decorate the method `check(self, answer, *, seed=0)` of an exercise.

    The decorated method remembers the answer for `my_answer` and for the map. In a notebook, it also records an answer
    that earns points in the cell's output; see `raft_lab.course.records`. What the answer prints appears in the
    verdict's `code`. If a wrong answer has none, its first lines are printed instead. In a lesson, the verdict may
    offer our answer; see `way_out.py`. There, an answer can also use other tasks' helpers; see `own_raft/lending.py`.
    """

    @functools.wraps(check)
    @seldom_collecting()
    def checked(exercise: Any, *arguments: Any, **options: Any) -> Verdict:
        section = section_of(exercise)

        def judge() -> Verdict:
            if given and section in OF_THE_STACK and is_empty(given[0]) and given[0].__name__ != "<lambda>":
                return reminder_to_write([given[0].__name__], "below “# YOUR CODE”")  # one draft has no `pass`
            printed = io.StringIO()
            # A check may call that of its base class, which must record nothing.
            with awaited(is_recording()), without_records(), checking(), printing_to(FirstLines(printed)):
                try:
                    with kept_from(given[0] if given else None, exercise):
                        verdict = check(exercise, *arguments, **options)
                except Borrowed as error:
                    verdict = Verdict(False, str(error))
            if not (verdict.passed or verdict.is_reminder or verdict.code):
                sys.stdout.write(printed.getvalue())
            return _with_a_cause_on_demand(verdict, exercise, given[0])

        # The answer is given by position or by keyword, and exercises have different names for it.
        given = [*arguments, *(value for name, value in options.items() if name != "seed")]
        if not (given and may_record()):
            return judge()  # without an answer, Python reports the missing argument
        answer, seed = given[0], options.get("seed", 0)
        if not is_recording():
            verdict = judge()
        elif section:
            verdict = _with_helpers(answer, section, lambda: _for_a_student(exercise, answer, seed, judge))
        else:
            verdict = _for_a_student(exercise, answer, seed, judge)
        verdict = _with_a_run_of_programs(verdict, exercise, answer, seed)
        remember(exercise, answer, verdict)
        if section and verdict.passed and is_recording():
            from raft_lab.course.own_raft.passing import after_joining  # a check that fails needs no file

            return after_joining(verdict, section)
        return verdict

    return cast(Check, checked)


def _with_a_cause_on_demand(verdict: Verdict, exercise: Any, answer: Any) -> Verdict:
    """Let `Verdict.why` make the run that shows a mistake. Only a notebook has made it already."""
    can_be_repeated = verdict.failure_kind in (None, FailureKind.STEP_LIMIT)
    if verdict.passed or verdict.is_reminder or not (can_be_repeated and hasattr(exercise, "_run_for")):
        return verdict

    def find_cause() -> "Hop | None":
        from raft_lab.course.exercises.feedback.workbench import cause_of  # the grader never asks

        return cause_of(verdict, exercise, answer)

    return replace(verdict, _find_cause=find_cause)


def _with_a_run_of_programs(verdict: Verdict, exercise: Any, answer: Any, seed: int) -> Verdict:
    """Give the verdict on a wrong store, client or elector its cause and its lines, and in a notebook its workbench."""
    is_a_mistake = not (verdict.passed or verdict.is_reminder)
    if not (is_a_mistake and hasattr(exercise, "_run_of_programs") and inspect.isfunction(answer)) or is_ours(answer):
        return verdict
    with silence(), suppress(Exception):  # no answer, however odd, may lose its verdict over a picture
        from raft_lab.course.pictures.programs.causes import listing_of  # other tasks need none of this

        if (run := exercise._run_of_programs(verdict, answer, seed)) is None:
            return verdict
        if run.cause:
            verdict = replace(verdict, _cause=run.cause, code=tuple(listing_of(run.cause)))
        if is_recording():
            from raft_lab.course.pictures.programs.widget import workbench_of

            verdict = verdict._showing(widget=workbench_of(run))
    return verdict


def _with_helpers(answer: Any, section: Section, judge: Callable[[], Verdict]) -> Verdict:
    """Return the verdict on an answer that may use the helpers of other tasks."""
    from raft_lab.course.own_raft.lending import lend_helpers, remark_on  # only a notebook has the student's file
    from raft_lab.course.records.recording import publish_after_the_cell

    helpers = lend_helpers(answer, section)
    verdict = judge()
    if verdict.is_reminder:
        return verdict
    if not verdict.passed and (used := (*helpers.lent, *helpers.lacking)):
        publish_after_the_cell({"text/html": note_of_failure(used), "text/plain": ""})
    return with_remark(verdict, remark_on(helpers, verdict.passed))


def _for_a_student(exercise: Any, answer: Any, seed: int, judge: Callable[[], Verdict]) -> Verdict:
    """Return the verdict in a notebook: with the record for the grader, and with help for a student who is stuck."""
    try:
        from raft_lab.course.records.recording import judge_and_record

        with watching_lines(answer) as unreached:
            verdict = judge_and_record(exercise, answer, seed, judge)
        if not callable(answer):
            return verdict
        if "breakpoint()" not in verdict.summary:  # the capstone refuses it
            verdict = with_remark(verdict, remark_on_breakpoints(answer))
        verdict = with_a_way_out(verdict, exercise, answer)
        if section_of(exercise) in OF_THE_STACK and (verdict.passed or verdict.is_reminder):
            from raft_lab.course.own_raft.milestones import on_the_stack  # other tasks need no cluster

            return on_the_stack(verdict, exercise, answer)
        if not hasattr(exercise, "_run_for"):
            return verdict
        from raft_lab.course.exercises.feedback.workbench import with_a_workbench  # other tasks need no comparisons

        return with_a_workbench(verdict, exercise, answer, unreached)
    except KeyboardInterrupt:
        raise _Interrupted from None
