"""All fields of the API's objects, from the schema in `kube.proto`.

The canonical form of objects, the OpenAPI schemas and the protobuf decoder all use them. `kube.json` is the compiled
schema, a FileDescriptorSet in JSON, so reading it needs no protobuf library.
"""

import json
from pathlib import Path
from typing import Any

from raft_lab.base.values import Value

SCHEMA = Path(__file__).with_name("kube.json")

SCALARS: dict[str, type] = {
    "string": str,
    "bool": bool,
    "int32": int,
    "int64": int,
    "Time": str,
    "MicroTime": str,
    "[]byte": str,
    "FieldsV1": dict,
}
"""The Go types that have no fields of their own, each with the Python type of its JSON value."""

# A comment is addressed by a path of field numbers of descriptor.proto, each followed by an index.
_MESSAGE_TYPE = 4  # FileDescriptorProto.message_type
_FIELD = 2  # DescriptorProto.field

_Descriptor = dict[str, Any]


class StructField(Value):
    """One field of a struct."""

    type: str  # its type in Go, such as "int32", "[]OwnerReference" or "map[string]string"
    pointer: bool  # whether it can be set to an empty value
    required: bool  # whether it is written even if it is empty
    text: str  # what it means


def _read_structs(file: _Descriptor) -> dict[str, dict[str, StructField]]:
    locations = file["sourceCodeInfo"]["location"]
    comments = {tuple(location["path"]): location["trailingComments"].strip() for location in locations}
    structs: dict[str, dict[str, StructField]] = {}
    for message_index, message in enumerate(file["messageType"]):
        if message["name"] in SCALARS:
            continue
        fields = {}
        for field_index, field in enumerate(message["field"]):
            fields[field["name"]] = StructField(
                type=_go_type(field, message),
                pointer=field.get("proto3Optional", False),
                required=field.get("options", {}).get("[raft_lab.kube.required]", False),
                text=comments.get((_MESSAGE_TYPE, message_index, _FIELD, field_index), ""),
            )
        structs[message["name"]] = fields
    return structs


def _go_type(field: _Descriptor, message: _Descriptor) -> str:
    name = _type_name(field)
    for nested in message.get("nestedType", ()):
        if nested["name"] == name:  # protobuf describes a map as a list of nested entries
            _key, value = nested["field"]
            return f"map[string]{_type_name(value)}"
    if field["label"] == "LABEL_REPEATED":
        return f"[]{name}"
    return name


def _type_name(field: _Descriptor) -> str:
    """Return the Go name of a field's type, or of its items' type if it is repeated."""
    if "typeName" in field:  # a message, such as ".raft_lab.kube.ObjectMeta"
        return str(field["typeName"].rpartition(".")[2])
    if field["type"] == "TYPE_BYTES":
        return "[]byte"
    return str(field["type"].removeprefix("TYPE_").lower())


STRUCTS = _read_structs(json.loads(SCHEMA.read_bytes())["file"][0])
"""The fields of each struct, by the names of the struct and the field, in Kubernetes' order."""
