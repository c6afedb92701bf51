"""Field owners and server-side apply, as described in the Kubernetes documentation."""

import json

import pytest

from kube.direct_store import DirectServer
from kube.stores import Server, lease, refused
from raft_lab.kube import Create, Get, Patch, Update
from raft_lab.kube.api.field_paths import dotted, leaves, paths_in, without


@pytest.fixture
def api() -> DirectServer:
    return DirectServer()


def settings(**data):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": data}


def apply(obj, manager="me", resource="configmaps", **more):
    return Patch(resource, "default", obj["metadata"]["name"], obj, "apply", manager=manager, **more)


def managed(obj):
    """By manager and operation, what each manages."""
    return {
        (entry["manager"], entry["operation"]): entry["fieldsV1"] for entry in obj["metadata"].get("managedFields", [])
    }


def test_what_one_does_not_apply_any_more_goes(api: Server) -> None:
    api(apply(settings(a="1", b="2")))

    left = api(apply(settings(a="1")))

    assert left["data"] == {"a": "1"}
    assert managed(left) == {("me", "Apply"): {"f:data": {"f:a": {}}}}


def test_what_another_applies_too_stays(api: Server) -> None:
    api(apply(settings(a="1", b="2")))
    api(apply(settings(b="2"), "you"))

    left = api(apply(settings(a="1")))

    assert left["data"] == {"a": "1", "b": "2"}
    assert api(apply(settings(), "you"))["data"] == {"a": "1"}  # now nobody manages it


def test_what_another_manages_otherwise_is_a_conflict_and_nothing_changes(api: Server) -> None:
    before = api(apply(settings(a="1", b="2")))

    error = refused(api, apply(settings(a="9", b="8", c="7"), "you"))

    assert (error.code, error.reason) == (409, "Conflict")
    assert error.message == 'Apply failed with 2 conflicts: conflicts with "me":\n- .data.a\n- .data.b'
    assert error.details["causes"][0] == {
        "reason": "FieldManagerConflict",
        "message": 'conflict with "me"',
        "field": ".data.a",
    }
    assert api(Get("configmaps", "default", "settings")) == before


def test_who_forces_it_manages_it_from_then_on(api: Server) -> None:
    api(apply(settings(a="1", b="2")))

    after = api(apply(settings(a="9"), "you", force=True))

    assert after["data"] == {"a": "9", "b": "2"}
    assert managed(after) == {("me", "Apply"): {"f:data": {"f:b": {}}}, ("you", "Apply"): {"f:data": {"f:a": {}}}}
    assert refused(api, apply(settings(a="1", b="2"))).message.endswith('conflict with "you": .data.a')


@pytest.mark.parametrize("how", ["update", "merge", "json"])
def test_whoever_writes_a_field_in_another_way_manages_it_too(api: Server, how: str) -> None:
    before = api(apply(settings(a="1", b="2")))
    named = ("configmaps", "default", "settings")
    change = {
        "update": Update(*named, {**before, "data": {"a": "5", "b": "2"}}, manager="editor"),
        "merge": Patch(*named, {"data": {"a": "5"}}, manager="editor"),
        "json": Patch(*named, [{"op": "replace", "path": "/data/a", "value": "5"}], "json", manager="editor"),
    }[how]

    after = api(change)

    assert managed(after) == {("me", "Apply"): {"f:data": {"f:b": {}}}, ("editor", "Update"): {"f:data": {"f:a": {}}}}
    error = refused(api, apply(settings(a="1", b="2")))
    assert error.message == 'Apply failed with 1 conflict: conflict with "editor" using v1: .data.a'


def test_what_is_deleted_nobody_manages(api: Server) -> None:
    api(apply(settings(a="1", b="2")))

    after = api(Patch("configmaps", "default", "settings", {"data": {"a": None}}, manager="editor"))

    assert managed(after) == {("me", "Apply"): {"f:data": {"f:b": {}}}}
    assert api(apply(settings(a="1", b="2")))["data"] == {"a": "1", "b": "2"}


def test_to_apply_the_same_again_writes_nothing(api: Server) -> None:
    first = api(apply(settings(a="1")))

    assert api(apply(settings(a="1"))) == first


def test_who_creates_an_object_manages_it(api: Server) -> None:
    created = api(Create("leases", "default", lease(), manager="elector"))

    assert created["metadata"]["managedFields"] == [
        {
            "manager": "elector",
            "operation": "Update",
            "apiVersion": "coordination.k8s.io/v1",
            "time": "2026-11-28T08:00:01Z",
            "fieldsType": "FieldsV1",
            "fieldsV1": {"f:spec": {"f:holderIdentity": {}, "f:leaseDurationSeconds": {}}},
        }
    ]
    obj = {**lease(holderIdentity="b"), "apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}
    error = refused(api, apply(obj, resource="leases"))
    assert error.message.endswith('conflict with "elector" using coordination.k8s.io/v1: .spec.holderIdentity')


def test_lists_of_the_metadata_are_managed_item_by_item(api: Server) -> None:
    owners = [{"apiVersion": "v1", "kind": "ConfigMap", "name": name, "uid": name} for name in "xy"]

    def owned(*wanted, finalizers=()):
        meta = {"name": "settings", "ownerReferences": list(wanted), "finalizers": list(finalizers)}
        return {**settings(), "metadata": meta}

    api(apply(owned(owners[0], finalizers=["a.example/x"])))
    api(apply(owned(owners[1], finalizers=["b.example/y"]), "you"))

    after = api(apply(owned()))

    assert after["metadata"]["ownerReferences"] == [owners[1]]
    assert after["metadata"]["finalizers"] == ["b.example/y"]


def test_an_item_of_a_list_can_be_a_conflict(api: Server) -> None:
    owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "x", "uid": "1"}
    api(apply({**settings(), "metadata": {"name": "settings", "ownerReferences": [owner]}}))

    other = {**settings(), "metadata": {"name": "settings", "ownerReferences": [{**owner, "name": "y"}]}}

    assert refused(api, apply(other, "you")).message.endswith('conflict with "me": .metadata.ownerReferences[uid="1"]')


def test_without_a_manager_nobody_learns_who_it_was_and_what_was_known_stays(api: Server) -> None:
    known = managed(api(apply(settings(a="1"))))

    after = api(Patch("configmaps", "default", "settings", {"data": {"b": "2"}}))

    assert (managed(after), after["data"]) == (known, {"a": "1", "b": "2"})


def test_who_applies_says_nothing_of_managers(api: Server) -> None:
    obj = settings(a="1")
    obj["metadata"]["managedFields"] = [{"manager": "me", "operation": "Apply"}]

    assert refused(api, apply(obj)).message == "metadata.managedFields must be nil"


def test_who_applies_names_only_fields_that_exist(api: Server) -> None:
    error = refused(api, apply({**settings(a="1"), "bogus": 1}))

    assert (error.code, error.message) == (
        500,
        "failed to create typed patch object (/settings; v1, Kind=ConfigMap): .bogus: field not declared in schema",
    )


def test_who_says_nothing_of_the_time_does_not_spoil_the_object(api: Server) -> None:
    obj = api(Create("configmaps", "default", settings(a="1")))
    obj["metadata"]["managedFields"] = [
        {"manager": "you", "operation": "Apply", "fieldsType": "FieldsV1", "fieldsV1": {"f:data": {"f:a": {}}}}
    ]
    api(Update("configmaps", "default", "settings", obj))

    after = api(apply(settings(b="2")))

    assert managed(after)["you", "Apply"] == {"f:data": {"f:a": {}}}
    assert after["data"] == {"a": "1", "b": "2"}


LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


def applied_by_client(api: Server, **data: str) -> None:
    """Create an object as `kubectl apply` does: kubectl merges on its side, and keeps its input in an annotation."""
    obj = settings(**data)
    obj["metadata"]["annotations"] = {LAST_APPLIED: json.dumps(settings(**data))}
    api(Create("configmaps", "default", obj, manager="kubectl-client-side-apply"))


def changed(api: Server, patch: object) -> None:
    api(Patch("configmaps", "default", "settings", patch, manager="other"))


@pytest.mark.parametrize(
    ("change", "conflicts"),
    [
        ({}, []),
        ({"data": {"a": "1"}}, []),  # the same value
        ({"data": {"a": "2"}}, [".data.a"]),
        ({"data": {"a": None}}, []),  # nobody owns what does not exist
        ({"data": {"c": "2"}}, [".data.c"]),  # kubectl has not applied this one
        ({"data": {"a": "2", "c": "2"}}, [".data.a", ".data.c"]),
        ({"metadata": {"annotations": {LAST_APPLIED: None}}}, [".data.a", ".data.b"]),
        ({"metadata": {"annotations": {LAST_APPLIED: "{"}}}, [".data.a", ".data.b"]),
        ({"metadata": {"annotations": {LAST_APPLIED: "[" * 100_000}}}, [".data.a", ".data.b"]),
    ],
)
def test_kubectl_takes_over_only_what_still_is_as_it_applied_it(api: Server, change: object, conflicts: list[str]):
    applied_by_client(api, a="1", b="1")
    changed(api, change)
    wanted = apply(settings(a="3", b="3", c="3"), "kubectl")

    if conflicts:
        assert [cause["field"] for cause in refused(api, wanted).details["causes"]] == conflicts
    else:
        assert api(wanted)["data"] == {"a": "3", "b": "3", "c": "3"}


def test_other_clients_do_not_take_over_what_kubectl_applied(api: Server) -> None:
    applied_by_client(api, a="1")

    assert refused(api, apply(settings(a="3"), "me")).message == (
        'Apply failed with 1 conflict: conflict with "kubectl-client-side-apply" using v1: .data.a'
    )


def test_after_a_server_side_apply_kubectl_remembers_the_new_values(api: Server) -> None:
    applied_by_client(api, a="1")
    api(apply(settings(a="3"), "kubectl"))

    changed(api, {"data": {"a": "1"}})

    assert refused(api, apply(settings(a="4"), "kubectl")).message.endswith('conflict with "other" using v1: .data.a')


def test_an_object_that_is_too_long_for_the_annotation_loses_it(api: Server) -> None:
    applied_by_client(api, a="1")

    after = api(apply(settings(a="x" * 300_000), "kubectl"))

    assert "annotations" not in after["metadata"]


def test_the_annotation_has_the_patch_as_compact_sorted_json_without_itself(api: Server) -> None:
    applied_by_client(api, a="1")
    patch = settings(a="ä")
    patch["metadata"]["annotations"] = {LAST_APPLIED: "old", "note": "x"}

    annotations = api(apply(patch, "kubectl", force=True))["metadata"]["annotations"]

    assert annotations == {
        "note": "x",
        LAST_APPLIED: '{"apiVersion":"v1","data":{"a":"ä"},"kind":"ConfigMap",'
        '"metadata":{"annotations":{"note":"x"},"name":"settings"}}\n',
    }


@pytest.mark.parametrize("manager", ["helm", "me"])
def test_only_kubectl_uses_or_updates_the_annotation(api: Server, manager: str) -> None:
    applied_by_client(api, a="1")

    assert refused(api, apply(settings(a="3"), manager)).code == 409
    assert json.loads(api(apply(settings(b="2"), manager))["metadata"]["annotations"][LAST_APPLIED]) == settings(a="1")


def test_kubectl_adds_no_annotation_and_does_not_own_the_one_that_the_server_updates(api: Server) -> None:
    assert "annotations" not in api(apply({**settings(a="1"), "metadata": {"name": "new"}}, "kubectl"))["metadata"]
    applied_by_client(api, a="1")

    assert managed(api(apply(settings(a="3"), "kubectl"))) == {
        ("kubectl-client-side-apply", "Update"): {"f:metadata": {"f:annotations": {f"f:{LAST_APPLIED}": {}}}},
        ("kubectl", "Apply"): {"f:data": {"f:a": {}}},
    }


def test_kubectl_does_not_take_over_a_field_that_another_client_has_lowered(api: Server) -> None:
    applied_by_client(api, a="1")
    changed(api, {"data": {"a": "0"}})

    assert refused(api, apply(settings(a="3"), "kubectl")).code == 409


def test_an_apply_without_a_manager_only_merges(api: Server) -> None:
    api(apply(settings(a="1", b="1")))

    assert api(apply({**settings(a="2"), "bogus": 1}, manager=""))["data"] == {"a": "2", "b": "1"}


def test_conflicts_are_grouped_by_manager(api: Server) -> None:
    for manager, data in [("c", {"x": "1"}), ("a", {"z": "1", "y": "1"})]:
        api(apply(settings(**data), manager))

    assert refused(api, apply(settings(x="0", y="0", z="2"))).message == (
        'Apply failed with 3 conflicts: conflicts with "a":\n- .data.y\n- .data.z\nconflicts with "c":\n- .data.x'
    )


def test_a_manager_does_not_own_the_required_fields_that_it_leaves_out(api: Server) -> None:
    event = {"apiVersion": "v1", "kind": "Event", "metadata": {"name": "e"}, "reason": "Started"}

    assert managed(api(apply(event, resource="events"))) == {("me", "Apply"): {"f:reason": {}}}


def test_a_manager_may_change_its_own_fields_and_its_time_shows_its_last_change(api: Server) -> None:
    def seconds(request: Patch) -> dict[str, str]:
        return {entry["manager"]: entry["time"][-3:-1] for entry in api(request)["metadata"]["managedFields"]}

    def edit(**data: str | None) -> Patch:
        return Patch("configmaps", "default", "settings", {"data": data}, manager="editor")

    assert seconds(apply(settings(a="1", b="1", c="1"))) == {"me": "01"}
    assert seconds(apply(settings(a="2", b="1", c="1"))) == {"me": "02"}, "another value"
    assert seconds(apply(settings(a="2"), "you")) == {"me": "02", "you": "03"}
    assert seconds(apply(settings(b="1", c="1"))) == {"me": "04", "you": "03"}, "fewer fields, the same object"
    assert seconds(edit(d="1")) == {"me": "04", "you": "03", "editor": "05"}
    assert seconds(edit(d="1")) == {"me": "04", "you": "03", "editor": "05"}
    assert seconds(edit(c=None)) == {"me": "04", "you": "03", "editor": "07"}, "another manager's field is removed"


def test_an_updater_keeps_its_earlier_fields_until_they_are_removed(api: Server) -> None:
    api(Create("configmaps", "default", settings(a="1", b="1"), manager="editor"))

    after = api(Update("configmaps", "default", "settings", settings(b="1", c="1"), manager="editor"))

    assert managed(after) == {("editor", "Update"): {"f:data": {"f:b": {}, "f:c": {}}}}


def test_a_client_can_replace_or_clear_the_managed_fields(api: Server) -> None:
    def with_entries(*entries: object) -> dict:
        return api(Patch("configmaps", "default", "settings", {"metadata": {"managedFields": list(entries)}}))

    api(apply(settings(a="1")))
    entry = {"manager": "you", "operation": "Update", "fieldsV1": {"f:data": {".": {}, "f:a": {}}}}

    after = with_entries(entry, {**entry, "manager": "x", "subresource": "status"}, {**entry, "operation": "Other"})

    assert after["metadata"]["managedFields"] == [
        {**entry, "apiVersion": "v1", "fieldsType": "FieldsV1", "fieldsV1": {"f:data": {"f:a": {}}}}
    ]
    assert "managedFields" not in with_entries({})["metadata"]


# The paths of fields, in the notation of structured-merge-diff

OWNER = ("f:metadata", "f:ownerReferences", 'k:{"uid":"1"}')
FINALIZER = ("f:metadata", "f:finalizers", 'v:"x"')


def test_lists_are_single_fields_except_in_the_metadata_and_some_fields_have_no_owner() -> None:
    meta = {
        "name": "a",
        "generateName": "g",
        "resourceVersion": "2",
        "finalizers": ["x"],
        "ownerReferences": [{"uid": "1"}],
    }

    assert dict(leaves({"kind": "Endpoints", "apiVersion": "v1", "metadata": meta, "subsets": [1, 2]})) == {
        ("f:metadata", "f:generateName"): "g",
        FINALIZER: "x",
        OWNER: {"uid": "1"},
        ("f:subsets",): [1, 2],
    }


def test_malformed_lists_in_the_metadata_still_have_paths() -> None:
    assert dict(leaves({"metadata": {"finalizers": None, "ownerReferences": [5]}})) == {
        FINALIZER[:2]: None,
        (*OWNER[:2], 'k:{"uid":""}'): 5,
    }


def test_paths_are_printed_as_in_kubectls_conflicts() -> None:
    assert (dotted(OWNER), dotted(FINALIZER)) == ('.metadata.ownerReferences[uid="1"]', '.metadata.finalizers[="x"]')


def test_the_tree_of_a_real_api_server_is_read_with_whole_list_items() -> None:
    owners = {".": {}, OWNER[2]: {".": {}, "f:name": {}}}
    tree = {"f:metadata": {"f:ownerReferences": owners, "f:labels": {".": {}}}, "f:a": 5, "f:b": {".": {}, "f:c": {}}}

    assert list(paths_in(tree)) == [OWNER, ("f:metadata", "f:labels"), ("f:a",), ("f:b", "f:c")]


@pytest.mark.parametrize(
    ("path", "rest"),
    [
        (("f:b",), {"a": 1, "c": ["w", "x", "y"]}),
        (("f:c", 'v:"x"'), {"a": 1, "b": 2, "c": ["w", "y"]}),
        (("f:d", "f:e"), None),
        (("f:a", "f:e"), None),
    ],
)
def test_removing_a_path_keeps_everything_else(path: tuple[str, ...], rest: object) -> None:
    obj = {"a": 1, "b": 2, "c": ["w", "x", "y"]}

    assert without(obj, path) == (rest or obj)
