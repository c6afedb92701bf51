"""Which objects are valid. The limits are those of Kubernetes 1.32, and each is tested from both sides."""

import pytest

from kube.direct_store import DirectServer
from kube.stores import lease, refused
from raft_lab.kube import ApiError, Create, Patch

KIB = 1024
OWNER = {"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "1"}
READY = {"addresses": [{"ip": "10.0.0.1"}]}


def problems(request, api=None) -> list[str]:
    """Return each invalid field with its reason, such as "metadata.name Required"."""
    try:
        (api or DirectServer())(request)
    except ApiError as error:
        return [f"{cause['field']} {cause['reason'].removeprefix('FieldValue')}" for cause in error.details["causes"]]
    return []


def create(resource: str, namespace: str = "default", metadata=None, **fields) -> Create:
    return Create(resource, namespace, {"metadata": {"name": "app", **(metadata or {})}, **fields}, dry_run=True)


METADATA = {
    "the longest name": ({"name": "a" * 253}, []),
    "a longer name": ({"name": "a" * 254}, ["metadata.name Invalid"]),
    "a name with dots": ({"name": "a.b"}, []),
    "no name": ({"name": ""}, ["metadata.name Required"]),
    "a label with a prefix and no value": ({"labels": {"example.com/A_b": ""}}, []),
    "a label with an empty prefix": ({"labels": {"/a": ""}}, ["metadata.labels Invalid"]),
    "a label with capitals in its prefix": ({"labels": {"Example.com/a": ""}}, ["metadata.labels Invalid"]),
    "a label with a bad name": ({"labels": {"example.com/-a": ""}}, ["metadata.labels Invalid"]),
    "the longest label": ({"labels": {"a" * 63: "b" * 63}}, []),
    "a longer label": ({"labels": {"a" * 64: "b" * 64}}, ["metadata.labels Invalid"] * 2),
    "an annotation with capitals in its prefix": ({"annotations": {"Example.com/a": "any text"}}, []),
    "an annotation with a bad name": ({"annotations": {"a b": ""}}, ["metadata.annotations Invalid"]),
    "256 KiB of annotations": ({"annotations": {"a": "", "b": "ä" * (128 * KIB - 1)}}, []),
    "one byte more": ({"annotations": {"a": "x", "b": "ä" * (128 * KIB - 1)}}, ["metadata.annotations TooLong"]),
    "an owner without any field": (
        {"ownerReferences": [OWNER, {}]},
        [f"metadata.ownerReferences[1].{field} Invalid" for field in OWNER],
    ),
}


@pytest.mark.parametrize("case", METADATA)
def test_metadata(case):
    metadata, wanted = METADATA[case]
    assert problems(create("configmaps", metadata=metadata)) == wanted


@pytest.mark.parametrize(("name", "is_valid"), [("a" * 63, True), ("a" * 64, False), ("a.b", False)])
def test_the_name_of_a_namespace_is_a_dns_label(name, is_valid):
    assert problems(create("namespaces", "", {"name": name}))[:1] == ([] if is_valid else ["metadata.name Invalid"])


def test_an_object_of_a_namespaced_kind_needs_a_namespace():
    assert problems(create("leases", "")) == ["metadata.namespace Required"]


@pytest.mark.parametrize(
    ("spec", "wanted"),
    [
        ({}, []),
        ({"leaseDurationSeconds": 1, "leaseTransitions": 0}, []),
        ({"leaseDurationSeconds": -1, "leaseTransitions": 1}, ["spec.leaseDurationSeconds Invalid"]),
        (
            {"leaseDurationSeconds": 0, "leaseTransitions": -1},
            ["spec.leaseDurationSeconds Invalid", "spec.leaseTransitions Invalid"],
        ),
        ({"strategy": "example.com/oldest", "preferredHolder": "b"}, []),
        ({"strategy": ""}, ["spec.strategy Invalid"]),
        ({"preferredHolder": ""}, []),
        ({"preferredHolder": "b"}, ["spec.preferredHolder Forbidden"]),
    ],
)
def test_the_spec_of_a_lease(spec, wanted):
    assert problems(create("leases", spec=spec)) == wanted


@pytest.mark.parametrize("field", ["addresses", "notReadyAddresses"])
@pytest.mark.parametrize(
    ("valid", "invalid", "why"),
    [
        ("10.0.0.1", "10.0.0", "valid IP address"),
        ("2001:db8::1", "::", "unspecified"),
        ("128.0.0.1", "::1", "loopback"),
        ("169.255.0.1", "169.254.0.1", "link-local range"),
        ("224.0.1.1", "224.0.0.1", "link-local multicast"),
        ("ff03::1", "FF02::1", "link-local multicast"),
    ],
)
def test_the_addresses_of_endpoints(field, valid, invalid, why):
    request = create("endpoints", subsets=[READY, {field: [{"ip": valid}, {"ip": invalid}]}])

    (cause,) = refused(DirectServer(), request).details["causes"]

    assert cause["field"] == f"subsets[1].{field}[1].ip"
    assert why in cause["message"]


@pytest.mark.parametrize(
    ("ports", "wanted"),
    [
        ([{"port": 1, "protocol": "UDP"}], []),
        ([{"port": 65535, "protocol": "SCTP"}], []),
        ([{}], ["[0].port Invalid"]),
        ([{"port": 65536}], ["[0].port Invalid"]),
        ([{"port": 80, "protocol": "tcp"}], ["[0].protocol NotSupported"]),
        ([{"port": 80, "name": "web"}, {"port": 81}], ["[1].name Required"]),
    ],
)
def test_the_ports_of_endpoints(ports, wanted):
    found = problems(create("endpoints", subsets=[{**READY, "ports": ports}]))
    assert found == [f"subsets[0].ports{problem}" for problem in wanted]


CONFIGS = {
    "valid keys": ({"data": {".a": "", "A_b-c": ""}, "binaryData": {"b": ""}}, []),
    "dots as keys": ({"data": {".": ""}, "binaryData": {"..": ""}}, ["data[.] Invalid", "binaryData[..] Invalid"]),
    "a slash in a key": ({"binaryData": {"a/b": ""}}, ["binaryData[a/b] Invalid"]),
    "1 MiB with padding": ({"data": {"a": "ä" * (512 * KIB - 2)}, "binaryData": {"b": "AAAAAA=="}}, []),
    "the same key twice": ({"data": {"a": ""}, "binaryData": {"a": ""}}, ["data[a] Invalid"]),
    "1 MiB": ({"data": {"a": "ä" * (512 * KIB - 3)}, "binaryData": {"b": "AAAAAAAA"}}, []),
    "one byte more": ({"data": {"a": "ä" * (512 * KIB - 3), "c": "x"}, "binaryData": {"b": "AAAAAAAA"}}, [" TooLong"]),
}


@pytest.mark.parametrize("case", CONFIGS)
def test_the_data_of_a_config_map(case):
    fields, wanted = CONFIGS[case]
    assert problems(create("configmaps", **fields)) == wanted


@pytest.mark.parametrize(
    ("patch", "frozen_fields"),
    [
        ({"metadata": {"labels": {"a": "1"}}}, []),
        ({"immutable": False}, ["immutable"]),
        ({"data": None, "binaryData": {"c": ""}}, ["data", "binaryData"]),
    ],
)
@pytest.mark.parametrize("immutable", [True, False])
def test_only_the_metadata_of_an_immutable_config_map_can_change(immutable, patch, frozen_fields):
    api = DirectServer()
    api(Create("configmaps", "default", {"metadata": {"name": "app"}, "data": {"a": "1"}, "immutable": immutable}))

    found = problems(Patch("configmaps", "default", "app", patch), api)

    assert found == [f"{field} Forbidden" for field in frozen_fields if immutable]


@pytest.mark.parametrize(
    ("namespace", "of_object", "is_valid"),
    [
        ("kube-public", "kube-public", True),
        ("default", "", True),
        ("kube-public", "", False),
        ("kube-public", "kube-system", False),
    ],
)
def test_an_event_is_in_the_namespace_of_its_object(namespace, of_object, is_valid):
    found = problems(create("events", namespace, involvedObject={"namespace": of_object}))
    assert found == ([] if is_valid else ["involvedObject.namespace Invalid"])


# Clients such as kubectl show these messages, so their words are those of apimachinery (util/validation/field).


def test_one_invalid_field_is_reported_with_the_kind_and_its_group():
    error = refused(DirectServer(), Create("leases", "default", lease(leaseTransitions=-1)))

    why = "Invalid value: -1: must be greater than or equal to 0"
    assert (error.code, error.reason) == (422, "Invalid")
    assert error.message == f'Lease.coordination.k8s.io "app" is invalid: spec.leaseTransitions: {why}'
    assert error.details == {
        "name": "app",
        "group": "coordination.k8s.io",
        "kind": "Lease",
        "causes": [{"reason": "FieldValueInvalid", "message": why, "field": "spec.leaseTransitions"}],
    }


def test_several_invalid_fields_are_reported_in_brackets():
    ports = [{"port": 80}, {"name": "b", "port": 81, "protocol": "X"}]
    request = create("endpoints", metadata={"labels": {"a": "ä" * 64}}, subsets=[{**READY, "ports": ports}])

    assert refused(DirectServer(), request).message == (
        'Endpoints "app" is invalid: ['
        f'metadata.labels: Invalid value: "{"ä" * 64}": must be no more than 63 characters, '
        "subsets[0].ports[0].name: Required value, "
        'subsets[0].ports[1].protocol: Unsupported value: "X": supported values: "SCTP", "TCP", "UDP"]'
    )
