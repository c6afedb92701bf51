"""What a student's Raft can do for the first time after each task of lesson 02."""

from functools import partial

from raft_lab import Cluster, Command, Shop, State
from raft_lab.course.own_raft.milestones import Milestone, first_step, sell, taking_over, with_a_leader
from raft_lab.course.staging.directing import has_equal_logs
from raft_lab.sim import Step, scenarios

# Until replies count, a leader that sends one entry at a time would only ever repeat its no-op.
_AFTER_THE_NO_OP = taking_over(partial(scenarios.led, 3, Shop))


def _has_the_order(state: State) -> bool:
    return any(isinstance(entry.value, Command) for _, entry in state.log)


def _is_stored_by(copies: int, cluster: Cluster) -> Step | None:
    cluster.order("Ben", seat=14)
    return first_step(cluster, lambda world: sum(map(_has_the_order, world.servers.values())) >= copies, within_ms=140)


MILESTONES = {
    "send-entries": Milestone(
        "your leader ignores Ben's order.",
        "Your leader has taken its first order! Press Step to see it travel.",
        partial(_is_stored_by, 1),
        _AFTER_THE_NO_OP,
    ),
    "append-entries": Milestone(
        "Ben's order reaches the followers, but they do not store it.",
        "All three servers have Ben's order.",
        partial(_is_stored_by, 3),
        _AFTER_THE_NO_OP,
    ),
    "append-reply": Milestone(
        "the leader ignores every reply, so these seven logs from Figure 7 of the paper stay different.",
        "Your leader has repaired all six followers of the paper's Figure 7.",
        lambda cluster: first_step(cluster, has_equal_logs, within_ms=2000),
        taking_over(partial(scenarios.figure_7_start, Shop)),
    ),
    "commit-rule": Milestone(
        "all servers have Ben's order, but he still waits for his ticket.",
        "Your Raft has sold its first ticket!",
        lambda cluster: sell(cluster, "Ben", 14),
        with_a_leader,
    ),
}
