"""A Lease gives the same record in every form in which kubectl prints it, however that text was saved."""

import gzip
import io
import json
import textwrap

import pytest
import yaml

from raft_lab.kube import explain
from raft_lab.kube.pasted.objects import MAX_TEXT_CHARS, locks_in_text
from raft_lab.kube.records import ANNOTATION, BadRecord, of_spec

SPEC = {
    "acquireTime": "2026-03-01T10:00:00.000000Z",
    "holderIdentity": "billing-7d9_1a2b",
    "leaseDurationSeconds": 15,
    "leaseTransitions": 412,
    "renewTime": "2026-03-01T10:20:31.000000Z",
}
METADATA = {
    "annotations": {"kubectl.kubernetes.io/last-applied-configuration": '{"spec":{"holderIdentity":"other"}}\n'},
    "managedFields": [{"fieldsV1": {"f:spec": {"f:holderIdentity": {}}}, "manager": "billing"}],
    "name": "billing",
    "namespace": "shop",
    "ownerReferences": [{"kind": "Pod", "name": "not-the-lease"}],
    "resourceVersion": "88123",
}
LEASE = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": METADATA, "spec": SPEC}
RECORD_AS_TEXT = json.dumps(SPEC, separators=(",", ":")).replace("leaseTransitions", "leaderTransitions")
ENDPOINTS = {"kind": "Endpoints", "metadata": {**METADATA, "annotations": {ANNOTATION: RECORD_AS_TEXT}}}
DESCRIBED = """\
Name:         billing
Namespace:    shop
Labels:       <none>
Annotations:  <none>
API Version:  coordination.k8s.io/v1
Kind:         Lease
Metadata:
  Creation Timestamp:  2026-02-01T08:00:00Z
  Resource Version:    88123
Spec:
  Acquire Time:            2026-03-01T10:00:00.000000Z
  Holder Identity:         billing-7d9_1a2b
  Lease Duration Seconds:  15
  Lease Transitions:       412
  Renew Time:              2026-03-01T10:20:31.000000Z
Events:
  Type    Reason          Age   From     Message
  ----    ------          ----  ----     -------
  Normal  LeaderElection  20m   billing  billing-7d9_1a2b became leader
"""
FORMS = {
    "JSON": json.dumps(LEASE, indent=4),
    "JSON in one line": json.dumps(LEASE),
    "YAML": yaml.safe_dump(LEASE),
    "YAML with braces": yaml.safe_dump(LEASE, default_flow_style=None),
    "YAML with quoted keys": yaml.safe_dump(LEASE, default_style='"'),
    "YAML with comments": yaml.safe_dump(LEASE)
    .replace("\nspec:\n", "\nspec: &a # its record\n")
    .replace("Z'", "Z' # UTC"),
    "KYAML": "---\n" + json.dumps(LEASE, indent=2).replace('"kind"', "kind").replace('"apiVersion"', "apiVersion"),
    "describe": DESCRIBED,
    "a List in JSON": json.dumps({"kind": "List", "items": [LEASE], "metadata": {}}, indent=4),
    "a List in YAML": yaml.safe_dump({"kind": "List", "items": [{"kind": "Pod"}, LEASE], "metadata": {}}),
    "Endpoints in JSON": json.dumps(ENDPOINTS, indent=4),
    "Endpoints in YAML": yaml.safe_dump(ENDPOINTS),
    "described Endpoints": f"Name: billing\nNamespace: shop\nAnnotations:  {ANNOTATION}:\n{'':16}{RECORD_AS_TEXT}\n",
}
PASTINGS = {
    "as it is": lambda text: text,
    "with a prompt": lambda text: f"$ kubectl get lease billing\n{text}\n$ ",
    "from a chat": lambda text: f"```\n{text}\n```",
    "indented": lambda text: textwrap.indent(text, "    "),
    "from Windows": lambda text: "\ufeff" + text.replace("\n", "\r\n"),
    "as bytes": lambda text: text.encode("utf-8-sig"),
    "as an open file": io.StringIO,
}


@pytest.mark.slow
@pytest.mark.parametrize("pasting", PASTINGS)
@pytest.mark.parametrize("form", FORMS)
def test_every_form_gives_the_same_record(form, pasting):
    assert explain(PASTINGS[pasting](FORMS[form])).record == of_spec(SPEC)


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.tools
def test_every_form_can_be_a_file_and_has_the_name_of_its_object(form, tmp_path):
    (tmp_path / "lease").write_text(FORMS[form], encoding="utf-8-sig")
    (tmp_path / "lease.gz").write_bytes(gzip.compress(FORMS[form].encode()))

    assert explain(str(tmp_path / "lease")) == explain(tmp_path / "lease.gz") == explain(FORMS[form])
    assert [lock.name for lock in locks_in_text(FORMS[form])] == ["shop/billing"]


@pytest.mark.parametrize("part", [SPEC, {"spec": SPEC}, {ANNOTATION: RECORD_AS_TEXT}])
def test_a_part_of_the_yaml_is_enough(part):
    assert explain(yaml.safe_dump(part)).record == of_spec(SPEC)


def test_of_an_annotation_that_describe_has_shortened_only_the_complete_fields_count():
    record = explain(f'Annotations:  {ANNOTATION}:\n{"":16}{{"holderIdentity":"a","leaseDurationSeconds":13...').record
    assert (record.holder_identity, record.lease_duration_seconds) == ("a", 0)


@pytest.mark.parametrize("write", [json.dumps, yaml.safe_dump, lambda listed: yaml.safe_dump_all(listed["items"])])
def test_each_lease_of_a_list_is_explained_and_a_nodes_lease_is_no_election(write):
    of_a_node = {"spec": dict(SPEC), "metadata": {"name": "node-a", "namespace": "kube-node-lease"}}
    rows = explain(write({"items": [LEASE, of_a_node]})).rows

    assert [(value, "not an election" in meaning) for name, value, meaning in rows if name == "name"] == [
        ('"shop/billing"', False),
        ('"kube-node-lease/node-a"', True),
    ]
    assert sum("who leads" in meaning for _, _, meaning in rows) == 1


def test_a_lease_may_be_indented_below_a_heading():
    assert explain("Output:\n\n" + textwrap.indent(FORMS["YAML"], "    ")).record == of_spec(SPEC)


def test_two_commands_in_one_text_give_two_leases():
    assert len(locks_in_text(f"# kubectl get lease billing -o yaml\n{FORMS['YAML']}" * 2)) == 2


def test_a_lease_without_a_record_is_free():
    assert "any pod may take the lease" in str(explain("kind: Lease\nspec: {}"))


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "holds no record"),
        pytest.param(FORMS["JSON"][:-40], "damaged or incomplete", id="cut off"),
        ("NAME      HOLDER   AGE\nbilling   a        3d", "-o yaml"),
        ("items: []\nkind: List", "the List is empty"),
        ("spec:\n  leaseDurationSeconds: soon", "must be a whole number"),
        ("spec:\n  holderIdentity: a\n leaseDurationSeconds: 15", "YAML is damaged.*near 'leaseDurationSeconds"),
        ("spec:\n  holderIdentity: !!python/name:os.getcwd", "could not determine a constructor"),
        ("spec: &loop\n  holderIdentity: *loop", "aliases repeat more than"),
        pytest.param("holderIdentity: " + "[" * 60 + "]" * 60, "more than 50 levels", id="deep record"),
        pytest.param("missing.json", "there is no file", marks=pytest.mark.tools),
        pytest.param("x" * (MAX_TEXT_CHARS + 9), "more than 5,000,000 characters", id="too long"),
        pytest.param("[" * 100_000, "holds no record", id="deep JSON"),
        pytest.param("".join(f"{' ' * depth}a:\n" for depth in range(2000)), "holds no record", id="deep YAML"),
        pytest.param(
            "holderIdentity: &a0 a\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(99)),
            "aliases repeat more than",
            id="aliases",
        ),
    ],
)
def test_other_text_is_refused_with_its_cause(text, why):
    with pytest.raises(BadRecord, match=why):
        explain(text)
