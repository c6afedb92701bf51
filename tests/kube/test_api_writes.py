"""Create, update, patch and delete: status codes, the metadata that the server owns, and races between clients."""

from uuid import UUID

import pytest

from kube.direct_store import DirectServer
from kube.stores import NOW_US, lease, refused
from raft_lab.kube import ApiError, Create, Delete, Get, List, Patch, Update, Watch, perform
from raft_lab.kube.api.kinds import KINDS
from raft_lab.kv import Unknown
from raft_lab.kv.protocol.errors import TIMED_OUT
from raft_lab.kv.protocol.requests import Barrier, Put, Range


@pytest.fixture
def api() -> DirectServer:
    return DirectServer()


APP = ("configmaps", "default", "app")
WAIT = ["example.com/wait"]


def create(data=None, **metadata) -> Create:
    return Create("configmaps", "default", {"metadata": {"name": "app", **metadata}, "data": data})


def set_data(**data: str) -> Patch:
    return Patch(*APP, {"data": data})


def raising(error: Exception):
    def act():
        raise error

    return act


# Creating


def test_a_client_sets_its_own_metadata_and_the_server_sets_the_rest(api):
    clients = {
        "generateName": "other-",
        "labels": {"a": "1"},
        "annotations": {"b": "2"},
        "ownerReferences": [{"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "1"}],
        "finalizers": WAIT,
    }
    long_ago = "2001-01-01T00:00:00Z"
    servers = {"uid": "mine", "generation": 5, "creationTimestamp": long_ago, "deletionTimestamp": long_ago}

    meta = api(create(**clients, **servers))["metadata"]

    assert UUID(meta.pop("uid")).version == 4
    assert list(meta.items()) == [
        ("name", "app"),
        ("generateName", "other-"),
        ("namespace", "default"),
        ("resourceVersion", "2"),
        ("creationTimestamp", "2026-11-28T08:00:01Z"),
        *list(clients.items())[1:],
    ]


def test_objects_of_different_kinds_or_names_get_different_uids_at_the_same_time(api):
    requests = [create(), create(name="other"), Create("endpoints", "default", {"metadata": {"name": "app"}})]

    uids = {api.store.run(perform(request, lambda: NOW_US))["metadata"]["uid"] for request in requests}

    assert len(uids) == 3


def test_generated_names_use_the_alphabet_of_kubernetes(api):
    request = Create("configmaps", "default", {"metadata": {"generateName": "a"}}, dry_run=True)

    letters = {letter for _ in range(50) for letter in api(request)["metadata"]["name"][1:]}

    assert letters == set("bcdfghjklmnpqrstvwxz2456789")  # apimachinery, util/rand


def test_a_second_create_in_an_existing_namespace_is_a_conflict(api):
    api(Create("namespaces", "", {"metadata": {"name": "mine"}}))
    api(Create("leases", "mine", lease()))

    assert refused(api, Create("leases", "mine", lease())).reason == "AlreadyExists"
    assert refused(api, Create("leases", "yours", lease())).details == {"name": "yours", "kind": "namespaces"}


def test_a_namespace_is_in_no_namespace_and_gets_its_defaults(api):
    given = {"metadata": {"name": "mine", "namespace": "default", "labels": {"a": "1"}}}

    created = api(Create("namespaces", "default", given))
    emptied = api(Update("namespaces", "", "mine", {}))

    assert "namespace" not in created["metadata"]
    assert created["metadata"]["labels"] == {"a": "1", "kubernetes.io/metadata.name": "mine"}
    assert emptied["metadata"]["labels"] == {"kubernetes.io/metadata.name": "mine"}
    assert (emptied["spec"], emptied["status"]) == ({"finalizers": ["kubernetes"]}, {"phase": "Active"})
    assert api(Get("namespaces", "default", "mine")) == emptied


@pytest.mark.parametrize("resource", KINDS)
def test_only_events_expire(api, resource):
    api(Create(resource, "default", {"metadata": {"name": "app"}}))

    (kv,) = api.store.ask(Range(b"/", b"0")).kvs
    assert bool(kv.lease) == (resource == "events")


# Status codes and unknown fields


@pytest.mark.parametrize(
    ("request_", "code", "unknown", "writes"),
    [
        (Create("configmaps", "default", {"metadata": {"name": "new"}, "x": 1}), 201, ("x",), 1),
        (Create("configmaps", "default", {"metadata": {"name": "new"}}, strict=True), 201, (), 1),
        (Create("configmaps", "default", {"metadata": {"name": "new"}}, dry_run=True), 201, (), 0),
        (Update("leases", "default", "new", {"x": 1}), 201, ("x",), 1),
        (Update("endpoints", "default", "new", {}), 201, (), 1),
        (Update(*APP, {"data": {"a": "1"}, "x": 1}), 200, ("x",), 1),
        (Update(*APP, {"data": {"a": "1"}, "x": 1}, dry_run=True), 200, ("x",), 0),
        (Update(*APP, {"x": 1}), 200, ("x",), 0),
        (Patch(*APP, {"data": {"a": "1"}, "x": 1}), 200, ("x",), 1),
        (Patch(*APP, {"data": {"a": "1"}}, strict=True), 200, (), 1),
        (Patch("configmaps", "default", "new", {"apiVersion": "v1", "kind": "ConfigMap"}, "apply"), 201, (), 1),
        (Delete(*APP), 200, (), 1),
        (Delete(*APP, dry_run=True), 200, (), 0),
        (Get(*APP), 200, (), 0),
        (List("configmaps"), 200, (), 0),
        (Watch("configmaps"), 200, (), 0),
    ],
)
def test_a_response_has_a_status_code_and_names_the_dropped_fields(api, request_, code, unknown, writes):
    api(create())

    response = api.answer(request_)

    assert (response.code, response.unknown_fields, api.revision - 2) == (code, unknown, writes)


def test_strict_decoding_names_every_unknown_field(api):
    api(create())
    wanted = 'strict decoding error: unknown field "x", unknown field "y"'

    assert refused(api, Update(*APP, {"x": 1, "y": 2}, strict=True)).message == wanted
    assert refused(api, Patch(*APP, {"x": 1, "y": 2}, strict=True)).message.endswith(wanted)


@pytest.mark.parametrize("other", ["a", "z"])
@pytest.mark.parametrize("field", ["name", "namespace"])
def test_an_object_must_have_the_name_and_namespace_of_its_request(api, field, other):
    api(create())

    assert refused(api, Update(*APP, {"metadata": {field: other}})).code == 400
    assert refused(api, Patch(*APP, {"metadata": {field: other}})).code == 400


def test_a_dry_run_reports_the_stored_version_or_none(api):
    assert "resourceVersion" not in api(Create("leases", "default", lease(), dry_run=True))["metadata"]
    for request in (Create("leases", "default", lease()), create(), set_data(a="1"), create(name="other")):
        api(request)

    assert api(Patch(*APP, {"data": {"a": "2"}}, dry_run=True))["metadata"]["resourceVersion"] == "4"


# Updating


def test_an_update_cannot_change_the_metadata_that_the_server_owns(api):
    before = api(create(generateName="app-"))["metadata"]
    long_ago = "2001-01-01T00:00:00Z"
    attempt = {"generateName": "x", "generation": 5, "creationTimestamp": long_ago, "deletionTimestamp": long_ago}

    after = api(Update(*APP, {"metadata": {**attempt, "deletionGracePeriodSeconds": 9, "labels": {"a": "1"}}}))

    assert after["metadata"] == {**before, "resourceVersion": "3", "labels": {"a": "1"}}
    assert api(Get(*APP)) == after


def test_version_0_means_any_version(api):
    api(create())

    assert api(Update(*APP, {"metadata": {"resourceVersion": "0"}, "data": {"a": "1"}}))["data"] == {"a": "1"}


@pytest.mark.parametrize("value", ["0", "2"])
def test_any_other_value_is_a_change(api, value):
    api(create({"a": "1"}))
    api(set_data(a=value))

    assert api(Get(*APP))["data"] == {"a": value}


def test_an_update_without_a_required_version_names_the_field(api):
    api(Create("leases", "default", lease()))

    (cause,) = refused(api, Update("leases", "default", "app", lease())).details["causes"]

    assert (cause["reason"], cause["field"]) == ("FieldValueInvalid", "metadata.resourceVersion")


def test_a_patch_starts_again_if_another_client_writes_first(api):
    api(create())
    api.store.before_request(2, lambda: api(set_data(theirs="1")))

    patched = api(set_data(mine="1"))

    assert len(api.store.asked) == 3, "the failed transaction has read the object again"
    assert (patched["data"], patched["metadata"]["resourceVersion"]) == ({"mine": "1", "theirs": "1"}, "4")
    assert api(Get(*APP)) == patched


@pytest.mark.parametrize("request_", [set_data(a="1"), Delete(*APP)], ids=["patch", "delete"])
def test_a_write_fails_if_another_client_deletes_the_object_first(api, request_):
    api(create())
    api.store.before_request(2, lambda: api(Delete(*APP)))

    assert refused(api, request_).code == 404


# Deleting


def test_a_delete_returns_a_status(api):
    uid = api(create())["metadata"]["uid"]
    details = {"name": "app", "kind": "configmaps", "uid": uid}
    status = {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "details": details}

    assert api(Delete(*APP, dry_run=True)) == api(Delete(*APP)) == status


def test_a_delete_checks_its_precondition_again_if_another_client_writes_first(api):
    api(create())
    api.store.before_request(2, lambda: api(set_data(a="1")))

    assert refused(api, Delete(*APP, resource_version="2")).reason == "Conflict"
    assert api(Get(*APP))["data"] == {"a": "1"}


def test_a_delete_respects_a_finalizer_that_another_client_adds_first(api):
    api(create())
    api.store.before_request(2, lambda: api(Patch(*APP, {"metadata": {"finalizers": WAIT}})))

    marked = api(Delete(*APP))

    assert api(Get(*APP)) == marked


def test_an_object_with_finalizers_is_marked_once_and_stays_until_the_last_one_is_removed(api):
    created = api(create(finalizers=[*WAIT, "example.com/other"]))

    rehearsed, marked, again = (api.answer(Delete(*APP, dry_run=dry_run)) for dry_run in (True, False, False))

    mark = {"deletionTimestamp": "2026-11-28T08:00:03Z", "deletionGracePeriodSeconds": 0, "resourceVersion": "3"}
    assert marked.body == again.body == {**created, "metadata": {**created["metadata"], **mark}}
    assert (rehearsed.code, marked.code, again.code, api.revision) == (200, 200, 200, 3)
    assert "deletionTimestamp" in rehearsed.body["metadata"]
    api(Patch(*APP, {"metadata": {"finalizers": WAIT}}))
    assert api(Get(*APP))["metadata"]["finalizers"] == WAIT
    api(Patch(*APP, {"metadata": {"finalizers": []}}))
    assert refused(api, Get(*APP)).code == 404


@pytest.mark.parametrize("resource", ["configmaps", "leases"])
def test_an_object_may_have_the_name_of_a_namespace(api, resource):
    api(Create(resource, "default", {"metadata": {"name": "default"}}))
    api(create())

    api(Delete(resource, "default", "default"))

    assert refused(api, Get(resource, "default", "default")).code == 404
    assert api(Get(*APP))


def test_deleting_a_namespace_deletes_all_kinds_in_it_and_nothing_else(api):
    for namespace in ("mine", "mine2"):
        api(Create("namespaces", "", {"metadata": {"name": namespace}}))
        for resource in ("leases", "configmaps", "endpoints"):
            api(Create(resource, namespace, {"metadata": {"name": "app"}}))

    api(Delete("namespaces", "", "mine"))

    assert [kv.key.decode() for kv in api.store.ask(Range(b"/", b"0")).kvs] == [
        "/registry/configmaps/mine2/app",
        "/registry/leases/mine2/app",
        "/registry/namespaces/mine2",
        "/registry/services/endpoints/mine2/app",
    ]


# Errors


def test_an_error_of_the_store_is_an_internal_error_without_a_reason(api):
    api.store.before_request(1, raising(TIMED_OUT))

    error = refused(api, create())

    assert str(error) == "etcdserver: request timed out"
    assert error.status() == {
        "kind": "Status",
        "apiVersion": "v1",
        "metadata": {},
        "status": "Failure",
        "message": "etcdserver: request timed out",
        "code": 500,
    }


def test_a_write_with_an_unknown_outcome_is_a_timeout(api):
    api.store.before_request(1, raising(Unknown(Barrier())))

    error = refused(api, create())

    assert (error.code, error.reason) == (504, "Timeout")


@pytest.mark.parametrize("value", [b"\xff", b"[]", b"{}", b'{"metadata": 1}'])
def test_a_stored_value_that_is_no_object_is_an_internal_error(api, value):
    api.store.ask(Put(b"/registry/configmaps/default/\xff", value))

    assert refused(api, List("configmaps")).code == 500


def test_objects_are_stored_as_compact_json_in_utf_8(api):
    api(create({"a": "ä"}))

    assert api.store.ask(Range(b"/", b"0")).kvs[0].value.endswith('"data":{"a":"ä"}}'.encode())


def test_only_requests_of_the_api_are_performed(api):
    with pytest.raises(TypeError, match="not Barrier"):
        api(Barrier())


def test_bootstrapping_can_be_repeated_but_does_not_hide_errors(api):
    api.bootstrap()
    api.bootstrap()
    assert api.revision == 1 + 4

    for error in (TIMED_OUT, Unknown(Barrier())):
        api.store.before_request(1, raising(error))
        with pytest.raises(ApiError):
            api.bootstrap()


def test_a_kind_has_a_group_unless_it_is_a_core_kind():
    assert KINDS["leases"].gvk == {"group": "coordination.k8s.io", "version": "v1", "kind": "Lease"}
    assert KINDS["events"].gvk == {"group": "", "version": "v1", "kind": "Event"}
