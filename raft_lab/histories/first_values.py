"""Models for histories that begin when the store already has data. The first operation that observes a key shows it."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.histories.history import History
from raft_lab.histories.models.key_value_store import key_value
from raft_lab.histories.models.model import ANY, Model
from raft_lab.histories.models.small_objects import counter, versioned_register
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import key_of_part, kind_of_part

_ABSENT = object()  # the value of a key that is known not to exist
_WRITES = ("write", "put", "set")

_Data = FrozenMap[Any, Any]


def with_unknown_first_values(history: History, name: str) -> Model:
    """Return the model with this name in `MODELS`, changed so that its keys can have any first values.

    Counters, lists and texts start empty if something is added to them before they are read.
    """
    if name in ("register", "key-value store"):
        model = _store_with_unknown_data()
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
            for part, reply in operation.replies:
                if kind_of_part(part) == "get":
                    yield key_of_part(part), reply
        case Operation(kind="read" | "get", returned=int(), failed=False):
            yield operation.key, operation.result
        case Operation(kind="cas", argument=(old, _)) if may_have_succeeded:
            yield operation.key, old
        case Operation(kind="delete") if operation.result is not False:
            yield operation.key, "anything"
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


def _store_with_unknown_data() -> Model:
    """Return a key-value store whose state has only the keys that are known. Some of them may be `_ABSENT`."""
    store = key_value()

    def step(known: _Data, operation: Operation) -> tuple[bool, _Data]:
        if operation.kind == "cas" and operation.result is False and operation.key not in known:
            return True, known  # it shows what the value was not, which is not worth remembering
        before = _data_seen_by(operation, known)
        fits, after = store.step(before, operation)
        observed_keys = [key for key, _ in values_observed(operation)]
        # The store leaves out keys that were deleted, or were read and did not exist. Remember that they are known.
        absent = {key: _ABSENT for key in [*before, *observed_keys] if key not in after}
        return fits, FrozenMap({**known, **after, **absent})

    def reply(known: _Data, operation: Operation) -> Any:
        assert store.reply is not None
        is_known = all(key in known for key in store.keys(operation) or ())
        return store.reply(_data_seen_by(operation, known), operation) if is_known else ANY

    return replace(store, step=step, reply=reply)


def _data_seen_by(operation: Operation, known: _Data) -> _Data:
    """Return the known data, and for each other key, the first value that the operation has observed in it."""
    data = {key: value for key, value in known.items() if value is not _ABSENT}
    for key, value in values_observed(operation):
        if key not in known and value is not None:
            data.setdefault(key, value)
    return FrozenMap(data)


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
