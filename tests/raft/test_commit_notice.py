"""The rule "commit notice": followers hear of a commit at once, as in etcd."""

import pytest

from raft.states import behind_in_applying, receive, s3_leading, success
from raft_lab import Cluster, Server, Timing, with_rules


def after_a_command(servers=3, **options):
    """Everybody has the command and has answered, and no heartbeat has come since."""
    cluster = Cluster(servers, seed=1, timing=Timing(heartbeat_us=100_000, latency_us=(100, 300)), **options)
    cluster.timeout("S1")
    cluster.run(50)
    cluster.propose("set x 1", "S1")
    cluster.run(5)
    return cluster


def committed(cluster):
    return [cluster[name].commit_index for name in cluster.servers]


@pytest.mark.parametrize("servers", [3, 5])
def test_without_the_commit_notice_followers_wait_for_the_next_heartbeat(servers):
    cluster = after_a_command(servers)
    assert committed(cluster) == [2] + (servers - 1) * [1]
    cluster.run(100)
    assert committed(cluster) == servers * [2]


@pytest.mark.parametrize("servers", [3, 5])
def test_with_the_commit_notice_followers_learn_of_a_commit_at_once(servers):
    assert committed(after_a_command(servers, rules="commit notice")) == servers * [2]


def test_each_follower_gets_one_commit_notice():
    steps = after_a_command(rules="commit notice").history
    sent = [m.dst for step in steps for m in step.transition.sent if getattr(m, "leader_commit", 0) == 2]
    assert sorted(sent) == ["S2", "S3"]


NOTICES = {
    # the commit index, the match indexes | who now confirms which entry | who gets a message with which commit index
    "the commit goes to followers with the whole log": (7, {"S1": 8, "S2": 7}, ("S4", 8), [("S1", 8), ("S4", 8)]),
    "no commit, no notice": (7, {"S1": 7, "S2": 7}, ("S4", 8), []),
    "a follower that catches up later": (8, {"S1": 8, "S2": 8}, ("S4", 8), [("S4", 8)]),
    "a repeated reply": (8, {"S1": 8, "S2": 8}, ("S2", 8), []),
}


@pytest.mark.parametrize("case", NOTICES)
def test_a_follower_gets_the_notice_once_it_has_the_whole_log(case):
    commit, match, reply, notices = NOTICES[case]
    state = behind_in_applying(s3_leading(2, commit=commit, match=match))
    outcome = receive(state, success(state, *reply), with_rules(Server, "commit notice"))
    assert [(m.dst, m.leader_commit) for m in outcome.messages] == notices
    assert receive(state, success(state, *reply)).messages == ()
