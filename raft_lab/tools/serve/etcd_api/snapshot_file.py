"""Write a store as a database file of etcd, for `etcdctl snapshot status` and `etcdctl snapshot restore`.

etcd uses bbolt: a file of 4096-byte pages that form one B+ tree per bucket. One more tree lists the buckets. This
module writes the trees from the leaves up. (Sources: page.go and bucket.go of go.etcd.io/bbolt; mvcc/backend,
lease/leasepb and etcdserver/api/membership of etcd.)
"""

import hashlib
import math
import struct

from raft_lab.kv.store.encoding import records, varint
from raft_lab.kv.store.store import Store
from raft_lab.raft import State

PAGE_BYTES = 4096
ITEMS_PER_LEAF = 1000  # if they need more than one page, bbolt splits the leaf when it next writes to it

_MAGIC = 0xED0CDAED
_VERSION = 2
_NO_FLAGS = 0
_SEQUENCE = 0  # a counter that bbolt keeps for each bucket. We do not use it.

# The flags of pages, and the flag of an item whose value is a bucket
_BRANCH_PAGE = 0x01
_LEAF_PAGE = 0x02
_META_PAGE = 0x04
_FREELIST_PAGE = 0x10
_BUCKET_ITEM = 0x01

# The ids of the pages with which every file begins
_META_PAGE_IDS = (0, 1)
_FREELIST_PAGE_ID = 2
_FIRST_TREE_PAGE_ID = 3

# A page has a header, then an element for each item, and then the keys and values of all items.
_PAGE_HEADER = struct.Struct("<QHHI")  # id, flags, number of elements, number of overflow pages
_LEAF_ELEMENT = struct.Struct("<IIII")  # flags, distance to the key, key size, value size
_BRANCH_ELEMENT = struct.Struct("<IIQ")  # distance to the key, key size, id of the child page
_META_CONTENT = struct.Struct("<IIIIQQQQQ")  # magic, version, page size, flags, root, sequence, freelist, pages, txid
_BUCKET_VALUE = struct.Struct("<QQ")  # id of the root page, sequence

_BUCKETS = b"alarm auth authRoles authUsers cluster key lease members members_removed meta".split()  # in sorted order

# Protobuf's tags for the two fields of a lease
_LEASE_ID_TAG = b"\x08"
_LEASE_TTL_TAG = b"\x10"

Item = tuple[bytes, bytes]
"""A key and its value."""


def snapshot(store: Store, state: State) -> bytes:
    """Return the file, followed by the checksum that `etcdctl snapshot restore` verifies."""
    # Restoring the file sets the members, so their buckets stay empty, like those for users and alarms.
    contents = {
        b"key": list(records(store, store.revision)),
        b"lease": _lease_items(store),
        b"meta": _meta_items(store, state.last_applied),
    }
    file = _File()
    buckets = []
    for name in _BUCKETS:
        root_id = file.add_tree(contents.get(name, []))
        buckets.append((name, _BUCKET_VALUE.pack(root_id, _SEQUENCE)))
    data = file.finish(root_id=file.add_tree(buckets, item_flags=_BUCKET_ITEM))
    return data + hashlib.sha256(data).digest()


def _lease_items(store: Store) -> list[Item]:
    items = []
    for lease in store.leases.values():
        key = lease.id.to_bytes(8, "big", signed=True)
        items.append((key, _LEASE_ID_TAG + varint(lease.id) + _LEASE_TTL_TAG + varint(lease.ttl)))
    return sorted(items)


def _meta_items(store: Store, last_applied: int) -> list[Item]:
    items = [(b"consistent_index", last_applied.to_bytes(8, "big"))]
    if store.compacted > 0:
        revision = store.compacted.to_bytes(8, "big") + b"_" + bytes(8)  # the main revision, and the sub-revision 0
        items += [(b"finishedCompactRev", revision), (b"scheduledCompactRev", revision)]
    return items


class _File:
    """A file under construction."""

    def __init__(self) -> None:
        self._tree_pages: list[bytes] = []
        self._next_id = _FIRST_TREE_PAGE_ID

    def add_tree(self, items: list[Item], item_flags: int = _NO_FLAGS) -> int:
        """Write a tree of sorted items, and return the id of its root: its only leaf, or a branch above all leaves."""
        if len(items) <= ITEMS_PER_LEAF:
            return self._add_leaf(items, item_flags)
        children = []
        for start in range(0, len(items), ITEMS_PER_LEAF):
            first_key, _ = items[start]
            children.append((first_key, self._add_leaf(items[start : start + ITEMS_PER_LEAF], item_flags)))
        return self._add_branch(children)

    def _add_leaf(self, items: list[Item], item_flags: int) -> int:
        elements, data = bytearray(), bytearray()
        data_begins = len(items) * _LEAF_ELEMENT.size
        for key, value in items:
            distance = data_begins + len(data) - len(elements)  # from this element to its key
            elements += _LEAF_ELEMENT.pack(item_flags, distance, len(key), len(value))
            data += key + value
        return self._add_page(_LEAF_PAGE, len(items), bytes(elements + data))

    def _add_branch(self, children: list[tuple[bytes, int]]) -> int:
        """Write a page that points to other pages. Each child is given by its first key and its id."""
        elements, data = bytearray(), bytearray()
        data_begins = len(children) * _BRANCH_ELEMENT.size
        for key, page_id in children:
            distance = data_begins + len(data) - len(elements)  # from this element to its key
            elements += _BRANCH_ELEMENT.pack(distance, len(key), page_id)
            data += key
        return self._add_page(_BRANCH_PAGE, len(children), bytes(elements + data))

    def _add_page(self, flags: int, count: int, body: bytes) -> int:
        """Write a page with `count` elements, and return its id. A long body continues in overflow pages."""
        page_id = self._next_id
        pages = math.ceil((_PAGE_HEADER.size + len(body)) / PAGE_BYTES)
        self._next_id += pages
        self._tree_pages.append(_padded(_page_header(page_id, flags, count, overflow_pages=pages - 1) + body, pages))
        return page_id

    def finish(self, root_id: int) -> bytes:
        """Return the whole file. `root_id` is the root of the tree that lists the buckets."""
        meta_pages = [self._meta_page(page_id, root_id) for page_id in _META_PAGE_IDS]
        empty_freelist = _padded(_page_header(_FREELIST_PAGE_ID, _FREELIST_PAGE))
        return b"".join([*meta_pages, empty_freelist, *self._tree_pages])

    def _meta_page(self, page_id: int, root_id: int) -> bytes:
        transaction_id = page_id  # as in a new file of bbolt, which uses the two meta pages in turn
        content = _META_CONTENT.pack(
            _MAGIC,
            _VERSION,
            PAGE_BYTES,
            _NO_FLAGS,
            root_id,
            _SEQUENCE,
            _FREELIST_PAGE_ID,
            self._next_id,
            transaction_id,
        )
        checksum = struct.pack("<Q", _fnv(content))
        return _padded(_page_header(page_id, _META_PAGE) + content + checksum)


def _page_header(page_id: int, flags: int, count: int = 0, overflow_pages: int = 0) -> bytes:
    return _PAGE_HEADER.pack(page_id, flags, count, overflow_pages)


def _padded(content: bytes, pages: int = 1) -> bytes:
    return content.ljust(pages * PAGE_BYTES, b"\0")


def _fnv(content: bytes) -> int:
    """Return the 64-bit FNV-1a checksum."""
    checksum = 0xCBF29CE484222325
    for byte in content:
        checksum = ((checksum ^ byte) * 0x100000001B3) % 2**64
    return checksum
