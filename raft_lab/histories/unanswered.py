"""Leave out the writes without an answer that cannot matter, and find those that can take each other's place.

Such a write may happen at any later time, so each one doubles the orders to try. But if no result shows its value, an
order that has it also works without it, unless some operation needs just any other value, as a refused cas does. In
that case, all unread writes are equally good.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import Any

from raft_lab.histories.models.model import Model, plain_request
from raft_lab.histories.models.state_machine import READS_OF_ALL_DATA
from raft_lab.histories.operation import Operation

_WRITES = {"write", "put", "set"}
APPENDS = {"append", "add"}


def sort_unanswered(operations: Sequence[Operation], model: Model) -> tuple[list[list[Operation]], list[Operation]]:
    """Return a group's operations without an answer by kind, and those whose own values the search may never try.

    A kind is a list of operations that have the same effect on all results, in the order of their calls. It is enough
    to try its first unused one, because that can happen whenever a later one can.
    """
    unanswered = [operation for operation in operations if operation.returned is None]
    if not (unanswered and (model.overwrites or model.request)):
        return [[operation] for operation in unanswered], []
    request = model.request or plain_request
    is_unread = _test_for_unread(operations, model)
    is_any_value_needed = any(map(_needs_just_any_value, operations))
    kinds: dict[Hashable, list[Operation]] = {}
    unread = []
    for operation in sorted(unanswered, key=lambda operation: operation.called):
        if not is_unread(operation) or (is_any_value_needed and operation.kind == "cas"):
            kinds.setdefault(request(operation), []).append(operation)
            continue
        unread.append(operation)
        if is_any_value_needed:
            kinds.setdefault((operation.key,), []).append(operation)
    return list(kinds.values()), unread


def _test_for_unread(operations: Sequence[Operation], model: Model) -> Callable[[Operation], bool]:
    """Return a function that tells whether an operation leaves a value that none of these reads or expects."""
    kinds = {operation.kind for operation in operations}
    if not model.overwrites or model.effect is None or "txn" in kinds:
        return lambda _: False
    effect = model.effect
    seen = _values_seen(operations)
    appended_to = {operation.key for operation in operations if operation.kind in APPENDS}
    changes = [operation for operation in operations if operation.key in appended_to and not model.reads(operation)]
    are_texts = kinds.isdisjoint({"cas", "delete"}) and all(isinstance(one.argument, str) for one in changes)
    texts = {key: "\n".join(value for value in seen[key] if isinstance(value, str)) for key in appended_to}

    def is_unread(operation: Operation) -> bool:
        if operation.key in appended_to:  # a result may contain its value anywhere; `machine` ignores leading spaces
            return are_texts and operation.argument.strip() not in texts[operation.key]
        return operation.kind in (*_WRITES, "cas") and effect(operation) not in seen[operation.key]

    return is_unread


def _values_seen(operations: Sequence[Operation]) -> dict[Any, set[Any]]:
    """Return for each key the values that a result shows, or that a cas expects."""
    seen: dict[Any, set[Any]] = defaultdict(set)
    in_all_data: set[tuple[Any, Any]] = set()
    for operation in operations:
        if operation.kind == "cas":
            seen[operation.key].add(operation.argument[0])
        elif operation.kind in READS_OF_ALL_DATA and isinstance(operation.result, Mapping):
            in_all_data.update(operation.result.items())
        elif operation.kind in ("read", "get", "add") and not operation.unknown:
            seen[operation.key].add(operation.result)
    for key, value in in_all_data:
        seen[key].add(value)
    return seen


def _needs_just_any_value(operation: Operation) -> bool:
    """Return whether a result shows only that the key existed, or that it did not have a certain value."""
    if operation.kind == "cas":
        return operation.returned is not None and not operation.result
    return operation.kind == "delete" and bool(operation.result)
