"""What a student's Raft can do for the first time after each task of lesson 04."""

from raft_lab import Cluster
from raft_lab.course.own_raft.milestones import Milestone, first_step, sell, with_a_leader
from raft_lab.sim import Step, World

_NEW_HOUSE = frozenset({"S4", "S5", "S6"})


def _sells_while_it_moves(cluster: Cluster) -> Step | None:
    for name in sorted(_NEW_HOUSE):
        cluster.boot(name)
    cluster.run_until(cluster.reconfigure(learners=_NEW_HOUSE), at_most_ms=1000)
    cluster.reconfigure(_NEW_HOUSE)
    return sell(cluster, "Ben", 14)


def _has_moved(world: World) -> bool:
    return any(world.servers[name].is_leader for name in _NEW_HOUSE)


def _moves_house(cluster: Cluster) -> Step | None:
    _sells_while_it_moves(cluster)
    if not first_step(cluster, _has_moved, within_ms=600):
        return None
    for name in ("S1", "S2", "S3"):
        cluster.crash(name)
    return sell(cluster, "Cleo", 15)


MILESTONES = {
    "has-quorum": Milestone(
        "your servers know no majority of two lists, so Ben gets no ticket once the move begins.",
        "Your shop sells Ben a ticket in the middle of its move.",
        _sells_while_it_moves,
        with_a_leader,
    ),
    "leave-joint": Milestone(
        "the move stops halfway, so the shop still needs its old servers.",
        "Your Raft has moved house! It sells Cleo a ticket without S1, S2 and S3.",
        _moves_house,
        with_a_leader,
    ),
}
