"""Parse the body of a request to etcd's JSON API, and refuse what etcd would refuse."""

import base64
import json
from typing import Any

from google.protobuf.json_format import ParseDict, ParseError

from raft_lab.kv.protocol.errors import EtcdError


def parse_requests(body: str, message_class: Any) -> list[Any]:
    """Return a message for each JSON object in the body. An empty body stands for one empty message.

    Raises:
        EtcdError: the body is not JSON, or does not fit the message.
    """
    messages = []
    rest = body.strip() or "{}"
    try:
        while rest:
            content, end = json.JSONDecoder().raw_decode(rest)
            if content is None:  # JSON's null stands for an empty message, too
                content = {}
            messages.append(_to_message(content, message_class))
            rest = rest[end:].lstrip()
    except (AttributeError, TypeError):  # such as a number in the place of an object
        raise _invalid(message_class, "a value has the wrong type") from None
    except (ParseError, ValueError, RecursionError) as error:
        raise _invalid(message_class, str(error)) from None
    return messages


def _invalid(message_class: Any, reason: str) -> EtcdError:
    return EtcdError("INVALID_ARGUMENT", f"{message_class.DESCRIPTOR.name} is not valid JSON: {reason}")


def _to_message(content: Any, message_class: Any) -> Any:
    message = ParseDict(content, message_class(), ignore_unknown_fields=True)
    # Protobuf's parser silently skips unknown names of enums, and characters that do not belong in base64.
    _check_object(content, message_class.DESCRIPTOR)
    return message


def _check_object(content: Any, descriptor: Any) -> None:
    """Check each field that protobuf's descriptor lists. A field may be spelled as range_end or as rangeEnd."""
    for field in descriptor.fields:
        given = content.get(field.name, content.get(field.json_name))
        values = given if isinstance(given, list) else [given]
        for value in values:
            if value is not None:
                _check_value(value, field)


def _check_value(value: Any, field: Any) -> None:
    if isinstance(value, dict):
        _check_object(value, field.message_type)
    elif field.type == field.TYPE_ENUM:
        names = field.enum_type.values_by_name
        is_number = type(value) is int  # `isinstance` would also accept true and false
        if not is_number and value not in names:
            raise ValueError(f"{field.name}: {value!r:.50} is none of {', '.join(names)}")
    elif field.type == field.TYPE_BYTES:
        try:
            base64.b64decode(value.replace("\n", ""), validate=True)
        except ValueError as error:
            raise ValueError(f"{field.name}: {value[:50]!r} is not valid base64: {error}") from None
