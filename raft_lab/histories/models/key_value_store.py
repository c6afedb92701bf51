"""The models of a key-value store with transactions, and of Jepsen's register, which is a part of it."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.histories.errors import HistoryError
from raft_lab.histories.models.answers import KINDS_WITHOUT_RESULT
from raft_lab.histories.models.model import Model, changes_nothing, deterministic_model, plain_request, value_left_by
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import Comparison, Txn, key_of_part, kind_of_part

_Data = FrozenMap[Any, Any]


def register(initial: Any = None) -> Model:
    """Return Jepsen's register, with the operations `read`, `write` and `cas`.

    The argument of `write` is the value. The argument of `cas` (compare and set) is the old and the new value; its
    result is whether the old value was there. A history may contain several registers: each key is one.

    Args:
        initial: the value of every register before its first write.
    """
    return replace(key_value(initial), name="register", kinds=frozenset(["read", "write", "cas"]))


def key_value(missing: Any = None, data: Mapping[Any, Any] = FrozenMap()) -> Model:
    """Return a key-value store with `get` or `read`, `put`, `set` or `write`, `append`, `delete`, `cas`, and `txn`.

    A write returns nothing, True, "OK" or its own value; any other result is refused, because it may be an error. The
    result of `delete` is whether the key existed, or None. `append` works on strings and tuples.

    The argument of a `txn` is `(compare, then, otherwise)`. `compare` is a tuple of `(key, "=" or "!=", value)`; the
    others are tuples of `(kind, key)` or `(kind, key, argument)`. It returns `(whether all comparisons hold, replies)`.

    Args:
        missing: the value of a key that was never put, or was deleted. It is "" in many stores written in Go.
        data: the keys and values before the first operation.
    """
    rules = _Rules(missing)
    model = deterministic_model(
        "key-value store",
        kinds=["get", "put", "append", "delete", "cas", "txn", "read", "write", "set"],
        initial=FrozenMap(data),
        apply=rules.apply,
        keys=_keys,
        reads=_only_reads,
        effect=rules.effect,
    )
    return replace(model, overwrites=True, request=plain_request)


class _Rules(Value):
    """What the operations do in a store whose absent keys have the value `missing`."""

    missing: Any

    def apply(self, data: _Data, operation: Operation) -> tuple[_Data, Any]:
        """Return the data after an operation, and its result."""
        if operation.kind == "txn":
            return self._apply_transaction(data, Txn.of(operation.argument))
        data, reply = self._apply_to_key(data, operation.kind, operation.key, operation.argument)
        if operation.kind in KINDS_WITHOUT_RESULT or (operation.kind == "delete" and operation.result is None):
            return data, operation.result
        return data, reply

    def effect(self, operation: Operation) -> Any:
        """Return the value that an operation leaves; see `Model.effect`."""
        return self.missing if operation.kind == "delete" else value_left_by(operation)

    def _apply_transaction(self, data: _Data, txn: Txn) -> tuple[_Data, Any]:
        holds = all(self._holds(data, comparison) for comparison in txn.compare)
        replies = []
        for kind, key, *arguments in txn.branch(holds):
            argument = arguments[0] if arguments else None
            data, reply = self._apply_to_key(data, kind, key, argument)
            replies.append(reply)
        return data, (holds, tuple(replies))

    def _holds(self, data: _Data, comparison: Comparison) -> bool:
        key, relation, value = comparison
        is_equal = bool(data.get(key, self.missing) == value)
        return is_equal if relation == "=" else not is_equal

    def _apply_to_key(self, data: _Data, kind: str, key: Any, argument: Any) -> tuple[_Data, Any]:
        value = data.get(key, self.missing)
        match kind:
            case "put" | "write" | "set":
                return data.with_item(key, argument), None
            case "append":
                empty = argument[:0]  # an empty string or tuple, like the argument
                return data.with_item(key, (value or empty) + argument), None
            case "delete":
                if key not in data:
                    return data, False
                return data.without(key), True
            case "cas":
                old, new = argument
                if value == old:
                    return data.with_item(key, new), True
                return data, False
            case "get" | "read":
                return data, value
        raise HistoryError(f"a transaction is made of get, put, append, delete and cas, not {kind!r}")


def _keys(operation: Operation) -> tuple[Any, ...]:
    if operation.kind != "txn":
        return (operation.key,)
    txn = Txn.of(operation.argument)
    compared_keys = [comparison[0] for comparison in txn.compare]
    return (*compared_keys, *map(key_of_part, txn.parts))


def _only_reads(operation: Operation) -> bool:
    if operation.kind != "txn" or operation.unknown:
        return changes_nothing(operation)
    # A cas or a delete that replies False has changed nothing.
    return all(kind_of_part(part) == "get" or reply is False for part, reply in operation.replies)
