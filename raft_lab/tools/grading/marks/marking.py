"""Give one student a mark for one exercise.

A student may have several answers: in several files, in several cells of a notebook, and in the records that checks
have left in its output. This module decides which of them are graded, and the best one counts.

The functions that need a sandbox yield a job, and are resumed with its outcome. So `sharing.py` can do equal jobs once.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import islice
from operator import attrgetter
from typing import NamedTuple, cast

from raft_lab.base.garbage import seldom_collecting
from raft_lab.course.declarations.nbgrader_cells import plays
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.levels.programs import BAD_LUCK, judge
from raft_lab.tools.grading.marks.answers import answers_in, mark_of_answer, mark_of_record, mark_without_answer
from raft_lab.tools.grading.marks.checking import check_answer, find_answers, mark_of
from raft_lab.tools.grading.marks.choices import answer_in, mark_of_choice
from raft_lab.tools.grading.marks.drafts import begun, has_only_the_lab, is_the_draft
from raft_lab.tools.grading.marks.jobs import (
    CheckAnswer,
    Checked,
    FindAnswers,
    Grading,
    Job,
    JobOutcome,
    JudgeProgram,
    Work,
)
from raft_lab.tools.grading.marks.shifts import mark_of_shift
from raft_lab.tools.grading.marks.shown import compared_with_output, records_of, shows_a_result
from raft_lab.tools.grading.marks.skipped_answers import with_skipped_answer
from raft_lab.tools.grading.register import ADDED_IN_2_1, OURS, SHIFTS, Course
from raft_lab.tools.grading.results import NOTHING_HANDED_IN, OLD_LESSON, TOO_MANY, Doubt, Mark
from raft_lab.tools.grading.sandbox.sandbox import SILENCE_S
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.programs.processes.machine import MachineFault

_LACKS_THE_TASK = "The notebook lacks this task."
MAX_ANSWERS = 10  # the most different answers of one student to one exercise that are graded, latest first

STILL_THE_DRAFT = "Not started: the answer's cell still contains the draft."
NOT_SOLVED = "Not started: the notebook does not contain a solution of the puzzle."
THE_BEST = "There is more than one answer; the best one counts."
IN_FILES = "The exercise is in more than one file; the best answer counts."
FROM_THE_RECORD = "This is the code that the notebook's check recorded. The cells do not define the same answer now."
FROM_THE_LAB = "The puzzle was solved in its lab, and saved with the notebook."
_BAD_LUCK = "The program did not start or reply in time. A busy computer can cause that."
_START_AGAIN = "Finished results are kept, and the same command continues from there"


class _Marks(NamedTuple):
    """The marks of one student's different answers to an exercise.

    Attributes:
        marks: in the order in which the answers were graded. Only the last one can have passed.
        has_more: whether further answers were left out, because of `MAX_ANSWERS`.
    """

    marks: list[Mark]
    has_more: bool = False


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
    grading = Grading(course, (exercise,), seed, silence_s)
    work = work_for_mark(submission, exercise, grading)
    outcome = None
    while True:
        try:
            job = work.send(outcome)
        except StopIteration as finished:
            return cast(Mark, finished.value)
        outcome = run_job(job, grading, f"{exercise} of {submission.student}")


def work_for_mark(submission: Submission, exercise: str, grading: Grading) -> Work[Mark]:
    """Compute the same mark as `grade_answer`, but leave the jobs to the caller."""
    if exercise in SHIFTS:
        return mark_of_shift(_nothing_handed_in(submission, exercise, grading.course), submission)
    mark = yield from _best_mark(submission, exercise, grading)
    if exercise in ADDED_IN_2_1 and (not mark.started or _may_be_the_printed_elector(submission, exercise)):
        checked = submission.checked_tasks(grading.course.tasks_of(grading.course.lesson_of(exercise)))
        if checked and checked.isdisjoint(ADDED_IN_2_1):  # the student may never have seen this task
            mark = _no_points(exercise, grading.course, _LACKS_THE_TASK, notebook=mark.notebook, started=False)
            mark = replace(mark, shown=OLD_LESSON, doubt=Doubt.OLD_LESSON)
    return with_skipped_answer(mark, submission, grading.course)


def _may_be_the_printed_elector(submission: Submission, exercise: str) -> bool:
    """Lesson 07 of 2.0 printed a right elector, and asked students to change it. That cell is no answer."""
    cells = [cell for notebook in submission.notebooks for cell in notebook.cells]
    return exercise == "elector" and any("two_pods_run(elector)" in cell.source for cell in cells)


@seldom_collecting()
def run_job(job: Job, grading: Grading, name: str) -> JobOutcome:
    """Do a job. The `name` of the answer that needs it appears only in a `MachineFault`."""
    try:
        match job:
            case FindAnswers():
                return find_answers(job, grading)
            case CheckAnswer():
                return check_answer(job, grading)
            case JudgeProgram():
                return _judge_program(job, grading)
    except MachineFault as fault:
        raise MachineFault(f"{fault}. Grading stopped at {name}. {_START_AGAIN}") from None


def _judge_program(job: JudgeProgram, grading: Grading) -> Checked:
    verdict = judge(job.files, job.exercise, grading.seed)
    mark = mark_of(job.exercise, verdict, grading.course)
    mark = replace(mark, scenarios=verdict.scenarios, story=verdict.story, run=verdict.recording)
    if verdict.failure_kind in BAD_LUCK and not verdict.passed:
        mark = replace(mark, shown=_BAD_LUCK)
    has_proof = verdict.passed or verdict.counterexample is not None  # a program that uses chance may have neither
    return Checked(mark, is_repeatable=has_proof and verdict.failure_kind not in BAD_LUCK)


def _best_mark(submission: Submission, exercise: str, grading: Grading) -> Work[Mark]:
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
    counting = sorted(started, key=attrgetter("handed_in"), reverse=True)

    if task and isinstance(task.exercise, Choice):  # the best of several answers must not count here
        return mark_of_choice(task, task.exercise, counting)
    note = IN_FILES if len(counting) > 1 else ""
    if task:
        return (yield from _grade_notebooks(task, counting, note, grading))
    graded = yield from _marks_of_programs(exercise, counting)
    return _with_note(_best_of(graded.marks, course), graded, note)


def _best_of(marks: Sequence[Mark], course: Course) -> Mark:
    """Return the first mark with the most points, and then with the most passed scenarios. A draft loses every tie."""

    def rank(mark: Mark) -> tuple[float, int, bool]:
        is_own_work = mark.started and not is_the_draft(mark.exercise, mark.source, course)
        return mark.points, len(mark.passed_scenarios()), is_own_work

    return max(marks, key=rank) if len(marks) > 1 else marks[0]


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


def _grade_notebooks(task: Task, notebooks: Sequence[Notebook], files_note: str, grading: Grading) -> Work[Mark]:
    """Return the best mark of the answers in the cells and, unless one of these passes, in the records."""
    in_cells = yield from _marks_of_cells(task, notebooks, grading)
    best = _with_doubt_about_others(_best_of(in_cells.marks, grading.course), in_cells.marks)
    if not best.passed:
        recorded = yield from _marks_of_records(task, notebooks, grading)
        best = _best_of([best, *recorded], grading.course)
    return compared_with_output(_with_note(best, in_cells, files_note), task, notebooks, grading.course)


def _with_doubt_about_others(best: Mark, marks: Sequence[Mark]) -> Mark:
    """Keep a wrong answer, such as the draft, from hiding another one that an instructor should look at."""
    doubtful = next((mark for mark in marks if mark.shown), None)
    if doubtful is None or best.passed or best.shown:
        return best
    remark = f"{doubtful.shown} This is about another answer in {doubtful.notebook}: {doubtful.summary}"
    return replace(best, shown=remark, doubt=doubtful.doubt, started=True)


def _marks_of_cells(task: Task, notebooks: Sequence[Notebook], grading: Grading) -> Work[_Marks]:
    """Mark the different answers in the cells of these notebooks, until one passes."""
    marks: list[Mark] = []
    digests: set[str] = set()
    for notebook in notebooks:
        found = yield from answers_in(notebook, task, MAX_ANSWERS + 1, grading)  # one more reveals `has_more`
        if "missing" in found:
            if len(marks) == MAX_ANSWERS:
                return _Marks(marks, has_more=True)
            marks.append(mark_without_answer(task, found, notebook))
        new_answers = [answer for answer in found.get("answers", ()) if answer["digest"] not in digests]
        if found.get("left_out") and not new_answers:  # the code that is left out may be new
            new_answers = found["answers"][:1]
        for answer in new_answers:
            if len(marks) == MAX_ANSWERS:
                return _Marks(marks, has_more=True)
            digests.add(answer["digest"])
            mark = yield from mark_of_answer(task, answer, found, notebook, grading.course)
            marks.append(mark)
            if mark.passed:
                return _Marks(marks)
    return _Marks(marks)


def _marks_of_programs(level: str, programs: Sequence[Notebook]) -> Work[_Marks]:
    """Mark these programs, until one passes."""
    marks: list[Mark] = []
    for program in _without_copies(programs):
        if len(marks) == MAX_ANSWERS:
            return _Marks(marks, has_more=True)
        checked = yield JudgeProgram(level, program.files)
        marks.append(replace(checked.mark, notebook=program.name))
        if checked.mark.passed:
            break
    return _Marks(marks)


def _without_copies(programs: Sequence[Notebook]) -> list[Notebook]:
    """Keep the first of the programs that have the very same files."""
    first: dict[object, Notebook] = {}
    for program in programs:
        first.setdefault(program.files, program)
    return list(first.values())


def _marks_of_records(task: Task, notebooks: Sequence[Notebook], grading: Grading) -> Work[list[Mark]]:
    """Mark the different answers that checks have recorded in these notebooks, until one passes."""
    programs: dict[str, Notebook] = {}
    for notebook in notebooks:
        for record in records_of(task, notebook):
            if record.program:
                programs.setdefault(record.program, notebook)
    marks = []
    for program, notebook in islice(programs.items(), MAX_ANSWERS):
        mark = yield from mark_of_record(task, program, notebook, grading.course)
        has_the_lab = any(plays(task, cell.source) for cell in notebook.cells)
        marks.append(replace(mark, note=FROM_THE_LAB if has_the_lab else FROM_THE_RECORD))
        if mark.passed:
            break
    return marks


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
