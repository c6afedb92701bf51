"""Requests that write: create, update, patch and delete."""

from collections.abc import Callable, Sequence
from hashlib import sha256
from typing import NamedTuple, TypeAlias
from uuid import UUID

from raft_lab.kube.api import errors
from raft_lab.kube.api.errors import ApiError, Cause
from raft_lab.kube.api.fields import print_time
from raft_lab.kube.api.kinds import KINDS, SYSTEM_NAMESPACES, Kind
from raft_lab.kube.api.managed_fields import SERVER_OWNED, Path, apply, update_managed_fields
from raft_lab.kube.api.objects import from_store, kind_of, read_object, to_store, with_resource_version
from raft_lab.kube.api.patches import patched
from raft_lab.kube.api.requests import Answer, Create, Delete, Object, Patch, Update
from raft_lab.kube.api.validation import validate, with_defaults
from raft_lab.kv.clients.clients import Program
from raft_lab.kv.protocol import requests as etcd

Clock: TypeAlias = Callable[[], int]  # the API server's clock: microseconds since 1970


# --- Create ---
def create(request: Create, clock: Clock) -> Program:
    """Create an object. The program returns an `Answer`."""
    kind, new = _given(request)
    if new.object["metadata"].get("resourceVersion"):
        raise errors.store_failed("resourceVersion should not be set on objects to be created")
    return (yield from _insert(kind, request, new, clock))


class New(NamedTuple):
    """An object to write."""

    object: Object
    unknown: Sequence[str]  # the paths of fields in the request that its kind does not have
    applied: frozenset[Path] | None = None  # the fields that a server-side apply wants to own


def _insert(kind: Kind, request: Create | Update | Patch, new: New, clock: Clock) -> Program:
    """Write an object that does not exist yet into a namespace that does."""
    now_us = clock()
    obj = _prepare_for_create(kind, new.object, now_us)
    obj = update_managed_fields(kind, None, obj, request.manager, now_us, new.applied)
    meta = obj["metadata"]
    namespace, name = meta.get("namespace", ""), meta["name"]
    key = kind.key(namespace, name)
    is_new = etcd.Compare(key, etcd.CompareTarget.MOD, etcd.CompareResult.EQUAL, 0)
    namespaces = [] if namespace in ("", *SYSTEM_NAMESPACES) else [KINDS["namespaces"].key("", namespace)]
    exists = tuple(etcd.Compare(key, etcd.CompareTarget.MOD, etcd.CompareResult.GREATER, 0) for key in namespaces)
    write = () if request.dry_run else (etcd.Put(key, to_store(obj), (yield from _event_lease(kind))),)
    done = yield etcd.Txn((is_new, *exists), write, tuple(etcd.Range(key, count_only=True) for key in namespaces))
    if not done.succeeded:
        if namespaces and not done.responses[0].count:
            raise errors.not_found(KINDS["namespaces"], namespace)
        raise ApiError(409, "AlreadyExists", f'{kind.qualified} "{name}" already exists', kind.details(name))
    created = obj if request.dry_run else with_resource_version(obj, done.revision)
    return Answer(201, created, tuple(new.unknown))


def _event_lease(kind: Kind) -> Program:
    """Return the etcd lease for an object. Events expire after an hour (`--event-ttl`), and other objects never do."""
    if kind.name != "Event":
        return 0
    return (yield etcd.LeaseGrant(ttl=3600)).id


def _prepare_for_create(kind: Kind, obj: Object, now_us: int) -> Object:
    """Return the object with the fields that the server sets at its creation."""
    given = obj["metadata"]
    seed = sha256(f"{kind.key(given.get('namespace', '')).decode()} {given} {now_us}".encode()).digest()
    start = given.get("generateName", "")[:58]  # every kind accepts names of up to 63 characters
    letters = "bcdfghjklmnpqrstvwxz2456789"  # no vowels, so that names never end with a word
    name = given.get("name") or (start and start + "".join(letters[byte % len(letters)] for byte in seed[16:21]))
    said = {"name": name, "uid": str(UUID(bytes=seed[:16], version=4)), "creationTimestamp": print_time(now_us)}
    kept = ("generateName", "namespace", "labels", "annotations", "ownerReferences", "finalizers")
    meta = {**said, **{field: given[field] for field in kept if field in given}}
    obj = with_defaults(kind, {**obj, "metadata": meta})
    validate(kind, obj)
    return read_object(kind, obj)


# --- Update and patch ---
def update(request: Update, clock: Clock) -> Program:
    """Replace an object. The program returns an `Answer`."""
    kind, new = _given(request, request.name)

    def change(before: Object | None) -> New:
        if before is None and not kind.created_by_update:
            raise errors.not_found(kind, request.name)
        if before is not None and kind.needs_version and not new.object["metadata"].get("resourceVersion"):
            why = "Invalid value: 0x0: must be specified for an update"  # without quotes, like Go's unset number
            cause = Cause("FieldValueInvalid", "metadata.resourceVersion", why)
            raise errors.invalid(kind.group, kind.plural, request.name, [cause])
        return new

    return (yield from _write(kind, request, change, clock))


def patch(request: Patch, clock: Clock) -> Program:
    """Patch an object. The program returns an `Answer`."""
    kind = kind_of(request.resource)

    def change(before: Object | None) -> New:
        if before is None and request.how != "apply":
            raise errors.not_found(kind, request.name)
        applied, unknown = None, list[str]()
        if request.how == "apply" and request.manager:
            after, applied = apply(kind, before, request.patch, request.manager, request.force)
        else:
            after = patched(before or {}, request.patch, request.how)
        obj = read_object(kind, after, unknown)
        if unknown and request.strict:
            cause = errors.invalid_value("patch", str(request.patch), _strict_decoding_error(unknown))
            raise errors.invalid("", "", "", [cause])
        _check_address(kind, obj, request.namespace, request.name)
        return New(obj, unknown, applied)

    return (yield from _write(kind, request, change, clock))


def _write(kind: Kind, request: Update | Patch, change: Callable[[Object | None], New], clock: Clock) -> Program:
    """Read an object, change it, and write it. Repeat this until nobody else wrote in between (GuaranteedUpdate).

    `change` gets the current object, or None if it does not exist.
    """
    key = kind.key(request.namespace, request.name)
    found = yield etcd.Range(key)
    while found.kvs:
        kv = found.kvs[0]
        before = from_store(kv)
        new = change(before)
        unknown, now_us = tuple(new.unknown), clock() if request.manager else 0
        after = _prepare_for_update(kind, new.object, before)
        after = update_managed_fields(kind, before, after, request.manager, now_us, new.applied)
        value = to_store(after)
        if value == kv.value:  # like Kubernetes, write nothing and keep the version
            return Answer(200, before, unknown)
        if request.dry_run:
            return Answer(200, with_resource_version(after, kv.mod_revision), unknown)
        is_finalized = "deletionTimestamp" in after["metadata"] and not after["metadata"].get("finalizers")
        write = etcd.DeleteRange(key) if is_finalized else etcd.Put(key, value, (yield from _event_lease(kind)))
        done = yield etcd.Txn((_unchanged(kv),), (write,), (etcd.Range(key),))
        if done.succeeded:
            return Answer(200, with_resource_version(after, done.revision), unknown)
        found = done.responses[0]
    return (yield from _insert(kind, request, change(None), clock))


def _prepare_for_update(kind: Kind, obj: Object, before: Object) -> Object:
    """Check the resourceVersion and uid, and return the new object with the metadata that only the server may set."""
    given, held = obj["metadata"], before["metadata"]
    name = held["name"]
    if given.get("resourceVersion", "") not in ("", "0", held["resourceVersion"]):
        raise errors.conflict(kind, name)
    if given.get("uid", "") not in ("", held["uid"]):
        why = f"Precondition failed: UID in precondition: {given['uid']}, UID in object meta: {held['uid']}"
        raise errors.conflict(kind, name, why)
    meta = {field: value for field, value in given.items() if field not in SERVER_OWNED}
    meta |= {field: held[field] for field in SERVER_OWNED if field in held}
    obj = with_defaults(kind, {**obj, "metadata": meta})
    validate(kind, obj, before)
    return read_object(kind, obj)


# --- Delete ---
def delete(request: Delete, clock: Clock) -> Program:
    """Delete an object, or mark it for deletion if it has finalizers. The program returns an `Answer`."""
    kind = kind_of(request.resource)
    if kind.name == "Namespace" and request.name in SYSTEM_NAMESPACES:
        message = f'namespaces "{request.name}" is forbidden: this namespace may not be deleted'
        raise ApiError(403, "Forbidden", message, kind.details(request.name))
    key = kind.key(request.namespace, request.name)
    found = yield etcd.Range(key)
    while found.kvs:
        kv = found.kvs[0]
        before = from_store(kv)
        _check_preconditions(kind, request, before)
        after = _marked_for_deletion(kind, before, clock()) if before["metadata"].get("finalizers") else None
        if request.dry_run or after == before:
            return Answer(200, after or _deleted_status(kind, before))
        write = (etcd.Put(key, to_store(after)),) if after else _deletes(kind, request.name, key)
        done = yield etcd.Txn((_unchanged(kv),), write, (etcd.Range(key),))
        if done.succeeded:
            return Answer(200, with_resource_version(after, done.revision) if after else _deleted_status(kind, before))
        found = done.responses[0]
    raise errors.not_found(kind, request.name)


def _check_preconditions(kind: Kind, request: Delete, before: Object) -> None:
    asked = (("UID", request.uid, "uid", "deleted and then recreated"),
             ("ResourceVersion", request.resource_version, "resourceVersion", "modified"))  # fmt: skip
    for word, wanted, field, happened in asked:
        held = before["metadata"][field]
        if wanted not in ("", held):
            why = f"the {word} in the precondition ({wanted}) does not match the {word} in record ({held}). "
            raise errors.conflict(kind, request.name, f"{why}The object might have been {happened}")


def _marked_for_deletion(kind: Kind, before: Object, now_us: int) -> Object:
    """Return the object with a deletionTimestamp. It stays until its finalizers are removed."""
    since = before["metadata"].get("deletionTimestamp", print_time(now_us))
    meta = {**before["metadata"], "deletionTimestamp": since, "deletionGracePeriodSeconds": 0}
    return read_object(kind, {**before, "metadata": meta})


def _deletes(kind: Kind, name: str, key: bytes) -> tuple[etcd.DeleteRange, ...]:
    """Return what to delete. A namespace goes at one revision with its objects; Kubernetes empties it first."""
    inside = [other for other in KINDS.values() if other.namespaced] if kind.name == "Namespace" else []
    folders = [other.key(name) for other in inside]
    return (*(etcd.DeleteRange(folder, etcd.prefix_end(folder)) for folder in folders), etcd.DeleteRange(key))


def _deleted_status(kind: Kind, before: Object) -> Object:
    details = {**kind.details(before["metadata"]["name"]), "uid": before["metadata"]["uid"]}
    return {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "details": details}


# --- Shared ---
def _unchanged(kv: etcd.KeyValue) -> etcd.Compare:
    return etcd.Compare(kv.key, etcd.CompareTarget.MOD, etcd.CompareResult.EQUAL, kv.mod_revision)


def _check_address(kind: Kind, obj: Object, namespace: str, name: str = "") -> None:
    """Check that the object has the namespace and the name of the request, and add them if they are missing."""
    meta = obj["metadata"]
    if kind.namespaced:
        if meta.setdefault("namespace", namespace) != namespace:
            why = "the namespace of the provided object does not match the namespace sent on the request"
            raise errors.bad_request(why)
    else:
        meta.pop("namespace", None)
    if name and meta.setdefault("name", name) != name:
        raise errors.bad_request(f"the name of the object ({meta['name']}) does not match the name on the URL ({name})")


def _given(request: Create | Update, name: str = "") -> tuple[Kind, New]:
    """Return the kind of a request, and the object in it."""
    kind = kind_of(request.resource)
    unknown: list[str] = []
    obj = read_object(kind, request.object, unknown)
    if unknown and request.strict:
        raise errors.bad_request(_strict_decoding_error(unknown))
    _check_address(kind, obj, request.namespace, name)
    return kind, New(obj, unknown)


def _strict_decoding_error(unknown: list[str]) -> str:
    return "strict decoding error: " + ", ".join(f'unknown field "{path}"' for path in unknown)
