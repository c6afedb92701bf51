"""A seed gives the same run, and its requests get the same answers, as in version 1.9.

To compare more seeds, run `python -m sim.test_same_runs 200` with each checkout on the `PYTHONPATH`.
"""

import hashlib
import random
import sys
from contextlib import suppress

import pytest

from raft_lab import ActionRefused, Cluster, Server, Timing
from raft_lab.raft.relatives.paxos import Paxos

SERVERS = ("S1", "S2", "S3")


class Reckless(Server):
    """Votes for any log, and so overwrites committed entries."""

    def log_is_up_to_date(self, last_log_index, last_log_term):
        return True


def disturb(cluster, chance, requests):
    server = chance.choice(SERVERS)
    asked = chance.choice([server, *[name for name in SERVERS if cluster[name].is_leader] * 3])
    match chance.choice(["writes", "reads", "message", "message", "server", "network", "back", "run", "run", "run"]):
        case "writes":
            requests += [
                cluster.propose(f"set k{n % 3} {n}", server=asked) for n in range(chance.choice([1, 5, 40, 130]))
            ]
        case "reads":
            requests += [cluster.read(server=asked) for _ in range(3)]
        case "message" if cluster.messages:
            for message in chance.choices(cluster.messages, k=4):
                chance.choice([cluster.deliver, cluster.drop, cluster.duplicate, cluster.hold, cluster.release])(
                    message
                )
        case "server":
            stopped = dict.fromkeys(cluster.world.crashed, cluster.restart)
            stopped |= dict.fromkeys(cluster.world.paused, cluster.wake)
            stopped.get(server, chance.choice([cluster.crash, cluster.pause, cluster.timeout, cluster.compact]))(server)
        case "network":
            cluster.heal() if cluster.world.cuts else cluster.partition({server})
        case "back":
            cluster.back(min(chance.randrange(1, 60), len(cluster.history) - 1))
        case _:
            cluster.run(chance.choice([2, 10, 40, 400]))


def digest(seed):
    """Return a hash of all steps of a rough run, and of what its requests have said on the way."""
    chance = random.Random(seed)
    server = (Server, Server, Reckless, Paxos)[seed % 4]
    cluster = Cluster(3, seed=seed, server=server, timing=Timing(loss=0.05, duplication=0.05))
    cluster.checks_invariants = False
    cluster.run_until(leader=True)
    requests, facts = [], []
    for _ in range(40):
        with suppress(ActionRefused):
            disturb(cluster, chance, requests)
        facts += [repr(request) for request in chance.sample(requests, min(5, len(requests)))]
    facts += [(repr(request), getattr(request, "result", None)) for request in requests]
    for step in cluster.tape.steps[1:]:
        flights = [(flight.serial, flight.due_us, flight.held, flight.twin) for flight in step.schedule.flights]
        facts.append((step.parent.id, step.action.verb, step.action.actor, step.schedule.now_us, flights))
    facts.append(cluster.share().partition(";end=")[0].partition(f"seed={seed}")[2])
    return hashlib.sha256(repr(facts).encode()).hexdigest()[:12]


DIGESTS_OF_1_9 = [
    "6ba0c3f6d271",
    "78e1f24019f1",
    "85f0e26633a9",
    "5d8b64bc1010",
    "55da7dfc5f3d",
    "21d8f470e1dc",
    "1894ff831d2a",
    "34c0fa7de6c6",
    "e8462009a0ec",
    "c921f75e9c24",
    "4c264449ea5a",
    "85bc7e0a23ce",
]


@pytest.mark.slow
@pytest.mark.parametrize(("seed", "frozen"), enumerate(DIGESTS_OF_1_9))
def test_a_rough_run_is_the_same_as_in_version_1_9(seed, frozen):
    assert digest(seed) == frozen


if __name__ == "__main__":
    for seed in range(int(sys.argv[1])):
        print(seed, digest(seed), flush=True)
