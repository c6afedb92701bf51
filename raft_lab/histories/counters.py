"""Look ahead in the search for a counter: notice reads that are too low or too high.

`search.py` explains how operations are numbered, and the masks of the placed ones.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from itertools import accumulate
from typing import Any

from raft_lab.histories.lost_values import LOOKAHEAD
from raft_lab.histories.operation import Operation


def adds_whole_numbers(operations: Sequence[Operation]) -> bool:
    """Return whether all amounts are whole numbers. A sum of floats depends on their order."""
    return all(isinstance(operation.argument, int) for operation in operations if operation.kind == "add")


class Sums:
    """Knows how far a counter can have moved between two moments. Its methods mean the same as those of `LostValues`.

    Args:
        answered: the operations with an answer, in order of return.
        unanswered: the other adds.
        initial: the first sum, or None if it is unknown.
    """

    def __init__(self, answered: Sequence[Operation], unanswered: Sequence[Operation], initial: Any) -> None:
        self._answered = answered
        self._initial = initial
        self._returns = [operation.returned or 0 for operation in answered]
        self._reads = [n for n, one in enumerate(answered) if one.kind == "read" and isinstance(one.result, int)]
        in_order_of_call = sorted([*answered, *unanswered], key=lambda operation: operation.called)
        self._calls = [operation.called for operation in in_order_of_call]
        self._rise_called, self._fall_called = _running_totals(in_order_of_call)
        self._rise_returned, self._fall_returned = _running_totals(answered)

    def doomed(self, state: Any, base: int, placed_answered: int, _placed_unanswered: int) -> int | None:
        """Return the number of one of the next reads whose result the sum has passed, if the sum never falls."""
        if self._fall_called[-1] or not isinstance(state, int):
            return None
        first = bisect_left(self._reads, base)
        for number in self._reads[first : first + LOOKAHEAD]:
            if not placed_answered >> (number - base) & 1 and self._answered[number].result < state:
                return number
        return None

    def is_stale(self, number: int) -> bool:
        """Return whether no choice of adds leads to a read's result from the first sum, or from the previous read."""
        read = self._answered[number]
        if read.kind != "read" or not isinstance(read.result, int):
            return False
        finished = bisect_left(self._returns, read.called)  # this many operations are certainly before the read
        begun = bisect_right(self._calls, self._returns[number])
        lowest = self._rise_returned[finished] + self._fall_called[begun]
        highest = self._rise_called[begun] + self._fall_returned[finished]
        if isinstance(self._initial, int) and not lowest <= read.result - self._initial <= highest:
            return True

        earlier_reads = bisect_left(self._reads, finished)
        if not earlier_reads:
            return False
        previous = self._reads[earlier_reads - 1]
        counted = bisect_left(self._returns, self._answered[previous].called)  # these are in both results
        between = [one for one in self._answered[previous:finished] if one.called > self._returns[previous]]
        rises, falls = _running_totals(between)
        lowest = rises[-1] + self._fall_called[begun] - self._fall_returned[counted]
        highest = falls[-1] + self._rise_called[begun] - self._rise_returned[counted]
        return not lowest <= read.result - self._answered[previous].result <= highest


def _running_totals(operations: Sequence[Operation]) -> tuple[list[int], list[int]]:
    """Return the totals of the positive amounts, and of the negative ones, among the first 0, 1, 2, … operations."""
    amounts = [operation.argument if operation.kind == "add" else 0 for operation in operations]
    rises = accumulate((max(amount, 0) for amount in amounts), initial=0)
    falls = accumulate((min(amount, 0) for amount in amounts), initial=0)
    return list(rises), list(falls)
