"""Define what a system must offer to be searched, and the small numbers in which it describes itself.

A system consists of components, such as servers, and of messages in flight. It gives each different local state of a
component, and each different message, a small number. The search sees only these numbers; see `search.py`.
"""

from collections.abc import Callable, Hashable, Iterable
from typing import Any, NamedTuple, Protocol

type Vector = tuple[int, ...]  # the local states of all components, as the numbers that the system gave them
type Bag = tuple[int, ...]  # the numbers of the messages in flight, in ascending order, once for each copy
type Footprint = tuple[int, ...]  # the numbers of the components that some moves read and may change
type Renaming = tuple[int, ...]  # for each component, the number of the component that it becomes


class Interned[K: Hashable](dict[K, int]):
    """A table that gives each different value a small number, in the order in which the values first appear.

    `table[value]` is the number of a value, and `table.seen[number]` is the value again.
    """

    def __init__(self) -> None:
        super().__init__()
        self.seen: list[K] = []

    def __missing__(self, value: K) -> int:
        number = self[value] = len(self.seen)
        self.seen.append(value)
        return number


class Memoized[K: Hashable, V](dict[K, V]):
    """A table that fills itself: `table[key]` calls `function(key)` the first time, and remembers the result.

    This is faster than `functools.cache`, because a repeated look-up is not a call.
    """

    def __init__(self, function: Callable[[K], V]) -> None:
        super().__init__()
        self.function = function

    def __missing__(self, key: K) -> V:
        value = self[key] = self.function(key)
        return value


class SearchMove(NamedTuple):
    """One thing that can happen.

    Attributes:
        label: what people see in a run. For Raft, this is the action.
        locals: the local states of its footprint after the move.
        taken: the message that it takes out of the bag, or None.
        sent: the messages that it adds to the bag.
        broken: whether it breaks a property, regardless of the components outside its footprint.
        doubt: None, unless other components decide whether it breaks a property. The search then passes this value
            to `System.breaks`, together with the whole vector after the move.
    """

    label: Any
    locals: Vector
    taken: int | None = None
    sent: tuple[int, ...] = ()
    broken: bool = False
    doubt: Any = None


type MovesFrom = Callable[[Vector], Iterable[SearchMove]]
"""A function from the local states of a footprint to the moves that are possible in them."""

type Part = tuple[Footprint, MovesFrom]
"""A group of moves: the components that they depend on, and the function that lists them."""


class System(Protocol):
    """Something that can be searched. All methods are pure, and return things in a fixed order."""

    @property
    def renamings(self) -> tuple[Renaming, ...]:
        """The ways to exchange components that make no difference to the system.

        They form a group, with the identity first. A renamed move must be a move, too.
        """

    def first(self) -> tuple[Vector, Bag]:
        """Return the state in which the search begins."""

    def moves(self, message: int | None) -> list[Part]:
        """Return the moves that need this message to be in flight. For None, return those that need no message."""

    def after(self, bag: Bag, taken: int | None, sent: tuple[int, ...]) -> Bag | None:
        """Return the bag after a move, or None if it is beyond the bounds."""

    def sound(self, vector: Vector) -> bool:
        """Return whether these local states, taken together, break no property."""

    def breaks(self, doubt: Any, vector: Vector) -> bool:
        """Return whether a move with this `SearchMove.doubt` breaks a property if it leads to `vector`."""

    def shape(self, local: int) -> Hashable:
        """Return features of a local state that no renaming changes. More features mean fewer renamings to try."""

    def image(self, local: int, renaming: Renaming) -> int:
        """Return a local state after a renaming."""

    def image_of_message(self, message: int, renaming: Renaming) -> int:
        """Return a message after a renaming."""
