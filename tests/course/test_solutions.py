"""Every exercise of the lessons: its solution earns all points, and a draft that nobody touched earns none."""

from __future__ import annotations

import pytest

from course import answer_cells, from_empty
from raft_lab.course.declarations.answer_cells import split
from raft_lab.course.declarations.graded import GRADED

each = pytest.mark.parametrize(
    "graded",
    [pytest.param(task, marks=() if task.lesson < "08" else pytest.mark.nightly) for task in GRADED.values()],
    ids=GRADED,
)
"""The later lessons' tests in a browser check their solutions, too."""


@pytest.mark.slow
@each
def test_the_solution_earns_all_points(graded) -> None:
    verdict = graded.exercise.check(answer_cells.handed_in(graded, graded.solution))
    assert verdict.passed, verdict
    assert verdict.points == graded.exercise.points > 0


@pytest.mark.slow
@each
def test_the_draft_earns_nothing_and_is_told_why(graded) -> None:
    verdict = answer_cells.verdict_on(graded.name)
    assert not verdict.passed
    assert verdict.points == 0
    assert len(verdict.summary) > 20
    assert verdict.is_reminder or graded.name not in from_empty.FILES


def test_a_cell_without_marks_is_refused() -> None:
    with pytest.raises(ValueError, match="it has 0 marks"):
        split("pass")
