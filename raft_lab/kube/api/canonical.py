"""Check the types in an object, and bring it into canonical form, as Go's JSON decoder and encoder do.

In canonical form, fields have Kubernetes' order, and unknown and empty fields are dropped.
"""

import base64
import re
from typing import Any, NamedTuple

from raft_lab.kube.api.errors import bad_request
from raft_lab.kube.api.fields import SCALARS, STRUCTS
from raft_lab.kube.api.times import parse_time, print_micro_time, print_time

_NOT_STORED = ("apiVersion", "kind", "metadata.selfLink")  # allowed in every object, but not in its canonical form
_INTEGER_LIMITS = {"int32": 1 << 31, "int64": 1 << 63}
_JSON_NAMES = {dict: "object", list: "array", str: "string", bool: "bool", int: "number", float: "number"}


class _Place(NamedTuple):
    """Where a value is, for error messages."""

    struct: str  # the innermost struct that contains it, such as "LeaseSpec"
    path: str  # its path in the object, such as "spec.holderIdentity"


class _WrongType(Exception):
    """A value has the wrong type. The message is that of Go's JSON decoder."""


class Canonical(NamedTuple):
    """An object in canonical form, and the paths of the fields that were dropped because its kind lacks them."""

    object: dict[str, Any]
    unknown_fields: tuple[str, ...]


def canonical(kind: str, given: dict[str, Any]) -> Canonical:
    """Return an object in canonical form, without its apiVersion and kind, or raise an `ApiError`."""
    decoder = _Decoder()
    try:
        obj = decoder.struct(kind, given, _Place(kind, ""))
    except _WrongType as error:
        raise bad_request(f'{kind} in version "v1" cannot be handled as a {kind}: {error}') from None
    return Canonical(obj, tuple(decoder.unknown_fields))


class _Decoder:
    """Brings values into canonical form by their Go types, and collects the paths of the unknown fields in them."""

    def __init__(self) -> None:
        self.unknown_fields: list[str] = []

    def struct(self, go_type: str, given: Any, place: _Place) -> dict[str, Any]:
        """Return a struct with its known fields, in Kubernetes' order."""
        _check_type(given, dict, go_type, place)
        fields = STRUCTS[go_type]
        prefix = f"{place.path}." if place.path else ""
        unknown = [prefix + name for name in given if name not in fields]
        self.unknown_fields += [path for path in unknown if path not in _NOT_STORED]
        struct = {}
        for name, field in fields.items():
            value = given.get(name)
            if value is None:
                if not field.required:
                    continue
                value = _zero_value(field.type)
            value = self._value(field.type, value, _Place(go_type, prefix + name))
            keeps_empty_value = field.pointer or field.required  # Go omits other fields if they are empty
            if value or keeps_empty_value:
                struct[name] = value
        return struct

    def _value(self, go_type: str, given: Any, place: _Place) -> Any:
        if go_type in STRUCTS:
            return self.struct(go_type, given, place)
        if go_type in SCALARS:
            return _scalar(go_type, given, place)
        if go_type.startswith("[]"):
            return self._list(go_type, given, place)
        return self._map(go_type, given, place)

    def _list(self, go_type: str, given: Any, place: _Place) -> list[Any]:
        _check_type(given, list, go_type, place)
        item_type = go_type.removeprefix("[]")
        return [
            self._value(item_type, item, _Place(place.struct, f"{place.path}[{index}]"))
            for index, item in enumerate(given)
        ]

    def _map(self, go_type: str, given: Any, place: _Place) -> dict[str, Any]:
        _check_type(given, dict, go_type, place)
        value_type = go_type.removeprefix("map[string]")
        entries = {}
        for key in sorted(given):
            value = "" if given[key] is None else given[key]  # Go reads null as the empty value
            entries[key] = self._value(value_type, value, place)
        return entries


def _zero_value(go_type: str) -> object:
    if go_type in STRUCTS:
        return {}
    return 0 if go_type in _INTEGER_LIMITS else ""


def _scalar(go_type: str, given: Any, place: _Place) -> Any:
    if go_type in _INTEGER_LIMITS:
        return _integer(go_type, given, place)
    json_type = SCALARS[go_type]
    _check_type(given, json_type, _JSON_NAMES[json_type], place)
    match go_type:
        case "Time":
            return print_time(parse_time(given))
        case "MicroTime":
            return print_micro_time(parse_time(given, micro=True))
        case "[]byte":
            return _base64(given)
    return given


def _integer(go_type: str, given: Any, place: _Place) -> int:
    if isinstance(given, float) and given.is_integer():
        given = int(given)
    if isinstance(given, bool) or not isinstance(given, int):
        raise _cannot_unmarshal(_json_name(given), go_type, place)
    limit = _INTEGER_LIMITS[go_type]
    if not -limit <= given < limit:
        raise _cannot_unmarshal(f"number {given}", go_type, place)
    return given


def _base64(text: str) -> str:
    try:
        data = base64.b64decode(re.sub(r"[\r\n]", "", text), validate=True)  # Go ignores line breaks, too
    except ValueError:
        raise _WrongType("illegal base64 data") from None
    return base64.b64encode(data).decode()


def _check_type(given: object, json_type: type, go_type: str, place: _Place) -> None:
    if not isinstance(given, json_type):
        raise _cannot_unmarshal(_json_name(given), go_type, place)


def _json_name(value: object) -> str:
    return _JSON_NAMES.get(type(value), type(value).__name__)


def _cannot_unmarshal(what: str, go_type: str, place: _Place) -> _WrongType:
    return _WrongType(
        f"json: cannot unmarshal {what} into Go struct field {place.struct}.{place.path} of type {go_type}"
    )
