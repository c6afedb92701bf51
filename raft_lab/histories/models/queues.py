"""The models of a queue that keeps the order of its elements, and of one that does not."""

from typing import Any, NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.histories.models.answers import refuse_unclear
from raft_lab.histories.models.model import Model
from raft_lab.histories.operation import Operation


class _Queue(NamedTuple):
    """The state of a queue.

    Attributes:
        elements: what is in the queue. An unordered queue keeps them sorted, so that equal contents are equal states.
        drains: the number of the next step of each drain that has begun, by its client and the moment of its call.
        maybe_taken: how many of the elements may have been taken by a `dequeue` that never returned. Only an unordered
            queue needs this count, because there, nobody knows which elements these are.
    """

    elements: tuple[Any, ...]
    drains: FrozenMap[tuple[str, int], int]
    maybe_taken: int


def queue(ordered: bool = True) -> Model:
    """Return a queue: `enqueue` adds its argument, and `dequeue` returns an element, or None if there is none.

    To drain a queue is to dequeue until it is empty. Each of these steps is one operation `drain`, and its argument is
    the number of the step, from 1.

    Args:
        ordered: whether `dequeue` must return the oldest element. Otherwise, it can return any.
    """

    def step(state: _Queue, operation: Operation) -> tuple[bool, _Queue]:
        if operation.kind == "enqueue":
            return True, _enqueue(state, operation.argument, ordered)
        if operation.kind == "drain":
            return _drain_one(state, operation, ordered)
        return _dequeue(state, operation, ordered)

    name = "queue" if ordered else "unordered queue"
    empty = _Queue(elements=(), drains=FrozenMap(), maybe_taken=0)
    return Model(name, frozenset(["enqueue", "dequeue", "drain"]), empty, step, validate=refuse_unclear)


def _enqueue(state: _Queue, element: Any, ordered: bool) -> _Queue:
    elements = (*state.elements, element)
    if not ordered:
        elements = tuple(sorted(elements, key=repr))
    return _Queue(elements, state.drains, state.maybe_taken)


def _drain_one(state: _Queue, operation: Operation, ordered: bool) -> tuple[bool, _Queue]:
    """Dequeue, if this is the next step of its drain.

    All steps of a drain have the same times of call and return, so the checker may try them in any order.
    """
    drain = (operation.client, operation.called)
    next_step = state.drains.get(drain, 1)
    if operation.argument != next_step:
        return False, state
    drains = state.drains.with_item(drain, operation.argument + 1)
    return _dequeue(state._replace(drains=drains), operation, ordered)


def _dequeue(state: _Queue, operation: Operation, ordered: bool) -> tuple[bool, _Queue]:
    elements, drains, maybe_taken = state
    if operation.unknown and ordered:  # it can only have taken the oldest element
        return True, _Queue(elements[1:], drains, maybe_taken=0)
    if operation.unknown:  # it may have taken any element, so all of them stay, and it is only counted
        return True, _Queue(elements, drains, min(maybe_taken + 1, len(elements)))
    if operation.result is None:  # the queue was empty, so all remaining elements must have been taken
        return len(elements) <= maybe_taken, _Queue((), drains, maybe_taken=0)

    available = elements[:1] if ordered else elements
    if operation.result not in available:
        return False, state
    position = elements.index(operation.result)
    remaining = elements[:position] + elements[position + 1 :]
    return True, _Queue(remaining, drains, min(maybe_taken, len(remaining)))
