"""`explore` and `fuzz` with real orders."""

import pytest

from raft_lab import (
    INVARIANTS,
    Cluster,
    PrimaryAndBackup,
    Server,
    Shop,
    check_linearizable,
    explore,
    fuzz,
    invariant,
    shrink,
    without,
)
from raft_lab.check.fuzz.arguments import make_plan
from raft_lab.check.fuzz.mixes import Mix
from raft_lab.check.fuzz.playing import counterexample
from raft_lab.histories.recorder import Recorder
from raft_lab.sim import scenarios
from raft_lab.sim.shop.harms import harms
from raft_lab.sim.shop.promises import PAID_TWICE, TOLD_FREE, TWO_TICKETS, UNKNOWN_AT_THE_DOOR

BUSY = Mix("busy", weights={"deliver": 30, "session": 1, "read": 2, "isolate": 0.5, "lose": 10}, sizes=(3,))


def test_a_primary_and_its_backup_sell_a_seat_twice_in_three_actions():
    found = explore(scenarios.cable_start()).counterexample
    assert found.violation.reason == "Ben and Cleo both have a ticket for seat 14."
    assert len(found.actions) == len(shrink(found).actions) == 3


@pytest.mark.nightly
def test_without_the_election_restriction_a_search_sells_a_seat_twice():
    cluster = scenarios.led(3, without(Shop, "election restriction"))
    assert explore(cluster).counterexample.violation.invariant in {known.name for known in INVARIANTS}
    found = explore(cluster, invariants=[TWO_TICKETS]).counterexample
    assert len(found.actions) == 9
    assert [harm.victims for harm in harms(found.cluster().world)] == [("Ben", "Cleo")]


def test_a_customer_who_has_a_ticket_tries_the_door():
    cluster = scenarios.cable_start()
    cluster.order("Ben")
    found = explore(cluster, invariants=[UNKNOWN_AT_THE_DOOR]).counterexample
    assert found.actions[-1].op == "show 14 Ben"


@pytest.mark.nightly
def test_a_search_finds_the_stale_answer():
    cluster = scenarios.led(3, without(Shop, "read-index round"))
    found = explore(cluster, commands=1, reads=1, invariants=[TOLD_FREE]).counterexample
    assert harms(found.cluster().world)[0].victims == ("Noor",)


@pytest.mark.nightly
def test_raft_harms_nobody_in_a_search():
    report = explore(scenarios.led(3, Shop), reads=1, crashes=1, states=5_000)
    assert (report.counterexample, report.failure) == (None, "")


def test_the_diary_does_not_make_a_search_larger():
    def states(server):
        return explore(scenarios.led(3, server), commands=2, term=1).states

    assert states(Shop) == states(Server)


def test_a_question_can_ask_what_customers_were_told():
    def cleo_is_too_late(world):
        visit = world.customers.latest("Cleo")
        return visit is not None and visit.answer == "sold out"

    run = explore(scenarios.led(3, Shop), until=cleo_is_too_late).found
    assert [ticket.customer for ticket in run.cluster().world.customers.tickets()] == ["Ben"]


def test_so_can_an_invariant():
    invariant("No Tickets", lambda world: not world.customers.tickets())
    try:
        assert explore(scenarios.led(3, Shop)).counterexample.violation.invariant == "No Tickets"
    finally:
        INVARIANTS.remove("No Tickets")


def test_an_invariant_that_would_go_unchecked_is_refused():
    with pytest.raises(ValueError, match="only a shop promises"):
        explore(Cluster(3), invariants=[TWO_TICKETS])
    with pytest.raises(ValueError, match="only a shop promises"):
        fuzz(Server, invariants=[TWO_TICKETS])
    with pytest.raises(ValueError, match="does not promise 'Election Safety'"):
        explore(scenarios.cable_start(), invariants=["Election Safety"])


def test_random_runs_are_for_raft():
    with pytest.raises(ValueError, match=r"use explore\(Cluster\(2, server=PrimaryAndBackup\)\)"):
        fuzz(PrimaryAndBackup)


@pytest.mark.nightly
def test_raft_harms_nobody_in_random_runs():
    assert not fuzz(Shop, seeds=range(20), progress=False).is_wrong


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("rule", "promise"),
    [
        ("election restriction", TWO_TICKETS),
        ("election restriction", UNKNOWN_AT_THE_DOOR),
        ("session de-duplication", PAID_TWICE),
        ("read-index round", TOLD_FREE),
    ],
)
def test_random_runs_find_each_harm(rule, promise):
    plan = make_plan(without(Shop, rule), actions=400, mix=BUSY, invariants=[promise])
    found = next(run for seed in range(100) if (run := counterexample(plan, seed)))
    assert promise in {harm.invariant for harm in harms(found.cluster().world)}


@pytest.mark.nightly
def test_a_finding_is_made_small_without_losing_its_harm():
    server = without(Shop, "session de-duplication")
    found = fuzz(server, actions=150, mix=BUSY, invariants=[PAID_TWICE], findings=1, progress=False).counterexample
    assert found.minimal
    assert harms(found.cluster().world)[0].invariant == PAID_TWICE


def test_a_customer_who_asks_a_stale_server_locally_accuses_nobody() -> None:
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben", seat=14)
    cluster.run_until(committed="buy 14 Ben")
    cluster.ask("Mia", seat=14, server="S3", how="local")
    recorder = Recorder(cluster.history[0].world)
    for step in cluster.history[1:]:
        recorder.record(step.parent.world, step.action, step.action.perform(step.parent.world))

    assert check_linearizable(recorder.history()).linearizable is False
    assert check_linearizable(recorder.history(with_local_reads=False)).linearizable is True
