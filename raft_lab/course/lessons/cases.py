"""Draw the cases of a check from a seed, and shrink a case in which an answer is wrong."""

from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from raft_lab.sim.schedule import draw

T = TypeVar("T")


class Dice:
    """Random choices that depend only on a key, such as a task and a seed. They are the same on every Python."""

    def __init__(self, *key: object) -> None:
        self._key = draw(*key)
        self._throws = 0

    def between(self, low: int, high: int) -> int:
        """Return a number from `low` to `high` inclusive."""
        self._throws += 1
        return low + draw(self._key, self._throws) % (high - low + 1)

    def up_to_digits(self, digits: int) -> int:
        """Return a positive number of at most this many digits. Short numbers are as likely as long ones."""
        return self.between(1, 10 ** self.between(1, digits) - 1)

    def one_of(self, items: Sequence[T]) -> T:
        """Return one of the items."""
        return items[self.between(0, len(items) - 1)]

    def shuffled(self, items: Iterable[T]) -> list[T]:
        """Return the items in a random order."""
        return sorted(items, key=lambda _: self.between(0, 2**32))


def shrunk(items: tuple[T, ...], fails: Callable[[tuple[T, ...]], object]) -> tuple[T, ...]:
    """Leave out items for as long as `fails` is true for the rest: first long stretches, and at last single items."""
    stretch = len(items)
    while stretch:
        length_before = len(items)
        for start in reversed(range(0, len(items), stretch)):
            rest = items[:start] + items[start + stretch :]
            if fails(rest):
                items = rest
        if len(items) == length_before:
            stretch //= 2
    return items
