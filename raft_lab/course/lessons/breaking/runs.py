"""The runs of lesson 08. Those that break Raft are found by `explore`, as in the lesson."""

from raft_lab import Cluster, explore
from raft_lab.sim import ActionRefused
from raft_lab.sim.scenarios import Director


def play_until_broken(cluster: Cluster, invariant: str, **bounds: int) -> None:
    """Play the shortest run within these bounds that breaks an invariant."""
    found = explore(cluster, invariants=[invariant], **bounds).counterexample  # type: ignore[arg-type]
    if found is None:
        raise ActionRefused(f"no run within these bounds breaks {invariant}")
    for action in found.actions:
        cluster.perform(action)


def an_old_leader_falls_behind(cluster: Cluster) -> None:
    """S2 wins term 2 and sells a seat, and S1 hears nothing of it."""
    cluster.partition({"S1"})
    director = Director(cluster).elect("S2", "S3").ask("S2", "S3")
    director.order("Ben", 14, "S2").ask("S2", "S3")
