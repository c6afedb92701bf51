"""Handles of running programs cannot be copied. But a copy of their cluster repeats them, and so has its own."""

from collections.abc import Callable
from typing import Any, Self


class FoundInCopies:
    """A handle for which `copy.deepcopy` and `pickle` give its counterpart in a copy of its cluster."""

    # A function that finds the handle, and its arguments. These are copied, and one of them leads to the cluster.
    _found_by: tuple[Callable[..., Any], tuple[Any, ...]] | None = None

    def __reduce__(self) -> tuple[Any, ...]:
        if self._found_by is None:
            raise TypeError(f"{self!r} cannot be copied by itself. Copy its cluster, whose copy gets its own")
        return self._found_by

    def __copy__(self) -> Self:
        snapshot = object.__new__(type(self))
        vars(snapshot).update(vars(self))
        return snapshot
