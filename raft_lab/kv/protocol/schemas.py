"""Load protobuf schemas without generated code.

The .proto files are the source. `tests/kv/test_schemas.py` compiles them to JSON, which needs no protobuf to read.
"""

from pathlib import Path
from typing import Any

from raft_lab.kv.protocol.errors import MissingLibrary


def message_classes(schema: Path) -> dict[str, Any]:
    """Return the classes of all messages in a compiled schema, by name."""
    try:
        from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
    except ImportError:
        raise MissingLibrary("etcd's protocol needs grpcio and protobuf") from None

    # Our own options, such as json_path, are unknown fields to protobuf.
    files = json_format.Parse(schema.read_bytes(), descriptor_pb2.FileDescriptorSet(), ignore_unknown_fields=True).file
    # In a pool of their own, the messages do not clash with other libraries that define etcd's messages.
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(descriptor_pb2.DESCRIPTOR.serialized_pb)
    for file in files:
        pool.Add(file)

    classes = {}
    for file in files:
        for message in file.message_type:
            descriptor = pool.FindMessageTypeByName(f"{file.package}.{message.name}")
            classes[message.name] = message_factory.GetMessageClass(descriptor)
    return classes
