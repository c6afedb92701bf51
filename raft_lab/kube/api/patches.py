"""The four kinds of patches that Kubernetes accepts."""

import json
from collections.abc import Callable
from typing import Any

from raft_lab.kube.api.errors import bad_request, invalid_patch, invalid_value, required
from raft_lab.kv.protocol.errors import MissingLibrary


def patched(obj: Any, patch: Any, how: str) -> Any:
    """Return the patched object. The original stays unchanged."""
    if how not in PATCHES:
        raise bad_request(f"a patch is one of {', '.join(PATCHES)}, not {how!r}")
    if how != "json" and not isinstance(patch, dict):
        raise bad_request(f"a {how} patch is an object, not {json.dumps(patch, default=str)[:40]}")
    try:
        return PATCHES[how](obj, patch)
    except TypeError as error:
        raise bad_request(f"a directive or a key in the {how} patch has the wrong type: {error}") from None


def merged(obj: Any, patch: Any) -> Any:
    """Apply a JSON merge patch: remove what is null, merge objects, and replace everything else (RFC 7386)."""
    if not isinstance(patch, dict):
        return patch
    result = dict(obj) if isinstance(obj, dict) else {}
    for name, change in patch.items():
        if change is None:
            result.pop(name, None)
        else:
            result[name] = merged(result.get(name), change)
    return result


MERGE_KEYS = {("metadata", "ownerReferences"): "uid", ("metadata", "finalizers"): ""}
"""Lists whose items are merged, and the field that identifies an item ("" for strings). Other lists are replaced."""


def strategically_merged(obj: Any, patch: Any, path: tuple[str, ...] = ()) -> Any:
    """Apply Kubernetes' strategic merge patch: a merge patch that also merges lists by key and understands directives.

    The directives are `$patch: replace`, `$patch: delete`, `$retainKeys` and `$deleteFromPrimitiveList/<field>`.
    `$setElementOrder/<field>` is ignored, since new items are added at the end anyway.
    """
    if not isinstance(patch, dict):
        return patch
    directive = patch.get("$patch", "merge")
    change = {name: value for name, value in patch.items() if name not in ("$patch", "$retainKeys")}
    if directive == "delete":
        return {}
    if directive == "replace":
        return merged({}, change)
    if directive != "merge":
        raise bad_request(f'Unknown patch type: "{directive}" in {json.dumps(patch)}')
    result = dict(obj) if isinstance(obj, dict) else {}
    if "$retainKeys" in patch:
        result = {name: value for name, value in result.items() if name in patch["$retainKeys"]}
    for name, value in change.items():
        _merge_field(result, name, value, path)
    return result


def _merge_field(obj: dict[str, Any], name: str, value: Any, path: tuple[str, ...]) -> None:
    """Apply one field of a strategic merge patch to `obj`, the object at `path`, in place."""
    field_path = (*path, name)
    if name.startswith("$deleteFromPrimitiveList/"):
        field = name.partition("/")[2]
        obj[field] = [item for item in obj.get(field, []) if item not in value]
    elif value is None:
        obj.pop(name, None)
    elif field_path in MERGE_KEYS and isinstance(value, list):
        obj[name] = _merged_list(obj.get(name, []), value, MERGE_KEYS[field_path])
    elif name.startswith("$setElementOrder/"):
        pass  # new items are always added at the end
    else:
        obj[name] = strategically_merged(obj.get(name), value, field_path)


def _merged_list(items: list[Any], changes: list[Any], key: str) -> list[Any]:
    """Merge `changes` into a list whose items are identified by the field `key`."""
    if not key:  # a set of strings
        return [*items, *(text for text in changes if text not in items)]
    if any(isinstance(change, dict) and change.get("$patch") == "replace" for change in changes):
        return [change for change in changes if "$patch" not in change]
    by_key = {item.get(key): item for item in items}
    for change in changes:
        if not isinstance(change, dict) or key not in change:
            raise bad_request(f"map: {json.dumps(change)} does not contain declared merge key: {key}")
        if change.get("$patch") == "delete":
            by_key.pop(change[key], None)
        else:
            by_key[change[key]] = strategically_merged(by_key.get(change[key]), change)
    return list(by_key.values())


def json_patched(obj: Any, operations: Any) -> Any:
    """Apply a list of operations, or none of them if one fails (RFC 6902)."""
    try:
        import jsonpatch
        import jsonpointer
    except ImportError:
        raise MissingLibrary("a JSON patch takes jsonpatch") from None
    try:
        return jsonpatch.apply_patch(obj, operations)
    except (jsonpatch.InvalidJsonPatch, TypeError, AttributeError) as error:
        raise bad_request(f"a JSON patch is a list of operations with op and path: {error}") from None
    except (jsonpatch.JsonPatchException, jsonpointer.JsonPointerException) as error:
        raise invalid_patch(invalid_value("patch", json.dumps(operations), str(error))) from None


def applied(obj: Any, patch: dict[str, Any]) -> Any:
    """Apply a patch like server-side apply, but without owners (see apply.py)."""
    for field in ("apiVersion", "kind"):
        if not patch.get(field):
            raise invalid_patch(required(field))
    return strategically_merged(obj, patch)


PATCHES: dict[str, Callable[[Any, Any], Any]] = {  # the functions that apply a patch, by kind of patch
    "json": json_patched,
    "merge": merged,
    "strategic": strategically_merged,
    "apply": applied,
}
