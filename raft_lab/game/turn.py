"""The working copy of a position during one move."""

from raft_lab.base.errors import RaftLabError
from raft_lab.game.position import Interned, Links, Position, number_of
from raft_lab.game.steps import Steps
from raft_lab.raft.messages import AppendEntries, Message
from raft_lab.raft.state import Follower
from raft_lab.sim import actions
from raft_lab.sim.actions import Action
from raft_lab.sim.actions.action import OnServer

MAX_MESSAGES = 10_000
"""How many messages one move can cause. Servers with a flaw could answer each other forever."""


class Turn:
    """One move in progress. The move begins it, and `hop` lets the messages travel.

    Args:
        steps: computes the servers' steps.
        before: the position before the move.
        entries_stick: whether entries that meet a cut can arrive late. Otherwise, they are lost like other messages.
        is_recorded: whether to fill `record`. A search has no time for that.

    Attributes:
        record: the actions that make a real cluster do the same: first those of the move, then those of each hop.
    """

    def __init__(self, steps: Steps, before: Position, entries_stick: bool, is_recorded: bool) -> None:
        self.before = before
        self.record: list[list[Action]] = [[]] if is_recorded else []
        self._steps = steps
        self._entries_stick = entries_stick
        self._servers = list(before.servers)
        self._diary = before.diary
        self._cuts = before.cuts
        self._flying = list(before.flying)
        self._stuck = list(before.stuck)
        self._carried = 0

    @property
    def has_messages(self) -> bool:
        """Whether messages are in flight, which a pause could stop."""
        return bool(self._flying)

    @property
    def is_settled(self) -> bool:
        """Whether no message is in flight, and no server waits for its disk."""
        return not self._flying and not self._waiting_for_disk()

    def position(self) -> Position:
        """Return the position now. While messages are in flight, stopping here uses up a pause."""
        pauses_left = self.before.pauses_left - (1 if self._flying else 0)
        flying, stuck = tuple(self._flying), tuple(self._stuck)
        return Position(tuple(self._servers), self._diary, self._cuts, flying, stuck, pauses_left)

    # How a move begins

    def rewire(self, cuts: Links, *by: Action) -> None:
        """Let these be the only broken links. A real cluster gets there by the actions `by`."""
        self._cuts = cuts
        self._note(*by)

    def perform(self, action: OnServer) -> None:
        """Let a server handle a timer, a request, a crash or a restart."""
        self._let(action.server, action)
        self._note(action)

    def release(self, message: Interned[Message]) -> None:
        """Let a stuck message travel on."""
        self._stuck.remove(message)
        self._flying.append(message)

    # How it goes on

    def hop(self) -> None:
        """Let every message in flight arrive, or get lost at a cut. If there is none, let slow disks write."""
        if self.record:
            self.record.append([])
        arriving, self._flying = self._flying, []
        self._carried += len(arriving) or 1
        if self._carried > MAX_MESSAGES:
            raise RaftLabError(f"these servers never fall silent: one move has caused over {MAX_MESSAGES:,} messages")
        for message in arriving:
            self._carry(message)
        if not arriving:
            for name in self._waiting_for_disk():
                self.perform(actions.WriteDisk(name))

    def _carry(self, interned: Interned[Message]) -> None:
        message = interned.value
        fate: type[actions.Deliver | actions.Hold | actions.Drop]
        if (message.src, message.dst) not in self._cuts:
            self._let(message.dst, interned)
            fate = actions.Deliver
        elif self._entries_stick and self._is_first_with_entries(message):
            self._stuck.append(interned)
            fate = actions.Hold
        else:
            fate = actions.Drop
        if self.record:
            self._note(fate(message))

    def _is_first_with_entries(self, message: Message) -> bool:
        """Return whether a message has entries, and no other message is stuck on the way to the same server."""
        has_entries = isinstance(message, AppendEntries) and bool(message.entries)
        return has_entries and all(stuck.value.dst != message.dst for stuck in self._stuck)

    def _waiting_for_disk(self) -> list[str]:
        """Return the servers whose disk writes now. A slow disk is lazy: it writes only if its server needs that."""
        return [
            state.id
            for server in self._servers
            if (state := server.value).disk and (state.waiting or not isinstance(state.role, Follower))
        ]

    def _let(self, name: str, cause: Interned[Message] | OnServer) -> None:
        number = number_of(name)
        self._servers[number], sent, report = self._steps.effect(self._servers[number], cause)
        self._flying += sent
        if report is not None:
            self._diary = self._steps.diary_after(self._diary, report)

    def _note(self, *done: Action) -> None:
        if self.record:
            self.record[-1] += done
