"""Find what may have cost a student points, although no single answer shows it.

The doubts about one answer are in its mark. Those here need the whole result. Each ends once the instructor has
corrected one of the tasks that it is about, even to 0.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from raft_lab.base.words import inflected, names
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.parts import file_for
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark, is_written
from raft_lab.tools.grading.scores import NO_ANSWERS, ScoredMark, ScoredResult, ScoredResults

_MAX_FILES_NAMED = 3


def with_surprises(
    results: ScoredResults, skipped: Mapping[str, Sequence[str]], unchanged: Mapping[str, Collection[str]], part: int
) -> ScoredResults:
    """Add sentences to the `surprises` of each result.

    Args:
        results: the final grades.
        skipped: the names of each student's files that were not graded.
        unchanged: the names of each student's notebooks whose code is just as it was handed out.
        part: the part of each lesson that was handed out, or 0 for both.
    """
    counting = results.handed_in().exercises

    def of_student(result: ScoredResult) -> ScoredResult:
        marks = [mark for mark in result.marks if mark.exercise in counting]
        notebooks = _by_notebook(marks, results.course, part)
        found = list(_about_skipped_files(marks, skipped.get(result.student, ())))
        if result.has_submission and not result.is_empty:  # an empty hand-in has its own sentence
            found = [*_about_missing_notebooks(notebooks), *_about_empty_answers(marks), *found]
            if not (result.has_uncounted_files or result.unread):  # such files are reported, and may have the answers
                found += _about_untouched_notebooks(notebooks, results.course, unchanged.get(result.student, ()))
        return replace(result, surprises=(*result.surprises, *found))

    return replace(results, results=tuple(map(of_student, results.results)))


def _by_notebook(marks: Sequence[ScoredMark], course: Course, part: int) -> dict[str, list[ScoredMark]]:
    by_notebook: dict[str, list[ScoredMark]] = {}
    for mark in marks:
        if lesson := course.lesson_of(mark.exercise):
            by_notebook.setdefault(file_for(lesson, part).removesuffix(".ipynb"), []).append(mark)
    return by_notebook


def _about_untouched_notebooks(
    notebooks: Mapping[str, list[ScoredMark]], course: Course, unchanged: Collection[str]
) -> Iterator[str]:
    """Yield a sentence for each lesson that has only its drafts. The student may have sent an unsaved or wrong copy."""

    def is_answered(mark: ScoredMark) -> bool:
        """In an unchanged notebook, what looks like an attempt is the instructor's edit. Only its outputs can count."""
        is_draft = mark.notebook in unchanged and mark.exercise in course.tasks
        return bool(mark.account.share) if is_draft else mark.started

    for lesson, own in notebooks.items():
        if all(mark.notebook and not (is_answered(mark) or mark.corrected) for mark in own):
            yield f"The notebook {lesson} has no answer to {names([mark.exercise for mark in own])}."


def _about_missing_notebooks(notebooks: Mapping[str, list[ScoredMark]]) -> Iterator[str]:
    """Yield a sentence for each lesson with a task that is in none of the files, not even as a draft."""
    for lesson, own in notebooks.items():
        missing = [mark.exercise for mark in own if not (mark.started or mark.notebook)]
        if not missing or any(mark.corrected for mark in own):
            continue
        if len(missing) == len(own):
            yield f"The notebook {lesson} is missing."
        else:
            yield f"No file has {names(missing)} from {lesson}."


def _about_empty_answers(marks: Sequence[Mark]) -> Iterator[str]:
    """Yield a sentence if a student who has worked on tasks has no text below a question. It may be elsewhere."""
    empty = [mark.exercise for mark in marks if is_written(mark) and mark.notebook and not mark.started]
    if empty and any(mark.started for mark in marks):
        yield f"There is no text below the {inflected(len(empty), 'question')} {names(empty)}."


def _about_skipped_files(marks: Sequence[ScoredMark], files: Sequence[str]) -> Iterator[str]:
    """Yield a sentence if tasks have no answer, and files that were not graded might have it."""
    was_settled = any(mark.corrected and mark.account.all_answers == NO_ANSWERS for mark in marks)
    if files and not was_settled and not all(mark.started for mark in marks):
        yield f"Some answers are missing, and these files were not graded: {listed(files, _MAX_FILES_NAMED)}."
