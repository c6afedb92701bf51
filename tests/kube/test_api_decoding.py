"""Objects are decoded as Go's JSON decoder does: with its types, its zero values and its errors."""

import json
import re

import pytest

from raft_lab.kube import ApiError
from raft_lab.kube.api.fields import SCHEMA, STRUCTS
from raft_lab.kube.api.kinds import KINDS
from raft_lab.kube.api.objects import read_object
from raft_lab.kube.api.times import parse_time, print_micro_time, print_time


def refusal(resource: str, given: object) -> str:
    with pytest.raises(ApiError) as error:
        read_object(KINDS[resource], given)
    assert (error.value.code, error.value.reason) == (400, "BadRequest")
    return error.value.message


def test_the_fields_are_those_of_the_schemas_source():
    """The API reads the compiled schema. This test reads the text from which it was compiled."""
    source = SCHEMA.with_suffix(".proto").read_text(encoding="utf-8")
    source = re.sub(r"bytes(?=>| \w+ =)", "[]byte", source)
    declaration = re.compile(
        r"  (optional |repeated )?(map<string, )?([\w\[\]]+)>? (\w+) = \d+( \[.*\])?;(?:  // (.*))?"
    )
    declared = {}
    for struct, body in re.findall(r"^message (\w+) \{(.*?)^\}", source, re.MULTILINE | re.DOTALL):
        declared[struct] = [
            (
                name,
                "[]" * (label == "repeated ") + "map[string]" * bool(is_map) + go_type,
                label == "optional ",
                bool(required),
                text,
            )
            for label, is_map, go_type, name, required, text in declaration.findall(body)
        ]

    assert {
        struct: [(name, field.type, field.pointer, field.required, field.text) for name, field in fields.items()]
        for struct, fields in STRUCTS.items()
    } == {struct: fields for struct, fields in declared.items() if struct not in ("Time", "MicroTime", "FieldsV1")}


@pytest.mark.parametrize(
    ("resource", "given", "canonical"),
    [
        ("leases", {"spec": None}, {"metadata": {}, "spec": {}}),
        (
            "configmaps",
            {
                "data": {"b": None, "a": "1"},
                "immutable": False,
                "binaryData": {},
                "metadata": {"name": "", "generation": 0},
            },
            {"metadata": {}, "immutable": False, "data": {"a": "1", "b": ""}},
        ),
        (
            "endpoints",
            {"subsets": [{"ports": [{}], "addresses": [{}]}]},
            {"metadata": {}, "subsets": [{"addresses": [{"ip": ""}], "ports": [{"port": 0}]}]},
        ),
        ("configmaps", {"binaryData": {"a": "aGVs\r\nbG8="}}, {"metadata": {}, "binaryData": {"a": "aGVsbG8="}}),
        (
            "leases",
            {"metadata": {"creationTimestamp": "2026-01-01T00:30:00.9+01:00"}, "spec": {"leaseTransitions": 3.0}},
            {"metadata": {"creationTimestamp": "2025-12-31T23:30:00Z"}, "spec": {"leaseTransitions": 3}},
        ),
    ],
)
def test_fields_are_ordered_and_only_required_ones_and_pointers_may_be_empty(resource, given, canonical):
    kind = KINDS[resource]
    wanted = {"kind": kind.name, "apiVersion": kind.api_version, **canonical}

    assert json.dumps(read_object(kind, given).object) == json.dumps(wanted)


def test_unknown_fields_are_reported_with_their_paths():
    given = {"kind": "", "apiVersion": "v1", "x": 1, "metadata": {"selfLink": "/"}, "subsets": [{}, {"kind": 1}]}

    assert read_object(KINDS["endpoints"], given).unknown_fields == ("x", "subsets[1].kind")


@pytest.mark.parametrize(
    ("given", "found", "place", "wanted"),
    [
        ({"metadata": []}, "array", "ConfigMap.metadata", "ObjectMeta"),
        ({"metadata": {"name": {}}}, "object", "ObjectMeta.metadata.name", "string"),
        ({"metadata": {"finalizers": "a"}}, "string", "ObjectMeta.metadata.finalizers", "[]string"),
        ({"metadata": {"finalizers": ["a", 1]}}, "number", "ObjectMeta.metadata.finalizers[1]", "string"),
        ({"metadata": {"generation": True}}, "bool", "ObjectMeta.metadata.generation", "int64"),
        ({"metadata": {"generation": 1.5}}, "number", "ObjectMeta.metadata.generation", "int64"),
        ({"metadata": {"creationTimestamp": 1}}, "number", "ObjectMeta.metadata.creationTimestamp", "string"),
        ({"immutable": "true"}, "string", "ConfigMap.immutable", "bool"),
        ({"data": []}, "array", "ConfigMap.data", "map[string]string"),
        ({"data": {"a": b""}}, "bytes", "ConfigMap.data", "string"),
    ],
)
def test_a_value_of_the_wrong_type_is_refused_with_gos_words(given, found, place, wanted):
    assert refusal("configmaps", given) == (
        'ConfigMap in version "v1" cannot be handled as a ConfigMap: '
        f"json: cannot unmarshal {found} into Go struct field {place} of type {wanted}"
    )


@pytest.mark.parametrize(("part", "field", "bits"), [("spec", "leaseTransitions", 32), ("metadata", "generation", 64)])
def test_a_number_must_fit_its_type(part, field, bits):
    smallest, largest = -(2 ** (bits - 1)), 2 ** (bits - 1) - 1
    for number in (smallest, largest):
        assert read_object(KINDS["leases"], {part: {field: number}}).object[part] == {field: number}
    for number in (smallest - 1, largest + 1, largest + 2):
        assert f"cannot unmarshal number {number} " in refusal("leases", {part: {field: number}})


@pytest.mark.parametrize("given", [{"apiVersion": "v1"}, {"kind": "lease"}])
def test_the_api_version_and_the_kind_must_be_those_of_the_resource(given):
    assert "does not match the expected" in refusal("leases", given)


def test_a_value_that_is_no_object_is_quoted_briefly():
    assert refusal("leases", "x" * 100) == 'a Lease is an object, not "' + "x" * 39
    assert refusal("leases", {1}) == 'a Lease is an object, not "{1}"'


@pytest.mark.parametrize(
    ("text", "us"),
    [
        ("1970-01-01T00:00:00Z", 0),
        ("1970-01-01T00:00:01.5Z", 1_500_000),
        ("1970-01-01T00:00:00.000001999Z", 1),
        ("1970-01-01T00:00:00-01:00", 3_600_000_000),
        ("2001-09-09T01:46:40Z", 10**15),
    ],
)
def test_a_time_is_read_as_microseconds_since_1970(text, us):
    assert parse_time(text) == us


def test_a_time_is_printed_rounded_down():
    assert print_time(10**15 - 1) == "2001-09-09T01:46:39Z"
    assert print_time(10**15) == "2001-09-09T01:46:40Z"
    assert print_micro_time(10**15 - 1) == "2001-09-09T01:46:39.999999Z"


@pytest.mark.parametrize("text", ["2026-01-01", "2026-01-01T00:00:00", "2026-02-30T00:00:00.000000Z"])
@pytest.mark.parametrize(("micro", "fraction"), [(False, ""), (True, ".000000")])
def test_a_malformed_time_is_refused_with_gos_layout(text, micro, fraction):
    with pytest.raises(ApiError, match=re.escape(f'"{text}" as "2006-01-02T15:04:05{fraction}Z07:00"')):
        parse_time(text, micro=micro)
