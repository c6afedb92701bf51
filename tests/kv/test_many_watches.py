"""A put does little for the watches of other keys, and they still report the same."""

import cProfile
import random
from contextlib import suppress

import pytest

from raft_lab import KV, RaftLabError
from raft_lab.kv.clients import processes

pytestmark = pytest.mark.slow


def what_watches_say(seed):
    chance = random.Random(seed)
    store = KV(3, seed=seed)
    cluster, watches, said = store.cluster, [], []
    for _ in range(60):
        key, server = chance.choice(["a", "ab", "b", "c"]), chance.choice(cluster.servers)
        revision = cluster[server].machine.data.revision
        with suppress(RaftLabError):
            match chance.choice(["put", "put", "put", "watch", "watch", "cancel", "compact", "fault", "wait"]):
                case "put":
                    store.put(key, "v")
                case "watch":
                    start = chance.choice([0, 0, 1, revision + 3])
                    watches.append(store.watch(key, prefix=chance.random() < 0.3, revision=start))
                case "cancel" if watches:
                    chance.choice(watches).cancel()
                case "compact":
                    store.compact(revision)
                case "fault" if cluster.world.crashed:
                    cluster.restart(*cluster.world.crashed)
                case "fault" if cluster.world.cuts:
                    cluster.heal()
                case "fault":
                    cluster.crash(server) if chance.random() < 0.5 else cluster.partition({server})
                case _:
                    store.wait(seconds=0.1)
        said.append([(watch.server, watch.revision, watch.ended, list(watch.responses)) for watch in watches])
    return said


@pytest.mark.parametrize("seed", range(6))
def test_watches_say_the_same_as_if_each_looked_at_every_step(seed, monkeypatch):
    said = what_watches_say(seed)
    monkeypatch.setattr(processes, "circumstances", lambda world: object())  # they never stay the same
    assert what_watches_say(seed) == said
    assert any(responses for *_, responses in said[-1])


def calls_for_a_put_beside(count):
    store = KV(3)
    watches = [store.watch(f"k{number}") for number in range(count)]
    store.put("k0", "v")
    with cProfile.Profile() as profile:
        for _ in range(5):
            store.put("k0", "v")
    store.wait(seconds=0.2)
    assert [len(watch) for watch in watches] == [6] + [0] * (count - 1)
    return sum(function.callcount for function in profile.getstats())


def test_the_watches_of_other_keys_cost_a_put_no_calls():
    assert calls_for_a_put_beside(300) < 1.1 * calls_for_a_put_beside(3)
