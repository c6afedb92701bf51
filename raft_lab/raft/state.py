"""The state of a server, its role, the events that it handles, and the outcome of a step."""

from dataclasses import field, replace
from typing import Any, Self

from raft_lab.base.errors import unclear_truth
from raft_lab.base.guesses import guides_guesses
from raft_lab.base.shared_map import shares_maps
from raft_lab.base.usage_warnings import check_comparisons
from raft_lab.base.values import LATER_BUT_HASHED, NEVER, FrozenMap, ShownValue, Value
from raft_lab.raft.log import Command, Log
from raft_lab.raft.machine import Machine
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import Message

MEMBERS_IN_USE = "members in use"  # the key in `State.extra` of a program that does not use its latest configuration
OWN_FIELDS = "own_fields"  # the key in `State.extra` of the fields that only a plain class knows; see `as_server`
REBUILDS_UP_TO = "rebuilds_up_to"  # the key in `State.extra` of a restarted member of etcd; see kv/rebuilding.py


class Follower(ShownValue):
    """The role of a server that responds to leaders and candidates.

    Attributes:
        leader_id: the leader of its term, or None until it hears from that leader.
        in_touch: for leader stickiness (4.2.3). While it is True, the server ignores candidates, because it has just
            heard from a leader or has just restarted.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> scenarios.led(3)["S2"].role
        Follower(leader_id='S1')
    """

    leader_id: str | None = None
    in_touch: bool = False

    _details = ("in_touch",)


class PreCandidate(ShownValue):
    """The role of a server that asks whether it could win an election before it starts one (dissertation 9.6).

    Attributes:
        votes: the servers that would vote for it, itself included.
    """

    votes: frozenset[str] = frozenset()

    def __post_init__(self) -> None:  # handlers may pass a plain set
        object.__setattr__(self, "votes", frozenset(self.votes))


class Candidate(ShownValue):
    """The role of a server that has started an election.

    Attributes:
        votes: the servers that have voted for it. Its own vote counts once it is on disk.

    Example:
        >>> from raft_lab import Cluster
        >>> cluster = Cluster(3)
        >>> step = cluster.timeout("S1")
        >>> cluster["S1"].role
        Candidate(votes=frozenset({'S1'}))
    """

    votes: frozenset[str] = frozenset()

    def __post_init__(self) -> None:  # handlers may pass a plain set
        object.__setattr__(self, "votes", frozenset(self.votes))


class Progress(ShownValue):
    """What a leader knows about one other server.

    It counts two unrelated kinds of rounds. Heartbeat rounds confirm reads (6.4). Catch-up rounds bring a learner, a
    member without a vote, up to date (4.2.1).

    Attributes:
        next_index: the index of the next entry to send to this server (nextIndex in Figure 2).
        match_index: the index of the last entry that is known to be replicated on it (matchIndex in Figure 2).
        acked_round: the latest heartbeat round that it has answered.
        acked_at: when the leader sent the latest message that this server has answered, in microseconds by the
            leader's clock. Only answers that count for a lease change it (6.4.1). At first it is `NEVER`.
        rounds: how many catch-up rounds it has finished.
        round_end: the current catch-up round ends when it has the entry at this index.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> progress = scenarios.led(3)["S1"].role.progress["S2"]
        >>> progress.match_index, progress.next_index
        (1, 2)
    """

    next_index: int
    match_index: int = 0
    acked_round: int = 0
    acked_at: int = NEVER
    rounds: int = 0
    round_end: int = 0

    _details = ("acked_round", "acked_at", "rounds", "round_end")


class PendingRead(Value):
    """A read that the leader cannot answer yet (6.4).

    Attributes:
        id: the name of the read.
        round: the heartbeat round that a quorum must answer first.
        index: the readIndex of 6.4: the server that answers the client must have the entry at this index. It is 0
            until the leader has committed an entry of its own term.
        follower: the server that will answer the client, or '' if the leader itself will.
    """

    id: str
    round: int
    index: int = 0
    follower: str = field(default="", metadata=LATER_BUT_HASHED)


class Leader(ShownValue):
    """The role of the server that leads its term.

    Attributes:
        progress: what it knows about each other member, by name.
        round: the latest heartbeat round, whose number its messages carry. Only reads start a new one (6.4).
        reads: the reads that it has not answered yet.
        in_touch: with check-quorum, the servers that have answered since the last check (6.2).
        transferee: the server to which it is transferring leadership, or None (3.10).
        asked_over: whether it has sent a `TimeoutNow` in this term. Then it no longer has a lease (6.4.1).

    Example:
        >>> from raft_lab.sim import scenarios
        >>> leader = scenarios.led(3)["S1"].role
        >>> {peer: progress.match_index for peer, progress in leader.progress.items()}
        {'S2': 1, 'S3': 1}
    """

    progress: FrozenMap[str, Progress] = field(default_factory=FrozenMap)
    round: int = 0
    reads: tuple[PendingRead, ...] = ()
    in_touch: frozenset[str] = frozenset()
    transferee: str | None = None
    asked_over: bool = False

    _details = ("round", "reads", "in_touch", "transferee", "asked_over")

    def __post_init__(self) -> None:  # handlers may pass a plain dict, and a list
        if type(self.reads) is not tuple:
            object.__setattr__(self, "reads", tuple(self.reads))
        if type(self.progress) is not FrozenMap:
            object.__setattr__(self, "progress", FrozenMap(self.progress))

    def with_progress(self, peer: str, progress: Progress) -> Self:
        """Return a copy with a new record for one server.

        Args:
            peer: the name of that server.
            progress: what the leader now knows about it.

        Example:
            >>> from raft_lab.raft.state import Leader, Progress
            >>> Leader().with_progress("S2", Progress(next_index=5)).progress["S2"].next_index
            5
        """
        return replace(self, progress=self.progress.with_item(peer, progress))


Role = Follower | PreCandidate | Candidate | Leader
ROLES: tuple[type[Role], ...] = (Follower, PreCandidate, Candidate, Leader)


def role_meant_by(other: object) -> type[Role] | None:
    """Return the role that a class or a name such as "pre-candidate" stands for, or None."""
    name = "".join(filter(str.isalpha, other)).lower() if isinstance(other, str) else ""
    return next((role for role in ROLES if other is role or name == role.__name__.lower()), None)


def how_to_test_for(code: str, *roles: type[Role]) -> str:
    """Return a sentence that says how to ask whether the role in this piece of code is one of these."""
    names = [role.__name__ for role in roles or (Leader,)]
    return f"Ask `isinstance({code}, {' | '.join(names)})`, after `from raft_lab import {', '.join(names)}`."


def _refuse_comparing(_role: object, other: object) -> None:
    """Refuse `role == "leader"` and `role == Leader`, which would be false even for a leader."""
    if meant := role_meant_by(other):
        raise TypeError(f"a role never equals a name or a class. {how_to_test_for('….role', meant)}")


for _role in ROLES:
    check_comparisons(_role, (str, type), _refuse_comparing)


class Disk(ShownValue):
    """The durable fields as they are on disk, while newer values are still being written.

    Attributes:
        current_term: the term on disk.
        voted_for: the vote on disk, or None.
        log: the log on disk.
    """

    current_term: int
    voted_for: str | None
    log: Log


@guides_guesses(is_in_every_step=True)
class State(ShownValue):
    """The state of one server at one moment (Figure 2). `cluster["S1"]` returns it.

    It never changes: each step creates a new one. Only the term, the vote and the log survive a crash.

    Attributes:
        id: the server's name.
        current_term: the latest term that it has seen. It starts at 0.
        voted_for: the candidate that it has voted for in that term, or None.
        log: its log.
        commit_index: the index of the last entry that it knows to be committed, or 0.
        last_applied: the index of the last entry that it has applied to its state machine, or 0.
        machine: its state machine. `machine.data` is what the commands have written.
        role: a `Follower`, `PreCandidate`, `Candidate` or `Leader`, each with the data that only this role needs.
        disk: with the rule "slow disk", what has been written so far. It is None if everything is written.
        waiting: the messages that cannot leave until everything is written.
        extra: the fields that a subclass of `Server` declares in `durable` and `volatile`, by name.

    Example:
        >>> from raft_lab.sim import scenarios
        >>> state = scenarios.x_is_old()["S2"]
        >>> state.current_term, state.leader_id, state.commit_index
        (1, 'S1', 2)
        >>> state.machine.data
        {'x': 'old'}
    """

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
    # with a slow disk
    disk: Disk | None = None
    waiting: tuple[Message, ...] = ()
    # of a subclass
    extra: FrozenMap[str, Any] = field(default_factory=FrozenMap)

    _details = ("disk", "waiting", "extra")

    @property
    def configuration(self) -> Configuration:
        """The configuration in use: the latest in the log (dissertation 4.1), unless a program reports another."""
        if MEMBERS_IN_USE in self.extra:
            in_use = self.extra[MEMBERS_IN_USE]
            return in_use if isinstance(in_use, Configuration) else Configuration(frozenset(in_use))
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
    """A message arrives.

    Attributes:
        message: the message.
    """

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
    """A client sends a command for the state machine.

    Attributes:
        op: the operation, such as "set x 1".
        client: the client whose session it belongs to, or ''.
        seq: its number in the session, starting at 1. Number 0 opens the session.
    """

    op: Any
    client: str = ""
    seq: int = 0


class ReadRequest(Event):
    """A client reads the state machine.

    Attributes:
        id: the name of the read, which the answer repeats.
        how: "read-index", "lease" (which means "read-index" while there is no lease), or "local", which may be stale.
    """

    id: str
    how: str = "read-index"


class ChangeConfiguration(Event):
    """An administrator changes the members.

    Attributes:
        voters: all voters after the change.
        learners: all members without a vote after the change.
        single: whether to change at most one voter directly (4.1). Otherwise, voters change by joint consensus (4.3).
    """

    voters: frozenset[str]
    learners: frozenset[str] = frozenset()
    single: bool = False


class TransferLeadership(Event):
    """An administrator asks the leader to transfer leadership to another server.

    Attributes:
        to: the name of that server.
    """

    to: str


class Compact(Event):
    """The server replaces the applied entries of its log with a snapshot."""


class DiskWritten(Event):
    """Everything that the server wanted to write is on disk."""


class Restart(Event):
    """The server starts again. Before this event, `Server.crashed` must have reduced its state to what was on disk."""


# --- The outcome of a step ---
class Accepted(Value):
    """The leader has appended the request to its log. It can still be lost until that entry is committed.

    Attributes:
        index: the index of the entry. A leadership transfer appends nothing, so then it is the last index of the log.
        term: the leader's term.
    """

    index: int
    term: int


class Rejected(Value):
    """The request had no effect, and never will.

    Attributes:
        leader_id: the server to ask next, or None if none is known. It can be the server that rejected the request.
        reason: why, as a part of a sentence, such as "S2 is not the leader". The lab shows it.
    """

    leader_id: str | None
    reason: str = ""

    def __bool__(self) -> bool:
        raise unclear_truth("a refusal", "Test isinstance(reply, Rejected), or the request's status")


class Applied(Value):
    """The leader has applied a command to its state machine, and answers the client.

    Attributes:
        index: the index of the command's entry.
        command: the command.
        reply: what the state machine returned.
    """

    index: int
    command: Command
    reply: Any


@shares_maps("data")
class ReadDone(Value):
    """A read is answered.

    Attributes:
        id: the name of the read.
        index: the last entry that the server had applied when it answered.
        data: the state machine's data at that index.
    """

    id: str
    index: int
    data: Any


Answer = Accepted | Rejected | Applied | ReadDone


class Outcome(ShownValue):
    """What one step of a server did. `Server.step` returns it.

    Attributes:
        state: the server's state after the step.
        messages: the messages to send.
        timer_reset: whether the environment must restart the timers for `ElectionTimeout` and `Silence`, or a leader's
            timer for `QuorumTimeout`.
        answers: the answers to clients and administrators.
    """

    state: State
    messages: tuple[Message, ...] = ()
    timer_reset: bool = False
    answers: tuple[Answer, ...] = ()

    @property
    def reply(self) -> Accepted | Rejected | None:
        """The answer that accepts or rejects the request, if there is one."""
        return next((answer for answer in self.answers if isinstance(answer, Accepted | Rejected)), None)
