"""A verdict speaks of the mistake, in the words that its lesson has taught."""

from dataclasses import replace

import pytest

from course import answer_cells
from course.wrong import WRONG
from raft_lab import Configuration, Snapshot
from raft_lab.course import APPLY_IN_SESSION, COMPACT, LEAVE_JOINT

pytestmark = pytest.mark.slow


def verdict_on(name, title):
    return answer_cells.verdict_on(name, WRONG[name][title])


@pytest.mark.parametrize(
    ("name", "title", "rule"),
    [
        ("tally", "a follower may win", "A majority elects"),
        ("request-vote", "forgets to note its vote", "One vote per term"),
        ("append-entries", "forgets its vote when it is led (2)", "A majority elects"),
        ("has-quorum", "half is enough", "A majority elects"),
        ("has-quorum", "either half", "Joint consensus"),
        ("leave-joint", "before it is committed", "Joint consensus"),
    ],
)
def test_the_broken_rule_is_quoted_whichever_field_differs(name, title, rule):
    assert f"(“{rule}”" in verdict_on(name, title).difference.rule


def test_a_leader_that_leaves_too_early_gets_the_rule_about_removed_leaders():
    class LeavesTooEarly(LEAVE_JOINT.base):
        def after_commit(self):
            now = self.configuration
            if self.commit_index >= self.log.configuration_index:
                if now.is_joint:
                    self.append_configuration(Configuration(now.voters, learners=now.learners))
                    self.replicate()
                if self.id not in now.voters:
                    self.hand_over_and_go()

    assert "“A removed leader”" in LEAVE_JOINT.check(LeavesTooEarly).difference.rule


@pytest.mark.parametrize(
    ("name", "title", "needed", "needless"),
    [
        ("commit-rule", "any term (30)", "match_index is", "next_index"),
        ("persist", "no vote (3)", "voted for", "log"),
        ("append-entries", "truncates always (22)", "Its log has", "voted for"),
    ],
)
def test_only_the_state_that_matters_is_recited(name, title, needed, needless):
    situation = verdict_on(name, title).difference.situation
    assert needed in situation
    assert needless not in situation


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
