"""Say which parts of Raft a situation involves, beyond elections and log replication."""

from collections.abc import Iterator
from enum import Enum

from raft_lab.check.compare.situations.situation import Situation
from raft_lab.raft import Command, Configuration, Entry, messages as rpc, state as raft


class Topic(Enum):
    """A part of Raft beyond elections and log replication."""

    SNAPSHOTS = "log compaction"
    MEMBERS = "membership changes"  # with learners, and with the transfer of leadership that ends some changes
    SESSIONS = "client sessions"
    READS = "reads"
    PRE_VOTE = "pre-vote"


def topics_of(situation: Situation) -> frozenset[Topic]:
    """Return the topics that occur in a situation."""
    state, event = situation.state, situation.event
    if isinstance(event, raft.Receive):
        return frozenset({*_in_state(state), *_in_message(event.message, state)})
    return frozenset({*_in_state(state), *_in_request(event)})


def _in_state(state: raft.State) -> Iterator[Topic]:
    configuration, role = state.configuration, state.role
    if state.log.snapshot.last_included_index:
        yield Topic.SNAPSHOTS
    if configuration.is_joint or configuration.learners or not configuration.is_voter(state.id):
        yield Topic.MEMBERS
    if state.machine.sessions:
        yield Topic.SESSIONS
    if isinstance(role, raft.PreCandidate):
        yield Topic.PRE_VOTE
    if isinstance(role, raft.Leader) and role.transferee is not None:
        yield Topic.MEMBERS
    if isinstance(role, raft.Leader) and role.round:  # only reads begin rounds of heartbeats
        yield Topic.READS
    for _, entry in state.log:
        yield from _in_entry(entry)


def _in_entry(entry: Entry) -> Iterator[Topic]:
    if isinstance(entry.value, Configuration):
        yield Topic.MEMBERS
    if isinstance(entry.value, Command) and entry.value.client:
        yield Topic.SESSIONS


def _in_message(message: rpc.Message, receiver: raft.State) -> Iterator[Topic]:
    if message.src not in receiver.configuration.members:
        yield Topic.MEMBERS
    if getattr(message, "round", 0):
        yield Topic.READS
    match message:
        case rpc.InstallSnapshot() | rpc.InstallSnapshotReply():
            yield Topic.SNAPSHOTS
        case rpc.TimeoutNow() | rpc.RequestVote(disrupt=True):
            yield Topic.MEMBERS
        case rpc.PreVote() | rpc.PreVoteReply():
            yield Topic.PRE_VOTE
        case rpc.ReadIndex():
            yield Topic.READS
        case rpc.AppendEntries():
            for entry in message.entries:
                yield from _in_entry(entry)


def _in_request(event: object) -> Iterator[Topic]:
    match event:
        case raft.Compact():
            yield Topic.SNAPSHOTS
        case raft.ChangeConfiguration() | raft.TransferLeadership():
            yield Topic.MEMBERS
        case raft.ClientRequest() if event.client:
            yield Topic.SESSIONS
        case raft.ReadRequest():
            yield Topic.READS
