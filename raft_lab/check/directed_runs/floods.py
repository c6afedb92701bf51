"""Limit the work that `fuzz` spends on servers that never fall silent. `sim/floods.py` notices them.

Without timers and requests, Raft's servers soon have nothing left to send. If each answer causes another message or
another entry, every move of a directed run takes as many steps as it may, and the whole search would take many minutes.
"""

from collections.abc import Collection, Iterable

from raft_lab.raft import Message
from raft_lab.sim import World
from raft_lab.sim.floods import FLOOD, flood_from

STEPS_AFTER_A_FLOOD = 30_000
ENTRIES_PER_STEP = 25  # a page copies its log in each step, so a step with a longer log counts as several
CUT_SHORT = "a flood of messages made the search stop early"


class OutOfSteps(Exception):
    """The servers flood each other, and the search has used up its `Allowance`."""


class Allowance:
    """The steps that a search may still take. They are counted only once a flood is known.

    Attributes:
        flood: sentences that describe the first flood, or ''.
    """

    def __init__(self) -> None:
        self.flood = ""
        self._steps_left = STEPS_AFTER_A_FLOOD

    def spend(self, steps: int, entries: int = 0) -> None:
        """Count some steps of servers whose logs have this many entries."""
        if self.flood:
            self._steps_left -= steps * (1 + entries // ENTRIES_PER_STEP)

    @property
    def is_spent(self) -> bool:
        """Whether the search must end."""
        return self._steps_left < 0


def flood_among(group: Collection[str], world: World, in_flight: Iterable[Message], now_us: int) -> str:
    """Deliver the messages within a group, the oldest first. If they do not come to an end, describe the flood."""
    among_them = [message for message in in_flight if message.src in group]
    flood = flood_from(among_them, world, now_us, lambda message: message.dst in group, FLOOD)
    return "" if flood is None else str(flood)
