"""Apply the points that an instructor has given. They are final: neither a weight nor a penalty changes them."""

from collections.abc import Collection
from dataclasses import replace

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import in_points
from raft_lab.tools.grading.assignment.settings.settings import Correction, Settings
from raft_lab.tools.grading.classroom.finding import find_student
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import is_written
from raft_lab.tools.grading.scores import NO_ANSWERS, ScoredMark, ScoredResults


def corrections_by_mark(
    settings: Settings, roster: Roster | None, students: Collection[str], course: Course
) -> dict[tuple[str, str], list[Correction]]:
    """Return the corrections for the tasks that count, by student and task. Of several, the last one applies.

    Raises:
        RaftLabError: a correction names no single one of the `students`, or has more points than its task is worth.
    """
    weights = settings.max_points(course)
    found: dict[tuple[str, str], list[Correction]] = {}
    for correction in settings.corrections:
        task = correction.task
        if task not in weights:
            continue
        try:
            student = find_student(correction.student, roster, students)
        except RaftLabError as error:
            advice = "If the student has left the class, delete the correction."
            raise RaftLabError(f"Check the student in the correction for {task}. {error} {advice}") from None
        if not 0 <= correction.points <= weights[task]:
            raise RaftLabError(
                f"The correction for {student} gives {in_points(correction.points)}, "
                f"but {task} is worth {weights[task]:g}. Give it points from 0 to {weights[task]:g}."
            )
        found.setdefault((student, task), []).append(correction)
    return found


def corrected(results: ScoredResults, settings: Settings, roster: Roster | None) -> ScoredResults:
    """Return the results with the instructor's points."""
    students = [result.student for result in results.results]
    by_mark = corrections_by_mark(settings, roster, students, results.course)
    changed = []
    for result in results.results:
        marks = list(result.marks)
        for place, mark in enumerate(result.marks):
            if corrections := by_mark.get((result.student, mark.exercise)):
                marks[place] = _with_points_of(corrections[-1], mark)
        changed.append(replace(result, marks=tuple(marks)))
    return replace(results, results=tuple(changed))


def _with_points_of(correction: Correction, mark: ScoredMark) -> ScoredMark:
    change = f"Corrected from {mark.points:g} to {in_points(correction.points)}"
    if is_written(mark):
        change = f"Your instructor gives {in_points(correction.points)}"
        mark = replace(mark, summary="")
    return replace(
        mark,
        points=correction.points,
        passed=mark.passed or correction.points == mark.max_points,
        started=True,
        corrected=f"{change}: {correction.reason}" if correction.reason else f"{change}.",
        has_newer_answer=_may_lack_an_answer(correction, mark),
    )


def _may_lack_an_answer(correction: Correction, mark: ScoredMark) -> bool:
    """Return whether the instructor may not have seen an answer. A correction that was written by hand names none."""
    if not correction.answers:
        return mark.points > correction.points
    return not set(mark.account.all_answers.split()) <= {NO_ANSWERS, *correction.answers.split()}
