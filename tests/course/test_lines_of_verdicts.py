"""A verdict lists the lines of the step that it tells of, with the values that decided."""

from dataclasses import replace

import pytest

from raft_lab import Leader
from raft_lab.course import ADVANCE_COMMIT_INDEX, ANSWER_READS, APPLY_IN_SESSION
from raft_lab.raft import ReadDone

pytestmark = pytest.mark.slow


def test_the_lines_have_the_values_of_the_counterexample():
    class Once(APPLY_IN_SESSION.base):
        def apply_in_session(self, known, command):
            if command.seq == known.seq:
                return known.reply
            data, reply = self.apply(self.machine.data, command.op)
            self.machine = self.remember(replace(self.machine, data=data), command, reply)
            print("really", dict(data), reply)
            return reply

    verdict = APPLY_IN_SESSION.check(Once)
    step = verdict.counterexample.cluster().history[verdict.difference.step_number]

    printed = [line.printed for line in verdict.code if line.printed]
    assert printed == [line.printed for line in step.lines if line.printed] != []


def test_a_loop_that_ran_is_not_listed_with_the_values_of_another_call():
    class OnlyTheLast(ANSWER_READS.base):
        def answer_reads(self):
            if not isinstance(self.role, Leader) or self.log.term(self.commit_index) != self.current_term:
                return
            names = [self.id, *self.peers]
            ready = [
                r for r in self.role.reads if self.has_quorum([s for s in names if self.acked_round(s) >= r.round])
            ]
            reply = None
            for read in ready:
                reply = ReadDone(read.id, self.last_applied, self.machine.data)
            if reply:
                self.answer(reply)
            self.role = replace(self.role, reads=tuple(r for r in self.role.reads if r not in ready))

    code = ANSWER_READS.check(OnlyTheLast).code
    [call] = (line.call for line in code if "self.answer(reply)" in line.text)
    values = {line.text.strip(): line.values for line in code if line.call == call}

    assert (values["for read in ready:"], values["if reply:"]) == ("", "")


def test_the_commit_rule_shows_the_match_indexes_in_its_comprehension():
    class Greater(ADVANCE_COMMIT_INDEX.base):
        def advance_commit_index(self):
            for index in range(self.log.last_index, self.commit_index, -1):
                have = [name for name in [self.id, *self.peers] if self.match_index(name) > index]
                if self.has_quorum(have) and self.log.term(index) == self.current_term:
                    self.commit_index = index
                    self.apply_committed()
                    return

    [line] = (line for line in ADVANCE_COMMIT_INDEX.check(Greater).code if "have = " in line.text)

    assert "self.match_index(name) = 1, then 1, then 0; index = 1" in line.values
