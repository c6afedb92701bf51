"""The store encodes and measures messages by hand. Here, protobuf does the same, and etcd's limits apply exactly."""

import pytest

from raft_lab.kv.protocol import errors, wire
from raft_lab.kv.protocol.requests import (
    Compaction,
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRange,
    Put,
    Range,
    Txn,
)
from raft_lab.kv.protocol.responses import Event, KeyValue
from raft_lab.kv.server import apply
from raft_lab.kv.store.encoding import crc32c, encode_kv, event_size, records, request_size
from raft_lab.kv.store.store import Store

LIMIT = 1_572_864
"""The default of etcd's `--max-request-bytes`."""
HEADER = 14
"""The bytes that a log entry has besides its request. `test_against_etcd.py` confirms this with a real etcd."""


def logged_size(request):
    """Return the size of etcd's log entry. It wraps its request as a transaction wraps an operation."""
    return HEADER + wire.to_message(Txn((), [request])).success[0].ByteSize()


@pytest.mark.parametrize("number", [0, 1, 127, 128, 255, 256, 16_383, 16_384, 2**63 - 1, -1, -(2**63)])
def test_numbers_are_encoded_as_protobuf_encodes_them(number):
    kv = KeyValue(b"key", lease=number)
    assert encode_kv(kv) == wire.to_message(kv).SerializeToString()


@pytest.mark.parametrize(
    ("data", "checksum"), [(b"", 0), (b"123456789", 0xE3069283), (bytes(32), 0x8A9136AA), (b"\xff" * 32, 0x62A8AB43)]
)
def test_crc32c_gives_the_standard_check_values(data, checksum):
    assert crc32c(data) == checksum
    assert crc32c(data[4:], crc32c(data[:4])) == checksum


def test_a_compaction_drops_overwritten_records_and_repeats_none():
    store = Store()
    for request in (Put("a", "1"), Put("a", "2"), Put("b", "3")):
        store, _ = apply(store, request)
    compacted, _ = apply(store, Compaction(3))

    _overwritten, *kept = records(store, 4)
    assert list(records(compacted, 4)) == kept


def test_the_database_has_one_record_for_each_write_in_the_order_of_writing():
    store = Store()
    for request in (Txn((), [Put("b", "1"), Put("a", "2")]), DeleteRange("b"), Put("later")):
        store, _ = apply(store, request)
    found = [(key, wire.to_value(wire.message_class("KeyValue").FromString(kv))) for key, kv in records(store, 3)]
    assert found == [
        (b"\0\0\0\0\0\0\0\2_\0\0\0\0\0\0\0\0", KeyValue(b"b", b"1", 2, 2, 1)),
        (b"\0\0\0\0\0\0\0\2_\0\0\0\0\0\0\0\1", KeyValue(b"a", b"2", 2, 2, 1)),
        (b"\0\0\0\0\0\0\0\3_\0\0\0\0\0\0\0\0t", KeyValue(b"b")),
    ]


@pytest.mark.parametrize(
    "op",
    [
        Put("a"),
        *(Put("a", bytes(size)) for size in (122, 123, 127, 128)),  # here, a length begins to need two bytes
        Put("a", "1", -1, True, True, True),
        DeleteRange("a", "b", True),
        Txn(),
        Txn([Compare("a"), Compare("a", CompareTarget.VALUE, CompareResult.LESS, "")]),
        Txn([Compare("a", CompareTarget.MOD, CompareResult.EQUAL, 300, "end")]),
        Txn((), [Range("a", "c", 3, 1, 1, 2, True, True, True, 1, 300, 1, 70_000)], [None, Txn((), [Put("b")])]),
    ],
    ids=lambda op: type(op).__name__,
)
def test_the_size_of_a_request_is_that_of_its_log_entry(op):
    assert request_size(op) == logged_size(op)


@pytest.mark.parametrize("size", [0, 200, 1_000_000])
def test_the_size_of_an_event_is_slightly_overestimated(size):
    """Otherwise, a fragment could be too large for the client."""
    kv = KeyValue(b"a", bytes(size), 2, 3, 2)
    for event in (Event("PUT", kv), Event("PUT", kv, kv), Event("DELETE", KeyValue(b"a", mod_revision=4), kv)):
        exact = wire.message_class("WatchResponse")(events=[wire.to_message(event)]).ByteSize()
        assert exact < event_size(event) <= exact + 8


@pytest.mark.parametrize(
    "padded",
    [
        lambda size: Put("a", bytes(size)),
        lambda size: Put(bytes(size)),
        lambda size: DeleteRange("a", bytes(size)),
        lambda size: Txn((), [Range(bytes(size))], [Put("a")]),
    ],
    ids=["value", "key", "deletion", "transaction"],
)
def test_a_write_may_have_one_and_a_half_mib_and_not_a_byte_more(padded):
    size = 1_000_000 + LIMIT - logged_size(padded(1_000_000))
    assert not isinstance(apply(Store(), padded(size))[1], errors.EtcdError)
    assert apply(Store(), padded(size + 1)) == (Store(), errors.TOO_LARGE)


def test_a_read_may_have_any_size():
    read = Range(bytes(LIMIT))
    assert apply(Store(), read)[1].count == 0
    assert apply(Store(), Txn((), [read], [read]))[1].succeeded
