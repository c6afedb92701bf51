"""Random runs, for the cases that no directed run has foreseen."""

from functools import partial

from raft_lab.check.directed_runs.directed_run import FOLLOWER, MANY, DirectedRun
from raft_lab.check.directed_runs.trial import Trial
from raft_lab.sim.actions import Deliver
from raft_lab.sim.choices import Choices

_CLUSTERS = ((3, 1), (3, 2), (3, MANY), (5, 2), (4, 1))  # servers, and entries per message
_UNSTABLE_CLUSTERS = ((3, 1), (3, MANY))
_REIGNS = 8
_MOVES = 40
_WEIGHTS = {"elect": 3, "order": 4, "exchange": 6, "deliver": 3, "late": 4, "timeout": 1, "reboot": 1, "sync": 1}


def random_directed_runs(seed: int) -> list[DirectedRun]:
    """Return the runs of the students' seed, 0. Another seed adds one, so what fails in a notebook fails everywhere."""
    directed_runs = [DirectedRun(partial(_wander, 0, number), *cluster) for number, cluster in enumerate(_CLUSTERS)]
    for number, (size, entries_per_message) in enumerate(_UNSTABLE_CLUSTERS):
        directed_runs.append(
            DirectedRun(partial(short_reigns, number), size, entries_per_message, first_stage=FOLLOWER)
        )
    if seed:
        directed_runs.append(DirectedRun(partial(_wander, seed, 0), *_CLUSTERS[seed % len(_CLUSTERS)]))
    return directed_runs


def _wander(seed: int, number: int, run: Trial) -> None:
    random = Choices("capstone", seed, number)
    moves = [move for move, weight in _WEIGHTS.items() for _ in range(weight)]
    for _ in range(_MOVES):
        _make(random.one_of(moves), run, random)
    run.recover()


def short_reigns(number: int, run: Trial) -> None:
    """Replace each leader in the middle of its work, so that the logs and the servers' memories drift far apart."""
    random = Choices("reigns", number)
    for _ in range(_REIGNS):
        leader, *voters = _electable(run, random)
        if run[leader].is_leader:
            run.timeout(voters[0])
        run.elect(leader, *voters)
        for peer in random.shuffled(run.others(leader))[: random.between(0, 2)]:
            run.order(leader).send_heartbeats(leader).ask_latest(leader, *[peer] * random.between(0, 3)).deliver_latest(
                leader, peer
            )
        run.order(leader, random.between(0, 2))
        _make(random.one_of(("late", "late", "reboot", "timeout")), run, random)
    run.recover()


def _electable(run: Trial, random: Choices) -> list[str]:
    """Return a random majority, beginning with the server whose log is the most up-to-date."""
    majority = random.shuffled(run.names)[: len(run.names) // 2 + 1]
    return sorted(majority, key=lambda name: (run[name].log.last_term, run[name].log.last_index), reverse=True)


def _make(move: str, run: Trial, random: Choices) -> None:
    """Make one move with random servers. If it needs a leader and there is none, hold an election instead."""
    name, *voters = random.shuffled(run.names)[: len(run.names) // 2 + 1]
    leaders = [other for other in run.names if run[other].is_leader]
    leader = random.one_of(leaders or [name])
    peer = random.one_of(run.others(leader))
    match move:
        case "order" if leaders:
            run.order(leader)
        case "exchange" if leaders:
            run.send_heartbeats(leader).ask_latest(leader, *[peer] * random.between(1, 3))
        case "sync" if leaders:
            run.sync(leader, peer)
        case "deliver" | "late":
            messages = run.pending if move == "deliver" else run.sent
            for message in random.shuffled(messages)[:3]:
                run.do(Deliver(message))
        case "timeout":
            run.timeout(name)
        case "reboot":
            run.reboot(name)
        case _:
            run.elect(name, *voters)
