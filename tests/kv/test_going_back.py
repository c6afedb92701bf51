"""Clients go back in time with their cluster, even while their requests are under way."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from kv.load import Load
from raft_lab import Cluster, check_linearizable
from raft_lab.base.errors import TraceError
from raft_lab.kv import KV, KVServer, etcd
from raft_lab.kv.clients.clients import Clients, clients_of
from raft_lab.kv.clients.process import Pause, Program, one_request
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget, Put, Range, Txn, WatchCreate
from sim.told import About


def counting(key: str, times: int, *pauses: int, unit: int = 1) -> Program:
    """Add to a number, and try again if another client was faster."""
    done = 0
    while done < times:
        found = yield Range(key.encode())
        version, count = (found.kvs[0].version, int(found.kvs[0].value)) if found.kvs else (0, 0)
        same = Compare(key.encode(), CompareTarget.VERSION, CompareResult.EQUAL, version)
        written = yield Txn((same,), (Put(key.encode(), str(count + unit).encode()),))
        done += written.succeeded
        yield Pause(pauses[done % len(pauses)])
    return done


@pytest.fixture
def clients() -> Clients:
    """Three clients count while a leader crashes. One sends everything through S2, and one watches."""
    cluster = Cluster(3, server=KVServer, seed=5)
    cluster.run_until(leader=True)
    clients = clients_of(cluster)
    clients.watch(WatchCreate(b"n"))
    for number, member in enumerate((None, "S2", None)):
        clients.start(counting("n", 4, 3_000, 20_000, unit=10**number), member=member)
    cluster.run(60)
    cluster.crash(cluster.leader)
    cluster.run(3_000)
    return clients


def state(clients: Clients) -> object:
    watch = clients.watches[0]
    asked = [(each.client, each.call.request, each.call.outcome, each.called, each.returned) for each in clients.asked]
    return asked, [event.kv.value for event in watch], clients.processes


@pytest.mark.slow
def test_from_every_step_clients_would_do_the_same_again(clients: Clients) -> None:
    cluster = clients.cluster
    then, path = state(clients), cluster.history

    for before, after in zip(path[::9], path[1::9], strict=False):
        cluster.goto(before)
        if after.timed:
            assert cluster.step() is after

    cluster.goto(path[-1])
    assert (len(cluster.tape), state(clients)) == (len(path), then)


def test_a_client_whose_request_is_under_way_asks_another_server_when_the_leader_crashes() -> None:
    cluster = Cluster(3, server=KVServer, seed=7)
    cluster.run_until(leader=True)
    store = KV(cluster)
    store.put("x", "1")
    appends = About(cluster.leader).appends_command(op="put x 1")
    sent = next(step for step in cluster.history if appends.is_in(step.sentence))

    cluster.goto(sent)
    cluster.crash(cluster.leader)
    cluster.run(5_000)

    assert store.get("x").kvs[0].version == 1
    assert len(cluster.branches) == 2


@pytest.mark.slow
def test_what_is_done_after_going_back_happens_once_and_in_order(clients: Clients) -> None:
    cluster = clients.cluster
    store = KV(cluster, name="other")
    cluster.goto(cluster.history[len(cluster.history) // 3])
    store.put("n", "1000")
    cluster.run(10_000)

    assert clients.processes == []
    assert check_linearizable(clients.history(), etcd()).linearizable


def test_a_watch_that_began_later_goes_on_from_here(clients: Clients) -> None:
    store = KV(clients.cluster)
    watch = store.watch("m")
    clients.cluster.back(20)
    store.put("m", "1")
    store.wait(0.1)
    assert [event.kv.value for event in watch] == [b"1"]


def test_asking_for_a_watch_waits_for_its_events_and_survives_going_back() -> None:
    cluster = Cluster(3, server=KVServer)
    store = KV(cluster)
    watch = store.watch("x")
    store.put("x", "1")
    [response] = store.ask(watch)
    assert [event.kv.value for event in response.events] == [b"1"]
    store.wait(0.1)
    cluster.back(1)
    assert watch.hand_over() == ()  # the repeated program has received the response again


def test_a_program_that_asks_for_something_else_the_second_time_is_ended_with_the_reason() -> None:
    numbers = iter(range(100))

    def unsteady() -> Program:
        yield Put(b"x", str(next(numbers)).encode())
        yield Pause(50_000)

    cluster = Cluster(3, server=KVServer, seed=7)
    cluster.run_until(leader=True)
    process = clients_of(cluster).start(unsteady())
    cluster.run(40)
    cluster.back()
    cluster.run(100)

    assert "asks for something else when it runs again" in str(process.error)


def test_a_program_that_was_running_before_cannot_go_back_and_says_so() -> None:
    def slow() -> Iterator[object]:
        yield None
        yield Pause(50_000)

    begun = slow()
    next(begun)
    cluster = Cluster(3, server=KVServer, seed=7)
    process = clients_of(cluster).start(begun)
    cluster.run(60)
    cluster.back()
    assert "was running already" in str(process.error)


def test_a_run_that_is_saved_with_its_clients_goes_on_with_them(tmp_path: Path) -> None:
    cluster = Cluster(3, server=KVServer, seed=7)
    cluster.run_until(leader=True)
    KV(cluster).put("x", "1")
    KV(cluster, member="S3", name="third").put("x", "2")
    cluster.back(9)  # the second request is under way
    cluster.save(tmp_path / "run.json", with_clients=True)

    for opened in (Cluster.from_share(cluster.share(with_clients=True)), Cluster.load(tmp_path / "run.json")):
        opened.run(500)
        assert KV(opened).get("x").kvs[0].value == b"2"


@pytest.mark.tools
def test_writes_of_others_stay_in_the_history_after_going_back() -> None:
    from raft_lab.tools.serve.live import Live

    cluster = Cluster(3, server=KVServer, seed=3)
    cluster.run_until(leader=True)
    store = KV(cluster)
    with Live(cluster) as live:
        live.run(one_request(Put(b"x", b"from another program")))
    cluster.propose("put y 1")
    cluster.run(100)
    store.get("x")

    cluster.back()
    cluster.forward()

    assert [str(operation) for operation in store.history().operations] == [
        "etcdctl put x 'from another program'", "etcdctl put y 1", "etcdctl get x"
    ]  # fmt: skip
    assert check_linearizable(store.history(), etcd()).linearizable
    with pytest.raises(TraceError, match="clients would not do the same again, perhaps because other programs"):
        cluster.share(with_clients=True)


def test_an_error_that_clients_have_seen_is_found_after_going_back() -> None:
    load = Load(1, without=("session de-duplication",), clients=3, faults=5, requests=10).go()
    seen = check_linearizable(load.clients.history(), etcd())

    load.run.back()
    load.run.forward()  # its programs draw random numbers, so they cannot do the same again

    assert not seen.linearizable
    assert check_linearizable(load.clients.history(), etcd()).reason == seen.reason


def test_the_mistake_of_a_program_is_reported_once() -> None:
    def program() -> Program:
        yield Put(b"x", b"1")
        raise ValueError("a mistake")

    cluster = Cluster(3, server=KVServer, seed=3)
    cluster.run_until(leader=True)
    clients_of(cluster).start(program())
    with pytest.raises(ValueError, match="a mistake"):
        cluster.run(100)
    cluster.back()
    cluster.forward()
    assert KV(cluster).put("x", "2").revision == 3


def test_a_pause_that_was_cut_short_is_cut_short_again_after_going_back() -> None:
    def late_write() -> Program:
        yield Pause(60_000_000)
        return (yield Put(b"x", b"1")).revision

    cluster = Cluster(3, server=KVServer, seed=5)
    clients = clients_of(cluster)
    process = clients.start(late_write())
    clients.advance(process)
    assert clients.finish(process) == 2
    end = cluster.now.id

    cluster.goto(0)
    cluster.goto(end)

    assert (process.result, clients.others) == (2, [])
