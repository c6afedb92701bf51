"""A primary and a backup that really takes over."""

import contextlib
import random
from dataclasses import replace

import pytest

from raft_lab import ActionRefused, Cluster, Command, Entry, PrimaryAndBackup, Server, Shop, Ticket, history_of
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.state import (
    Applied,
    ClientRequest,
    ElectionTimeout,
    Follower,
    HeartbeatTimeout,
    Progress,
    ReadDone,
    ReadRequest,
    Receive,
    Rejected,
    Restart,
)
from raft_lab.sim import scenarios
from raft_lab.sim.copies import Copy
from raft_lab.sim.invariants.of_the_shop import SHOP_INVARIANTS
from raft_lab.sim.shop.backup import has_backup, latest_sale, was_backup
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
    assert promised_by(PrimaryAndBackup) == list(SHOP_INVARIANTS)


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
    for request in (cluster.reconfigure(remove={"S2"}), cluster.transfer_leadership("S2")):
        [answer] = request.step.transition.answers
        assert (request.status, type(answer), answer.leader_id) == ("rejected", Rejected, "S1")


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


# Single steps


def outcome_of(name: str, *events):
    """Return the outcome of the last of these events at a new server. A text is a customer's command."""
    state = Cluster(2, server=PrimaryAndBackup)[name]
    for event in events:
        outcome = PrimaryAndBackup.step(state, ClientRequest(event) if isinstance(event, str) else event)
        state = outcome.state
    return outcome


def copies(src: str, dst: str, confirmed: int, *sales: str) -> AppendEntries:
    return AppendEntries(src, dst, 0, confirmed, 0, tuple(Entry(0, Command(sale)) for sale in sales), 0)


def confirmation(src: str, dst: str, count: int) -> AppendEntriesReply:
    return AppendEntriesReply(src, dst, 0, success=True, match_index=count)


def test_the_first_server_begins_as_primary_and_both_stay_in_term_0():
    cluster = Cluster(2, server=PrimaryAndBackup)
    assert (cluster["S1"].role.progress, cluster["S2"].role) == ({"S2": Progress(next_index=1)}, Follower("S1"))
    assert PrimaryAndBackup.initial("S2", cluster["S2"].log) == cluster["S2"]
    assert [has_backup(server) for server in (PrimaryAndBackup, Shop, cluster)] == [True, False, False]


def test_a_sale_is_answered_and_copied_with_the_number_of_its_seat():
    outcome = outcome_of("S1", "buy any Ben")
    assert outcome.answers == (Applied(0, Command("buy any Ben"), Ticket(14, "Ben")),)
    assert (outcome.messages, latest_sale(outcome.state)) == ((copies("S1", "S2", 0, "buy 14 Ben"),), "buy 14 Ben")


@pytest.mark.parametrize("op", ["buy 14 Ben", "buy 14 Cleo", "show 14 Ben"])
def test_a_command_that_sells_nothing_is_not_copied(op):
    assert outcome_of("S1", "buy 14 Ben", op).messages == ()


def test_a_primary_sells_an_order_in_a_session_once():
    opening, order = (ClientRequest("buy any Ben", "ben", seq) for seq in (0, 1))
    outcome = outcome_of("S1", opening, order, order)
    assert outcome.answers == (Applied(0, Command("buy any Ben", "ben", 1), Ticket(14, "Ben")),)


def test_a_backup_sells_nothing_and_answers_only_local_reads():
    for request in ("buy 14 Ben", ReadRequest("r1"), ReadRequest("r1", "lease")):
        assert outcome_of("S2", request).answers == (Rejected("S1", "S2 is only the backup"),)
    assert outcome_of("S2", ReadRequest("r1", "local")).answers == (ReadDone("r1", 0, {}),)
    assert outcome_of("S1", "buy 14 Ben", ReadRequest("r1")).answers == (ReadDone("r1", 0, {"seat14": "Ben"}),)


@pytest.mark.parametrize(("counts", "confirmed"), [([], 0), ([1], 1), ([2], 2), ([2, 1], 2), ([1, 2], 2), ([3], 0)])
def test_a_heartbeat_repeats_the_sales_that_are_not_confirmed(counts, confirmed):
    sales = "buy 14 Ben", "buy 15 Cleo"
    outcome = outcome_of("S1", *sales, *(Receive(confirmation("S2", "S1", n)) for n in counts), HeartbeatTimeout())
    assert outcome.messages == (copies("S1", "S2", confirmed, *sales[confirmed:]),)


def test_a_backup_confirms_all_copies_but_keeps_the_first_sale_of_a_seat():
    outcome = outcome_of("S2", Receive(copies("S1", "S2", 3, "buy 14 Ben", "buy 14 Cleo")))
    assert (outcome.state.machine.data, latest_sale(outcome.state)) == ({"seat14": "Ben"}, "buy 14 Ben")
    assert (outcome.messages, outcome.timer_reset) == ((confirmation("S2", "S1", 5),), True)


def test_a_backup_that_takes_over_says_so_at_once():
    assert outcome_of("S2", ElectionTimeout()).messages == (copies("S2", "S1", 0),)


def test_the_second_primary_gives_way_only_once_the_first_has_all_its_sales():
    takes_over, heartbeat = (ElectionTimeout(), "buy 14 Ben"), Receive(copies("S1", "S2", 0))
    assert outcome_of("S2", *takes_over, heartbeat).state.is_leader
    assert outcome_of("S2", *takes_over, Receive(confirmation("S1", "S2", 1)), heartbeat).state.role == Follower("S1")
    assert outcome_of("S1", Receive(copies("S2", "S1", 0))).state.is_leader


def test_a_restarted_server_is_a_backup_that_follows_whichever_server_sells():
    assert outcome_of("S1", Restart()).state.role == Follower()
    assert outcome_of("S1", Restart(), Receive(copies("S2", "S1", 0))).state.role == Follower("S2")


def test_a_crash_keeps_the_sales_but_not_the_takeover():
    before = outcome_of("S2", ElectionTimeout(), "buy 14 Ben").state
    extra = before.extra.with_item("took_over", value=False)
    assert PrimaryAndBackup.crashed(before) == replace(before, role=Follower(), extra=extra)
