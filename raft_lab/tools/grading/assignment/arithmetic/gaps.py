"""Find where a student's answers may be, although the grader has not read them. Such a grade waits.

A task that the student has left as it was handed out is no gap: there is nothing to find, so its zero is final.
"""

import textwrap
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.tools.grading.assignment.arithmetic.choosing import Dated
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.parts import file_for
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark, is_written
from raft_lab.tools.grading.stamps import stamps_in
from raft_lab.tools.grading.submissions.forms import READ
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import has_any_task

_MAX_FILES_NAMED = 3
_MAX_QUOTED_CHARS = 80


class Gap(NamedTuple):
    """Work that we may lack.

    Attributes:
        cause: a word that saved decisions know it by.
        why: a sentence about it.
        tasks: those that it may answer.
        notebook: the name of the file, if a whole notebook is missing.
    """

    cause: str
    why: str
    tasks: list[str]
    notebook: str = ""


def in_unreadable_files(hand_ins: Sequence[Dated]) -> Iterator[Gap]:
    """A damaged notebook may have a better answer to any task. A document may have missing or written ones."""
    for one in hand_ins:
        if not one.may_count or was_replaced(one, hand_ins):
            continue
        unanswered = [mark for mark in one.result.marks if is_written(mark) or not (mark.started and mark.notebook)]
        for file in one.files.notebooks:
            if file.trouble and not file.is_foreign:
                marks = one.result.marks if READ.search(file.name) else unanswered
                yield Gap("unreadable", file.complaint(), [mark.exercise for mark in marks])


def was_replaced(hand_in: Dated, hand_ins: Sequence[Dated]) -> bool:
    """Return whether later files that count have every task that this hand-in lacks. Then its damage is repaired."""
    later = [one for one in hand_ins if one.lateness.counts and one.is_after(hand_in)]
    found = [mark for one in later for mark in one.result.marks if mark.notebook]
    lacking = {mark.exercise for mark in hand_in.result.marks if not mark.passed}
    has_more_than_drafts = any(mark.started for mark in found)
    return has_more_than_drafts and lacking.issubset(mark.exercise for mark in found)


def in_skipped_files(files: Sequence[str], unanswered: Sequence[str]) -> Iterator[Gap]:
    """A picture or a text may have the answers that the notebooks lack."""
    if files:
        yield Gap("skipped", f"These files were not graded: {listed(files, _MAX_FILES_NAMED)}.", list(unanswered))


def in_missing_notebooks(hand_ins: Sequence[Dated], marks: Sequence[Mark], course: Course, part: int) -> Iterator[Gap]:
    """A platform's download has only the last upload, so an earlier one may have the notebook that is missing."""
    files = [file for one in hand_ins for file in one.files.notebooks]
    foreign = "".join(f" {file.name} is from another assignment." for file in files if file.is_foreign)
    if course.is_quiz and not any(mark.notebook for mark in marks):
        yield Gap("missing", "The quiz's sheet is missing.", [mark.exercise for mark in marks])
    for lesson in filter(None, dict.fromkeys(course.lesson_of(mark.exercise) for mark in marks)):
        own = [mark for mark in marks if course.lesson_of(mark.exercise) == lesson]
        tasks = [mark.exercise for mark in own]
        is_begun = any(mark.started and mark.notebook for mark in own)
        if not (is_begun or any(has_any_task(file, tasks, course) for file in files)):
            name = file_for(lesson, part)
            yield Gap("missing", f"The notebook {name} is missing, or has no tasks.{foreign}", tasks, notebook=name)


def in_shortened_notebooks(hand_ins: Sequence[Dated], marks: Sequence[Mark], course: Course) -> Iterator[Gap]:
    """If a notebook from `assign` has no cell for a task, the instructor may have deleted it before handing it out."""
    files = [file for one in hand_ins for file in one.files.notebooks]
    stamped = [file for file in files if stamps_in(cell.source for cell in file.cells)]
    for task in (mark.exercise for mark in marks if not mark.started and course.lesson_of(mark.exercise)):
        of_lesson = [name for name in course.points if course.lesson_of(name) == course.lesson_of(task)]
        has_lesson = any(has_any_task(file, of_lesson, course) for file in stamped)
        if has_lesson and not any(_has_place_for(task, file, course) for file in files):
            advice = f"If students did not get it, write {task} = 0 below [points] in {SETTINGS_FILE}."
            yield Gap("deleted", f"The notebook has no cell for {task}. {advice}", [task])


def _has_place_for(task: str, file: Notebook, course: Course) -> bool:
    if task not in course.tasks:
        return file.has_shift(task)
    return any(name in (task, course.tasks[task].cell) for cell in file.cells for name in cell.names)


def above_questions(hand_ins: Sequence[Dated], marks: Sequence[Mark], handed_out: Collection[str]) -> Iterator[Gap]:
    """If a question has no text below it, any line that students were not `handed_out` may be the answer."""
    empty = [mark.exercise for mark in marks if is_written(mark) and mark.notebook and not mark.started]
    if not empty:
        return
    cells = (cell for one in hand_ins if one.may_count for file in one.files.notebooks for cell in file.cells)
    if added := [line for cell in cells for line in lines_in(cell.above) if line not in handed_out]:
        quoted = textwrap.shorten(max(added, key=len), _MAX_QUOTED_CHARS, placeholder="…")
        yield Gap("above", f"There is no text below {names(empty)}, but the notebook has new words: “{quoted}”", empty)
    files = (file.name for one in hand_ins if one.may_count for file in one.files.notebooks)
    if scripts := [name for name in files if name.lower().endswith(".py")]:
        yield Gap("script", f"There is no text below {names(empty)}, but it may be in {scripts[0]}.", empty)


def lines_in(text: str) -> list[str]:
    """Return the lines that are not blank, without their layout."""
    return [" ".join(line.split()) for line in text.splitlines() if line.strip()]
