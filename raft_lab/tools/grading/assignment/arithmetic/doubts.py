"""Find the doubts that a student's marks show, and apply the instructor's decisions. `waiting.py` has the rule."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import NamedTuple

from raft_lab.tools.grading.result_keys import hash_of
from raft_lab.tools.grading.results import waits_for_points
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults
from raft_lab.tools.grading.waiting import REASONS, Kind, Wait
from raft_lab.tools.grading.written.answers import UNMARKED_VERSION


class Decisions(NamedTuple):
    """What one command decides about the grades that wait now.

    Attributes:
        import_anyway: the kinds of doubt in spite of which our grades are imported.
        leave_out: the kinds for which the platform keeps what it has.
        student: the only student whom this is about, or '' for the whole class.
    """

    import_anyway: Collection[str] = ()
    leave_out: Collection[str] = ()
    student: str = ""


def doubts_about(
    result: ScoredResult, depend_on_time: Collection[str], other_stamps: Collection[str]
) -> Iterator[Wait]:
    """Yield the doubts about the tasks that the instructor has not corrected.

    Args:
        result: the student's final marks.
        depend_on_time: the tasks whose points would change if a file had come at another possible time.
        other_stamps: the stamps on the student's notebooks that were set aside.
    """
    marks = [mark for mark in result.marks if not mark.corrected]
    unmarked = [mark.exercise for mark in marks if waits_for_points(mark) or mark.shown == UNMARKED_VERSION]
    untested = [mark.exercise for mark in marks if mark.shown and mark.exercise not in unmarked]
    in_unreadable_files = [mark.exercise for mark in marks if mark.summary in result.unread]
    if result.has_a_grade and not other_stamps:
        untested += in_unreadable_files
    found = {
        Kind.WRITTEN: unmarked,
        Kind.TIME: [f"{mark.exercise} {mark.points:g}" for mark in marks if mark.exercise in depend_on_time],
        Kind.UNTESTED: list(dict.fromkeys(untested)),
        Kind.NOTEBOOK: sorted(other_stamps) if any(mark.points < mark.max_points for mark in marks) else [],
    }
    for kind, about in found.items():
        if about:
            yield Wait(kind, tuple(about))


def name_of(wait: Wait, result: ScoredResult) -> str:
    """Return how the settings name a doubt. Saved decisions contain this text, so its form must never change."""
    return f"{result.student}: {wait.kind} {hash_of(result.key, wait.about)[:8]}"


def names_of(results: ScoredResults, kinds: Collection[str], student: str = "") -> list[str]:
    """Return the names of all doubts of these kinds, for one student or for the whole class."""
    chosen = [result for result in results.results if student in ("", result.student)]
    return [name_of(wait, result) for result in chosen for wait in result.waits if wait.kind in kinds]


def settled(results: ScoredResults, import_anyway: Collection[str], leave_out: Collection[str]) -> ScoredResults:
    """Remove the doubts with these names. Say in each student's remarks why the grade still waits."""

    def of_student(result: ScoredResult) -> ScoredResult:
        if any(name_of(wait, result) in leave_out for wait in result.waits):
            return replace(result, waits=(), is_left_out=True)
        waits = tuple(wait for wait in result.waits if name_of(wait, result) not in import_anyway)
        remarks = (f"This grade is not final: {REASONS[wait.kind]}." for wait in waits if wait.kind is not Kind.WRITTEN)
        return replace(result, waits=waits, remarks=(*result.remarks, *remarks))

    return replace(results, results=tuple(map(of_student, results.results)))
