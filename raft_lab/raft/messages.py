"""The messages between servers. Each RPC of the paper is two messages here: a request and a reply."""

from dataclasses import field
from typing import TypeAlias, get_args

from raft_lab.base.values import NEVER, Value
from raft_lab.raft.log import Entry, Snapshot


class Envelope(Value):
    """What every message has: its sender, its receiver, and the sender's term (in a pre-vote, the proposed term)."""

    src: str
    dst: str
    term: int


class RequestVote(Envelope):
    """A candidate asks for a vote (section 5.2), and says how up-to-date its log is (section 5.4.1).

    `disrupt` is set if the leader itself asked for this election (4.2.3).
    """

    last_log_index: int
    last_log_term: int
    disrupt: bool = False


class RequestVoteReply(Envelope):
    """The answer to RequestVote."""

    vote_granted: bool


class PreVote(Envelope):
    """A server asks whether it would get a vote in `term`, which it has not started yet (dissertation 9.6)."""

    last_log_index: int
    last_log_term: int


class PreVoteReply(Envelope):
    """The answer to PreVote. If the vote is granted, `term` is the proposed term, otherwise the voter's own."""

    vote_granted: bool


class AppendEntries(Envelope):
    """A leader sends the entries that follow `prev_log_index`, or none as a heartbeat (5.3).

    `round` is the leader's heartbeat round, and `sent_at` its local time in microseconds. The reply returns them, for
    reads and leases (6.4). `reads` names the reads that the follower can answer now.
    """

    prev_log_index: int
    prev_log_term: int
    entries: tuple[Entry, ...]
    leader_commit: int
    round: int = 0
    sent_at: int = 0
    reads: tuple[str, ...] = field(default=(), metadata={"later": True})  # older saved files lack it

    def __post_init__(self) -> None:
        if type(self.entries) is not tuple:
            object.__setattr__(self, "entries", tuple(self.entries))


class AppendEntriesReply(Envelope):
    """The answer to AppendEntries.

    After a success, the follower's log matches the leader's up to `match_index`. After a rejection, `conflict_term` is
    the term of the follower's entry at `prev_log_index`, and `conflict_index` is its first entry of that term. If the
    follower's log is too short, `conflict_term` is 0, and `conflict_index` is the first index that it lacks (5.3).

    `prev_log_index`, `round` and `sent_at` are those of the request. `sent_at` is NEVER if it cannot count for a lease.
    A reply to an old leader has none of these. It only says that there is a higher `term`.
    """

    success: bool
    match_index: int = 0
    prev_log_index: int = 0
    conflict_index: int = 0
    conflict_term: int = 0
    round: int = 0
    sent_at: int = NEVER


class InstallSnapshot(Envelope):
    """A leader sends its snapshot to a follower that needs entries which the leader has discarded (section 7).

    The paper sends it in chunks (Figure 13). Here it is one message.
    """

    snapshot: Snapshot
    round: int = 0
    sent_at: int = 0


class InstallSnapshotReply(Envelope):
    """The answer to InstallSnapshot: the sender's log matches the leader's up to `match_index`."""

    match_index: int
    round: int = 0
    sent_at: int = NEVER


class TimeoutNow(Envelope):
    """The leader asks its successor to start an election at once (leadership transfer, 3.10)."""


class ReadIndex(Envelope):
    """A follower asks the leader to confirm a read, which the follower will then answer (6.4)."""

    id: str


Message: TypeAlias = (
    RequestVote
    | RequestVoteReply
    | PreVote
    | PreVoteReply
    | AppendEntries
    | AppendEntriesReply
    | InstallSnapshot
    | InstallSnapshotReply
    | TimeoutNow
    | ReadIndex
)
ANSWERS = (RequestVoteReply, PreVoteReply, AppendEntriesReply, InstallSnapshotReply)  # clients get an `Answer` instead
MESSAGE_TYPES: tuple[type[Message], ...] = get_args(Message)
