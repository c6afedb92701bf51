"""All keys at one revision, sorted, as an immutable value: every write returns a new one.

`rpds` has persistent hash maps, but no well-maintained library has a persistent sorted map. Sorted keys are therefore
divided into blocks, and the blocks are values of a hash map. A write copies one block and shares all others, and
reading a range visits only a few blocks.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator
from operator import attrgetter

from rpds import HashTrieMap

from raft_lab.base.showing import Parts, Shown, Unquoted, shortened
from raft_lab.kv.protocol.responses import KeyValue

BLOCK = 32
"""A block with more keys than this is split. Larger blocks take longer to copy, and smaller ones longer to find."""

Block = tuple[KeyValue, ...]  # neighbouring keys, in order

_KEY = attrgetter("key")


class KeySpace(Shown):
    """All keys at one revision, in order. Start with `EMPTY`, or use `keyspace`.

    One revision can write several keys. etcd numbers these writes from 0, and calls the number "sub". It decides the
    order of events and of records in the database.

    Args:
        length: the number of keys.
        bounds: the lower bound of each block, in order. The first one is the empty key.
        blocks: the blocks, by their lower bounds.
        subs: the sub of each key's latest write, unless it is 0.
    """

    __slots__ = ("_length", "_tables")

    def __init__(
        self, length: int, bounds: tuple[bytes, ...], blocks: HashTrieMap[bytes, Block], subs: HashTrieMap[bytes, int]
    ) -> None:
        self._length = length
        self._tables = bounds, blocks, subs  # a single attribute, because `==` replaces it while other threads read

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[KeyValue]:
        return iter(self.between(b"", None))

    # Reading

    def get(self, key: bytes) -> KeyValue | None:
        """Return the state of `key`, or None."""
        bounds, blocks, _ = self._tables
        block = blocks[bounds[_block_number(bounds, key)]]
        position, exists = _locate(block, key)
        return block[position] if exists else None

    def sub_revision(self, key: bytes) -> int:
        """Return the position of the latest write of `key` within its revision."""
        _, _, subs = self._tables
        return subs.get(key) or 0

    def between(self, begin: bytes, end: bytes | None) -> list[KeyValue]:
        """Return the keys with begin <= key < end, in order. If `end` is None, there is no upper limit."""
        kvs: list[KeyValue] = []
        for block, start, stop in self._slices(begin, end):
            kvs += block[start:stop]
        return kvs

    def count(self, begin: bytes, end: bytes | None) -> int:
        """Return the number of keys with begin <= key < end."""
        # If `end` is before `begin`, `stop` can be before `start`.
        return sum(max(0, stop - start) for _, start, stop in self._slices(begin, end))

    def _slices(self, begin: bytes, end: bytes | None) -> Iterator[tuple[Block, int, int]]:
        """Yield each block that overlaps the range, with the positions at which the range starts and stops in it."""
        bounds, blocks, _ = self._tables
        for number in range(_block_number(bounds, begin), len(bounds)):
            bound = bounds[number]
            if end is not None and bound >= end:
                return
            block = blocks[bound]
            start = bisect_left(block, begin, key=_KEY)
            stop = len(block) if end is None else bisect_left(block, end, key=_KEY)
            yield block, start, stop

    # Writing

    def with_item(self, kv: KeyValue, sub: int = 0) -> KeySpace:
        """Return a copy in which `kv` is written."""
        bounds, blocks, subs = self._tables
        subs = subs.insert(kv.key, sub) if sub else subs.discard(kv.key)
        number = _block_number(bounds, kv.key)
        bound = bounds[number]
        block = blocks[bound]
        position, exists = _locate(block, kv.key)
        if exists:
            block = (*block[:position], kv, *block[position + 1 :])
            return KeySpace(self._length, bounds, blocks.insert(bound, block), subs)

        block = (*block[:position], kv, *block[position:])
        if len(block) > BLOCK:
            block, upper_half = block[: BLOCK // 2], block[BLOCK // 2 :]
            new_bound = upper_half[0].key
            blocks = blocks.insert(new_bound, upper_half)
            bounds = (*bounds[: number + 1], new_bound, *bounds[number + 1 :])
        return KeySpace(self._length + 1, bounds, blocks.insert(bound, block), subs)

    def without(self, key: bytes) -> KeySpace:
        """Return a copy without `key`, which must exist."""
        bounds, blocks, subs = self._tables
        number = _block_number(bounds, key)
        bound = bounds[number]
        block = blocks[bound]
        position, _ = _locate(block, key)
        block = (*block[:position], *block[position + 1 :])
        if block or number == 0:  # the first block stays even if it is empty, so that every key belongs to a block
            blocks = blocks.insert(bound, block)
        else:
            blocks = blocks.remove(bound)
            bounds = (*bounds[:number], *bounds[number + 1 :])
        return KeySpace(self._length - 1, bounds, blocks, subs.discard(key))

    # As a value

    def __eq__(self, other: object) -> bool:
        """Compare the contents. Equal key spaces then share their data, so the next comparison is immediate."""
        if not isinstance(other, KeySpace):
            return NotImplemented
        if self._tables is other._tables:
            return True
        _, _, subs = self._tables
        _, _, other_subs = other._tables
        is_equal = subs == other_subs and list(self) == list(other)  # beware: `!=` is true for two empty maps of rpds
        if is_equal:
            other._tables = self._tables
        return is_equal

    def __hash__(self) -> int:
        return hash(len(self))

    def __repr__(self) -> str:
        return f"KeySpace({', '.join(str(kv) for kv in self)})"

    def _parts(self) -> Parts:
        return Parts("KeySpace(", [("", Unquoted(kv)) for kv in shortened(list(self))], ")")


def _block_number(bounds: tuple[bytes, ...], key: bytes) -> int:
    """Return the number of the block to which `key` belongs."""
    return bisect_right(bounds, key) - 1


def _locate(block: Block, key: bytes) -> tuple[int, bool]:
    """Return the position at which `key` is or belongs, and whether it is there."""
    position = bisect_left(block, key, key=_KEY)
    return position, position < len(block) and block[position].key == key


EMPTY = KeySpace(0, bounds=(b"",), blocks=HashTrieMap({b"": ()}), subs=HashTrieMap())


def keyspace(kvs: Iterable[tuple[KeyValue, int]]) -> KeySpace:
    """Return a key space with these keys. Each comes with the position of its write within its revision."""
    keys = EMPTY
    for kv, sub in kvs:
        keys = keys.with_item(kv, sub)
    return keys
