"""Each harm is found when its rule is off, and none is ever found in Raft."""

import contextlib
import os
import random

import pytest

from raft_lab import ActionRefused, Cluster, Server, Shop, Timing, with_rules, without
from raft_lab.raft.state import Applied, ReadDone
from raft_lab.sim import scenarios
from raft_lab.sim.actions import Silence
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.harms import Harm, harms
from raft_lab.sim.shop.promises import PAID_TWICE, TOLD_FREE, TWO_TICKETS, UNKNOWN_AT_THE_DOOR

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "12"))


def s2_missed_the_sale(server: type[Shop]) -> Cluster:
    """Ben has his ticket. S2 does not know it, and asks for votes."""
    cluster = scenarios.led(3, server)
    cluster.order("Ben")
    Director(cluster).ask("S1", "S3").lose_all().elect("S2", "S3", tries=1)
    return cluster


def cleo_orders(server: type[Shop]) -> Cluster:
    cluster = s2_missed_the_sale(server)
    cluster.order("Cleo", server="S2")
    cluster.deliver_all()
    return cluster


def ben_goes_to_the_door(server: type[Shop]) -> Cluster:
    cluster = s2_missed_the_sale(server)
    cluster.propose("show 14 Ben", "S2")
    cluster.deliver_all()
    return cluster


def ben_repeats_his_order(server: type[Shop]) -> Cluster:
    """The answer to his first attempt is lost in a crash."""
    cluster = scenarios.led(3, server)
    cluster.propose("hello", client="ben", seq=0)
    cluster.order("Ben", "any", client="ben", seq=1)
    Director(cluster).deliver("S1", "S2").deliver("S1", "S2").attempt("crash", "S1").lose_all().elect("S2", "S3")
    cluster.order("Ben", "any", client="ben", seq=1)
    cluster.deliver_all()
    return cluster


def cleo_asks_the_old_leader(server: type[Shop], how: str = "read-index") -> Cluster:
    cluster = scenarios.led(3, server)
    cluster.partition({"S1"})
    Director(cluster).elect("S2", "S3")
    cluster.order("Ben", server="S2")
    cluster.deliver_all()
    cluster.ask("Cleo", server="S1", how=how)
    return cluster


STORIES = [
    (
        "election restriction",
        cleo_orders,
        Harm(TWO_TICKETS, ("Ben", "Cleo"), "14", "Ben and Cleo both have a ticket for seat 14."),
    ),
    (
        "election restriction",
        ben_goes_to_the_door,
        Harm(
            UNKNOWN_AT_THE_DOOR,
            ("Ben",),
            "14",
            "Ben is turned away at the door: S2 does not know his ticket for seat 14.",
        ),
    ),
    (
        "session de-duplication",
        ben_repeats_his_order,
        Harm(PAID_TWICE, ("Ben",), "15", "Ben repeated an order, and was charged for it twice."),
    ),
    (
        "read-index round",
        cleo_asks_the_old_leader,
        Harm(
            TOLD_FREE, ("Cleo",), "14", "S1 told Cleo that seat 14 is free, but its ticket had already been handed out."
        ),
    ),
]


@pytest.mark.parametrize(("rule", "story", "harm"), STORIES)
def test_without_the_rule_the_harm_is_reported_once(rule, story, harm):
    cluster = story(without(Shop, rule))
    cluster.order("Dan", 20, server="S2")
    cluster.deliver_all()
    assert harms(cluster.world) == [harm]
    assert [found.reason for _, found in cluster.violations if found.invariant == harm.invariant] == [harm.reason]


@pytest.mark.parametrize("story", [story for _, story, _ in STORIES])
def test_with_the_rule_the_same_story_harms_nobody(story):
    cluster = story(Shop)
    assert harms(cluster.world) == []
    assert cluster.violations == []


def test_a_local_read_promises_nothing():
    cluster = cleo_asks_the_old_leader(Shop, how="local")
    assert cluster.world.customers.latest("Cleo").answer == "free"
    assert harms(cluster.world) == []


def test_a_question_from_before_the_ticket_may_be_answered_with_free():
    cluster = scenarios.led(3, with_rules(Shop, "follower reads"))
    cluster.ask("Cleo", server="S2")
    director = Director(cluster).deliver("S2", "S1").ask("S1", "S3")  # the confirmation is now on its way to S2
    cluster.order("Ben")
    director.ask("S1", "S3")
    assert cluster.world.customers.tickets("Ben")
    cluster.deliver_all()
    assert cluster.world.customers.latest("Cleo").answer == "free"
    assert harms(cluster.world) == []


def test_a_stored_reply_is_as_old_as_the_first_request():
    cluster = scenarios.led(1, Shop)
    cluster.propose("hello", client="door", seq=0)
    cluster.propose("show 14 Ben", client="door", seq=1)
    cluster.order("Ben")
    cluster.propose("show 14 Ben", client="door", seq=1)
    assert cluster.world.customers.latest("Ben").answer == "unknown ticket"
    assert harms(cluster.world) == []


def test_a_session_that_is_opened_again_starts_its_numbers_again():
    cluster = scenarios.led(1, Shop)
    for _ in range(2):
        cluster.propose("hello", client="ben", seq=0)
        cluster.order("Ben", "any", client="ben", seq=1)
        cluster.stall(2 * Shop.session_timeout_us / 1000)
    assert len(cluster.world.customers.tickets("Ben")) == 2
    assert harms(cluster.world) == []


def test_seats_from_before_the_diary_were_not_paid_twice():
    with_logs = Cluster(1, server=Shop, logs={"S1": [(1, "buy any Ben")]})
    with_logs.timeout("S1")
    swapped = scenarios.led(1, Server)
    swapped.propose("set seat14 Ben")
    swapped.swap(Shop)
    for cluster in (with_logs, swapped):
        cluster.order("Ben", "any")
        assert cluster.world.customers.latest("Ben").ticket.payments == 2
        assert harms(cluster.world) == []


def test_a_lease_read_after_a_timer_ran_out_early_reports_its_harm_and_blames_the_timer():
    cluster = Cluster(3, server=Shop, rules=["leader stickiness"])
    cluster.run_until(leader=True)
    cluster.run(100)
    old_leader = cluster.leader
    others = [name for name in cluster if name != old_leader]
    cluster.partition({old_leader})
    for name in others:
        cluster.perform(Silence(name))
    cluster.timeout(others[0])
    cluster.deliver_all()
    cluster.order("Ben", server=others[0])
    cluster.deliver_all()
    cluster.ask("Cleo", server=old_leader, how="lease")
    [harm] = harms(cluster.world)
    [violation] = cluster.now.violations
    assert violation.invariant == harm.invariant
    assert violation.reason == f"{harm.reason} A lease is not safe if a timer runs out early."


# Random runs with careless customers: they reuse numbers, share sessions, let them expire, and wander between servers.


def customer_acts(cluster: Cluster, dice: random.Random) -> None:
    name = dice.choice(["Ben", "Cleo"])
    server = dice.choice([cluster.leader] * 4 + list(cluster.servers))
    seat = dice.choice([14, 15, 20 + int(cluster.time_ms) // 500])
    client = dice.choice(["", name, name, "shared"])
    seq = dice.choice([0, 1, 1, 2, 3]) if client else 0
    match dice.choice(["buy", "buy", "any", "show", "ask"]):
        case "buy":
            cluster.order(name, seat, server, client=client, seq=seq)
        case "any":
            cluster.order(name, "any", server, client=client, seq=seq)
        case "show":
            cluster.propose(f"show {seat} {name}", server, client=client, seq=seq)
        case "ask":
            cluster.ask(name, seat, server, how=dice.choice(["read-index", "lease", "local"]))


def something_fails(cluster: Cluster, dice: random.Random) -> None:
    server = dice.choice(cluster.servers)
    match dice.choice(["crash", "partition", "mend", "mend", "compact", "switch", "transfer"]):
        case "crash":
            cluster.crash(server)
        case "partition":
            cluster.partition({cluster.leader or server})
        case "mend":
            for crashed in sorted(cluster.world.crashed):
                cluster.restart(crashed)
            cluster.heal()
        case "compact":
            cluster.compact(server)
        case "switch":
            rule = dice.choice(["follower reads", "batching", "one entry a message", "commit notice"])
            cluster.switch(rule, on=rule not in cluster.world.behaviour.rules_on)
        case "transfer":
            cluster.transfer_leadership(server)


class ForgetfulShop(Shop):
    session_timeout_us = 300_000


def random_run(seed: int) -> Cluster:
    dice = random.Random(seed)
    server = ForgetfulShop if seed % 3 == 0 else Shop
    rules = dice.sample(["slow disk", "leader stickiness", "pre-vote", "check-quorum"], 2)
    cluster = Cluster(3, seed=seed, server=server, rules=rules, timing=Timing(loss=0.05, duplication=0.05))
    cluster.run_until(leader=True)
    for _ in range(80):
        act = customer_acts if dice.random() < 0.8 else something_fails
        with contextlib.suppress(ActionRefused):
            act(cluster, dice)
        cluster.run(dice.choice([1, 5, 20, 80]))
    return cluster


@pytest.mark.sample(4)
@pytest.mark.slow
@pytest.mark.parametrize("seed", range(RUNS))
def test_raft_harms_nobody_and_customers_hear_only_real_answers(seed):
    cluster = random_run(seed)
    assert cluster.violations == []
    assert harms(cluster.world) == []
    for step in cluster.history[1:]:
        told = step.world.customers.told_since(step.parent.world.customers)
        answers = step.transition.answers
        replies = [(answer.index, answer.reply) for answer in answers if isinstance(answer, Applied)]
        reads = [answer.id for answer in answers if isinstance(answer, ReadDone)]
        for visit in told:
            assert visit.server == step.action.actor
            if visit.status is Status.ANSWERED:
                assert (visit.index, visit.answer) in replies or visit.read in reads
    sold = cluster.world.ghosts.machine(cluster.world.ghosts.committed.last_index).data
    assert all(sold[f"seat{ticket.seat}"] == ticket.customer for ticket in cluster.world.customers.tickets())
