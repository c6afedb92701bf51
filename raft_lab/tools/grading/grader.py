"""Grade the submissions of a class, on several cores or machines.

Each different answer is checked once, and marks are saved as soon as they are available. If grading is started again,
only what is missing or has changed is graded. The results do not depend on where or in which order that happens.
"""

import sys
from collections.abc import Callable, Collection, Iterator, Sequence
from concurrent.futures import Executor
from contextlib import AbstractContextManager, closing, nullcontext
from dataclasses import replace
from operator import itemgetter
from os import PathLike
from pathlib import Path
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_to_replace
from raft_lab.base.garbage import seldom_collecting
from raft_lab.tools.grading.levels.partial_credit import with_partial_credit
from raft_lab.tools.grading.marks.jobs import Grading
from raft_lab.tools.grading.marks.marking import work_for_mark
from raft_lab.tools.grading.marks.saved import SavedMarks
from raft_lab.tools.grading.marks.sharing import AHEAD as AHEAD, SharedJobs, Unmarked
from raft_lab.tools.grading.marks.uncounted import remarks_on_uncounted
from raft_lab.tools.grading.marks.unknown_tasks import remarks_on_unknown_tasks
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.own.trial import try_before_grading
from raft_lab.tools.grading.register import ADDED_IN_2_1, Course
from raft_lab.tools.grading.result_keys import hand_in_key, result_key
from raft_lab.tools.grading.results import OWN_RESULT, Mark, Result, Results
from raft_lab.tools.grading.sandbox.sandbox import SILENCE_S
from raft_lab.tools.grading.seeds import failed_tasks, warnings_about
from raft_lab.tools.grading.submissions.names import file_name
from raft_lab.tools.grading.submissions.submission import Submission, submission_of, submissions


def grade(
    handed_in: str | PathLike[str] | list[Submission],
    *,
    exercises: Collection[str] | None = None,
    tasks: str | PathLike[str] | Course | None = None,
    seed: int = 0,
    executor: Executor | None = None,
    keep: str | PathLike[str] | None = None,
    progress: bool = True,
    student: str | None = None,
    silence_s: float = SILENCE_S,
    partial_credit: bool = False,
    without_sandbox: bool = False,
) -> Results:
    """Grade all submissions, and return the results in the order of the students' names.

        from concurrent.futures import ProcessPoolExecutor
        results = grade("submissions/", executor=ProcessPoolExecutor(), keep="grades/")
        Path("grades.csv").write_text(results.csv())

    Args:
        handed_in: a folder or zip file with the work of each student; or what `submissions` has read there.
        exercises: names of tasks, or levels such as "level-1". None means all tasks in notebooks except the
            capstone, "your-raft", the challenges, and the extra task, "back-up". The tasks that version 2.1 has added
            are also left out if no notebook has any of them.
        tasks: a Python file with your own tasks, and with other points for ours; see `raft_lab.course.Homework`. A
            task in a submission that is neither ours nor in this file is named in the student's remarks.
        seed: chooses the random cases. Students who do not know it cannot try them at home.
        executor: runs the grading, or None for this process. Dask has one: `distributed.Client(…).get_executor()`.
        keep: a folder for the students' results. Results in it that are still valid are not graded again.
        progress: whether to show a progress bar.
        student: if all files in the folder belong to one student, the name of that student.
        silence_s: how many seconds to wait for a reply from an answer that may never end.
        partial_credit: whether a program that fails a level earns up to half of its points, for the scenarios that it
            passes. Results in `keep` are valid with and without this.
        without_sandbox: whether students' code may run where the system cannot protect your files, network or
            processes from it, as on macOS. Use it only on a machine on which you have nothing to lose.

    Returns:
        The marks of each student, with methods that turn them into tables.

    Raises:
        RaftLabError: there is nothing to grade, there is no exercise of that name, `tasks` has a mistake, or this
            machine has no sandbox, or a fault, such as a full disk. Such a fault never becomes a grade.
    """
    course = course_of(tasks)
    names = known_names(exercises, course)
    try_before_grading(tasks, names, seed)
    everyone = _submissions(handed_in, student, course)
    added = [course.tasks[name] for name in ADDED_IN_2_1.intersection(names)]
    if exercises is None and not any(submission.checked_tasks(added) for submission in everyone):
        names = tuple(name for name in names if name not in ADDED_IN_2_1)
    if progress and exercises is None:
        sys.stderr.writelines(f"{remark}\n" for remark in remarks_on_uncounted(everyone, names, course))
    collector = _Collector(everyone, Grading(course, names, seed, silence_s, without_sandbox), SavedMarks(None))
    if keep is not None:
        collector.keep_results_in(Path(keep))
    results = collector.mark_the_rest(lambda: nullcontext(executor), progress).results
    if progress:
        warnings = warnings_about(seed, failed_tasks(results, course), "Grade again with another seed.")
        sys.stderr.writelines(f"{warning}\n" for warning in warnings)
    if partial_credit:
        results = [with_partial_credit(result) for result in results]
    return Results(tuple(results), course)


class Marked(NamedTuple):
    """The marks of some hand-ins, and how much work they were.

    Attributes:
        results: one for each hand-in, in the same order.
        answers: how many started answers were marked now, because they had no saved mark.
        different: how many different ones were among them.
        uncertain: the names on the hand-ins with a mark that chance or a busy machine may have lowered.
    """

    results: list[Result]
    answers: int
    different: int
    uncertain: frozenset[str] = frozenset()


def mark_all(
    hand_ins: Sequence[Submission],
    exercises: Sequence[str],
    course: Course,
    seed: int,
    folder: Path | None,
    start: Callable[[], AbstractContextManager[Executor | None]] = nullcontext,
    *,
    progress: bool = False,
    check_again: Collection[str] = (),
    without_sandbox: bool = False,
) -> Marked:
    """Mark each exercise in each hand-in. A student may have several hand-ins.

    Args:
        hand_ins: what to mark.
        exercises: names of tasks or levels, as `known_names` returns them.
        course: the tasks and their points.
        seed: chooses the random cases.
        folder: where marks are saved between runs, or None.
        start: provides the executor, or None for this process. It is called only if a mark is missing.
        progress: whether to show a progress bar.
        check_again: the names on the hand-ins whose uncertain marks are made again; see `Marked`.
        without_sandbox: as for `grade`.

    Raises:
        RaftLabError: this machine has a fault, such as a full disk. The marks so far stay saved.
    """
    with seldom_collecting():
        grading = Grading(course, tuple(exercises), seed, SILENCE_S, without_sandbox)
        collector = _Collector(hand_ins, grading, SavedMarks(folder))
    collector.forget_uncertain_marks_of(check_again)
    return collector.mark_the_rest(start, progress)


class _Collector:
    """Collects the marks of hand-ins, which it knows by their numbers. It begins with the saved marks."""

    def __init__(self, hand_ins: Sequence[Submission], grading: Grading, saved: SavedMarks) -> None:
        self._hand_ins = hand_ins
        self._grading = grading
        self._saved = saved
        self._keys = [hand_in_key(hand_in, grading.seed, grading.course) for hand_in in hand_ins]
        self._marks = [
            {name: mark for name in grading.exercises if (mark := saved.mark(result_key(key, [name])))}
            for key in self._keys
        ]
        self._uncertain = {
            (number, name)
            for number, key in enumerate(self._keys)
            for name in self._marks[number]
            if saved.is_uncertain(result_key(key, [name]))
        }
        self._result_files: list[Path] = []

    def forget_uncertain_marks_of(self, students: Collection[str]) -> None:
        """Have these students' answers checked again wherever chance or a busy machine may have cost them points."""
        for number, name in list(self._uncertain):
            if self._hand_ins[number].student in students:
                self._uncertain.remove((number, name))
                del self._marks[number][name]

    def keep_results_in(self, folder: Path) -> None:
        """Use the results in a folder that are still valid, and save each other result there once it is complete."""
        folder.mkdir(parents=True, exist_ok=True)
        self._result_files = [folder / f"{file_name(hand_in.student)}.json" for hand_in in self._hand_ins]
        for file, key, marks in zip(self._result_files, self._keys, self._marks, strict=True):
            refuse_to_replace(file, OWN_RESULT)
            try:
                result = Result.load(file)
            except RaftLabError:  # it is missing or damaged, so the student is graded again
                continue
            if result.key == result_key(key, self._grading.exercises):
                marks.update({mark.exercise: mark for mark in result.marks})

    def mark_the_rest(self, start: Callable[[], AbstractContextManager[Executor | None]], progress: bool) -> Marked:
        """Compute the marks that are missing, and return all results. The arguments are those of `mark_all`."""
        from tqdm import tqdm

        unmarked = list(self._unmarked())
        if not unmarked:
            return self._marked(answers=0, different=0)
        started = []
        interval_s = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
        with (
            start() as executor,
            tqdm(total=len(unmarked), disable=not progress, unit=" tasks", mininterval=interval_s) as bar,
            closing(SharedJobs(self._grading, self._saved, executor).marks(unmarked)) as marks,
        ):
            for answer, mark in marks:
                bar.update()
                self._add(answer.hand_in, mark, is_uncertain=not (mark.passed or answer.is_repeatable))
                if mark.started:  # questions have no checks, so their summaries tell them apart
                    started.append((mark.exercise, tuple(answer.checks) or mark.summary))
        return self._marked(answers=len(started), different=len(set(started)))

    def _marked(self, answers: int, different: int) -> Marked:
        uncertain = frozenset(self._hand_ins[number].student for number, _ in self._uncertain)
        return Marked(self._results(), answers, different, uncertain)

    def _unmarked(self) -> Iterator[Unmarked]:
        """Yield the missing marks task by task, because a worker's caches and precedents cannot hold all tasks."""
        missing = [
            (number, name)
            for name in self._grading.exercises
            for number, marks in enumerate(self._marks)
            if name not in marks
        ]
        if self._result_files:  # only complete results survive an interruption, so go student by student
            missing.sort(key=itemgetter(0))
        for number, name in missing:
            hand_in = self._hand_ins[number]
            yield Unmarked(number, f"{name} of {hand_in.student}", work_for_mark(hand_in, name, self._grading))

    def _add(self, number: int, mark: Mark, is_uncertain: bool) -> None:
        self._marks[number][mark.exercise] = mark
        self._saved.add_mark(result_key(self._keys[number], [mark.exercise]), mark, is_uncertain)
        if is_uncertain:
            self._uncertain.add((number, mark.exercise))
        if self._result_files and len(self._marks[number]) == len(self._grading.exercises):
            self._result(number).save(self._result_files[number])

    def _result(self, number: int) -> Result:
        hand_in = self._hand_ins[number]
        key = result_key(self._keys[number], self._grading.exercises)
        marks = tuple(self._marks[number][name] for name in self._grading.exercises)
        unread = tuple(notebook.complaint() for notebook in hand_in.notebooks if notebook.trouble)
        return Result(hand_in.student, key, marks, unread, graded_with=__version__)

    def _results(self) -> list[Result]:
        """Return all results, with remarks about tasks that the course does not have."""
        results = []
        for number, hand_in in enumerate(self._hand_ins):
            remarks = tuple(remarks_on_unknown_tasks(hand_in, self._grading.course))
            results.append(replace(self._result(number), remarks=remarks))
        return results


def _submissions(
    handed_in: str | PathLike[str] | list[Submission], student: str | None, course: Course
) -> list[Submission]:
    if isinstance(handed_in, list):
        return handed_in
    return [submission_of(handed_in, student)] if student else submissions(handed_in, course.lessons)


def known_names(
    exercises: Collection[str] | None, tasks: str | PathLike[str] | Course | None = None
) -> tuple[str, ...]:
    """Check the names of exercises, and return them in the order of the lessons.

    Args:
        exercises: names of exercises or levels, or None for all exercises in notebooks except the capstone,
            the challenges and the extra task.
        tasks: a Python file with your own tasks, as for `grade`.

    Raises:
        RaftLabError: a name is unknown, or `exercises` is empty.

    Example:
        >>> from raft_lab.tools.grading import known_names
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
