"""Slips of new users: raft_lab does what they clearly meant, or says what is wrong. It is never silent."""

import numpy as np
import pytest

from raft_lab import (
    ActionRefused,
    Cluster,
    RaftLabError,
    RequestVote,
    Server,
    Timing,
    TraceError,
    UnknownName,
    with_rules,
    without,
)


@pytest.fixture
def cluster():
    cluster = Cluster(3, seed=1)
    cluster.run_until(leader="S1")
    return cluster


# What was clearly meant


@pytest.mark.parametrize("servers", ["3", " 3 ", "S1,S2,S3", "S1, S2, S3", np.int64(3), {"S3", "S1", "S2"}])
def test_three_servers_can_be_asked_for_in_many_ways(servers):
    assert Cluster(servers).servers == ("S1", "S2", "S3")


def test_numbers_from_a_table_are_numbers():
    cluster = Cluster(3, seed=np.int64(1))
    cluster.step(np.int64(2))
    cluster.run(np.int64(50))
    assert cluster.goto(np.int64(1)).id == 1
    assert cluster.origin == "cluster = Cluster(3, seed=1)"


@pytest.mark.parametrize("groups", [([["S1"], ["S2", "S3"]],), (["S1", ("S2", "S3")],), ("S1", "S2, S3")], ids=repr)
def test_the_groups_of_a_partition_may_come_as_one_list_or_as_texts(cluster, groups):
    assert cluster.partition(*groups).action.groups == ({"S1"}, {"S2", "S3"})


def test_a_name_with_a_comma_stays_one_name():
    assert Cluster(["a,b", "a", "b"]).partition("a,b").action.groups == ({"a,b"}, {"a", "b"})


def test_a_condition_needs_no_argument(cluster):
    proposal = cluster.propose("set x 1")
    cluster.run_until(lambda: proposal.status == "committed")
    assert cluster["S1"].machine.data == {"x": "1"}


def test_a_kind_of_message_may_be_its_class():
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2", RequestVote)
    assert cluster["S2"].voted_for == "S1"


def test_a_limit_that_is_just_enough_is_enough():
    cluster = Cluster(2)
    cluster.timeout("S1")
    cluster.deliver_all(4)
    assert cluster.messages == []


def test_a_cluster_contains_the_names_of_its_servers(cluster):
    assert list(cluster) == ["S1", "S2", "S3"]
    assert "S4" not in cluster


def test_a_tilde_is_the_home_folder(cluster, tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("USERPROFILE", str(tmp_path))
    cluster.save("~/run.json")
    assert (tmp_path / "run.json").is_file()
    assert Cluster.load("~/run.json").world == cluster.world


# What can only be a mistake

REFUSED = {
    "a forgotten lambda": (lambda c: c.run_until(c.leader), ValueError, r"run_until\(lambda cluster: "),
    "two arguments": (lambda c: c.run_until(lambda a, b: True), ValueError, "with one argument, the cluster"),
    "a forgotten all": (lambda c: c.run_until(lambda c: [False, False]), RaftLabError, r"Put all\(…\) or any"),
    "a generator": (lambda c: c.run_until(lambda c: (False for _ in c)), RaftLabError, "returned an iterator"),
    "a forgotten call": (lambda c: c.run_until(lambda c: c.enabled), RaftLabError, "forget to call it"),
    "an index": (lambda c: c.run_until(committed=2), ValueError, "committed is the command itself"),
    "a state for a name": (lambda c: c.crash(c["S2"]), UnknownName, "give the server's name, 'S2'"),
    "lists too deep": (lambda c: c.partition([[["S1"]]]), UnknownName, r"there is no server \['S1'\]"),
    "resume for wake": (lambda c: c.resume("S1"), TypeError, r"use cluster\.wake"),
    "a server for a limit": (lambda c: c.deliver_all("S1"), ActionRefused, r"use cluster\.deliver\("),
    "an unknown kind": (lambda c: c.deliver("S1", "S2", "vote"), ActionRefused, "the kinds are .*RequestVote"),
    "another recipient": (lambda c: c.deliver(c.messages[0], "S9"), ActionRefused, "cannot be sent to 'S9'"),
    "no listener": (lambda c: c.on_change(None), TypeError, "on_change takes a function"),
    "no class": (lambda c: without("durable vote"), RaftLabError, "rules are switched on a class"),
    "a cluster for a class": (lambda c: with_rules(c, "pre-vote"), RaftLabError, r"use cluster\.switch"),
    "rules in a list": (lambda c: without(Server, ["durable vote"]), RaftLabError, "give each rule by its name"),
    "no file": (lambda c: c.save(None), TraceError, "give the name of a file"),
    "a line for a file": (lambda c: Cluster.load(c.share()), TraceError, r"Cluster\.from_share"),
    "a file for a line": (lambda c: Cluster.from_share("run.json"), TraceError, r"Cluster\.load"),
    "a puzzle's answer": (lambda c: Cluster.from_share(c.share_way()), TraceError, "the answer to a puzzle"),
}


@pytest.mark.parametrize(("slip", "kind", "why"), REFUSED.values(), ids=REFUSED)
def test_a_mistake_is_explained_and_changes_nothing(cluster, slip, kind, why):
    before = cluster.now
    with pytest.raises(kind, match=why):
        slip(cluster)
    assert cluster.now is before


def test_a_file_is_given_by_its_name(cluster, tmp_path):
    path = tmp_path / "run.json"
    cluster.save(path)
    with path.open(encoding="utf-8") as file:
        for use in (cluster.save, Cluster.load):
            with pytest.raises(TraceError, match=r"run\.json', instead of an open file"):
                use(file)
        with pytest.raises(TraceError, match="instead of its content"):
            Cluster.load(file.read())


# What a correct program might do, too

WARNED = {
    "a word for a number": (lambda c: Cluster("three"), "only one server, which is called 'three'"),
    "ms for µs": (lambda c: Cluster(3, timing=Timing(heartbeat_us=50)), "write heartbeat_ms=50"),
    "a command without effect": (lambda c: c.propose("set x=1"), "does nothing to their data"),
}


@pytest.mark.parametrize(("slip", "why"), WARNED.values(), ids=WARNED)
def test_a_likely_mistake_gets_a_warning_at_the_users_line(cluster, slip, why):
    with pytest.warns(UserWarning, match=why) as caught:
        slip(cluster)
    assert [warning.filename for warning in caught] == [__file__]


def test_a_call_that_would_leave_the_cluster_unchanged_is_refused(cluster, tmp_path):
    cluster.save(tmp_path / "run.json")
    with pytest.raises(TypeError, match=r"new = Cluster\.load"):
        Cluster(5).load(tmp_path / "run.json")
    with pytest.raises(TypeError, match=r"new = Cluster\.from_share"):
        Cluster(5).from_share(cluster.share())
    with pytest.raises(AttributeError, match="timing=Timing"):
        cluster.timing = Timing(loss=0.5)


def test_save_does_not_write_a_web_page(cluster, tmp_path):
    with pytest.raises(TraceError, match="save_html"):
        cluster.save(tmp_path / "run.html")


def test_crashing_a_leader_that_does_not_exist_is_named_after_the_cause_and_is_still_an_unknown_name():
    cluster = Cluster(3)
    with pytest.raises(UnknownName) as error:
        cluster.crash(cluster.leader)
    assert error.typename == "NoLeader"
