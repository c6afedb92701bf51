"""The steps from pasted text to records: files, documents, YAML's limits, `kubectl describe`, and the objects."""

import io
import json
import re
from pathlib import Path

import pytest

from raft_lab.kube.pasted.described import described_in
from raft_lab.kube.pasted.documents import parts_of
from raft_lab.kube.pasted.objects import MAX_TEXT_CHARS, PastedLock, locks_in, locks_in_text, parts_in
from raft_lab.kube.pasted.safe_yaml import load_yaml
from raft_lab.kube.pasted.texts import is_text, lines_in, names_a_file
from raft_lab.kube.records import ANNOTATION, BadRecord, LeaderElectionRecord

# Texts and files


def test_strings_bytes_paths_and_open_files_can_contain_text():
    assert all(map(is_text, ["", b"", Path("x"), io.StringIO()]))
    assert not any(map(is_text, [{}, 5, None]))


def test_a_string_names_a_file_if_it_exists_or_looks_like_a_file_name(tmp_path):
    assert all(map(names_a_file, [Path("missing"), str(tmp_path), "-", "missing.YML"]))
    assert not any(map(names_a_file, ["missing", "see lease.json", "x" * 5000, b"lease.json", io.StringIO()]))


@pytest.mark.parametrize(
    "given", ["\ufeffa\r\n\ufffd", b"a\n\xff", io.StringIO("a\n\ufffd"), io.BytesIO("a\n\ufffd".encode("utf-8-sig"))]
)
def test_lines_are_decoded_without_a_byte_order_mark_and_invalid_bytes_are_replaced(given):
    assert lines_in(given) == ["a", "\ufffd"]


# Documents

TEXTS = {
    # the text | its documents, its other lines
    "JSON between other lines": (
        '$ get\n{"a":\n 1}\n$ get\n  [{"b": 2}]\n$',
        [{"a": 1}, [{"b": 2}]],
        ["$ get"] * 2 + ["$"],
    ),
    "JSON in consecutive lines": ('{"a": 1}\n{"b": 2}\n{}', [{"a": 1}, {"b": 2}, {}], []),
    "JSON after an empty line": ('\n{"a": 1}', [{"a": 1}], [""]),
    "YAML that begins like JSON": ('{"spec": a}', [{"spec": "a"}], []),
    "YAML in braces": ("{\n  spec: a\n}\n$", [{"spec": "a"}], ["$"]),
    "YAML between other lines": ("$ get\nspec: a\nb: 1\n$", [{"spec": "a", "b": 1}], ["$ get", "$"]),
    "blank lines and comments": ("spec: a\n\n# note\nb: 1", [{"spec": "a", "b": 1}], []),
    "a repeated key": ("spec: a\nb: 1\nspec: c", [{"spec": "a", "b": 1}, {"spec": "c"}], []),
    "a repeated key further in": ("spec:\n spec: a", [{"spec": {"spec": "a"}}], []),
    "less indentation": (" spec: a\nitems: b", [{"spec": "a"}, {"items": "b"}], []),
    "a list at the margin": ("items:\n- a\nb: [\n 1\n]", [{"items": ["a"], "b": [1]}], []),
    "a list of objects": ("- spec: a\n- spec: b", [[{"spec": "a"}, {"spec": "b"}]], []),
    "tabs and no-break spaces": ("spec:\n\ta:\xa01", [{"spec": {"a": 1}}], []),
    "YAML about something else": ("color: blue\n$", [], ["$"]),
}


@pytest.mark.parametrize("case", TEXTS)
def test_a_text_is_split_into_documents_and_other_lines(case):
    text, documents, other_lines = TEXTS[case]
    assert parts_of(text) == (documents, other_lines, [])


@pytest.mark.parametrize(("text", "language"), [('{"spec": [', "JSON"), ("spec: [\n  a", "YAML")])
def test_a_damaged_document_is_reported_and_its_lines_are_kept(text, language):
    documents, other_lines, (damaged,) = parts_of(text)

    assert (documents, other_lines, damaged.text) == ([], text.splitlines(), text)
    assert damaged.problem.startswith(f"the {language} is damaged")


@pytest.mark.parametrize(("count", "documents"), [(99, [{"a": 1}]), (100, [])])
def test_after_100_damaged_documents_the_rest_is_only_lines(count, documents):
    parts = parts_of("spec: ]\n" * count + '{"a": 1}')

    assert (parts.documents, len(parts.damaged), len(parts.other_lines)) == (
        documents,
        count,
        count + 1 - len(documents),
    )


# YAML


def test_a_date_stays_text():
    assert load_yaml("a: 2026-03-01T10:00:00Z") == {"a": "2026-03-01T10:00:00Z"}


def test_yaml_may_be_nested_50_levels_deep():
    assert load_yaml("[" * 50 + "]" * 49 + ", []" * 60 + "]")
    with pytest.raises(ValueError, match="more than 50 levels"):
        load_yaml("[" * 51 + "]" * 51)


@pytest.mark.parametrize(
    ("anchors", "most_aliases"),
    [
        (f"&a {'x' * 9_999}", 100),
        (f"x, &a [{'x' * 4_998}, [{'x' * 4_998}]]", 100),
        (f"&b {'x' * 9_899}, &a [*b]", 100),  # 9,900 + 100 * 9,901
    ],
    ids=["a text", "a list", "a list with an alias"],
)
def test_aliases_may_repeat_a_million_characters_and_each_value_counts_as_one_more(anchors, most_aliases):
    text = f"&empty '', {anchors}" + ", *a" * most_aliases

    assert load_yaml(f"[{text}]")
    for more in (", *empty", ", *a"):
        with pytest.raises(ValueError, match="aliases repeat more than 1,000,000"):
            load_yaml(f"[{text}{more}]")


@pytest.mark.parametrize(
    ("text", "ending"),
    [
        ("a: 1\n  b: 2\nc: 3", ", near 'b: 2'"),
        ("a: ]" + "x" * 100, ", near 'a: ]" + "x" * 56 + "'"),
        ("a: *missing", ", near 'a: *missing'"),
        ("a: !!bool maybe", "'maybe'"),
    ],
)
def test_a_yaml_error_quotes_the_beginning_of_its_line(text, ending):
    with pytest.raises(ValueError, match=f"{re.escape(ending)}$"):
        load_yaml(text)


@pytest.mark.parametrize("text", ["a: [\n", "a: \0"])
def test_a_yaml_error_without_a_line_to_quote_is_one_line(text):
    with pytest.raises(ValueError, match=r"\w") as error:
        load_yaml(text)
    assert "near" not in str(error.value)
    assert "\n" not in str(error.value)


# kubectl describe

NO_METADATA = {"name": None, "namespace": None, "resourceVersion": None}


def test_every_field_of_each_described_lease_is_read():
    text = """\
Name:\ta
Namespace:\xa0shop
Kind:  Lease
Metadata:
  Owner References:
    Kind:  Pod
    Name:  owner
  Resource Version:  7
Spec:
  Acquire Time:            then
  Holder Identity:         42
  Lease Duration Seconds:  15
  Lease Transitions:       -1
  Preferred Holder:        b
  Renew Time:              now
  Strategy:                Oldest
Name:       b
Namespace:  shop
Kind:       Lease
"""
    spec = {"acquireTime": "then", "holderIdentity": "42", "leaseDurationSeconds": 15, "leaseTransitions": -1}
    spec |= {"preferredHolder": "b", "renewTime": "now", "strategy": "Oldest"}

    assert described_in(text) == [
        {"kind": "Lease", "metadata": {"name": "a", "namespace": "shop", "resourceVersion": "7"}, "spec": spec},
        {"kind": "Lease", "metadata": {"name": "b", "namespace": "shop", "resourceVersion": None}, "spec": {}},
    ]


@pytest.mark.parametrize(
    ("text", "spec"),
    [
        ("Holder Identity: a \nRenew Time: <nil>", {"holderIdentity": "a"}),
        ("Lease Duration Seconds: soon", {"leaseDurationSeconds": "soon"}),
        ("Kind: Endpoints", None),
        ("Kind: Pod", None),
        ("Annotations: <none>", None),
        (f"{ANNOTATION}: {{}}", None),
    ],
)
def test_a_part_of_a_description_is_enough_if_it_shows_a_lease(text, spec):
    assert described_in(text) == ([{"kind": "Lease", "metadata": NO_METADATA, "spec": spec}] if spec else [])


def test_a_described_annotation_is_read_without_its_key():
    assert described_in(f"Annotations: {ANNOTATION}={{}} ") == [
        {"metadata": NO_METADATA | {"annotations": {ANNOTATION: "{}"}}}
    ]


# Objects

SPEC = {"holderIdentity": "a"}
FIELDS = {"holderIdentity": "a", "leaderTransitions": 2}
META = {"name": "app", "namespace": "shop", "resourceVersion": 7}
OF_SPEC, OF_FIELDS = LeaderElectionRecord("a"), LeaderElectionRecord("a", leader_transitions=2)
OBJECTS = {
    "a Lease": ({"metadata": META, "spec": SPEC}, PastedLock("shop/app", OF_SPEC, SPEC, False, "7", "")),
    "no namespace": ({"metadata": {"name": "app"}, "spec": SPEC}, PastedLock("app", OF_SPEC, SPEC)),
    "no name": ({"metadata": {"namespace": "shop"}, "spec": SPEC}, PastedLock("", OF_SPEC, SPEC)),
    "metadata of the wrong type": ({"metadata": "app", "spec": SPEC}, PastedLock("", OF_SPEC, SPEC)),
    "only a spec's fields": (SPEC, PastedLock("", OF_SPEC, SPEC)),
    "an annotation": (
        {"metadata": {**META, "annotations": {ANNOTATION: json.dumps(FIELDS)}}},
        PastedLock("shop/app", OF_FIELDS, FIELDS, True, "7"),
    ),
    "an annotation without quotes": ({"annotations": {ANNOTATION: FIELDS}}, PastedLock("", OF_FIELDS, FIELDS, True)),
    "an annotation with values that JSON lacks": (
        {ANNOTATION: {**FIELDS, (1,): 1, "x": {1}}},
        PastedLock("", OF_FIELDS, {**FIELDS, "x": "{1}"}, True),
    ),
    "an annotation with spaces, which is complete": (
        {ANNOTATION: json.dumps(FIELDS, indent=1)},
        PastedLock("", OF_FIELDS, FIELDS, True),
    ),
    "only an annotation's fields": (FIELDS, PastedLock("", OF_FIELDS, FIELDS, True)),
}


@pytest.mark.parametrize("case", OBJECTS)
def test_a_lock_has_as_much_as_its_object_shows(case):
    obj, lock = OBJECTS[case]
    assert locks_in([obj]) == [lock]


@pytest.mark.parametrize(
    ("metadata", "heartbeat_of"),
    [
        ({"namespace": "kube-node-lease"}, "a node"),
        ({"namespace": "kube-system", "name": "apiserver-" + "a2" * 13}, "an API server"),
        ({"namespace": "default", "name": "apiserver-lock"}, ""),
    ],
)
def test_the_leases_of_nodes_and_api_servers_are_heartbeats(metadata, heartbeat_of):
    assert locks_in([{"metadata": metadata, "spec": SPEC}])[0].heartbeat_of == heartbeat_of


@pytest.mark.parametrize(
    ("metadata", "more", "heartbeat_of"),
    [
        ({"labels": {"apiserver.kubernetes.io/identity": "extension"}}, {}, "an API server"),
        ({}, {"holderIdentity": f"apiserver-{'a2' * 13}_7"}, "an API server"),
        ({"ownerReferences": [{"kind": "Node"}]}, {}, "a node"),
        ({"name": "managed-cluster-lease", "resourceVersion": "7"}, {}, "its holder"),
        ({"resourceVersion": "7"}, {"leaseTransitions": 0}, ""),
        ({"resourceVersion": "7"}, {"acquireTime": "2026-04-12T07:00:00.000000Z"}, ""),
        ({"name": "only-a-part"}, {}, ""),
    ],
)
def test_a_lease_that_is_renewed_but_was_never_acquired_is_a_heartbeat(metadata, more, heartbeat_of):
    spec = {"holderIdentity": "a", "leaseDurationSeconds": 40, "renewTime": "2026-04-12T07:00:18.000000Z", **more}
    assert locks_in([{"metadata": metadata, "spec": spec}])[0].heartbeat_of == heartbeat_of


@pytest.mark.parametrize(
    ("document", "why"),
    [
        ({"items": None}, "the List is empty"),
        ({"items": "abc"}, "the List is empty"),
        ([5], "5 is not a Kubernetes object"),
        ({"kind": "Endpoints"}, "this is no Lease"),
        ({"kind": "Pod"}, "this is no Lease"),
    ],
)
def test_documents_without_a_record_are_refused(document, why):
    with pytest.raises(BadRecord, match=why):
        locks_in([document])


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ('[{"spec": {"holderIdentity": "a"}}, {"other": 1}]', 1),
        ('["spec"]', 0),
        ('[{"other": 1}]', 0),
        ('[{"other": 1}, [{"spec": {}}]]', 0),
        ('{"other": 1}', 0),
        ('{"first": [{"kind": "Lease"}]}', 0),
        ('{"first": ["kind"]}', 0),
        ('{"first": {"holderIdentity": "a"}}', 0),
        ('{"first": {"kind": "Lease", "spec": {}}, "second": 1}', 0),
        ("{}", 0),
        ("spec: [", 0),
        ("NAME  HOLDER  AGE\n$ get\nholderIdentity: a", 1),
    ],
)
def test_text_about_other_things_is_skipped(text, count):
    assert len(locks_in_text(text)) == count


def test_kubectls_table_is_recognized_among_other_lines():
    with pytest.raises(BadRecord, match="table shows neither"):
        locks_in_text("$ get\nNAME  HOLDER  AGE")


def test_a_text_may_have_five_million_characters(monkeypatch):
    assert MAX_TEXT_CHARS == 5_000_000
    monkeypatch.setattr("raft_lab.kube.pasted.objects.MAX_TEXT_CHARS", 5)  # reading the real maximum takes long

    assert parts_in("x" * 5).other_lines == ["x" * 5]
    with pytest.raises(BadRecord, match="more than 5 characters"):
        parts_in("x" * 6)
