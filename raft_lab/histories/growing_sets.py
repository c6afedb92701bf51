"""Find an order for the operations on a set that only grows. This takes no search.

Each read must contain all earlier ones, so the sizes of the results give the order of the reads. Each element was added
after the last read without it, and before the first read with it. It is not enough to check each element alone: if one
of two reads returns {1} and the other {2}, each element has an order, but the set has none.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import inf
from typing import Any, NamedTuple

from raft_lab.histories.errors import HistoryError
from raft_lab.histories.models.model import Model
from raft_lab.histories.operation import Operation


class _Placement(NamedTuple):
    """The earliest moment at which an operation can take effect. At the same moment, smaller sets come first."""

    moment: int
    set_size: int
    number: int


class SetOrder:
    """The order of all operations on one set, or of as many as possible.

    Operations are numbered in order of return. The public attributes mean the same as those of `Search`.
    """

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        self.model = model
        self.operations = sorted(operations, key=lambda operation: (_latest_moment(operation), operation.called))
        self.returns = [operation.returned for operation in self.operations if operation.returned is not None]
        self.steps = len(self.operations)

        self._adds: dict[Any, list[int]] = {}  # for each element, the operations that add it, in order of their calls
        self._reads: dict[int, frozenset[Any]] = {}  # for each read, the elements that it returned
        for number in sorted(range(len(self.operations)), key=self._called):
            operation = self.operations[number]
            if operation.kind == "add":
                self._adds.setdefault(operation.argument, []).append(number)
            else:
                self._reads[number] = _elements_read(operation)

        self.furthest, self.best_order = self._longest_order()
        self.found_order = self.furthest == len(self.returns)
        self.failed = not self.found_order

    def _longest_order(self) -> tuple[int, list[int]]:
        """Return how many results can be explained, and an order that explains them."""
        answered = len(self.returns)
        order = self._order(answered)
        if order is not None:
            return answered, order
        # If some results have an order, fewer results have one, too. So a binary search finds the limit.
        counts = range(answered)
        first_without_order = bisect_left(counts, True, lo=1, key=lambda count: self._order(count) is None)
        explained = first_without_order - 1
        order = self._order(explained)
        assert order is not None  # zero results always have an order, which is why the search begins at 1
        return explained, order

    def _order(self, count: int) -> list[int] | None:
        """Return an order that explains the first `count` results, or None if there is none."""
        placements = self._place_early(count)
        if placements is None:
            return None
        if any(placement.moment > _latest_moment(self.operations[placement.number]) for placement in placements):
            return None
        placements.sort(key=lambda placement: (placement.moment, placement.set_size))
        return [placement.number for placement in placements]

    def _place_early(self, count: int) -> list[_Placement] | None:
        """Place the first `count` operations as early as possible. Return None if no set can give these results."""
        placements: list[_Placement] = []
        present: frozenset[Any] = frozenset()
        now = 0  # the moment of the latest read so far
        for elements, reads in self._reads_by_result(count):
            if not present <= elements:
                return None  # an element has disappeared
            new_elements = elements - present
            if not new_elements <= self._adds.keys():
                return None  # an element was never added
            placements += [self._place(add, now, len(elements)) for add in self._adds_to_place(new_elements, count)]
            for element in new_elements:  # the reads must wait until each new element has been added once
                earliest_add = self._adds[element][0]
                now = max(now, self._called(earliest_add))
            for read in reads:
                if len(self.operations[read].result or ()) > len(elements):
                    return None  # the result contains an element twice
                now = max(now, self._called(read))
                placements.append(_Placement(now, len(elements), read))
            present = elements

        # The remaining adds must come after all reads, or a read would contain their elements.
        larger_than_any_set = len(self._adds) + 1
        placements += [self._place(add, now, larger_than_any_set) for add in self._adds_never_read(present, count)]
        return placements

    def _place(self, number: int, not_before: int, set_size: int) -> _Placement:
        return _Placement(max(not_before, self._called(number)), set_size, number)

    def _reads_by_result(self, count: int) -> Iterator[tuple[frozenset[Any], Iterator[int]]]:
        """Group the reads among the first `count` operations by their results, the smallest result first."""
        reads = [number for number in self._reads if number < count]
        reads.sort(key=lambda number: len(self._reads[number]))
        return groupby(reads, key=lambda number: self._reads[number])

    def _adds_to_place(self, elements: frozenset[Any], count: int) -> Iterator[int]:
        """Yield the earliest add of each element, and its other adds among the first `count` operations."""
        for element in elements:
            earliest, *others = self._adds[element]
            yield earliest
            yield from (add for add in others if add < count)

    def _adds_never_read(self, elements_read: frozenset[Any], count: int) -> Iterator[int]:
        """Yield the adds among the first `count` operations whose elements no read has returned."""
        for element, adds in self._adds.items():
            if element not in elements_read:
                yield from (add for add in adds if add < count)

    def _called(self, number: int) -> int:
        return self.operations[number].called


def _elements_read(read: Operation) -> frozenset[Any]:
    if not isinstance(read.result, tuple | frozenset | None):
        raise HistoryError(f"{read.client}'s read of a set returned {read.result!r}, which is no set")
    return frozenset(read.result or ())


def _latest_moment(operation: Operation) -> float:
    """Return the last moment at which an operation can take effect."""
    return inf if operation.returned is None else operation.returned
