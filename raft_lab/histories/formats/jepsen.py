"""Read Jepsen's histories, in which each operation has one event for its call and one for its end.

Jepsen's `history.edn` contains maps such as `{:type :invoke, :f :read, :value nil, :process 0, :time 12}`. When the
operation ends, `:type` is `:ok`, `:fail` or `:info`. Operations can name a key in a field `:key`, or all of them have
values of the form `[key value]`. If all are called with `[nil value]`, they end with `[version value]`. Transactions
are vectors of `[:r key nil]`, `[:w key value]` and `[:append key value]`.

The events can be EDN or JSON, one after another or in one list. `history.txt` and Jepsen's log contain them as
`0  :invoke  :read  nil`: process, type, function and value.
"""

import math
import re
from dataclasses import dataclass, replace
from typing import Any

from raft_lab.histories.errors import WrongFile
from raft_lab.histories.formats.jepsen_events import NEMESIS, EventType, JepsenEvent, TxnPart, is_pair, read_events
from raft_lab.histories.formats.records import KNOWN_KINDS, FileContents, FileRecord, client_name
from raft_lab.histories.models.answers import KINDS_WITHOUT_RESULT, only_confirms
from raft_lab.histories.operation import Mark, Operation
from raft_lab.histories.texts import value_text
from raft_lab.histories.transactions import Txn

_PRINTED_EVENT = re.compile(
    r"""
    (?:.*jepsen\.util\s*[:-]\s*)?       # the beginning of a line in the log
    (?P<process>:?\w+) \s+
    :(?P<type>invoke|ok|fail|info) \s+
    (?P<f>:\S+)
    (?:\s+(?P<value>.*?))?
    (?:\t.*)?                           # an error
    """,
    re.VERBOSE,
)
_LOOKS_LIKE_EVENT = re.compile(
    r"""
    :(invoke|ok|fail) [\s,]+ :[a-z]     # any process, or a map in EDN
    | ^\s*\d+\s+ (:|(invoke|ok|fail)\b)  # a line that is cut off, or lacks its colons
    """,
    re.VERBOSE | re.IGNORECASE,
)
_EVENT_IN_EDN = "{{:process {process}, :type :{type}, :f {f}, :value {value}}}"


def printed_events_as_edn(text: str) -> str:
    """Return the events of `history.txt` or Jepsen's log in EDN. Other lines become empty, to keep the line numbers."""
    originals = text.split("\n")
    events = [_PRINTED_EVENT.fullmatch(line.strip()) for line in originals]
    if not any(events):
        return ""
    lines = []
    for number, (line, event) in enumerate(zip(originals, events, strict=True), start=1):
        if event is None and _LOOKS_LIKE_EVENT.search(line):  # without it, a wrong answer could go unnoticed
            raise WrongFile(
                "this looks like an event, but does not have the form `0 :ok :read 1`. Correct or delete it", number
            )
        lines.append(_EVENT_IN_EDN.format(**event.groupdict(default="nil")) if event else "")
    return "\n".join(lines).rstrip()


def read(records: list[FileRecord]) -> FileContents:
    """Join events to operations. The position of an event in the file is its moment."""
    events, is_versioned = read_events(records)
    joiner = _Joiner(is_versioned)
    for moment, event in enumerate(events):
        joiner.add(event, moment)
    joiner.check_that_drains_have_ended()
    _check_order_against_times(events)
    return FileContents(tuple(joiner.operations), tuple(joiner.marks), _times_us(events), nil_is_unknown=True)


@dataclass
class _OpenCall:
    """An operation that has no result yet.

    Attributes:
        event: the event with which it began.
        index: its position in the list of operations.
        is_abandoned: whether its process has stopped waiting. The answer may still come, or never.
    """

    event: JepsenEvent
    index: int
    is_abandoned: bool = False


class _Joiner:
    """Joins each call with the next event of the same process. Events that belong to no operation become marks."""

    def __init__(self, is_versioned: bool) -> None:
        self.is_versioned = is_versioned
        self.operations: list[Operation] = []
        self.marks: list[Mark] = []
        self.open_calls: dict[str, _OpenCall] = {}  # by process

    def add(self, event: JepsenEvent, moment: int) -> None:
        is_remark = (
            event.type is EventType.INFO and event.process not in self.open_calls and event.kind not in KNOWN_KINDS
        )
        if event.process == NEMESIS or is_remark:
            self.marks.append(_mark(event, moment))
        elif event.type is EventType.INVOKE:
            self._begin(event, moment)
        elif event.type is EventType.INFO:
            self._call_ended_by(event).is_abandoned = True
        else:
            self._finish(event, moment)

    def check_that_drains_have_ended(self) -> None:
        for call in self.open_calls.values():
            if call.event.kind == "drain":
                problem = "this drain has no answer, so it may have removed any elements: nothing can be judged"
                raise WrongFile(problem, call.event.line)

    def _begin(self, event: JepsenEvent, moment: int) -> None:
        earlier = self.open_calls.get(event.process)
        if earlier is not None and not earlier.is_abandoned:
            problem = f"process {event.process} has not finished what it started in line {earlier.event.line}"
            raise WrongFile(problem, event.line)
        kind, key, argument = _request(event)
        if self.is_versioned:
            kind += " (versioned)"
        self.open_calls[event.process] = _OpenCall(event, len(self.operations))
        self.operations.append(Operation(client_name(event.process), kind, key, argument, called=moment))

    def _finish(self, event: JepsenEvent, moment: int) -> None:
        call = self._call_ended_by(event)
        del self.open_calls[event.process]
        operation = self.operations[call.index]
        if event.type is EventType.FAIL:
            self.operations[call.index] = replace(operation, returned=moment, failed=True)
        elif event.kind == "drain":
            first_step, *other_steps = _steps_of_drain(operation, event, moment)
            self.operations[call.index] = first_step
            self.operations += other_steps
        else:
            result = _result(call.event, event, self.is_versioned)
            self.operations[call.index] = replace(operation, returned=moment, result=result)

    def _call_ended_by(self, event: JepsenEvent) -> _OpenCall:
        """Return the open call of the event's process. The event must have the same kind, and the same key or none."""
        call = self.open_calls.get(event.process)
        if call is None or call.event.kind != event.kind or event.key not in (None, call.event.key):
            raise WrongFile(f"process {event.process} completes :{event.kind}, but never started it", event.line)
        return call


def _mark(event: JepsenEvent, moment: int) -> Mark:
    text = f"{event.process} {event.kind}"
    if event.value is not None:
        text += f" {value_text(event.value)}"
    return Mark(moment, "", text)


def _check_order_against_times(events: list[JepsenEvent]) -> None:
    """Refuse an operation that is listed after the end of another, but ended first. One recorder never does that."""
    latest_end_us: float = -math.inf
    ended_before_its_call: dict[str, float] = {}  # by process
    for event in events:
        if event.type is EventType.INVOKE:
            ended_before_its_call[event.process] = latest_end_us
        elif event.type is EventType.OK and event.time_us is not None:
            if event.time_us < ended_before_its_call.get(event.process, -math.inf):
                problem = "its :time contradicts the order of the lines. Sort the events by :time, or delete all times"
                raise WrongFile(problem, event.line)
            latest_end_us = max(latest_end_us, event.time_us)


def _times_us(events: list[JepsenEvent]) -> tuple[int, ...]:
    """Return the time of each event, or no times if one is missing or they are out of order."""
    times_us = [event.time_us for event in events if event.time_us is not None]
    if len(times_us) < len(events) or times_us != sorted(times_us):
        return ()
    return tuple(times_us)


def _request(call: JepsenEvent) -> tuple[str, Any, Any]:
    """Return the kind, the key and the argument of the operation that begins with this event."""
    if len(call.parts) == 1:  # a transaction with one part is a plain operation
        return _without_value_read(call.parts[0])
    if call.parts or call.kind == "txn":
        return "txn", call.key, _transaction(call)
    if call.kind == "cas" and not is_pair(call.value):
        raise WrongFile(":cas needs a value [old new] or [key old new]", call.line)
    if call.kind in ("acquire", "release") and call.value is not None:
        problem = f"if {value_text(call.value)} is the name of a lock, write it as :key, not as :value"
        raise WrongFile(problem, call.line)
    if call.kind in ("read", "get", "dequeue"):
        return call.kind, call.key, None
    return call.kind, call.key, call.value


def _transaction(call: JepsenEvent) -> tuple[Any, ...]:
    """Return the argument of a transaction, as plain tuples. Jepsen's transactions have no comparisons."""
    if call.value and not call.parts:
        raise WrongFile("a transaction consists of [:r key nil], [:w key value] and [:append key value]", call.line)
    parts = tuple(tuple(part) for part in call.parts)
    return tuple(Txn(compare=(), then=parts, otherwise=()))


def _without_value_read(part: TxnPart) -> TxnPart:
    """Return only what a part asks for. The value in a `get` is its result."""
    return part._replace(value=None) if part.kind == "get" else part


def _steps_of_drain(drain: Operation, end: JepsenEvent, moment: int) -> list[Operation]:
    """Return one operation for each element that a drain removed, and one that found the queue empty."""
    if not isinstance(end.value, tuple):
        raise WrongFile("the value of a :drain must be the list of the elements that it removed", end.line)
    steps = enumerate([*end.value, None], start=1)
    return [replace(drain, argument=step, returned=moment, result=element) for step, element in steps]


def _result(call: JepsenEvent, end: JepsenEvent, is_versioned: bool) -> Any:
    """Return the result of an operation that ended with `:ok`."""
    if call.parts or call.kind == "txn":
        return _result_of_transaction(call, end)
    confirms = only_confirms(end.value, call.value)
    if is_versioned:
        if end.kind != "read" and not confirms:
            _check_that_value_is_repeated(call, end)
        return end.version, end.value
    if end.kind in ("cas", "acquire", "release"):
        if not confirms and end.value == 0 and end.value is not False:  # it could be a token or the new value
            raise WrongFile(f"this {end.kind} is :ok with the value 0: write true if it succeeded, or false", end.line)
        return True if confirms else end.value
    if end.kind in KINDS_WITHOUT_RESULT and confirms:
        return None
    _check_that_value_is_repeated(call, end)
    return end.value


def _check_that_value_is_repeated(call: JepsenEvent, end: JepsenEvent) -> None:
    """Refuse an operation that begins with one value and ends with another. The first one is probably a key."""
    if call.value not in (None, end.value):
        before, after = value_text(call.value), value_text(end.value)
        raise WrongFile(f":value is {before}, then {after}: if {before} is a key, write it as :key", call.line)


def _result_of_transaction(call: JepsenEvent, end: JepsenEvent) -> Any:
    requested = [_without_value_read(part) for part in call.parts]
    executed = [_without_value_read(part) for part in end.parts]
    if requested != executed:
        raise WrongFile(f"this is not the transaction that began in line {call.line}", end.line)
    replies = tuple(part.value if part.kind == "get" else None for part in end.parts)
    if len(replies) == 1:  # it was read as a plain operation
        return replies[0]
    return True, replies  # it has no comparisons, so all of them hold
