"""Lesson 08: a bug is well hidden if it does harm and nobody sees it on a good day; and a step can be found guilty."""

import random
from dataclasses import replace

import pytest

from raft_lab import Cluster, Server, Shop, explore, without
from raft_lab.check.compare.differences import departure
from raft_lab.course.lessons.breaking.checks.ravis_tests import RAVIS_TESTS
from raft_lab.course.lessons.breaking.checks.suspects import SUSPECTS
from raft_lab.course.lessons.breaking.tasks import HIDE_A_BUG
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from sim.told import S3

SCENES = [
    (SUSPECTS[0], scenarios.longer_but_older, {"term": 4}),
    (SUSPECTS[1], lambda server: scenarios.led(3, server), {"term": 1, "commands": 2}),
    (SUSPECTS[2], scenarios.figure_8_of_three, {"term": 5}),
]


class VotesTwice(Server):
    def may_vote_for(self, candidate):
        return self.voted_for in (None, candidate, self.id)


class VotesForEveryone(Server):
    def may_vote_for(self, candidate):
        return True


class Deaf(Server):
    def on_append_entries(self, m):
        pass


class TruncatesAlways(Server):
    def conflicts(self, index, entry):
        return True


class Same(Server):
    pass


class NoHints(Server):
    def refuse_entries(self, m):
        self.acknowledge(m, False)


class CommitsLate(Server):
    def note_match(self, peer, match_index):
        known = self.role.progress[peer]
        match_index = max(known.match_index, match_index)
        self.note_progress(peer, replace(known, match_index=match_index, next_index=match_index + 1))


class Dices(Server):
    def may_vote_for(self, candidate):
        return random.random() < 0.9


@pytest.mark.slow
def test_what_does_harm_and_is_not_seen_on_a_good_day_is_well_hidden():
    verdict = HIDE_A_BUG.check(VotesTwice)
    assert verdict.passed
    assert verdict.points == 5
    assert verdict.summary.startswith("Well hidden")
    assert verdict.counterexample.violation.invariant in verdict.summary
    assert (
        verdict.difference.rule
        == "A server votes for at most one candidate per term: first come, first served (“One vote per term”, §5.2)."
    )


@pytest.mark.nightly
def test_a_bug_that_only_a_larger_situation_shows_is_well_hidden():
    class OnlyLowerTermsConflict(Server):
        def conflicts(self, index, entry):
            return self.log.term(index) < entry.term

    assert "breaks Log Matching" in HIDE_A_BUG.check(OnlyLowerTermsConflict).summary


@pytest.mark.parametrize("test", RAVIS_TESTS, ids=lambda test: test.mistake)
def test_raft_passes_ravis_tests(test):
    assert not test.is_failed_by(Server)


ALWAYS_TRUE = """has_quorum may_campaign may_vote_for log_is_up_to_date log_matches may_commit keeps_tail was_applied
last_change_is_done may_change_one has_committed_in_its_term may_take_read_index is_confirmed may_use_lease has_lease"""
ALWAYS_FALSE = "waits_for_disk steps_down conflicts was_applied"


@pytest.mark.parametrize(("methods", "result"), [(ALWAYS_TRUE, True), (ALWAYS_FALSE, False)], ids=["True", "False"])
def test_ravi_notices_a_rule_that_is_switched_off(methods, result):
    for method in methods.split():
        lazy = type("Lazy", (Server,), {method: lambda *_: result})
        assert any(test.is_failed_by(lazy) for test in RAVIS_TESTS), method


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (Deaf, "no leader is elected or nothing is committed"),
        (TruncatesAlways, "Too easy to notice: even without crashes or lost messages, S1 believes"),
        (VotesForEveryone, "Ravi's tests find this bug: your server votes for S2, and then for S3 in the same term."),
        (NoHints, "did what Raft does in every run that was tried"),
        (CommitsLate, "the check found no run in which this does harm"),
        (Dices, "uses random in may_vote_for"),
        (Server, "Give check() your class"),
        ("Mine", "Give check() your class"),
    ],
    ids=lambda value: getattr(value, "__name__", ""),
)
def test_what_is_no_hidden_bug_is_told_why(answer, said, monkeypatch):
    monkeypatch.setattr(HIDE_A_BUG, "stages", HIDE_A_BUG.stages[:1])  # test_bank.py has the whole vain search
    monkeypatch.setattr(HIDE_A_BUG, "walks", 2)
    verdict = HIDE_A_BUG.check(answer)
    assert not verdict.passed
    assert said in verdict.summary
    assert verdict.points == 0


@pytest.mark.slow
@pytest.mark.parametrize(("suspect", "scene", "limits"), SCENES, ids=lambda value: getattr(value, "__name__", ""))
def test_in_a_run_of_each_suspect_there_is_a_step_to_be_found(suspect, scene, limits):
    cluster = explore(scene(suspect), **limits).counterexample.cluster()
    mistakes = [mistake for step in cluster.history if (mistake := departure(step))]
    assert mistakes[0].rule


def test_no_step_of_raft_is_guilty():
    cluster = Cluster(5, seed=3)
    cluster.run_until(leader=True)
    cluster.propose("set x 1")
    cluster.crash(cluster.leader)
    cluster.run(600)
    assert [step.id for step in cluster.history if departure(step)] == []


def test_no_caption_says_that_a_follower_has_an_order_that_it_only_mistakes_for_its_own():
    cluster = Cluster(3, server=without(Shop, "one vote per term"))
    for leader in ("S1", "S2"):
        cluster.timeout(leader)
        Director(cluster).ask(leader, "S3", "RequestVote")
    for customer, leader in (("Ben", "S1"), ("Cleo", "S2")):
        Director(cluster).ask(leader, "S3").order(customer, 14, leader).ask(leader, "S3")

    headlines = [step.sentence.headline for step in cluster.history]
    assert S3.mistakes_entry(index=2, src="S2").headline in headlines
    assert S3.has_already(cargo="Cleo's order").headline not in headlines
