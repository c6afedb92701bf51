"""Values and etcd's messages say the same."""

from dataclasses import MISSING, fields
from types import SimpleNamespace

import grpc
import pytest

from raft_lab.kv.protocol import requests as etcd, wire
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRange,
    LeaseGrant,
    Put,
    Range,
    Txn,
    WatchCreate,
)
from raft_lab.kv.protocol.responses import (
    Event,
    KeyValue,
    LeaseLeasesResponse,
    LeaseTimeToLiveResponse,
    PutResponse,
    RangeResponse,
    TxnResponse,
    WatchResponse,
)
from raft_lab.kv.store.encoding import encode_kv

FOUND = RangeResponse(4, (KeyValue(b"a", b"b", 1, 2, 3, 4),), True, 9)
VALUES = [
    Txn(
        [Compare("a", CompareTarget.VALUE, CompareResult.GREATER, b"x"), Compare("b", value=4, range_end="c")],
        [Put("a", "1", lease=-4), Range("a", limit=3), Txn((), [DeleteRange("b", prev_kv=True)])],
        [None],
    ),
    FOUND,
    TxnResponse(3, True, (FOUND, PutResponse(2), TxnResponse(0, False))),
    TxnResponse(3, True, (etcd.DeleteRangeResponse(3, 1, FOUND.kvs), PutResponse(3, FOUND.kvs[0]))),
    *(Compare("a", target, value=7) for target in (CompareTarget.CREATE, CompareTarget.MOD, CompareTarget.LEASE, 9)),
    Range("a", revision=5),
    etcd.Compaction(5, physical=True),
    Event("PUT", KeyValue(b"a")),
    LeaseGrant(3, 4),
    LeaseTimeToLiveResponse(3, 4, 5, 6, (b"x",)),
    LeaseLeasesResponse(2, (4, 5)),
    WatchCreate("a", filters=(0, 1)),
    WatchResponse(3, 1, events=(Event("DELETE", KeyValue(b"a", mod_revision=4), KeyValue(b"a", b"b")),)),
]


@pytest.mark.parametrize("value", VALUES, ids=lambda value: type(value).__name__)
def test_a_value_comes_back_from_its_message(value):
    sent = wire.to_message(value).SerializeToString()
    assert wire.to_value(wire.message_class(wire.message_name(value)).FromString(sent)) == value


def test_a_compare_with_the_wrong_kind_of_number_compares_with_0():
    message = wire.message_class("Compare")(key=b"a", target=CompareTarget.MOD, version=7)
    assert wire.to_value(message) == Compare("a", CompareTarget.MOD, value=0)


def test_a_value_compared_with_a_number_compares_with_the_empty_text():
    message = wire.to_message(Compare("a", CompareTarget.VALUE, value=7))
    assert wire.to_value(message) == Compare("a", CompareTarget.VALUE, value=b"")


def test_keys_are_written_as_protobuf_writes_them():
    kv = KeyValue(b"key", b"v" * 300, 1, 1 << 40, 128, -4)
    assert encode_kv(kv) == wire.to_message(kv).SerializeToString()


def test_every_default_is_what_protobuf_assumes_for_a_missing_field():
    ours = (
        etcd.Response,
        etcd.LeaseExpireResponse,
        etcd.LeaseExpire,
        etcd.LeaseExtend,
        etcd.RegisterClient,
        etcd.Barrier,
    )
    kinds = {kind for kind in vars(etcd).values() if isinstance(kind, type) and issubclass(kind, etcd.Message)}
    for kind in kinds - {*ours, etcd.Message, etcd.Checked, Event}:
        required = [b"" if field.type == "bytes" else 0 for field in fields(kind) if field.default is MISSING]
        value = kind(*required)
        assert wire.to_value(wire.message_class(wire.message_name(value))()) == value


@pytest.mark.parametrize(
    ("message", "enum"),
    [
        ("RangeRequest", etcd.SortOrder),
        ("RangeRequest", etcd.SortTarget),
        ("Compare", CompareResult),
        ("Compare", CompareTarget),
    ],
)
def test_enums_have_etcds_numbers(message, enum):
    theirs = getattr(wire.message_class(message), enum.__name__)
    assert {name: int(number) for name, number in enum.__members__.items()} == dict(theirs.items())


@pytest.mark.parametrize(
    ("name", "path", "kind", "messages", "json_path"),
    [
        ("KV/Compact", "/etcdserverpb.KV/Compact", "unary_unary", "Compaction", "kv/compaction"),
        ("Watch/Watch", "/etcdserverpb.Watch/Watch", "stream_stream", "Watch", "watch"),
        ("Election/Observe", "/v3electionpb.Election/Observe", "unary_stream", "Leader", "election/observe"),
        ("Health/Check", "/grpc.health.v1.Health/Check", "unary_unary", "HealthCheck", ""),
    ],
)
def test_a_method_is_described_as_in_etcds_api(name, path, kind, messages, json_path):
    method = wire.METHOD[name]
    assert (method.path, method.name, method.kind, method.json_path) == (path, name.split("/")[1], kind, json_path)
    assert (method.request, method.response) == (f"{messages}Request", f"{messages}Response")


def test_each_request_goes_to_the_method_that_takes_its_message():
    requests = [Put("a"), Range("a"), DeleteRange("a"), Txn(), etcd.Compaction(1), LeaseGrant(5), etcd.LeaseLeases()]
    for request in requests:
        assert wire.METHOD[wire.method_of(request)].request == wire.to_message(request).DESCRIPTOR.name


def test_a_call_sends_and_receives_bytes_over_its_channel():
    sent = []

    def unary_unary(path, request_serializer, response_deserializer):
        def call(message):
            sent.append((path, request_serializer(message)))
            return response_deserializer(b"\x0a\x02\x18\x07")  # a header with revision 7

        return call

    put = wire.callable_of(SimpleNamespace(unary_unary=unary_unary), "KV/Put")
    assert wire.to_value(put(wire.to_message(Put("a", "1")))) == PutResponse(7)
    assert sent == [("/etcdserverpb.KV/Put", b"\x0a\x01a\x12\x011")]


@pytest.mark.parametrize(("details", "text"), [("no such lease", "no such lease"), (None, "")])
def test_an_error_of_grpc_keeps_its_code_and_text(details, text):
    error = SimpleNamespace(code=lambda: grpc.StatusCode.NOT_FOUND, details=lambda: details)
    assert wire.error_of(error) == EtcdError("NOT_FOUND", text)
