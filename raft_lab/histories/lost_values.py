"""Look ahead in the search: notice that a value has been overwritten although a later operation reads it.

Without this, the search notices such a dead end only when it reaches that read, after it has tried every order of the
operations in between. `search.py` explains how operations are numbered, and the masks of the placed ones.
"""

import functools
from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from itertools import accumulate
from math import inf
from typing import Any

from raft_lab.histories.models.model import ANY, LONGER, SAME, Model
from raft_lab.histories.operation import Operation

LOOKAHEAD = 16
"""How many of the next operations the search examines to notice a dead end. More of them seldom save time."""


def is_about_one_value(operations: Sequence[Operation], model: Model) -> bool:
    """Return whether the model knows the effects of operations, and all of these touch the same single key."""
    if model.effect is None:
        return False
    distinct_keys = set(map(model.keys, operations))
    return len(distinct_keys) == 1 and len(distinct_keys.pop() or ()) == 1


class LostValues:
    """Knows which operations on a single key write which values, and which operations observe a value."""

    def __init__(self, answered: Sequence[Operation], unanswered: Sequence[Operation], model: Model) -> None:
        assert model.effect is not None
        assert model.reply is not None
        self._answered = answered
        self._reply = model.reply
        effects = [model.effect(operation) for operation in [*answered, *unanswered]]
        self._writers: dict[Any, list[int]] = {}  # for each effect (see `Model.effect`), the operations that have it
        for number, effect in enumerate(effects):
            self._writers.setdefault(effect, []).append(number)
        self._has_appends = LONGER in self._writers
        self._empty_effects = [effect for effect in self._writers if not effect]
        self._lengths = sorted({len(effect) for effect in self._writers if isinstance(effect, str | tuple)})
        self._observers = [number for number, operation in enumerate(answered) if _observes_a_value(operation)]
        self._sources_of = functools.cache(self._find_sources_of)
        self._operations = [*answered, *unanswered]
        self._times_of_sources = functools.cache(self._find_times_of_sources)
        self._sources = [(number, self._sources_of(_value_seen_by(answered[number]))) for number in self._observers]
        self._returns = [operation.returned or 0 for operation in answered]

        # The value just after each operation that shows it. With appends, most reads are the beginning of later ones.
        reads = {} if self._has_appends else {number: _value_seen_by(answered[number]) for number in self._observers}
        writes = {n: effect for n, effect in enumerate(effects[: len(answered)]) if effect not in (ANY, SAME, LONGER)}
        self._values_after = reads | writes
        self._witnesses = sorted(self._values_after)

        # Once the first value is overwritten, a value that is read has been written by then, even without an answer.
        overwritten = self._returns[min(writes)] if writes else inf
        later_observers = (number for number in reversed(self._observers) if answered[number].called > overwritten)
        self._first_seen = {_value_seen_by(answered[number]): self._returns[number] for number in later_observers}

    def doomed(self, state: Any, base: int, placed_answered: int, placed_unanswered: int) -> int | None:
        """Return the number of one of the next operations that observed a value that the key can never have again."""
        first = bisect_left(self._observers, base)
        none_placed_from = base + placed_answered.bit_length()
        for number, (answered, unanswered) in self._sources[first : first + LOOKAHEAD]:
            if (answered and answered[0] >= none_placed_from) or unanswered & ~placed_unanswered:
                continue
            if not placed_answered >> (number - base) & 1 and not _has_unplaced(answered, base, placed_answered):
                observer = self._answered[number]
                if not self._can_become(self._reply(state, observer), observer.result):
                    return number
        return None

    def is_stale(self, number: int) -> bool:
        """Return whether an operation observed a value that was overwritten before it began, in every order."""
        observer = self._answered[number]
        if not _observes_a_value(observer):
            return False
        value = _value_seen_by(observer)
        calls, last_returns = self._times_of_sources(value)
        possible_sources = bisect_right(calls, self._returns[number])
        last_written = last_returns[possible_sources]
        if possible_sources == 1:
            last_written = min(last_written, self._first_seen.get(value, inf))
        first = bisect_right(self._witnesses, last_written, key=self._returns.__getitem__)
        end = bisect_left(self._witnesses, observer.called, key=self._returns.__getitem__)
        later = (n for n in self._witnesses[first:end] if self._answered[n].called > last_written)
        return any(not self._can_become(self._values_after[n], value) for n in later)

    def _find_times_of_sources(self, value: Any) -> tuple[list[int], list[float]]:
        """Return the calls of the value's sources in order, and when the first 0, 1, 2, … of them had all returned."""
        sources = sorted((self._operations[n] for n in self._numbers_of_sources(value)), key=lambda one: one.called)
        returns = (inf if source.returned is None else source.returned for source in sources)
        return [source.called for source in sources], list(accumulate(returns, max, initial=-inf))

    def _numbers_of_sources(self, value: Any) -> list[int]:
        """Return the operations that can leave `value`, or leave something that appends can turn into it."""
        effects = {ANY, value}
        if self._has_appends:  # then any beginning of `value` is a source, too
            effects.update(self._empty_effects)
            if isinstance(value, str | tuple):
                effects.update(value[:length] for length in self._lengths[: bisect_left(self._lengths, len(value))])
        return sorted(number for effect in effects for number in self._writers.get(effect, ()))

    def _find_sources_of(self, value: Any) -> tuple[list[int], int]:
        """Return the value's answered sources as their numbers, the highest first, and the others as a mask."""
        numbers = self._numbers_of_sources(value)
        count = len(self._answered)
        unanswered = sum(1 << (number - count) for number in numbers if number >= count)
        return [number for number in reversed(numbers) if number < count], unanswered

    def _can_become(self, value: Any, goal: Any) -> bool:
        """Return whether `value` is `goal`, or appends can turn it into `goal`."""
        if value is ANY or value == goal:
            return True
        if not self._has_appends:
            return False
        if not value:  # the key is missing or empty
            return True
        return isinstance(value, str | tuple) and type(value) is type(goal) and goal[: len(value)] == value


def _has_unplaced(descending: list[int], base: int, placed_answered: int) -> bool:
    for number in descending:
        if number < base:
            break
        if not placed_answered >> (number - base) & 1:
            return True
    return False


def _observes_a_value(operation: Operation) -> bool:
    """Return whether the result shows which value the key had. A successful cas shows that it had the old value."""
    return operation.kind in ("read", "get") or (operation.kind == "cas" and bool(operation.result))


def _value_seen_by(observer: Operation) -> Any:
    return observer.argument[0] if observer.kind == "cas" else observer.result
