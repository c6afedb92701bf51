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
from typing import Any

from raft_lab.base.values import freeze
from raft_lab.histories.etcd_requests import read_request, settle
from raft_lab.histories.history import History, Operation, WrongFile, value_text
from raft_lab.histories.models import MODELS

EXAMPLE = '{"clientId": 0, "input": {"op": "put", "key": "x", "value": "1"}, "call": 10, "output": null, "return": 25}'
KINDS = {kind.lower(): kind for make in MODELS.values() for kind in make().kinds}
NO_RESULT = ("write", "put", "set", "append", "add", "enqueue")
VERSION_FITS = {"OK": True, "ErrVersion": False, "ErrNoKey": False}

Line = tuple[int, dict[str, Any]]  # the number of a line, and the fields of the operation or event that begins there


def fields_of(line: int, form: Any) -> dict[str, Any]:
    """Return the fields of an operation, with their names in lower case."""
    if not isinstance(form, dict) or {"level", "msg"} <= form.keys():
        given = "a line of a log" if isinstance(form, dict) else repr(form)[:50]
        operation = "an operation must be a map such as {:type :invoke, :f :read, …}"
        raise WrongFile(f"{operation}, not {given}. If this is the log of a server, use raft-lab replay", line)
    return {"".join(c for c in str(name) if c not in ":_-").lower(): value for name, value in form.items()}


def client_name(client: Any) -> str:
    """Return a readable name for a client that only has a number."""
    return f"client {client}" if str(client).isdigit() else value_text(str(client))


def read_operations(lines: list[Line]) -> History:
    """Sort calls and returns by time; at equal times, calls come first."""
    are_events = lines[0][1].keys() >= {"kind", "id"}
    if are_events:
        lines = _calls_with_returns(lines)
    operations: list[Operation] = []
    requests = [fields_of(line, fields.get("input", {})) for line, fields in lines]
    stores_objects = any(isinstance(request.get("value"), dict) for request in requests)
    # The register in Porcupine's examples starts at 0. Its requests say whether they are reads, and have numbers.
    from_0 = all(type(request.get("op")) is bool and type(request.get("value")) is int for request in requests)
    for (line, fields), request in zip(lines, requests, strict=True):
        called, returned = _times(line, fields)
        client, output = client_name(fields.get("clientid", len(operations))), fields.get("output")
        if "type" in request:
            operation = read_request(client, request, output or {})
        elif "version" in request:
            operation = _with_version(client, request, fields_of(line, output or {}), line)
        else:
            operation = _plain(client, request, output, stores_objects, line)
        if operation is not None:
            operations.append(replace(operation, called=called, returned=None if operation.unknown else returned))
    if operations and operations[0].kind == "txn (etcd)":
        settle(operations)
    moments = [(o.called, 0, number) for number, o in enumerate(operations)]
    moments += [(o.returned, 1, number) for number, o in enumerate(operations) if o.returned is not None]
    moment_of = {(is_return, number): moment for moment, (_, is_return, number) in enumerate(sorted(moments))}
    operations = [replace(o, called=moment_of[0, n], returned=moment_of.get((1, n))) for n, o in enumerate(operations)]
    times_us = () if are_events else tuple(time // 1000 for time, _, _ in sorted(moments))
    return History(tuple(operations), times_us=times_us, start=0 if from_0 else None)


def _calls_with_returns(lines: list[Line]) -> list[Line]:
    """Join Porcupine's events to operations. Their order is their time."""
    begun: dict[Any, dict[str, Any]] = {}
    joined = []
    for moment, (line, event) in enumerate(lines):
        if not event.keys() >= {"kind", "id", "value"} or type(event["kind"]) is not bool:
            raise WrongFile('an event needs "Kind" (false for a call, true for its return), "Value" and "Id"', line)
        number = event["id"]
        if event["kind"] != (number in begun):
            problem = "returns, but was never called" if event["kind"] else "is called twice"
            raise WrongFile(f"the operation with the Id {number!r} {problem}", line)
        if event["kind"]:
            begun.pop(number).update({"output": event["value"], "return": moment})
        else:
            client = event.get("clientid", number)
            begun[number] = {"clientid": client, "input": event["value"], "call": moment}
            joined.append((line, begun[number]))
    return joined


def _times(line: int, fields: dict[str, Any]) -> tuple[int, int | None]:
    """Return when an operation was called and when it returned, if all its fields make sense."""
    problem = next((f"the field {name!r} is missing" for name in ("input", "call") if name not in fields), "")
    if unknown := sorted(fields.keys() - {"clientid", "input", "call", "output", "return", "metadata"}):
        problem = problem or f"the field {unknown[0]!r} is unknown"
    if problem:
        raise WrongFile(f"{problem}. An operation looks like this: {EXAMPLE}", line)
    called, returned = fields["call"], fields.get("return")
    if type(called) is not int or type(returned) not in (int, type(None)):
        raise WrongFile('"call" and "return" must be whole numbers, such as nanoseconds', line)
    if returned is not None and returned < called:
        raise WrongFile('it returns before it is called; if it got no reply, leave out "return"', line)
    return called, returned


def _plain(client: str, request: dict[str, Any], output: Any, stores_objects: bool, line: int) -> Operation:
    """Return an operation of a register, a key-value store or another object."""
    kind, key, value = (request.pop(name, None) for name in ("op", "key", "value"))
    if isinstance(output, dict) and not stores_objects:  # Go's struct of results
        request |= fields_of(line, output)
        output = request.pop("value", None)
    if isinstance(kind, int):
        number = json.dumps(kind)
        kind = {"false": "write", "true": "read", "0": "get", "1": "put", "2": "append"}.get(number)
        if kind and (value if kind in ("get", "read") else output) not in (None, "", 0):
            raise WrongFile(f'"op": {number} cannot mean {kind} here: write a name instead', line)
    if request:
        raise WrongFile(f"the field {min(request)!r} is unknown. An operation looks like this: {EXAMPLE}", line)
    if not isinstance(kind, str):
        raise WrongFile(f'"op" must be a name, as in {EXAMPLE}', line)
    kind = KINDS.get(kind.lower(), value_text(kind))
    result = None if kind in NO_RESULT and (kind != "add" or not output) else freeze(output)
    return Operation(client, kind, freeze(key), None if kind in ("get", "read") else freeze(value), 0, 0, result)


def _with_version(client: str, request: dict[str, Any], output: dict[str, Any], line: int) -> Operation:
    """Return an operation of a store that counts the changes of each key. A put names the version that it expects."""
    key, value, version, error = request.get("key"), output.get("value"), output.get("version", 0), output.get("err")
    match request.get("op"):
        case 0 | "get" | "Get":
            answered = error in (None, "", "OK", "ErrNoKey")
            result = (version, value if version else None)
            return Operation(client, "read (versioned)", key, None, 0, 0 if answered else None, result)
        case 1 | "put" | "Put":
            fits = VERSION_FITS.get(str(error))  # None after ErrMaybe: the put may have happened, or may still happen
            argument = request["version"], request.get("value")
            return Operation(client, "put (versioned)", key, argument, 0, None if fits is None else 0, fits)
    raise WrongFile(f'with a version, "op" must be 0 (get) or 1 (put), not {request.get("op")!r}', line)
