"""The state of a server, its role, the events that it handles, and the outcome of a step."""

from dataclasses import field, replace
from typing import Any, Self, TypeAlias

from raft_lab.base.slips import warn_if_compared
from raft_lab.base.values import NEVER, FrozenMap, Value
from raft_lab.raft.log import Command, Log
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import Message


class Follower(Value):
    """Responds to leaders and candidates. `leader_id` is None until it hears from the leader of its term.

    `in_touch` is for leader stickiness (4.2.3). While it is True, the server ignores candidates, because it has just
    heard from a leader or has just restarted.
    """

    leader_id: str | None = None
    in_touch: bool = False


class PreCandidate(Value):
    """Asks whether it could win an election before it starts one (dissertation 9.6)."""

    votes: frozenset[str] = frozenset()

    def __post_init__(self) -> None:  # handlers may pass a plain set
        object.__setattr__(self, "votes", frozenset(self.votes))


class Candidate(Value):
    """Has started an election. `votes` names the servers that voted for it, and itself once that vote is on disk."""

    votes: frozenset[str] = frozenset()

    def __post_init__(self) -> None:  # handlers may pass a plain set
        object.__setattr__(self, "votes", frozenset(self.votes))


class Progress(Value):
    """What a leader knows about one other server.

    It counts two unrelated kinds of rounds. Heartbeat rounds confirm reads (6.4). Catch-up rounds bring a learner, a
    member without a vote, up to date (4.2.1).
    """

    next_index: int  # the next entry to send (Figure 2)
    match_index: int = 0  # the last entry that is known to be replicated on this server (Figure 2)
    acked_round: int = 0  # the latest heartbeat round that it has answered
    # When the leader sent the latest message that this server has answered, by the leader's clock. Only answers that
    # count for a lease change it (6.4.1).
    acked_at: int = NEVER
    rounds: int = 0  # how many catch-up rounds it has finished
    round_end: int = 0  # the current catch-up round ends when it has the entry at this index


class PendingRead(Value):
    """A read that the leader cannot answer yet (6.4).

    A quorum must answer heartbeat round `round`, and the server that answers the client must have the entry at `index`.
    `index` is the readIndex of 6.4, and 0 until the leader has committed an entry of its own term. `follower` is the
    server that will answer the client, or '' if the leader itself will.
    """

    id: str
    round: int
    index: int = 0
    follower: str = field(default="", metadata={"later": True})  # "later" marks a field that older saved files lack


class Leader(Value):
    """Leads its term."""

    progress: FrozenMap[str, Progress] = field(default_factory=FrozenMap)  # what it knows about each other member
    round: int = 0  # the latest heartbeat round, whose number its messages carry. Only reads start a new one (6.4).
    reads: tuple[PendingRead, ...] = ()  # the reads that it has not answered yet
    in_touch: frozenset[str] = frozenset()  # with check-quorum: the servers that answered since the last check (6.2)
    transferee: str | None = None  # the server to which it is transferring leadership, or None (3.10)
    asked_over: bool = False  # whether it has sent a TimeoutNow in this term. Then it no longer has a lease (6.4.1).

    def __post_init__(self) -> None:  # handlers may pass a plain dict
        if type(self.progress) is not FrozenMap:
            object.__setattr__(self, "progress", FrozenMap(self.progress))

    def with_progress(self, peer: str, progress: Progress) -> Self:
        """Return a copy in which `progress` is the record of `peer`."""
        return replace(self, progress=self.progress.with_item(peer, progress))


Role: TypeAlias = Follower | PreCandidate | Candidate | Leader


def _role_advice(other: object) -> str:
    """Explain `role == "leader"` and `role == Leader`, which are never true. Return '' for other comparisons."""
    for role in (Follower, PreCandidate, Candidate, Leader):
        if other is role or (isinstance(other, str) and other.lower() == role.__name__.lower()):
            return f"A role never equals a name or a class. Write isinstance(….role, {role.__name__}) instead."
    return ""


for _role in (Follower, PreCandidate, Candidate, Leader):
    warn_if_compared(_role, _role_advice)


class Disk(Value):
    """The durable fields as they are on disk, while newer values are still being written."""

    current_term: int
    voted_for: str | None
    log: Log


class State(Value):
    """The state of one server at one moment. Only the durable fields survive a crash."""

    id: str
    # durable
    current_term: int
    voted_for: str | None
    log: Log
    # volatile
    commit_index: int = 0
    last_applied: int = 0
    machine: Machine = Machine()
    role: Role = Follower()
    # with a slow disk: what has been written so far (None: everything), and the messages that wait for the rest
    disk: Disk | None = None
    waiting: tuple[Message, ...] = ()
    # fields that a subclass of Server declares, durable and volatile
    extra: FrozenMap[str, Any] = field(default_factory=FrozenMap)

    @property
    def configuration(self) -> Configuration:
        """The configuration in use: the latest in the log (dissertation 4.1)."""
        return self.log.configuration

    @property
    def is_leader(self) -> bool:
        """Whether it believes that it leads `current_term`."""
        return isinstance(self.role, Leader)

    @property
    def leader_id(self) -> str | None:
        """The server that it believes is the leader of `current_term`."""
        if isinstance(self.role, Follower):
            return self.role.leader_id
        return self.id if self.is_leader else None

    @property
    def on_disk(self) -> Disk:
        """The durable fields as a crash would leave them."""
        return self.disk or Disk(self.current_term, self.voted_for, self.log)

    @property
    def durable_index(self) -> int:
        """The last index up to which its log is on disk."""
        return self.log.last_index if self.disk is None else self.log.common_with(self.disk.log)


# --- Events ---
class Event(Value):
    """Something that happens to a server."""


class Receive(Event):
    """A message arrives."""

    message: Message


class ElectionTimeout(Event):
    """The election timer runs out."""


class Silence(Event):
    """The minimum election timeout has passed without a message from a leader (leader stickiness, 4.2.3)."""


class HeartbeatTimeout(Event):
    """A leader's heartbeat interval has passed."""


class QuorumTimeout(Event):
    """An election timeout has passed for a leader. It checks for a quorum, and cancels an unfinished transfer."""


class ClientRequest(Event):
    """A client sends a command for the state machine. `client` and `seq` are those of its session, if it has one."""

    op: Any
    client: str = ""
    seq: int = 0


class ReadRequest(Event):
    """A client reads the state machine.

    `how` is "read-index", "lease" (which means "read-index" while there is no lease), or "local", which may be stale.
    """

    id: str
    how: str = "read-index"


class ChangeConfiguration(Event):
    """An administrator changes the members: at most one voter if `single` is set, otherwise by joint consensus."""

    voters: frozenset[str]
    learners: frozenset[str] = frozenset()
    single: bool = False


class TransferLeadership(Event):
    """An administrator asks the leader to transfer leadership to another server."""

    to: str


class Compact(Event):
    """The server replaces the applied entries of its log with a snapshot."""


class DiskWritten(Event):
    """Everything that the server wanted to write is on disk."""


class Restart(Event):
    """The server starts again. Before this event, `Server.crashed` must have reduced its state to what was on disk."""


# --- The outcome of a step ---
class Accepted(Value):
    """The leader appended the request at `index` in `term`. It can still be lost until that entry is committed.

    A leadership transfer appends nothing. Its `index` is the last one in the log.
    """

    index: int
    term: int


class Rejected(Value):
    """The request had no effect, and never will.

    `leader_id` is the server to ask next, or None if none is known. It can be the server that rejected the request.
    """

    leader_id: str | None
    reason: str = ""


class Applied(Value):
    """The leader has applied `command`, the entry at `index`, and the state machine returned `reply`."""

    index: int
    command: Command
    reply: Any


class ReadDone(Value):
    """A read is answered with the state machine's data as of `index`."""

    id: str
    index: int
    data: Any


Answer: TypeAlias = Accepted | Rejected | Applied | ReadDone


class Outcome(Value):
    """What one step did: the new state, the messages to send, and the answers to clients and administrators.

    `timer_reset` tells the environment to restart the timers for `ElectionTimeout`, `Silence` and `QuorumTimeout`.
    """

    state: State
    messages: tuple[Message, ...] = ()
    timer_reset: bool = False
    answers: tuple[Answer, ...] = ()

    @property
    def reply(self) -> Accepted | Rejected | None:
        """The answer that accepts or rejects the request, if there is one."""
        return next((answer for answer in self.answers if isinstance(answer, Accepted | Rejected)), None)
