"""Encodes keys and values as etcd stores them, and computes etcd's checksum of a store.

protobuf is an optional dependency, and the store needs only one message, so this module encodes it by hand.
"""

from collections.abc import Callable, Iterator

from raft_lab.kv.protocol import errors
from raft_lab.kv.protocol.requests import Compare, DeleteRange, Event, HashKVResponse, KeyValue, Operation, Put, Txn
from raft_lab.kv.store.store import Store

Record = tuple[bytes, bytes]  # a key and a value in etcd's database

_TAGS = {"key": 0x0A, "create_revision": 0x10, "mod_revision": 0x18, "version": 0x20, "value": 0x2A, "lease": 0x30}


def encode_kv(kv: KeyValue) -> bytes:
    """Encode a `mvccpb.KeyValue`: fields in order, without those that are zero or empty."""
    encoded = b""
    for name, tag in _TAGS.items():
        if content := getattr(kv, name):
            is_text = isinstance(content, bytes)
            encoded += bytes([tag]) + (varint(len(content)) + content if is_text else varint(content))
    return encoded


def varint(number: int) -> bytes:
    """Encode a number as protobuf's varint."""
    number &= (1 << 64) - 1  # negative numbers are written as two's complement
    out = bytearray()
    while number > 0x7F:
        out.append(number & 0x7F | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def event_size(event: Event) -> int:
    """Return the approximate size of an event in a response, in bytes."""
    return sum(len(encode_kv(kv)) + 5 for kv in (event.kv, event.prev_kv) if kv) + 4


def request_size(op: Put | DeleteRange | Txn) -> int:
    """Return how many bytes etcd writes to its log for a request. Its limit on requests counts these.

    The log entry also contains a request id of up to 10 bytes. If a real member's id needs only 9, its limit is one
    byte higher.
    """
    return 1 + _part(1 + 10) + _message_size(op)  # the number's tag takes two bytes


def _part(size: int) -> int:
    """Return the size of a nested field: its tag, its length and its content."""
    return 1 + len(varint(size)) + size


def _message_size(op: Operation | Compare) -> int:
    """Return the size of a message as a nested field. Empty fields are left out, except the operand of a compare."""
    if op is None:
        return 0
    if isinstance(op, Txn):
        parts = sum(_part(_message_size(part)) for part in (*op.success, *op.failure))
        return _part(sum(map(_message_size, op.compare)) + parts)
    size = 1 if isinstance(op, Compare) and op.range_end else 0  # this tag takes two bytes
    for name in op.__dataclass_fields__:
        content = getattr(op, name)
        if content or (name == "value" and isinstance(op, Compare)):
            size += _part(len(content)) if isinstance(content, bytes) else 1 + len(varint(content))
    return _part(size)


def hash_kv(store: Store, revision: int = 0) -> HashKVResponse:
    """Return etcd's checksum of everything that was written up to `revision` (0: now) and is not compacted.

    It is the CRC-32C of the database's records in order. Of the records at or below the compacted revision, only the
    keys that still exist at `revision` count. If no key exists then, all remaining records count.
    """
    if 0 < revision <= store.compacted:
        raise errors.COMPACTED
    if revision > store.revision:
        raise errors.FUTURE_REVISION
    upto = revision or store.revision
    crc = crc32c(b"key")
    if upto >= 0:
        then = store.at(upto)
        for key, value in records(store, upto, lambda kv: not len(then) or then.get(kv.key) == kv):
            crc = crc32c(key + value, crc)
    return HashKVResponse(store.revision, crc, store.compacted)


def records(store: Store, upto: int, keep: Callable[[KeyValue], bool] = lambda _: True) -> Iterator[Record]:
    """Yield the records of etcd's database in order. `keep` selects those at or below the compacted revision."""
    base = ((kv.mod_revision, store.base.sub(kv.key), Event("PUT", kv)) for kv in store.base if keep(kv))
    yield from (_record(*record) for record in sorted(base, key=lambda record: record[:2]))
    for revision in range(store.base_revision + 1, upto + 1):
        for sub, event in enumerate(store.events(revision)):
            yield _record(revision, sub, event)


def _record(revision: int, sub: int, event: Event) -> Record:
    place = revision.to_bytes(8, "big") + b"_" + sub.to_bytes(8, "big")
    if event.type == "DELETE":
        return place + b"t", encode_kv(KeyValue(event.kv.key))
    return place, encode_kv(event.kv)


def _castagnoli(byte: int) -> int:
    for _ in range(8):
        byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
    return byte


_TABLE = tuple(map(_castagnoli, range(256)))


def crc32c(text: bytes, crc: int = 0) -> int:
    """Return the CRC-32C (Castagnoli) of `text`. With `crc`, continue a previous checksum."""
    crc ^= 0xFFFFFFFF
    for byte in text:
        crc = crc >> 8 ^ _TABLE[(crc ^ byte) & 0xFF]
    return crc ^ 0xFFFFFFFF
