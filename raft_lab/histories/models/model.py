"""What a model is, and the pieces from which our own models are built."""

from collections.abc import Callable, Hashable, Iterable
from typing import Any

from raft_lab.base.values import Value
from raft_lab.histories.errors import HistoryError
from raft_lab.histories.models.answers import refuse_unclear
from raft_lab.histories.operation import Operation

ANY = object()
"""The effect of an operation that can leave any value."""
SAME = object()
"""The effect of an operation that leaves the value as it was."""
LONGER = object()
"""The effect of an operation that adds something at the end of the value."""

_KINDS_THAT_CAN_REFUSE = ("cas", "delete", "acquire", "release", "put (versioned)")


def _its_own_key(operation: Operation) -> tuple[Any, ...]:
    return (operation.key,)


def _never(_: Operation) -> bool:
    return False


def plain_request(operation: Operation) -> Hashable:
    """Return what an operation asks for, without its client; see `Model.request`."""
    return operation.kind, operation.key, operation.argument


class Model(Value):
    """The specification of an object: what its operations do when they happen one at a time.

    `MODELS` has models of registers, key-value stores, locks, queues and more. For your own model, the first four
    fields are enough. The others make the search faster or its messages better.

    Attributes:
        name: what the object is called in messages.
        kinds: the kinds of operations that it knows.
        initial: its state before the first operation. States are values that can be hashed.
        step: a pure function `step(state, operation)`. It returns whether the operation can have had its result in
            this state, and the next state. If `operation.unknown`, there is no result to compare.
        keys: a function that returns the keys that an operation touches, or None if it may touch any. Operations on
            different keys are checked separately. By default, an operation touches `operation.key`.
        reads: a function that returns whether an operation, given its result, cannot have changed the state.
        reply: a function `reply(state, operation)` that returns the result that the operation would have had in this
            state, or `ANY` if this state leaves it open. Leave it out if several results are always possible.
        effect: for objects in which each key has one value at a time, a function that returns the value that an
            operation leaves, or `ANY`, `SAME` or `LONGER`. With it, the search notices early that a value is
            overwritten although a later `read` or `get` returned it. It needs `reply`, and never changes the verdict.
        too_late: a function `too_late(state, operation)` that returns whether neither this state nor a later one can
            give the operation its result. For example, the revision has passed the one in the result. Like `effect`,
            it only shortens the search.
        only_grows: whether this is a set with only `add` and `read`, whose order needs no search.
        overwrites: whether its operations are those of `key_value` or the standard `machine`, so that a write leaves no
            trace once it is overwritten. Then the search leaves out writes that nobody has answered or read.
        sums: whether this is a counter with only `add` and `read`. Then the search notices reads that are out of reach.
        request: a function that returns all that decides an operation's effect. Of the operations without an answer
            that have the same request, the search tries only the first unused one.
        differing_key: for objects in which only reads touch several keys, a function `differing_key(state, read)` that
            returns a key whose value must change before that read can have its result.
        validate: a function that raises a `HistoryError` for an operation that `step` would misunderstand.
        takes_start: whether a history's `start`, if it has one, replaces `initial`.
        exact_states: whether `step` may tell equal states apart, such as dicts with their keys in another order.

    Example:
        A machine that hands out numbered tickets must not hand out the same number twice.

        >>> from raft_lab import History, Model, Operation, check_linearizable
        >>> def step(next_number, operation):
        ...     return operation.unknown or operation.result == next_number, next_number + 1
        >>> tickets = Model("ticket machine", kinds=frozenset(["take"]), initial=1, step=step)
        >>> alice = Operation("alice", "take", called=0, returned=2, result=1)
        >>> bob = Operation("bob", "take", called=1, returned=3, result=1)
        >>> check_linearizable(History([alice, bob]), tickets).linearizable
        False
    """

    name: str
    kinds: frozenset[str]
    initial: Any
    step: Callable[[Any, Operation], tuple[bool, Any]]
    keys: Callable[[Operation], tuple[Any, ...] | None] = _its_own_key
    reads: Callable[[Operation], bool] = _never
    reply: Callable[[Any, Operation], Any] | None = None
    effect: Callable[[Operation], Any] | None = None
    too_late: Callable[[Any, Operation], bool] | None = None
    only_grows: bool = False
    overwrites: bool = False
    sums: bool = False
    request: Callable[[Operation], Hashable] | None = None
    differing_key: Callable[[Any, Operation], Any] | None = None
    validate: Callable[[Operation], None] | None = None
    takes_start: bool = False
    exact_states: bool = False


def changes_nothing(operation: Operation) -> bool:
    """Return whether an operation of our models is a read, or a change that the object has refused."""
    if operation.kind in _KINDS_THAT_CAN_REFUSE:
        return operation.result is False
    return operation.kind.startswith(("read", "get"))


def value_left_by(operation: Operation) -> Any:
    """Return the effect of an operation of our models on its key; see `Model.effect`."""
    match operation.kind:
        case "read" | "get":
            return SAME
        case "write" | "put" | "set":
            return operation.argument
        case "cas":
            _, new = operation.argument
            return new if operation.unknown or operation.result else SAME
        case "append" | "add":
            return LONGER
    return ANY


def deterministic_model(
    name: str,
    kinds: Iterable[str],
    initial: Any,
    apply: Callable[[Any, Operation], tuple[Any, Any]],
    keys: Callable[[Operation], tuple[Any, ...] | None] = _its_own_key,
    reads: Callable[[Operation], bool] = changes_nothing,
    effect: Callable[[Operation], Any] | None = None,
) -> Model:
    """Return the model of an object whose operations have only one possible result in each state.

    `apply(state, operation)` returns the next state and that result. The other arguments are fields of `Model`.
    """
    apply = with_clear_errors(name, apply)

    def step(state: Any, operation: Operation) -> tuple[bool, Any]:
        next_state, result = apply(state, operation)
        return operation.unknown or result == operation.result, next_state

    def reply(state: Any, operation: Operation) -> Any:
        _, result = apply(state, operation)
        return result

    return Model(
        name,
        frozenset(kinds),
        initial,
        step,
        keys=with_clear_errors(name, keys),
        reads=with_clear_errors(name, reads),
        reply=reply,
        effect=with_clear_errors(name, effect) if effect else None,
        validate=refuse_unclear,
    )


def with_clear_errors(model_name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a function whose last argument is an operation. If it fails, a `HistoryError` names that operation."""

    def wrapped(*arguments: Any) -> Any:
        try:
            return function(*arguments)
        except (HistoryError, MemoryError):
            raise
        except Exception as error:
            operation = arguments[-1]
            raise HistoryError(
                f"{operation.client}'s {operation.kind} does not fit a {model_name}: its argument "
                f"{operation.argument!r} or its result {operation.result!r} has the wrong form "
                f"({type(error).__name__}: {error})"
            ) from error

    return wrapped
