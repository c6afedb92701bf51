"""Server-side apply: a patch that lists every field that its sender wants to own.

Fields that the sender owned before and now omits are removed, unless another manager owns them, too. Setting a field
to another value than its owner did is a conflict.
"""

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from raft_lab.kube.api.canonical import canonical
from raft_lab.kube.api.errors import ApiError, bad_request
from raft_lab.kube.api.field_paths import Path, dotted, leaves, without
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.managed_fields import APPLY, Manager, OwnedFields, Owners, owners_of
from raft_lab.kube.api.patches import merged, patched
from raft_lab.kube.api.requests import Object
from raft_lab.kube.api.validation import annotations_are_too_long

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"


class _Conflict(NamedTuple):
    """A field that the patch would change, but that another manager owns. Both are formatted for people."""

    owner: str
    field: str


def apply(kind: Kind, before: Object | None, patch: Any, manager: str, force: bool) -> tuple[Object, frozenset[Path]]:
    """Apply a patch. Return the new object, and the fields that the patch sets.

    Raise an `ApiError` if another manager gave a field another value (409), or the patch is invalid (400, 422 or 500).
    """
    live = before or {"metadata": {}}
    after = patched(live, patch, "apply")
    applied = _applied_values(kind, patch)
    other_owners = owners_of(live)
    owned_before = other_owners.pop(Manager(manager, APPLY), OwnedFields()).paths

    conflicts = _conflicts(kind, live, applied, manager, other_owners)
    if conflicts and not force:
        raise _conflict_error(conflicts)

    still_owned = set(applied)
    for owned in other_owners.values():
        still_owned |= owned.paths
    for path in owned_before - still_owned:
        after = without(after, path)

    # If kubectl has also applied this object on the client side, keep its record of the last apply up to date.
    if manager == "kubectl" and after.get("metadata", {}).get("annotations", {}).get(LAST_APPLIED):
        after = _with_last_applied(after, patch)
    return after, frozenset(applied)


def _applied_values(kind: Kind, patch: Object) -> dict[Path, Any]:
    """Check a patch, and return the fields that it sets, with their canonical values."""
    canonical_patch, unknown = canonical(kind.name, patch)
    meta = canonical_patch["metadata"]
    if meta.get("managedFields"):
        raise bad_request("metadata.managedFields must be nil")
    if unknown:
        target = f"{meta.get('namespace', '')}/{meta.get('name', '')}; {kind.api_version}, Kind={kind.name}"
        problems = "\n  ".join(f".{path}: field not declared in schema" for path in unknown)
        raise ApiError(500, "", f"failed to create typed patch object ({target}): {problems}")
    # The canonical form also has the required fields that the patch leaves out. The sender does not own those.
    given_paths = {path for path, _ in leaves(patch)}
    return {path: value for path, value in leaves(canonical_patch) if path in given_paths}


def _conflicts(kind: Kind, live: Object, applied: Mapping[Path, Any], manager: str, others: Owners) -> list[_Conflict]:
    """Return the fields that the patch would change, and that other managers own."""
    live_values = dict(leaves(live))
    changed = {path for path, value in applied.items() if live_values.get(path) != value}
    if manager == "kubectl":
        changed -= _applied_by_kubectl(live, live_values)
    conflicts = []
    for other, owned in others.items():
        owner = f'"{other.name}"' if other.operation == APPLY else f'"{other.name}" using {kind.api_version}'
        conflicts += [_Conflict(owner, dotted(path)) for path in sorted(owned.paths & changed)]
    return conflicts


def _conflict_error(conflicts: list[_Conflict]) -> ApiError:
    """Report conflicts in the words of apimachinery (util/managedfields/internal/conflict.go), which kubectl parses."""
    if len(conflicts) == 1:
        message = f"Apply failed with 1 conflict: conflict with {conflicts[0].owner}: {conflicts[0].field}"
    else:
        lines = []
        for owner in sorted({conflict.owner for conflict in conflicts}):
            lines.append(f"conflicts with {owner}:")
            lines += [f"- {conflict.field}" for conflict in conflicts if conflict.owner == owner]
        message = f"Apply failed with {len(conflicts)} conflicts: " + "\n".join(lines)
    causes = [
        {"reason": "FieldManagerConflict", "message": f"conflict with {conflict.owner}", "field": conflict.field}
        for conflict in conflicts
    ]
    return ApiError(409, "Conflict", message, {"causes": causes})


def _applied_by_kubectl(live: Object, live_values: Mapping[Path, Any]) -> set[Path]:
    """Return the fields that still have the value of kubectl's last client-side apply.

    A server-side apply of kubectl takes them over without a conflict. Other clients have changed the rest since.
    """
    try:
        last_applied = json.loads(live["metadata"].get("annotations", {}).get(LAST_APPLIED, ""))
        return {path for path, value in leaves(last_applied) if live_values.get(path) == value}
    except (ValueError, RecursionError):
        return set()


def _with_last_applied(obj: Object, patch: Object) -> Object:
    """Return the object with the patch in the annotation that kubectl's next client-side apply compares with.

    Like Kubernetes, drop the annotation if the patch is too long for it.
    """
    without_annotation = merged(patch, {"metadata": {"annotations": {LAST_APPLIED: None}}})
    text = json.dumps(without_annotation, separators=(",", ":"), sort_keys=True, ensure_ascii=False) + "\n"
    annotations = {**obj["metadata"]["annotations"], LAST_APPLIED: text}
    if annotations_are_too_long(annotations):
        del annotations[LAST_APPLIED]
    return {**obj, "metadata": {**obj["metadata"], "annotations": annotations}}
