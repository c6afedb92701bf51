"""Paths of the fields that clients can own, in the notation of metadata.managedFields.

Each key of a map has its own path. A list is one field, except for the lists in metadata, whose items have paths.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from raft_lab.kube.api.patches import MERGE_KEYS

Path = tuple[str, ...]
"""The path of a value: `f:name` for a field, `k:{…}` for the list item with that key, `v:…` for an item of a set."""

SERVER_OWNED = (  # the metadata that an update cannot change
    "name", "generateName", "namespace", "uid", "generation",
    "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
)  # fmt: skip
_UNOWNED_METADATA = {*SERVER_OWNED, "selfLink", "resourceVersion", "managedFields"} - {"generateName"}
_UNOWNED = {("f:apiVersion",), ("f:kind",)} | {("f:metadata", f"f:{name}") for name in _UNOWNED_METADATA}
_MERGE_KEY_OF_LIST = {tuple(f"f:{name}" for name in names): key for names, key in MERGE_KEYS.items()}


def leaves(obj: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yield the path and value of every field that can have an owner."""
    if path in _UNOWNED:
        return
    if isinstance(obj, dict):
        for name, inner in obj.items():
            yield from leaves(inner, (*path, f"f:{name}"))
    elif path in _MERGE_KEY_OF_LIST and isinstance(obj, list):
        for item in obj:
            yield (*path, _item_element(item, _MERGE_KEY_OF_LIST[path])), item
    else:
        yield path, obj


def without(obj: Any, path: Path) -> Any:
    """Return the object without the value at this path."""
    first, *rest = path
    if isinstance(obj, list):
        merge_key = "uid" if first.startswith("k:") else ""  # the items are owner references, or strings
        return [item for item in obj if _item_element(item, merge_key) != first]
    name = first.removeprefix("f:")
    if not isinstance(obj, dict) or name not in obj:
        return obj
    if not rest:
        return {other: value for other, value in obj.items() if other != name}
    return {**obj, name: without(obj[name], tuple(rest))}


def dotted(path: Path) -> str:
    """Format a path for people, such as .spec.holderIdentity."""
    parts = []
    for element in path:
        notation, text = element[:2], element[2:]
        if notation == "f:":
            parts.append(f".{text}")
        elif notation == "k:":
            keys = ",".join(f"{name}={json.dumps(value)}" for name, value in json.loads(text).items())
            parts.append(f"[{keys}]")
        else:
            parts.append(f"[={text}]")
    return "".join(parts)


def as_tree(paths: Iterable[Path]) -> dict[str, Any]:
    """Return paths as a FieldsV1 tree of nested dicts."""
    tree: dict[str, Any] = {}
    for path in sorted(paths):
        node = tree
        for element in path:
            node = node.setdefault(element, {})
    return tree


def paths_in(tree: Mapping[str, Any], path: Path = ()) -> Iterator[Path]:
    """Yield the paths in a FieldsV1 tree. A "." in the tree means the map itself, and has no path here."""
    for element, subtree in tree.items():
        has_children = isinstance(subtree, dict) and any(child != "." for child in subtree)
        is_list_item = element.startswith("k:")  # an item is owned as a whole
        if has_children and not is_list_item:
            yield from paths_in(subtree, (*path, element))
        elif element != ".":
            yield (*path, element)


def _item_element(item: Any, merge_key: str) -> str:
    """Return the element of a path that names an item of a list. A set of strings has the merge key ""."""
    if not merge_key:
        return "v:" + json.dumps(item)
    identity = item.get(merge_key, "") if isinstance(item, dict) else ""
    return "k:" + json.dumps({merge_key: identity}, separators=(",", ":"))
