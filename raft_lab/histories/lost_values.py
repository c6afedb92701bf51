"""Look ahead in the search: notice that a value has been overwritten although a later operation reads it.

Without this, the search notices such a dead end only when it reaches that read, after it has tried every order of the
operations in between. Sets of operations are bit masks here, as in `search.py`: bit n stands for operation number n.
"""

from collections.abc import Sequence
from typing import Any

from raft_lab.histories.models.model import ANY, LONGER, Model
from raft_lab.histories.operation import Operation

LOOKAHEAD = 16
"""How many of the next operations the search examines to notice a dead end. More of them seldom save time."""


class LostValues:
    """Knows which operations on a single key write which values, and which operations observe a value."""

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        assert model.effect is not None
        self._operations = operations
        self._model = model
        self._writers: dict[Any, int] = {}  # for each effect (see `Model.effect`), the operations that have it
        self._observers = 0  # the operations whose results show the key's value
        self._sources: dict[Any, int] = {}  # the results of `_sources_of`
        for number, operation in enumerate(operations):
            effect = model.effect(operation)
            self._writers[effect] = self._writers.get(effect, 0) | (1 << number)
            if _observes_a_value(operation):
                self._observers |= 1 << number
        self._has_appends = LONGER in self._writers

    @staticmethod
    def can_be_noticed(operations: Sequence[Operation], model: Model) -> bool:
        """Return whether the model knows the effects of operations, and all of these touch the same single key."""
        if model.effect is None:
            return False
        distinct_keys = {model.keys(operation) for operation in operations}
        if len(distinct_keys) != 1:
            return False
        keys = distinct_keys.pop()
        return keys is not None and len(keys) == 1

    def is_dead_end(self, state: Any, unplaced: int) -> bool:
        """Return whether one of the next unplaced operations observed a value that the key can never have again."""
        assert self._model.reply is not None
        observers = self._observers & unplaced
        for _ in range(min(LOOKAHEAD, observers.bit_count())):
            lowest_bit = observers & -observers  # take the observer with the lowest number out of the mask
            observers ^= lowest_bit
            observer = self._operations[lowest_bit.bit_length() - 1]
            result_now = self._model.reply(state, observer)
            if self._can_become(result_now, observer.result):
                continue  # the present value explains it
            # The argument of a cas is (old, new), and a successful cas has observed the old value.
            observed = observer.argument[0] if observer.kind == "cas" else observer.result
            can_still_be_written = self._sources_of(observed) & unplaced
            if not can_still_be_written:
                return True
        return False

    def _sources_of(self, value: Any) -> int:
        """Return the operations that can leave `value`, or leave something that appends can turn into it."""
        if value not in self._sources:
            sources = self._writers.get(ANY, 0)
            # With appends, any written value may be the beginning of `value`. Without them, it must be `value` itself.
            candidates = self._writers.keys() if self._has_appends else [value]
            for written in candidates:
                if self._can_become(written, value):
                    sources |= self._writers.get(written, 0)
            self._sources[value] = sources
        return self._sources[value]

    def _can_become(self, value: Any, goal: Any) -> bool:
        """Return whether `value` is `goal`, or appends can turn it into `goal`."""
        if value == goal:
            return True
        if not self._has_appends:
            return False
        if not value:  # the key is missing or empty
            return True
        if not isinstance(value, str | tuple) or type(value) is not type(goal):
            return False
        return bool(goal[: len(value)] == value)


def _observes_a_value(operation: Operation) -> bool:
    """Return whether the result shows which value the key had. A successful cas shows that it had the old value."""
    if operation.unknown:
        return False
    if operation.kind == "cas":
        return bool(operation.result)
    return operation.kind in ("read", "get")
