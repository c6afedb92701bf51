"""Read lists of operations in JSON: Porcupine's, which Go programs write, and those of etcd's robustness tests.

Porcupine's `Operation` looks like `EXAMPLE`. Times are in nanoseconds. Without a return, nobody knows whether the
operation happened. Porcupine's `Event` is a call or a return:
`{"ClientId": 0, "Kind": false, "Value": {"op": "get", "key": "x"}, "Id": 7}`, and later
`{"ClientId": 0, "Kind": true, "Value": "1", "Id": 7}`.

In Go's output, `op` may be a number (0 is get, 1 is put, 2 is append) or whether it is a read, and `output` an object
with a value. If puts name a version, as in MIT's course since 2025, this is a versioned register.
"""

import json
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.base.values import freeze
from raft_lab.base.words import counted
from raft_lab.histories.errors import HistoryError, WrongFile
from raft_lab.histories.formats.etcd_requests import read_request
from raft_lab.histories.formats.etcd_unanswered import settle
from raft_lab.histories.formats.records import (
    ClientCall,
    Fields,
    FileContents,
    FileRecord,
    client_name,
    fields_of,
    kind_named,
)
from raft_lab.histories.models.answers import KINDS_WITHOUT_ARGUMENT, KINDS_WITHOUT_RESULT, only_confirms
from raft_lab.histories.operation import Operation
from raft_lab.histories.transactions import ETCD_TXN

EXAMPLE = '{"clientId": 0, "input": {"op": "put", "key": "x", "value": "1"}, "call": 10, "output": null, "return": 25}'

_OUTPUT_WITHOUT_TIME = 'it has an "output", but no "return". Add that time, or leave out "output" if it got no reply'
_FIELDS = {"clientid", "input", "call", "output", "return", "metadata"}
_FIELDS_OF_EVENTS = {"clientid", "kind", "value", "id", "metadata"}
_MAINTENANCE = ("compact", "defragment")  # etcd's requests that neither read nor change keys
_KINDS_BY_CODE = {"false": "write", "true": "read", "0": "get", "1": "put", "2": "append"}
_READS = ("get", "read")
_ZERO_VALUES = (None, "", 0)  # what Go writes for a field that was never set
_VERSION_MATCHED = {"OK": True, "ErrVersion": False, "ErrNoKey": False}  # by the answer to a versioned put


def read(records: list[FileRecord]) -> FileContents:
    """Read Porcupine's operations or events, or the requests of etcd's robustness tests."""
    are_events = records[0].fields.keys() >= {"kind", "id"}
    if are_events:
        records = _join_events(records)
    requests = [fields_of(fields.get("input", {}), line) for line, fields in records]
    operations = _read_operations(records, requests)
    if operations and all(operation.kind == ETCD_TXN for operation in operations):
        operations = settle(operations)
    skipped = sum(request.get("type") in _MAINTENANCE for request in requests)
    operations, times_us = _replace_times_with_moments(operations)
    return FileContents(
        tuple(operations),
        times_us=() if are_events else times_us,  # events have an order, but no real times
        start=0 if all(map(_is_from_porcupines_example, requests)) else None,
        left_out=f"{counted(skipped, 'request')} to compact or defragment" if skipped else "",
    )


def _is_from_porcupines_example(request: Fields) -> bool:
    """Return whether a request looks like those of the register in Porcupine's examples, which starts at 0."""
    return type(request.get("op")) is bool and type(request.get("value")) is int


def _join_events(events: list[FileRecord]) -> list[FileRecord]:
    """Join Porcupine's calls and returns to operations. The position of an event in the file is its time."""
    operations: list[FileRecord] = []
    unfinished: dict[Any, int] = {}  # by Id, the index in `operations` of each call that has not returned yet
    for time, (line, event) in enumerate(events):
        if not event.keys() >= {"kind", "id", "value"} or type(event["kind"]) is not bool:
            raise WrongFile('an event needs "Kind" (false for a call, true for its return), "Value" and "Id"', line)
        _refuse_unknown_fields(event.keys() - _FIELDS_OF_EVENTS, line)
        number = event["id"]
        is_return = event["kind"]
        if is_return:
            if number not in unfinished:
                raise WrongFile(f"the operation with the Id {number!r} returns, but was never called", line)
            operation = operations[unfinished.pop(number)]
            operation.fields.update({"output": event["value"], "return": time})
        else:
            if number in unfinished:
                raise WrongFile(f"the operation with the Id {number!r} is called twice", line)
            unfinished[number] = len(operations)
            fields = {"clientid": event.get("clientid", number), "input": event["value"], "call": time}
            operations.append(FileRecord(line, fields))
    return operations


def _read_operations(records: list[FileRecord], requests: list[Fields]) -> list[Operation]:
    """Return the operations with the file's times. `requests` has the fields of each record's input."""
    values_are_objects = any(isinstance(request.get("value"), dict) for request in requests)
    operations: list[Operation] = []
    for (line, fields), request in zip(records, requests, strict=True):
        _check_fields(fields, line)
        called, returned = _times(fields, line)
        client = fields.get("clientid", len(operations))  # without an id, each operation has a client of its own
        call = ClientCall(client_name(client), called, returned)
        output = fields.get("output")
        if request.get("type") in _MAINTENANCE:
            continue
        if "type" in request:  # only etcd's requests have a type
            found = _read_etcd(call, request, output or {}, line)
        elif "version" in request:
            found = [_read_versioned(call, request, fields_of(output or {}, line), line)]
        else:
            found = [_read_plain(call, request, output, values_are_objects, line)]
        if any(operation.unknown and operation.result is not None for operation in found):
            raise WrongFile(_OUTPUT_WITHOUT_TIME, line)
        operations += found
    return operations


def _read_etcd(call: ClientCall, request: Fields, output: Any, line: int) -> list[Operation]:
    try:
        return read_request(call, request, output)
    except HistoryError as error:
        raise WrongFile(str(error), line) from None
    except (KeyError, TypeError, AttributeError) as error:
        raise WrongFile(f"it does not have the form of etcd's requests and responses ({error!r})", line) from None


def _check_fields(fields: Fields, line: int) -> None:
    for name in ("input", "call"):
        if name not in fields:
            raise WrongFile(f"the field {name!r} is missing. An operation looks like this: {EXAMPLE}", line)
    _refuse_unknown_fields(fields.keys() - _FIELDS, line)


def _refuse_unknown_fields(names: set[str], line: int) -> None:
    if names:
        raise WrongFile(f"the field {min(names)!r} is unknown. An operation looks like this: {EXAMPLE}", line)


def _times(fields: Fields, line: int) -> tuple[int, int | None]:
    """Return when an operation was called, and when it returned."""
    called = fields["call"]
    returned = fields.get("return")
    if type(called) is not int or type(returned) not in (int, type(None)):
        raise WrongFile('"call" and "return" must be whole numbers, such as nanoseconds', line)
    if returned is not None and returned < called:
        raise WrongFile('it returns before it is called; if it got no reply, leave out "return"', line)
    return called, returned


def _read_plain(call: ClientCall, request: Fields, output: Any, values_are_objects: bool, line: int) -> Operation:
    """Return an operation of a register, a key-value store or another object.

    Go programs often wrap a result in a struct, as in `{"value": 1}`. But if the clients write JSON objects
    (`values_are_objects`), an object in the output is the result itself.
    """
    unknown_fields = request.keys() - {"op", "key", "value"}
    if isinstance(output, dict) and not values_are_objects:
        wrapper = fields_of(output, line)
        unknown_fields |= wrapper.keys() - {"value"}
        output = wrapper.get("value")
    op = request.get("op")
    value = request.get("value")
    if isinstance(op, int):
        op = _kind_for_code(op, value, output, line)
    _refuse_unknown_fields(unknown_fields, line)
    if not isinstance(op, str):
        raise WrongFile(f'"op" must be a name, as in {EXAMPLE}', line)

    if call.returned is None and output not in _ZERO_VALUES:  # such as "ok": the write has certainly happened
        raise WrongFile(_OUTPUT_WITHOUT_TIME, line)

    kind = kind_named(op)
    is_unused = kind in KINDS_WITHOUT_ARGUMENT and value in _ZERO_VALUES
    argument = None if is_unused else freeze(value)
    return call.operation(kind, freeze(request.get("key")), argument, _result(kind, argument, freeze(output)))


def _kind_for_code(op: int, value: Any, output: Any, line: int) -> str | None:
    """Return the kind that a number or a truth value usually stands for, or None if it is not a usual code."""
    code = json.dumps(op)  # as text, because Python takes True for 1
    kind = _KINDS_BY_CODE.get(code)
    if kind is None:
        return None
    # A read has no value, and a write has no output. Otherwise, the program numbers its operations differently.
    unused_field = value if kind in _READS else output
    if unused_field not in _ZERO_VALUES:
        raise WrongFile(f'"op": {code} cannot mean {kind} here: write a name instead', line)
    return kind


def _result(kind: str, argument: Any, output: Any) -> Any:
    """Return the output, or None if it only confirms a write. The model decides what any other output means."""
    if kind not in KINDS_WITHOUT_RESULT:
        return output
    is_empty = not output and output is not False
    is_new_value = kind == "add" and output == argument  # the lab's state machine returns that
    return None if is_empty or (only_confirms(output, argument) and not is_new_value) else output


def _read_versioned(call: ClientCall, request: Fields, output: Fields, line: int) -> Operation:
    """Return an operation of a store that counts the changes of each key. A put names the version that it expects."""
    _refuse_unknown_fields(request.keys() - {"op", "key", "value", "version"}, line)
    _refuse_unknown_fields(output.keys() - {"value", "version", "err"}, line)
    key = request.get("key")
    error = output.get("err")
    match request.get("op"):
        case 0 | "get" | "Get":
            version, value = output.get("version", 0), output.get("value")
            if not version and value in _ZERO_VALUES:  # the key does not exist
                value = None
            elif error == "ErrNoKey" or "version" not in output:
                raise WrongFile('a get that finds a value needs its "version", and cannot have "ErrNoKey"', line)
            if error not in (None, "", "OK", "ErrNoKey") or (call.returned is None and not any(output.values())):
                return call.unanswered().operation("read (versioned)", key)
            return call.operation("read (versioned)", key, result=(version, value))
        case 1 | "put" | "Put":
            if not error and call.returned is not None:
                raise WrongFile('a put with a version needs an "err", such as "OK", "ErrVersion" or "ErrMaybe"', line)
            matched = _VERSION_MATCHED.get(str(error))
            if matched is None:  # for example after ErrMaybe: the put may have happened, or still may
                call = call.unanswered()
            argument = (request["version"], request.get("value"))
            return call.operation("put (versioned)", key, argument, result=matched)
    raise WrongFile(f'with a version, "op" must be 0 (get) or 1 (put), not {request.get("op")!r}', line)


class _Instant(NamedTuple):
    """The call or the return of an operation. Instants sort by time, and at equal times, calls come first."""

    time_ns: int
    is_return: bool
    operation_index: int


def _replace_times_with_moments(operations: list[Operation]) -> tuple[list[Operation], tuple[int, ...]]:
    """Return the operations with moments 0, 1, 2, … instead of times, and the time of each moment in microseconds."""
    instants = []
    for index, operation in enumerate(operations):
        instants.append(_Instant(operation.called, is_return=False, operation_index=index))
        if operation.returned is not None:
            instants.append(_Instant(operation.returned, is_return=True, operation_index=index))
    instants.sort()

    called: dict[int, int] = {}
    returned: dict[int, int] = {}
    for moment, instant in enumerate(instants):
        moments = returned if instant.is_return else called
        moments[instant.operation_index] = moment
    numbered = [
        replace(operation, called=called[index], returned=returned.get(index))
        for index, operation in enumerate(operations)
    ]
    return numbered, tuple(instant.time_ns // 1000 for instant in instants)
