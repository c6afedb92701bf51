"""Deleting old steps deletes no evidence: violations stay, and a history without its beginning gets no verdict."""

import copy
import gc
import json
import pickle
import time

import pytest

from raft_lab import ActionRefused, Cluster, History, TraceError, check_linearizable, without
from raft_lab.kube import scenarios
from raft_lab.kv import KV, KVServer
from raft_lab.sim import Step
from raft_lab.sim.saved.trace import _checksum
from raft_lab.view.lab.client_requests.client_record import record_of


def elect_two_leaders(cluster):
    cluster.deliver_all()
    first, second = [name for name in cluster.servers if name != cluster.leader][:2]
    cluster.timeout(first)
    cluster.timeout(second)
    cluster.deliver_all()


def recovered():
    """Return a cluster that had two leaders in one term, hundreds of steps ago."""
    cluster = Cluster(3, without=["one vote per term"])
    elect_two_leaders(cluster)
    cluster.timeout("S3")
    cluster.step(300)
    assert "Election Safety" in first_of_each(cluster)
    assert cluster.violations[-1][0].id < 256
    return cluster


def first_of_each(cluster):
    first = {}
    for step, violation in cluster.violations:
        first.setdefault(violation.invariant, (step.time_ms, violation))
    return first


def loaded(cluster, folder):
    cluster.save(folder / "run.json")
    return Cluster.load(folder / "run.json")


def test_the_first_violation_of_each_invariant_stays_with_its_step():
    cluster = recovered()
    expected, first = first_of_each(cluster), cluster.violations[0]
    sentence = str(first[0])
    for _ in range(3):
        assert cluster.let_go(10)
        assert first_of_each(cluster) == expected
        assert len(cluster.violations) == len(expected)
        assert cluster.violations[0] == first
        assert str(cluster.violations[0][0]) == sentence
        cluster.step(256)


def test_tables_and_labs_show_the_violations_of_deleted_steps():
    cluster = recovered()
    expected = first_of_each(cluster)
    cluster.let_go(10)
    assert list(cluster.tables.violations.invariant) == list(expected)
    assert list(cluster.tables.violations.time_ms) == [time_ms for time_ms, _ in expected.values()]
    assert record_of(cluster.now).broken.keys() == expected.keys()
    assert "Election Safety" in cluster._repr_mimebundle_()["text/plain"]


@pytest.mark.parametrize("again", ["copy", "deepcopy", "pickle", "file"])
def test_a_copy_keeps_them_on_every_branch_and_after_letting_go_again(again, tmp_path):
    make = {
        "copy": copy.copy,
        "deepcopy": copy.deepcopy,
        "pickle": lambda cluster: pickle.loads(pickle.dumps(cluster)),
        "file": lambda cluster: loaded(cluster, tmp_path),
    }[again]
    cluster = recovered()
    expected = first_of_each(cluster)
    for _ in range(2):
        assert cluster.let_go(10)
        cluster = make(cluster)
        assert not cluster.differs
        assert first_of_each(cluster) == expected
        assert "Election Safety" in repr(cluster.violations)
        assert check_linearizable(cluster).linearizable is None
        cluster.goto(cluster.tape.first)
        assert first_of_each(cluster) == expected
        cluster.propose("set x 1")
        cluster.step(600)
        assert first_of_each(cluster) == expected


def test_a_file_keeps_the_violations_of_its_first_step(tmp_path):
    cluster = recovered()
    expected = first_of_each(cluster)
    assert cluster.tape.let_go(cluster.violations[0][0], cluster.now)
    assert first_of_each(loaded(cluster, tmp_path)) == expected


def test_a_violation_on_an_abandoned_branch_is_not_blamed_on_the_run():
    cluster = Cluster(3, without=["one vote per term"])
    elect_two_leaders(cluster)
    assert cluster.violations
    cluster.goto(0)
    cluster.step(300)
    assert cluster.let_go(10)
    assert cluster.violations == []


def test_kept_violations_do_not_keep_the_deleted_steps_in_memory():
    def steps_in_memory():
        gc.collect()
        return sum(type(one) is Step for one in gc.get_objects())

    before = steps_in_memory()
    cluster = Cluster(3, without=["one vote per term"])
    cluster.step(200)
    elect_two_leaders(cluster)
    cluster.timeout("S3")
    cluster.step(100)
    assert cluster.let_go(10)
    assert steps_in_memory() - before <= len(cluster.tape.steps) + 2 * len(cluster.violations)


@pytest.mark.parametrize("site", [None, "https://ada.github.io/course"])
def test_a_run_without_its_beginning_is_not_shared(site, tmp_path):
    cluster = recovered()
    cluster.let_go(10)
    for run in (cluster, loaded(cluster, tmp_path)):
        with pytest.raises(TraceError, match=r"beginning.* was deleted"):
            run.share(site=site)


@pytest.mark.tools
def test_a_stale_read_does_not_become_linearizable(tmp_path, capsys):
    from raft_lab.cli.dispatch import main

    cluster = Cluster(3)
    cluster.elect("S1")
    cluster.run(100)
    cluster.partition({"S1"})
    cluster.run(1000)
    cluster.run_until(cluster.propose("set x 1"))
    cluster.read("S1", how="local")
    cluster.run(10)
    assert check_linearizable(cluster).linearizable is False
    cluster.heal()
    cluster.run(seconds=8)
    assert cluster.let_go(10)
    cluster.run_until(cluster.propose("set x 2"))

    cluster.operations.save(tmp_path / "history.json")
    for subject in (cluster, cluster.operations, History.load(tmp_path / "history.json"), loaded(cluster, tmp_path)):
        verdict = check_linearizable(subject)
        assert verdict.linearizable is None
        with pytest.raises(TypeError, match=r"beginning.*deleted.*verdict\.linearizable"):
            bool(verdict)
    assert "No verdict" in verdict._repr_mimebundle_()["text/html"]
    assert main(["check-history", str(tmp_path / "history.json")]) == 2
    assert "beginning" in capsys.readouterr().err


def test_an_older_file_without_its_beginning_gets_no_verdict(tmp_path):
    cluster = recovered()
    cluster.let_go(10)
    cluster.save(tmp_path / "run.json")
    content = json.loads((tmp_path / "run.json").read_text(encoding="utf-8"))
    del content["deleted"], content["checksum"]
    (tmp_path / "run.json").write_text(json.dumps({**content, "checksum": _checksum(content)}), encoding="utf-8")
    assert check_linearizable(Cluster.load(tmp_path / "run.json")).linearizable is None


def test_a_store_without_its_beginning_gives_no_history_after_loading_either(tmp_path):
    cluster = Cluster(3, server=KVServer)
    KV(cluster).put("x", "1")
    cluster.step(300)
    assert cluster.let_go(10)
    for run in (cluster, loaded(cluster, tmp_path)):
        with pytest.raises(ActionRefused, match="beginning of this run was deleted"):
            KV(run).history()


@pytest.mark.slow
def test_pods_remember_that_two_of_them_worked_at_once():
    electors = scenarios.three_pods()
    electors.pause("pod-a", 25)
    electors.run(45)
    overlaps = electors.overlaps()
    assert overlaps
    assert electors.cluster.let_go(10)
    electors.run(1)
    assert electors.overlaps() == overlaps
    electors.back(0.5)
    assert electors.overlaps() == overlaps


@pytest.mark.slow
@pytest.mark.tools
def test_a_served_cluster_checks_every_step_and_keeps_what_it_found():
    from raft_lab.tools import serve

    cluster = Cluster(3, server=without(KVServer, "one vote per term"))
    with serve.Live(cluster, speed=1000, keep=10) as live:
        with cluster.lock:
            assert not cluster.violations
            elect_two_leaders(cluster)
            expected, last = first_of_each(cluster), cluster.now.id
        assert "Election Safety" in expected
        while cluster.tape.first < last + 1000:
            assert live.trouble is None
            time.sleep(0.01)
        assert expected.items() <= first_of_each(cluster).items()
    assert expected.items() <= first_of_each(cluster).items()
