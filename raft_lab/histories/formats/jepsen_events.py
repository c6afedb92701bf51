"""Read the events of a Jepsen history, and find the keys and versions that their values contain."""

from dataclasses import replace
from enum import Enum
from typing import Any, Literal, NamedTuple

from raft_lab.base.values import Value, freeze
from raft_lab.histories.errors import WrongFile
from raft_lab.histories.formats.records import FileRecord, kind_named
from raft_lab.histories.models.answers import KINDS_WITHOUT_RESULT
from raft_lab.histories.texts import value_text

NEMESIS = "nemesis"
"""The process that causes faults. Its events are not operations."""

_KINDS_OF_PARTS = {"r": "get", "read": "get", "w": "put", "write": "put", "append": "append"}


class EventType(Enum):
    """What an event says about its operation."""

    INVOKE = "invoke"  # it begins
    OK = "ok"  # it has happened
    FAIL = "fail"  # it has not happened, and never will
    INFO = "info"  # nobody knows whether it happens


class TxnPart(NamedTuple):
    """One request within a transaction, in the terms of our key-value store."""

    kind: str
    key: Any
    value: Any


class JepsenEvent(Value):
    """One entry of Jepsen's history: the beginning or the end of an operation.

    Attributes:
        line: the line of the file in which it begins.
        type: whether the operation begins, or how it ends.
        kind: the kind of the operation, which Jepsen calls its function, `:f`.
        process: the client.
        value: the argument or the result, depending on `type` and `kind`.
        key: the key, or None.
        time_us: the clock's time, if the file has one.
        version: the version of a versioned register, or None.
        parts: the parts of a transaction; empty for other operations.
    """

    line: int
    type: EventType
    kind: str
    process: str
    value: Any
    key: Any
    time_us: int | None
    version: Any = None
    parts: tuple[TxnPart, ...] = ()


def read_events(records: list[FileRecord]) -> tuple[list[JepsenEvent], bool]:
    """Return the events, and whether they belong to a versioned register.

    A value can be `[key value]`, `[version value]`, or both, nested. Only all calls together show which it is.
    """
    events = [_read_event(record) for record in records]
    if _meaning_of_first_items(events) == "key" and all(event.key is None for event in events):
        events = [_move_first_item(event, "key") for event in events]
    is_versioned = _meaning_of_first_items(events) == "version"
    if is_versioned:
        events = [_move_first_item(event, "version") for event in events]
    return events, is_versioned


def is_pair(value: Any) -> bool:
    """Return whether a value is a vector of two items."""
    return isinstance(value, tuple) and len(value) == 2


def _is_triple(value: Any) -> bool:
    return isinstance(value, tuple) and len(value) == 3


def _read_event(record: FileRecord) -> JepsenEvent:
    line, fields = record
    value = freeze(fields.get("value"))
    parts = _parts_of_transaction(value)
    # A transaction is recognized by its value, so it needs no :f.
    required = ("type", "process") if parts else ("type", "f", "process")
    for name in required:
        if name not in fields:
            raise WrongFile(f"the field :{name} is missing", line)
    try:
        event_type = EventType(_name_of(fields["type"]).lower())
    except ValueError:
        raise WrongFile(f":type must be :invoke, :ok, :fail or :info, not {value_text(fields['type'])}", line) from None

    function = _name_of(fields.get("f", "txn"))
    if function == "cas" and _is_triple(value):  # [key old new] means the same as [key [old new]]
        key, old, new = value
        value = (key, (old, new))
    time_ns = fields.get("time")
    return JepsenEvent(
        line=line,
        type=event_type,
        kind=kind_named(function),
        process=_name_of(fields["process"]),
        value=value,
        key=freeze(fields.get("key")),
        time_us=time_ns // 1000 if isinstance(time_ns, int) else None,
        parts=parts,
    )


def _name_of(keyword: Any) -> str:
    """Return a keyword such as `:read` without its colon, in a form that is safe to print."""
    return value_text(str(keyword).removeprefix(":"))


def _parts_of_transaction(value: Any) -> tuple[TxnPart, ...]:
    """Return the parts of a value such as `[[:r x nil] [:w y 1]]`, or none if the value is not a transaction."""
    if not isinstance(value, tuple) or not all(map(_is_triple, value)):
        return ()
    parts = []
    for name, key, item in value:
        kind = _KINDS_OF_PARTS.get(str(name).lstrip(":"))
        if kind is None:
            return ()
        if kind == "append":  # Jepsen appends one element; our store appends a tuple of elements
            parts.append(TxnPart(kind, key, (item,)))
        elif item == ():  # an empty list is the same as a missing key
            parts.append(TxnPart(kind, key, None))
        else:
            parts.append(TxnPart(kind, key, item))
    return tuple(parts)


def _meaning_of_first_items(events: list[JepsenEvent]) -> Literal["key", "version"] | None:
    """Return what the first item of each value is, or None if the values are not pairs that begin with a name."""
    calls = [event for event in events if _is_plain_call(event)]
    if not calls or not all(is_pair(call.value) for call in calls):
        return None
    if not any(map(_pair_begins_with_name, calls)):
        return None
    # A client cannot know the version before the call, so it sends nil.
    all_names_are_nil = all(_pair_begins_with_name(call) and call.value[0] is None for call in calls)
    return "version" if all_names_are_nil else "key"


def _pair_begins_with_name(call: JepsenEvent) -> bool:
    """Return whether the first item of a call's pair is a key or a version."""
    if call.kind == "cas":  # a plain cas has the pair [old new]; only [key [old new]] begins with a name
        return isinstance(call.value[1], tuple)
    return True


def _is_plain_call(event: JepsenEvent) -> bool:
    """Return whether a client begins an operation that is not a transaction."""
    return event.type is EventType.INVOKE and event.process != NEMESIS and not event.parts


def _move_first_item(event: JepsenEvent, field: Literal["key", "version"]) -> JepsenEvent:
    """Return the event with the first item of its value moved to `field`."""
    if event.parts:
        return event  # the parts of a transaction name their own keys
    if event.type in (EventType.FAIL, EventType.INFO):
        return event  # it has no result, so its value can have any form
    if event.value is None and event.kind in KINDS_WITHOUT_RESULT:
        return event  # the end of a write need not repeat its value
    if not is_pair(event.value):
        raise WrongFile(f"its value is not [{field} value] like the others", event.line)
    first, value = event.value
    if field == "key":
        return replace(event, key=first, value=value)
    return replace(event, version=first, value=value)
