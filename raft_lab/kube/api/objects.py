"""Objects in canonical form: read from clients, and stored as JSON in etcd."""

import json
from typing import Any

from raft_lab.kube.api.canonical import Canonical, canonical
from raft_lab.kube.api.errors import ApiError, bad_request, store_failed
from raft_lab.kube.api.fields import STRUCTS
from raft_lab.kube.api.kinds import KINDS, Kind
from raft_lab.kube.api.requests import Object
from raft_lab.kv.protocol.responses import KeyValue


def kind_of(resource: str) -> Kind:
    """Return the kind with this plural."""
    if resource not in KINDS:
        raise ApiError(404, "NotFound", f"the server could not find the requested resource ({resource})")
    return KINDS[resource]


def read_object(kind: Kind, given: Any) -> Canonical:
    """Return a client's object in canonical form, and the unknown fields that it had. Or raise an `ApiError`."""
    if not isinstance(given, dict):
        raise bad_request(f"a {kind.name} is an object, not {json.dumps(given, default=str)[:40]}")
    _check_matches("API version", given.get("apiVersion"), kind.api_version)
    _check_matches("kind", given.get("kind"), kind.name)
    fields, unknown_fields = canonical(kind.name, given)
    return Canonical({"kind": kind.name, "apiVersion": kind.api_version, **fields}, unknown_fields)


def _check_matches(what: str, given: object, expected: str) -> None:
    if given not in (None, "", expected):
        raise bad_request(f"the {what} in the data ({given}) does not match the expected {what} ({expected})")


def to_store(obj: Object) -> bytes:
    """Return the bytes to store: JSON without the resourceVersion, since etcd keeps the revision of each key."""
    meta = {name: value for name, value in obj["metadata"].items() if name != "resourceVersion"}
    return json.dumps({**obj, "metadata": meta}, separators=(",", ":"), ensure_ascii=False).encode()


def from_store(kv: KeyValue, revision: int = 0) -> Object:
    """Return a stored object. Its resourceVersion is `revision`, or by default the revision of the key."""
    try:
        return with_resource_version(json.loads(kv.value), revision or kv.mod_revision)
    except (ValueError, TypeError, KeyError, AttributeError):
        raise store_failed(f"{kv.key.decode(errors='replace')} holds no object of Kubernetes") from None


def with_resource_version(obj: Object, revision: int) -> Object:
    """Return the object with this resourceVersion, in the usual order of fields."""
    meta = {**obj["metadata"], "resourceVersion": str(revision)}
    return {**obj, "metadata": {name: meta[name] for name in STRUCTS["ObjectMeta"] if name in meta}}
