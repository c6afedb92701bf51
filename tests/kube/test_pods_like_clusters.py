"""Pods are started, run and inspected with the same words as a cluster."""

import json

import pytest

from raft_lab import ActionRefused, Cluster, Electors, KVServer, UnknownName
from raft_lab.kube import Get, explain, scenarios
from raft_lab.kube.election.elector import LeaderElector
from raft_lab.kube.records import ANNOTATION

QUICK = {"lease_duration": 3, "renew_deadline": 2, "retry_period": 0.5}


def test_a_number_starts_that_many_pods_of_which_one_leads():
    assert Electors(3, seed=2).share() == scenarios.three_pods(seed=2).share()
    assert list(Electors(4).pods) == ["pod-a", "pod-b", "pod-c", "pod-d"]
    assert Electors(1, latency=(0.3, 0.4)).workers == ("pod-a",)


def test_time_is_given_in_either_unit():
    electors = Electors(1)
    start_ms = electors.time_ms
    electors.run(1)
    electors.run(seconds=0.5)
    electors.run(ms=20)
    assert electors.time_ms == pytest.approx(start_ms + 1520)

    electors.back(ms=20)
    assert electors.time_ms == pytest.approx(start_ms + 1500)
    electors.goto(ms=start_ms)
    assert electors.time_ms == start_ms
    with pytest.raises(ActionRefused):
        electors.run_until(leader=False, ms=100)
    assert electors.time_ms < start_ms + 500
    with pytest.raises(TypeError):
        electors.back(1, ms=20)


def test_a_large_number_without_a_unit_gets_a_warning_before_the_run_begins():
    electors = Electors(1)
    electors.cluster.step_limit = 1000

    with pytest.warns(UserWarning, match="ms=20000"), pytest.raises(ActionRefused):
        electors.run(20000)
    with pytest.raises(ActionRefused):
        electors.run(seconds=20000)


@pytest.mark.parametrize("fault", [("crash",), ("stop",), ("cut",), ("pause", 30)], ids=lambda fault: fault[0])
def test_waiting_does_not_settle_for_a_leader_that_is_about_to_be_replaced(fault):
    electors = Electors(2, **QUICK)
    action, *arguments = fault
    getattr(electors, action)("pod-a", *arguments)

    electors.run_until(leader=True)

    assert electors.workers == ("pod-b",)


def test_a_leader_that_survives_a_fault_counts_once_it_has_renewed():
    electors = Electors(2, **QUICK)
    for disturb in (lambda: electors.pause("pod-a", 1), lambda: electors.fail_api(1)):
        over_us = electors.now_us + 1_000_000
        disturb()
        electors.run_until(leader="pod-a")
        assert electors.leases[-1].us > over_us


def test_waiting_for_no_leader_and_for_a_pod_that_does_not_exist():
    electors = Electors(2, **QUICK)
    electors.cut("pod-a")
    electors.run_until(leader=False)

    assert electors.leader is None
    with pytest.raises(UnknownName):
        electors.run_until(leader="S1")


@pytest.fixture(scope="module")
def after_a_pause():
    electors = Electors(2, **QUICK)
    electors.pause("pod-a", 6)
    electors.run(10)
    return electors


def test_the_table_of_leaders_has_no_gaps_and_names_both_workers(after_a_pause):
    table = after_a_pause.tables.leaders
    [overlap] = after_a_pause.overlaps()

    assert list(table.columns) == list(Cluster(1).tables.leaders.columns)
    assert list(table.leader) == ["nobody", "pod-a", "nobody", "pod-b", "pod-b and pod-a", "pod-b"]
    assert list(table.term) == [0, 1, 1, 2, 2, 2]
    assert [*table.from_ms, after_a_pause.time_ms] == [0, *table.until_ms]
    assert table.duration_ms[4] == (overlap.end_us - overlap.begin_us) / 1000
    assert [pod.works for pod in after_a_pause.seen_at(table.step[4])] == [True, True]


@pytest.mark.slow
def test_the_chart_shows_each_pod_and_the_overlap_up_to_the_present(after_a_pause):
    lease, first, second, both = after_a_pause.timeline().data

    assert lease.text == ("pod-a", "pod-b")
    assert first.text == ("on standby", "works", "paused", "works", "down")
    assert second.base[-1] + second.x[-1] == pytest.approx(after_a_pause.time_ms / 1000)
    assert both.base == (after_a_pause.overlaps()[0].begin_s,)


@pytest.mark.slow
def test_an_election_without_pods_can_be_inspected():
    electors = Electors(Cluster(1, server=KVServer))

    assert list(electors.tables.leaders.leader) == ["nobody"]
    assert not electors.timeline().data
    assert electors.annotation is None


def test_the_annotation_is_the_one_that_a_sidecar_has_stored():
    electors = Electors(3, kind="sidecar")
    stored = electors.ask(Get("endpoints", "default", "demo"))["metadata"]["annotations"][ANNOTATION]

    assert electors.annotation == json.loads(stored)
    assert explain(electors.annotation) == explain(electors.lease) == explain(stored)


def test_tab_hides_the_internals():
    electors = Electors(1)

    assert {"obey", "joining", "views", "timeline", "tables"} & set(dir(electors)) == {"timeline", "tables"}
    assert {"alarm_us", "threads", "works"} & set(dir(electors["pod-a"])) == {"works"}


@pytest.mark.parametrize("names", [{"election": "my_app"}, {"election": ""}, {"namespace": "my.team"}], ids=str)
def test_a_name_that_kubernetes_refuses_leaves_no_step(names):
    cluster = Cluster(1, server=KVServer)

    with pytest.raises(ValueError, match=f"{next(iter(names))}="):
        Electors(cluster, **names)
    assert len(cluster.tape) == 1


def test_a_run_that_was_shared_with_such_a_name_still_opens():
    line = (
        "raft-lab:2;1;seed=0;server=KVServer;instruct:electors:elect:%7B%22is%22%3A%22Arguments%22%2C%22by_pl"
        "ace%22%3A%7B%22tuple%22%3A%5B%7B%22map%22%3A%5B%5B%22election%22%2C%22my_app%22%5D%5D%7D%5D%7D%7D;en"
        "d=e510e582bdb5"
    )
    assert Electors.from_share(line).election == "my_app"


def test_servers_without_a_store_are_refused_and_stay_as_they_were():
    cluster = Cluster(3)

    with pytest.raises(ActionRefused, match="KVServer"):
        Electors(cluster)
    assert (len(cluster.tape), cluster.clients) == (1, None)


@pytest.mark.parametrize("start", [lambda **given: Electors(3, **given), scenarios.three_pods])
@pytest.mark.parametrize(
    ("kind", "name", "value"),
    [
        ("client-go", "ttl", 3),
        ("sidecar", "lease_duration", 15),
        ("sidecar", "renew_deadline", 4),
        ("sidecar", "retry_period", 1),
        ("sidecar", "request_timeout", 1),
        ("sidecar", "release_on_cancel", True),
        ("sidecar", "lock", "leases"),
        ("sidecar", "elector", LeaderElector),
        ("sidecar", "client_go", "0.37"),
    ],
)
def test_a_setting_that_these_pods_would_ignore_is_refused(start, kind, name, value):
    with pytest.raises(ValueError, match=name):
        start(kind=kind, **{name: value})


def test_a_single_pod_with_such_a_setting_does_not_start():
    electors = Electors(1)
    electors.start("old", kind="sidecar", ttl=3)
    electors.crash("old")
    steps = len(electors.cluster.tape)

    with pytest.raises(ValueError, match="ttl"):
        Electors(electors.cluster, election="other", ttl=3)
    with pytest.raises(ValueError, match="ttl"):
        electors.start("pod-d", ttl=3)
    with pytest.raises(ValueError, match="retry_period"):
        electors.restart(name="old", retry_period=1)  # it is still a sidecar
    assert len(electors.cluster.tape) == steps

    assert electors.restart("old", ttl=5, lock="endpoints", release_on_cancel=False).settings.ttl == 5
