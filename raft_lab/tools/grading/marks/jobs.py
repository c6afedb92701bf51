"""The pieces of work that workers do for a mark.

A job contains all of a student's work that its sandbox gets to see. It is fixed before any of that code runs. So equal
jobs can share one outcome, and no answer can choose whose mark it decides.
"""

from collections.abc import Generator, Mapping
from typing import Any, NamedTuple

from raft_lab.base.values import Value
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.sandbox.excerpt import Excerpt, Found
from raft_lab.tools.grading.submissions.archives import NamedBytes
from raft_lab.tools.grading.submissions.forms import Cell


class Grading(NamedTuple):
    """What is the same for all students.

    Attributes:
        course: the tasks and their points.
        exercises: the names of the tasks or levels that are graded.
        seed: chooses the random cases.
        silence_s: how long to wait for each reply of an answer.
        without_sandbox: whether answers may run where the sandbox is incomplete.
    """

    course: Course
    exercises: tuple[str, ...]
    seed: int
    silence_s: float
    without_sandbox: bool = False


class FindAnswers(Value):
    """Find up to `count` answers to each of some tasks of one lesson. The outcome is a `Searched`."""

    exercises: tuple[str, ...]
    cells: tuple[Cell, ...]
    count: int


class CheckAnswer(Value):
    """Check an excerpt of a notebook, or a program that a check has recorded. The outcome is a `Checked`."""

    exercise: str
    code: Excerpt | str


class JudgeProgram(Value):
    """Run a program, with the files beside it, at a level. The outcome is a `Checked`."""

    exercise: str
    files: tuple[NamedBytes, ...]


class Searched(Value):
    """What was found in a notebook.

    Attributes:
        found: the answers, by the names of their tasks.
        trouble: why the notebook could not be searched, or ''.
    """

    found: Mapping[str, Found]
    trouble: str = ""

    @property
    def is_repeatable(self) -> bool:
        """Whether others may use this outcome. A busy machine may be to blame for trouble."""
        return not self.trouble


class Checked(Value):
    """The result of a check, before anything is added about the student's notebook.

    Attributes:
        mark: the mark, or None if a bare excerpt has failed, so that the student's own lines must explain it.
        is_repeatable: whether others may use this outcome. They may not if chance or a busy machine may have decided.
        shows_a_mistake: whether the answer has run in cases, and they show that it is wrong.
        reached_step_limit: whether the answer was stopped in a step or call, because it did too much work.
        obstacle: why a right answer could have failed as this one did, or ''.
    """

    mark: Mark | None
    is_repeatable: bool = True
    shows_a_mistake: bool = False
    reached_step_limit: bool = False
    obstacle: str = ""


Job = FindAnswers | CheckAnswer | JudgeProgram
JobOutcome = Searched | Checked

type Work[Result] = Generator[Job, Any, Result]
"""A computation that yields each job that it needs, and is resumed with the job's outcome."""
