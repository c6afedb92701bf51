"""What a student's Raft can do for the first time after each task of lesson 05."""

from raft_lab import Cluster
from raft_lab.course.own_raft.milestones import Milestone, first_step, sell, with_a_leader
from raft_lab.course.staging.directing import answer_to
from raft_lab.sim import Step


def _answers_mia(cluster: Cluster) -> Step | None:
    sell(cluster, "Ben", 14)
    cluster.ask("Mia", seat=14)
    return first_step(cluster, lambda _: answer_to("Mia", cluster), within_ms=200)


def _charges_dan_once(cluster: Cluster) -> Step | None:
    cluster.run_until(cluster.propose("open", client="Dan", seq=0), at_most_ms=500)
    for _ in range(2):
        step = cluster.run_until(cluster.order("Dan", "any", client="Dan", seq=1), at_most_ms=500)
    return None if cluster.violations else step


MILESTONES = {
    "answer-reads": Milestone(
        "Mia asks about seat 14, and waits for ever.",
        "Mia has her answer, and your leader has made sure that it is fresh.",
        _answers_mia,
        with_a_leader,
    ),
    "sessions": Milestone(
        "Dan pays again when his app repeats an order.",
        "Dan's app has sent his order twice, and he has paid only once.",
        _charges_dan_once,
        with_a_leader,
    ),
}
