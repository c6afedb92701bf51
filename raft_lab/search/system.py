"""The small numbers of which a search makes its states, and the moves between them; see `search.py`."""

from collections.abc import Callable, Hashable, Iterable
from typing import Any, NamedTuple, TypeAlias, TypeVar

K = TypeVar("K", bound=Hashable)
V = TypeVar("V")

Vector: TypeAlias = tuple[int, ...]  # the local states of all components, as the numbers that the system gave them
Bag: TypeAlias = tuple[int, ...]  # the numbers of the messages in flight, in ascending order, once for each copy
Footprint: TypeAlias = tuple[int, ...]  # the numbers of the components that some moves read and may change
Renaming: TypeAlias = tuple[int, ...]  # for each component, the number of the component that it becomes


class Interned(dict[K, int]):
    """Give each different value a small number, in the order in which the values first appear."""

    def __init__(self) -> None:
        super().__init__()
        self.seen: list[K] = []

    def __missing__(self, value: K) -> int:
        number = self[value] = len(self.seen)
        self.seen.append(value)
        return number


class Memoized(dict[K, V]):
    """A function that is called only once for each argument."""

    def __init__(self, function: Callable[[K], V]) -> None:
        super().__init__()
        self.function = function

    def __missing__(self, key: K) -> V:
        value = self[key] = self.function(key)
        return value


class Move(NamedTuple):
    """One thing that can happen."""

    label: Any  # the name that people see in a run
    locals: Vector  # the components of its footprint after the move
    taken: int | None = None  # the message that it takes out of the bag, or None
    sent: tuple[int, ...] = ()  # the messages that it adds to the bag
    broken: bool = False  # whether it breaks a property, whatever the other components are
    # If other components decide whether it breaks a property, what to pass to `RaftSystem.breaks`; otherwise None.
    doubt: Any = None


Part: TypeAlias = tuple[Footprint, Callable[[Vector], Iterable[Move]]]
"""The components that some moves depend on, and a function from their local states to these moves."""
