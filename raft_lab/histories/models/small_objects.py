"""The models of small objects that Jepsen tests: locks, versioned registers, counters and sets."""

from dataclasses import replace
from typing import Any

from raft_lab.histories.models.answers import refuse_unclear
from raft_lab.histories.models.model import (
    Model,
    changes_nothing,
    deterministic_model,
    plain_request,
    with_clear_errors,
)
from raft_lab.histories.operation import Operation

_Versioned = tuple[int, Any]  # a version and a value


def lock(owned: bool = True) -> Model:
    """Return a lock with the operations `acquire` and `release`.

    The result of `acquire` is whether the client has got the lock. The result of `release` is whether it had the lock.

    Args:
        owned: whether only the client that holds the lock can release it. Otherwise, the model is called "mutex".
    """

    def apply(holder: str | None, operation: Operation) -> tuple[str | None, bool]:
        client = operation.client if owned else "somebody"  # for a mutex, all clients count as the same one
        if operation.kind == "acquire" and holder is None:
            return client, True
        if operation.kind == "release" and holder == client:
            return None, True
        return holder, False

    return deterministic_model("lock" if owned else "mutex", kinds=["acquire", "release"], initial=None, apply=apply)


def versioned_register() -> Model:
    """Return a register that counts its changes, as etcd does.

    `read (versioned)`, `write (versioned)` and `cas (versioned)` return `(version, value)`. The version is None if it
    is not known.

    `put (versioned)` is different. Its argument is `(version, value)`, and it only writes if the register has this
    version. Its result is whether it did.
    """
    return Model(
        "versioned register",
        kinds=frozenset(["read (versioned)", "write (versioned)", "cas (versioned)", "put (versioned)"]),
        initial=(0, None),
        step=with_clear_errors("versioned register", _step_of_versioned_register),
        reads=changes_nothing,
        request=plain_request,
        validate=refuse_unclear,
    )


def _step_of_versioned_register(state: _Versioned, operation: Operation) -> tuple[bool, _Versioned]:
    version, value = state
    if operation.kind == "put (versioned)":
        expected_version, new = operation.argument
        matches = expected_version == version
        next_state = (version + 1, new) if matches else state
        return operation.unknown or operation.result == matches, next_state

    reported_version, reported_value = operation.result or (None, None)  # an unanswered operation reports nothing
    if operation.kind == "read (versioned)":
        return reported_value == value and reported_version in (None, version), state

    version_fits = reported_version in (None, version + 1)
    if operation.kind == "cas (versioned)":
        old, new = operation.argument
        return old == value and version_fits, (version + 1, new)
    return version_fits, (version + 1, operation.argument)


def counter(initial: int = 0) -> Model:
    """Return a counter: `add` adds its argument, and `read` returns the sum.

    Args:
        initial: the sum before the first operation.
    """

    def apply(total: int, operation: Operation) -> tuple[int, int | None]:
        if operation.kind == "read":
            return total, total
        return total + operation.argument, operation.result  # it only confirms the add

    model = deterministic_model("counter", kinds=["add", "read"], initial=initial, apply=apply)
    return replace(model, sums=True, request=plain_request)


def growing_set() -> Model:
    """Return a set: `add` adds its argument, and `read` returns all elements, in any order."""

    def step(elements: frozenset[Any], operation: Operation) -> tuple[bool, frozenset[Any]]:
        if operation.kind == "add":
            return True, elements | {operation.argument}
        result = operation.result or ()
        return len(result) == len(elements) and frozenset(result) == elements, elements

    kinds = frozenset(["add", "read"])
    return Model("set", kinds, frozenset(), step, reads=changes_nothing, only_grows=True, validate=refuse_unclear)
