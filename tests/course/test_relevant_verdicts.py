"""A verdict speaks of the mistake, in the words that its lesson has taught."""

from dataclasses import replace

import pytest

from raft_lab import Snapshot
from raft_lab.course import APPLY_IN_SESSION, COMPACT

pytestmark = pytest.mark.slow


def test_a_session_that_applies_an_older_number_is_told_so():
    class OnlyTheLatest(APPLY_IN_SESSION.base):
        def apply_in_session(self, known, command):
            if command.seq == known.seq:
                return known.reply
            data, reply = self.apply(self.machine.data, command.op)
            self.machine = self.remember(replace(self.machine, data=data), command, reply)
            return reply

    verdict = APPLY_IN_SESSION.check(OnlyTheLatest)
    assert not verdict.passed
    assert "Dan's command 1" in verdict.summary
    assert "older" in verdict.summary
    assert "_index" not in verdict.difference.situation


class TakesTheLatestList(COMPACT.base):
    def on_compact(self):
        index = self.last_applied
        self.log = self.log.compact(Snapshot(self.configuration, index, self.log.term(index), self.machine))


class KeepsTheOldList(COMPACT.base):
    def on_compact(self):
        index, old = self.last_applied, self.log.snapshot.configuration
        self.log = self.log.compact(Snapshot(old, index, self.log.term(index), self.machine))


@pytest.mark.parametrize("answer", [TakesTheLatestList, KeepsTheOldList])
def test_a_wrong_list_in_a_snapshot_is_shown_without_learners_or_joint_entries(answer):
    verdict = COMPACT.check(answer)
    assert not verdict.passed
    assert verdict.counterexample.violation.invariant == "Snapshot Is the Prefix"
    assert not any(words in str(verdict) for words in ("learner", "} and {", "match_index"))
