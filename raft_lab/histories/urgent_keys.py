"""Choose the keys whose writes the search must try next, if only reads of all data connect the keys.

Writes to different keys give the same results in either order, so most of them can wait. The search needs only the key
of the operation that returns first, and for each waiting read of all data, one key that does not match its result yet.
Before a write to one of these keys, an order can only have operations on other keys. All of them overlap with that
write, so the order also works with the write in front. Keys that another operation connects count as one key.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import reduce
from operator import or_
from typing import Any

from raft_lab.histories.groups import independent_groups
from raft_lab.histories.models.model import Model
from raft_lab.histories.operation import Operation


def only_reads_connect_keys(operations: Sequence[Operation], model: Model) -> bool:
    """Return whether the model can name differing keys, and only reads lack a list of their keys."""
    if model.differing_key is None:
        return False
    spanning = [operation for operation in operations if model.keys(operation) is None]
    return bool(spanning) and all(map(model.reads, spanning))


class UrgentKeys:
    """Knows the operations of each key, as masks in which bit i stands for the operation with the number i."""

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        assert model.differing_key is not None
        self._differing_key = model.differing_key
        self._operations = operations
        self._keys = [model.keys(operation) for operation in operations]
        self._on_key: dict[Any, int] = defaultdict(int)
        for number, keys in enumerate(self._keys):
            for key in keys or ():
                self._on_key[key] |= 1 << number
        with_keys = [operation for operation, keys in zip(operations, self._keys, strict=True) if keys]
        for group in independent_groups(with_keys, model):
            connected = {key for operation in group for key in model.keys(operation) or ()}
            self._on_key |= dict.fromkeys(connected, reduce(or_, map(self._on_key.__getitem__, connected)))

    def worth_trying(self, state: Any, base: int, waiting_reads: int) -> int:
        """Return the mask of all operations on urgent keys. Bit i of `waiting_reads` is the operation `base + i`."""
        waiting = [base + offset for offset in range(waiting_reads.bit_length()) if waiting_reads >> offset & 1]
        differing = [self._differing_key(state, self._operations[n]) for n in waiting if self._keys[n] is None]
        return reduce(or_, (self._on_key[key] for key in [*(self._keys[base] or ()), *differing]), 0)
