"""Grade the submissions of a class, on several cores or machines.

Each student's result is saved as soon as it is available. If grading is started again, only missing results and changed
submissions are graded. The results do not depend on where or in which order that happens.
"""

import contextlib
import itertools
import sys
from collections import defaultdict
from collections.abc import Collection, Iterator
from concurrent.futures import FIRST_COMPLETED, BrokenExecutor, Executor, Future, wait
from dataclasses import replace
from os import PathLike
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.grading.marking import grade_answer, key_of, unreadable
from raft_lab.grading.names import file_name
from raft_lab.grading.register import GRADED, POINTS
from raft_lab.grading.results import Mark, Result, Results
from raft_lab.grading.sandbox.sandbox import SILENCE_S
from raft_lab.grading.submission import Submission, one, submissions

AHEAD = 64  # the number of tasks that are handed to an executor in advance


def grade(
    handed_in: str | PathLike[str] | list[Submission] | None = None,
    *,
    exercises: Collection[str] | None = None,
    seed: int = 0,
    executor: Executor | None = None,
    keep: str | PathLike[str] | None = None,
    progress: bool = True,
    student: str | None = None,
    silence_s: float = SILENCE_S,
    folder: str | PathLike[str] | None = None,
) -> Results:
    """Grade all submissions, and return the results in the order of the students' names.

        from concurrent.futures import ProcessPoolExecutor
        results = grade("submissions/", executor=ProcessPoolExecutor(), keep="grades/")
        Path("grades.csv").write_text(results.csv())

    Args:
        handed_in: a folder or zip file with the work of each student; or what `submissions` has read there.
        exercises: names from `GRADED`, or levels such as "level-1"; all of `GRADED` if None.
        seed: chooses the random runs. Students who do not know it cannot try them at home.
        executor: runs the grading, or None for this process. Dask has one: `distributed.Client(…).get_executor()`.
        keep: a folder for the students' results. Results in it that are still valid are not graded again.
        progress: whether to show a progress bar.
        student: if all files in the folder belong to one student, the name of that student.
        silence_s: how many seconds to wait for a reply from an answer that may never end.
        folder: an older name of `handed_in`.

    Raises:
        RaftLabError: there is nothing to grade, there is no exercise of that name, or this machine has a fault, such
            as a full disk. Such a fault never becomes a grade.
    """
    from tqdm import tqdm

    names = known_names(exercises)
    everyone = _submissions(folder if handed_in is None else handed_in, student)
    keys = {submission.student: key_of(submission, names, seed) for submission in everyone}
    files = {}
    if keep is not None:
        Path(keep).mkdir(parents=True, exist_ok=True)
        files = {student: Path(keep, f"{file_name(student)}.json") for student in keys}
    done = {student: known for student, file in files.items() if (known := _known(file, keys[student]))}
    tasks = ((submission, name) for submission in everyone if submission.student not in done for name in names)
    marks: defaultdict[str, dict[str, Mark]] = defaultdict(dict)
    seldom = 0.1 if sys.stderr.isatty() else 60.0  # in a log, each update is a line
    with tqdm(total=len(everyone) * len(names), disable=not progress, unit=" tasks", mininterval=seldom) as bar:
        bar.update(len(done) * len(names))
        for submission, mark in _graded(tasks, seed, silence_s, executor):
            bar.update()
            student, own = submission.student, marks[submission.student]
            own[mark.exercise] = mark
            if len(own) == len(names):
                unread = tuple(unreadable(one) for one in submission.notebooks if one.trouble)
                done[student] = Result(student, keys[student], tuple(own[name] for name in names), unread)
                if keep is not None:
                    done[student].save(files[student])
    return Results(tuple(replace(done[one.student], remarks=one.remarks) for one in everyone))


def _submissions(handed_in: str | PathLike[str] | list[Submission] | None, student: str | None) -> list[Submission]:
    if handed_in is None:
        raise TypeError("grade() needs the folder with the submissions")
    if isinstance(handed_in, list):
        return handed_in
    return [one(handed_in, student)] if student else submissions(handed_in)


def known_names(exercises: Collection[str] | None) -> tuple[str, ...]:
    """Return the names of the exercises in the order of the lessons, or all names if none are given."""
    if unknown := [name for name in exercises or () if name not in POINTS]:
        raise RaftLabError(f"there is no exercise {unknown[0]!r}; the exercises are {', '.join(GRADED)}")
    if exercises is not None and not exercises:
        raise RaftLabError("name at least one exercise")
    return tuple(name for name in POINTS if name in (exercises or GRADED))


def _known(file: Path, key: str) -> Result | None:
    """Return the saved result of the same submission, grader, seed and exercises, if there is one."""
    with contextlib.suppress(RaftLabError):
        result = Result.load(file)
        return result if result.key == key else None
    return None


def _graded(
    tasks: Iterator[tuple[Submission, str]], seed: int, silence_s: float, executor: Executor | None
) -> Iterator[tuple[Submission, Mark]]:
    """Yield each submission with its mark for an exercise as soon as that is available."""
    if executor is None:
        yield from ((submission, grade_answer(submission, name, seed, silence_s)) for submission, name in tasks)
        return
    running: dict[Future[Mark], Submission] = {}
    try:
        while True:
            for submission, name in itertools.islice(tasks, AHEAD - len(running)):
                running[executor.submit(grade_answer, submission, name, seed, silence_s)] = submission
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
