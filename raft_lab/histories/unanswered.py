"""Leave out the writes without an answer that cannot matter, and find those that can take each other's place.

Such a write may happen at any later time, so each one doubles the orders to try. But if no result shows its value, an
order that has it also works without it, unless some operation needs just any other value, as a refused cas does. In
that case, all unread writes are equally good.
"""

from collections.abc import Callable, Hashable, Sequence
from typing import Any

from raft_lab.histories.models.model import Model, value_left_by
from raft_lab.histories.operation import Operation

_READS = {"read", "get"}
_WRITES = {"write", "put", "set"}


def sort_unanswered(operations: Sequence[Operation], model: Model) -> tuple[list[list[Operation]], list[Operation]]:
    """Return a group's operations without an answer by kind, and those whose own values the search may never try.

    A kind is a list of operations that have the same effect on all results, in the order of their calls. It is enough
    to try its first unused one, because that can happen whenever a later one can.
    """
    unanswered = [operation for operation in operations if operation.returned is None]
    if not (unanswered and model.overwrites):
        return [[operation] for operation in unanswered], []
    is_unread = _test_for_unread(operations)
    is_any_value_needed = any(map(_needs_just_any_value, operations))
    kinds: dict[Hashable, list[Operation]] = {}
    unread = []
    for operation in sorted(unanswered, key=lambda operation: operation.called):
        if not is_unread(operation) or (is_any_value_needed and operation.kind == "cas"):
            kinds.setdefault((operation.key, operation.kind, operation.argument), []).append(operation)
            continue
        unread.append(operation)
        if is_any_value_needed:
            kinds.setdefault((operation.key,), []).append(operation)
    return list(kinds.values()), unread


def _test_for_unread(operations: Sequence[Operation]) -> Callable[[Operation], bool]:
    """Return a function that tells whether an operation leaves a value that none of these reads or expects."""
    kinds = {operation.kind for operation in operations}
    seen: set[Any] = {one.result for one in operations if one.kind in _READS and one.returned is not None}
    if "append" in kinds:
        changes = [operation for operation in operations if operation.kind not in _READS]
        if kinds <= {*_READS, *_WRITES, "append"} and all(isinstance(one.argument, str) for one in changes):
            text = "\n".join(value for value in seen if isinstance(value, str))
            return lambda operation: operation.argument not in text
    elif "txn" not in kinds:
        seen |= {operation.argument[0] for operation in operations if operation.kind == "cas"}
        return lambda operation: operation.kind in (*_WRITES, "cas") and value_left_by(operation) not in seen
    return lambda _: False


def _needs_just_any_value(operation: Operation) -> bool:
    """Return whether a result shows only that the key existed, or that it did not have a certain value."""
    if operation.kind == "cas":
        return operation.returned is not None and not operation.result
    return operation.kind == "delete" and bool(operation.result)
