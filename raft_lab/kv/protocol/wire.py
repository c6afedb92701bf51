"""Convert between our values and etcd's protobuf messages, and describe etcd's methods. This needs `raft_lab[serve]`.

A value and its message have the same fields, with a few exceptions that the functions here handle one by one.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.arguments import Message
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.schemas import message_classes

SCHEMA = Path(__file__).with_name("etcd.json")
"""The supported part of etcd's v3 API, compiled from the folder `etcd`."""

_MESSAGE_CLASSES = message_classes(SCHEMA)
_VALUE_CLASSES = {name: kind for name, kind in vars(etcd).items() if isinstance(kind, type)}
_ETCD_FIELD_NAMES = {"id": "ID", "ttl": "TTL", "granted_ttl": "grantedTTL"}  # where they differ from ours

# In a transaction, each operation and each response is wrapped in a union. These are the fields of the unions.
_REQUEST_OP_FIELDS: dict[Any, str] = {
    etcd.Range: "request_range",
    etcd.Put: "request_put",
    etcd.DeleteRange: "request_delete_range",
    etcd.Txn: "request_txn",
}
_RESPONSE_OP_FIELDS: dict[Any, str] = {
    etcd.RangeResponse: "response_range",
    etcd.PutResponse: "response_put",
    etcd.DeleteRangeResponse: "response_delete_range",
    etcd.TxnResponse: "response_txn",
}
# The operand of a `Compare` is a union, too, with one field for each target.
_OPERAND_FIELDS: dict[int, str] = {target: etcd.field_of(target) for target in etcd.CompareTarget}
_ANY_NUMBER_FIELD = "version"  # carries a number if the target is unknown, or is not compared with numbers


def message_class(name: str) -> Any:
    """Return the class of a message, such as "PutRequest"."""
    return _MESSAGE_CLASSES[name]


def message_name(value: Any) -> str:
    """Return the name of the message that corresponds to a value."""
    name = type(value).__name__
    if name.endswith("Response") or isinstance(value, etcd.KeyValue | etcd.Event | etcd.Compare):
        return name
    return f"{name}Request"


def to_message(value: Any) -> Any:
    """Convert one of our values to a message."""
    name = message_name(value)
    content = {}
    for field in value.__dataclass_fields__:
        etcd_field = _ETCD_FIELD_NAMES.get(field, field)
        content[etcd_field] = _field_to_message(getattr(value, field))

    if name.endswith("Response"):  # etcd has the revision in a header
        content["header"] = {"revision": content.pop("revision")}
    if isinstance(value, etcd.LeaseLeasesResponse):  # etcd wraps each id in a message
        content["leases"] = [{"ID": lease_id} for lease_id in value.leases]
    if isinstance(value, etcd.Compare):  # etcd has a separate field for each kind of operand
        content[_operand_field(value)] = content.pop("value")
    return message_class(name)(**content)


def _field_to_message(content: Any) -> Any:
    if isinstance(content, tuple):
        return [_item_to_message(item) for item in content]
    return to_message(content) if isinstance(content, Message) else content


def _item_to_message(item: Any) -> Any:
    """Convert an item of a list. If it is an operation of a transaction or its response, wrap it in its union."""
    if item is None:  # an empty operation
        return message_class("RequestOp")()
    if field := _REQUEST_OP_FIELDS.get(type(item)):
        return message_class("RequestOp")(**{field: to_message(item)})
    if field := _RESPONSE_OP_FIELDS.get(type(item)):
        return message_class("ResponseOp")(**{field: to_message(item)})
    return _field_to_message(item)


def _operand_field(compare: etcd.Compare) -> str:
    """Return the field for the operand of a condition. It must suit the operand's type, even if the target does not."""
    if isinstance(compare.value, bytes):
        return "value"
    if compare.target == etcd.CompareTarget.VALUE:
        return _ANY_NUMBER_FIELD
    return _OPERAND_FIELDS.get(compare.target, _ANY_NUMBER_FIELD)


def to_value(message: Any) -> Any:
    """Convert a message to one of our values. Of the header, only the revision is kept."""
    name = message.DESCRIPTOR.name
    match name:
        case "RequestOp":
            return _unwrap(message, "request")
        case "ResponseOp":
            return _unwrap(message, "response")
        case "LeaseStatus":  # it only wraps the id of a lease
            return message.ID
    value_class = _VALUE_CLASSES[name.removesuffix("Request")]
    return value_class(**{field.name: _field_to_value(message, name, field.name) for field in fields(value_class)})


def _unwrap(message: Any, union: str) -> Any:
    """Return the value in a union, or None if it is empty."""
    field = message.WhichOneof(union)
    return to_value(getattr(message, field)) if field else None


def _field_to_value(message: Any, name: str, field: str) -> Any:
    """Return the content for one field of our value, from a message with this name."""
    if field == "revision" and name.endswith("Response"):
        return message.header.revision
    if field == "type" and name == "Event":
        return "DELETE" if message.type else "PUT"
    if field == "value" and name == "Compare":
        return _operand(message)

    etcd_field = _ETCD_FIELD_NAMES.get(field, field)
    descriptor = message.DESCRIPTOR.fields_by_name[etcd_field]
    content = getattr(message, etcd_field)
    if descriptor.message_type is None:  # the field has numbers, bytes or the like, and no messages
        return tuple(content) if descriptor.is_repeated else content
    if descriptor.is_repeated:
        return tuple(map(to_value, content))
    return to_value(content) if message.HasField(etcd_field) else None


def _operand(message: Any) -> int | bytes:
    """Return the operand of a condition, or 0 or empty if the message has an operand of the wrong kind."""
    field = _OPERAND_FIELDS.get(message.target, _ANY_NUMBER_FIELD)
    if message.WhichOneof("target_union") == field:
        operand: int | bytes = getattr(message, field)
        return operand
    return b"" if field == "value" else 0


@dataclass(frozen=True, slots=True)
class Method:
    """A method of etcd's API.

    Attributes:
        path: its path in gRPC, such as "/etcdserverpb.KV/Range".
        request: the name of the message that it takes.
        response: the name of the message that it returns.
        stream_in: whether the client sends a stream of requests.
        stream_out: whether the server sends a stream of responses.
        json_path: its path in etcd's JSON API, or "" if it has none.
    """

    path: str
    request: str
    response: str
    stream_in: bool
    stream_out: bool
    json_path: str

    @property
    def name(self) -> str:
        """The method's name without its service."""
        return self.path.rpartition("/")[2]

    @property
    def kind(self) -> str:
        """What gRPC calls such a method, for example "unary_stream"."""
        requests = "stream" if self.stream_in else "unary"
        responses = "stream" if self.stream_out else "unary"
        return f"{requests}_{responses}"


def _methods_in_schema() -> Iterator[tuple[str, Method]]:
    for file in json.loads(SCHEMA.read_bytes())["file"]:
        for service in file.get("service", ()):
            for description in service["method"]:
                name = f"{service['name']}/{description['name']}"
                method = Method(
                    path=f"/{file['package']}.{name}",
                    request=description["inputType"].rpartition(".")[2],
                    response=description["outputType"].rpartition(".")[2],
                    stream_in=description.get("clientStreaming", False),
                    stream_out=description.get("serverStreaming", False),
                    json_path=description.get("options", {}).get("[etcdserverpb.json_path]", ""),
                )
                yield name, method


METHOD = dict(_methods_in_schema())
"""All methods by "Service/Name", such as "KV/Range"."""


def method_of(request: Any) -> str:
    """Return the name of the method that handles a request, as in `METHOD`."""
    if isinstance(request, etcd.Compaction):
        return "KV/Compact"
    name = type(request).__name__
    service = "Lease" if name.startswith("Lease") else "KV"
    return f"{service}/{name}"


def callable_of(channel: Any, name: str) -> Callable[..., Any]:
    """Return a function that calls the method `name` over a gRPC channel. It takes and returns messages."""
    method = METHOD[name]
    make_callable = getattr(channel, method.kind)
    call: Callable[..., Any] = make_callable(
        method.path,
        request_serializer=message_class(method.request).SerializeToString,
        response_deserializer=message_class(method.response).FromString,
    )
    return call


def error_of(error: Any) -> EtcdError:
    """Convert a gRPC error."""
    return EtcdError(error.code().name, error.details() or "")
