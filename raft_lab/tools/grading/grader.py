"""Grade the submissions of a class, on several cores or machines.

Each student's result is saved as soon as it is available. If grading is started again, only missing results and changed
submissions are graded. The results do not depend on where or in which order that happens.
"""

import functools
import itertools
import sys
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, BrokenExecutor, Executor, Future, wait
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace
from os import PathLike
from pathlib import Path
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.levels.partial_credit import with_partial_credit
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.marks.uncounted import remarks_on_capstone
from raft_lab.tools.grading.marks.unknown_tasks import remarks_on_unknown_tasks
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.own.trial import try_before_grading
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.result_keys import key_of
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.sandbox.sandbox import SILENCE_S
from raft_lab.tools.grading.submissions.names import file_name
from raft_lab.tools.grading.submissions.submission import Submission, submission_of, submissions

AHEAD = 64  # the number of answers that are handed to an executor in advance


def grade(
    handed_in: str | PathLike[str] | list[Submission] | None = None,
    *,
    exercises: Collection[str] | None = None,
    tasks: str | PathLike[str] | Course | None = None,
    seed: int = 0,
    executor: Executor | None = None,
    keep: str | PathLike[str] | None = None,
    progress: bool = True,
    student: str | None = None,
    silence_s: float = SILENCE_S,
    folder: str | PathLike[str] | None = None,
    partial_credit: bool = False,
) -> Results:
    """Grade all submissions, and return the results in the order of the students' names.

        from concurrent.futures import ProcessPoolExecutor
        results = grade("submissions/", executor=ProcessPoolExecutor(), keep="grades/")
        Path("grades.csv").write_text(results.csv())

    Args:
        handed_in: a folder or zip file with the work of each student; or what `submissions` has read there.
        exercises: names of tasks, or levels such as "level-1". None means all tasks in notebooks except the
            capstone, "your-raft".
        tasks: a Python file with your own tasks, and with other points for ours; see `raft_lab.course.Homework`. A
            task in a submission that is neither ours nor in this file is named in the student's remarks.
        seed: chooses the random cases. Students who do not know it cannot try them at home.
        executor: runs the grading, or None for this process. Dask has one: `distributed.Client(…).get_executor()`.
        keep: a folder for the students' results. Results in it that are still valid are not graded again.
        progress: whether to show a progress bar.
        student: if all files in the folder belong to one student, the name of that student.
        silence_s: how many seconds to wait for a reply from an answer that may never end.
        folder: an older name of `handed_in`.
        partial_credit: whether a program that fails a level earns up to half of its points, for the scenarios that it
            passes. Results in `keep` are valid with and without this.

    Returns:
        The marks of each student, with methods that turn them into tables.

    Raises:
        TypeError: neither `handed_in` nor `folder` is given.
        RaftLabError: there is nothing to grade, there is no exercise of that name, `tasks` has a mistake, or this
            machine has a fault, such as a full disk. Such a fault never becomes a grade.
    """
    from tqdm import tqdm

    course = course_of(tasks)
    names = known_names(exercises, course)
    try_before_grading(tasks, names, seed)
    everyone = _submissions(folder if handed_in is None else handed_in, student, course)
    if progress and exercises is None:
        sys.stderr.writelines(f"{remark}\n" for remark in remarks_on_capstone(everyone, names, course))
    collector = _Collector(everyone, names, seed, keep, course)
    to_grade = [submission for submission in everyone if submission.student not in collector.finished]
    answers = itertools.product(to_grade, names)
    mark_of = functools.partial(grade_answer, seed=seed, silence_s=silence_s, course=course)
    interval_s = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
    with tqdm(total=len(everyone) * len(names), disable=not progress, unit=" tasks", mininterval=interval_s) as bar:
        bar.update(len(collector.finished) * len(names))
        for submission, mark in _graded(answers, mark_of, executor):
            bar.update()
            collector.add(submission, mark)
    results = [collector.result_of(submission) for submission in everyone]
    if partial_credit:
        results = [with_partial_credit(result) for result in results]
    return Results(tuple(results), course)


class Marked(NamedTuple):
    """The marks of some hand-ins, and how much work they were.

    Attributes:
        results: one for each hand-in, in the same order.
        answers: how many started answers were marked now, because they had no saved mark.
        different: how many of them differed from all earlier ones.
    """

    results: list[Result]
    answers: int
    different: int


def mark_all(
    hand_ins: Sequence[Submission],
    exercises: Sequence[str],
    course: Course,
    seed: int,
    folder: Path | None,
    start: Callable[[], AbstractContextManager[Executor | None]] = nullcontext,
    *,
    progress: bool = False,
    silence_s: float = SILENCE_S,
) -> Marked:
    """Mark each exercise in each hand-in. A student may have several hand-ins."""
    with start() as executor:
        results = [
            grade([one], exercises=exercises, tasks=course, seed=seed, executor=executor, progress=False).results[0]
            for one in hand_ins
        ]
    count = sum(mark.started for result in results for mark in result.marks)
    return Marked(results, count, count)


class _Collector:
    """Collects marks until a student's result is complete, and then saves it in the folder `keep`, if there is one.

    Attributes:
        finished: the complete results by student. From the start, they include the saved ones that are still valid.
    """

    def __init__(
        self,
        everyone: Sequence[Submission],
        exercises: Sequence[str],
        seed: int,
        keep: str | PathLike[str] | None,
        course: Course,
    ) -> None:
        self._course = course
        self._exercises = exercises
        self._keys = {submission.student: key_of(submission, exercises, seed, course) for submission in everyone}
        self._marks: defaultdict[str, dict[str, Mark]] = defaultdict(dict)
        self._files: dict[str, Path] = {}
        if keep is not None:
            Path(keep).mkdir(parents=True, exist_ok=True)
            self._files = {student: Path(keep, f"{file_name(student)}.json") for student in self._keys}
        self.finished = _still_valid(self._files, self._keys)

    def add(self, submission: Submission, mark: Mark) -> None:
        student = submission.student
        marks = self._marks[student]
        marks[mark.exercise] = mark
        if len(marks) < len(self._exercises):
            return
        in_order = tuple(marks[exercise] for exercise in self._exercises)
        unread = tuple(notebook.complaint() for notebook in submission.notebooks if notebook.trouble)
        self.finished[student] = Result(student, self._keys[student], in_order, unread, graded_with=__version__)
        if student in self._files:
            self.finished[student].save(self._files[student])

    def result_of(self, submission: Submission) -> Result:
        """Return a finished result. Its remarks are not saved with it, because a new deadline may change them."""
        remarks = (*submission.remarks, *remarks_on_unknown_tasks(submission, self._course))
        return replace(self.finished[submission.student], remarks=remarks)


def _still_valid(files: Mapping[str, Path], keys: Mapping[str, str]) -> dict[str, Result]:
    """Return the saved results that are for the same submission, grader, tasks, seed and exercises, by student."""
    results = {}
    for student, file in files.items():
        try:
            result = Result.load(file)
        except RaftLabError:  # it is missing or damaged, so the student is graded again
            continue
        if result.key == keys[student]:
            results[student] = result
    return results


def _submissions(
    handed_in: str | PathLike[str] | list[Submission] | None, student: str | None, course: Course
) -> list[Submission]:
    if handed_in is None:
        raise TypeError("grade() needs the folder with the submissions")
    if isinstance(handed_in, list):
        return handed_in
    return [submission_of(handed_in, student)] if student else submissions(handed_in, course.lessons)


def known_names(
    exercises: Collection[str] | None, tasks: str | PathLike[str] | Course | None = None
) -> tuple[str, ...]:
    """Check the names of exercises, and return them in the order of the lessons.

    Args:
        exercises: names of exercises or levels, or None for all exercises in notebooks except the capstone.
        tasks: a Python file with your own tasks, as for `grade`.

    Raises:
        RaftLabError: a name is unknown, or `exercises` is empty.

    Example:
        >>> from raft_lab.grading import known_names
        >>> known_names(["may-write", "request-vote"])
        ('request-vote', 'may-write')
    """
    course = course_of(tasks)
    if exercises is None:
        return tuple(course.default_tasks)
    if not exercises:
        raise RaftLabError("name at least one exercise")
    for name in exercises:
        if name not in course.points:
            raise RaftLabError(
                f"there is no exercise {name!r}; the exercises are {', '.join(course.tasks)}{course.hint}"
            )
    return tuple(name for name in course.points if name in exercises)


def _graded(
    answers: Iterator[tuple[Submission, str]], mark_of: Callable[[Submission, str], Mark], executor: Executor | None
) -> Iterator[tuple[Submission, Mark]]:
    """Yield each submission with its mark for an exercise as soon as that is available."""
    if executor is None:
        for submission, name in answers:
            yield submission, mark_of(submission, name)
    else:
        yield from _graded_by(executor, answers, mark_of)


def _graded_by(
    executor: Executor, answers: Iterator[tuple[Submission, str]], mark_of: Callable[[Submission, str], Mark]
) -> Iterator[tuple[Submission, Mark]]:
    """Keep `AHEAD` answers in the executor, and yield the results of those that finish."""
    running: dict[Future[Mark], Submission] = {}
    try:
        while True:
            for submission, name in itertools.islice(answers, AHEAD - len(running)):
                running[executor.submit(mark_of, submission, name)] = submission
            if not running:
                return
            for future in wait(running, return_when=FIRST_COMPLETED).done:
                yield running.pop(future), future.result()
    except BrokenExecutor as error:
        raise RaftLabError(
            f"a grading process was killed ({error}). Start grading again: saved results are not graded twice. If "
            "the machine ran out of memory, use fewer workers"
        ) from error
    finally:
        for future in running:
            future.cancel()
