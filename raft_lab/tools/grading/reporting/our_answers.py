"""Choose our answers for a student's report, once nobody can hand in any longer. An instructor's own stay private."""

from typing import NamedTuple

from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.folders import folder_of
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Result
from raft_lab.tools.grading.scores import ScoredResult


class OurAnswer(NamedTuple):
    """One right answer to a task.

    Attributes:
        code: the lines that belong between the marks of the task's cell.
        reason: why they are right.
    """

    code: str
    reason: str


def our_answers_for(result: Result, course: Course) -> dict[str, OurAnswer]:
    """Return our answer to each of our tasks that a student has missed. An excused student may still catch up."""
    if not (isinstance(result, ScoredResult) and result.shows_solutions) or result.is_excused:
        return {}
    missed = (course.tasks.get(mark.exercise) for mark in result.marks if not mark.passed)
    return {
        task.name: OurAnswer(task.solution.strip("\n"), _reason_for(task)) for task in missed if task and task.is_ours
    }


def _reason_for(task: Task) -> str:
    """Return the reason that the lesson gives. The capstone has one for each stage, and a puzzle has its hint."""
    if isinstance(task.exercise, RunExercise):
        return task.exercise.puzzle.hint
    reasons = folder_of(task.lesson).read("solutions.toml").get("why", {})
    return " ".join(reason for part, reason in reasons.items() if part.partition(" ")[0] == task.name)
