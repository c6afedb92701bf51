"""The runs of the questions that only earlier editions of lesson 05 ask."""

from raft_lab import Cluster
from raft_lab.course.runs.lesson_05 import _ask, _ask_and_wait, _switch_off
from raft_lab.course.runs.steps import run_until
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import Status


def answers_from_memory(cluster: Cluster) -> None:
    """S1 answers at once from its own state."""
    cluster.read("S1", how="local")


def next_leader_commits_the_order(cluster: Cluster) -> None:
    """The copies of Dan's order arrive, and the next leader commits it."""
    run_until(cluster, lambda: any(cluster[server].machine.data for server in cluster))


def copies_are_lost(cluster: Cluster) -> None:
    """The copies of Dan's order are lost, and the next leader commits its no-op in the order's place."""
    index = cluster["S1"].log.last_index
    Director(cluster).lose_all()
    run_until(cluster, lambda: any(cluster[server].commit_index >= index for server in cluster))


def dan_repeats_his_order(cluster: Cluster) -> None:
    """Dan's app sends his order number 1 again, to S2."""
    cluster.order("Dan", seat="any", server="S2", client="Dan", seq=1)
    _wait_for_the_reply(cluster, "Dan")


def s2_has_no_record(cluster: Cluster) -> None:
    """S2 does not recognize Dan's repeated order."""
    _switch_off(cluster, "session de-duplication")
    dan_repeats_his_order(cluster)


def commands_twice(cluster: Cluster) -> None:
    """Alice sends a command again, and it is applied again."""
    _switch_off(cluster, "session de-duplication")
    cluster.propose("add x 1", "S2", client="alice", seq=1)
    cluster.deliver_all()


def _wait_for_the_reply(cluster: Cluster, customer: str) -> None:
    run_until(cluster, lambda: cluster.world.customers.visits[customer][-1].status is Status.ANSWERED)


def only_the_new_leader_answers(cluster: Cluster) -> None:
    """S1 gets a read, and hears only from S2. Then S3 gets one, and hears from a majority."""
    _ask(cluster, "S1")
    Director(cluster).ask("S1", "S2")
    _ask_and_wait(cluster, "S3", customer="Cleo")


def no_round_of_heartbeats(cluster: Cluster) -> None:
    """S1 answers without waiting for a round of heartbeats."""
    _switch_off(cluster, "read-index round")
    _ask(cluster, "S1")
