"""The topics that the course adds to Raft one by one, so that a check asks only for what has been taught.

A student in lesson 02 has never heard of snapshots. The check of such an answer therefore leaves out every small
situation, every starting scenario and every random action in which a snapshot occurs.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from enum import Enum

from raft_lab.check.fuzz.mixes import Mix
from raft_lab.compare.situations.situation import Situation
from raft_lab.raft import Command, Configuration, Entry, messages as rpc, state as raft


class Topic(Enum):
    """A part of Raft beyond elections and log replication."""

    SNAPSHOTS = "log compaction"
    MEMBERS = "membership changes"  # with learners, and with the transfer of leadership that ends some changes
    SESSIONS = "client sessions"
    READS = "reads"
    PRE_VOTE = "pre-vote"


EVERYTHING = frozenset(Topic)

_ACTIONS = {  # the kinds of random actions that lead to each topic; see check/fuzz/random_actions.py
    Topic.SNAPSHOTS: ("compact",),
    Topic.MEMBERS: ("boot", "learner", "joint", "single", "transfer"),
    Topic.SESSIONS: ("session",),
    Topic.READS: ("read", "lease"),
}
_SCENARIOS = {  # the scenarios in which each topic occurs, of those in which a random run may start
    Topic.SNAPSHOTS: ("needs_snapshot", "snapshot_over_a_stray_tail"),
    Topic.MEMBERS: ("joint_consensus_split", "single_server_bug", "two_changes_at_once"),
    Topic.SESSIONS: ("duplicate_command",),
    Topic.READS: ("read_of_a_new_leader",),
}
_JOINT_CONSENSUS = frozenset({"old", "is_joint", "learners"})  # attributes that matter only while members change


def restricted(mix: Mix, taught: Collection[Topic]) -> Mix:
    """Return the random runs of `mix` in which only the `taught` topics occur."""
    untaught = EVERYTHING.difference(taught)
    never = {kind: 0.0 for topic in untaught for kind in _ACTIONS.get(topic, ())}
    left_out = {name for topic in untaught for name in _SCENARIOS.get(topic, ())}
    scenarios = tuple(name for name in mix.scenarios if name not in left_out)
    return replace(mix, weights={**mix.weights, **never}, scenarios=scenarios)


def topics_attempted(names_used: Collection[str]) -> frozenset[Topic]:
    """Return the topics that code with these names handles of its own accord.

    An answer may ignore what has not been taught. But if it counts the votes of `configuration.old`, it is about joint
    consensus, and must get that right.
    """
    if _JOINT_CONSENSUS.isdisjoint(names_used):
        return frozenset()
    return frozenset({Topic.MEMBERS})


def topics_of(situation: Situation) -> frozenset[Topic]:
    """Return the topics that a student must know to handle a situation."""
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
