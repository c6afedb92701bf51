"""Saved runs with leases, watches, locks and pods keep their meaning, and go on. `make_clients.py` tells their stories.

If clients get another design, change how `facts.py` finds a fact. The recorded facts must stay true.
"""

from pathlib import Path

import pytest

from compatibility.facts import client_facts, pod_facts, store_facts
from compatibility.releases import release, releases_with
from raft_lab import Cluster
from raft_lab.kube import Electors
from raft_lab.kv import KV, Clients

SAVED = release("1a327280") / "saved"


def each_run_in(kind: str) -> pytest.MarkDecorator:
    """Repeat a test for each file and each line, unless an earlier release has saved the same bytes and facts."""
    cases = {}
    for name in releases_with(f"saved/{kind}/*"):
        for run in sorted(release(name).glob(f"saved/{kind}/*")):
            for form, file, marks in (("file", "run.json", ()), ("line", "line.txt", pytest.mark.slow)):
                case = pytest.param(run, form, id=f"{form}-{name}-{run.name}", marks=marks)
                cases.setdefault(((run / file).read_bytes(), *recorded(run)), case)
    assert cases
    return pytest.mark.parametrize(("run", "opened"), cases.values(), indirect=["opened"])


def recorded(run: Path) -> list[str]:
    return (run / "facts.txt").read_text(encoding="utf-8").splitlines()


@pytest.fixture(params=["file", pytest.param("line", marks=pytest.mark.slow)])
def opened(request):
    """Return a function that opens a run, from its file or from its share line."""

    def open_run(run, kind=Cluster):
        if request.param == "file":
            return kind.load(run / "run.json")
        return kind.from_share((run / "line.txt").read_text(encoding="utf-8"))

    return open_run


@each_run_in("stores")
def test_keys_and_leases_come_and_go_at_the_same_times(run, opened):
    cluster = opened(run)
    assert list(store_facts(cluster)) == recorded(run)
    assert not cluster.differs


@each_run_in("clients")
def test_clients_get_the_same_responses_and_events(run, opened):
    cluster = opened(run)
    assert list(client_facts(cluster)) == recorded(run)
    assert not cluster.differs


@pytest.mark.slow
@each_run_in("electors")
def test_the_same_pods_lead_and_write(run, opened):
    pods = opened(run, Electors)
    assert list(pod_facts(pods)) == recorded(run)
    assert not pods.cluster.differs


@pytest.mark.slow
def test_saved_pods_come_back_from_a_look_at_the_past(opened):
    run = SAVED / "electors" / "troubled"
    pods = opened(run, Electors)
    pods.back(5)
    assert list(pod_facts(pods)) != recorded(run)
    pods.to_present()
    assert list(pod_facts(pods)) == recorded(run)


@pytest.mark.parametrize("kind", ["stores", "clients"])
def test_a_lease_has_only_its_remaining_time(kind, opened):
    """It had three of its five seconds left."""
    store = KV(opened(SAVED / kind / "leases"))
    store.wait(2)
    assert store.get("renewed").count == 1
    store.wait(2)
    assert (store.get("renewed").count, store.get("plain").count) == (0, 1)


def test_watches_report_a_new_change_once_unless_they_filter_it_or_have_ended(opened):
    cluster = opened(SAVED / "clients" / "watches")
    store = KV(cluster)
    revision = store.put("pods/a", "back").revision
    store.wait(1)
    reported = [[event.kv.mod_revision for event in watch.events] for watch in Clients(cluster).watches]
    assert [revisions.count(revision) for revisions in reported] == [1, 0, 1, 0]


def test_the_next_holder_of_a_lock_gets_a_higher_token(opened):
    store = KV(opened(SAVED / "stores" / "locks"))
    with store.lock("door") as turn:
        assert turn.revision > int(store.get("token").kvs[0].value)


def test_a_new_candidate_follows_the_saved_leader_whose_lease_nobody_renews(opened):
    election = KV(opened(SAVED / "stores" / "elections")).election("scheduler")
    assert election.leader().value == b"cleo"
    election.campaign("dan")
    assert election.leader().value == b"dan"


@pytest.mark.slow
def test_a_new_pod_takes_over_with_the_saved_settings(opened):
    """The leader releases its lease when it stops, so its successor need not wait for four seconds."""
    pods = opened(SAVED / "electors" / "troubled", Electors)
    pods.start("d")
    pods.stop("a")
    pods.run(3.5)
    assert (pods.workers, pods.guarded.writes[-1].token) == (("d",), 3)


@pytest.mark.slow
def test_a_file_keeps_the_branch_in_which_the_first_leader_crashed():
    pods = Electors.load(SAVED / "electors" / "troubled" / "run.json")
    states = []
    for branch in pods.branches:
        pods.goto(branch)
        states.append(pods["a"].state)
    assert sorted(states) == ["crashed", "running"]
