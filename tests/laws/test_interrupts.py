"""Ctrl-C and Jupyter's stop button change no run. The tests interrupt at chosen calls, so they are repeatable."""

import itertools
import random
import signal
import sys

import pytest

from laws import facts
from raft_lab import KV, Cluster, Electors, KVServer, check_linearizable
from raft_lab.base import interrupts
from raft_lab.kv import Clients, Pause, Put, etcd
from repetitions import batches

END_MS = 1500


@pytest.fixture(autouse=True)
def usual_handler():
    """A process that was started in the background ignores Ctrl-C."""
    earlier = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, earlier)


def press_ctrl_c():
    signal.raise_signal(signal.SIGINT)


def raise_at_once():
    """Interrupt as a debugger or another signal's handler does. Nothing can delay that."""
    raise KeyboardInterrupt


def traced(work, at_call=None, interrupt=press_ctrl_c):
    """Do some work, and interrupt it when one of our functions begins or resumes. Return the number of such moments."""
    calls = itertools.count()

    def on_call(frame, *_):
        if frame.f_globals.get("__name__", "").startswith("raft_lab") and next(calls) == at_call:
            interrupt()

    earlier = sys.gettrace()
    sys.settrace(on_call)
    try:
        work()
    except KeyboardInterrupt:
        pass
    finally:
        sys.settrace(earlier)
    return next(calls)


def busy_cluster():
    cluster = Cluster(3, server=KVServer)
    store = KV(cluster)
    store.lease(2).keep_alive()
    watch = store.watch("", prefix=True)
    electors = Electors(cluster, lease_duration=1, renew_deadline=0.5, retry_period=0.2)
    for name in "abc":
        electors.start(name)
    return cluster, watch


# Python drops an interrupt that hits a generator while it is being deleted.
@pytest.mark.at_night(12)
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
@pytest.mark.slow
@pytest.mark.parametrize("interrupt", [press_ctrl_c, raise_at_once])
@pytest.mark.parametrize("seeds", batches(200, 8))
def test_an_interrupted_run_goes_on_as_if_undisturbed(seeds, interrupt):
    undisturbed, its_watch = busy_cluster()
    calls = traced(lambda: undisturbed.run(END_MS - undisturbed.time_ms))

    for seed in seeds:
        cluster, watch = busy_cluster()

        def run_to_the_end(cluster=cluster):
            cluster.run(END_MS - cluster.time_ms)

        traced(run_to_the_end, random.Random(seed).randrange(calls * 3 // 4), interrupt)
        run_to_the_end()

        assert facts.of_clients(cluster) == facts.of_clients(undisturbed), seed
        assert (watch.events, len(cluster.tape)) == (its_watch.events, len(undisturbed.tape)), seed


@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
@pytest.mark.slow
@pytest.mark.parametrize("interrupt", [press_ctrl_c, raise_at_once])
@pytest.mark.parametrize("seeds", batches(100, 4))
def test_after_an_interrupted_call_the_clients_agree_with_the_tape(seeds, interrupt):
    def make_calls(store):
        watch = store.watch("x")
        with store.lock("door", ttl=2):
            store.put("x", "1")
        watch.cancel()
        store.cluster.back()
        Electors(store.cluster).start("a")

    calls = traced(lambda: make_calls(KV(Cluster(1, server=KVServer))))
    for seed in seeds:
        cluster = Cluster(1, server=KVServer)
        store = KV(cluster)
        traced(lambda store=store: make_calls(store), random.Random(seed).randrange(calls), interrupt)

        with store.lock("door"):
            store.put("x", "2")

        assert facts.of_clients(Cluster.from_share(cluster.share(with_clients=True))) == facts.of_clients(cluster), seed
        assert check_linearizable(store.history(), etcd()).linearizable, seed


def test_ctrl_c_waits_for_the_end_of_the_step_so_that_no_program_runs_twice(monkeypatch):
    monkeypatch.setattr(interrupts, "STUCK_AFTER_S", float("inf"))
    done = []

    def program():
        yield Pause(1000)
        press_ctrl_c()
        done.append("first")
        yield Pause(1000)
        done.append("second")

    cluster = Cluster(1, server=KVServer)
    Clients(cluster).start(program())
    with pytest.raises(KeyboardInterrupt):
        cluster.run(10)
    assert (cluster.time_ms, done) == (1, ["first"])

    cluster.run(10)
    assert done == ["first", "second"]
    assert signal.getsignal(signal.SIGINT) is signal.default_int_handler


@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_the_usual_handler_is_back_wherever_ctrl_c_hits_the_end_of_a_run():
    cluster = Cluster(1, server=KVServer)
    Clients(cluster)
    calls = traced(lambda: cluster.run(0.001))

    for at_call in range(calls):
        traced(lambda: cluster.run(0.001), at_call)
        assert signal.getsignal(signal.SIGINT) is signal.default_int_handler, at_call


def test_ctrl_c_ends_a_program_that_is_stuck_in_a_loop(monkeypatch):
    monkeypatch.setattr(interrupts, "STUCK_AFTER_S", -1)

    def endless():
        yield Put("x", "1")
        while True:
            press_ctrl_c()

    store = KV(Cluster(1, server=KVServer))
    with pytest.raises(KeyboardInterrupt):
        store.run(endless())

    assert store.put("x", "2").revision == 3
    store.cluster.back()  # the loop does not run again
