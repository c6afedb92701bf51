"""The attacks on the claims of lesson 09. Each refutes its claim, or is the best attempt that we know."""

from raft_lab import Cluster
from raft_lab.course.staging.steps import run_until
from raft_lab.sim.scenarios import Director


def sell_without_s3(cluster: Cluster) -> None:
    """S1 commits Ben's order with S2 alone."""
    Director(cluster).lose_to("S3").ask("S1", "S2")


def lose_all_power(cluster: Cluster) -> None:
    """All servers crash, and S1 stays down. S3 asks for votes first, but S2 wins, and refuses Cleo the sold seat."""
    for server in cluster.servers:
        cluster.crash(server)
    cluster.restart("S2")
    cluster.restart("S3")
    Director(cluster).elect("S3", "S2", tries=1).elect("S2", "S3")
    _let_cleo_try_bens_seat(cluster, "S2")


def restart_and_ask_again(cluster: Cluster) -> None:
    """S2 restarts, and Mia reloads her page before S2 hears from the leader."""
    cluster.crash("S2")
    cluster.restart("S2")
    cluster.ask("Mia", seat=14, server="S2", how="local")


def lose_frankfurt(cluster: Cluster) -> None:
    """Frankfurt loses power. S4 gets London's two votes, and then Ben tries to order there."""
    for server in ("S1", "S2", "S3"):
        cluster.crash(server)
    Director(cluster).elect("S4", "S5", tries=1).lose_all()
    cluster.order("Ben", seat=14, server="S4")


def bring_back_the_old_leader(cluster: Cluster) -> None:
    """S2 crashes and S1 returns. S1 wins, and commits Ben's order."""
    _exchange_s2_for_s1(cluster)
    run_until(cluster, lambda: cluster["S1"].commit_index >= 2)


def _exchange_s2_for_s1(cluster: Cluster) -> None:
    """S1 needs two elections to reach a term in which S3 has not voted yet."""
    cluster.crash("S2")
    cluster.restart("S1")
    Director(cluster).elect("S1", "S3", tries=2)


def _let_cleo_try_bens_seat(cluster: Cluster, leader: str) -> None:
    cluster.deliver_all()
    proposal = cluster.order("Cleo", seat=14, server=leader)
    run_until(cluster, lambda: proposal.status == "committed")
