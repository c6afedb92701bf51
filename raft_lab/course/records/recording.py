"""Record an answer that earns points in a notebook, or warn the student at once that it cannot be recorded."""

import contextlib
import io
import logging
import sys
from collections.abc import Callable, Iterator
from dataclasses import replace
from html import escape
from typing import Any

from IPython.core.displaypub import CapturingDisplayPublisher

from raft_lab.authorship import is_ours
from raft_lab.check.handlers.student_code import functions_in
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task, task_of
from raft_lab.course.records.output import Record
from raft_lab.course.records.program import program_of
from raft_lab.course.records.rehearsal import rehearse
from raft_lab.course.records.sources import CannotRecord

KEEP_THE_OUTPUT = "If you hand this in, save the notebook with this output. It records the answer that was checked."
MAY_GET_NO_POINTS = "If you hand this in, it may get no points"
_NOT_RECORDED = "⚠ The grader may not be able to run this answer."
_WHAT_TO_DO = "Change the answer so that it does without this, and check it again."


def judge_and_record(exercise: object, answer: Any, seed: int, judge: Callable[[], Verdict]) -> Verdict:
    """Return the verdict of `judge` on an answer. If it earns points in a graded task, record it in the output."""
    task = task_of(exercise)
    if task is None:
        return judge()
    record = _record_of(task, answer)  # first, since the check may change the answer's variables
    verdict = judge()
    if not verdict.points:
        return verdict
    record = _rehearsed(task, record, verdict, seed)
    _show_after_the_cell(record)
    return replace(verdict, advice=_NOT_RECORDED if record.warning else KEEP_THE_OUTPUT, record=record)


def _record_of(task: Task, answer: Any) -> Record:
    python = "{}.{}".format(*sys.version_info)
    try:
        return Record(task.name, program_of(answer), python)
    except CannotRecord as error:
        return Record(task.name, "", python, warning=f"{error}.")
    except Exception as error:  # no object of a student, however odd, may keep the check from running
        return Record(task.name, "", python, warning=f"it cannot be written as code ({type(error).__name__}: {error}).")


def _rehearsed(task: Task, record: Record, verdict: Verdict, seed: int) -> Record:
    """Return the record, with a warning if the grader would give it fewer points than the notebook shows."""
    if record.warning:
        return record
    if changed := _change_to_raft_lab(task, record.program):
        return replace(record, warning=f"this notebook has changed {changed}, which belongs to raft_lab itself.")
    with _silence():
        graded = rehearse(task, record.program, seed)
    if graded.points >= verdict.points:
        return record
    return replace(record, warning=f"the grader would say: {graded.summary}"[:500])


def _change_to_raft_lab(task: Task, program: str) -> str:
    """Return a method that the notebook has put into one of our classes, and that the program uses, or ''.

    The rehearsal would find it there, but the grader would not.
    """
    modules = [module for name, module in list(sys.modules.items()) if name.startswith("raft_lab.")]
    classes = [value for module in modules for value in vars(module).values() if isinstance(value, type)]
    for cls in filter(is_ours, dict.fromkeys([getattr(task.exercise, "base", object), *classes])):
        for name, value in vars(cls).items():
            is_the_students = any(function.__module__ == "__main__" for function in functions_in(value))
            if is_the_students and (name in program or name.startswith("__")):
                return f"{cls.__name__}.{name}"
    return ""


@contextlib.contextmanager
def _silence() -> Iterator[None]:
    """Hide what an answer prints and logs. The student has seen it already."""
    disabled_before = logging.root.manager.disable
    logging.disable()
    try:
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            yield
    finally:
        logging.disable(disabled_before)


def _show_after_the_cell(record: Record) -> None:
    """Put the record at the end of the running cell's output.

    The verdict contains it, too, but a cell may print that as text, clear its output, or hide it with %%capture.
    """
    shell = sys.modules["IPython"].get_ipython()

    def show(*_: object) -> None:
        if not isinstance(shell.display_pub, CapturingDisplayPublisher):  # %%capture runs a cell inside the cell
            shell.events.unregister("post_run_cell", show)
            shell.display_pub.publish(_output(record))

    shell.events.register("post_run_cell", show)


def _output(record: Record) -> dict[str, str]:
    """Return the record as HTML and as text. It is invisible, unless it has a warning."""
    html, text = record.html(), ""
    if record.warning:
        why = f"The answer could not be recorded for the grader, because {record.warning} {_WHAT_TO_DO}"
        text = f"⚠ {MAY_GET_NO_POINTS}. {why}"
        html += (
            "<div role='alert' style='border-left:4px solid #E69F00;padding:2px 14px;max-width:760px'>"
            f"<p style='margin:6px 0'><strong>⚠ {MAY_GET_NO_POINTS}.</strong></p>"
            f"<p style='margin:6px 0'>{escape(why)}</p></div>"
        )
    return {"text/html": html, "text/plain": text}
