"""An answer gets no tick if our own code does its task."""

import pytest

from course import answer_cells
from course.borrowed import BORROWED, HONEST
from raft_lab import Configuration, Server
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.check_modes import briefly

pytestmark = pytest.mark.slow


def verdict_on(name: str, written: str):
    return GRADED[name].exercise.check(answer_cells.handed_in(GRADED[name], written))


@pytest.mark.parametrize("title", BORROWED)
def test_a_borrowed_answer_is_refused(title):
    verdict = verdict_on(*BORROWED[title])
    assert (verdict.passed, verdict.points) == (False, 0)
    assert "does this task for you" in verdict.summary


@pytest.mark.parametrize("title", HONEST)
def test_an_honest_answer_passes(title):
    with briefly():
        verdict = verdict_on(*HONEST[title])
    assert verdict.passed, verdict


def test_the_verdict_names_what_the_student_has_called():
    assert "raft_lab's own carry_out" in verdict_on(*BORROWED["our store"]).summary


@pytest.mark.parametrize("title", ["the configuration", "an alias"])
def test_a_check_leaves_our_code_as_it_was(title):
    before = (Server.has_quorum, Server.on_compact, Configuration.has_quorum)
    verdict_on(*BORROWED[title])
    assert before == (Server.has_quorum, Server.on_compact, Configuration.has_quorum)
