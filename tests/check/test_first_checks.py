"""`fuzz` and `explore` begin with the cheapest check: single steps, then short runs, then random ones."""

import pytest

from raft_lab import Candidate, Cluster, Follower, Server, explore, fuzz, without
from raft_lab.check.compare.differences import differences
from raft_lab.check.directed_runs import directed
from raft_lab.raft.state import PreCandidate
from raft_lab.sim.scenarios import led
from sim.told import opens

pytestmark = pytest.mark.slow


class CommitsWhatStandsBehind(Server):
    """A follower commits up to leaderCommit, although the last entry that it checked is an earlier one."""

    def on_append_entries(self, m):
        super().on_append_entries(m)
        if m.term == self.current_term and m.leader_commit > self.commit_index:
            self.commit_index = min(m.leader_commit, self.log.last_index)
            self.apply_committed()


class LeavesQuietly(Server):
    """A leader that is no member any more just steps down. The paper does not ask it to name a successor."""

    def hand_over_and_go(self):
        self.replicate()
        self.role = Follower()


def test_a_mistake_in_a_single_step_is_named_with_its_rule():
    report = fuzz(CommitsWhatStandsBehind, 1, progress=False)
    assert report.difference.about == "commit"
    assert "“Commit with the leader”" in report.mistake()[0]
    assert "“Commit with the leader”" in str(explore(Cluster(3, server=CommitsWhatStandsBehind), states=100))


def test_leaving_without_a_successor_is_no_mistake():
    assert differences(LeavesQuietly) is None


def test_what_was_asked_for_precisely_is_all_that_is_done():
    for options in ({"seeds": [1]}, {"seeds": 1, "mix": "plain"}, {"seeds": 1, "invariants": ["Log Matching"]}):
        report = fuzz(CommitsWhatStandsBehind, progress=False, **options)
        assert (report.difference, report.search) == (None, None)
    assert explore(Cluster(3, server=CommitsWhatStandsBehind), states=100, single_steps=False).difference is None


def test_raft_itself_is_not_compared_with_raft():
    for server in (Server, without(Server, "log consistency check")):
        assert explore(Cluster(3, server=server), states=100).difference is None


def test_a_limit_comes_with_the_advice_to_begin_later():
    assert "start later" in str(explore(Cluster(3), states=100))
    assert "start later" not in str(explore(Cluster(1), term=1))


def test_nothing_is_printed_before_the_answer(capsys):
    fuzz(CommitsWhatStandsBehind, 1, 10)
    assert capsys.readouterr().out == ""


class CountsPreVotes(Server):
    """Count pre-votes as votes, which does harm only with the optional rule pre-vote."""

    def campaign(self, disrupt=False):
        given = self.role.votes if isinstance(self.role, PreCandidate) else frozenset()
        super().campaign(disrupt)
        self.role = Candidate(self.role.votes | given)
        self.tally()


def test_stories_also_try_optional_rules(only_directed_runs):
    only_directed_runs(directed.rivals)
    report = fuzz(CountsPreVotes, 1, 10, progress=False)
    assert str(report).startswith("Not safe with an optional rule: one term has two leaders, in a run with “pre-vote”.")


def test_a_run_that_begins_late_says_where():
    class LeaderTidiesUp(Server):
        def on_heartbeat_timeout(self):
            self.log = self.log.truncate(self.log.last_index)

    cluster = led(3, LeaderTidiesUp)
    small = explore(cluster, heartbeats=1, single_steps=False).counterexample
    assert f"\n  Start: {opens('later', servers='3 servers')} {opens('leader', name='S1', term=1)}." in str(small)
    assert "Start:" not in str(explore(Cluster(1), term=1, until=lambda world: world.servers["S1"].is_leader).found)
