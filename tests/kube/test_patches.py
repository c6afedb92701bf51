"""The four kinds of patches."""

import copy

import pytest

from kube.direct_store import DirectServer
from kube.stores import Server, lease, refused
from raft_lab.kube import ApiError, Create, Delete, Get, Patch
from raft_lab.kube.api.patches import patched


@pytest.fixture
def api() -> DirectServer:
    return DirectServer()


A = "/metadata/annotations/a"
TYPE = {"apiVersion": "v1", "kind": "ConfigMap"}


@pytest.mark.parametrize(
    ("how", "patch", "annotations"),
    [
        ("merge", {"metadata": {"annotations": {"a": None, "c": "3"}}}, {"b": "2", "c": "3"}),
        ("strategic", {"metadata": {"annotations": {"a": None, "c": "3"}}}, {"b": "2", "c": "3"}),
        ("strategic", {"metadata": {"annotations": {"$patch": "replace", "c": "3"}}}, {"c": "3"}),
        ("strategic", {"metadata": {"$retainKeys": ["name"], "annotations": {"c": "3"}}}, {"c": "3"}),
        ("json", [{"op": "test", "path": A, "value": "1"}, {"op": "remove", "path": A}], {"b": "2"}),
        ("apply", {**TYPE, "metadata": {"annotations": {"c": "3"}}}, {"a": "1", "b": "2", "c": "3"}),
    ],
)  # fmt: skip
def test_the_ways_to_patch(api: Server, how: str, patch: object, annotations: object) -> None:
    api(Create("configmaps", "default", {"metadata": {"name": "app", "annotations": {"a": "1", "b": "2"}}}))

    assert api(Patch("configmaps", "default", "app", patch, how))["metadata"]["annotations"] == annotations


OWNERS = [{"apiVersion": "v1", "kind": "ConfigMap", "name": name, "uid": name} for name in "xyz"]


@pytest.mark.parametrize(
    ("change", "owners", "finalizers"),
    [
        ({"ownerReferences": [OWNERS[2]], "finalizers": ["a/z"]}, "xyz", ["a/x", "a/y", "a/z"]),
        ({"ownerReferences": [{"uid": "x", "$patch": "delete"}]}, "y", ["a/x", "a/y"]),
        ({"ownerReferences": [{"$patch": "replace"}, OWNERS[2]]}, "z", ["a/x", "a/y"]),
        ({"$deleteFromPrimitiveList/finalizers": ["a/x"], "$setElementOrder/finalizers": ["a/y"]}, "xy", ["a/y"]),
    ],
)  # fmt: skip
def test_a_strategic_patch_merges_the_lists_of_the_metadata(
    api: Server, change: object, owners: str, finalizers: list[str]
) -> None:
    lists = {"ownerReferences": OWNERS[:2], "finalizers": ["a/x", "a/y"]}
    api(Create("configmaps", "default", {"metadata": {"name": "app", **lists}}))

    meta = api(Patch("configmaps", "default", "app", {"metadata": change}, "strategic"))["metadata"]

    assert [owner["uid"] for owner in meta["ownerReferences"]] == list(owners)
    assert meta["finalizers"] == finalizers


@pytest.mark.parametrize(
    ("how", "patch", "code"),
    [
        ("json", [{"op": "test", "path": "/data/a", "value": "2"}], 422),
        ("json", [{"op": "remove", "path": "/data/b"}], 422),
        ("json", {"op": "remove"}, 400),
        ("json", [{"op": "dance", "path": "/data"}], 400),
        ("merge", ["a"], 400),
        ("merge", {"metadata": {"resourceVersion": "1"}}, 409),
        ("merge", {"metadata": {"name": "other"}}, 400),
        ("strategic", {"data": {"$patch": "dance"}}, 400),
        ("strategic", {"metadata": {"ownerReferences": [{"name": "x"}]}}, 400),
        ("strategic", {"metadata": {"ownerReferences": [{"uid": ["x"]}]}}, 400),
        ("strategic", {"metadata": {"$retainKeys": 5}}, 400),
        ("apply", {"data": {"a": "2"}}, 422),
        ("sing", {}, 400),
    ],
)  # fmt: skip
def test_a_patch_that_makes_no_sense_changes_nothing(api: Server, how: str, patch: object, code: int) -> None:
    created = api(Create("configmaps", "default", {"metadata": {"name": "app"}, "data": {"a": "1"}}))

    assert refused(api, Patch("configmaps", "default", "app", patch, how)).code == code
    assert api(Get("configmaps", "default", "app")) == created


def test_to_apply_creates_what_is_not_there(api: Server) -> None:
    applied = {**TYPE, "metadata": {"name": "app"}, "data": {"a": "1"}}

    assert api(Patch("configmaps", "default", "app", applied, "apply"))["data"] == {"a": "1"}


def test_a_patch_with_an_unknown_field_is_refused_when_one_is_strict(api: Server) -> None:
    api(Create("leases", "default", lease()))
    patch = {"spec": {"bogus": 1}}

    assert refused(api, Patch("leases", "default", "app", patch, strict=True)).code == 422
    assert "bogus" not in api(Patch("leases", "default", "app", patch))["spec"]


def test_a_dry_run_says_what_would_be_and_writes_nothing(api: Server) -> None:
    api(Create("leases", "default", lease(), dry_run=True))
    nothing = refused(api, Get("leases", "default", "app"))
    created = api(Create("leases", "default", lease()))

    patched = api(Patch("leases", "default", "app", {"spec": {"holderIdentity": "b"}}, dry_run=True))
    exists = refused(api, Create("leases", "default", lease(), dry_run=True))
    api(Delete("leases", "default", "app", dry_run=True))

    assert (nothing.code, exists.code, patched["spec"]["holderIdentity"]) == (404, 409, "b")
    assert api(Get("leases", "default", "app")) == created


# The functions behind the requests


@pytest.mark.parametrize("how", ["merge", "strategic"])
@pytest.mark.parametrize(
    ("original", "patch", "result"),
    [  # from RFC 7386, appendix A
        ({"a": "b"}, {"a": "c"}, {"a": "c"}),
        ({"a": "b"}, {"b": "c"}, {"a": "b", "b": "c"}),
        ({"a": "b", "b": "c"}, {"a": None}, {"b": "c"}),
        ({"a": ["b"]}, {"a": "c"}, {"a": "c"}),
        ({"a": {"b": "c"}}, {"a": {"b": "d", "c": None}}, {"a": {"b": "d"}}),
        ({"a": [{"b": "c"}]}, {"a": [1]}, {"a": [1]}),
        ({"e": None}, {"a": 1}, {"e": None, "a": 1}),
        ([1, 2], {"a": "b", "c": None}, {"a": "b"}),
        ({}, {"a": {"bb": {"ccc": None}}}, {"a": {"bb": {}}}),
    ],
)
def test_merging_follows_the_rfc_and_keeps_the_original(how: str, original: object, patch: object, result: object):
    given = copy.deepcopy(original)

    assert (patched(given, patch, how), given) == (result, original)


@pytest.mark.parametrize(
    ("patch", "result"),
    [
        ({"labels": {"$patch": "delete"}}, {"labels": {}}),
        ({"labels": {"$patch": "merge", "b": "2"}}, {"labels": {"a": "1", "b": "2"}}),
        ({"labels": {"$patch": "replace", "b": "2", "c": None}}, {"labels": {"b": "2"}}),
        ({"labels": {"$retainKeys": ["b"], "b": "2"}}, {"labels": {"b": "2"}}),
        ({"finalizers": ["y", "x"], "$setElementOrder/finalizers": ["x", "y"]}, {"finalizers": ["x", "y"]}),
        ({"finalizers": "y"}, {"finalizers": "y"}),
        ({"$deleteFromPrimitiveList/finalizers": ["x"]}, {"finalizers": []}),
        ({"ownerReferences": [{"uid": "x", "name": "new"}]}, {"ownerReferences": [{**OWNERS[0], "name": "new"}]}),
        ({"ownerReferences": [{"uid": "y", "$patch": "delete"}]}, {}),
        ({"ownerReferences": [{"uid": "y", "$patch": "merge"}]}, {"ownerReferences": [OWNERS[0], {"uid": "y"}]}),
    ],
)
def test_the_directives_of_a_strategic_patch(patch: object, result: dict) -> None:
    meta = {"labels": {"a": "1"}, "finalizers": ["x"], "ownerReferences": OWNERS[:1]}

    assert patched({"metadata": meta}, {"metadata": patch}, "strategic") == {"metadata": meta | result}


@pytest.mark.parametrize(
    ("how", "patch", "message"),
    [
        ("apply", "x" * 100, 'patch is an object, not "' + "x" * 39),
        ("strategic", {1}, 'a strategic patch is an object, not "{1}"'),
        ("strategic", {"$patch": "add"}, 'Unknown patch type: "add" in {"$patch": "add"}'),
        ("strategic", {"$patch": "zap"}, 'Unknown patch type: "zap" in {"$patch": "zap"}'),
        (
            "strategic",
            {"metadata": {"ownerReferences": ["uid"]}},
            'map: "uid" does not contain declared merge key: uid',
        ),
        ("apply", {"kind": "Lease"}, ' "" is invalid: apiVersion: Required value'),
        ("apply", {"apiVersion": "v1"}, ' "" is invalid: kind: Required value'),
    ],
)
def test_a_malformed_patch_is_refused_with_its_cause(how: str, patch: object, message: str) -> None:
    with pytest.raises(ApiError) as error:
        patched({}, patch, how)

    assert error.value.message.endswith(message)
