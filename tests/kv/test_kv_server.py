"""When a `KVServer` that leads proposes to end leases."""

from raft_lab import Cluster, Command
from raft_lab.kv import KVServer
from raft_lab.kv.protocol.requests import LeaseExpire, LeaseGrant, Put


def cluster_at(ms):
    """Return a quiet cluster whose leader S1 has had no heartbeat for 10 ms. Its leases end at 2000 and 2005 ms."""
    cluster = Cluster(3, seed=1, server=KVServer)
    cluster.timeout("S1")
    cluster.deliver_all()
    for lease, pause in ((7, 5), (8, ms - 15)):
        cluster.propose(LeaseGrant(2, lease), "S1")
        cluster.deliver_all()
        cluster.run(pause)
    cluster.heartbeat("S1")
    cluster.deliver_all()
    cluster.wait(10)
    return cluster


def expirations(cluster, server="S1"):
    """Return the term and the time in µs of each entry in a server's log that ends leases."""
    commands = [(entry.term, entry.value) for _, entry in cluster[server].log if isinstance(entry.value, Command)]
    return [(term, command.time_us) for term, command in commands if command.op == LeaseExpire()]


def test_the_leader_proposes_once_for_each_deadline_and_not_before_it():
    cluster = cluster_at(1999.999)
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert expirations(cluster) == []

    cluster.wait(0.001)
    cluster.heartbeat("S1")
    cluster.heartbeat("S1")  # the first entry is not applied yet
    cluster.deliver_all()
    assert expirations(cluster, "S2") == [(1, 2_000_000)]
    assert list(cluster["S1"].machine.data.leases) == [8]

    cluster.wait(5)
    cluster.heartbeat("S1")
    assert expirations(cluster) == [(1, 2_000_000), (1, 2_005_000)]


def test_other_unapplied_entries_neither_delay_nor_repeat_the_proposal():
    cluster = cluster_at(2000)
    cluster.propose(Put("a"), "S1")
    cluster.heartbeat("S1")
    cluster.heartbeat("S1")
    assert expirations(cluster) == [(1, 2_000_000)]


def test_during_a_leadership_transfer_the_proposal_is_left_to_the_next_leader():
    cluster = cluster_at(2000)
    cluster.transfer_leadership("S2")
    cluster.heartbeat("S1")
    assert expirations(cluster) == []

    cluster.run_until(lambda cluster: cluster.leader == "S2")
    cluster.run(2900)  # the leases have started again
    assert expirations(cluster, "S2") == []
    cluster.run(700)
    assert [term for term, _ in expirations(cluster, "S2")] == [2]
