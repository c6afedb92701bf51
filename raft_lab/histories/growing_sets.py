"""Find an order for the operations on a set that only grows. This takes no search.

Each read must contain all earlier ones, so the sizes of the results give the order of the reads. Each element was added
after the last read without it, and before the first read with it. It is not enough to check each element alone: if one
of two reads returns {1} and the other {2}, each element has an order, but the set has none.
"""

from bisect import bisect_left
from collections.abc import Sequence
from itertools import groupby
from math import inf
from typing import Any

from raft_lab.histories.history import HistoryError, Operation
from raft_lab.histories.models import Model


class SetOrder:
    """The order of all operations on one set, or of as many as possible. Its attributes are like those of `Search`."""

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        self.operations = sorted(operations, key=lambda o: (_end(o), o.called))
        self.model = model
        self.returns = [o.returned for o in self.operations if o.returned is not None]
        self.adds: dict[Any, list[int]] = {}  # by element, in order of their calls
        self.reads: dict[int, frozenset[Any]] = {}
        for number, operation in sorted(enumerate(self.operations), key=lambda pair: pair[1].called):
            if operation.kind == "add":
                self.adds.setdefault(operation.argument, []).append(number)
            elif isinstance(operation.result, tuple | frozenset | None):
                self.reads[number] = frozenset(operation.result or ())
            else:
                raise HistoryError(f"{operation.client}'s read of a set returned {operation.result!r}, which is no set")
        self.furthest = goal = len(self.returns)
        if (order := self.order(goal)) is None:
            self.furthest = bisect_left(range(1, goal), True, key=lambda count: self.order(count) is None)
            order = self.order(self.furthest)
        self.best, self.steps = order or [], len(self.operations)
        self.found = self.furthest == goal
        self.failed = not self.found

    def order(self, count: int) -> list[int] | None:
        """Return an order that explains the first `count` results, or None if there is none."""
        placed: list[tuple[int, int, int]] = []  # moment, size of the set, and number
        present: frozenset[Any] = frozenset()
        since = 0  # the moment of the latest read so far
        reads = sorted((number for number in self.reads if number < count), key=lambda n: len(self.reads[n]))
        for elements, same in groupby(reads, key=self.reads.__getitem__):
            new = elements - present
            if not present <= elements or not new <= self.adds.keys():
                return None
            adds = (n for item in new for n in self.adds[item] if n < count or n == self.adds[item][0])
            placed += [(max(since, self.operations[n].called), len(elements), n) for n in adds]
            ready = max([since, *(self.operations[self.adds[item][0]].called for item in new)])
            for number in same:
                if len(self.operations[number].result or ()) > len(elements):
                    return None  # it contains an element twice
                since = max(since, ready, self.operations[number].called)
                placed.append((since, len(elements), number))
            present = elements
        unread = (n for item, numbers in self.adds.items() if item not in present for n in numbers if n < count)
        placed += ((max(since, self.operations[n].called), len(self.adds) + 1, n) for n in unread)
        if any(moment > _end(self.operations[number]) for moment, _, number in placed):
            return None
        return [number for _, _, number in sorted(placed, key=lambda item: item[:2])]


def _end(operation: Operation) -> float:
    return inf if operation.returned is None else operation.returned
