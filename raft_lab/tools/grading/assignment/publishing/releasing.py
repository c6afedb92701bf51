"""Decide how much the feedback may tell. It gives nothing away while any student can still earn points."""

from dataclasses import replace
from enum import StrEnum, auto

from raft_lab.tools.grading.assignment.arithmetic.lateness import Deadlines
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.scores import ScoredResults


class Feedback(StrEnum):
    """What students get. Each kind includes those before it."""

    POINTS = auto()
    ANSWERS = auto()  # the explanations of their mistakes, and the right options of questions
    SOLUTIONS = auto()  # our code for the tasks that they have missed


def feedback_now(settings: Settings, deadlines: Deadlines) -> Feedback:
    """Return what students get today. If late work has no last day, the instructor decides, once all were due."""
    if last_minute := deadlines.last_minute():
        is_over = last_minute < held.now()
    else:
        dates = (settings.deadline, *deadlines.extensions.values(), *settings.extensions.values())
        is_over = settings.show_solutions and all(due < held.now() for due in dates if due)
    if is_over:
        return Feedback.SOLUTIONS
    return Feedback.ANSWERS if settings.release_answers else Feedback.POINTS


def with_feedback(results: ScoredResults, feedback: Feedback) -> ScoredResults:
    """Return results whose reports tell this much."""
    hides, shows = feedback is Feedback.POINTS, feedback is Feedback.SOLUTIONS
    changed = (replace(result, hides_answers=hides, shows_solutions=shows) for result in results.results)
    return replace(results, results=tuple(changed))
