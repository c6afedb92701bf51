"""Specify what objects do when operations do not overlap. Histories are checked against these models."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from raft_lab.base.values import FrozenMap, Value
from raft_lab.histories.history import History, HistoryError, Operation
from raft_lab.raft import Configuration, Log, Server, Snapshot, State

ANY, SAME, LONGER = object(), object(), object()
"""What an operation can leave instead of a known value: any value, the same one, or one with more at its end."""


def _key(operation: Operation) -> tuple[Any, ...]:
    return (operation.key,)


class Model(Value):
    """A sequential object.

    Attributes:
        kinds: the kinds of operations that it knows.
        initial: its state before the first operation. States are values that can be hashed.
        step: a pure function that returns whether an operation can have had its result in a state, and the next state.
        keys: the keys that an operation touches, or None if it may touch any. Operations on different keys are checked
            separately.
        reads: whether an operation with this result cannot have changed the state.
        reply: the result that an operation would have had in a state, for messages; None if there is not exactly one.
        effect: the value that an operation leaves, or `ANY`, `SAME` or `LONGER`, if each key holds one value at a time;
            None if nothing is known. It lets the search notice earlier that a value is lost although a later `read` or
            `get` returned it. The verdict does not depend on it.
        too_late: whether no later state can give an operation its result, for example because a revision has passed
            the one in the result. Like `effect`, it only shortens the search.
        only_grows: whether this is a set with only `add` and `read`, whose order needs no search.
    """

    name: str
    kinds: frozenset[str]
    initial: Any
    step: Callable[[Any, Operation], tuple[bool, Any]]
    keys: Callable[[Operation], tuple[Any, ...] | None] = _key
    reads: Callable[[Operation], bool] = lambda _: False
    reply: Callable[[Any, Operation], Any] | None = None
    effect: Callable[[Operation], Any] | None = None
    too_late: Callable[[Any, Operation], bool] | None = None
    only_grows: bool = False


def _reads(operation: Operation) -> bool:
    """Return whether an operation of our models only reads, or found that it must not change anything."""
    may_refuse = operation.kind in ("cas", "delete", "acquire", "release", "put (versioned)")
    return operation.kind.startswith(("read", "get")) or (may_refuse and operation.result is False)


def _deterministic(
    name: str,
    kinds: str,
    initial: Any,
    apply: Callable[[Any, Operation], tuple[Any, Any]],
    keys: Callable[[Operation], tuple[Any, ...] | None] = _key,
    reads: Callable[[Operation], bool] = _reads,
    effect: Callable[[Operation], Any] | None = None,
) -> Model:
    """Return a model in which state and operation determine the next state and the result, which `apply` returns."""
    apply, keys, reads = _explained(name, apply), _explained(name, keys), _explained(name, reads)
    effect = _explained(name, effect) if effect else None

    def step(state: Any, operation: Operation) -> tuple[bool, Any]:
        after, reply = apply(state, operation)
        return operation.unknown or reply == operation.result, after

    def reply(state: Any, operation: Operation) -> Any:
        return apply(state, operation)[1]

    return Model(name, frozenset(kinds.split(", ")), initial, step, keys, reads, reply, effect)


def _explained(name: str, asks: Callable[..., Any]) -> Callable[..., Any]:
    """Return `asks`, but with errors that say which operation it cannot handle, and why."""

    def explained(*arguments: Any) -> Any:
        try:
            return asks(*arguments)
        except (HistoryError, MemoryError):
            raise
        except Exception as error:
            operation = arguments[-1]
            raise HistoryError(
                f"{operation.client}'s {operation.kind} does not fit a {name}: its argument {operation.argument!r} or "
                f"its result {operation.result!r} has the wrong form ({type(error).__name__}: {error})"
            ) from error

    return explained


def _effect(operation: Operation) -> Any:
    """Return what an operation on one key leaves, whichever model it belongs to."""
    match operation.kind:
        case "read" | "get":
            return SAME
        case "write" | "put" | "set":
            return operation.argument
        case "cas":
            _, new = operation.argument
            return SAME if operation.result is False else new
        case "append" | "add":
            return LONGER
    return ANY


# --- Jepsen's register ---
def register(initial: Any = None) -> Model:
    """Return Jepsen's register, with the operations `read`, `write` and `cas`.

    The argument of `write` is the value. The argument of `cas` is the old and the new value; its result is whether the
    old value was there. A history may contain several registers; each key is one.
    """
    return replace(key_value(initial), name="register", kinds=frozenset(["read", "write", "cas"]))


# --- A key-value store with transactions, like etcd ---
def key_value(missing: Any = None, data: Mapping[Any, Any] = FrozenMap()) -> Model:
    """Return a key-value store with `get` or `read`, `put`, `set` or `write`, `append`, `delete`, `cas`, and `txn`.

    The result of `set` can be anything: stores answer with "OK", the new value or nothing.

    It starts with the values in `data`. A key that was never put, or was deleted, has the value `missing`, which is ""
    in many stores written in Go. `append` works on strings and tuples.

    The argument of a `txn` is `(compare, then, otherwise)`. `compare` is a tuple of `(key, "=" or "!=", value)`; the
    others are tuples of `(kind, key)` or `(kind, key, argument)`. It returns `(whether all comparisons hold, replies)`.
    """

    def one(data: FrozenMap[Any, Any], kind: str, key: Any, argument: Any) -> tuple[FrozenMap[Any, Any], Any]:
        value = data.get(key, missing)
        match kind:
            case "put" | "write" | "set":
                return data.with_item(key, argument), None
            case "append":
                return data.with_item(key, (value or argument[:0]) + argument), None
            case "delete":
                return (data.without(key), True) if key in data else (data, False)
            case "cas":
                old, new = argument
                return (data.with_item(key, new), True) if value == old else (data, False)
            case "get" | "read":
                return data, value
        raise HistoryError(f"a transaction is made of get, put, append, delete and cas, not {kind!r}")

    def apply(data: FrozenMap[Any, Any], operation: Operation) -> tuple[FrozenMap[Any, Any], Any]:
        if operation.kind != "txn":
            data, reply = one(data, operation.kind, operation.key, operation.argument)
            any_reply = operation.kind == "set" or (operation.kind == "delete" and operation.result is None)
            return data, operation.result if any_reply else reply
        compare, then, otherwise = operation.argument
        holds = all((data.get(key, missing) == value) == (how == "=") for key, how, value in compare)
        replies = []
        for kind, key, *argument in then if holds else otherwise:
            data, reply = one(data, kind, key, argument[0] if argument else None)
            replies.append(reply)
        return data, (holds, tuple(replies))

    def keys(operation: Operation) -> tuple[Any, ...]:
        if operation.kind != "txn":
            return (operation.key,)
        compare, then, otherwise = operation.argument
        return tuple(part[0] for part in compare) + tuple(part[1] for part in (*then, *otherwise))

    def reads(operation: Operation) -> bool:
        if operation.kind != "txn" or operation.unknown:
            return _reads(operation)
        return all(part[0] == "get" or reply is False for part, reply in operation.replies)

    kinds = "get, put, append, delete, cas, txn, read, write, set"
    return _deterministic("key-value store", kinds, FrozenMap(data), apply, keys, reads, _effect)


# --- The whole store of etcd ---
def etcd() -> Model:
    """Return etcd's store, in which each change increases the revision of all data.

    The argument of `txn (etcd)` is like that of `txn` in a `key_value` store, but it compares the revision or the
    version of a key. `put` names a lease or None, and `revoke` deletes the keys of a lease. The result is `(revision,
    whether all comparisons hold, replies)`. The reply to `get` is the value and the revision of its last change.
    """

    def apply(state: tuple[int, FrozenMap[str, Any]], operation: Operation) -> tuple[Any, Any]:
        revision, data = before = state
        compare, then, otherwise = operation.argument
        holds = all(data.get(key, (None, 0, 0))[1 + (how == "version =")] == value for key, how, value in compare)
        replies: list[Any] = []
        for part in then if holds else otherwise:
            reply = None
            match part:
                case "get", key:
                    reply = data[key][:2] if key in data else None
                case "range", start, end, limit:
                    found = sorted(key for key in data if start <= key < end)
                    reply = len(found), tuple((key, *data[key][:2]) for key in found[:limit])
                case "put", key, value, lease:
                    data = data.with_item(key, (value, revision + 1, data.get(key, (None, 0, 0))[2] + 1, lease))
                case "delete", key:
                    reply = int(key in data)
                    data = data.without(key) if reply else data
                case "revoke", lease:
                    kept = FrozenMap({key: item for key, item in data.items() if item[3] != lease})
                    data = kept if len(kept) < len(data) else data
            replies.append(reply)
        revision += data is not before[1]
        free = operation.result if operation.unknown else None
        if free and revision not in free and revision < free[-1]:
            return before, None
        return (revision, data), (revision, holds, tuple(replies))

    def reads(operation: Operation) -> bool:
        _, then, otherwise = operation.argument
        parts = (*then, *otherwise) if operation.unknown else then if operation.result[1] else otherwise
        return all(part[0] in ("get", "range") for part in parts)

    return _deterministic("etcd store", "txn (etcd)", (1, FrozenMap()), apply, lambda _: None, reads)


# --- The lab's own state machine ---
def machine(server: type[Server] = Server, start: Any = None) -> Model:
    """Return the state machine of a class of servers, plus the operation `read all`, which returns all data.

    `start` is the data before the first operation. If the class overrides `apply`, nothing is known about keys.
    """
    nobody = server(State("", 0, None, Log(Snapshot(Configuration(frozenset())))))
    own = server.apply is not Server.apply

    def apply(data: Any, operation: Operation) -> tuple[Any, Any]:
        if operation.kind.startswith("read all"):
            return data, data
        return nobody.apply(data, _command(operation))

    def keys(operation: Operation) -> tuple[Any, ...] | None:
        if own or operation.kind.startswith("read all"):
            return None
        return () if operation.kind == "command" else (operation.key,)

    def reads(operation: Operation) -> bool:
        return operation.kind.startswith("read all") or (operation.kind in ("get", "command") and not own)

    kinds = "set, add, get, command, read all, read all (lease), read all (local)"
    first = server.first_data if start is None else start
    return _deterministic("state machine", kinds, first, apply, keys, reads, None if own else _effect)


def _command(operation: Operation) -> Any:
    if operation.kind == "command":
        return operation.argument
    return " ".join(str(part) for part in (operation.kind, operation.key, operation.argument) if part is not None)


# --- Locks ---
def lock(owned: bool = True) -> Model:
    """Return a lock with the operations `acquire` and `release`.

    The result of `acquire` is whether the client has the lock now; that of `release`, whether it had it. If the lock is
    not `owned`, any client can release it.
    """

    def apply(holder: Any, operation: Operation) -> tuple[Any, Any]:
        client = operation.client if owned else "somebody"
        if operation.kind == "acquire":
            return (client, True) if holder is None else (holder, False)
        return (None, True) if holder == client else (holder, False)

    return _deterministic("lock" if owned else "mutex", "acquire, release", None, apply)


# --- Other objects that Jepsen tests ---
def versioned_register() -> Model:
    """Return a register that counts its changes, as etcd does. Results are `(version or None if unknown, value)`.

    `put (versioned)` is different. Its argument is `(version, value)`, and it only writes if the register has this
    version. Its result is whether it did.
    """

    def step(state: tuple[int, Any], operation: Operation) -> tuple[bool, tuple[int, Any]]:
        if operation.kind == "put (versioned)":
            expected, new = operation.argument
            after = (expected + 1, new) if expected == state[0] else state
            return operation.unknown or operation.result == (expected == state[0]), after
        version, value = operation.result or (None, None)
        if operation.kind == "read (versioned)":
            return value == state[1] and version in (None, state[0]), state
        old, new = operation.argument if operation.kind.startswith("cas") else (state[1], operation.argument)
        return old == state[1] and version in (None, state[0] + 1), (state[0] + 1, new)

    kinds = frozenset(["read (versioned)", "write (versioned)", "cas (versioned)", "put (versioned)"])
    return Model("versioned register", kinds, (0, None), _explained("versioned register", step), reads=_reads)


def counter(initial: int = 0) -> Model:
    """Return a counter: `add` adds its argument, and `read` returns the sum."""

    def apply(total: int, operation: Operation) -> tuple[int, Any]:
        return (total, total) if operation.kind == "read" else (total + operation.argument, None)

    return _deterministic("counter", "add, read", initial, apply)


def growing_set() -> Model:
    """Return a set: `add` adds its argument, and `read` returns all elements, in any order."""

    def step(elements: frozenset[Any], operation: Operation) -> tuple[bool, frozenset[Any]]:
        if operation.kind == "add":
            return True, elements | {operation.argument}
        found = operation.result or ()
        return len(found) == len(elements) and elements == frozenset(found), elements

    return Model("set", frozenset(["add", "read"]), frozenset(), step, reads=_reads, only_grows=True)


_Queue = tuple[tuple[Any, ...], FrozenMap[tuple[str, int], int], int]


def queue(ordered: bool = True) -> Model:
    """Return a queue: `enqueue` adds, and `dequeue` returns the first element, or any if not `ordered`, or None.

    To drain a queue is to dequeue until it is empty. Each of these steps is one operation `drain`, and its argument is
    the number of the step, from 1.

    The state consists of the elements, the next steps of the drains that have begun, and how many elements were taken
    by a `dequeue` that never returned. In an unordered queue, nobody knows which ones.
    """

    def step(state: _Queue, operation: Operation) -> tuple[bool, _Queue]:
        waiting, drains, lost = state
        if operation.kind == "enqueue":
            waiting = (*waiting, operation.argument)
            return True, (waiting if ordered else tuple(sorted(waiting, key=repr)), drains, lost)
        if operation.kind == "drain":
            drain = operation.client, operation.called
            if operation.argument != drains.get(drain, 1):
                return False, state
            drains = drains.with_item(drain, operation.argument + 1)
        if operation.unknown:
            return True, (waiting[1:], drains, 0) if ordered else (waiting, drains, min(lost + 1, len(waiting)))
        if operation.result is None:
            return len(waiting) <= lost, ((), drains, 0)
        place = waiting.index(operation.result) if operation.result in waiting else -1
        waiting = waiting[:place] + waiting[place + 1 :]
        return place == 0 or (place > 0 and not ordered), (waiting, drains, min(lost, len(waiting)))

    kinds = frozenset(["enqueue", "dequeue", "drain"])
    return Model("queue" if ordered else "unordered queue", kinds, ((), FrozenMap(), 0), step)


# --- Choosing a model ---
MODELS: dict[str, Callable[..., Model]] = {  # if two know the same operations, the stricter one comes first
    "register": register,
    "key-value store": key_value,
    "state machine": machine,
    "etcd store": etcd,
    "lock": lock,
    "mutex": partial(lock, owned=False),
    "versioned register": versioned_register,
    "counter": counter,
    "set": growing_set,
    "queue": queue,
    "unordered queue": partial(queue, ordered=False),
}


def model_for(history: History) -> Model:
    """Return the model that knows all kinds of operations of `history`."""
    kinds = {operation.kind for operation in history.operations}
    if history.start is not None:
        return register(history.start) if kinds and kinds <= register().kinds else machine(start=history.start)
    answers = {o.result for o in history.operations if o.kind in ("read", "get") and not o.unknown and not o.failed}
    if "add" in kinds <= {"add", "read"} and all(o.result is None for o in history.operations if o.kind == "add"):
        values = answers | {o.argument for o in history.operations if o.kind == "add"}
        return counter() if all(isinstance(value, int | float) for value in values) else growing_set()
    for name, make in MODELS.items():
        if kinds <= make().kinds:
            is_go = "" in answers and None not in answers and name in ("register", "key-value store")
            return make("") if is_go else make()  # Go's stores return "" for keys that are not there
    raise HistoryError(
        f"no model supports all of {', '.join(sorted(kinds))}. Use check_linearizable(history, model) with a Model of "
        "your own: an initial state and a function step(state, operation) -> (fits, state after)"
    )
