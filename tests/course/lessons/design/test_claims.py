"""Each claim of lesson 09 has a run that refutes it, or else survives its best attack and a search."""

import re

import pytest

from raft_lab import explore
from raft_lab.course import question, review
from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.view.lab import requests
from raft_lab.view.lab.client_requests.client_record import record_of

TRUE = [name for name in CLAIMS if question(name).options[0].right]
VICTIMS = {"09-backup": "Ben", "09-again": "Mia", "09-cities": "Ben", "09-refund": "Ben"}


def summary(name, cluster):
    return CLAIMS[name].progress(cluster).summary


def attacked(name):
    cluster = CLAIMS[name].begin()
    assert summary(name, cluster) == "Not refuted so far."
    question(name).deciding_run(cluster)
    assert not cluster.violations
    return cluster


@pytest.mark.parametrize("name", CLAIMS)
def test_the_strip_has_the_whole_task(name):
    task = CLAIMS[name].progress(CLAIMS[name].begin()).task
    assert re.fullmatch(r"To refute the claim, [a-z].+\.", task)


def test_one_of_the_claims_is_true():
    assert (len(TRUE), len(CLAIMS)) == (1, 5)
    assert {*TRUE, *VICTIMS} == set(CLAIMS)


@pytest.mark.parametrize("name", VICTIMS)
def test_the_attack_on_a_false_claim_ends_with_a_harmed_customer(name):
    cluster = attacked(name)
    assert CLAIMS[name].progress(cluster).solved
    assert record_of(cluster.now).disaster.victims == (VICTIMS[name],)


@pytest.mark.parametrize("name", TRUE)
def test_the_attack_on_a_true_claim_harms_nobody(name):
    cluster = attacked(name)
    assert summary(name, cluster) == "Not refuted so far."
    assert record_of(cluster.now).disaster is None


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("name", [*TRUE, "09-refund"])
def test_a_search_breaks_no_true_claim_but_a_false_one(name):
    cluster = CLAIMS[name].begin()
    for down in cluster.world.crashed:
        cluster.restart(down)
    faults = {"crashes": 1, "duplicates": 1} if name in TRUE else {}
    report = explore(cluster, until=CLAIMS[name].is_broken, term=3, commands=0, states=8000, **faults)
    assert (report.found is None) == (name in TRUE)


def test_a_lost_disk_refutes_nothing():
    cluster = CLAIMS["09-power"].begin()
    cluster.follow_way("raft-lab-way:1;crash:S1;crash:S2;wipe:S2;timeout:S3;step:10")
    assert CLAIMS["09-power"].is_broken(cluster.world)
    assert summary("09-power", cluster) == "Go back: the claim assumes that disks keep their data."


def test_a_click_on_read_locally_reloads_mias_page():
    cluster = CLAIMS["09-again"].begin()
    for verb, arguments in (("crash", ["S2"]), ("restart", ["S2"]), ("read", ["S2", "local"])):
        cluster.perform(requests.action(cluster.now, verb, arguments))
    assert summary("09-again", cluster) == "Refuted at step 3."


def test_the_loss_of_a_city_refutes_nothing_until_a_customer_tries_to_buy():
    cluster = CLAIMS["09-cities"].begin()
    for server in ("S1", "S2", "S3"):
        cluster.crash(server)
    assert summary("09-cities", cluster) == "Not refuted so far."
    cluster.order("Cleo", server="S5")
    assert summary("09-cities", cluster) == "Refuted at step 4."


def test_frankfurt_sells_without_london():
    cluster = CLAIMS["09-cities"].begin()
    cluster.crash("S4")
    cluster.crash("S5")
    cluster.order("Cleo", server="S2")
    cluster.order("Cleo", server="S1")
    cluster.run(50)
    assert cluster.world.customers.tickets("Cleo")
    assert summary("09-cities", cluster) == "Not refuted so far."


def test_two_clicks_and_play_refute_the_claim_about_refunds():
    cluster = CLAIMS["09-refund"].begin()
    cluster.crash("S2")
    cluster.restart("S1")
    cluster.run(2000)
    assert CLAIMS["09-refund"].progress(cluster).solved


def test_a_reader_who_has_waited_too_long_for_claim_9_is_sent_back():
    cluster = CLAIMS["09-refund"].begin()
    cluster.run(100)
    assert "too late" in summary("09-refund", cluster)


def find_out(guess):
    return {"do": "run", "until": "decided", "at": 0, "guess": [guess]}


def act(step, verb, *args):
    return {"do": "act", "at": step, "verb": verb, "args": list(args)}


ATTACK_BY_HAND = [act(0, "crash", "S2"), act(1, "restart", "S2"), act(2, "read", "S2", "local")]


@pytest.mark.parametrize(
    ("name", "clicks", "earns_a_tick"),
    [
        ("09-again", [find_out("0")], False),
        ("09-again", [find_out("0"), {"do": "step", "count": 1, "at": 3}], False),
        ("09-again", [find_out("1")], True),
        ("09-again", ATTACK_BY_HAND, True),
        ("09-again", [find_out("0"), *ATTACK_BY_HAND[:1]], False),
        ("09-power", [find_out("0")], False),
    ],
)
def test_a_tick_takes_a_right_guess_or_an_attack_by_hand(monkeypatch, name, clicks, earns_a_tick):
    ticks = []
    monkeypatch.setattr("raft_lab.course.progress.answers.tick", lambda *goal: ticks.append(goal))
    lab = review(name)
    for click in clicks:
        lab._handle_custom_msg(click, [])
    assert ticks == ([(9, name)] if earns_a_tick else [])
