"""The runs that answer the questions of lesson 03."""

from raft_lab import Cluster
from raft_lab.course.staging.steps import run_until
from raft_lab.sim.scenarios import Director


def ben_is_turned_away(cluster: Cluster) -> None:
    """All servers compact their logs, and restart one after another. Then Ben shows his ticket."""
    for name in cluster:
        cluster.compact(name)
    director = Director(cluster)
    for follower in ("S3", "S2"):
        cluster.crash(follower)
        cluster.restart(follower)
    director.heartbeat("S1")
    cluster.crash("S1")
    cluster.restart("S1")
    director.elect("S2", "S3")
    cluster.deliver_all()
    cluster.propose("show 14 Ben", "S2")
    run_until(cluster, lambda: bool(cluster.violations))


def snapshot_is_installed(cluster: Cluster) -> None:
    """S3 receives S1's snapshot."""
    run_until(cluster, lambda: cluster["S3"].log.snapshot.last_included_index > 0)


def empty_disk_sells_the_seat_again(cluster: Cluster) -> None:
    """S2 starts with an empty disk and elects S3, which sells Ben's seat to Cleo."""
    cluster.wipe("S2")
    Director(cluster).elect("S3", "S2").lose_to("S1")
    cluster.deliver_all()
    cluster.order("Cleo", seat=14, server="S3")
    run_until(cluster, lambda: bool(cluster.world.customers.tickets("Cleo")))


def a_tail_that_does_not_fit(cluster: Cluster) -> None:
    """S3 keeps its entries after the snapshot without checking that they fit."""
    cluster.switch("a tail must fit the snapshot", on=False)
    cluster.deliver("S1", "S3", "InstallSnapshot")
