"""Turn numpy's numbers, texts and truth values into Python's own.

Comparing two numpy values gives `np.True_`, and sorting indexes gives `np.int64`. A student rightly takes these for a
bool and an int. But runs are saved and sent as JSON, so only Python's own values may leave a handler.
"""

import copy
from dataclasses import fields, is_dataclass
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.raft.log import Log


def without_numpy(value: Any) -> Any:
    """Return `value` with Python's own values in place of numpy's single values. Other arrays stay as they are.

    This looks inside plain tuples, lists, sets and dicts, logs and dataclasses.
    If there is nothing to replace, return the very same object.
    """
    kind = type(value)
    if kind in (int, str, bool, type(None)):
        return value
    if kind.__module__ == "numpy" and getattr(value, "shape", None) == ():
        return value.item()
    if kind in (tuple, list, set, frozenset):
        items = _converted(list(value))
        return value if items is None else kind(items)
    if kind in (dict, FrozenMap):
        pairs = _converted(list(value.items()))
        return value if pairs is None else kind(pairs)
    if kind is Log:
        # A log that was truncated at one of numpy's numbers has such a number as its last index.
        parts = _converted([value.snapshot, [entry for _, entry in value], value.last_index])
        return value if parts is None else Log(*parts[:2])
    if is_dataclass(kind):
        return _dataclass_without_numpy(value)
    return value


def _dataclass_without_numpy(value: Any) -> Any:
    names = [field.name for field in fields(value)]
    parts = _converted([getattr(value, name, None) for name in names])
    if parts is None:
        return value
    changed = copy.copy(value)
    for name, part in zip(names, parts, strict=True):
        object.__setattr__(changed, name, part)  # most of these classes are frozen
    return changed


def _converted(parts: list[Any]) -> list[Any] | None:
    """Return the parts without numpy's values, or None if they contain none."""
    converted = [without_numpy(part) for part in parts]
    return None if all(new is old for new, old in zip(converted, parts, strict=True)) else converted
