"""Random choices that, unlike those of `random`, are the same in every version of Python."""

import os
import secrets
from collections.abc import Iterable, Sequence

from raft_lab.base.browser import IN_BROWSER, on_a_page
from raft_lab.sim.schedule import Draws, draw

_SEED_ON_A_PAGE = 1
_TEST_SEED_VARIABLE = "_RAFT_LAB_PRACTICE_SEED"


class Dice:
    """A series of random choices that depends only on `key`."""

    def __init__(self, *key: object) -> None:
        self._draws = Draws(draw(*key))

    def between(self, low: int, high: int) -> int:
        """Return a number from `low` to `high` inclusive."""
        return self._draws.between("", low, high)

    def happens(self, probability: float) -> bool:
        """Return True with this probability."""
        return self._draws.happens("", probability)

    def choice[T](self, items: Sequence[T]) -> T:
        """Return one of the items."""
        return items[self.between(0, len(items) - 1)]

    def shuffled[T](self, items: Iterable[T]) -> list[T]:
        """Return the items in a random order."""
        return sorted(items, key=lambda _: self._draws.draw(""))


def opening_seed() -> int:
    """Return a random seed for practice. But the build of the site must be repeatable, and our tests fix it, too."""
    if on_a_page() and not IN_BROWSER:
        return _SEED_ON_A_PAGE
    if fixed := os.environ.get(_TEST_SEED_VARIABLE):
        return int(fixed)
    return secrets.randbits(48)
