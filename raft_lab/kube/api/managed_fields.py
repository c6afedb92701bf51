"""Which client owns which fields: metadata.managedFields, and server-side apply, which uses it.

A client owns the fields that it writes. An apply lists every field the caller wants to own. Fields it owned before and
now omits are removed, unless another manager owns them too. Setting a field to another value than its owner did is a
conflict. Each key of a map has its own owners. A list is owned as a whole, except for the lists in metadata
(structured-merge-diff, merge/update.go; apimachinery, pkg/util/managedfields).
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, TypeAlias

from raft_lab.base.values import Value
from raft_lab.kube.api.errors import ApiError, bad_request
from raft_lab.kube.api.fields import canonical, print_time
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.patches import MERGE_KEYS, merged, patched
from raft_lab.kube.api.requests import Object
from raft_lab.kube.api.validation import annotations_are_too_long

Path: TypeAlias = tuple[str, ...]
"""The path of a value: `f:name` for a field, `k:{…}` for the list item with that key, `v:…` for an item of a set."""

SERVER_OWNED = (  # metadata that only the server may set
    "name", "generateName", "namespace", "uid", "generation",
    "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
)  # fmt: skip
_UNMANAGED = {("f:apiVersion",), ("f:kind",)} | {  # fields that no client owns
    ("f:metadata", f"f:{name}")
    for name in (*SERVER_OWNED, "selfLink", "resourceVersion", "managedFields")
    if name != "generateName"
}
_LISTS = {tuple(f"f:{name}" for name in path): key for path, key in MERGE_KEYS.items()}
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


class Manager(Value):
    """A client that owns fields, and how it wrote them: "Apply", or "Update" for every other kind of write."""

    name: str
    operation: str


class ManagedPaths(Value):
    """The fields that a manager owns."""

    paths: frozenset[Path]
    time: str  # when it last changed them; "" if the client did not say


def leaves(obj: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yield the path and value of every field that can have an owner."""
    if path in _UNMANAGED:
        return
    if isinstance(obj, dict):
        for name, inner in obj.items():
            yield from leaves(inner, (*path, f"f:{name}"))
    elif path in _LISTS and isinstance(obj, list):
        for item in obj:
            yield (*path, _item(item, _LISTS[path])), item
    else:
        yield path, obj


def _item(item: Any, key: str) -> str:
    if key:
        return "k:" + json.dumps({key: item.get(key, "") if isinstance(item, dict) else ""}, separators=(",", ":"))
    return "v:" + json.dumps(item)


def apply(kind: Kind, before: Object | None, patch: Any, manager: str, force: bool) -> tuple[Object, frozenset[Path]]:
    """Apply a patch. Return the new object, and the fields that the patch sets.

    Raise an `ApiError` if another manager gave a field another value (409), or the patch is invalid (400, 422 or 500).
    """
    live = before or {"metadata": {}}
    after = patched(live, patch, "apply")
    unknown: list[str] = []
    asked, given = canonical(kind.name, patch, unknown), {path for path, _ in leaves(patch)}
    if asked["metadata"].get("managedFields"):
        raise bad_request("metadata.managedFields must be nil")
    if unknown:
        target = f"{asked['metadata'].get('namespace', '')}/{asked['metadata'].get('name', '')}; {kind.api_version}"
        wrong = "\n  ".join(f".{path}: field not declared in schema" for path in unknown)
        raise ApiError(500, "", f"failed to create typed patch object ({target}, Kind={kind.name}): {wrong}")
    wanted = {path: value for path, value in leaves(asked) if path in given}
    others, stands = _read(live), dict(leaves(live))
    mine = others.pop(Manager(manager, "Apply"), ManagedPaths(frozenset(), "")).paths
    applied_before = _applied_by_kubectl(live, stands) if manager == "kubectl" else set()
    conflicts = [
        (other, path)
        for other, managed in others.items()
        for path in sorted(managed.paths)
        if path in wanted and stands.get(path) != wanted[path] and path not in applied_before
    ]
    if conflicts and not force:
        raise _conflict(kind.api_version, conflicts)
    kept = frozenset(wanted).union(*(managed.paths for managed in others.values()))
    for path in mine - kept:
        after = _removed(after, path)
    if manager == "kubectl" and after.get("metadata", {}).get("annotations", {}).get(LAST_APPLIED):
        after = _with_last_applied(after, patch)
    return after, frozenset(wanted)


def _applied_by_kubectl(live: Object, stands: Mapping[Path, Any]) -> set[Path]:
    """Return the fields that still have the value of kubectl's last client-side apply.

    A server-side apply of kubectl takes them over. Other clients have changed the rest since.
    """
    try:
        last = json.loads(live["metadata"].get("annotations", {}).get(LAST_APPLIED, ""))
        return {path for path, value in leaves(last) if stands.get(path) == value}
    except (ValueError, RecursionError):
        return set()


def _with_last_applied(obj: Object, patch: Object) -> Object:
    """Return the object with the patch in the annotation that kubectl's next client-side apply compares with.

    Like Kubernetes, drop the annotation if the patch is too long for it.
    """
    last = merged(patch, {"metadata": {"annotations": {LAST_APPLIED: None}}})
    text = json.dumps(last, separators=(",", ":"), sort_keys=True, ensure_ascii=False) + "\n"
    annotations = {**obj["metadata"]["annotations"], LAST_APPLIED: text}
    if annotations_are_too_long(annotations):
        del annotations[LAST_APPLIED]
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}


def _conflict(api_version: str, conflicts: list[tuple[Manager, Path]]) -> ApiError:
    """Report conflicts in the words of apimachinery (util/managedfields/internal/conflict.go), which kubectl parses."""
    using = {"Apply": "", "Update": f" using {api_version}"}
    told = [(f'"{manager.name}"{using[manager.operation]}', _dotted(path)) for manager, path in conflicts]
    causes = [{"reason": "FieldManagerConflict", "message": f"conflict with {who}", "field": at} for who, at in told]
    if len(told) == 1:
        message = f"Apply failed with 1 conflict: conflict with {told[0][0]}: {told[0][1]}"
    else:
        lines = []
        for name in sorted({who for who, _ in told}):
            lines += [f"conflicts with {name}:", *(f"- {field}" for who, field in told if who == name)]
        message = f"Apply failed with {len(told)} conflicts: " + "\n".join(lines)
    return ApiError(409, "Conflict", message, {"causes": causes})


def _dotted(path: Path) -> str:
    """Format a path for people, such as .spec.holderIdentity."""
    parts = []
    for element in path:
        if element.startswith("f:"):
            parts.append(f".{element[2:]}")
        elif element.startswith("k:"):
            parts.append("[" + ",".join(f"{k}={json.dumps(v)}" for k, v in json.loads(element[2:]).items()) + "]")
        else:
            parts.append(f"[={element[2:]}]")
    return "".join(parts)


def _removed(obj: Any, path: Path) -> Any:
    """Return the object without the value at this path."""
    first, *rest = path
    if isinstance(obj, list):
        return [item for item in obj if first not in (_item(item, "uid"), _item(item, ""))]
    name = first.removeprefix("f:")
    if not isinstance(obj, dict) or name not in obj:
        return obj
    if not rest:
        return {other: value for other, value in obj.items() if other != name}
    return {**obj, name: _removed(obj[name], tuple(rest))}


def update_managed_fields(
    kind: Kind, before: Object | None, after: Object, name: str, now_us: int, applied: frozenset[Path] | None = None
) -> Object:
    """Return the object to write, `after`, with up-to-date metadata.managedFields. Its own replace those of `before`.

    `name` is the client that writes, or "" to record no owner. A server-side apply wants to own the fields `applied`.
    """
    said = after["metadata"].get("managedFields")
    managers = _read(after) if said else _read(before) if before is not None else {}
    was, stands = dict(leaves(before)) if before is not None else {}, dict(leaves(after))
    changed = {path for path, value in stands.items() if was.get(path) != value}
    if applied is not None:
        changed &= applied  # the server itself has set the rest, such as kubectl's annotation
    gone = was.keys() - stands.keys()
    if name:
        manager = Manager(name, "Update" if applied is None else "Apply")
        held = managers.get(manager, ManagedPaths(frozenset(), ""))
        mine = (held.paths | changed) - gone if applied is None else applied
        managers = {who: replace(known, paths=known.paths - changed - gone) for who, known in managers.items()}
        is_as_before = mine == held.paths and not (changed or gone)
        managers[manager] = held if is_as_before else ManagedPaths(frozenset(mine), print_time(now_us))
    entries = [_entry(kind, who, managed) for who, managed in managers.items() if managed.paths]
    meta = {name: value for name, value in after["metadata"].items() if name != "managedFields"}
    return {**after, "metadata": {**meta, "managedFields": entries} if entries else meta}


def _read(obj: Object) -> dict[Manager, ManagedPaths]:
    found = {}
    for entry in obj["metadata"].get("managedFields", []):
        if entry.get("operation") in ("Apply", "Update") and not entry.get("subresource"):
            manager = Manager(entry.get("manager", ""), entry["operation"])
            found[manager] = ManagedPaths(frozenset(_paths(entry.get("fieldsV1", {}))), entry.get("time", ""))
    return found


def _paths(tree: Mapping[str, Any], path: Path = ()) -> Iterator[Path]:
    """Yield the paths in a FieldsV1 tree. A "." in the tree means the map itself."""
    for element, inner in tree.items():
        if isinstance(inner, dict) and set(inner) - {"."} and not element.startswith("k:"):
            yield from _paths(inner, (*path, element))
        elif element != ".":
            yield (*path, element)


def _entry(kind: Kind, manager: Manager, managed: ManagedPaths) -> Object:
    tree: Object = {}
    for path in sorted(managed.paths):
        place = tree
        for element in path:
            place = place.setdefault(element, {})
    since = {"time": managed.time} if managed.time else {}
    return {"manager": manager.name, "operation": manager.operation, "apiVersion": kind.api_version,
            **since, "fieldsType": "FieldsV1", "fieldsV1": tree}  # fmt: skip
