"""Models for histories that begin when the store already has data. The first operation that observes a key shows it."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.histories.errors import HistoryError
from raft_lab.histories.history import History
from raft_lab.histories.models.choosing import missing_value
from raft_lab.histories.models.key_value_store import key_value
from raft_lab.histories.models.model import ANY, Model
from raft_lab.histories.models.small_objects import counter, versioned_register
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import Txn, key_of_part, kind_of_part

_ABSENT = object()  # the value of a key that is known not to exist
_SOME_VALUE = object()  # the value of a key that is only known to have existed
_WRITES = ("write", "put", "set")

_Data = FrozenMap[Any, Any]


class _NoneOf(Value):
    """Stands for a first value that is still unknown, although refused `cas` operations have ruled out these."""

    values: frozenset[Any] = frozenset()


def with_unknown_first_values(history: History, name: str) -> Model:
    """Return the model with this name in `MODELS`, changed so that its keys can have any first values.

    Counters, lists and texts start empty if something is added to them before they are read.
    """
    if name in ("register", "key-value store"):
        model = _store_with_unknown_data(missing_value(history))
    elif name == "counter":
        model = _with_unknown_value(counter())
    else:
        model = _with_unknown_value(versioned_register())
    known_after = _moments_after_which_keys_are_known(history)

    def reads(operation: Operation) -> bool:
        """Return whether an operation changes nothing. A read that shows a first value does change what is known.

        So an answered read counts only if all its keys were certainly known before it was called.
        """
        if not model.reads(operation):
            return False
        if operation.unknown:  # without an answer, it shows no value
            return True
        keys = model.keys(operation) or ()
        return all(key in known_after and known_after[key] < operation.called for key in keys)

    return replace(model, reads=reads)


def values_observed(operation: Operation) -> Iterator[tuple[Any, Any]]:
    """Yield each key whose value an operation shows, with the value that it had just before the operation.

    If an operation shows only that the key existed, or only its version, a placeholder stands for the value. No later
    operation can see the placeholder, because this operation deletes or overwrites it.
    """
    may_have_succeeded = operation.unknown or operation.result
    match operation:
        case Operation(kind="txn", returned=int(), failed=False):
            first_parts = {key_of_part(part): (part, reply) for part, reply in reversed(operation.replies)}
            yield from ((key, reply) for key, (part, reply) in first_parts.items() if kind_of_part(part) == "get")
        case Operation(kind="read" | "get", returned=int(), failed=False):
            yield operation.key, operation.result
        case Operation(kind="cas", argument=(old, _)) if may_have_succeeded:
            yield operation.key, old
        case Operation(kind="delete"):
            found_nothing = operation.result is not None and not operation.result
            yield operation.key, None if found_nothing else _SOME_VALUE
        # The value of a versioned register is `(version, value)`.
        case Operation(kind="read (versioned)", result=(int(), _)):
            yield operation.key, operation.result
        case Operation(kind="put (versioned)", argument=(version, _)) if may_have_succeeded:
            yield operation.key, (version, None)
        case Operation(kind="write (versioned)", result=(int() as new_version, _)):
            yield operation.key, (new_version - 1, None)
        case Operation(kind="cas (versioned)", result=(int() as new_version, _)):
            old = operation.argument[0]
            yield operation.key, (new_version - 1, old)


def _moments_after_which_keys_are_known(history: History) -> dict[Any, int]:
    """Return for each key the first moment at which an operation returned that had observed or overwritten it."""
    moments: dict[Any, int] = {}
    for operation in history.operations:
        if operation.returned is None or operation.failed or history.proves_nothing(operation):
            continue
        observed_keys = [key for key, _ in values_observed(operation)]
        for key in observed_keys + _keys_overwritten(operation):
            moments[key] = min(moments.get(key, operation.returned), operation.returned)
    return moments


def _keys_overwritten(operation: Operation) -> list[Any]:
    if operation.kind == "txn":
        return [key_of_part(part) for part, _ in operation.replies if kind_of_part(part) in _WRITES]
    return [operation.key] if operation.kind in _WRITES else []


def _store_with_unknown_data(missing: Any) -> Model:
    """Return a key-value store whose state has only the keys that were used. Values may be `_ABSENT` or `_NoneOf`."""
    store = key_value(missing)

    def step(state: _Data, operation: Operation) -> tuple[bool, _Data]:
        unknown = _unknown_keys(state, store.keys(operation) or ())
        if unknown and _is_conditional_transaction(operation):
            raise HistoryError(
                f"{operation.client}'s {operation!s:.100} depends on first values that no read has shown. Name them "
                "with --initial, such as --initial nil"
            )
        if unknown and operation.kind == "cas" and not operation.unknown and not operation.result:
            old, _ = operation.argument
            return True, state.with_item(operation.key, _NoneOf(unknown[operation.key].values | {old}))
        observed = {key: value for key, value in values_observed(operation) if key in unknown}
        if any((missing if value is None else value) in unknown[key].values for key, value in observed.items()):
            return False, state
        before = _known_data(state) | {key: value for key, value in observed.items() if value not in (None, missing)}
        fits, after = store.step(FrozenMap(before), operation)
        # The store leaves out keys that were deleted, or were read and did not exist. Remember that they are known.
        absent = {key: _ABSENT for key in [*before, *observed] if key not in after}
        return fits, FrozenMap({**state, **after, **absent})

    def reply(state: _Data, operation: Operation) -> Any:
        assert store.reply is not None
        if _unknown_keys(state, store.keys(operation) or ()):
            return ANY
        return store.reply(FrozenMap(_known_data(state)), operation)

    return replace(store, step=step, reply=reply)


def _unknown_keys(state: _Data, keys: tuple[Any, ...]) -> dict[Any, _NoneOf]:
    """Return those of the keys whose values are unknown, each with the values that are ruled out."""
    return {key: value for key in keys if isinstance(value := state.get(key, _NoneOf()), _NoneOf)}


def _known_data(state: _Data) -> dict[Any, Any]:
    return {key: value for key, value in state.items() if value is not _ABSENT and not isinstance(value, _NoneOf)}


def _is_conditional_transaction(operation: Operation) -> bool:
    if operation.kind != "txn":
        return False
    txn = Txn.of(operation.argument)
    return bool(txn.compare) or any(kind_of_part(part) in ("cas", "delete") for part in txn.parts)


def _with_unknown_value(model: Model) -> Model:
    """Return a model of a single value, changed so that its state is None until an operation shows the value."""

    def step(state: Any, operation: Operation) -> tuple[bool, Any]:
        if state is not None:
            return model.step(state, operation)
        observed = [value for _, value in values_observed(operation)]
        first_value = observed[0] if observed else model.initial
        if first_value is None:  # a read of nil has shown nothing
            return True, None
        return model.step(first_value, operation)

    return replace(model, initial=None, step=step, reply=None)
