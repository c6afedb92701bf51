"""Notice servers that never fall silent, and limit the work that `fuzz` spends on them.

Without timers and requests, Raft's servers soon have nothing left to send. If each answer causes another message or
another entry, every move of a directed run takes as many steps as it may, and the whole search would take many minutes.
"""

from collections import Counter
from collections.abc import Collection, Iterable

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import counted, names
from raft_lab.raft import Message
from raft_lab.raft.own_messages import handler_of
from raft_lab.raft.state import DiskWritten, Receive
from raft_lab.sim import World
from raft_lab.sim.traits import ServerTraits

FLOOD = 1_000  # messages in a row
STEPS_AFTER_A_FLOOD = 30_000
ENTRIES_PER_STEP = 25  # a page copies its log in each step, so a step with a longer log counts as several
CUT_SHORT = "a flood of messages made the search stop early"
_USUAL_HANDLERS = 2  # those of a request and of its reply
_US_PER_MESSAGE = 1_000  # time must pass, because a class may send only until a deadline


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
    states = {name: world.servers[name] for name in group}
    pending = {m: None for m in in_flight if m.src in group and m.dst in group}  # equal copies would add nothing
    arrived: list[Message] = []
    while pending and len(arrived) < FLOOD:
        message = next(iter(pending))
        del pending[message]
        arrived.append(message)
        now_us += _US_PER_MESSAGE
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
    return flood_in_words(world, arrived, "without any timer or request", new_entries)


def flood_in_words(world: World, arrived: Collection[Message], when: str, new_entries: int = 0) -> str:
    """Describe a flood by its cluster, by the messages that have arrived, and by how much a log has grown meanwhile."""
    cluster = counted(len(world.servers), "server")
    if rules := [f"“{rule}”" for rule in ServerTraits(world.behaviour).rules_on]:
        cluster += f" and {names(rules)}"
    handlers = Counter(handler_of(type(message).__name__) for message in arrived)
    busiest = names([handler for handler, _ in handlers.most_common(_USUAL_HANDLERS)])
    growth = f" Meanwhile, a log grew by {counted(new_entries, 'entry', 'entries')}." if new_entries else ""
    return (
        f"The servers flood each other. In a run with {cluster}, {len(arrived):,} messages arrived {when}, "
        f"and more were on their way. They went most often to {busiest}.{growth} "
        "Does your code answer every message with another one?"
    )
