"""Explanations of records: the annotation from the talk, today's Lease, and invalid records."""

import subprocess
import sys

import pytest

from raft_lab.kube.explain import explain
from raft_lab.kube.records import ANNOTATION, BadRecord, LeaderElectionRecord, spec_of

OF_THE_TALK = (
    '{"holderIdentity":"mboye-leader-election-demo-5d4b8c9f7-x2x4z","leaseDurationSeconds":10,'
    '"acquireTime":"2019-02-27T17:02:11Z","renewTime":"2019-02-27T17:31:46Z","leaderTransitions":0}'
)


def words(explanation):
    return {name: (value, text) for name, value, text in explanation.rows}


def test_the_annotation_of_the_talk_field_by_field():
    rows = words(explain(OF_THE_TALK))
    assert list(rows) == ["holderIdentity", "leaseDurationSeconds", "acquireTime", "renewTime", "leaderTransitions"]
    assert rows["holderIdentity"] == (
        '"mboye-leader-election-demo-5d4b8c9f7-x2x4z"',
        "who leads, usually the name of a pod",
    )
    assert "change for 10 s" in rows["leaseDurationSeconds"][1]
    assert "1775.0 s after taking it" in rows["renewTime"][1]
    assert "so its 0 means nothing" in rows["leaderTransitions"][1]


def test_an_endpoints_object_is_explained_by_its_annotation_and_its_version():
    obj = {"kind": "Endpoints", "metadata": {"annotations": {ANNOTATION: OF_THE_TALK}, "resourceVersion": "17"}}
    explanation = explain(obj)
    assert explanation.record == explain(OF_THE_TALK).record
    assert words(explanation)["resourceVersion"][0] == '"17"'


def test_todays_lease_calls_the_count_by_another_name_and_says_when_it_was_given_back():
    spec = spec_of(LeaderElectionRecord("", 1, 0, 0, 3))
    rows = words(explain({"kind": "Lease", "metadata": {}, "spec": spec}))
    assert rows["leaseTransitions"] == ("3", "how many times the lease has moved to another holder")
    assert rows["holderIdentity"][1].startswith("nobody leads")


@pytest.mark.parametrize(
    ("given", "field", "is_doubted"),
    [
        ('{"holderIdentity":"a","leaderTransitions":0}', "leaderTransitions", True),
        ('{"holderIdentity":"a","leaderTransitions":1}', "leaderTransitions", False),
        ({"spec": {"holderIdentity": "a", "leaseTransitions": 0}}, "leaseTransitions", False),
    ],
)
def test_only_a_zero_in_an_annotation_may_come_from_the_sidecar(given, field, is_doubted):
    assert ("means nothing" in words(explain(given))[field][1]) is is_doubted


def test_each_field_that_is_set_gets_a_row():
    time = "2019-02-27T17:02:11.000000Z"
    coordinated = {"holderIdentity": "a", "renewTime": time, "strategy": "Oldest", "preferredHolder": "b"}
    rows = words(explain({"spec": coordinated}))
    assert list(rows) == list(coordinated)
    assert "after taking it" not in rows["renewTime"][1]
    assert list(words(explain({"spec": {"holderIdentity": "a", "acquireTime": time}}))) == [
        "holderIdentity",
        "acquireTime",
    ]
    assert words(explain({"kind": "Lease"}))["holderIdentity"][0] == "null"


def test_a_list_names_its_objects_and_a_heartbeat_is_no_election():
    spec = {"leaseDurationSeconds": 40, "renewTime": "2019-02-27T17:02:11.000000Z"}
    election = {"metadata": {"name": "app"}, "spec": {"holderIdentity": "a"}}
    node = {"metadata": {"namespace": "kube-node-lease", "name": "n1"}, "spec": {"holderIdentity": "n1", **spec}}

    assert list(words(explain(election))) == ["holderIdentity"]
    assert list(words(explain(node))) == ["name", "holderIdentity", "renewTime"]
    both = explain([election, node])
    assert both.record.holder_identity == "a"
    assert [(value, "not an election" in text) for name, value, text in both.rows if name == "name"] == [
        ('"app"', False),
        ('"kube-node-lease/n1"', True),
    ]


def test_it_is_read_as_text_and_as_a_table():
    assert str(explain({"spec": {"holderIdentity": "pod-a", "leaseTransitions": 2}})).splitlines() == [
        'holderIdentity    "pod-a"  who leads, usually the name of a pod',
        "leaseTransitions  2        how many times the lease has moved to another holder",
    ]
    assert explain('{"holderIdentity":"<b>"}')._repr_html_().count("&lt;b&gt;") == 1


@pytest.mark.parametrize(
    ("given", "why"),
    [
        ("leader", "holds no record"),
        ({"metadata": {"annotations": {ANNOTATION: "leader"}}}, "not JSON"),
        ("[1]", "holds no record"),
        ({"metadata": {}}, "nobody has led yet"),
        ({}, "nobody has led yet"),
        (7, "takes an annotation or a Kubernetes object"),
        ({"spec": {"leaseDurationSeconds": "15"}}, "must be a whole number"),
    ],
)
def test_what_is_no_record_is_refused_in_a_sentence(given, why):
    with pytest.raises(BadRecord, match=why):
        explain(given)


@pytest.mark.slow
@pytest.mark.parametrize("first", ["raft_lab.kube", "raft_lab.kube.explain", "raft_lab.view.elections.frames"])
def test_the_function_and_its_module_have_one_name_whichever_is_imported_first(first):
    code = f"""
import {first}
from raft_lab.kube import explain
from raft_lab.kube.explain import explain as the_same
from raft_lab.kube import explain as again
assert explain is the_same is again and callable(explain)
"""
    subprocess.run([sys.executable, "-c", code], check=True)
