"""Decode protobuf bodies, which kubectl and Go clients send: `k8s`, a zero byte, and a message inside a message."""

import base64
import json
from collections.abc import MutableMapping, MutableSequence
from typing import Any

from google.protobuf.message import DecodeError, Message

from raft_lab.kube.api.errors import bad_request
from raft_lab.kube.api.fields import SCHEMA, STRUCTS
from raft_lab.kube.api.times import print_micro_time, print_time
from raft_lab.kv.protocol.schemas import message_classes

MAGIC = b"k8s\0"
_CLASSES = message_classes(SCHEMA)
_TIMES = {"Time": print_time, "MicroTime": print_micro_time}


def read_protobuf(body: bytes) -> dict[str, Any]:
    """Return a protobuf body as JSON values."""
    if not body.startswith(MAGIC):
        raise bad_request("provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]")
    envelope = _parsed("Unknown", body.removeprefix(MAGIC))  # Kubernetes' name for a message with a kind and raw bytes
    kind = envelope.typeMeta.kind
    if kind not in STRUCTS:
        raise bad_request(f'no kind "{kind}" is registered for version "{envelope.typeMeta.apiVersion}"')
    return {"apiVersion": envelope.typeMeta.apiVersion, "kind": kind, **_as_json(_parsed(kind, envelope.raw))}


def _parsed(name: str, data: bytes) -> Any:
    message = _CLASSES[name]()
    try:
        message.ParseFromString(data)
    except (DecodeError, UnicodeDecodeError) as error:
        raise bad_request(f"the body of the request is not a protobuf message {name}: {error}") from None
    return message


def _as_json(value: Any) -> Any:
    """Return a message, or a part of one, as JSON values without missing fields."""
    match value:
        case bytes():
            return base64.b64encode(value).decode()
        case MutableMapping():
            return {name: _as_json(inner) for name, inner in value.items()}
        case MutableSequence():
            return [_as_json(item) for item in value]
        case Message() if value.DESCRIPTOR.name in _TIMES:
            return _time_as_json(value)
        case Message() if value.DESCRIPTOR.name == "FieldsV1":
            return _managed_fields_as_json(value.Raw)
        case Message():
            return {field.name: _as_json(inner) for field, inner in value.ListFields()}
    return value


def _time_as_json(time: Any) -> str:
    format_time = _TIMES[time.DESCRIPTOR.name]
    try:
        return format_time(time.seconds * 1_000_000 + time.nanos // 1000)
    except OverflowError:
        raise bad_request(f"{time.seconds} seconds after 1970 is not a valid time") from None


def _managed_fields_as_json(raw: bytes) -> Any:
    try:
        return json.loads(raw or b"{}")
    except (ValueError, RecursionError) as error:
        raise bad_request(f"managed fields are not JSON: {error}") from None
