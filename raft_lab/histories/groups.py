"""Split a history into groups of operations that can be checked separately, because they share no keys.

A history is linearizable if each such group is (Herlihy and Wing's locality).
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.models.model import Model
from raft_lab.histories.operation import Operation


@dataclass(eq=False)
class _Group:
    """Operations that must be checked together, and all keys that they touch."""

    keys: list[Any] = field(default_factory=list)
    operations: list[Operation] = field(default_factory=list)


def independent_groups(operations: Iterable[Operation], model: Model) -> list[list[Operation]]:
    """Return the groups, the smallest first. Leave out operations that cannot affect the verdict.

    Raises:
        HistoryError: if the model does not know the kind of an operation.
    """
    relevant = [operation for operation in operations if _is_relevant(operation, model)]
    touched_keys = [model.keys(operation) for operation in relevant]
    if None in touched_keys:  # an operation that may touch any key joins all groups
        return [relevant]

    group_of_key: dict[Any, _Group] = {}
    for operation, keys in zip(relevant, touched_keys, strict=True):
        if keys and len(keys) == 1 and keys[0] in group_of_key:
            group_of_key[keys[0]].operations.append(operation)
        else:  # operations without any key share the group of the key None
            _add(operation, keys or (None,), group_of_key)
    distinct_groups = dict.fromkeys(group_of_key.values())
    return sorted((group.operations for group in distinct_groups), key=len)


def _is_relevant(operation: Operation, model: Model) -> bool:
    """Return whether an operation can affect the verdict. A failed one cannot, nor can a read without an answer."""
    if operation.kind not in model.kinds:
        known = ", ".join(sorted(model.kinds))
        raise HistoryError(f"a {model.name} supports {known}, but {operation.client} sent {operation.kind!r}")
    if operation.failed:
        return False
    if model.validate is not None:
        model.validate(operation)
    return not (operation.unknown and model.reads(operation))


def _add(operation: Operation, keys: tuple[Any, ...], group_of_key: dict[Any, _Group]) -> None:
    """Add an operation, and merge the groups of its keys. The largest group takes in the others, which is fastest."""
    existing = [group_of_key[key] for key in keys if key in group_of_key]
    merged = max(existing, key=lambda group: len(group.keys)) if existing else _Group()
    merged.operations.append(operation)
    for key in keys:
        group = group_of_key.get(key)
        if group is None:
            merged.keys.append(key)
            group_of_key[key] = merged
        elif group is not merged:
            merged.operations += group.operations
            merged.keys += group.keys
            group_of_key.update(dict.fromkeys(group.keys, merged))
