"""Record an answer that earns points in a notebook, or warn the student at once that it cannot be recorded."""

import ast
import linecache
import sys
from collections.abc import Callable, Iterator
from dataclasses import replace
from html import escape
from typing import Any

from IPython.core.displaypub import CapturingDisplayPublisher

from raft_lab.base.authorship import is_ours
from raft_lab.base.browser import on_a_page
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task, task_of
from raft_lab.course.proxies.answer import MAX_WORK
from raft_lab.course.records.dry_run import rehearse
from raft_lab.course.records.program import program_of
from raft_lab.course.records.sources import CannotRecord
from raft_lab.guard.printing import silence
from raft_lab.guard.student_code import functions_in
from raft_lab.guard.work_limit import work_done

KEEP_THE_OUTPUT = "If you hand this in, save the notebook with this output. It records the answer that was checked."
_DOWNLOAD_IT = "To hand this in, use “Download my work” at the end of the lesson."
MAY_GET_NO_POINTS = "If you hand this in, it may get no points"
_NOT_RECORDED = "⚠ This answer could not be recorded for the grader."
_WHAT_TO_DO = "Please change that, and check the answer again."
_NEED_RIGHTS = {"concurrent", "multiprocessing", "_thread", "zoneinfo", "sqlite3", "dbm", "shelve"}
"""Modules that work in a kernel, but need the files, threads or processes that the grader refuses."""
_PLAIN_DATA = (bool, int, float, str, tuple, list, set, frozenset, dict)


def judge_and_record(exercise: object, answer: Any, seed: int, judge: Callable[[], Verdict]) -> Verdict:
    """Return the verdict of `judge` on an answer. If it earns points in a graded task, record it in the output.

    Args:
        exercise: the exercise whose check is running.
        answer: what the student gave to the check.
        seed: the check's seed, with which the grader's verdict is rehearsed.
        judge: runs the check.
    """
    task = task_of(exercise)
    if task is None:
        return judge()
    record = _record_of(task, answer)  # first, since the check may change the answer's variables
    work_before = work_done()
    verdict = judge()
    is_costly = work_done() - work_before > MAX_WORK // 2
    if not verdict.points:
        return verdict
    record = replace(_rehearsed(task, record, verdict, seed, is_costly), share=verdict.points / task.exercise.points)
    show_after_the_cell(record)
    how_to_hand_in = _DOWNLOAD_IT if on_a_page() else KEEP_THE_OUTPUT
    earned = "This earns the task's full points. " if record.share == 1 else ""
    return replace(verdict, advice=_NOT_RECORDED if record.warning else earned + how_to_hand_in, record=record)


def _record_of(task: Task, answer: Any) -> Record:
    python = f"{sys.version_info.major}.{sys.version_info.minor}"
    try:
        return Record(task.name, program_of(answer, task.also_defines), python)
    except CannotRecord as error:
        return Record(task.name, "", python, warning=f"{error}.")
    except Exception as error:  # no object of a student, however odd, may keep the check from running
        return Record(task.name, "", python, warning=f"it cannot be written as code ({type(error).__name__}: {error}).")


def _rehearsed(task: Task, record: Record, verdict: Verdict, seed: int, is_costly: bool) -> Record:
    """Return the record, with a warning if the grader would give it fewer points than the notebook shows."""
    if record.warning:
        return record
    if changed := _change_to_raft_lab(task, record.program):
        return replace(record, warning=f"this notebook has changed {changed}, which belongs to raft_lab itself.")
    if module := _module_that_needs_rights(record.program):
        return replace(record, warning=f"it uses {module}, but the grader lets no answer use files or threads.")
    with silence():
        graded = rehearse(task, record.program, seed, is_costly)
    if graded.points >= verdict.points:
        return record
    return replace(record, warning=f"a trial of the grader ended with this message: “{graded.summary[:400]}”")


def _module_that_needs_rights(program: str) -> str:
    """Return a module that the program imports, and that works in a kernel but not in the grader's process, or ''."""
    try:
        tree = ast.parse(program)
    except (SyntaxError, ValueError, RecursionError, MemoryError):  # the rehearsal will report it
        return ""
    packages = (module.partition(".")[0] for module in _imported_modules(tree))
    return next((package for package in packages if package in _NEED_RIGHTS), "")


def _imported_modules(tree: ast.Module) -> Iterator[str]:
    """Yield the modules in all import statements, including those inside functions."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield node.module


def _change_to_raft_lab(task: Task, program: str) -> str:
    """Return an attribute that the notebook has put into one of our classes, and that the program uses, or ''.

    The rehearsal would find it there, but the grader would not.
    """
    for cls in _our_classes(task):
        for name, value in vars(cls).items():
            may_be_used = name in program or name.startswith("__")  # an operator calls a method without its name
            if may_be_used and _was_set_by_the_notebook(cls, name, value):
                return f"{cls.__name__}.{name}"
    return ""


def _our_classes(task: Task) -> list[type]:
    """Return the exercise's base class, and the classes in all of our modules that are loaded."""
    classes = [getattr(task.exercise, "base", object)]
    for name, module in list(sys.modules.items()):
        if name.startswith("raft_lab."):
            classes += [value for value in vars(module).values() if isinstance(value, type)]
    return [cls for cls in dict.fromkeys(classes) if is_ours(cls)]


def _was_set_by_the_notebook(cls: type, name: str, value: Any) -> bool:
    """Return whether the student has put this attribute into one of our classes.

    A function tells in which module it was written. Plain data does not, so we look for its name in our source code.
    """
    if functions := functions_in(value):
        return any(function.__module__ == "__main__" for function in functions)
    if name.startswith("_"):  # Python and libraries add such names, which are not in our source code either
        return False
    return type(value) in _PLAIN_DATA and _is_missing_from_source(cls, name)


def _is_missing_from_source(cls: type, name: str) -> bool:
    """Return whether the modules of a class and of its bases never mention a name, or False if none can be read."""
    source = "".join(_source_of_module(base.__module__) for base in cls.__mro__)
    return bool(source) and name not in source


def _source_of_module(name: str) -> str:
    file = getattr(sys.modules.get(name), "__file__", None)
    return "".join(linecache.getlines(file)) if file else ""


def show_after_the_cell(record: Record) -> None:
    """Put the record at the end of the running cell's output.

    The verdict contains it, too, but a cell may print that as text, clear its output, or hide it with %%capture.
    """
    publish_after_the_cell(_output(record))


def publish_after_the_cell(output: dict[str, str]) -> None:
    """Add an output to the running cell when it has ended."""
    shell = sys.modules["IPython"].get_ipython()

    def show(*_: object) -> None:
        if not isinstance(shell.display_pub, CapturingDisplayPublisher):  # %%capture runs a cell inside the cell
            shell.events.unregister("post_run_cell", show)
            shell.display_pub.publish(output)

    shell.events.register("post_run_cell", show)


def _output(record: Record) -> dict[str, str]:
    """Return the record as HTML and as text. It is invisible, unless it has a warning."""
    if not record.warning:
        return {"text/html": record.html(), "text/plain": ""}
    why = f"The grader may not be able to run this answer, because {record.warning} {_WHAT_TO_DO}"
    alert = (
        f"<div role='alert' class='{NO_FORMULAS}' "
        "style='border-left:4px solid #E69F00;padding:2px 14px;max-width:760px'>"
        f"<p style='margin:6px 0'><strong>⚠ {MAY_GET_NO_POINTS}.</strong></p>"
        f"<p style='margin:6px 0'>{escape(why)}</p></div>"
    )
    return {"text/html": record.html() + alert, "text/plain": f"⚠ {MAY_GET_NO_POINTS}. {why}"}
