"""Apply the points that an instructor has given. They are final: neither a weight nor a penalty changes them."""

from collections.abc import Collection, Iterator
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
    """Return the results with the instructor's points, and with remarks about corrections that may be out of date."""
    students = [result.student for result in results.results]
    by_mark = corrections_by_mark(settings, roster, students, results.course)
    changed = []
    remarks: list[str] = []
    for result in results.results:
        marks = list(result.marks)
        for place, mark in enumerate(result.marks):
            if corrections := by_mark.get((result.student, mark.exercise)):
                marks[place] = _with_points_of(corrections[-1], mark)
                remarks += _doubts(corrections, result.student, mark)
        changed.append(replace(result, marks=tuple(marks)))
    return replace(results, results=tuple(changed), remarks=tuple(remarks))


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
    )


def _doubts(corrections: list[Correction], student: str, mark: ScoredMark) -> Iterator[str]:
    """Yield the reasons why the last of a mark's corrections may no longer be what the instructor wants."""
    correction = corrections[-1]
    task = mark.exercise
    score = f"{correction.points:g} of {mark.max_points:g}"
    if len({one.points for one in corrections}) > 1:
        yield f"{student} has {len(corrections)} corrections for {task}. The last one counts, and gives {score}."

    answers = set(mark.account.all_answers.split()) - {NO_ANSWERS}
    effect = f"The correction still gives {score}; without it, the points would be {mark.points:g}."
    if correction.answers and not answers.issubset(correction.answers.split()):
        yield f"{student} has handed in another answer to {task} since your correction. {effect}"
    elif not correction.answers and len(answers) > 1:
        yield f"{student} has handed in several answers to {task}, perhaps after your correction. {effect}"
