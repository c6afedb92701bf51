"""A run file keeps clients and pods by default. Of a user's own program, it keeps the steps, and says so."""

import copy

import pytest

from raft_lab import KV, ActionRefused, Cluster, Electors, TraceError
from raft_lab.kube.election.elector import LeaderElector
from raft_lab.kv import Clients, Pause, Put


@pytest.fixture
def reopened(tmp_path):
    def save_and_load_twice(cluster, **options):
        cluster.save(tmp_path / "run.json")
        first_text = (tmp_path / "run.json").read_bytes()
        Cluster.load(tmp_path / "run.json", **options).save(tmp_path / "run.json")
        assert (tmp_path / "run.json").read_bytes() == first_text
        return Cluster.load(tmp_path / "run.json", **options)

    return save_and_load_twice


def store_with_a_renewed_key():
    store = KV(3)
    store.put("seat", "Ben", lease=store.lease(2).keep_alive())
    return store


def count(times):
    for number in range(times):
        yield Put("count", str(number))
        yield Pause(100_000)


def keys_after_a_while(cluster):
    store = KV(cluster)
    store.wait(seconds=4)
    return {pair.key: pair.value for pair in store.get("", prefix=True).kvs}


def test_a_lease_is_still_renewed(reopened):
    assert keys_after_a_while(reopened(store_with_a_renewed_key().cluster)) == {b"seat": b"Ben"}


def test_opening_and_saving_a_run_keeps_its_pods(reopened, tmp_path):
    pods = Electors(3)
    reopened(pods.cluster)
    assert Electors.load(tmp_path / "run.json").timeline.events == pods.timeline.events


def test_other_clients_go_on_after_a_program_that_has_ended(reopened):
    cluster = store_with_a_renewed_key().cluster
    clients = Clients(cluster)
    clients.finish(clients.start(count(2)))
    loaded = reopened(cluster)
    assert (loaded.world, loaded.differs) == (cluster.world, "")
    assert keys_after_a_while(loaded) == {b"count": b"1", b"seat": b"Ben"}

    loaded.goto(next(step for step in loaded.history if getattr(step.action, "op", None) == Put("count", "0")))
    with pytest.raises(ActionRefused, match="the program count"):
        loaded.run(100)


def test_time_does_not_pass_in_silence_without_a_program_that_was_running(reopened):
    cluster = store_with_a_renewed_key().cluster
    Clients(cluster).start(count(100))
    cluster.run(300)
    loaded = reopened(cluster)
    assert loaded.world == cluster.world
    assert "the program count" in repr(loaded)
    with pytest.raises(ActionRefused, match="without_programs=True"):
        loaded.step()

    written = cluster[cluster.leader].machine.data.shown()["count"]
    assert keys_after_a_while(reopened(cluster, without_programs=True)) == {b"count": written.encode(), b"seat": b"Ben"}


def test_pods_with_your_own_elector_are_saved_as_their_steps(reopened, tmp_path):
    pods = Electors(2, elector=type("Mine", (LeaderElector,), {}))
    loaded = reopened(pods.cluster)
    assert loaded.world == pods.cluster.world
    with pytest.raises(ActionRefused, match="pods with your own code"):
        loaded.run(100)
    with pytest.raises(TraceError, match="pods with your own code"):
        Electors.load(tmp_path / "run.json")


def test_clients_whose_beginning_was_deleted_say_that_they_cannot_go_on(reopened):
    cluster = store_with_a_renewed_key().cluster
    cluster.step(300)
    assert cluster.let_go(keep=10)
    with pytest.raises(ActionRefused, match="beginning was deleted"):
        reopened(cluster).step()
    with pytest.raises(ActionRefused, match="beginning was deleted"):
        copy.copy(cluster).step()


def test_pods_and_watches_whose_beginning_was_deleted_cannot_be_copied():
    pods = Electors(1)
    watch = KV(pods.cluster).watch("x")
    pods.cluster.step(600)
    assert pods.cluster.let_go(keep=10)
    for handle in (pods, watch):
        with pytest.raises(ActionRefused, match="was deleted"):
            copy.deepcopy(handle)
