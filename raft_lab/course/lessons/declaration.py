"""Declare the exercises of a lesson. The modules of checks that instructors have handed out import this path."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any, Protocol
from weakref import WeakSet

from raft_lab.base.values import Value
from raft_lab.course.declarations.catalog import name_of
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.folders import folder_of

OUR_MODULE = "raft_lab.course"
OWN_MODULES = "checks_"  # begins the name of the module with the checks of an instructor's lesson
CAPSTONE = "your-raft"
_TUPLES_OF_A_PAGE = ("Entry", "RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply")


class Checks(Protocol):
    """The interface of every kind of exercise."""

    points: float

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""

    def check(self, answer: Any, *, seed: int = 0) -> Verdict:
        """Return whether `answer` is right; `seed` chooses what is drawn at random."""


class Task(Value):
    """An exercise, and the place of its answer in a notebook.

    Attributes:
        name: the exercise's name in tables of results, and the `grade_id` of the answer's cell for nbgrader.
        title: what it asks for, in a few words.
        lesson: the notebook's name, without ".ipynb".
        cell: the id of the cell in which the answer is written.
        defines: the cell's name for the answer. The answer is a class, a function, or a literal such as a string, which
            is read as data.
        exercise: what checks the answer.
        solution: the lines that replace the draft between the marks of the cell, without their indentation.
        module: the module from which notebooks import the exercise.
        constant: its name in that module; '' for ours, which `catalog.py` looks up.
        other_points: what the task is worth if a course does not use the exercise's own points; otherwise None.
        explanation: what a report says about the answer to a question.
    """

    name: str
    title: str
    lesson: str
    cell: str
    defines: str
    exercise: Checks
    solution: str
    module: str = OUR_MODULE
    constant: str = ""
    other_points: float | None = None
    explanation: str = ""

    @property
    def is_ours(self) -> bool:
        """Whether it is a published task, and not an instructor's own."""
        return self.module == OUR_MODULE

    @property
    def is_capstone(self) -> bool:
        """Whether the answer is a whole page of Raft. This task counts only if an instructor asks for it."""
        return self.is_ours and self.name == CAPSTONE

    @property
    def is_challenge(self) -> bool:
        """Whether it is one of the `challenges`. Such a task is handed out and counted only if it is named."""
        return self.is_ours and self.cell.endswith("-challenge-answer")

    @property
    def is_played(self) -> bool:
        """Whether its check plays runs with the answer, as that of a challenge does."""
        return self.is_ours and hasattr(self.exercise, "_contestant")

    @property
    def is_extra(self) -> bool:
        """Whether its lesson calls it an "Extra task". Students get it, but it counts only if it is named."""
        return self.is_ours and self.name == "back-up"

    @property
    def also_defines(self) -> tuple[str, ...]:
        """The global names that belong to an answer even if its code never mentions them."""
        return _TUPLES_OF_A_PAGE if self.is_capstone else ()

    @property
    def called(self) -> str:
        """The name by which notebooks import the exercise, such as REQUEST_VOTE."""
        return self.constant or name_of(self.exercise)

    @property
    def points(self) -> float:
        """What a right answer earns in this course."""
        return self.exercise.points if self.other_points is None else self.other_points

    def scaled(self, points: float) -> float:
        """Convert the points of a verdict into those of this course."""
        return points if self.other_points is None else points / self.exercise.points * self.other_points


_LESSONS: "WeakSet[Lesson]" = WeakSet()  # a lesson is known for as long as its module exists


class Lesson:
    """A notebook and its exercises.

    Attributes:
        notebook: the notebook's name, without ".ipynb".
        tasks: its exercises, in order. Ours are added with `exercise`.
    """

    def __init__(self, notebook: str, tasks: Iterable[Task] = ()) -> None:
        self.notebook = notebook
        self.tasks = list(tasks)
        _LESSONS.add(self)

    def exercise(self, name: str, title: str, check: Checks, *, cell: str, defines: str) -> None:
        """Declare an exercise, in the order of the notebook.

        Args:
            name: the exercise's name in tables of results, and the key of its solution in `solutions.toml`.
            title: what it asks for, in a few words.
            check: what checks the answer, such as an `Exercise`.
            cell: the id of the cell in which the answer is written.
            defines: the name that this cell gives to the answer.

        Raises:
            KeyError: if `solutions.toml` has no solution with this name.
        """
        # The file is read for the capstone, too, because the grader's process needs it after it has lost its files.
        solutions = folder_of(self.notebook).read("solutions.toml")
        solution = _our_page() if name == CAPSTONE else solutions["code"][name]
        self.tasks.append(Task(name, title, self.notebook, cell, defines, check, solution))


def _our_page() -> str:
    """Return the capstone's solution."""
    page = Path(__file__).parents[2] / "one_page" / "raft.py"
    return page.read_text(encoding="utf-8")


def imported_tasks() -> list[Task]:
    """Return the tasks of all lessons that have been imported, in no particular order."""
    return [task for lesson in _LESSONS for task in lesson.tasks]


def task_of(exercise: object) -> Task | None:
    """Return the task that is graded with this exercise or puzzle, or None if no lesson has declared one."""
    for task in imported_tasks():
        puzzles = getattr(task.exercise, "puzzles", ())  # a `RunExercise` has some
        if any(exercise is graded for graded in (task.exercise, *puzzles)):
            return task
    return None
