"""Make a series of random choices that a key decides, for the cases of checks."""

import random
from collections.abc import Iterable, Sequence

from raft_lab.sim.schedule import draw


class Choices:
    """Random choices that depend only on a key, such as a task and a seed. They are the same on every Python."""

    def __init__(self, *key: object) -> None:
        self._random = random.Random(draw(*key)).random  # noqa: S311  Python promises to keep only this method as it is

    def between(self, low: int, high: int) -> int:
        """Return a number from `low` to `high` inclusive."""
        return low + int(self._random() * (high - low + 1))

    def up_to_digits(self, digits: int) -> int:
        """Return a positive number of at most this many digits. Short numbers are as likely as long ones."""
        return self.between(1, 10 ** self.between(1, digits) - 1)

    def happens(self, probability: float) -> bool:
        """Return True with this probability."""
        return self._random() < probability

    def one_of[T](self, items: Sequence[T]) -> T:
        """Return one of the items."""
        return items[self.between(0, len(items) - 1)]

    def shuffled[T](self, items: Iterable[T]) -> list[T]:
        """Return the items in a random order."""
        return sorted(items, key=lambda _: self._random())
