"""Give one student a mark for one exercise.

A student may have several answers: in several files, in several cells of a notebook, and in the records that checks
have left in its output. This module decides which of them are graded, and the best one counts.
"""

import contextlib
import gc
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain, islice
from operator import attrgetter

from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.checking import AnswerChecker, mark_of as mark_of
from raft_lab.grading.drafts import begun
from raft_lab.grading.notebooks import Notebook
from raft_lab.grading.programs import judge
from raft_lab.grading.register import GRADED, POINTS
from raft_lab.grading.results import NOTHING_HANDED_IN, TOO_LATE, Mark
from raft_lab.grading.sandbox.sandbox import SILENCE_S
from raft_lab.grading.shown import compared_with_output, records_of, shows_a_result
from raft_lab.grading.submission import Submission
from raft_lab.programs.machine import MachineFault

MOST_ANSWERS = 10  # the most different answers of one student to one exercise that are graded, latest first
MOST_LOADED = 200  # the most answers that are loaded to find these, since many may be equal

STILL_THE_DRAFT = "Not started: the answer's cell still contains the draft."
THE_BEST = "There is more than one answer; the best one counts."
TOO_MANY = f"There are more answers than the {MOST_ANSWERS} that were graded, so an instructor should look at them."
IN_FILES = "The exercise is in more than one file; the best answer counts."
THE_LATEST = "The exercise was handed in more than once; the latest answer on time counts."
FROM_THE_RECORD = "This is the code that the notebook's check recorded. The cells do not define the same answer now."
_START_AGAIN = "Finished results are kept, and the same command continues from there"


@contextlib.contextmanager
def _seldom_collecting() -> Iterator[None]:
    """Collect garbage less often, because the collector would scan all recorded steps again and again."""
    usual_thresholds = gc.get_threshold()
    gc.set_threshold(100_000, 50, 50)
    try:
        yield
    finally:
        gc.set_threshold(*usual_thresholds)


@_seldom_collecting()
def grade_answer(submission: Submission, exercise: str, seed: int = 0, silence_s: float = SILENCE_S) -> Mark:
    """Return a student's mark for an exercise. Whatever is wrong with the answer is explained in the mark.

    Args:
        submission: all that the student handed in.
        exercise: a name from `GRADED`, or a level such as "level-1".
        seed: chooses the random runs.
        silence_s: how long to wait for each reply of the answer. This also stops an endless loop in C code.

    Raises:
        MachineFault: this machine has a fault, such as a full disk, which must not become a grade.
    """
    files = _files_for(submission, exercise)
    if not files:
        return _nothing_handed_in(submission, exercise)
    started = [file for file in files if _is_started(exercise, file)]
    if not started:
        return _no_points(exercise, STILL_THE_DRAFT, notebook=files[0].name, started=False)
    counting = sorted(submission.counting(started), key=attrgetter("handed_in"), reverse=True)
    if not counting:
        return _no_points(exercise, TOO_LATE, notebook=started[0].name)

    try:
        best, answer_count = _best_mark(exercise, counting, seed, silence_s)
    except MachineFault as fault:
        raise MachineFault(f"{fault}. Grading stopped at {exercise} of {submission.student}. {_START_AGAIN}") from None
    note = _note_on_several_answers(best, answer_count, started, counting)
    best = replace(best, note=f"{best.note} {note}".strip())
    if exercise in GRADED:
        return compared_with_output(best, GRADED[exercise], counting)
    return best


def _files_for(submission: Submission, exercise: str) -> list[Notebook]:
    """Return the programs for a level, or the notebooks that may contain an answer, by their code or their output."""
    if exercise not in GRADED:
        return [program for program in submission.notebooks if program.files]
    task = GRADED[exercise]
    by_code = submission.notebooks_with(task)
    others = [notebook for notebook in submission.notebooks if notebook not in by_code]
    return by_code + [notebook for notebook in others if shows_a_result(task, notebook)]


def _is_started(exercise: str, file: Notebook) -> bool:
    if exercise not in GRADED:  # programs have no draft
        return True
    return begun(exercise, file) or shows_a_result(GRADED[exercise], file)


def _no_points(exercise: str, summary: str, *, notebook: str = "", started: bool = True) -> Mark:
    return Mark(exercise, 0.0, POINTS[exercise], passed=False, summary=summary, notebook=notebook, started=started)


def _nothing_handed_in(submission: Submission, exercise: str) -> Mark:
    """Return the mark of a student who has no file for this exercise, or none that could be read."""
    if unread := [notebook for notebook in submission.notebooks if notebook.is_unreadable]:
        return _no_points(exercise, _most_likely_file(unread, exercise).complaint())
    if other_files := ", ".join(notebook.name for notebook in submission.notebooks if notebook.cells):
        summary = f"Nothing was handed in for this exercise, only {other_files[:200]}."
        return _no_points(exercise, summary, started=False)
    return _no_points(exercise, NOTHING_HANDED_IN, started=False)


def _most_likely_file(files: Sequence[Notebook], exercise: str) -> Notebook:
    """Return the first file that is named after the exercise's lesson, or else the first file."""
    if exercise in GRADED:
        for file in files:
            if GRADED[exercise].lesson in file.name.lower():
                return file
    return files[0]


def _best_mark(exercise: str, files: Sequence[Notebook], seed: int, silence_s: float) -> tuple[Mark, int]:
    """Return the best mark, and how many different answers in cells or programs were graded."""
    if exercise in GRADED:
        marks = _marks_of_cells(GRADED[exercise], files, seed, silence_s)
    else:
        marks = _marks_of_programs(exercise, files, seed)
    best = max(marks, key=attrgetter("points"))
    if exercise in GRADED and not best.passed:
        recorded = _marks_of_records(GRADED[exercise], files, seed, silence_s)
        best = max([best, *recorded], key=attrgetter("points"))
    return best, len(marks)


def _marks_of_cells(task: Task, notebooks: Sequence[Notebook], seed: int, silence_s: float) -> list[Mark]:
    """Mark the different answers in the cells of these notebooks, until one passes."""
    by_digest: dict[str, Mark] = {}
    checkers = (AnswerChecker(task, notebook, seed, silence_s, by_digest) for notebook in notebooks)
    all_marks = chain.from_iterable(checker.marks() for checker in checkers)
    for mark in islice(all_marks, MOST_LOADED):
        if mark.passed or len(by_digest) == MOST_ANSWERS:
            break
    return list(by_digest.values())


def _marks_of_programs(level: str, programs: Sequence[Notebook], seed: int) -> list[Mark]:
    """Mark these programs, until one passes."""
    by_upload: dict[tuple[str, str], Mark] = {}
    for program in programs[:MOST_LOADED]:
        verdict = judge(program.files, level, seed)
        mark = replace(mark_of(level, verdict), notebook=program.name)
        mark = by_upload.setdefault((program.name, program.handed_in), mark)
        if mark.passed or len(by_upload) == MOST_ANSWERS:
            break
    return list(by_upload.values())


def _marks_of_records(task: Task, notebooks: Sequence[Notebook], seed: int, silence_s: float) -> Iterator[Mark]:
    """Mark the different answers that checks have recorded in these notebooks, until one passes."""
    programs: dict[str, Notebook] = {}
    for notebook in notebooks:
        for record in records_of(task, notebook):
            if record.program:
                programs.setdefault(record.program, notebook)
    for program, notebook in islice(programs.items(), MOST_ANSWERS):
        checker = AnswerChecker(task, notebook, seed, silence_s, recorded=program)
        mark = next(checker.marks())  # a record has one answer, whatever its process claims
        yield replace(mark, note=FROM_THE_RECORD)
        if mark.passed:
            return


def _note_on_several_answers(
    best: Mark, answer_count: int, started: Sequence[Notebook], counting: Sequence[Notebook]
) -> str:
    """Return a sentence that says which answer counts, or '' if there is only one."""
    on_time = [file for file in started if not file.too_late]
    if answer_count == MOST_ANSWERS and not best.passed:
        return TOO_MANY
    if len(counting) < len(on_time):
        return THE_LATEST
    if len(counting) > 1:
        return IN_FILES
    if answer_count > 1:
        return THE_BEST
    return ""
