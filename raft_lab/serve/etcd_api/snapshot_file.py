"""Writes a store as a database file of etcd, for `etcdctl snapshot status` and `etcdctl snapshot restore`.

etcd uses bbolt: a file of 4096-byte pages that form one B+ tree per bucket. This module writes the trees from the
leaves up. (Sources: page.go and bucket.go of go.etcd.io/bbolt; mvcc/backend, lease/leasepb and
etcdserver/api/membership of etcd.)
"""

import hashlib
import struct
from collections.abc import Sequence

from raft_lab.kv.store.encoding import records, varint
from raft_lab.kv.store.store import Store
from raft_lab.raft import State

PAGE = 4096
CHUNK = 32 * 1024  # how many bytes each message contains, as in etcd
MOST_ITEMS = 1000  # in a leaf. If they need more than a page, bbolt divides the leaf when it next writes to it.

_MAGIC, _VERSION = 0xED0CDAED, 2
_BRANCH, _LEAF, _META, _FREELIST = 0x01, 0x02, 0x04, 0x10
_BUCKET = 0x01
_PAGE_HEADER = struct.Struct("<QHHI")  # id, flags, count, overflow
_LEAF_ELEMENT = struct.Struct("<IIII")  # flags, position, key size, value size
_BRANCH_ELEMENT = struct.Struct("<IIQ")  # position, key size, page
_META_CONTENT = struct.Struct("<IIIIQQQQQ")  # magic, version, page size, flags, root, sequence, freelist, pages, txid
_BUCKET_VALUE = struct.Struct("<QQ")  # root, sequence

_BUCKETS = b"alarm auth authRoles authUsers cluster key lease members members_removed meta".split()

Item = tuple[bytes, bytes]


def snapshot(store: Store, state: State) -> bytes:
    """Return the file, followed by the checksum that `etcdctl snapshot restore` verifies."""
    file, contents = _File(), buckets(store, state.last_applied)
    roots = [(name, _BUCKET_VALUE.pack(file.tree(items), 0)) for name, items in sorted(contents.items())]
    whole = file.done(file.tree(roots, _BUCKET))
    return whole + hashlib.sha256(whole).digest()


def buckets(store: Store, applied: int) -> dict[bytes, list[Item]]:
    """Return the contents of each bucket of etcd 3.4. Restoring the file sets the members, so they are not included."""
    meta = [(b"consistent_index", applied.to_bytes(8, "big"))]
    if store.compacted > 0:
        at = store.compacted.to_bytes(8, "big") + b"_" + bytes(8)
        meta += [(b"finishedCompactRev", at), (b"scheduledCompactRev", at)]
    leases = [
        (lease.id.to_bytes(8, "big", signed=True), b"\x08" + varint(lease.id) + b"\x10" + varint(lease.ttl))
        for lease in store.leases.values()
    ]
    filled = {b"key": list(records(store, store.revision)), b"lease": sorted(leases), b"meta": meta}
    return {name: filled.get(name, []) for name in _BUCKETS}


class _File:
    """A file under construction. Its pages are two for meta data, one freelist, and the trees."""

    def __init__(self) -> None:
        self.pages: list[bytes] = []
        self.next_id = 3

    def tree(self, items: list[Item], flags: int = 0) -> int:
        """Write a tree of sorted items, and return its root page. Only a tree with several leaves has a branch."""
        parts = [items[at : at + MOST_ITEMS] for at in range(0, len(items), MOST_ITEMS)] or [[]]
        contents = [[(key + value, (flags,), (len(key), len(value))) for key, value in part] for part in parts]
        leaves = [self.page(_LEAF, len(rows), _body(_LEAF_ELEMENT, rows)) for rows in contents]
        if len(leaves) == 1:
            return leaves[0]
        children = [(part[0][0], (), (len(part[0][0]), leaf)) for part, leaf in zip(parts, leaves, strict=True)]
        return self.page(_BRANCH, len(children), _body(_BRANCH_ELEMENT, children))

    def page(self, flags: int, count: int, body: bytes) -> int:
        """Write a page, with overflow pages if necessary, and return its id."""
        page_id, size = self.next_id, _PAGE_HEADER.size + len(body)
        pages = -(-size // PAGE)
        self.next_id += pages
        self.pages.append((_PAGE_HEADER.pack(page_id, flags, count, pages - 1) + body).ljust(pages * PAGE, b"\0"))
        return page_id

    def done(self, root: int) -> bytes:
        """Return the whole file."""
        metas = []
        for number in (0, 1):
            content = _META_CONTENT.pack(_MAGIC, _VERSION, PAGE, 0, root, 0, 2, self.next_id, number)
            page = _PAGE_HEADER.pack(number, _META, 0, 0) + content + struct.pack("<Q", _fnv(content))
            metas.append(page.ljust(PAGE, b"\0"))
        freelist = _PAGE_HEADER.pack(2, _FREELIST, 0, 0).ljust(PAGE, b"\0")
        return b"".join([*metas, freelist, *self.pages])


def _body(element: struct.Struct, rows: Sequence[tuple[bytes, tuple[int, ...], tuple[int, ...]]]) -> bytes:
    """Return the content of a page: all elements, and then their data.

    An element contains the distance to its data, and a row has the numbers before and after that.
    """
    heads, tail = bytearray(), bytearray()
    for number, (data, before, after) in enumerate(rows):
        heads += element.pack(*before, (len(rows) - number) * element.size + len(tail), *after)
        tail += data
    return bytes(heads + tail)


def _fnv(content: bytes) -> int:
    """Return the 64-bit FNV-1a checksum."""
    checksum = 0xCBF29CE484222325
    for byte in content:
        checksum = (checksum ^ byte) * 0x100000001B3 & 0xFFFFFFFFFFFFFFFF
    return checksum
