"""Encode keys and values as etcd stores them, and compute etcd's checksum of a store.

protobuf is an optional dependency, and the store needs only one message, so this module encodes it by hand.
"""

from collections.abc import Callable, Iterable, Iterator

from raft_lab.kv.protocol import errors
from raft_lab.kv.protocol.requests import Compare, DeleteRange, Operation, Put, Txn
from raft_lab.kv.protocol.responses import Event, HashKVResponse, KeyValue
from raft_lab.kv.store.store import Store

Record = tuple[bytes, bytes]  # a key and a value in etcd's database

# The byte that begins each field of a `mvccpb.KeyValue`. It combines the field's number and its type.
_TAGS = {"key": 0x0A, "create_revision": 0x10, "mod_revision": 0x18, "version": 0x20, "value": 0x2A, "lease": 0x30}
_TAG_BYTES = 1  # for fields with numbers up to 15
_EXTRA_TAG_BYTE = 1  # for fields with higher numbers: the header of a log entry, and a condition's `range_end`
_REQUEST_ID_BYTES = 10
_EVENT_OVERHEAD = 4  # the approximate bytes of tags and lengths for each event
_KV_OVERHEAD = 5  # the same for each `KeyValue` in an event
_BUCKET_NAME = b"key"  # the part of etcd's database that has the records
_TOMBSTONE = b"t"  # ends the database key of a deletion


def encode_kv(kv: KeyValue) -> bytes:
    """Encode a `mvccpb.KeyValue`: fields in order, without those that are zero or empty."""
    encoded = b""
    for name, tag in _TAGS.items():
        content = getattr(kv, name)
        if not content:
            continue
        if isinstance(content, bytes):
            encoded += bytes([tag]) + varint(len(content)) + content
        else:
            encoded += bytes([tag]) + varint(content)
    return encoded


def varint(number: int) -> bytes:
    """Encode a number as protobuf's varint: seven bits per byte, lowest first. The top bit says that more follow."""
    number &= (1 << 64) - 1  # negative numbers are written as two's complement
    encoded = bytearray()
    while number > 0x7F:
        encoded.append((number & 0x7F) | 0x80)
        number >>= 7
    encoded.append(number)
    return bytes(encoded)


def event_size(event: Event) -> int:
    """Return the approximate size of an event in a response, in bytes."""
    return _EVENT_OVERHEAD + sum(_KV_OVERHEAD + len(encode_kv(kv)) for kv in (event.kv, event.prev_kv) if kv)


def request_size(op: Put | DeleteRange | Txn) -> int:
    """Return how many bytes etcd writes to its log for a request. Its limit on requests counts these.

    The log entry also has a header with a request id of up to 10 bytes. If a real member's id needs only 9, its limit
    is one byte higher.
    """
    header_size = _EXTRA_TAG_BYTE + _nested_size(_TAG_BYTES + _REQUEST_ID_BYTES)
    return header_size + _message_size(op)


def _nested_size(content_size: int) -> int:
    """Return the size of a field that contains bytes or a message: its tag, its length and its content."""
    return _TAG_BYTES + len(varint(content_size)) + content_size


def _message_size(op: Operation | Compare) -> int:
    """Return the size of a message as a field of another one."""
    match op:
        case None:  # an empty operation
            return 0
        case Txn():
            conditions = sum(map(_message_size, op.compare))
            # Each operation is wrapped in one more message, a union.
            operations = sum(_nested_size(_message_size(part)) for part in (*op.success, *op.failure))
            return _nested_size(conditions + operations)
        case Compare():
            size = _size_of_fields([op.key, op.target, op.result])
            size += _field_size(op.value)  # it is in a union, so protobuf writes it even if it is zero or empty
            if op.range_end:
                size += _EXTRA_TAG_BYTE + _field_size(op.range_end)
            return _nested_size(size)
        case _:
            return _nested_size(_size_of_fields([getattr(op, name) for name in op.__dataclass_fields__]))


def _size_of_fields(contents: list[bytes | int]) -> int:
    """Return the size of these fields. Protobuf leaves out those that are zero or empty."""
    return sum(_field_size(content) for content in contents if content)


def _field_size(content: bytes | int) -> int:
    if isinstance(content, bytes):
        return _nested_size(len(content))
    return _TAG_BYTES + len(varint(content))


def hash_kv(store: Store, revision: int = 0) -> HashKVResponse:
    """Return etcd's checksum of everything that was written up to `revision` (0: now) and is not compacted.

    It is the CRC-32C of the database's records in order. The result must equal etcd's, so this copies three of etcd's
    quirks:

    - A record at or below the compacted revision counts only if its key is still unchanged at `revision`.
    - But if the store has no keys at `revision`, all of these records count.
    - A negative revision is no error. No record is that old, so the checksum covers none.
    """
    if 0 < revision <= store.compacted:
        raise errors.COMPACTED
    if revision > store.revision:
        raise errors.FUTURE_REVISION
    crc = crc32c(_BUCKET_NAME)
    for key, value in _records_to_hash(store, revision or store.revision):
        crc = crc32c(key + value, crc)
    return HashKVResponse(store.revision, crc, store.compacted)


def _records_to_hash(store: Store, revision: int) -> Iterable[Record]:
    if revision < 0:
        return ()
    keys = store.at(revision)
    if len(keys) == 0:
        return records(store, revision)
    return records(store, revision, keep=lambda kv: keys.get(kv.key) == kv)


def records(store: Store, upto: int, keep: Callable[[KeyValue], bool] = lambda _: True) -> Iterator[Record]:
    """Yield the records of etcd's database in order, up to the revision `upto`.

    `keep` selects among the keys that were written at or below the compacted revision.
    """
    base = store.base
    for kv in sorted(filter(keep, base), key=lambda kv: (kv.mod_revision, base.sub_revision(kv.key))):
        yield _record(kv.mod_revision, base.sub_revision(kv.key), Event("PUT", kv))
    for revision in range(store.base_revision + 1, upto + 1):
        for sub, event in enumerate(store.events(revision)):
            yield _record(revision, sub, event)


def _record(revision: int, sub: int, event: Event) -> Record:
    """Return the record of an event. Its key in the database is the revision, and the event's position in it."""
    database_key = revision.to_bytes(8, "big") + b"_" + sub.to_bytes(8, "big")
    if event.type == "DELETE":
        return database_key + _TOMBSTONE, encode_kv(KeyValue(event.kv.key))
    return database_key, encode_kv(event.kv)


_CASTAGNOLI_POLYNOMIAL = 0x82F63B78
_ALL_32_BITS = 0xFFFFFFFF


def _crc_of_byte(byte: int) -> int:
    crc = byte
    for _ in range(8):
        lowest_bit = crc & 1
        crc >>= 1
        if lowest_bit:
            crc ^= _CASTAGNOLI_POLYNOMIAL
    return crc


_CRC_TABLE = tuple(map(_crc_of_byte, range(256)))


def crc32c(text: bytes, crc: int = 0) -> int:
    """Return the CRC-32C (Castagnoli) of `text`. With `crc`, continue a previous checksum."""
    crc ^= _ALL_32_BITS
    for byte in text:
        crc = (crc >> 8) ^ _CRC_TABLE[(crc ^ byte) & 0xFF]
    return crc ^ _ALL_32_BITS
