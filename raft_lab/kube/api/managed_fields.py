"""Which client owns which fields of an object: metadata.managedFields.

A client owns the fields that it has written, until another client changes them. Server-side apply builds on this
(structured-merge-diff, merge/update.go; apimachinery, pkg/util/managedfields).
"""

from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.kube.api.field_paths import Path, as_tree, leaves, paths_in
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.requests import Object
from raft_lab.kube.api.times import print_time

APPLY = "Apply"
UPDATE = "Update"  # every other kind of write


class Manager(Value):
    """A client that owns fields, and how it wrote them."""

    name: str
    operation: str  # `APPLY` or `UPDATE`


class OwnedFields(Value):
    """The fields that a manager owns."""

    paths: frozenset[Path] = frozenset()
    time: str = ""  # when it last changed them; "" if the client did not say


Owners = dict[Manager, OwnedFields]


def owners_of(obj: Object) -> Owners:
    """Return what an object's metadata.managedFields says."""
    owners = {}
    for entry in obj["metadata"].get("managedFields", []):
        if entry.get("operation") in (APPLY, UPDATE) and not entry.get("subresource"):
            manager = Manager(entry.get("manager", ""), entry["operation"])
            owners[manager] = OwnedFields(frozenset(paths_in(entry.get("fieldsV1", {}))), entry.get("time", ""))
    return owners


def update_managed_fields(
    kind: Kind, before: Object | None, after: Object, writer: str, now_us: int, applied: frozenset[Path] | None = None
) -> Object:
    """Return `after` with up-to-date metadata.managedFields.

    Args:
        kind: the object's kind.
        before: the stored object; None if it is new.
        after: the object to write. If it has managedFields, they replace those of `before`.
        writer: the name of the client that writes; "" to record no owner.
        now_us: the time of the write.
        applied: the fields that a server-side apply wants to own; None for other writes.
    """
    owners: Owners = {}
    if after["metadata"].get("managedFields"):
        owners = owners_of(after)
    elif before is not None:
        owners = owners_of(before)
    if writer:
        owners = _owners_after_write(owners, before or {}, after, writer, now_us, applied)

    meta = {name: value for name, value in after["metadata"].items() if name != "managedFields"}
    entries = [_entry(kind, manager, owned) for manager, owned in owners.items() if owned.paths]
    if entries:
        meta["managedFields"] = entries
    return {**after, "metadata": meta}


def _owners_after_write(
    owners: Owners, before: Object, after: Object, writer: str, now_us: int, applied: frozenset[Path] | None
) -> Owners:
    """Give the changed fields to the writer, and take the removed ones away from everyone."""
    old_values = dict(leaves(before))
    new_values = dict(leaves(after))
    changed = {path for path, value in new_values.items() if old_values.get(path) != value}
    removed = old_values.keys() - new_values.keys()

    manager = Manager(writer, UPDATE if applied is None else APPLY)
    owned_before = owners.get(manager, OwnedFields())
    if applied is None:
        paths = (owned_before.paths | changed) - removed
    else:
        paths = applied
        changed &= applied  # the server itself has set the rest, such as kubectl's annotation

    new_owners = {other: replace(owned, paths=owned.paths - changed - removed) for other, owned in owners.items()}
    if changed or removed or paths != owned_before.paths:
        new_owners[manager] = OwnedFields(paths, print_time(now_us))
    else:
        new_owners[manager] = owned_before  # with its old time, so that a write without changes stays one
    return new_owners


def _entry(kind: Kind, manager: Manager, owned: OwnedFields) -> Object:
    entry = {"manager": manager.name, "operation": manager.operation, "apiVersion": kind.api_version}
    if owned.time:
        entry["time"] = owned.time
    return {**entry, "fieldsType": "FieldsV1", "fieldsV1": as_tree(owned.paths)}
