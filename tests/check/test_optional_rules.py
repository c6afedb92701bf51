"""Harm that needs an optional rule is reported as that, and hides nothing that goes wrong without the rule."""

import pytest

from raft_lab import Follower, Leader, Server, fuzz, with_rules, without
from raft_lab.check.directed_runs import beyond, directed, restarts, troubles
from raft_lab.check.fuzz.answer import NOT_SAFE, NOT_SAFE_WITH_A_RULE

pytestmark = pytest.mark.slow


class HigherTerm(Server):
    """The rule of Figure 2, which knows no stickiness."""

    def observe_term(self, m):
        if m.term > self.current_term:
            self.current_term, self.voted_for, self.role = m.term, None, Follower()


class TakesTheSender(Server):
    def observe_term(self, m):
        if m.term > self.current_term:
            self.current_term, self.voted_for, self.role = m.term, None, Follower(m.src)


class CountsItsUnsavedCopy(Server):
    def match_index(self, server):
        is_itself = server == self.id and isinstance(self.role, Leader)
        return self.log.last_index if is_itself else super().match_index(server)


@pytest.mark.parametrize(
    ("server", "story", "rule"),
    [
        (HigherTerm, beyond.promise_outlives_its_term, "leader stickiness"),
        (TakesTheSender, beyond.promise_outlives_its_term, "leader stickiness"),
        (CountsItsUnsavedCopy, restarts.first_reign, "slow disk"),
    ],
)
def test_the_answer_names_the_rule_that_the_harm_needs(only_directed_runs, server, story, rule):
    only_directed_runs(story)
    report = fuzz(server, 1, 0, progress=False)
    assert report.answer == NOT_SAFE_WITH_A_RULE
    assert rule in str(report).splitlines()[0]
    assert report.is_wrong
    assert report.counterexample is not None


def test_a_class_that_turns_the_rule_on_is_simply_not_safe(only_directed_runs):
    only_directed_runs(beyond.promise_outlives_its_term)
    server = with_rules(HigherTerm, "leader stickiness", "check-quorum")
    assert fuzz(server, 1, 0, progress=False).answer == NOT_SAFE


def test_the_search_goes_on_to_harm_that_needs_no_rule(only_directed_runs):
    class InstallsEverySnapshot(CountsItsUnsavedCopy):
        def keeps_tail(self, snapshot):
            return False

        def on_install_snapshot(self, m):
            self.commit_index = 0
            super().on_install_snapshot(m)

    only_directed_runs(restarts.first_reign, beyond.snapshot_after_a_newer_one)
    report = fuzz(InstallsEverySnapshot, 1, 0, progress=False)
    assert report.answer == NOT_SAFE
    assert not report._worst._added_rules


def test_a_standstill_without_the_rule_is_mentioned_too(only_directed_runs):
    class SendsNoSnapshot(CountsItsUnsavedCopy):
        def on_install_snapshot(self, m):
            self.follow(m.src)

    only_directed_runs(restarts.first_reign, troubles.needs_snapshot)
    report = fuzz(SendsNoSnapshot, 1, 0, progress=False)
    assert report.answer == NOT_SAFE_WITH_A_RULE
    [other] = [finding for finding in report.findings if finding is not report._worst]
    assert str(other.violation) in str(report)


def test_runs_that_only_happen_to_have_a_rule_are_simply_not_safe():
    report = fuzz(without(Server, "election restriction"), 10, mix="slow disk", findings=1, progress=False)
    assert report.answer == NOT_SAFE


def test_small_messages_excuse_nothing(only_directed_runs):
    only_directed_runs(beyond.figure_8_of_no_ops, directed.figure_8)
    assert fuzz(without(Server, "commit rule"), 1, 0, progress=False).answer == NOT_SAFE
