"""Judge a history from a file, which may not name the type of object or its first value.

If the history is only linearizable for an unusual object or first value, an error names the options that decide.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.histories.formats.history_files import atom
from raft_lab.histories.history import History, HistoryError, Operation, value_text
from raft_lab.histories.linearizability import BUDGET, Linearizability, check_linearizable
from raft_lab.histories.models import MODELS, Model, counter, key_value, model_for, versioned_register

LOOSER = {"lock": "mutex", "queue": "unordered queue"}


def judge(history: History, name: str = "", initial: str | None = None, budget: int = BUDGET) -> Linearizability:
    """Check a history against the model with this name in `MODELS`. By default, the operations decide.

    `initial` is the first value of every key. If it is "as-read", reads that nothing else explains show these values.
    """
    if not history.operations:
        raise HistoryError("the history contains no operations, so it proves nothing")
    history = replace(history, nil_is_unknown=history.nil_is_unknown and initial != "nil")
    model = MODELS[name]() if name else model_for(history)
    versioned = model.name == "versioned register"
    holds_values = versioned or model.name in ("register", "key-value store", "counter")
    if initial is not None and not holds_values:
        raise HistoryError(f"a {model.name} always starts empty: leave out --initial")
    if versioned and initial not in (None, "nil", "as-read"):
        raise HistoryError("a versioned register starts with a version and a value: use --initial as-read")
    if initial not in (None, "as-read") and not versioned:
        value = next((o.result for o in history.operations if value_text(o.result) == initial), atom(initial or '""'))
        return check_linearizable(history, MODELS[model.name](value), budget=budget)
    verdict = check_linearizable(history, model, budget=budget)
    if verdict.linearizable and initial is None:
        return _unless_nil_is_a_value(history, model, verdict, budget)
    if verdict.linearizable is not False or initial == "nil":
        return verdict
    if holds_values:
        first = history.start if history.start is not None else 0 if model.name == "counter" else "nil"
        strict, loose, other = f"--initial {first}", "--initial as-read", starting_anyhow(history, model.name)
    elif model.name in LOOSER and not name:
        strict, loose = f"--model {model.name}", f"--model '{LOOSER[model.name]}'"
        other = MODELS[LOOSER[model.name]]()
    else:
        return verdict
    perhaps = check_linearizable(history, other, budget=budget)
    if initial:
        return perhaps
    if perhaps.linearizable is False:
        return verdict
    reason = f"{verdict.reason}{_refused_write(history, verdict.impossible)}"
    raise HistoryError(
        f"{reason} Whether that is possible depends on something the file does not say. With {strict}, the history is "
        f"not linearizable. With {loose}, it may be."
    )


def _unless_nil_is_a_value(history: History, model: Model, verdict: Linearizability, budget: int) -> Linearizability:
    """Say so if the history is only linearizable because reads of nil prove nothing."""
    unread = sum(history.proves_nothing(operation) for operation in history.operations)
    strict = replace(history, nil_is_unknown=False)
    if not unread or check_linearizable(strict, model, budget=budget).linearizable is not False:
        return verdict
    reads = f"{unread} read{'s' * (unread != 1)}"
    return replace(
        verdict,
        reason=f"This leaves out {reads} of nil: in Jepsen's histories, nil means that the result is unknown. If it "
        "means that there was no value here, add --initial nil: then the history is not linearizable.",
    )


def _refused_write(history: History, read: Operation | None) -> str:
    """Name a refused write of the value that was read: perhaps it did happen."""
    for key, value in _found(read) if read else ():
        for o in history.operations:
            if o.failed and (o.key, o.argument) == (key, value) and read and o.called <= (read.returned or 0):
                return f" ({o.client}'s {o} was refused before that.)"
    return ""


# --- Unknown first values: the first operation that finds a value shows it ---
ABSENT = object()  # the value of a key that was certainly deleted


def starting_anyhow(history: History, name: str) -> Model:
    """Return the model with this name, but its operations can find any first values.

    Counters, lists and texts start empty if something is added to them before they are read.
    """
    model = _any_data() if name in ("register", "key-value store") else _any_value(name)
    known: dict[Any, int] = {}  # by key: after this moment, its value is known
    for operation in history.operations:
        if operation.returned is not None and not operation.failed and not history.proves_nothing(operation):
            parts = operation.replies if operation.kind == "txn" else [((operation.kind, operation.key), None)]
            written = {part[1] for part, _ in parts if part[0] in ("write", "put", "set")}
            for key in {key for key, _ in _found(operation)} | written:
                known[key] = min(known.get(key, operation.returned), operation.returned)

    def reads(operation: Operation) -> bool:
        """Return whether an operation changes nothing. A read that shows a first value does change what is known."""
        late = all(known.get(key, operation.called) < operation.called for key in model.keys(operation) or ())
        return model.reads(operation) and (operation.unknown or late)

    return replace(model, reads=reads)


def _any_data() -> Model:
    """Return a key-value store whose state has only the keys that are known."""
    store = key_value()
    assert store.reply is not None
    reply = store.reply

    def data(known: FrozenMap[Any, Any], operation: Operation) -> FrozenMap[Any, Any]:
        """Return the data that `operation` finds, if that is possible."""
        shown = {key: value for key, value in reversed([*_found(operation)]) if key not in known and value is not None}
        return FrozenMap({**shown, **{key: value for key, value in known.items() if value is not ABSENT}})

    def step(known: FrozenMap[Any, Any], operation: Operation) -> tuple[bool, FrozenMap[Any, Any]]:
        if operation.kind == "cas" and operation.result is False and operation.key not in known:
            return True, known  # it shows what the value was not, which is not worth remembering
        before = data(known, operation)
        fits, after = store.step(before, operation)
        gone = {key: ABSENT for key, value in [*before.items(), *_found(operation)] if key not in after}
        return fits, FrozenMap({**known, **after, **gone})

    return replace(store, step=step, reply=lambda known, operation: reply(data(known, operation), operation))


def _any_value(name: str) -> Model:
    """Return a counter or a versioned register whose state is None until its value is known."""
    model = counter() if name == "counter" else versioned_register()

    def step(state: Any, operation: Operation) -> tuple[bool, Any]:
        if state is None:
            state = next((value for _, value in _found(operation)), model.initial)
        return (True, None) if state is None else model.step(state, operation)

    return replace(model, initial=None, step=step, reply=None)


def _found(operation: Operation) -> Iterator[tuple[Any, Any]]:
    """Yield the keys whose values an operation has found, with these values."""
    match operation:
        case Operation(kind="txn", returned=int(), failed=False):
            yield from ((part[1], reply) for part, reply in operation.replies if part[0] == "get")
        case Operation(kind="read" | "get", returned=int(), failed=False):
            yield operation.key, operation.result
        case Operation(kind="cas", argument=(old, _)) if operation.unknown or operation.result:
            yield operation.key, old
        case Operation(kind="delete") if operation.result is not False:
            yield operation.key, "anything"
        case Operation(kind="read (versioned)", result=(int(), _)):
            yield operation.key, operation.result
        case Operation(kind="put (versioned)", argument=(version, _)) if operation.unknown or operation.result:
            yield operation.key, (version, None)
        case Operation(kind="write (versioned)" | "cas (versioned)" as kind, result=(int() as version, _)):
            yield operation.key, (version - 1, operation.argument[0] if kind.startswith("cas") else None)
