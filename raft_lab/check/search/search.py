"""Search a system breadth-first. Its moves are pure and local, so each different move is computed only once.

A state consists of a *vector* of local states and a *bag* of messages in flight. There are few different local states
and bags, even if together they form very many states. So each gets a small number when it first appears, and a state
is one integer that contains these numbers side by side:

         20 bits       20 bits       20 bits        32 bits
    +-------------+-------------+-------------+------------------+
    | component 2 | component 1 | component 0 |       bag        |
    +-------------+-------------+-------------+------------------+
    bit 91     72  71         52  51        32  31               0

A *packed vector* is such an integer in which the bits of the bag are 0.

A move reads and changes only a few components, its *footprint*. What it does to them is remembered as a difference
between two integers, and what it does to bags is remembered as a table. For example, take a state in which
component 1 has the local state 5, and the bag is number 7, which contains message 3. Component 1 receives the message,
goes to the local state 9, and sends message 4:

1. `state & BAG_BITS` is 7. `_groups_of_bag[7]` lists the groups of moves that are possible with this bag. One of them
   is "message 3 arrives". Its mask selects the bits of its footprint, component 1.
2. `vector & mask` is `5 << 52`. The group's table has the moves for these bits. If it does not have them yet, it asks
   the system. No other state in which component 1 is 5 will have to ask again.
3. The move is remembered as the difference `(9 - 5) << 52`, and the effect "take 3, send 4". The table of this effect
   says that bag 7 becomes bag 8.
4. The next state is `(vector + difference) | 8`. That took one addition and a few look-ups.

With symmetry, step 4 also replaces the next state with the one that represents all its renamings; see `symmetry.py`.
"""

import gc
import sys
from collections.abc import Callable, Iterable, Iterator
from enum import StrEnum
from functools import partial
from operator import lshift
from typing import Any, NamedTuple, Self

from raft_lab.base.cell_progress import note_work
from raft_lab.check.search.symmetry import IDENTITY, Candidates, Symmetry
from raft_lab.check.search.system import Bag, Footprint, Interned, Memoized, MovesFrom, SearchMove, System, Vector

BAG_WIDTH = 32
LOCAL_WIDTH = 20
BAG_BITS = (1 << BAG_WIDTH) - 1
LOCAL_BITS = (1 << LOCAL_WIDTH) - 1
BEYOND = BAG_BITS  # the bag of states beyond the bounds, which are checked, but neither counted nor expanded
NOWHERE = -1  # stands for no state, such as the parent of the first one
NO_DOUBTS = 0  # the number of the empty list of doubts
TOO_MANY = f"there are more than {LOCAL_BITS:,} different local states: search within narrower bounds"

type Effect = tuple[int | None, tuple[int, ...]]  # the message that a move takes, and those that it sends
type BagTable = Memoized[int, int]  # for one effect: the number of a bag -> the number of the bag after it
type BagTables = Memoized[Effect, BagTable]
type Until = Callable[[int], bool]  # whether the search stops at a state


class Stop(StrEnum):
    """Why a search ended."""

    EXHAUSTED = ""  # nothing is left to explore
    BROKEN = "broken"
    FOUND = "found"
    DEPTH = "depth"  # this and the next are also the names of their bounds
    STATES = "states"
    INTERRUPTED = "interrupted"


class _PackedMoves(NamedTuple):
    """The moves of one group from one combination of local states, in the form that `Search._expand` needs.

    Attributes:
        total: how many moves there are, including those that change nothing.
        changes: for each different move that changes the state, what it adds to the packed vector, and what it does to
            the bag. With symmetry, the latter is an `Effect`. Without, it is already the `BagTable` of that effect.
        doubts: the number of the list in `Search._doubt_lists` with the moves that need `System.breaks`.
    """

    total: int
    changes: tuple[tuple[int, Any], ...]
    doubts: int


type _Group = tuple[int, Memoized[int, _PackedMoves]]
"""Moves with the same footprint: a mask for the footprint's bits, and the moves for each value of these bits."""


class _Finished(Exception):
    """The search has its answer. It concerns `state`, or with `by_move`, one of the moves from that state."""

    def __init__(self, why: Stop, state: int = NOWHERE, by_move: bool = False) -> None:
        super().__init__(why)
        self.why = why
        self.state = state
        self.by_move = by_move


class Search:
    """A breadth-first search, level by level. Call `run` only once.

    Attributes:
        system: what is searched.
        bags: the numbers of all bags so far.
        parents: for each state so far, the state from which it was first reached.
        states: the number of different states within the bounds.
        transitions: the number of moves made, including those that led to known states or beyond the bounds.
        depth: the number of moves to the farthest state.
        stopped: why the search ended.
        labels: the labels of a shortest run to what was broken or found.
        at: the state whose moves are being computed. If the system raises an error, it happened there.
    """

    def __init__(self, system: System) -> None:
        self.system = system
        self.bags: Interned[Bag] = Interned()
        self.parents: dict[int, int] = {}
        self.states = 0
        self.transitions = 0
        self.depth = 0
        self.stopped = Stop.EXHAUSTED
        self.labels: tuple[Any, ...] = ()
        self.at = NOWHERE

        self._max_states = sys.maxsize
        self._until: Until | None = None
        self._next_level: list[int] = []
        self._expanded_sizes: list[int] = []
        self._symmetry = Symmetry(system)
        self._uses_symmetry = len(system.renamings) > 1
        self._shifts = [_shift_of(component) for component in range(len(system.renamings[0]))]

        # Tables that fill themselves. The methods that they name explain their keys and values.
        self._groups_of_bag = Memoized(self._find_groups_of_bag)
        self._groups_of_message = Memoized(self._find_groups_of_message)
        self._bag_tables = Memoized(self._new_bag_tables)
        self._representatives = Memoized(self._find_representative)

        # Checks that need not be repeated
        self._sound_vectors: set[int] = set()  # as `state >> BAG_WIDTH`
        self._doubt_lists: list[list[tuple[int, Any]]] = [[]]  # in each list: the difference and the doubt of moves
        self._cleared_doubts: set[int] = set()  # packed vectors, with the number of a list in the bits of the bag

    def run(self, depth: int | None = None, states: int | None = None, until: Until | None = None) -> Self:
        """Explore the states, the nearest first, and return this search with its results.

        Args:
            depth: the most moves in a run, or None for no limit.
            states: the most states to visit, or None for no limit.
            until: stop at the first state for which this is true.
        """
        self._until = until
        if states is not None:
            self._max_states = max(states, 1)  # the first state is always visited
        was_collecting = gc.isenabled()
        gc.disable()  # there are many objects, and all of them stay in use
        try:
            self._explore(depth)
        except _Finished as finished:
            self.stopped = finished.why
            self.labels = self.path(finished.state, finished.by_move)
            self.depth = max(self.depth, len(self.labels))
        except KeyboardInterrupt:
            self.stopped = Stop.INTERRUPTED
        finally:
            if was_collecting:
                gc.enable()
        return self

    def levels(self) -> tuple[int, ...]:
        """Return how many states were first reached after 0, 1, 2 and more moves, up to `depth`."""
        return (*self._expanded_sizes, len(self._next_level))[: self.depth + 1]

    def _explore(self, max_depth: int | None) -> None:
        start = self.state(*self.system.first())
        self._sound_vectors.add(start >> BAG_WIDTH)  # the caller has already checked the first state
        self._arrive(start, NOWHERE)
        while self._next_level:
            if self.depth == max_depth:
                self.stopped = Stop.DEPTH
                return
            level = self._next_level
            self._next_level = []
            self._expanded_sizes.append(len(level))
            self._expand(level)

    def _expand(self, level: list[int]) -> None:
        """Make every move from each state of a level. The docstring of this module follows one move through it.

        The search spends nearly all its time in this loop. So the loop uses local names, and calls no function unless
        it meets something new.
        """
        parents = self.parents
        groups_of_bag = self._groups_of_bag
        representatives = self._representatives
        cleared_doubts = self._cleared_doubts
        uses_symmetry = self._uses_symmetry
        transitions = 0
        try:
            for state in level:
                self.at = state
                bag = state & BAG_BITS
                vector = state ^ bag
                for mask, moves_by_bits in groups_of_bag[bag]:
                    total, changes, doubts = moves_by_bits[vector & mask]
                    transitions += total
                    for difference, effect in changes:
                        if uses_symmetry:
                            representative, bag_tables = representatives[vector + difference]
                            child = representative | bag_tables[effect][bag]
                        else:
                            child = (vector + difference) | effect[bag]  # the effect is already its `BagTable`
                        if child not in parents:
                            self._arrive(child, state)
                    if doubts and (vector | doubts) not in cleared_doubts:
                        self._check_doubts(vector, doubts)
        finally:  # the figures must also be right if the search ends in the middle of a level
            self.transitions += transitions
            if self._next_level:
                self.depth += 1

    def _arrive(self, state: int, parent: int) -> None:
        """Record and check a new state. If it is within the bounds, add it to the next level."""
        is_within_bounds = (state & BAG_BITS) != BEYOND
        if is_within_bounds and self.states == self._max_states:
            raise _Finished(Stop.STATES)
        self.parents[state] = parent
        without_bag = state >> BAG_WIDTH
        if without_bag not in self._sound_vectors:
            if not self.system.sound(self._unpack(state)):
                raise _Finished(Stop.BROKEN, state)
            self._sound_vectors.add(without_bag)
        if is_within_bounds:
            note_work("states")
            self.states += 1
            self._next_level.append(state)
            if self._until is not None and self._until(state):
                raise _Finished(Stop.FOUND, state)

    def _check_doubts(self, vector: int, doubts: int) -> None:
        """Check each move in a list of doubts, together with the vector to which it leads from this packed one."""
        for difference, doubt in self._doubt_lists[doubts]:
            if self.system.breaks(doubt, self._unpack(vector + difference)):
                raise _Finished(Stop.BROKEN, self.at, by_move=True)
        self._cleared_doubts.add(vector | doubts)

    # The functions that fill the tables

    def _find_groups_of_bag(self, bag: int) -> tuple[_Group, ...]:
        """Return all groups of moves that are possible while the bag with this number is in flight."""
        groups: list[_Group] = []
        for message in _messages_and_none(self.bags.seen[bag]):
            groups += self._groups_of_message[message]
        return tuple(groups)

    def _find_groups_of_message(self, message: int | None) -> list[_Group]:
        """Return the groups of moves that need this message. For None, return those that need no message."""
        return [self._new_group(footprint, moves_from) for footprint, moves_from in self.system.moves(message)]

    def _new_group(self, footprint: Footprint, moves_from: MovesFrom) -> _Group:
        shifts = [_shift_of(component) for component in footprint]
        mask = sum(LOCAL_BITS << shift for shift in shifts)

        def moves_for(bits: int) -> _PackedMoves:
            local_states = tuple([(bits >> shift) & LOCAL_BITS for shift in shifts])
            return self._pack_moves(moves_from(local_states), bits, shifts)

        return mask, Memoized(moves_for)

    def _pack_moves(self, moves: Iterable[SearchMove], bits_before: int, shifts: list[int]) -> _PackedMoves:
        """Turn moves into differences and effects. Their footprint lies at `shifts`, and had `bits_before`."""
        changes: dict[tuple[int, Effect], None] = {}  # a set that keeps its order
        doubts = []
        total = 0
        for _, local_states, taken, sent, broken, doubt in moves:
            if broken:
                raise _Finished(Stop.BROKEN, self.at, by_move=True)
            total += 1
            difference = _pack(local_states, shifts) - bits_before
            if difference or sent or taken is not None:  # otherwise, the move leads back to the same state
                changes[difference, (taken, sent)] = None
            if doubt is not None:
                doubts.append((difference, doubt))
        doubt_list = self._store_doubts(doubts) if doubts else NO_DOUBTS
        if self._uses_symmetry:
            return _PackedMoves(total, tuple(changes), doubt_list)
        # No bag is ever renamed, so each effect has only one table. Looking it up now saves time in `_expand`.
        tables = self._bag_tables[IDENTITY]
        return _PackedMoves(total, tuple([(difference, tables[effect]) for difference, effect in changes]), doubt_list)

    def _store_doubts(self, doubts: list[tuple[int, Any]]) -> int:
        """Keep a list of doubts, and return its number."""
        self._doubt_lists.append(doubts)
        return len(self._doubt_lists) - 1

    def _new_bag_tables(self, renamings: Candidates) -> BagTables:
        """Return a table for each effect. Its bags are the smallest images under these renamings."""

        def table_for(effect: Effect) -> BagTable:
            return Memoized(partial(self._bag_after, renamings, effect))

        return Memoized(table_for)

    def _bag_after(self, renamings: Candidates, effect: Effect, bag: int) -> int:
        """Return the number of the bag after an effect and a renaming, or `BEYOND`."""
        after = self.system.after(self.bags.seen[bag], *effect)
        if after is None:
            return BEYOND
        if renamings == IDENTITY:  # the usual case, in which a call would cost a noticeable share of the search
            return self.bags[after]
        return self.bags[self._symmetry.least_bag(after, renamings)]

    def _find_representative(self, vector: int) -> tuple[int, BagTables]:
        """Return the packed vector that represents this one, and the tables that rename bags in the same way."""
        least, renamings = self._symmetry.least(self._unpack(vector))
        return _pack(least, self._shifts), self._bag_tables[renamings]

    # States, and the paths to them

    def _unpack(self, state: int) -> Vector:
        return tuple([(state >> shift) & LOCAL_BITS for shift in self._shifts])

    def state(self, vector: Vector, bag: Bag | None) -> int:
        """Return the state that represents `vector` and `bag`. A bag beyond the bounds is None."""
        least, renamings = self._symmetry.least(vector)
        bag_number = BEYOND if bag is None else self.bags[self._symmetry.least_bag(bag, renamings)]
        return _pack(least, self._shifts) | bag_number

    def parts(self, state: int) -> tuple[Vector, Bag]:
        """Return the vector and the bag of a state within the bounds."""
        return self._unpack(state), self.bags.seen[state & BAG_BITS]

    def moves(self, vector: Vector, bag: Bag) -> Iterator[tuple[SearchMove, Vector, Bag | None]]:
        """Yield all moves from here, each with the vector and the bag after it. Beyond the bounds, the bag is None."""
        for message in _messages_and_none(bag):
            for footprint, moves_from in self.system.moves(message):
                for move in moves_from(tuple([vector[component] for component in footprint])):
                    changed = dict(zip(footprint, move.locals, strict=True))
                    after = tuple([changed.get(component, local) for component, local in enumerate(vector)])
                    yield move, after, self.system.after(bag, move.taken, move.sent)

    def path(self, state: int, by_move: bool = False) -> tuple[Any, ...]:
        """Return the labels of a shortest run to `state`, or to a renaming of it.

        The search remembers states but not moves, and with symmetry it renames them on the way. So this method starts
        again from the first state, and looks for a move to each of the remembered states in turn.

        With `by_move`, the run ends with one more move: the one that breaks a property.
        """
        vector, bag = self.system.first()
        labels = []
        for goal in self._states_up_to(state)[1:]:
            move, vector, bag = self._move_to(goal, vector, bag)
            labels.append(move.label)
        if by_move:
            breaking = (move for move, after, _ in self.moves(vector, bag) if self._is_broken(move, after))
            labels.append(next(breaking).label)
        return tuple(labels)

    def _states_up_to(self, state: int) -> list[int]:
        states = []
        while state != NOWHERE:
            states.append(state)
            state = self.parents[state]
        return states[::-1]

    def _move_to(self, goal: int, vector: Vector, bag: Bag) -> tuple[SearchMove, Vector, Bag]:
        """Return a move that leads to the state `goal` or a renaming of it, with the vector and the bag after it."""
        for move, next_vector, next_bag in self.moves(vector, bag):
            if self.state(next_vector, next_bag) == goal:
                return move, next_vector, next_bag or ()  # a path ends beyond the bounds, so that bag is not needed
        raise AssertionError("the system's moves are not pure, or its renamings are no symmetries")

    def _is_broken(self, move: SearchMove, after: Vector) -> bool:
        return move.broken or (move.doubt is not None and self.system.breaks(move.doubt, after))

    def memory(self) -> int:
        """Return the bytes that states and remembered moves occupy, measured with `sys.getsizeof`."""
        size = sys.getsizeof
        state_bytes = size(LOCAL_BITS << self._shifts[-1])
        pair_bytes = size((0, 0))
        total = size(self.parents) + state_bytes * len(self.parents)
        total += size(self._sound_vectors) + state_bytes * len(self._sound_vectors)
        total += size(self.bags) + size(self.bags.seen) + sum(map(size, self.bags.seen))
        total += size(self._groups_of_bag) + sum(map(size, self._groups_of_bag.values()))
        total += size(self._representatives) + (2 * state_bytes + pair_bytes) * len(self._representatives)
        for groups in self._groups_of_message.values():
            for _, moves_by_bits in groups:
                total += size(moves_by_bits)
                for moves in moves_by_bits.values():
                    total += size(moves) + size(moves.changes) + pair_bytes * len(moves.changes)
        for tables in self._bag_tables.values():
            total += sum(map(size, tables.values()))
        return total


def _shift_of(component: int) -> int:
    """Return the position of a component's lowest bit in a state."""
    return BAG_WIDTH + LOCAL_WIDTH * component


def _pack(local_states: Vector, shifts: list[int]) -> int:
    """Return an integer that has each local state at its position, and 0 in all other bits."""
    if local_states and max(local_states) > LOCAL_BITS:
        raise OverflowError(TOO_MANY)
    return sum(map(lshift, local_states, shifts))


def _messages_and_none(bag: Bag) -> Iterable[int | None]:
    """Return what to pass to `System.moves`: None for the moves that need no message, then each different message."""
    return dict.fromkeys((None, *bag))
