"""Search for an order that explains a history: Wing and Gong's algorithm with Lowe's cache, as in Porcupine.

The search places one operation after another. It chooses among those that were called before the earliest return that
is still to be placed. If none fits, it backtracks. It never enters the same situation twice.
"""

from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import dataclass
from math import inf
from typing import Any

from raft_lab.histories.history import Operation
from raft_lab.histories.models import ANY, LONGER, Model

_NEXT = 16  # how many operations to look at, to see whether an order can still explain them; more seldom pay


class Search:
    """The search for an order of one group of operations.

    Answered operations are numbered in order of return, and the others come after them. A situation consists of the
    first number that is not placed (`base`; all earlier returns are explained), a mask of the operations placed beyond
    it (`ahead`), a mask of the unanswered operations that were placed (`extra`), and a state. States are numbered in
    the order in which they are found. The effect of each operation in each state is remembered.
    """

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        answered = sorted((o for o in operations if o.returned is not None), key=lambda o: (o.returned, o.called))
        self.goal = len(answered)
        self.all = (1 << len(operations)) - 1
        self.operations = answered + [o for o in operations if o.returned is None]
        self.model = model
        self.returns = [o.returned for o in answered if o.returned is not None]
        reads = sum(1 << n for n, o in enumerate(answered) if model.reads(o))
        may_be_next = self._called_by(answered)
        self.reading = [(mask & reads) >> base for base, mask in enumerate(may_be_next)]
        self.writing = [(mask & ~reads) >> base for base, mask in enumerate(may_be_next)]
        self.unsure = self._called_by(self.operations[self.goal :])
        self.states: dict[Any, int] = {model.initial: 0}
        self.values: list[Any] = [model.initial]
        keys = {model.keys(o) for o in operations}
        one_key = len(keys) == 1 and len(keys.pop() or ()) == 1
        self.makers: dict[Any, int] = {}  # by value: a mask of the operations that leave it, if that is known
        self.origins: dict[Any, int] = {}
        for number, operation in enumerate(self.operations if model.effect and one_key else ()):
            made = model.effect(operation)  # type: ignore[misc]
            self.makers[made] = self.makers.get(made, 0) | 1 << number
        tells = [o.kind in ("read", "get") or (o.kind == "cas" and o.result) for o in answered]
        self.finders = sum(1 << n for n, found_a_value in enumerate(tells) if found_a_value)
        self.moves: list[dict[int, int]] = [{} for _ in self.operations]
        self.seen: dict[tuple[int, int, int], list[int]] = {}
        self.path: list[int] = []
        self.best: list[int] = []
        self.furthest = -1
        self.stack: list[_Situation] = []
        self.steps = 0
        self.found: bool | None = None
        self.failed = False
        self.enter(0, 0, 0, 0)

    def _called_by(self, operations: Sequence[Operation]) -> list[int]:
        """For each answered operation, return a mask of the `operations` that were called before it returned."""
        waiting = sorted(range(len(operations)), key=lambda n: operations[n].called, reverse=True)
        masks, mask = [], 0
        for returned in self.returns:
            while waiting and operations[waiting[-1]].called <= returned:
                mask |= 1 << waiting.pop()
            masks.append(mask)
        return masks

    def move(self, number: int, state: int) -> int:
        """Return the state after an operation, or -1 if it cannot have had its result in `state`."""
        after = self.moves[number].get(state)
        if after is None:
            fits, value = self.model.step(self.values[state], self.operations[number])
            after = self.states.setdefault(value, len(self.values)) if fits else -1
            if after == len(self.values):
                self.values.append(value)
            self.moves[number][state] = after
        return after

    def run(self, more: int, until: float = inf) -> None:
        """Continue until all returns up to `until` are explained, nothing is left, or `more` steps have been made."""
        end, enough = self.steps + more, bisect_right(self.returns, until)
        while self.found is None and self.steps < end and (until == inf or self.furthest < enough):
            if not self.stack:
                self.found, self.failed = False, True
            elif (here := self.stack[-1]).untried or here.unsure:
                self.go_on(here)
            else:
                self.stack.pop()

    def go_on(self, here: "_Situation") -> None:
        """Place the next operation that has not been tried."""
        del self.path[here.length :]
        self.steps += 1
        if here.untried:  # the operation that returns first is the most urgent
            bit = here.untried & -here.untried
            here.untried ^= bit
            number, ahead, extra = here.base + bit.bit_length() - 1, here.ahead | bit, here.extra
        else:
            bit = here.unsure & -here.unsure
            here.unsure ^= bit
            number, ahead, extra = self.goal + bit.bit_length() - 1, here.ahead, here.extra | bit
        after = self.move(number, here.state)
        if after < 0 or (extra != here.extra and after == here.state):
            return
        self.path.append(number)
        self.enter(here.base, ahead, extra, after)

    def enter(self, base: int, ahead: int, extra: int, state: int) -> None:
        """Enter a situation, unless the search was there before. Reads that fit change nothing: place them at once."""
        while base < self.goal:
            fitting = self.reading[base] & ~ahead
            while fitting:
                bit = fitting & -fitting
                fitting ^= bit
                self.steps += 1
                if self.move(base + bit.bit_length() - 1, state) >= 0:
                    ahead |= bit
                    self.path.append(base + bit.bit_length() - 1)
            if not ahead & 1:
                break
            placed = (~ahead & (ahead + 1)).bit_length() - 1
            base += placed
            ahead >>= placed
        if base > self.furthest:
            self.furthest, self.best = base, self.path.copy()
        if base == self.goal:
            self.found = True
            return
        if self.is_too_late(base, ahead, state) or (self.makers and self.is_hopeless(base, ahead, extra, state)):
            return
        before = self.seen.setdefault((base, ahead, state), [])
        if any(known & extra == known for known in before):
            return
        before.append(extra)
        untried, unsure = self.writing[base] & ~ahead, self.unsure[base] & ~extra
        self.stack.append(_Situation(base, ahead, extra, state, untried, unsure, len(self.path)))

    def is_too_late(self, base: int, ahead: int, state: int) -> bool:
        """Return whether one of the operations that return next should have been placed earlier."""
        if self.model.too_late is None:
            return False
        soon = [number for number in range(base, min(base + _NEXT, self.goal)) if not ahead >> (number - base) & 1]
        return any(self.model.too_late(self.values[state], self.operations[number]) for number in soon)

    def is_hopeless(self, base: int, ahead: int, extra: int, state: int) -> bool:
        """Return whether one of the next operations found a value that can no longer be there."""
        assert self.model.reply is not None
        left = self.all & ~(ahead << base | ((1 << base) - 1) | extra << self.goal)
        waiting = self.finders & left
        for _ in range(min(_NEXT, waiting.bit_count())):
            finder = self.operations[(waiting & -waiting).bit_length() - 1]
            waiting &= waiting - 1
            found = finder.argument[0] if finder.kind == "cas" else finder.result
            fits_later = self.can_become(self.model.reply(self.values[state], finder), finder.result)
            if not fits_later and not self.origins_of(found) & left:
                return True
        return False

    def origins_of(self, result: Any) -> int:
        """Return a mask of the operations that leave `result`, or a value that can become it by appending."""
        if result not in self.origins:
            values = self.makers if LONGER in self.makers else [result]
            self.origins[result] = self.makers.get(ANY, 0)
            for value in values:
                self.origins[result] |= self.makers.get(value, 0) if self.can_become(value, result) else 0
        return self.origins[result]

    def can_become(self, value: Any, result: Any) -> bool:
        """Return whether `value` is `result`, or can become it by appending, which keeps the beginning."""
        if value == result or LONGER not in self.makers:
            return bool(value == result)
        is_longer = isinstance(value, str | tuple) and type(value) is type(result) and result[: len(value)] == value
        return not value or is_longer


@dataclass(slots=True)
class _Situation:
    """A situation of the search, and what has not been tried from there."""

    base: int
    ahead: int
    extra: int
    state: int
    untried: int
    unsure: int
    length: int
