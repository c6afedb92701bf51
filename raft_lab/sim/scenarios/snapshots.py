"""Log compaction, and followers that need a snapshot.

"The talk" is a talk on Raft and Kubernetes, whose demos are at github.com/mboye/raft-talk.
"""

from raft_lab.raft import Server
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.scenarios.director import Director, led_by_s1, starting_point
from raft_lab.sim.switches.switching import with_rules

_SALES = (("Ben", 14), ("Mia", 7), ("Dan", 15))  # orders that are committed
_LOST_ORDERS = (("Cleo", 14), ("Dan", 15), ("Noor", 16), ("Noor", 17))  # orders that only an old leader has


def needs_snapshot(server: type[Server] = Server) -> Cluster:
    """S3 was down while S1 committed entries and compacted its log. It restarts and receives a snapshot.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = led_by_s1(3, server)
    cluster.crash("S3")
    for number, (customer, seat) in enumerate(_SALES, start=1):
        Director(cluster).order(customer, seat, "S1", otherwise=f"set x {number}").lose_to("S3")
        cluster.deliver_all()
    cluster.compact("S1")
    cluster.restart("S3")
    return Director(cluster).heartbeat("S1").cluster


def snapshot_of_the_talk(server: type[Server] = Server) -> Cluster:
    """The figure of the talk: Commands 1 to 3 become a snapshot, which also has S1's no-op.

    Args:
        server: the class with the servers' handlers.
    """
    log = [(1, "set x 1"), (1, "set y 2"), (2, "set x 3")]
    cluster = Cluster(3, seed=1, server=server, logs=dict.fromkeys(("S1", "S2", "S3"), log))
    Director(cluster).elect("S1", "S2", "S3")
    cluster.deliver_all()
    cluster.compact("S1")
    return cluster


def snapshot_over_a_stray_tail(server: type[Server] = Server) -> Cluster:
    """S3 receives a snapshot, but its log has uncommitted entries of an old leader beyond the snapshot's end.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = stray_tail(server)
    cluster.deliver_all()
    return cluster


def stray_tail(server: type[Server] = Server) -> Cluster:
    """S3 restarts with uncommitted entries of an old leader, just before S1 sends it a snapshot.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = Cluster(3, seed=1, server=server)
    director = Director(cluster).elect("S3", "S2").lose_all()
    for number, (customer, seat) in enumerate(_LOST_ORDERS):
        director.order(customer, seat, "S3", otherwise=f"set stray {number}")
    director.lose_all()
    cluster.crash("S3")
    director.elect("S1", "S2")
    for number, (customer, seat) in enumerate(_SALES[:2], start=1):
        director.order(customer, seat, "S1", otherwise=f"set x {number}")
    director.lose_to("S3")
    cluster.deliver_all()
    cluster.compact("S1")
    cluster.restart("S3")
    cluster.heartbeat("S1")
    return cluster


@starting_point
def snapshot_of_the_talk_start(server: type[Server] = Server) -> Cluster:
    """S3 has applied three commands, the last from term 2. S1 leads term 3, and its no-op is on its way to S3.

    Args:
        server: the class with the servers' handlers.
    """
    log = [(1, "set x 1"), (1, "set y 2"), (2, "set x 3")]
    logs = {"S1": log, "S2": log, "S3": log[:2]}
    cluster = Cluster(3, seed=1, server=with_rules(server, "one entry a message"), logs=logs)
    director = Director(cluster).elect("S1", "S2").ask("S1", "S2", "AppendEntries")
    cluster.drop("S1", "S3", "RequestVote")
    director.ask("S1", "S3", times=2)
    return cluster


@starting_point
def stray_tail_start(server: type[Server] = Server) -> Cluster:
    """S3 restarts with five uncommitted entries from term 1, and a snapshot of three entries is on its way to it.

    Args:
        server: the class with the servers' handlers.
    """
    cluster = stray_tail(server)
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    return cluster
