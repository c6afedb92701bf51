"""Give one student a mark for one exercise.

A student may have several answers: in several files, in several cells of a notebook, and in the records that checks
have left in its output. This module decides which of them are graded, and the best one counts.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from operator import attrgetter
from typing import NamedTuple

from raft_lab.base.garbage import seldom_collecting
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.lessons.nbgrader_cells import plays
from raft_lab.tools.grading.levels.programs import judge
from raft_lab.tools.grading.marks.checking import AnswerChecker, mark_of
from raft_lab.tools.grading.marks.choices import answer_in, mark_of_choice
from raft_lab.tools.grading.marks.drafts import begun, has_only_the_lab
from raft_lab.tools.grading.marks.shown import compared_with_output, records_of, shows_a_result
from raft_lab.tools.grading.marks.skipped_answers import with_skipped_answer
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.results import NOTHING_HANDED_IN, TOO_LATE, TOO_MANY, Doubt, Mark
from raft_lab.tools.grading.sandbox.sandbox import SILENCE_S
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.programs.processes.machine import MachineFault

MAX_ANSWERS = 10  # the most different answers of one student to one exercise that are graded, latest first
MAX_ANSWERS_LOADED = 200  # the most answers that are loaded to find these, since many may be equal

STILL_THE_DRAFT = "Not started: the answer's cell still contains the draft."
NOT_SOLVED = "Not started: the notebook does not contain a solution of the puzzle."
THE_BEST = "There is more than one answer; the best one counts."
IN_FILES = "The exercise is in more than one file; the best answer counts."
THE_LATEST = "The exercise was handed in more than once; the latest answer on time counts."
FROM_THE_RECORD = "This is the code that the notebook's check recorded. The cells do not define the same answer now."
FROM_THE_LAB = "The puzzle was solved in its lab, and saved with the notebook."
_START_AGAIN = "Finished results are kept, and the same command continues from there"


class _Grading(NamedTuple):
    """The settings of `grade_answer`."""

    course: Course
    seed: int
    silence_s: float


class _Marks(NamedTuple):
    """The marks of one student's different answers to an exercise.

    Attributes:
        marks: in the order in which the answers were graded. Only the last one can have passed.
        has_more: whether further answers were left out, because of `MAX_ANSWERS` or `MAX_ANSWERS_LOADED`.
    """

    marks: list[Mark]
    has_more: bool = False

    @property
    def best(self) -> Mark:
        """The first of the marks with the most points, and then with the most passed scenarios."""
        return max(self.marks, key=lambda mark: (mark.points, len(mark.passed_scenarios())))


@seldom_collecting()
def grade_answer(
    submission: Submission, exercise: str, seed: int = 0, silence_s: float = SILENCE_S, course: Course = OURS
) -> Mark:
    """Return a student's mark for an exercise. Whatever is wrong with the answer is explained in the mark.

    Args:
        submission: all that the student handed in.
        exercise: the name of one of the course's tasks, or a level such as "level-1".
        seed: chooses the random cases.
        silence_s: how long to wait for each reply of the answer. This also stops an endless loop in C code.
        course: the tasks and their points.

    Raises:
        MachineFault: this machine has a fault, such as a full disk, which must not become a grade.
    """
    mark = _best_mark(submission, exercise, _Grading(course, seed, silence_s))
    return with_skipped_answer(mark, submission, course)


def _best_mark(submission: Submission, exercise: str, grading: _Grading) -> Mark:
    """Return the mark of the answer that counts, or one that says why there is none."""
    course = grading.course
    task = course.tasks.get(exercise)  # None for a level, to which the answer is a program
    files = _notebooks_for(task, submission, course) if task else _programs_in(submission)
    if not files:
        return _nothing_handed_in(submission, exercise, course)
    started = _without_drafts(task, files, course) if task else files
    if not started:
        summary = NOT_SOLVED if has_only_the_lab(exercise, files[0], course) else STILL_THE_DRAFT
        return _no_points(exercise, course, summary, notebook=files[0].name, started=False)
    counting = sorted(submission.counting(started), key=attrgetter("handed_in"), reverse=True)
    if not counting:
        return _no_points(exercise, course, TOO_LATE, notebook=started[0].name)

    if task and isinstance(task.exercise, Choice):  # the best of several answers must not count here
        return mark_of_choice(task, task.exercise, counting)
    note = _note_on_several_files(started, counting)
    try:
        if task:
            return _grade_notebooks(task, counting, note, grading)
        return _grade_programs(exercise, counting, note, grading)
    except MachineFault as fault:
        raise MachineFault(f"{fault}. Grading stopped at {exercise} of {submission.student}. {_START_AGAIN}") from None


def _notebooks_for(task: Task, submission: Submission, course: Course) -> list[Notebook]:
    """Return the notebooks that may contain an answer, according to their code or their output."""
    by_code = submission.notebooks_with(task, course)
    others = [notebook for notebook in submission.notebooks if notebook not in by_code]
    return by_code + [notebook for notebook in others if shows_a_result(task, notebook, course)]


def _programs_in(submission: Submission) -> list[Notebook]:
    return [file for file in submission.notebooks if file.files]


def _without_drafts(task: Task, notebooks: Sequence[Notebook], course: Course) -> list[Notebook]:
    if isinstance(task.exercise, Choice):
        return [notebook for notebook in notebooks if answer_in(task, notebook)]
    return [file for file in notebooks if begun(task.name, file, course) or shows_a_result(task, file, course)]


def _no_points(exercise: str, course: Course, summary: str, *, notebook: str = "", started: bool = True) -> Mark:
    return Mark(
        exercise, 0.0, course.points[exercise], passed=False, summary=summary, notebook=notebook, started=started
    )


def _nothing_handed_in(submission: Submission, exercise: str, course: Course) -> Mark:
    """Return the mark of a student who has no file for this exercise, or none that could be read."""
    if unread := [notebook for notebook in submission.notebooks if notebook.is_unreadable]:
        return _no_points(exercise, course, _most_likely_file(unread, course.tasks.get(exercise)).complaint())
    if other_files := ", ".join(notebook.name for notebook in submission.notebooks if notebook.cells):
        summary = f"Nothing was handed in for this exercise, only {other_files[:200]}."
        return _no_points(exercise, course, summary, started=False)
    return _no_points(exercise, course, NOTHING_HANDED_IN, started=False)


def _most_likely_file(files: Sequence[Notebook], task: Task | None) -> Notebook:
    """Return the first file that is named after the exercise's lesson, or else the first file."""
    if task:
        for file in files:
            if task.lesson in file.name.lower():
                return file
    return files[0]


def _grade_notebooks(task: Task, notebooks: Sequence[Notebook], files_note: str, grading: _Grading) -> Mark:
    """Return the best mark of the answers in the cells and, unless one of these passes, in the records."""
    in_cells = _marks_of_cells(task, notebooks, grading)
    best = _with_doubt_about_others(in_cells.best, in_cells.marks)
    if not best.passed:
        recorded = _marks_of_records(task, notebooks, grading)
        best = max([best, *recorded], key=attrgetter("points"))
    return compared_with_output(_with_note(best, in_cells, files_note), task, notebooks, grading.course)


def _with_doubt_about_others(best: Mark, marks: Sequence[Mark]) -> Mark:
    """Keep a wrong answer, such as the draft, from hiding another one that an instructor should look at."""
    doubtful = next((mark for mark in marks if mark.shown), None)
    if doubtful is None or best.passed or best.shown:
        return best
    remark = f"{doubtful.shown} This is about another answer in {doubtful.notebook}: {doubtful.summary}"
    return replace(best, shown=remark, doubt=doubtful.doubt, started=True)


def _grade_programs(level: str, programs: Sequence[Notebook], files_note: str, grading: _Grading) -> Mark:
    """Return the best mark of these programs."""
    graded = _marks_of_programs(level, programs, grading)
    return _with_note(graded.best, graded, files_note)


def _marks_of_cells(task: Task, notebooks: Sequence[Notebook], grading: _Grading) -> _Marks:
    """Mark the different answers in the cells of these notebooks, until one passes."""
    by_digest: dict[str, Mark] = {}
    course, seed, silence_s = grading
    checkers = [
        AnswerChecker(task, notebook, seed, silence_s, known=by_digest, course=course) for notebook in notebooks
    ]
    for loaded, (checker, number) in enumerate(_numbered_answers(checkers)):
        if len(by_digest) == MAX_ANSWERS or loaded == MAX_ANSWERS_LOADED:
            return _Marks(list(by_digest.values()), has_more=True)
        digest, mark = checker.digest_and_mark(number)
        if digest in by_digest:  # a copy of an earlier answer
            continue
        by_digest[digest] = mark
        if mark.passed:
            break
    return _Marks(list(by_digest.values()))


def _numbered_answers(checkers: Sequence[AnswerChecker]) -> Iterator[tuple[AnswerChecker, int]]:
    """Yield each notebook's checker with the number of each of its answers."""
    for checker in checkers:
        number = 0
        while number < checker.answer_count:  # the count is known only after the first answer has been marked
            yield checker, number
            number += 1


def _marks_of_programs(level: str, programs: Sequence[Notebook], grading: _Grading) -> _Marks:
    """Mark these programs, until one passes."""
    marks: list[Mark] = []
    for program in _without_copies(programs):
        if len(marks) == MAX_ANSWERS:
            return _Marks(marks, has_more=True)
        verdict = judge(program.files, level, grading.seed)
        mark = mark_of(level, verdict, grading.course)
        marks.append(
            replace(
                mark, notebook=program.name, scenarios=verdict.scenarios, story=verdict.story, run=verdict.recording
            )
        )
        if verdict.passed:
            break
    return _Marks(marks)


def _without_copies(programs: Sequence[Notebook]) -> list[Notebook]:
    """Keep the first of the programs that have the very same files."""
    first: dict[object, Notebook] = {}
    for program in programs:
        first.setdefault(program.files, program)
    return list(first.values())


def _marks_of_records(task: Task, notebooks: Sequence[Notebook], grading: _Grading) -> Iterator[Mark]:
    """Mark the different answers that checks have recorded in these notebooks, until one passes."""
    programs: dict[str, Notebook] = {}
    for notebook in notebooks:
        for record in records_of(task, notebook):
            if record.program:
                programs.setdefault(record.program, notebook)
    for program, notebook in islice(programs.items(), MAX_ANSWERS):
        checker = AnswerChecker(
            task, notebook, grading.seed, grading.silence_s, recorded=program, course=grading.course
        )
        _, mark = checker.digest_and_mark(0)  # a record has one answer, whatever its process claims
        has_the_lab = any(plays(task, cell.source) for cell in notebook.cells)
        yield replace(mark, note=FROM_THE_LAB if has_the_lab else FROM_THE_RECORD)
        if mark.passed:
            return


def _note_on_several_files(started: Sequence[Notebook], counting: Sequence[Notebook]) -> str:
    """Return a sentence that says which of the files with an answer counts, or '' if only one came in time."""
    on_time = [file for file in started if not file.too_late]
    if len(counting) < len(on_time):
        return THE_LATEST
    if len(counting) > 1:
        return IN_FILES
    return ""


def _with_note(best: Mark, graded: _Marks, files_note: str) -> Mark:
    """If a student has several answers, add a sentence that says which one counts; see `_note_on_several_files`."""
    if graded.has_more and not best.passed:
        return replace(best, shown=TOO_MANY, doubt=Doubt.TOO_MANY)
    if files_note:
        note = files_note
    elif len(graded.marks) > 1:
        note = THE_BEST
    else:
        note = ""
    return replace(best, note=f"{best.note} {note}".strip())
