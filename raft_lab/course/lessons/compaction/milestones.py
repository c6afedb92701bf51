"""What a student's Raft can do for the first time after each task of lesson 03."""

from raft_lab import Cluster
from raft_lab.course.own_raft.milestones import Milestone, first_step, sell, with_a_leader
from raft_lab.course.staging.directing import answer_to
from raft_lab.sim import Step
from raft_lab.sim.shop.orders import SOLD_OUT


def _survives_a_power_cut(cluster: Cluster) -> Step | None:
    sell(cluster, "Ben", 14)
    crashes = [cluster.crash(name) for name in cluster.servers]
    for name in cluster.servers:
        cluster.restart(name)
    if cluster.violations or not cluster.run_until(leader=True, at_most_ms=2000):
        return None
    cluster.order("Cleo", seat=14)
    return crashes[-1] if first_step(cluster, lambda _: answer_to("Cleo", cluster) == SOLD_OUT) else None


def _shortens_the_log(cluster: Cluster) -> Step | None:
    for customer, seat in (("Ben", 14), ("Cleo", 15), ("Dan", 16)):
        sell(cluster, customer, seat)
    leader = cluster.leader or "S1"
    step = cluster.compact(leader)
    return step if cluster[leader].log.first_index > 1 else None


def _catches_up(cluster: Cluster) -> Step | None:
    absent = next(name for name in cluster.servers if name != cluster.leader)
    cluster.crash(absent)
    sell(cluster, "Ben", 14)
    cluster.run(120)  # until the other follower has applied the order, and no message to the absent one has it
    for name in cluster.servers:
        if name != absent:
            cluster.compact(name)
    cluster.run(20)
    cluster.restart(absent)
    return first_step(cluster, lambda world: world.servers[absent].machine.data, within_ms=140)


MILESTONES = {
    "persist": Milestone(
        "your servers save nothing, so a power cut erases Ben's order.",
        "Your Raft survives this power cut! Step on, and Cleo hears “sold out”.",
        _survives_a_power_cut,
        with_a_leader,
    ),
    "compact": Milestone(
        "the log only ever grows.",
        "Your leader has replaced three orders with one snapshot.",
        _shortens_the_log,
        with_a_leader,
    ),
    "install-snapshot": Milestone(
        "a follower that was down ignores the leader's snapshot, so it never learns of Ben's order.",
        "Your follower has caught up, although no log has Ben's order any more.",
        _catches_up,
        with_a_leader,
    ),
}
