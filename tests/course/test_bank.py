"""The bank of answers: what is right passes however it is written, and every mistake is caught and told."""

from __future__ import annotations

import pytest

from course import answer_cells
from course.blind import with_blind_answers
from course.right import RIGHT
from course.wrong import WRONG
from course.wrong_second import MISSED_AT_FIRST, WRONG_TOO
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.slow

ALL_RIGHT = with_blind_answers("right", RIGHT)
ALL_WRONG = {name: WRONG[name] | WRONG_TOO.get(name, {}) for name in WRONG}
NEARLY_RIGHT = with_blind_answers("wrong", {})
PARTLY = {"invariant"}
"""Exercises whose points can be earned in part."""


def each(bank: dict[str, dict[str, str]]):
    rows = [(name, title) for name, titles in bank.items() for title in titles]
    return pytest.mark.parametrize(("name", "title"), rows, ids=[f"{name}: {title}" for name, title in rows])


@pytest.mark.sample(1, per="name")
@each(ALL_RIGHT)
def test_a_right_answer_that_looks_different_passes(name: str, title: str) -> None:
    exercise = GRADED[name].exercise
    verdict = exercise.check(answer_cells.handed_in(GRADED[name], ALL_RIGHT[name][title]))
    assert verdict.passed, verdict
    assert verdict.points == exercise.points


@pytest.mark.sample(1, per="name")
@each(ALL_WRONG)
def test_a_wrong_answer_is_caught_and_told(name: str, title: str) -> None:
    exercise = GRADED[name].exercise
    verdict = answer_cells.verdict_on(name, ALL_WRONG[name][title])
    assert not verdict.passed
    assert verdict.points == 0 or (name in PARTLY and verdict.points < exercise.points)
    assert len(verdict.summary) > 10


@pytest.mark.sample(2, per="name")
@each(NEARLY_RIGHT)
@pytest.mark.tools
def test_a_nearly_right_answer_gets_no_tick(name: str, title: str) -> None:
    from raft_lab.tools.grading.own.mutants import passes

    answer = answer_cells.handed_in(GRADED[name], NEARLY_RIGHT[name][title])
    assert not passes(lambda: GRADED[name].exercise.check(answer))


def test_there_are_enough_of_both_and_for_every_exercise() -> None:
    assert sum(map(len, RIGHT.values())) >= 12
    assert sum(map(len, WRONG.values())) >= 60
    assert WRONG.keys() == answer_cells.SHORT_TASKS.keys()
    assert sum(map(len, WRONG_TOO.values())) == 30
    assert all(title in WRONG_TOO[name] for name, title in MISSED_AT_FIRST)
    assert not any(WRONG[name].keys() & titles.keys() for name, titles in WRONG_TOO.items())
