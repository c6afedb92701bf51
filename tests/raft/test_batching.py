"""The rule "batching": what comes while an answer is awaited goes in one message (dissertation 10.2.2)."""

from raft.states import ask, s3_leading
from raft_lab import AppendEntries, Cluster, Server, with_rules


def entries_on_their_way(cluster):
    return [len(m.entries) for m in cluster.messages if isinstance(m, AppendEntries) and m.dst == "S2"]


def a_leader(**options):
    cluster = Cluster(3, seed=1, **options)
    cluster.timeout("S1")
    cluster.deliver_all()
    for number in range(4):
        cluster.propose(f"set x {number}", "S1")
    return cluster


def test_without_batching_every_command_resends_all_unconfirmed_entries():
    assert entries_on_their_way(a_leader()) == [1, 2, 3, 4]


def test_with_batching_later_commands_are_sent_together_after_the_first_is_confirmed():
    cluster = a_leader(rules="batching")
    assert entries_on_their_way(cluster) == [1]
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    assert entries_on_their_way(cluster) == [3]


def test_the_next_heartbeat_resends_lost_entries():
    cluster = a_leader(rules="batching")
    cluster.drop("S1", "S2")
    cluster.heartbeat("S1")
    assert entries_on_their_way(cluster) == [4]


def test_a_new_command_goes_only_to_followers_that_have_confirmed_every_earlier_entry():
    state = s3_leading(match={"S1": 6, "S2": 5, "S4": 6})
    assert [m.dst for m in ask(state, "set x 1", with_rules(Server, "batching")).messages] == ["S1", "S4"]
