"""Search for an order that explains a history: Wing and Gong's algorithm with Lowe's cache, as in Porcupine.

The search places one operation after another. It chooses among those that were called before the earliest return that
is still to be placed. If none fits, it backtracks. It never enters the same node twice.

Answered operations are numbered in order of return, and the unanswered ones come after them. The model's states are
numbered in the order in which the search finds them. For speed, a node of the search is four integers:

    base                the lowest number that is not placed; all operations before it are placed
    placed_answered     a bit mask of the answered operations that are placed after it: bit i is operation `base + i`
    placed_unanswered   a bit mask of the unanswered operations that are placed: bit i is the i-th of them
    state               the number of the model's state after all placed operations

For example, if operations 0, 1 and 3 are placed, `base` is 2 and `placed_answered` is 0b10. Placing operation 2 sets
bit 0, which gives 0b11. Then `base` moves past both operations to 4, and `placed_answered` becomes 0.

`mask & -mask` is the lowest bit that is set in a mask, and `bit.bit_length() - 1` is the position of that bit.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate, compress
from math import inf
from operator import attrgetter
from time import monotonic
from typing import Any

from raft_lab.base.values import FrozenMap
from raft_lab.histories.counters import Sums, adds_whole_numbers
from raft_lab.histories.lost_values import LOOKAHEAD, LostValues, is_about_one_value
from raft_lab.histories.models.model import Model
from raft_lab.histories.models.state_machine import READS_OF_ALL_DATA
from raft_lab.histories.operation import Operation
from raft_lab.histories.unanswered import APPENDS, sort_unanswered
from raft_lab.histories.urgent_keys import UrgentKeys, only_reads_connect_keys

_DOES_NOT_FIT = -1  # in place of the number of a state
_VISITS_PER_STEP = 32  # comparing a node with this many earlier visits takes about as long as a step
_STEPS_FOR_ALTERNATIVES = 4  # for each operation, to find out what a stale read could have returned
_MAX_STATES_FOR_ALTERNATIVES = 10_000
type _Order = tuple[int, _Order] | None  # the latest operation's number and the order before it, so no copies


@dataclass(slots=True)
class _Node:
    """A node of the search, and the operations that have not been tried from there.

    The module's docstring explains the first four fields.

    Attributes:
        untried_answered: a mask like `placed_answered`.
        untried_unanswered: a mask like `placed_unanswered`.
        order: the placed operations.
    """

    base: int
    placed_answered: int
    placed_unanswered: int
    state: int
    untried_answered: int
    untried_unanswered: int
    order: _Order


class OrderSearch:
    """The search for an order of one group of operations. It can pause, and continue later.

    Attributes:
        model: the model that the order must satisfy.
        operations: the operations, by their numbers.
        returns: the moments at which the answered operations returned, by their numbers.
        steps: how many times the search has tried to place an operation. Long look-ups in its cache count, too.
        furthest: the highest `base` so far. After `locate_failure`, this operation fits nowhere.
        unread: the operations without an answer whose values the search does not try; see `unanswered.py`.
        found_order: whether an order explains all results; None while the search is not finished.
        failed: whether it is known that there is no such order.
    """

    def __init__(self, operations: Sequence[Operation], model: Model) -> None:
        answered = [operation for operation in operations if operation.returned is not None]
        answered.sort(key=attrgetter("returned", "called"))
        kinds, self.unread = sort_unanswered(operations, model)
        unanswered = [operation for kind in kinds for operation in kind]
        self.model = model
        self.operations = answered + unanswered
        self.returns = [operation.returned for operation in answered if operation.returned is not None]
        self.steps = 0
        self.furthest = -1
        self.found_order: bool | None = None
        self.failed = False

        self._answered_count = len(answered)
        self._best_order: _Order = None
        self._goal = len(answered)  # the `base` to reach: the end, or a stale read, which no order gets past
        self._is_locating = False

        # The operations that can be placed next, as one mask for each value of `base`. An operation can be next only
        # if it was called before operation `base` returned.
        reads = [model.reads(operation) for operation in answered]
        self._next_reads = self._called_before_each_return(answered, reads, shift=1)
        self._next_writes = self._called_before_each_return(answered, [not is_read for is_read in reads], shift=1)
        self._next_unanswered = self._called_before_each_return(unanswered, [True] * len(unanswered), shift=0)

        # Unanswered operations of one kind are placed in their order, and all do what the first one does.
        self._firsts = sum(1 << place for place in accumulate(map(len, kinds), initial=0))
        self._stand_ins = answered + [kind[0] for kind in kinds for _ in kind]

        # The model's states and their numbers, and which state an operation turns a state into
        self._states: list[Any] = []
        self._state_numbers: dict[Any, int] = {}
        self._variants: dict[tuple[int, str], int] = {}  # for states that equal an earlier one, but print differently
        self._first_of_size: dict[int, int] = {}  # the number of the first state that is a map with this many keys
        self._next_states: dict[tuple[int, int], int] = {}

        self._lookahead: LostValues | Sums | None = None
        if is_about_one_value(operations, model):
            self._lookahead = LostValues(answered, unanswered, model)
        elif model.sums and adds_whole_numbers(operations):
            self._lookahead = Sums(answered, unanswered, model.initial)
        self._last_suspect = -1  # the latest operation at which the search was stuck

        self._urgent_keys = UrgentKeys(self.operations, model) if only_reads_connect_keys(operations, model) else None
        self._last_postponed = -1  # the highest `base` at which writes to other keys were not tried

        # For each `(base, placed_answered, state)` that the search has reached, the `placed_unanswered` of each visit
        self._visited: dict[tuple[int, int, int], list[int]] = {}
        self._dead_ends: list[tuple[int, int, int, int, int, _Order]] = []  # `_doomed`, and the arguments of `_enter`
        self._stack: list[_Node] = []  # the nodes to which the search can backtrack
        self._enter(base=0, placed_answered=0, placed_unanswered=0, state=self._number_of(model.initial), order=None)

    @property
    def best_order(self) -> list[int]:
        """The numbers of the operations in the order that has got to `furthest`."""
        numbers, order = [], self._best_order
        while order:
            number, order = order
            numbers.append(number)
        return numbers[::-1]

    def run(self, max_steps: int, deadline: float, until: float = inf) -> None:
        """Continue for at most `max_steps` steps, and at most until `time.monotonic()` reaches the `deadline`.

        Stop early if all returns up to the moment `until` are explained.
        """
        last_step = self.steps + max_steps
        enough_explained = inf if until == inf else bisect_right(self.returns, until)
        while self.found_order is None and self.steps < last_step and self.furthest < enough_explained:
            if monotonic() > deadline:
                return
            if not self._stack:
                self.found_order = False
                self.failed = True
                return
            node = self._stack[-1]
            if node.untried_answered or node.untried_unanswered:
                self._try_next_operation(node)
            else:
                self._stack.pop()
                if self._last_suspect < self.furthest and not self._is_locating:
                    self._last_suspect = self.furthest
                    if self._fail_if_stale(self.furthest):
                        self.found_order = False

    def look_for_stale_read(self, deadline: float) -> None:
        """Examine the operations that an unfinished search has not reached. A stale read decides the verdict."""
        for number in range(self.furthest, self._goal):
            if monotonic() > deadline or self._fail_if_stale(number):
                return

    def locate_failure(self, max_steps: int, deadline: float, until: float = inf) -> None:
        """After a failure, move `furthest` on to the impossible operation. The arguments are those of `run`.

        The search has left its dead ends early. Now it follows those that may lead further than it has got.
        If that takes too long, a stale read is blamed, because it is certainly impossible.
        """
        if self.furthest == self._goal:  # the search only goes on to list the results that were possible
            max_steps = min(max_steps, _STEPS_FOR_ALTERNATIVES * max(len(self.operations), 100))
        self.found_order, self._is_locating = None, True
        for doomed, base, placed_answered, placed_unanswered, state, order in reversed(self._dead_ends):
            if doomed >= self.furthest and monotonic() <= deadline:
                self._enter(base, placed_answered, placed_unanswered, state, order)
        self.run(max_steps, deadline, until)
        if self.found_order is None and self._goal < self._answered_count:
            self.furthest = self._goal

    def states_before_failure(self) -> list[Any]:
        """Return all states in which the operation `furthest` could be placed next, or none if some may be missing."""
        number = self.furthest
        earliest_base = bisect_left(self.returns, self.operations[number].called)
        states = set()
        for base, placed_answered, state in self._visited:
            if base >= earliest_base and not placed_answered & (1 << (number - base)):
                states.add(state)
        found = [self._states[state] for state in sorted(states)]
        unread = [operation for operation in self.unread if operation.called <= self.returns[number]]
        unread_keys = {operation.key for operation in unread}
        may_combine = len(unread_keys) > 1 or (
            unread and any(one.kind in APPENDS for one in self.unread + self.operations)
        )
        are_too_many = len(found) * (1 + len(unread)) > _MAX_STATES_FOR_ALTERNATIVES
        if may_combine or are_too_many or self._last_postponed >= earliest_base:
            return []
        return found + [self.model.step(state, operation)[1] for operation in unread for state in found]

    def _fail_if_stale(self, number: int) -> bool:
        """Return whether an operation is the first one known to fit in no order at all. If so, record the failure."""
        if number < self._goal and self._lookahead and self._lookahead.is_stale(number):
            self._goal, self.failed = number, True
        return number == self._goal

    def _called_before_each_return(self, operations: Sequence[Operation], wanted: list[bool], shift: int) -> list[int]:
        """For each answered operation, return a mask of the wanted `operations` that were called before it returned.

        Each mask is shifted by `shift` against the one before. With 1, bit 0 stands for that answered operation.
        """
        calls = [operation.called for operation in operations]
        not_yet_called = sorted(compress(range(len(calls)), wanted), key=calls.__getitem__, reverse=True)
        masks = []
        mask = 0
        for base, returned in enumerate(self.returns):
            while not_yet_called and calls[not_yet_called[-1]] <= returned:
                mask |= 1 << (not_yet_called.pop() - base * shift)
            masks.append(mask)
            mask >>= shift
        return masks

    def _state_after(self, number: int, state: int) -> int:
        """Return the state after an operation, or `_DOES_NOT_FIT` if it cannot have had its result in `state`."""
        next_state = self._next_states.get((number, state))
        if next_state is None:
            before, operation = self._states[state], self._stand_ins[number]
            fits, after = self.model.step(before, operation)
            has_read_all = fits and operation.kind in READS_OF_ALL_DATA and isinstance(operation.result, FrozenMap)
            if has_read_all and self.model.overwrites:
                # The result equals the state. Keeping only one saves memory, and makes the next comparison quicker.
                self._states[state] = operation.result
            next_state = _DOES_NOT_FIT if not fits else state if after is before else self._number_of(after)
            self._next_states[number, state] = next_state
        return next_state

    def _number_of(self, model_state: Any) -> int:
        """Return the number of a state of the model. A new state gets the next free number."""
        free_number = len(self._states)
        if isinstance(model_state, dict):  # hashing a large map is slow, and needless until another one has its size
            first = self._first_of_size.setdefault(len(model_state), free_number)
            if first == free_number:
                self._states.append(model_state)
                return first
            self._state_numbers.setdefault(self._states[first], first)
        number = self._state_numbers.setdefault(model_state, free_number)
        if self.model.exact_states and number != free_number and repr(model_state) != repr(self._states[number]):
            number = self._variants.setdefault((number, repr(model_state)), free_number)
        if number == free_number:
            self._states.append(model_state)
        return number

    def _try_next_operation(self, node: _Node) -> None:
        """Try to place one more operation. Answered ones come first, and of those, the one that returns first."""
        self.steps += 1
        placed_answered = node.placed_answered
        placed_unanswered = node.placed_unanswered
        if node.untried_answered:
            bit = node.untried_answered & -node.untried_answered
            node.untried_answered ^= bit
            placed_answered |= bit
            number = node.base + bit.bit_length() - 1
        else:
            bit = node.untried_unanswered & -node.untried_unanswered
            node.untried_unanswered ^= bit
            placed_unanswered |= bit
            number = self._answered_count + bit.bit_length() - 1

        state = self._state_after(number, node.state)
        explains_nothing = number >= self._answered_count and state == node.state  # unanswered, and without effect
        if state != _DOES_NOT_FIT and not explains_nothing:
            self._enter(node.base, placed_answered, placed_unanswered, state, (number, node.order))

    def _enter(self, base: int, placed_answered: int, placed_unanswered: int, state: int, order: _Order) -> None:
        """Put a node on the stack, unless it completes the order, is a dead end, or has been visited before."""
        base, placed_answered, order = self._place_fitting_reads(base, placed_answered, state, order)
        if base > self.furthest:
            self.furthest = base
            self._best_order = order
        if base == self._answered_count:
            self.found_order = True
            return
        doomed = self._doomed(base, placed_answered, placed_unanswered, state)
        if doomed is not None and self._is_locating and doomed < self.furthest:
            return
        if doomed is not None and not self._is_locating:
            self._fail_if_stale(doomed)
            if base == self._goal:
                self.found_order = False
            if base == self._goal or doomed < self._goal:
                self._dead_ends.append((doomed, base, placed_answered, placed_unanswered, state, order))
                return

        # An earlier visit that had placed a subset of these unanswered operations had every choice that this one has.
        earlier_visits = self._visited.setdefault((base, placed_answered, state), [])
        self.steps += len(earlier_visits) // _VISITS_PER_STEP
        for placed_earlier in earlier_visits:
            if placed_earlier & placed_unanswered == placed_earlier:
                return
        earlier_visits.append(placed_unanswered)

        untried_answered = self._next_writes[base] & ~placed_answered
        next_of_each_kind = (self._firsts | placed_unanswered << 1) & ~placed_unanswered
        untried_unanswered = self._next_unanswered[base] & next_of_each_kind
        choices = untried_answered.bit_count() + untried_unanswered.bit_count()
        if self._urgent_keys and choices > 1:
            urgent = self._urgent_keys.worth_trying(
                self._states[state], base, self._next_reads[base] & ~placed_answered
            )
            untried_answered &= urgent >> base
            untried_unanswered &= urgent >> self._answered_count
            if untried_answered.bit_count() + untried_unanswered.bit_count() < choices:
                self._last_postponed = max(self._last_postponed, base)
        node = _Node(base, placed_answered, placed_unanswered, state, untried_answered, untried_unanswered, order)
        self._stack.append(node)

    def _place_fitting_reads(
        self, base: int, placed_answered: int, state: int, order: _Order
    ) -> tuple[int, int, _Order]:
        """Place all reads that fit the state, and return the new `base`, `placed_answered` and `order`.

        Reads change nothing, so it is never better to place one later.
        """
        while base < self._answered_count:
            reads = self._next_reads[base] & ~placed_answered
            while reads:
                bit = reads & -reads
                reads ^= bit
                number = base + bit.bit_length() - 1
                self.steps += 1
                if self._state_after(number, state) != _DOES_NOT_FIT:
                    placed_answered |= bit
                    order = (number, order)
            if not placed_answered & 1:  # operation `base` is still not placed
                break
            # Move `base` to the next operation that is not placed. That can allow more reads.
            lowest_unset_bit = ~placed_answered & (placed_answered + 1)
            distance = lowest_unset_bit.bit_length() - 1
            base += distance
            placed_answered >>= distance
        return base, placed_answered, order

    def _doomed(self, base: int, placed_answered: int, placed_unanswered: int, state: int) -> int | None:
        """Return the number of one of the next operations that can never have its result from here, if we notice one.

        There are two ways to notice that: the model's `too_late`, and a value or sum that is gone before it is read.
        """
        too_late = self.model.too_late
        if too_late is not None:
            for number in range(base, min(base + LOOKAHEAD, self._answered_count)):
                is_placed = placed_answered & (1 << (number - base))
                if not is_placed and too_late(self._states[state], self.operations[number]):
                    return number
        if self._lookahead is None:
            return None
        return self._lookahead.doomed(self._states[state], base, placed_answered, placed_unanswered)
