"""The compiled schemas match the .proto files. To compile them, run `cd tests && python -m kv.test_schemas`."""

import json
import sys
import tempfile
from pathlib import Path

import pytest

import needs
import raft_lab

pytestmark = pytest.mark.external

PACKAGE = Path(raft_lab.__file__).parent
SCHEMAS = {
    PACKAGE / "kv/protocol/etcd.json": sorted((PACKAGE / "kv/protocol/etcd").glob("*.proto")),
    PACKAGE / "kube/api/kube.json": [PACKAGE / "kube/api/kube.proto"],
}


def compiled(sources):
    """Compile .proto files with protobuf's own compiler, and return the descriptors as JSON."""
    from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
    from google.protobuf.json_format import MessageToDict
    from grpc_tools import protoc

    include = Path(protoc.__file__).parent / "_proto"
    with tempfile.TemporaryDirectory() as folder:
        out = Path(folder) / "set"
        options = ["--include_imports", "--include_source_info", f"--descriptor_set_out={out}"]
        assert protoc.main(["protoc", f"-I{sources[0].parent}", f"-I{include}", *options, *map(str, sources)]) == 0
        data = out.read_bytes()
    pool = descriptor_pool.DescriptorPool()  # it knows our options, such as json_path
    for file in descriptor_pb2.FileDescriptorSet.FromString(data).file:
        pool.Add(file)
    descriptors = message_factory.GetMessageClass(pool.FindMessageTypeByName("google.protobuf.FileDescriptorSet"))
    files = MessageToDict(descriptors.FromString(data))["file"]
    files = [file for file in files if file["package"] != "google.protobuf"]
    for file in files:  # of the comments, only those about fields are used
        places = [place for place in file["sourceCodeInfo"]["location"] if "trailingComments" in place]
        file["sourceCodeInfo"]["location"] = [{key: p[key] for key in ("path", "trailingComments")} for p in places]
    return {"file": files}


@pytest.mark.parametrize("stored", SCHEMAS, ids=lambda path: path.stem)
def test_the_compiled_schema_is_up_to_date(stored):
    needs.package("grpc_tools")
    assert json.loads(stored.read_text()) == compiled(SCHEMAS[stored])


if __name__ == "__main__":
    for stored, sources in SCHEMAS.items():
        stored.write_text(json.dumps(compiled(sources), separators=(",", ":")) + "\n")
        sys.stdout.write(f"{stored}\n")
