"""Search a system breadth-first. Its steps are pure and local, so each different step is computed only once.

A state consists of a *vector* of local states and a *bag* of messages in flight. There are few different local states,
messages and bags, even if together they form very many states. So each gets a small number when it first appears, and a
state is one integer that contains these numbers side by side.

A step reads and changes only a few components, its *footprint*. Its effect on them is remembered as a difference
between integers, and its effect on bags as a table. A transition then takes one addition and one look-up.

States that differ only by a renaming count as one. One image of the vector represents them all; if several renamings
lead to it, the one with the smallest bag decides.
"""

import gc
import sys
from collections.abc import Callable, Hashable, Iterable, Iterator
from functools import partial
from operator import lshift
from typing import Any, NamedTuple, Self, TypeAlias

from raft_lab.search.raft_system import RaftSystem
from raft_lab.search.system import Bag, Footprint, Interned, Memoized, Move, Vector

BITS = 32  # How many bits of a state hold the number of its bag. They are the lowest ones.
LOCAL_BITS = 20  # how many bits hold the number of each component, the first component lowest
BEYOND = (1 << BITS) - 1  # the bag of states beyond the bounds, which are checked, but neither counted nor expanded
LOCAL = (1 << LOCAL_BITS) - 1
TOO_MANY = f"there are more than {LOCAL:,} different local states: search within narrower bounds"
NOWHERE = -1  # replaces the parent of the first state

Effect: TypeAlias = tuple[int | None, tuple[int, ...]]  # what a move takes out of the bag, and what it adds
Tables: TypeAlias = Memoized[Effect, Memoized[int, int]]  # for each effect, what it makes of each bag
Until: TypeAlias = Callable[[int], bool]  # whether the search stops at a state


class Ways(NamedTuple):
    """The remembered moves of one footprint."""

    made: int  # the number of moves
    # The moves that change the state: what each adds to the vector, in its place, and its effect on the bag. Without
    # symmetry, the effect is already a table.
    ways: tuple[tuple[int, Any], ...]
    doubts: int  # the list of moves that can only be checked with the vector that they lead to; 0 if there are none


Known: TypeAlias = tuple[int, Memoized[int, Ways]]  # a mask for a footprint's bits, and the moves for their values


class _Symmetry:
    """Choose the image that represents all images of a state: the smallest whose components are sorted by shape."""

    def __init__(self, system: RaftSystem) -> None:
        self.renamings = renamings = system.renamings
        self._sources = [tuple(renaming.index(i) for i in range(len(renaming))) for renaming in renamings]
        numbers: Interned[Hashable] = Interned()
        self._shapes: Memoized[int, int] = Memoized(lambda local: numbers[system.shape(local)])
        self._sorting: Memoized[Vector, tuple[int, ...]] = Memoized(  # the numbers of the renamings that sort shapes
            lambda shapes: self._leading_to_least(tuple(range(len(renamings))), lambda _, source: shapes[source])
        )
        self._images: Memoized[tuple[int, int], int] = Memoized(lambda key: system.image(key[0], renamings[key[1]]))
        self._messages: Memoized[tuple[int, int], int] = Memoized(
            lambda key: system.image_of_message(key[0], renamings[key[1]])
        )

    def least(self, vector: Vector) -> tuple[Vector, tuple[int, ...]]:
        """Return the image that represents `vector`, and the numbers of the renamings that lead to it."""
        known, shapes = self._images, self._shapes
        renamings = self._sorting[tuple([shapes[local] for local in vector])]
        if renamings == (0,):
            return vector, renamings
        if len(renamings) > 1:
            renamings = self._leading_to_least(renamings, lambda r, source: known[vector[source], r])
        first = renamings[0]
        return tuple([known[vector[source], first] for source in self._sources[first]]), renamings

    def _leading_to_least(self, renamings: tuple[int, ...], image: Callable[[int, int], int]) -> tuple[int, ...]:
        """Return those renamings that lead to the smallest image of a vector."""
        for place in range(len(self.renamings[0])):
            images = [image(r, self._sources[r][place]) for r in renamings]
            least = min(images)
            renamings = tuple([r for r, one in zip(renamings, images, strict=True) if one == least])
        return renamings

    def least_bag(self, bag: Bag, renamings: tuple[int, ...]) -> Bag:
        """Return the smallest image of `bag` under `renamings`."""
        if renamings == (0,) or not bag:
            return bag
        images = self._messages
        if len(renamings) == 1:
            return tuple(sorted([images[message, renamings[0]] for message in bag]))
        return min(tuple(sorted([images[message, r] for message in bag])) for r in renamings)


class _Stop(Exception):
    """The search has its answer: `state` is what it looked for or breaks something, or a move from it does."""

    def __init__(self, why: str, state: int = NOWHERE, moved: bool = False) -> None:
        super().__init__(why)
        self.why, self.state, self.moved = why, state, moved


class Search:
    """A breadth-first search, level by level. Call `run` only once."""

    def __init__(self, system: RaftSystem) -> None:
        self.system = system
        self.bags: Interned[Bag] = Interned()
        self.parents: dict[int, int] = {}  # for each state seen so far, the state from which it was first reached
        self.states = 0  # the number of different states within the bounds
        self.transitions = 0  # the number of moves made, including repeated ones and those that led beyond the bounds
        self.depth = 0  # the number of moves to the farthest state
        # Why it ended: "" (nothing is left to explore), "broken", "found", "depth", "states" or "interrupted".
        self.stopped = ""
        self.labels: tuple[Any, ...] = ()  # those of a shortest run to what was broken or found
        self.at = NOWHERE  # the state whose moves are being computed
        self._most = sys.maxsize
        self._until: Until | None = None
        self._following: list[int] = []
        self._sound: set[int] = set()
        self._doubts: list[list[tuple[int, Any]]] = [[]]  # the lists of moves to which `Ways.doubts` refers
        self._asked: set[int] = set()  # vectors that are fine with a list of doubts, whose number replaces the bag
        self._tables: Memoized[tuple[int, ...], Tables] = Memoized(
            lambda renamings: Memoized(lambda effect: Memoized(partial(self._bag, renamings, effect)))
        )
        self._with: Memoized[int | None, list[Known]] = Memoized(
            lambda message: [self._known(*part) for part in system.moves(message)]
        )
        self._events: Memoized[int, tuple[Known, ...]] = Memoized(
            lambda bag: tuple(
                [known for message in dict.fromkeys((None, *self.bags.seen[bag])) for known in self._with[message]]
            )
        )
        self._symmetry = _Symmetry(system)
        self._places = range(BITS, BITS + LOCAL_BITS * len(system.renamings[0]), LOCAL_BITS)
        self._least: Memoized[int, tuple[int, Tables]] = Memoized(self._least_of)

    def run(self, depth: int | None = None, states: int | None = None, until: Until | None = None) -> Self:
        """Explore every state within `depth` moves, the nearest first: at most `states`, and until `until` is true."""
        self._until, self._most = until, sys.maxsize if states is None else max(states, 1)
        collecting = gc.isenabled()
        gc.disable()  # there are many objects, and all of them stay in use
        try:
            start = self.state(*self.system.first())
            self._sound.add(start >> BITS)  # the caller has already checked the first world
            self._arrive(start, NOWHERE)
            while level := self._following:
                if self.depth == depth:
                    self.stopped = "depth"
                    break
                self._following = []
                self._expand(level)
        except _Stop as stop:
            self.stopped, self.labels = stop.why, self.path(stop.state, stop.moved)
            self.depth = max(self.depth, len(self.labels))
        except KeyboardInterrupt:
            self.stopped = "interrupted"
        finally:
            if collecting:
                gc.enable()
        return self

    def _expand(self, level: list[int]) -> None:
        """Make every move from each state of a level. The search spends nearly all its time in this loop."""
        parents, events, asked = self.parents, self._events, self._asked
        least = self._least if len(self.system.renamings) > 1 else None
        made = 0
        try:
            for state in level:
                self.at = state
                bag = state & BEYOND
                here = state ^ bag
                for mask, known in events[bag]:
                    count, ways, doubts = known[here & mask]
                    made += count
                    for change, effect in ways:
                        if least is None:
                            child = here + change | effect[bag]
                        else:
                            place, tables = least[here + change]
                            child = place | tables[effect][bag]
                        if child not in parents:
                            self._arrive(child, state)
                    if doubts and here | doubts not in asked:
                        self._ask(here, doubts)
        finally:
            self.transitions += made
            self.depth += bool(self._following)

    def _arrive(self, state: int, parent: int) -> None:
        beyond = state & BEYOND == BEYOND
        if not beyond and self.states == self._most:
            raise _Stop("states")
        self.parents[state] = parent
        vector = state >> BITS
        if vector not in self._sound:
            if not self.system.sound(self._unpacked(state)):
                raise _Stop("broken", state)
            self._sound.add(vector)
        if not beyond:
            self.states += 1
            self._following.append(state)
            if self._until is not None and self._until(state):
                raise _Stop("found", state)

    def _ask(self, here: int, number: int) -> None:
        """Check the doubtful moves from here, together with the vectors they lead to."""
        for change, doubt in self._doubts[number]:
            if self.system.breaks(doubt, self._unpacked(here + change)):
                raise _Stop("broken", self.at, moved=True)
        self._asked.add(here | number)

    # Remembered moves

    def _known(self, footprint: Footprint, moves: Callable[[Vector], Iterable[Move]]) -> Known:
        shifts = [BITS + LOCAL_BITS * component for component in footprint]

        def ways(bits: int) -> Ways:
            return self._ways(bits, shifts, moves(tuple([bits >> shift & LOCAL for shift in shifts])))

        return sum(LOCAL << shift for shift in shifts), Memoized(ways)

    def _ways(self, bits: int, shifts: list[int], moves: Iterable[Move]) -> Ways:
        ways: dict[tuple[int, Effect], None] = {}
        doubts = []
        count = 0
        for _, after, taken, sent, broken, doubt in moves:
            if broken:
                raise _Stop("broken", self.at, moved=True)
            count += 1
            if max(after, default=0) > LOCAL:
                raise OverflowError(TOO_MANY)
            change = -bits
            for shift, local in zip(shifts, after, strict=True):
                change += local << shift
            if change or sent or taken is not None:
                ways[change, (taken, sent)] = None
            if doubt is not None:
                doubts.append((change, doubt))
        number = len(self._doubts) if doubts else 0
        if doubts:
            self._doubts.append(doubts)
        if len(self.system.renamings) == 1:
            tables = self._tables[0,]
            return Ways(count, tuple([(change, tables[effect]) for change, effect in ways]), number)
        return Ways(count, tuple(ways), number)

    def _bag(self, renamings: tuple[int, ...], effect: Effect, bag: int) -> int:
        after = self.system.after(self.bags.seen[bag], *effect)
        return BEYOND if after is None else self.bags[self._symmetry.least_bag(after, renamings)]

    def _least_of(self, state: int) -> tuple[int, Tables]:
        """Return the smallest image of a vector, in its place, and the tables for bags that go with it."""
        least, renamings = self._symmetry.least(self._unpacked(state))
        return self._packed(least), self._tables[renamings]

    # States, and the paths to them

    def _packed(self, vector: Vector) -> int:
        if max(vector) > LOCAL:
            raise OverflowError(TOO_MANY)
        return sum(map(lshift, vector, self._places))

    def _unpacked(self, state: int) -> Vector:
        return tuple([state >> place & LOCAL for place in self._places])

    def state(self, vector: Vector, bag: Bag | None) -> int:
        """Return the state for `vector` and `bag` and all their images. A bag beyond the bounds is None."""
        least, renamings = self._symmetry.least(vector)
        return self._packed(least) | (BEYOND if bag is None else self.bags[self._symmetry.least_bag(bag, renamings)])

    def parts(self, state: int) -> tuple[Vector, Bag]:
        """Return the vector and the bag of a state within the bounds."""
        return self._unpacked(state), self.bags.seen[state & BEYOND]

    def path(self, state: int, moved: bool = False) -> tuple[Any, ...]:
        """Return the labels of a shortest run to an image of `state`. `moved` adds the move that breaks something."""
        states = []
        while state != NOWHERE:
            states.append(state)
            state = self.parents[state]
        vector, bag = self.system.first()
        labels = []
        for goal in states[-2::-1]:
            move, after, left = next(way for way in self.moves(vector, bag) if self.state(*way[1:]) == goal)
            labels.append(move.label)
            vector, bag = after, left or ()
        if moved:
            labels.append(next(move.label for move, then, _ in self.moves(vector, bag) if self._is_broken(move, then)))
        return tuple(labels)

    def moves(self, vector: Vector, bag: Bag) -> Iterator[tuple[Move, Vector, Bag | None]]:
        """Yield all moves from here, each with the vector and the bag after it. Beyond the bounds, the bag is None."""
        for footprint, moves in [part for m in dict.fromkeys((None, *bag)) for part in self.system.moves(m)]:
            for move in moves(tuple([vector[component] for component in footprint])):
                changed = dict(zip(footprint, move.locals, strict=True))
                after = tuple([changed.get(component, local) for component, local in enumerate(vector)])
                yield move, after, self.system.after(bag, move.taken, move.sent)

    def _is_broken(self, move: Move, after: Vector) -> bool:
        return move.broken or (move.doubt is not None and self.system.breaks(move.doubt, after))

    def memory(self) -> int:
        """Return the bytes that states and remembered moves occupy, measured with `sys.getsizeof`."""
        size, number = sys.getsizeof, sys.getsizeof(self._packed((LOCAL,) * len(self.system.renamings[0])))
        total = size(self.parents) + number * len(self.parents) + size(self._sound) + number * len(self._sound)
        total += size(self.bags) + size(self.bags.seen) + sum(map(size, self.bags.seen))
        total += size(self._events) + sum(map(size, self._events.values()))
        total += size(self._least) + (2 * number + size((0, 0))) * len(self._least)
        for _, known in [known for parts in self._with.values() for known in parts]:
            total += size(known) + sum(size(w) + size(w.ways) + size((0, 0)) * len(w.ways) for w in known.values())
        return total + sum(size(table) for tables in self._tables.values() for table in tables.values())
