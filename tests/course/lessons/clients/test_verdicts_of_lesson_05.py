"""The simplest wrong answers of lesson 05 harm a customer in the run that their verdicts show."""

import pytest

from course.answer_cells import handed_in, verdict_on
from raft_lab.course.declarations.graded import GRADED
from raft_lab.sim.shop.harms import harms

pytestmark = pytest.mark.slow

CARELESS = {
    "sessions": """
data, reply = self.apply(self.machine.data, command.op)
self.machine = self.remember(replace(self.machine, data=data), command, reply)
return reply
""",
    "answer-reads": """
if isinstance(self.role, Leader):
    for read in self.role.reads:
        self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
    self.role = replace(self.role, reads=())
""",
}


@pytest.mark.parametrize(
    ("name", "promise"), [("sessions", "One Payment per Order"), ("answer-reads", "Sold Means Sold")]
)
def test_a_careless_answer_breaks_a_promise_to_a_customer(name: str, promise: str) -> None:
    run = verdict_on(name, CARELESS[name]).counterexample
    assert [harm.invariant for harm in harms(run.cluster().world)] == [promise]


def test_a_mistake_that_a_random_run_finds_is_shown_with_customers() -> None:
    task = GRADED["sessions"]
    counterexample, _ = task.exercise.random_run(handed_in(task, CARELESS["sessions"]), seed=0)
    assert counterexample.cluster().world.is_shop
    assert "set x" not in str(counterexample)
