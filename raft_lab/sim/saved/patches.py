"""A value as its difference from the one before it. A step changes little, although a user's data may be large.

{"value": …}                                    the whole new value, in a form of own_values.py
{"first": 3, "last": 1, "between": […]}         a list that keeps its first three items and its last one
{"without": […], "add": […]}                    a set
{"without": […], "with": [[key, patch], …]}     a dict. A key that is in both moves to the end.
"""

from typing import Any

from raft_lab.base.own_data import count_identical
from raft_lab.base.shared_map import sharing_items
from raft_lab.base.values import ABSENT, FrozenDict, FrozenList, FrozenMap, FrozenSet, is_same
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.values import decode


def patch_between(old: Any, new: Any, own: Encoder) -> dict[str, Any]:
    """Return what `patched` needs to make `new` from `old`, as JSON."""
    kind = type(new) if type(old) is type(new) else None
    if kind in (FrozenList, tuple):
        first = count_identical(old, new)
        last = count_identical(old[first:][::-1], new[first:][::-1])
        return {"first": first, "last": last, "between": [own(item) for item in new[first : len(new) - last]]}
    if kind is FrozenSet:
        return {"without": own(frozenset(old - new))["set"], "add": own(frozenset(new - old))["set"]}
    if kind is FrozenMap or (kind is FrozenDict and is_same(old.form, new.form)):
        return _patch_of_dict(old, new, own)
    return {"value": own(new)}


def _patch_of_dict(old: FrozenMap[Any, Any], new: FrozenMap[Any, Any], own: Encoder) -> dict[str, Any]:
    kept = _kept_in_order(old, new)
    changes = []
    for key, item in new.items():
        before = kept.get(key, ABSENT)
        if before is not item and not is_same(before, item):
            changes.append([own(key), patch_between(before, item, own)])
    return {"without": [own(key) for key in old if key not in kept], "with": changes}


def _kept_in_order(old: FrozenMap[Any, Any], new: FrozenMap[Any, Any]) -> dict[Any, Any]:
    """Return the old items of the keys with which `new` begins, as long as these are in their old order."""
    if is_same(tuple(old), tuple(new)[: len(old)]):  # as usual
        return old
    kept = {}
    later_keys = iter(old)
    for key in new:
        if not any(is_same(key, old_key) for old_key in later_keys):
            break
        kept[key] = old[key]
    return kept


def patched(old: Any, patch: Any) -> Any:
    """Return the value that a patch makes from `old`. If it does not fit, raise a `TypeError` or a `ValueError`."""
    match patch:
        case {"value": whole}:
            return decode(whole, Any)
        case {"first": int(first), "last": int(last), "between": items} if 0 <= first <= first + last <= len(old):
            return type(old)((*old[:first], *decode(items, tuple[Any, ...]), *old[len(old) - last :]))
        case {"without": removed, "add": added}:
            return FrozenSet(old - decode(removed, frozenset[Any]) | decode(added, frozenset[Any]))
        case {"without": removed, "with": changes}:
            items = dict(old)
            for key in decode(removed, tuple[Any, ...]):
                del items[key]
            for encoded_key, change in changes:
                key = decode(encoded_key, Any)
                items[key] = patched(items.get(key, ABSENT), change)
            return FrozenDict(items, old.form) if type(old) is FrozenDict else sharing_items(old, FrozenMap(items))
    raise ValueError(f"{patch!r:.200} is no change of a value")
