"""All fields of the API's objects, from the schema in `kube.proto`.

The canonical form of objects, the type checks, the OpenAPI schemas and the protobuf decoder all use them. In canonical
form, fields have Kubernetes' order, and unknown and empty fields are dropped.
"""

import base64
import json
import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.api.errors import bad_request


class Field(Value):
    """One field of a struct."""

    type: str  # its type in Go, such as "int32", "[]OwnerReference" or "map[string]string"
    pointer: bool  # whether it can be set to an empty value
    required: bool  # whether it is written even if it is empty
    text: str  # what it means


def _structs(file: Any) -> dict[str, dict[str, Field]]:
    """Return the fields of each struct by name, from a compiled schema. This needs no protobuf."""
    texts = {tuple(place["path"]): place["trailingComments"].strip() for place in file["sourceCodeInfo"]["location"]}
    return {
        message["name"]: {
            field["name"]: Field(
                _go_type(field, {entry["name"]: entry for entry in message.get("nestedType", ())}),
                field.get("proto3Optional", False),
                field.get("options", {}).get("[raft_lab.kube.required]", False),
                texts.get((4, struct, 2, place), ""),  # the numbers of message_type and field in descriptor.proto
            )
            for place, field in enumerate(message["field"])
        }
        for struct, message in enumerate(file["messageType"])
        if message["name"] not in _SCALARS
    }


def _go_type(field: Any, maps: dict[str, Any]) -> str:
    name = field.get("typeName", "").rpartition(".")[2] or field["type"].removeprefix("TYPE_").lower()
    if name in maps:
        return f"map[string]{_go_type(maps[name]['field'][1], {})}"
    return ("[]" if field["label"] == "LABEL_REPEATED" else "") + ("[]byte" if name == "bytes" else name)


_SCALARS = {
    "string": (str, "string"),
    "bool": (bool, "bool"),
    "int32": (int, "int32"),
    "int64": (int, "int64"),
    "Time": (str, "string"),
    "MicroTime": (str, "string"),
    "[]byte": (str, "string"),
    "FieldsV1": (dict, "object"),
}
SCHEMA = Path(__file__).with_name("kube.json")
STRUCTS = _structs(json.loads(SCHEMA.read_bytes())["file"][0])
_NOT_STORED = ("apiVersion", "kind", "metadata.selfLink")  # allowed in every object, but not in its canonical form


def canonical(kind: str, given: dict[str, Any], unknown: list[str] | None = None) -> dict[str, Any]:
    """Return an object in canonical form, without its apiVersion and kind. `unknown` collects dropped fields."""
    try:
        read: dict[str, Any] = _value(kind, given, "", kind, [] if unknown is None else unknown)
    except _WrongType as wrong:
        raise bad_request(f'{kind} in version "v1" cannot be handled as a {kind}: {wrong}') from None
    return read


class _WrongType(Exception):
    """A value has the wrong type. The message is that of Go's JSON decoder."""


def _value(type: str, given: Any, path: str, owner: str, unknown: list[str]) -> Any:
    if type in STRUCTS:
        return _struct_value(type, _checked(given, dict, path, owner, type), path, unknown)
    if type in _SCALARS:
        return _scalar(type, given, path, owner)
    if type.startswith("[]"):
        items = _checked(given, list, path, owner, type)
        return [_value(type[2:], item, f"{path}[{i}]", owner, unknown) for i, item in enumerate(items)]
    entries = _checked(given, dict, path, owner, type)
    inner = type.removeprefix("map[string]")
    texts = {name: "" if entry is None else entry for name, entry in entries.items()}
    return {name: _value(inner, texts[name], path, owner, unknown) for name in sorted(texts)}


def _struct_value(type: str, given: dict[str, Any], path: str, unknown: list[str]) -> dict[str, Any]:
    fields = STRUCTS[type]
    dot = f"{path}." if path else ""
    unknown += [dot + name for name in given if name not in fields and dot + name not in _NOT_STORED]
    out = {}
    for name, field in fields.items():
        value = given.get(name)
        if value is None and field.required:
            value = {} if field.type in STRUCTS else 0 if field.type.startswith("int") else ""
        if value is None:
            continue
        read = _value(field.type, value, dot + name, type, unknown)
        if read or field.pointer or field.required:
            out[name] = read
    return out


def _scalar(type: str, given: Any, path: str, owner: str) -> Any:
    python, name = _SCALARS[type]
    if python is int and isinstance(given, float) and given.is_integer():
        given = int(given)
    value = _checked(given, python, path, owner, name)
    match type:
        case "int32" | "int64":
            bits = int(type[3:]) - 1
            if not -(1 << bits) <= value < 1 << bits:
                field = f"Go struct field {owner}.{path} of type {type}"
                raise _WrongType(f"json: cannot unmarshal number {value} into {field}")
        case "Time":
            return print_time(parse_time(value))
        case "MicroTime":
            return print_micro_time(parse_time(value, micro=True))
        case "[]byte":
            try:
                text = re.sub(r"[\r\n]", "", value)  # Go ignores line breaks, too
                return base64.b64encode(base64.b64decode(text, validate=True)).decode()
            except ValueError:
                raise _WrongType("illegal base64 data") from None
    return value


def _checked(given: Any, python: type, path: str, owner: str, go: str) -> Any:
    if isinstance(given, python) and (python is not int or not isinstance(given, bool)):
        return given
    words = {dict: "object", list: "array", str: "string", bool: "bool", int: "number", float: "number"}
    told = words.get(type(given), type(given).__name__)
    raise _WrongType(f"json: cannot unmarshal {told} into Go struct field {owner}.{path} of type {go}")


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?P<fraction>\.\d+)?(Z|[+-]\d\d:\d\d)")


def parse_time(text: str, *, micro: bool = False) -> int:
    """Return a time such as "2026-11-23T07:44:38Z" (RFC 3339) as microseconds since 1970.

    A MicroTime, such as "2026-11-23T07:44:38.000000Z", must have six decimals.
    """
    found = _TIME.fullmatch(text)
    try:
        if found is None or (micro and len(found["fraction"] or "") != 7):
            raise ValueError
        # Python reads up to six digits; Go reads nine and rounds down.
        when = datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", text))
        return (when - _EPOCH) // timedelta(microseconds=1)
    except (ValueError, OverflowError):
        layout = f"2006-01-02T15:04:05{'.000000' if micro else ''}Z07:00"
        raise bad_request(f'parsing time "{text}" as "{layout}": cannot parse "{text}"') from None


def print_time(us: int) -> str:
    """Format a time in UTC, rounded down to seconds."""
    return f"{_EPOCH + timedelta(seconds=us // 1_000_000):%Y-%m-%dT%H:%M:%SZ}"


def print_micro_time(us: int) -> str:
    """Format a time in UTC, with microseconds."""
    return f"{_EPOCH + timedelta(microseconds=us):%Y-%m-%dT%H:%M:%S.%fZ}"
