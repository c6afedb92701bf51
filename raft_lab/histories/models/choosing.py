"""Choose the model for a history, from the kinds of its operations and their results."""

from typing import Any

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.history import History
from raft_lab.histories.models.answers import only_confirms
from raft_lab.histories.models.catalog import MODELS
from raft_lab.histories.models.key_value_store import register
from raft_lab.histories.models.model import Model
from raft_lab.histories.models.small_objects import counter, growing_set
from raft_lab.histories.models.state_machine import SHOP, STANDARD, machine
from raft_lab.histories.shop_operations import KINDS
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.traits import ServerTraits


def model_for(history: History) -> Model:
    """Return the history's state machine, or else the first model in `MODELS` that knows all its kinds of operations.

    Args:
        history: the history. If it has a `start`, the model is a register or the lab's state machine, and starts there.

    Raises:
        HistoryError: if no model knows all of these kinds, or the history needs a class that it does not have.
    """
    kinds = {operation.kind for operation in history.operations}
    if _has_leases(history):
        raise HistoryError(
            "leases expire by a clock that the cluster's history does not have. "
            "Use check_linearizable(store.history(), raft_lab.kv.etcd())"
        )
    if history.behaviour is not None:
        return machine(history.behaviour, history.start)
    if history.machine == STANDARD:
        return machine(start=history.start)
    if history.machine == SHOP or (not history.machine and not kinds.isdisjoint(KINDS.values())):
        return machine(Shop, history.start)
    if history.machine or "command" in kinds:
        raise HistoryError(_needs_class(history))
    if history.start is not None and "etcdctl" not in kinds:
        if kinds and kinds <= register().kinds:
            return register(history.start)
        return machine(start=history.start)

    values_read = _values_read(history)
    adds = [operation for operation in history.operations if operation.kind == "add"]
    adds_return_nothing = all(only_confirms(add.result, add.argument) for add in adds)
    if adds and adds_return_nothing and kinds <= {"add", "read"}:
        # A counter and a set have the same operations. Only their values tell them apart.
        values = values_read | {add.argument for add in adds}
        return counter() if all(isinstance(value, int | float) for value in values) else growing_set()

    name = _first_model_that_knows(kinds)
    if name in ("register", "key-value store"):
        return MODELS[name](missing_value(history))
    return MODELS[name]()


def missing_value(history: History) -> str | None:
    """Return what a read of a missing key returns in this history. It is "" in many stores written in Go."""
    values_read = _values_read(history)
    return "" if "" in values_read and None not in values_read else None


def _has_leases(history: History) -> bool:
    """Return whether the history comes from the tape of a cluster whose servers have etcd's store, and uses leases."""
    server = history.behaviour
    if server is None or not hasattr(server.first_data, "leases") or ServerTraits(server).has_own_program:
        return False
    return bool(history.start.leases) or any(str(one.argument).startswith("lease") for one in history.operations)


def _needs_class(history: History) -> str:
    """Say that only the servers' class can tell what the history's commands do, and how to pass it."""
    name = history.machine.removeprefix("class ") if history.machine.startswith("class ") else "YourServer"
    advice = (
        f"the commands of this history were applied by {history.machine or 'a class that it does not name'}, whose "
        "code it does not contain. In Python, import machine from raft_lab.histories.models, and call "
        f"check_linearizable(history, machine({name}))"
    )
    return (
        advice if history.machine else f"{advice}. For the lab's own servers, use machine() or --model 'state machine'"
    )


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
