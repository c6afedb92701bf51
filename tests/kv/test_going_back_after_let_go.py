"""Without its beginning, a run cannot repeat its clients. Going back then keeps them, or refuses to go on."""

import copy
from contextlib import ExitStack

import pytest

from raft_lab import KV, ActionRefused, Cluster
from raft_lab.kv import Clients, Pause


def with_a_renewed_key(store):
    lease = store.lease(2).keep_alive()
    store.put("k", "v", lease=lease)
    return lease


def napping():
    while True:
        yield Pause(100_000)


def with_a_program(store):
    clients = Clients(store.cluster)
    process = clients.start(napping())
    return lambda: clients.stop(process)


def with_a_lock(store):
    stack = ExitStack()
    stack.enter_context(store.lock("door"))
    return stack.close


def with_an_election(store):
    election = store.election("boss")
    election.campaign("ada")
    return election.resign


STARTS = {  # each returns a function that ends what it has started
    "keep_alive": lambda store: with_a_renewed_key(store).let_go,
    "program": with_a_program,
    "lock": with_a_lock,
    "election": with_an_election,
    "watch": lambda store: store.watch("k").cancel,
}


def delete_the_beginning(cluster):
    cluster.step(280)
    assert cluster.let_go(10)


def test_a_key_stays_although_the_cluster_has_gone_back():
    store = KV(3)
    lease = with_a_renewed_key(store)
    delete_the_beginning(store.cluster)

    store.cluster.back()
    with pytest.raises(ActionRefused, match="cannot go back"):
        store.wait(seconds=4)

    store.cluster.forward()
    store.wait(seconds=4)
    assert (len(store.get("k").kvs), lease.is_kept_alive) == (1, True)


@pytest.mark.parametrize("start", STARTS.values(), ids=STARTS)
@pytest.mark.parametrize("has_ended", [False, True])
def test_no_branch_begins_where_a_client_was_running(start, has_ended):
    store = KV(3)
    cluster = store.cluster
    end = start(store)
    delete_the_beginning(cluster)
    cluster.step()
    earlier = cluster.now if has_ended else cluster.now.parent
    if has_ended:
        end()
    present = cluster.now

    cluster.goto(earlier)

    for act in (cluster.step, lambda: cluster.crash("S1"), lambda: store.put("x", "1")):
        with pytest.raises(ActionRefused, match=f"go to step {present.id} first"):
            act()
    cluster.goto(present)
    store.put("x", "1")


def test_idle_clients_begin_anew_and_keep_their_results():
    store = KV(3)
    cluster = store.cluster
    store.put("x", "1")
    process = Clients(cluster).start(Pause(1000) for _ in range(1))
    delete_the_beginning(cluster)
    earlier = cluster.now
    store.put("x", "2")
    later = cluster.now

    for step, revision in [(earlier, 3), (later, 4)]:
        cluster.goto(step)
        assert store.put("x", "3").revision == revision  # in an old session, this would count as a repeated command
    assert process.done


def test_copies_and_files_go_on_only_where_no_client_was_running(tmp_path):
    store = KV(3)
    lease = with_a_renewed_key(store)
    delete_the_beginning(store.cluster)
    lease.let_go()
    store.cluster.save(tmp_path / "run.json")

    for other in (copy.copy(store.cluster), Cluster.load(tmp_path / "run.json")):
        other.step()
        other.back(2)
        with pytest.raises(ActionRefused, match="beginning was deleted"):
            other.step()
    twin = copy.deepcopy(store)
    assert twin.put("x", "1").revision == store.put("x", "1").revision


def test_a_copy_does_not_forget_its_lost_client_if_it_deletes_more_steps():
    store = KV(3)
    with_a_renewed_key(store)
    delete_the_beginning(store.cluster)
    store.cluster.step(256)
    other = copy.copy(store.cluster)
    assert other.let_go(10)
    with pytest.raises(ActionRefused, match="beginning was deleted"):
        other.step()


@pytest.mark.tools
def test_a_served_cluster_remembers_a_client_that_began_in_the_deleted_steps():
    from raft_lab.tools.serve.upkeep import delete_old_steps

    store = KV(3)
    lease = with_a_renewed_key(store)
    store.cluster.step(280)
    delete_old_steps(store.cluster, Clients(store.cluster), keep=10)
    lease.let_go()
    store.cluster.back()
    with pytest.raises(ActionRefused, match="cannot go back"):
        store.cluster.step()


@pytest.mark.slow
def test_a_lab_shows_the_earlier_steps():
    store = KV(3)
    with_a_renewed_key(store)
    delete_the_beginning(store.cluster)
    store.cluster.back()
    assert store.cluster.lab()._repr_mimebundle_()
