"""Shrink a case in which an answer is wrong."""

from collections.abc import Callable


def shrunk[T](items: tuple[T, ...], fails: Callable[[tuple[T, ...]], object]) -> tuple[T, ...]:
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
