"""Keep a reader's way towards the tick of a drill, a shift or "Safe or not?".

A journal only grows. Each entry says that something, such as a trap, had a value at some time, and its key says all
of that: "part_01_shift_voter_old_term_at_1799171700000_is_2". The keys are saved like ticks. So the entries of two
tabs, of a folder and of a notebook are merged by taking all of them, and none is ever overwritten.
"""

import re
import time
from collections.abc import Iterable
from typing import NamedTuple

from raft_lab.course.progress import answers, outline


class Entry(NamedTuple):
    """The value that something got, and when, in milliseconds since 1970."""

    time_ms: int
    value: int


def entries_in(keys: Iterable[str], goal: outline.Item, name: str) -> list[Entry]:
    """Return the entries about one thing, with the earliest first."""
    pattern = re.compile(rf"{goal.part(name).key}_at_([0-9]{{1,15}})_is_([0-9])")
    return sorted(Entry(int(found[1]), int(found[2])) for found in map(pattern.fullmatch, keys) if found)


class Journal:
    """The entries for one goal.

    Args:
        goal: the goal whose tick they lead to.
        is_saved: whether they count as the reader's progress. Otherwise, they last as long as this object.

    Attributes:
        keys: those of the entries, and that of the goal once it is reached.
    """

    def __init__(self, goal: outline.Item, *, is_saved: bool) -> None:
        self.goal = goal
        self.is_saved = is_saved
        self.keys: set[str] = set()
        self.read()

    @property
    def is_finished(self) -> bool:
        """Whether the goal has its tick."""
        return self.goal.key in self.keys

    def read(self) -> None:
        """Add what was saved meanwhile, perhaps by another tab."""
        if self.is_saved:
            self.keys |= answers.way_towards(self.goal)

    def write(self, name: str, value: int) -> None:
        """Add an entry, unless the latest one has this value. It is the latest even if the clock was set back."""
        entries = entries_in(self.keys, self.goal, name)
        if entries and entries[-1].value == value:
            return
        time_ms = max([time.time_ns() // 1_000_000, *(entry.time_ms + 1 for entry in entries)])
        self._keep(self.goal.part(f"{name} at {time_ms} is {value}"))

    def finish(self) -> None:
        """Give the goal's tick."""
        if not self.is_finished:
            self._keep(self.goal)

    def _keep(self, item: outline.Item) -> None:
        self.keys.add(item.key)
        if self.is_saved:
            answers.keep_tick(item)
