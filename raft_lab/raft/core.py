"""The base of all parts of a server: what every handler can use, and how a step begins and ends.

A `State` never changes. `step` makes a working copy of it, lets one handler change the copy, and returns the result as
a new `State` in an `Outcome`. That is why handlers can read like the paper: `self.current_term = m.term`. There is no
clock, no randomness and no I/O here. The environment says when a timer runs out and when a message arrives.
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any, ClassVar

from raft_lab.base.authorship import is_ours
from raft_lab.base.own_data import stored, thawed
from raft_lab.base.values import FrozenMap, is_same
from raft_lab.raft.log import Command, Log
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshotReply,
    Message,
    RequestVote,
    RequestVoteReply,
)
from raft_lab.raft.state import Answer, Disk, Event, Follower, Leader, Outcome, PendingRead, State


class Core:
    """The working copy of one server: the fields of `State` up to `role`, and `now`, its local clock in µs."""

    durable: ClassVar[Mapping[str, Any]] = {}
    volatile: ClassVar[Mapping[str, Any]] = {}
    """Fields that a subclass adds, with their initial values. Only the durable ones survive a crash."""

    _quorum_timer_reset = False

    # One step: thaw, handle, freeze

    def __init__(self, state: State, now: int = 0) -> None:
        self.id = state.id
        self.current_term = state.current_term
        self.voted_for = state.voted_for
        self.log = state.log
        self.commit_index = state.commit_index
        self.last_applied = state.last_applied
        self.machine = state.machine
        self.role = state.role
        self.now = now
        self._on_disk = state.on_disk
        self._waiting = state.waiting  # messages that wait until the disk has written what they promise
        self._released: tuple[Message, ...] = ()  # messages that waited for the disk until this step
        self._outbox: list[Message] = []
        self._timer_reset = False
        self._answers: list[Answer] = []
        if self.durable or self.volatile:
            own_fields = thawed(state.extra)
            for name, initial in (*self.durable.items(), *self.volatile.items()):
                self.__dict__[name] = own_fields[name] if name in own_fields else thawed(stored(initial))

    def __init_subclass__(cls) -> None:
        """Combine the fields that this class and its base classes declare."""
        super().__init_subclass__()
        for kind in ("durable", "volatile"):
            fields: dict[str, Any] = {}
            for base in reversed(cls.__mro__):
                fields |= base.__dict__.get(kind, {})
            # A switched class has no copy unless it adds fields, so it follows later edits of a user's class.
            if not is_ours(cls) or list(fields) != list(getattr(cls, kind)):
                setattr(cls, kind, fields)

    @classmethod
    def initial(cls, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """Return the state of a server that has just started with these durable values.

        Args:
            id: the server's name.
            log: its log.
            current_term: its term.
            voted_for: its vote in that term, or None.
        """
        return cls.crashed(State(id, current_term, voted_for, log))

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return what a crash leaves: what is on disk, and initial values for everything else.

        The extra fields in `durable` survive even a slow disk, which delays only the term, the vote and the log.

        Args:
            state: the server's state right before the crash.
        """
        extra = {name: state.extra.get(name, stored(value)) for name, value in cls.durable.items()}
        extra |= {name: stored(value) for name, value in cls.volatile.items()}
        disk = state.on_disk
        # The snapshot is all that the server still knows to be committed, and all that it has applied.
        applied, machine = disk.log.snapshot.last_included_index, disk.log.snapshot.machine
        fields = (state.id, disk.current_term, disk.voted_for, disk.log, applied, applied, machine)
        return State(*fields, extra=FrozenMap(extra))

    @classmethod
    def step(cls, state: State, event: Event, now: int = 0) -> Outcome:
        """Handle one event at local time `now`. Return the new state, the messages and the answers."""
        server = cls(state, now)
        server._handle(event)
        return server._outcome(state)

    def _outcome(self, before: State) -> Outcome:
        """Freeze the working copy. With a slow disk, keep back the messages that must wait for it."""
        names = (*self.durable, *self.volatile)
        extra = stored({name: self.__dict__[name] for name in names}, before.extra) if names else before.extra
        waiting: tuple[Message, ...]
        if self.writes_at_once() or self._on_disk == Disk(self.current_term, self.voted_for, self.log):
            # Everything is on disk, so no message has to wait.
            disk, waiting, sent = None, (), self._released + self._waiting + tuple(self._outbox)
        else:
            disk = self._on_disk
            waiting = self._waiting + tuple(m for m in self._outbox if self.waits_for_disk(m))
            sent = self._released + tuple(m for m in self._outbox if not self.waits_for_disk(m))
        fields = (self.id, self.current_term, self.voted_for, self.log, self.commit_index, self.last_applied)
        after = State(*fields, self.machine, self.role, disk, waiting, extra)
        # An unchanged state stays the same object, so that callers can compare states quickly, with `is`.
        is_unchanged = after == before and (extra is before.extra or is_same(extra, before.extra))
        stays_leader = isinstance(self.role, Leader) and isinstance(before.role, Leader)
        timer_reset = self._quorum_timer_reset if stays_leader else self._timer_reset
        return Outcome(before if is_unchanged else after, sent, timer_reset, tuple(self._answers))

    # What handlers can use

    @property
    def configuration(self) -> Configuration:
        """The latest configuration in the log, committed or not (dissertation 4.1)."""
        return self.log.configuration

    @property
    def peers(self) -> tuple[str, ...]:
        """All other members, in a fixed order."""
        return tuple(member for member in self.configuration.members if member != self.id)

    @property
    def leader_id(self) -> str | None:
        """The leader that a follower knows, to redirect clients. None on a leader, unlike `State.leader_id`."""
        return self.role.leader_id if isinstance(self.role, Follower) else None

    def quorum_min(self, value: Callable[[str], int]) -> int:
        """Return the largest n for which `value(server) >= n` on a quorum. Commits, reads and leases depend on it."""
        return self.configuration.quorum_min(value)

    def send(self, message: Message) -> None:
        """Hand a message to the network, which may lose, delay, reorder or repeat it.

        Args:
            message: a message whose `src` is this server and whose `dst` is another one.
        """
        self._outbox.append(message)

    def _take_back[Kind: Message](self, kind: type[Kind]) -> list[Kind]:
        """Take this step's messages of one kind out of the outbox, so that a layer can complete them."""
        taken: list[Kind] = [m for m in self._outbox if isinstance(m, kind)]
        self._outbox[:] = [m for m in self._outbox if not isinstance(m, kind)]
        return taken

    def reset_election_timer(self) -> None:
        """Restart the election timer: after a leader's message or a granted vote, and before a pre-vote or an election.

        A leader has no election timer, so this does nothing while a server stays leader.
        """
        self._timer_reset = True

    def answer(self, answer: Answer) -> None:
        """Answer the client or the administrator.

        Args:
            answer: an `Accepted` or `Rejected` for a request, an `Applied` for a command, or a `ReadDone` for a read.
        """
        self._answers.append(answer)

    # Methods that later files define, and earlier files call

    has_quorum: Callable[[Collection[str]], bool]  # beyond_figure_2.py
    acknowledge: Callable[..., None]  # replication.py
    match_index: Callable[[str], int]
    replicate_new_entry: Callable[[], None]
    _numbered: Callable[[AppendEntries], AppendEntries]
    hand_over_when_ready: Callable[[], None]  # leadership.py
    append_configuration: Callable[[Configuration], None]  # reconfiguration.py
    hand_over_and_go: Callable[[], None]
    has_committed_in_its_term: Callable[[], bool]
    acked_round: Callable[[str], int]  # clients.py
    apply_command: Callable[[Command], Any]
    remember: Callable[[Machine, Command, Any], Machine]
    _let_follower_answer: Callable[[PendingRead], None]
    _reached: Callable[[PendingRead], int]
    _run_program: Callable[[Any, Any], tuple[Any, Any]]
    _handle: Callable[[Event], None]  # server.py

    # The disk

    def on_restart(self) -> None:
        """Do nothing: `crashed` has already reset the volatile state (Figure 2). Optional rules can do more."""

    def on_disk_written(self) -> None:
        """Note that everything is on disk now, and release the messages that waited for it."""
        self._on_disk = Disk(self.current_term, self.voted_for, self.log)
        self._released, self._waiting = self._waiting, ()

    def writes_at_once(self) -> bool:
        """Return whether everything is on disk when a step ends. If not, messages wait for DiskWritten."""
        return True

    def waits_for_disk(self, message: Message) -> bool:
        """Return whether a message promises something that a crash must not undo (Figure 2; dissertation 3.8)."""
        return isinstance(message, RequestVote | RequestVoteReply | AppendEntriesReply | InstallSnapshotReply)

    # Optional rules, off by default

    def is_sticky(self) -> bool:
        """Return whether a server ignores candidates while it hears from a leader (leader stickiness, 4.2.3).

        Use it with `checks_quorum`. Otherwise, a leader without a quorum can keep its last followers from ever voting.
        """
        return False

    def checks_quorum(self) -> bool:
        """Return whether a leader steps down if no quorum answers it (check-quorum, 6.2)."""
        return False
