"""Choose the model for a history, from the kinds of its operations and their results."""

from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.history import History
from raft_lab.histories.models.catalog import MODELS
from raft_lab.histories.models.key_value_store import register
from raft_lab.histories.models.model import Model
from raft_lab.histories.models.small_objects import counter, growing_set
from raft_lab.histories.models.state_machine import machine
from raft_lab.histories.shop_operations import KINDS
from raft_lab.sim.shop.server import Shop


def model_for(history: History) -> Model:
    """Return the first model in `MODELS` that knows all kinds of operations in a history.

    Args:
        history: the history. If it has a `start`, the model is a register or the lab's state machine, and starts there.

    Raises:
        HistoryError: if no model knows all of these kinds.
    """
    kinds = {operation.kind for operation in history.operations}
    if not kinds.isdisjoint(KINDS.values()):
        return machine(Shop, history.start)
    if history.start is not None:
        if kinds and kinds <= register().kinds:
            return register(history.start)
        return machine(start=history.start)

    values_read = _values_read(history)
    adds = [operation for operation in history.operations if operation.kind == "add"]
    adds_return_nothing = all(add.result is None for add in adds)  # in the lab's state machine, they return a value
    if adds and adds_return_nothing and kinds <= {"add", "read"}:
        # A counter and a set have the same operations. Only their values tell them apart.
        values = values_read | {add.argument for add in adds}
        return counter() if all(isinstance(value, int | float) for value in values) else growing_set()

    name = _first_model_that_knows(kinds)
    missing_keys_are_empty = "" in values_read and None not in values_read  # as in many stores written in Go
    if name in ("register", "key-value store") and missing_keys_are_empty:
        return MODELS[name]("")
    return MODELS[name]()


def _values_read(history: History) -> set[Any]:
    reads = [operation for operation in history.operations if operation.kind in ("read", "get")]
    return {read.result for read in reads if not read.unknown and not read.failed}


def _first_model_that_knows(kinds: set[str]) -> str:
    for name, make_model in MODELS.items():
        if kinds <= make_model().kinds:
            return name
    if kinds == {"etcdctl"}:  # that model needs the store, which is built on this package
        raise HistoryError("a store's history needs etcd's model: check_linearizable(history, raft_lab.kv.etcd())")
    raise HistoryError(
        f"no model supports all of {', '.join(sorted(kinds))}. Use check_linearizable(history, model) with a Model of "
        "your own: an initial state and a function step(state, operation) -> (fits, state after)"
    )
