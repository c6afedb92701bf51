"""Notice servers that never fall silent, and limit the work that `fuzz` spends on them.

Without timers and requests, Raft's servers soon have nothing left to send. If each answer causes another message or
another entry, every move of a directed run takes as many steps as it may, and the whole search would take many minutes.
"""

from collections import Counter
from collections.abc import Collection, Iterable

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import counted, names
from raft_lab.raft import Message
from raft_lab.raft.state import DiskWritten, Receive
from raft_lab.sim import World

FLOOD = 2_000  # messages in a row. In the directed runs, Raft needs fewer than 200.
STEPS_AFTER_A_FLOOD = 30_000
_USUAL_KINDS = 2  # a request and its reply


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

    def spend(self, steps: int) -> None:
        """Count some steps."""
        if self.flood:
            self._steps_left -= steps

    @property
    def is_spent(self) -> bool:
        """Whether the search must end."""
        return self._steps_left < 0


def flood_among(group: Collection[str], world: World, in_flight: Iterable[Message], now_us: int) -> str:
    """Deliver the messages within a group, the oldest first. If they do not come to an end, describe the flood."""
    states = {name: world.servers[name] for name in group}
    pending = {m: None for m in in_flight if m.src in group and m.dst in group}  # equal copies would add nothing
    arrived: list[Message] = []
    while pending and len(arrived) < FLOOD:
        message = next(iter(pending))
        del pending[message]
        arrived.append(message)
        try:
            outcome = world.behaviour.step(states[message.dst], Receive(message), now_us)
            sent = outcome.messages
            if outcome.state.disk is not None:
                outcome = world.behaviour.step(outcome.state, DiskWritten(), now_us)
                sent += outcome.messages
        except HandlerError:  # a directed run reports that
            return ""
        states[message.dst] = outcome.state
        pending |= {m: None for m in sent if m.dst in group}
    if not pending:
        return ""
    new_entries = max(states[name].log.last_index - world.servers[name].log.last_index for name in group)
    return flood_in_words(arrived, "without any timer or request", new_entries)


def flood_in_words(arrived: Collection[Message], when: str, new_entries: int = 0) -> str:
    """Describe a flood by the messages that have arrived, and by how much the longest log has grown meanwhile."""
    kinds = Counter(type(message).__name__ for message in arrived)
    most = names([kind for kind, _ in kinds.most_common(_USUAL_KINDS)])
    growth = f" Meanwhile, a log grew by {counted(new_entries, 'entry', 'entries')}." if new_entries else ""
    return (
        f"The servers flood each other. In one run, {len(arrived):,} messages arrived {when}, "
        f"and more were still on their way. The most frequent were {most}.{growth}"
    )
