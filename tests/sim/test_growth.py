"""A run's memory and work grow in proportion to its length, and its length has a limit. No test here measures time."""

import cProfile
import gc
import tracemalloc
from collections import defaultdict

import pandas as pd
import pytest

from raft_lab import ActionRefused, Cluster, Shop
from raft_lab.base import shared_map
from raft_lab.base.values import MAX_COPIED_ITEMS
from raft_lab.kube import scenarios
from raft_lab.kv import KV, KVServer
from raft_lab.sim import flights
from raft_lab.sim.cluster import long_runs
from raft_lab.sim.saved import final_state
from raft_lab.sim.shop.orders import Ticket


def terms_without_majority(terms):
    cluster = Cluster(3)
    cluster.crash("S2")
    cluster.crash("S3")
    for _ in range(terms):
        cluster.timeout("S1")
        cluster.deliver_all()
    return cluster


def endless_orders(count, server=Shop):
    cluster = Cluster(1, server=server)
    cluster.timeout("S1")
    for number in range(count):
        cluster.order(f"C{number}", seat=number)
    return cluster


def endless_elections(terms):
    cluster = Cluster(2)
    cluster.checks_invariants = False
    for _ in range(terms):
        cluster.timeout("S1")
        cluster.drop("S1", "S2")
    return cluster


def endless_leaders(terms):
    cluster = Cluster(1)
    cluster.checks_invariants = False
    for _ in range(terms):
        cluster.timeout("S1")
        cluster.crash("S1")
        cluster.restart("S1")
    return cluster


def endless_reads(count):
    cluster = Cluster(1)
    cluster.checks_invariants = False
    cluster.timeout("S1")
    for number in range(count):
        cluster.propose(f"set key{number} 1")
        cluster.read(name=f"read{number}")
    return cluster


def bytes_of(make, count):
    gc.collect()
    tracemalloc.start()
    try:
        cluster = make(count)
        gc.collect()
        assert len(cluster.tape) > count
        return tracemalloc.get_traced_memory()[0]
    finally:
        tracemalloc.stop()


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize("make", [endless_elections, endless_leaders, endless_reads, terms_without_majority])
def test_ten_times_the_run_takes_about_ten_times_the_memory(make):
    make(5)  # fills caches
    assert bytes_of(make, 600) < 12 * bytes_of(make, 60)


@pytest.mark.slow
def test_ten_times_the_orders_take_about_ten_times_the_memory():
    endless_orders(5)
    assert bytes_of(endless_orders, 1000) < 12 * bytes_of(endless_orders, 100)  # both are large enough to have indexes


def test_a_run_that_begins_after_many_elections_can_be_saved(tmp_path):
    late = endless_elections(2 * MAX_COPIED_ITEMS)
    cluster = Cluster.resume(late.world, late.schedule)
    cluster.run_until(leader=True)
    assert isinstance(cluster.world.ghosts._stored_votes, shared_map.SharedMap)

    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json")

    assert (loaded.world, loaded.differs) == (cluster.world, "")


def calls_to_run_save_and_load(make, count, file):
    profiles = running, saving, loading = [cProfile.Profile() for _ in range(3)]
    saving.runcall(running.runcall(make, count).save, file)
    assert not loading.runcall(Cluster.load, file).differs
    return [sum(function.callcount for function in profile.getstats()) for profile in profiles]


@pytest.mark.slow
@pytest.mark.parametrize("make", [terms_without_majority, endless_orders])
def test_four_times_the_run_takes_about_four_times_the_calls(make, tmp_path):
    _, short, long = (calls_to_run_save_and_load(make, count, tmp_path / "run.json") for count in (2, 100, 400))
    assert max(many / few for few, many in zip(short, long, strict=True)) < 5


def calls_for_requests_at_once(count, are_lost):
    cluster = Cluster(3)
    cluster.elect("S1")
    if are_lost:
        cluster.partition({"S1"})
    running, asking = profiles = [cProfile.Profile() for _ in range(2)]
    with running:
        writes = [cluster.propose(f"set x {number}") for number in range(count)]
        cluster.run(1000)
    with asking:
        assert {(write.status, write.is_answered) for write in writes} == {
            ("lost", False) if are_lost else ("committed", True)
        }
    return [sum(function.callcount for function in profile.getstats()) for profile in profiles]


@pytest.mark.slow
@pytest.mark.parametrize("are_lost", [False, True], ids=["committed", "lost"])
def test_four_times_the_writes_at_once_take_about_four_times_the_calls(are_lost):
    _, few, many = (calls_for_requests_at_once(count, are_lost) for count in (2, 250, 1000))
    assert max(large / small for small, large in zip(few, many, strict=True)) < 5


def test_a_backlog_of_messages_does_not_change_the_run(tmp_path, monkeypatch):
    def saved_run():
        late = terms_without_majority(80)
        cluster = Cluster.resume(late.world, late.schedule)
        for disturb in (cluster.duplicate, cluster.hold, cluster.release, cluster.drop):
            disturb(cluster.messages[7])
        cluster.restart("S2")
        cluster.pause("S2")
        cluster.run(20)
        cluster.wake("S2")
        cluster.deliver_all()
        cluster.save(tmp_path / "run.json")
        assert Cluster.load(tmp_path / "run.json").schedule == cluster.schedule
        return type(late.schedule.flights), (tmp_path / "run.json").read_bytes()

    kind, content = saved_run()
    assert kind is flights.Backlog
    monkeypatch.setattr(flights, "_MIN_BACKLOG", 10_000)
    monkeypatch.setattr(shared_map, "MAX_COPIED_ITEMS", 10_000)
    assert saved_run() == (tuple, content)


def test_compiled_code_sees_all_items_of_large_maps():
    arguments = []

    class Watched(Shop):
        def apply(self, data, op):
            arguments.append(data)
            return super().apply(data, op)

    cluster = endless_orders(80, Watched)
    late = terms_without_majority(70).world
    seats = [cluster["S1"].machine.data, cluster.world.ghosts.machine(72).data, cluster.read().data, arguments[-1]]
    for items in (*seats, cluster.world.customers.visits, late.network, late.ghosts.votes):
        assert len(items) > MAX_COPIED_ITEMS
        assert defaultdict(str, items.items()) == items
        assert [dict.get(items, key) for key in items] == list(items.values())
    for items in seats:
        assert pd.Series([items]).to_json() == pd.Series([dict(items.items())]).to_json()


def test_the_wait_for_the_first_election_does_not_count_against_the_limit():
    cluster = Cluster(3)
    cluster.step_limit = 20
    assert cluster.run(300).id == 15


class Overbooking(Shop):
    def apply(self, data, op):
        _, seat, customer = op.split()
        return data, Ticket(seat, customer)


def test_a_large_shop_notices_a_second_ticket():
    cluster = endless_orders(80, Overbooking)
    cluster.order("Ben", seat=3)
    assert [violation.invariant for _, violation in cluster.violations] == ["One Ticket per Seat"]


@pytest.mark.slow
@pytest.mark.parametrize("hashed_machines", [final_state.MAX_HASHED_MACHINES, 10_000], ids=["last", "all"])
def test_a_long_run_is_checked_whichever_state_machines_its_file_has_hashed(hashed_machines, tmp_path, monkeypatch):
    cluster = endless_orders(70)
    with monkeypatch.context() as patch:
        patch.setattr(final_state, "MAX_HASHED_MACHINES", hashed_machines)
        cluster.save(tmp_path / "run.json")
        line = cluster.share()
    assert not Cluster.load(tmp_path / "run.json").differs
    assert not Cluster.from_share(line).differs
    monkeypatch.setattr(Shop, "apply", Overbooking.apply)
    assert Cluster.load(tmp_path / "run.json").differs


def test_a_whole_day_is_refused_before_its_first_step():
    five, alone, etcd = Cluster(5), terms_without_majority(1), Cluster(3, server=KVServer)
    electors = scenarios.three_pods()
    for cluster, run, how_long in [
        (five, five.run, 86_400_000),
        (five, five.step, 15_000_000),
        (alone, alone.run, 86_400_000),
        (etcd, lambda seconds: KV(etcd).wait(seconds=seconds), 86_400),
        (electors.cluster, lambda seconds: electors.run(seconds=seconds), 86_400),
    ]:
        before = cluster.now
        with pytest.raises(ActionRefused, match=r"cluster\.step_limit = "):
            run(how_long)
        assert cluster.now is before


def test_a_run_at_its_limit_goes_on_if_the_limit_is_raised_or_steps_are_deleted():
    cluster = Cluster(1)
    cluster.step_limit = 300
    with pytest.raises(ActionRefused, match="reached its limit of 300 steps"):
        cluster.run_until(lambda: False)
    cluster.back()
    assert cluster.step().id == 300
    cluster.step_limit = 310
    assert cluster.step(10).id == 310
    cluster.let_go(10)
    assert cluster.step(100).id == 410


@pytest.mark.parametrize("limit", [0, None, "many", float("nan")])
def test_the_limit_must_be_a_positive_number(limit):
    with pytest.raises(ValueError, match="step_limit must be"):
        Cluster(1).step_limit = limit


def test_only_a_long_run_shows_its_progress(monkeypatch, capsys):
    quiet = Cluster(3).run(1000)
    assert capsys.readouterr() == ("", "")
    monkeypatch.setattr(long_runs, "MAX_STEPS_WITHOUT_BAR", 20)
    assert Cluster(3).run(1000).world == quiet.world
    assert "20/70" in capsys.readouterr().err
