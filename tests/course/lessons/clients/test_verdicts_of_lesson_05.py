"""The drafts of lesson 05 harm a customer in the run that their verdicts show."""

import pytest

from course.answer_cells import answer, source, verdict_on
from raft_lab.course.declarations.graded import GRADED
from raft_lab.sim.shop.harms import harms

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("name", "promise"), [("sessions", "One Payment per Order"), ("answer-reads", "Sold Means Sold")]
)
def test_a_draft_breaks_a_promise_to_a_customer(name: str, promise: str) -> None:
    assert [harm.invariant for harm in harms(verdict_on(name).counterexample.cluster().world)] == [promise]


def test_a_mistake_that_a_random_run_finds_is_shown_with_customers() -> None:
    task = GRADED["sessions"]
    counterexample, _ = task.exercise.random_run(answer(task, source(task)), seed=0)
    assert counterexample.cluster().world.is_shop
    assert "set x" not in str(counterexample)
