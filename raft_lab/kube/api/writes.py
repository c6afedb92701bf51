"""Requests that write: create, update, patch and delete."""

from collections.abc import Callable
from hashlib import sha256
from typing import NamedTuple
from uuid import UUID

from raft_lab.kube.api import errors
from raft_lab.kube.api.apply import apply
from raft_lab.kube.api.errors import ApiError, Cause
from raft_lab.kube.api.field_paths import SERVER_OWNED, Path
from raft_lab.kube.api.kinds import KINDS, SYSTEM_NAMESPACES, Kind
from raft_lab.kube.api.managed_fields import update_managed_fields
from raft_lab.kube.api.objects import from_store, kind_of, read_object, to_store, with_resource_version
from raft_lab.kube.api.patches import patched
from raft_lab.kube.api.requests import ApiResponse, Create, Delete, Object, Patch, Update
from raft_lab.kube.api.times import print_time
from raft_lab.kube.api.validation import validate, with_defaults
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol import requests as etcd

Clock = Callable[[], int]  # the API server's clock: microseconds since 1970

_EVENT_TTL_S = 3600  # `--event-ttl`
_MAX_NAME_CHARS = 63  # every kind accepts names of this length
_SUFFIX_LENGTH = 5  # of a generated name
_SUFFIX_LETTERS = "bcdfghjklmnpqrstvwxz2456789"  # no vowels, so that names never end with a word
_CLIENT_METADATA = ("generateName", "namespace", "labels", "annotations", "ownerReferences", "finalizers")


class _Draft(NamedTuple):
    """The object that a client wants to write, before the server adds its own fields."""

    object: Object
    unknown_fields: tuple[str, ...]  # the paths of fields in the request that its kind does not have
    applied: frozenset[Path] | None = None  # the fields that a server-side apply wants to own


# --- Create ---
def create(request: Create, clock: Clock) -> Program:
    """Create an object. The program returns an `ApiResponse`."""
    kind = kind_of(request.resource)
    draft = _draft_in(request, kind)
    if draft.object["metadata"].get("resourceVersion"):
        raise errors.store_failed("resourceVersion should not be set on objects to be created")
    return (yield from _insert(kind, request, draft, clock))


def _insert(kind: Kind, request: Create | Update | Patch, draft: _Draft, clock: Clock) -> Program:
    """Write an object that does not exist yet into a namespace that does."""
    now_us = clock()
    obj = _prepare_for_create(kind, draft.object, now_us)
    obj = update_managed_fields(kind, None, obj, request.manager, now_us, draft.applied)
    namespace = obj["metadata"].get("namespace", "")
    name = obj["metadata"]["name"]
    key = kind.key(namespace, name)

    # In a comparison, a key that does not exist has the revision 0.
    is_new = etcd.Compare(key, etcd.CompareTarget.MOD, etcd.CompareResult.EQUAL, 0)
    conditions = [is_new]
    on_failure = []
    needs_namespace = namespace not in ("", *SYSTEM_NAMESPACES)
    if needs_namespace:
        namespace_key = KINDS["namespaces"].key("", namespace)
        namespace_exists = etcd.Compare(namespace_key, etcd.CompareTarget.MOD, etcd.CompareResult.GREATER, 0)
        conditions.append(namespace_exists)
        on_failure.append(etcd.Range(namespace_key, count_only=True))  # shows which of the two conditions failed
    on_success = []
    if not request.dry_run:
        on_success.append((yield from _put(kind, key, to_store(obj))))

    response = yield etcd.Txn(tuple(conditions), tuple(on_success), tuple(on_failure))
    if not response.succeeded:
        if needs_namespace and response.responses[0].count == 0:
            raise errors.not_found(KINDS["namespaces"], namespace)
        raise ApiError(409, "AlreadyExists", f'{kind.qualified} "{name}" already exists', kind.details(name))
    created = obj if request.dry_run else with_resource_version(obj, response.revision)
    return ApiResponse(201, created, draft.unknown_fields)


def _put(kind: Kind, key: bytes, value: bytes) -> Program:
    """Return the `Put` for an object. An Event gets an etcd lease first, so that it expires."""
    if kind.name != "Event":
        return etcd.Put(key, value)
    lease = yield etcd.LeaseGrant(ttl=_EVENT_TTL_S)
    return etcd.Put(key, value, lease.id)


def _prepare_for_create(kind: Kind, obj: Object, now_us: int) -> Object:
    """Return the object with the fields that the server sets at its creation."""
    given = obj["metadata"]
    # A hash takes the place of random numbers, so that a simulated run is always the same.
    folder = kind.key(given.get("namespace", "")).decode()
    digest = sha256(f"{folder} {given} {now_us}".encode()).digest()
    uid_bytes, name_bytes = digest[:16], digest[16:]
    meta = {
        "name": given.get("name") or _generated_name(given.get("generateName", ""), name_bytes),
        "uid": str(UUID(bytes=uid_bytes, version=4)),
        "creationTimestamp": print_time(now_us),
    }
    meta |= {field: given[field] for field in _CLIENT_METADATA if field in given}
    obj = with_defaults(kind, {**obj, "metadata": meta})
    validate(kind, obj)
    return read_object(kind, obj).object


def _generated_name(prefix: str, random_bytes: bytes) -> str:
    """Return a name that begins with metadata.generateName, or "" if that is empty."""
    if not prefix:
        return ""
    suffix = "".join(_SUFFIX_LETTERS[byte % len(_SUFFIX_LETTERS)] for byte in random_bytes[:_SUFFIX_LENGTH])
    return prefix[: _MAX_NAME_CHARS - _SUFFIX_LENGTH] + suffix


# --- Update and patch ---
def update(request: Update, clock: Clock) -> Program:
    """Replace an object. The program returns an `ApiResponse`."""
    kind = kind_of(request.resource)
    draft = _draft_in(request, kind, request.name)

    def change(before: Object | None) -> _Draft:
        if before is None and not kind.created_by_update:
            raise errors.not_found(kind, request.name)
        if before is not None and kind.needs_version and not draft.object["metadata"].get("resourceVersion"):
            why = "Invalid value: 0x0: must be specified for an update"  # without quotes, like Go's unset number
            cause = Cause("FieldValueInvalid", "metadata.resourceVersion", why)
            raise errors.invalid(kind.group, kind.plural, request.name, [cause])
        return draft

    return (yield from _write(kind, request, change, clock))


def patch(request: Patch, clock: Clock) -> Program:
    """Patch an object. The program returns an `ApiResponse`."""
    kind = kind_of(request.resource)

    def change(before: Object | None) -> _Draft:
        if before is None and request.how != "apply":
            raise errors.not_found(kind, request.name)
        applied = None
        if request.how == "apply" and request.manager:
            after, applied = apply(kind, before, request.patch, request.manager, request.force)
        else:
            after = patched(before or {}, request.patch, request.how)
        obj, unknown = read_object(kind, after)
        if unknown and request.strict:
            cause = errors.invalid_value("patch", str(request.patch), _strict_decoding_error(unknown))
            raise errors.invalid_patch(cause)
        obj = _with_address(kind, obj, request.namespace, request.name)
        return _Draft(obj, unknown, applied)

    return (yield from _write(kind, request, change, clock))


def _write(kind: Kind, request: Update | Patch, change: Callable[[Object | None], _Draft], clock: Clock) -> Program:
    """Read an object, change it, and write it. Repeat this until nobody else wrote in between (GuaranteedUpdate).

    `change` gets the current object, or None if it does not exist.
    """
    key = kind.key(request.namespace, request.name)
    current = yield etcd.Range(key)
    while True:
        if not current.kvs:
            # The object does not exist. Unless this request may create it, `change` raises NotFound.
            return (yield from _insert(kind, request, change(None), clock))
        kv = current.kvs[0]
        before = from_store(kv)
        draft = change(before)
        now_us = clock() if request.manager else 0  # only the entry of a manager has a time
        after = _prepare_for_update(kind, draft.object, before)
        after = update_managed_fields(kind, before, after, request.manager, now_us, draft.applied)
        value = to_store(after)
        if value == kv.value:  # like Kubernetes, write nothing and keep the version
            return ApiResponse(200, before, draft.unknown_fields)
        if request.dry_run:
            return ApiResponse(200, with_resource_version(after, kv.mod_revision), draft.unknown_fields)

        if _is_finalized(after):
            write = etcd.DeleteRange(key)
        else:
            write = yield from _put(kind, key, value)
        response = yield _if_unchanged(kv, (write,))
        if response.succeeded:
            return ApiResponse(200, with_resource_version(after, response.revision), draft.unknown_fields)
        current = response.responses[0]  # the failed transaction has read the key again


def _is_finalized(obj: Object) -> bool:
    """Return whether an object is marked for deletion, and has lost its last finalizer."""
    return "deletionTimestamp" in obj["metadata"] and not obj["metadata"].get("finalizers")


def _prepare_for_update(kind: Kind, obj: Object, before: Object) -> Object:
    """Check the resourceVersion and uid, and return the new object with the metadata that only the server may set."""
    given, stored = obj["metadata"], before["metadata"]
    name = stored["name"]
    if given.get("resourceVersion", "") not in ("", "0", stored["resourceVersion"]):
        raise errors.conflict(kind, name)
    if given.get("uid", "") not in ("", stored["uid"]):
        why = f"Precondition failed: UID in precondition: {given['uid']}, UID in object meta: {stored['uid']}"
        raise errors.conflict(kind, name, why)
    meta = {field: value for field, value in given.items() if field not in SERVER_OWNED}
    meta |= {field: stored[field] for field in SERVER_OWNED if field in stored}
    obj = with_defaults(kind, {**obj, "metadata": meta})
    validate(kind, obj, before)
    return read_object(kind, obj).object


# --- Delete ---
def delete(request: Delete, clock: Clock) -> Program:
    """Delete an object, or mark it for deletion if it has finalizers. The program returns an `ApiResponse`."""
    kind = kind_of(request.resource)
    if kind.name == "Namespace" and request.name in SYSTEM_NAMESPACES:
        message = f'namespaces "{request.name}" is forbidden: this namespace may not be deleted'
        raise ApiError(403, "Forbidden", message, kind.details(request.name))
    key = kind.key(request.namespace, request.name)
    current = yield etcd.Range(key)
    while True:  # as in `_write`, repeat until nobody else wrote in between
        if not current.kvs:
            raise errors.not_found(kind, request.name)
        kv = current.kvs[0]
        before = from_store(kv)
        _check_preconditions(kind, request, before["metadata"])
        if before["metadata"].get("finalizers"):
            marked = _marked_for_deletion(kind, before, clock())
            if request.dry_run or marked == before:
                return ApiResponse(200, marked)
            response = yield _if_unchanged(kv, (etcd.Put(key, to_store(marked)),))
            body = with_resource_version(marked, response.revision)
        else:
            body = _deleted_status(kind, before)
            if request.dry_run:
                return ApiResponse(200, body)
            response = yield _if_unchanged(kv, _deletes(kind, request.name, key))
        if response.succeeded:
            return ApiResponse(200, body)
        current = response.responses[0]  # the failed transaction has read the key again


def _check_preconditions(kind: Kind, request: Delete, stored: Object) -> None:
    """Check that the `stored` metadata have the uid and the resourceVersion that the request expects."""
    if request.uid not in ("", stored["uid"]):
        why = (
            f"the UID in the precondition ({request.uid}) does not match the UID in record ({stored['uid']}). "
            "The object might have been deleted and then recreated"
        )
        raise errors.conflict(kind, request.name, why)
    if request.resource_version not in ("", stored["resourceVersion"]):
        why = (
            f"the ResourceVersion in the precondition ({request.resource_version}) does not match the ResourceVersion "
            f"in record ({stored['resourceVersion']}). The object might have been modified"
        )
        raise errors.conflict(kind, request.name, why)


def _marked_for_deletion(kind: Kind, before: Object, now_us: int) -> Object:
    """Return the object with a deletionTimestamp. It stays until its finalizers are removed."""
    since = before["metadata"].get("deletionTimestamp", print_time(now_us))
    meta = {**before["metadata"], "deletionTimestamp": since, "deletionGracePeriodSeconds": 0}
    return read_object(kind, {**before, "metadata": meta}).object


def _deletes(kind: Kind, name: str, key: bytes) -> tuple[etcd.DeleteRange, ...]:
    """Return what to delete. We delete a namespace and its objects at once, while Kubernetes empties it first."""
    if kind.name != "Namespace":
        return (etcd.DeleteRange(key),)
    folders = [other.key(namespace=name) for other in KINDS.values() if other.namespaced]
    contents = [etcd.DeleteRange(folder, etcd.prefix_end(folder)) for folder in folders]
    return (*contents, etcd.DeleteRange(key))


def _deleted_status(kind: Kind, before: Object) -> Object:
    details = {**kind.details(before["metadata"]["name"]), "uid": before["metadata"]["uid"]}
    return {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "details": details}


# --- Shared ---
def _if_unchanged(kv: etcd.KeyValue, writes: tuple[etcd.Put | etcd.DeleteRange, ...]) -> etcd.Txn:
    """Return a transaction that writes if the key has not changed since it was read, and otherwise reads it again."""
    is_unchanged = etcd.Compare(kv.key, etcd.CompareTarget.MOD, etcd.CompareResult.EQUAL, kv.mod_revision)
    return etcd.Txn((is_unchanged,), writes, (etcd.Range(kv.key),))


def _with_address(kind: Kind, obj: Object, namespace: str, name: str) -> Object:
    """Return the object with the request's namespace and name, or refuse it if it has others. A create has no name."""
    meta = dict(obj["metadata"])
    if kind.namespaced:
        meta.setdefault("namespace", namespace)
        if meta["namespace"] != namespace:
            why = "the namespace of the provided object does not match the namespace sent on the request"
            raise errors.bad_request(why)
    else:
        meta.pop("namespace", None)
    if name:
        meta.setdefault("name", name)
        if meta["name"] != name:
            why = f"the name of the object ({meta['name']}) does not match the name on the URL ({name})"
            raise errors.bad_request(why)
    return {**obj, "metadata": meta}


def _draft_in(request: Create | Update, kind: Kind, name: str = "") -> _Draft:
    """Check the object in a request, and return it in canonical form."""
    obj, unknown = read_object(kind, request.object)
    if unknown and request.strict:
        raise errors.bad_request(_strict_decoding_error(unknown))
    obj = _with_address(kind, obj, request.namespace, name)
    return _Draft(obj, unknown)


def _strict_decoding_error(unknown: tuple[str, ...]) -> str:
    return "strict decoding error: " + ", ".join(f'unknown field "{path}"' for path in unknown)
