"""A value as its difference from the one before it. A step changes little, although a user's data may be large.

{"value": …}                                    the whole new value, in a form of own_values.py
{"first": 3, "last": 1, "between": […]}         a list that keeps its first three items and its last one
{"without": […], "add": […]}                    a set
{"without": […], "with": [[key, patch], …]}     a dict. A key that is in both moves to the end.
"""

from itertools import chain, compress, filterfalse, repeat
from operator import is_not
from typing import Any

from raft_lab.base.own_data import count_identical
from raft_lab.base.shared_map import MAX_SHARED_CHANGES, sharing_items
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
    are_other_objects = map(is_not, new.values(), chain(kept.values(), repeat(ABSENT)))
    for key in compress(new, are_other_objects):
        before, item = kept.get(key, ABSENT), new[key]
        if not is_same(before, item):
            changes.append([own(key), patch_between(before, item, own)])
    removed = () if kept is old else filterfalse(kept.__contains__, old)
    return {"without": [own(key) for key in removed], "with": changes}


def _kept_in_order(old: FrozenMap[Any, Any], new: FrozenMap[Any, Any]) -> dict[Any, Any]:
    """Return the old items of the keys with which `new` begins, as long as these are in their old order."""
    if is_same(tuple(old), tuple(new)[: len(old)]):  # as usual
        return old
    remaining = tuple(filter(new.__contains__, old))
    if is_same(remaining, tuple(new)[: len(remaining)]):  # none has moved
        return dict(zip(remaining, map(old.__getitem__, remaining), strict=True))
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
            return _patched_dict(old, decode(removed, tuple[Any, ...]), changes)
    raise ValueError(f"{patch!r:.200} is no change of a value")


def _patched_dict(old: Any, removed: tuple[Any, ...], changes: list[Any]) -> Any:
    if type(old) is FrozenMap and not removed and len(changes) <= MAX_SHARED_CHANGES:  # as usual
        for encoded_key, change in changes:
            key = decode(encoded_key, Any)
            old = old.with_item(key, patched(old.get(key, ABSENT), change))
        return old
    items = dict(old)
    for key in removed:
        del items[key]
    for encoded_key, change in changes:
        key = decode(encoded_key, Any)
        items[key] = patched(items.get(key, ABSENT), change)
    return FrozenDict(items, old.form) if type(old) is FrozenDict else sharing_items(old, FrozenMap(items))
