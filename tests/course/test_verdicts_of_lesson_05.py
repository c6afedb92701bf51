"""The drafts of lesson 05 harm a customer in the run that their verdicts show."""

from dataclasses import replace

import pytest

from raft_lab import Leader
from raft_lab.course import ANSWER_READS, APPLY_IN_SESSION
from raft_lab.raft.state import ReadDone
from raft_lab.sim.shop.harms import harms

pytestmark = pytest.mark.slow


def _broken_promises(verdict) -> list[str]:
    return [harm.invariant for harm in harms(verdict.counterexample.cluster().world)]


class Once(APPLY_IN_SESSION.base):
    def apply_in_session(self, known, command):
        data, reply = self.apply(self.machine.data, command.op)
        self.machine = self.remember(replace(self.machine, data=data), command, reply)
        return reply


class Mine(ANSWER_READS.base):
    def answer_reads(self):
        if isinstance(self.role, Leader):
            for read in self.role.reads:
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
            self.role = replace(self.role, reads=())


def test_applying_every_command_makes_dan_pay_twice() -> None:
    assert _broken_promises(APPLY_IN_SESSION.check(Once)) == ["One Payment per Order"]


def test_answering_at_once_calls_a_sold_seat_free() -> None:
    assert _broken_promises(ANSWER_READS.check(Mine)) == ["Sold Means Sold"]


def test_a_mistake_that_a_random_run_finds_is_shown_with_customers() -> None:
    counterexample, _ = APPLY_IN_SESSION.random_run(Once, seed=0)
    assert counterexample.cluster().world.is_shop
    assert "set x" not in str(counterexample)
