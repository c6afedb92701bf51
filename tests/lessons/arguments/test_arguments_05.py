"""The examples of lesson 05. `raft/test_leases.py` has a lease's restart and transfer of leadership."""

import re

import pytest

from lessons.cells import changed, run_alone, source_of
from raft_lab import Cluster, Shop, Timing, check_linearizable
from raft_lab.sim.scenarios.director import Director
from raft_lab.sim.scenarios.elections import led
from raft_lab.sim.shop.orders import Ticket, owners

pytestmark = pytest.mark.slow


def test_a_new_heartbeat_reveals_the_election():
    cluster = led(3, Shop)
    Director(cluster).elect("S3", "S2").lose_all()

    cluster.ask("Mia", seat=14, server="S1")
    Director(cluster).ask("S1", "S2")

    assert not cluster["S1"].is_leader
    assert heard_by("Mia", cluster) != "free"


def test_one_round_confirms_all_earlier_reads_but_no_later_one():
    cluster = led(3, Shop)
    first = cluster.ask("Mia")
    Director(cluster).lose_all()
    second = cluster.ask("Noor")
    third = cluster.ask("Cleo")

    Director(cluster).ask("S1", "S2")

    assert [first.status, second.status, third.status] == ["done", "done", "pending"]
    assert check_linearizable(cluster).linearizable


@pytest.mark.parametrize(("speed", "end_ms"), [(1, 135), (0.9, 150), (0.5, 270)])
def test_a_lease_counts_from_the_heartbeat_on_the_leaders_clock(speed, end_ms):
    timing = Timing(latency_ms=(10, 10), speeds={"S1": speed})
    cluster = Cluster(3, server=Shop, timing=timing, rules=["leader stickiness"])
    cluster.elect("S1")
    cluster.run(21)
    cluster.partition({"S1"})

    cluster.run(end_ms - 22)
    assert cluster.ask("Mia", server="S1", how="lease").status == "done"
    cluster.run(2)
    assert cluster.ask("Noor", server="S1", how="lease").status == "pending"


def test_every_server_builds_the_table_of_sessions_that_the_lesson_prints():
    cluster = run_alone(source_of("l5-sessions-run") + "\ncluster")
    states = [state for step in cluster.history for state in step.world.servers.values()]
    sessions = [(state.last_applied, state.machine.sessions["Dan"]) for state in states if state.last_applied >= 2]
    ticket = cluster["S1"].machine.sessions["Dan"].reply

    assert {(index >= 3, row.seq, row.reply) for index, row in sessions} == {(False, 0, None), (True, 1, ticket)}
    assert ticket == Ticket("14", "Dan", 1)
    assert [cluster["S1"].log.entry(index).value.seq for index in (2, 3, 5)] == [0, 1, 1]
    for name in cluster:
        assert (cluster[name].last_applied, owners(cluster[name].machine.data)) == (5, {"14": "Dan"})


def test_a_retry_with_a_new_number_buys_another_seat():
    cluster = run_alone(changed(source_of("l5-sessions-run"), "seq=1)  #", "seq=2)  #") + "\ncluster")

    assert owners(cluster["S1"].machine.data) == {"14": "Dan", "15": "Dan"}


def test_a_follower_is_stale_by_itself_but_not_with_a_read_index():
    cluster = Cluster(3, server=Shop, rules=["follower reads"])
    cluster.elect("S1")
    cluster.run(100)
    cluster.run_until(cluster.order("Ben", seat=14))

    cluster.ask("Cleo", seat=14, server="S1", how="local")
    cluster.ask("Mia", seat=14, server="S2", how="local")
    cluster.run_until(cluster.ask("Noor", seat=14, server="S2"))

    assert [heard_by(name, cluster) for name in ("Cleo", "Mia", "Noor")] == ["sold", "free", "sold"]


def test_a_server_that_is_cut_off_cannot_tell_two_evenings_apart():
    with_a_sale, without_a_sale = led(3, Shop), led(3, Shop)
    for cluster in (with_a_sale, without_a_sale):
        cluster.partition({"S1"})
        cluster.elect("S2")
    with_a_sale.order("Ben", seat=14, server="S2")
    for cluster in (with_a_sale, without_a_sale):
        cluster.run(100)
        cluster.ask("Mia", seat=14, server="S1", how="local")

    assert with_a_sale["S1"] == without_a_sale["S1"]
    assert check_linearizable(without_a_sale).linearizable
    assert not check_linearizable(with_a_sale).linearizable


def test_an_old_order_runs_again_in_a_new_session_with_the_same_name():
    cluster = led(1, Shop)
    for _ in range(2):
        cluster.propose("hello", client="Dan", seq=0)
        cluster.order("Dan", seat="any", client="Dan", seq=1)
        cluster.run(seconds=61)

    assert owners(cluster["S1"].machine.data) == {"14": "Dan", "15": "Dan"}


def test_the_line_for_a_friend_opens_a_shop_that_sells_a_seat_once():
    [line] = re.findall(r"`(Cluster\(.*?)`", source_of("l5-built"))
    cluster = run_alone(f"from raft_lab import Cluster, course\n{line}").cluster
    cluster.run_until(leader=True)
    for customer in ("Ben", "Cleo"):
        cluster.run_until(cluster.order(customer, seat=14))

    assert owners(cluster[cluster.leader].machine.data) == {"14": "Ben"}


def heard_by(customer, cluster):
    return str(cluster.world.customers.latest(customer).answer)
