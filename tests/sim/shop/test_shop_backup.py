"""A primary and a backup that really takes over."""

import contextlib
import random

import pytest

from raft_lab import ActionRefused, Cluster, PrimaryAndBackup, Server, Shop, history_of
from raft_lab.sim import scenarios
from raft_lab.sim.copies import Copy
from raft_lab.sim.shop.backup import latest_sale, was_backup
from raft_lab.sim.violations import promised_by


def primaries(cluster: Cluster) -> list[str]:
    return [name for name in cluster if cluster[name].is_leader]


def test_the_primary_sells_at_once_and_then_copies_the_sale():
    cluster = scenarios.cable_start()
    assert cluster.order("Ben", "any").status == "done"
    assert cluster.world.customers.tickets("Ben")
    assert latest_sale(cluster["S2"]) is None
    cluster.deliver_all()
    assert latest_sale(cluster["S2"]) == "buy 14 Ben"


def test_the_backup_refuses_and_names_the_primary():
    cluster = scenarios.cable_start()
    assert cluster.order("Ben", server="S2").reply.leader_id == "S1"
    assert cluster.ask("Ben", server="S2").status == "rejected"


def test_heartbeats_keep_the_backup_waiting():
    cluster = scenarios.cable_start()
    cluster.run(2000)
    assert all(not step.world.servers["S2"].is_leader for step in cluster.history)


def test_silence_makes_it_take_over():
    cluster = scenarios.cable_start()
    cluster.partition({"S1"})
    cluster.run(400)
    assert primaries(cluster) == ["S1", "S2"]
    assert [was_backup(cluster[name]) for name in cluster] == [False, True]


def test_after_a_real_crash_the_takeover_works_and_the_old_primary_returns_as_backup():
    cluster = scenarios.cable_start()
    cluster.order("Ben")
    cluster.run(50)
    cluster.crash("S1")
    cluster.run(400)
    cluster.order("Cleo")
    cluster.order("Cleo", 15)
    cluster.restart("S1")
    cluster.run(1000)
    assert primaries(cluster) == ["S2"]
    assert cluster["S1"].machine.data == cluster["S2"].machine.data == {"seat14": "Ben", "seat15": "Cleo"}
    assert cluster.violations == []


def test_after_healing_they_exchange_their_sales_but_cannot_undo_the_harm():
    cluster = scenarios.sold_twice()
    cluster.order("Dan", 15, "S2")
    cluster.heal()
    cluster.run(500)
    assert primaries(cluster) == ["S1"]
    assert not was_backup(cluster["S2"])
    assert cluster["S1"].machine.data == {"seat14": "Ben", "seat15": "Dan"}
    assert cluster["S2"].machine.data == {"seat14": "Cleo", "seat15": "Dan"}
    assert len(cluster.violations) == 1


def test_they_promise_only_what_the_shop_promises():
    assert len(promised_by(PrimaryAndBackup)) == 4


@pytest.mark.parametrize(
    "arguments", [{"servers": 1}, {"servers": 3}, {"rules": ["pre-vote"]}, {"logs": {"S1": [(1, "buy 14 Ben")]}}]
)
def test_other_clusters_are_refused(arguments):
    with pytest.raises(ValueError, match=r"two servers|is not Raft"):
        Cluster(**{"servers": 2, **arguments}, server=PrimaryAndBackup)


def test_what_only_raft_can_do_is_refused():
    cluster = scenarios.cable_start()
    for attempt in (
        lambda: cluster.boot("S3"),
        lambda: cluster.swap(Shop),
        lambda: cluster.switch("check-quorum", on=True),
        lambda: Cluster(2, server=Server).swap(PrimaryAndBackup),
    ):
        with pytest.raises(ActionRefused, match="backup"):
            attempt()
    assert cluster.reconfigure(remove={"S2"}).status == "rejected"
    assert cluster.transfer_leadership("S2").status == "rejected"


@pytest.mark.parametrize("seed", range(10))
def test_whatever_happens_one_primary_is_left_after_healing(seed):
    dice = random.Random(seed)
    cluster = scenarios.cable_start()
    for _ in range(60):
        with contextlib.suppress(ActionRefused):
            cluster.order(dice.choice(["Ben", "Cleo"]), dice.randrange(30), dice.choice(cluster.servers))
        cluster.perform(dice.choice(cluster.enabled()))
    for name in cluster:
        for repair in (cluster.restart, cluster.wake):
            with contextlib.suppress(ActionRefused):
                repair(name)
    with contextlib.suppress(ActionRefused):
        cluster.heal()
    cluster.run(1500)
    assert len(primaries(cluster)) == 1
    assert all(step.sentence for step in cluster.history)


@pytest.mark.parametrize(("server", "op"), [(PrimaryAndBackup, "buy 14 Ben"), (Copy, "set x 1")])
def test_the_history_has_the_answers_of_servers_without_a_log(server, op):
    cluster = Cluster(2, server=server)
    cluster.propose(op, "S1")
    [operation] = history_of(cluster).operations
    [answer] = cluster.now.transition.answers
    assert (operation.unknown, operation.result) == (False, answer.reply)
