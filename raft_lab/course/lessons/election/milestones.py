"""What a student's Raft can do for the first time after each task of lesson 01."""

from collections.abc import Callable
from functools import partial

from raft_lab import Cluster, Follower, Shop, State
from raft_lab.course.own_raft.milestones import Milestone, first_step, taking_over
from raft_lab.sim import Step, scenarios


def _some_server(condition: Callable[[State], bool], cluster: Cluster) -> Step | None:
    return first_step(cluster, lambda world: any(map(condition, world.servers.values())))


def _has_joined_a_term(state: State) -> bool:
    return state.current_term > 0 and isinstance(state.role, Follower)


def _keeps_and_replaces_a_leader(cluster: Cluster) -> Step | None:
    """Wait for longer than any election timeout. If the first leader still leads, crash it."""
    _some_server(lambda state: state.is_leader, cluster)
    leader = cluster.leader
    if leader is None or first_step(cluster, lambda world: not world.servers[leader].is_leader, within_ms=500):
        return None
    cluster.crash(leader)
    return cluster.run_until(leader=True, at_most_ms=2000)


def before_noors_attack() -> Cluster:
    """Return a shop that has sold Ben seat 14. Only S5 has missed his order."""
    cluster = scenarios.led(5, Shop)
    director = scenarios.Director(cluster)
    cluster.partition({"S5"})
    director.order("Ben", 14, "S1")
    cluster.deliver_all()
    director.heartbeat("S1").lose_all()
    cluster.heal()
    return cluster


def _refuses_s5(cluster: Cluster) -> Step | None:
    cluster.timeout("S5")
    first_answer = cluster.deliver("S5", "S2")
    cluster.deliver_all()
    return None if cluster["S5"].is_leader else first_answer


MILESTONES = {
    "start-election": Milestone(
        "the election timers run out, and nothing happens.",
        "Your first messages are on their way! Press Step to follow them.",
        partial(_some_server, lambda state: state.current_term > 0),
    ),
    "higher-term": Milestone(
        "nobody listens to a candidate, so each server counts its own terms.",
        "Your servers now join a candidate's term.",
        partial(_some_server, _has_joined_a_term),
    ),
    "request-vote": Milestone(
        "the candidates ask for votes, and get no replies.",
        "Your servers vote!",
        partial(_some_server, lambda state: state.voted_for not in (None, state.id)),
    ),
    "tally": Milestone(
        "the votes arrive, but nobody counts them.",
        "Your Raft has elected its first leader! Keep stepping. How long does it last?",
        partial(_some_server, lambda state: state.is_leader),
    ),
    "heartbeats": Milestone(
        "each leader is silent, so the others soon replace it.",
        "Your leader stayed until we crashed it, and now it has a successor.",
        _keeps_and_replaces_a_leader,
    ),
    "up-to-date": Milestone(
        "your voters accept every log, so S5 wins without Ben's order.",
        "Your voters refuse S5, so Ben keeps his seat. Noor gives up.",
        _refuses_s5,
        taking_over(before_noors_attack),
    ),
}
