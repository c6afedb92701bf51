"""Keep a secret seed from refusing right answers.

A seed chooses a check's cases, and nobody can have tested them all. Similar answers fail together, so one unfair case
can hit most of a class. Therefore we try the model solutions with an assignment's seed. A new seed is simply drawn
again. Any other seed stays, because grades and notebooks may already depend on it, and the instructor gets a warning.
The answers that fail with such a seed count as untested.

The warnings are about our tasks. If an instructor's own solution fails, `own/trial.py` stops the command instead,
because the instructor can repair that check.
"""

import secrets
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.own.trial import solution_passes
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.result_keys import grader_version, hash_of
from raft_lab.tools.grading.results import Result

_DIGITS = 12
_MAX_DRAWS = 5
_MAY_BE_RIGHT = "Our own solution fails this check, too, so the answer may be right."


def drawn_seed(tasks: Iterable[Task], course: Course, say: Callable[[str], object]) -> int:
    """Return a random seed with which the solutions of these tasks pass. If there seems to be none, return any."""
    with_a_seed = list(filter(_uses_the_seed, tasks))
    for _ in range(_MAX_DRAWS):
        seed = _random_seed()
        refusing = next((task for task in with_a_seed if not _passes(task, course, seed)), None)
        if refusing is None:
            break
        if not refusing.is_ours:
            say(
                f"Your solution of {refusing.name} fails with the seed {seed}, so another seed was drawn. "
                "Look at that check, because it may refuse other right answers."
            )
    return seed


def warnings_about(seed: int, tasks: Iterable[Task], advice: str) -> Iterator[str]:
    """Warn about each of our tasks whose solution fails with this seed. The seed is secret, so it is not named."""
    for task in unfair_tasks(seed, tasks):
        yield (
            f"Warning: our own solution of {task.name} fails with your seed, so right answers may lose points. {advice}"
        )


def unfair_tasks(seed: int, tasks: Iterable[Task], cache: Path | None = None) -> Iterator[Task]:
    """Yield our tasks whose solution fails with this seed. An empty file in `cache` remembers each one that passes."""
    if not seed:  # our own tests try the students' seed
        return
    for task in tasks:
        passed = cache / hash_of(task.name, seed, grader_version()) if cache else None
        if not (task.is_ours and _uses_the_seed(task)) or (passed and passed.exists()):
            continue
        if not _our_solution_passes(task.name, seed):
            yield task
        elif passed:
            with suppress(OSError):
                passed.parent.mkdir(exist_ok=True)
                passed.touch()


def with_doubted_failures(result: Result, unfair: Iterable[Task]) -> Result:
    """Ask the instructor to look at each answer that has failed in one of these tasks."""
    names = {task.name for task in unfair}
    failed = [mark for mark in result.marks if mark.exercise in names and mark.started and not mark.passed]
    marks = (replace(mark, shown=mark.shown or _MAY_BE_RIGHT) if mark in failed else mark for mark in result.marks)
    return replace(result, marks=tuple(marks))


def failed_tasks(results: Iterable[Result], course: Course) -> list[Task]:
    """Return the tasks in which an answer has failed. In all others, the seed has done no harm."""
    failed = {mark.exercise for result in results for mark in result.marks if mark.started and not mark.passed}
    return [task for name, task in course.tasks.items() if name in failed]


def _random_seed() -> int:
    return secrets.SystemRandom().randrange(10 ** (_DIGITS - 1), 10**_DIGITS)


def _uses_the_seed(task: Task) -> bool:
    return not isinstance(task.exercise, Choice | RunExercise)


def _passes(task: Task, course: Course, seed: int) -> bool:
    return _our_solution_passes(task.name, seed) if task.is_ours else solution_passes(task, course, seed)


@lru_cache(maxsize=512)  # one command first draws a seed, and then hands out notebooks with it
def _our_solution_passes(name: str, seed: int) -> bool:
    return solution_passes(OURS.tasks[name], OURS, seed)
