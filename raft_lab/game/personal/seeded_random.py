"""Random choices that follow from a seed alone. Python's `random` may choose differently in a later version."""

import hmac
from collections.abc import Sequence
from itertools import count


class SeededRandom:
    """Makes a series of choices. Without the `seed`, earlier choices tell nothing about later ones."""

    def __init__(self, seed: bytes) -> None:
        self._seed = seed
        self._draws = count()

    def choose[T](self, options: Sequence[T]) -> T:
        """Return one of the options. All are equally likely."""
        digest = hmac.digest(self._seed, str(next(self._draws)).encode(), "sha256")
        return options[int.from_bytes(digest, "big") % len(options)]
