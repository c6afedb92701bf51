"""Make the small situations that Raft's own servers get into late or never, but other correct servers may.

`make_state(2, (1, 1))` is S1 in term 2, with two entries of term 1. `make_leader` takes the same two arguments, and
then the match_index of each follower.
"""

from collections.abc import Iterator
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.check.compare.situations.situation import (
    FIVE,
    FOUR,
    JOINT,
    THREE,
    WITH_LEARNER,
    Situation,
    entries,
    make_leader,
    make_state,
)
from raft_lab.raft import Command, Configuration, Entry, Log, Noop, Snapshot, messages as rpc, state as raft
from raft_lab.raft.machine import Machine, Session
from raft_lab.raft.state import Follower, Leader, PendingRead, Progress, State


def rare_situations() -> Iterator[Situation]:
    """Yield all these situations. Each happens to S1."""
    for state, message in (*_votes(), *_to_followers(), *_replies()):
        yield Situation(state, raft.Receive(message))
    yield from _requests()
    yield from _learners()
    yield from _unsafe_reads()


def _votes() -> Iterator[tuple[State, rpc.Message]]:
    # The candidate was told to start an election, but its log is behind.
    for term in (1, 2):
        state = make_state(1, (1,), role=Follower("S3"))
        yield state, rpc.RequestVote("S2", "S1", term=term, last_log_index=0, last_log_term=0, disrupt=True)
    # A handler that compares terms as texts would take term 10 to be older than term 9.
    yield make_state(9, (9,)), rpc.RequestVote("S2", "S1", term=11, last_log_index=1, last_log_term=10)
    # The leader of term 1 has appended more entries than any run could. A newer term counts for more all the same.
    yield make_state(2, (2,)), rpc.RequestVote("S2", "S1", term=3, last_log_index=10**12 + 1, last_log_term=1)
    # The voter's log is only a snapshot.
    state = make_state(1, (1,), commit=1, snapshot=1)
    yield state, rpc.RequestVote("S2", "S1", term=2, last_log_index=0, last_log_term=0)
    # The candidate is a new member, which the voter does not know yet.
    yield make_state(1), rpc.RequestVote("S4", "S1", term=2, last_log_index=2, last_log_term=1)
    # The vote completes a majority of five, or only one half of a joint majority.
    for configuration in (FIVE, JOINT):
        role = raft.Candidate(frozenset({"S1", "S3"}))
        state = make_state(1, voted_for="S1", role=role, configuration=configuration)
        yield state, rpc.RequestVoteReply("S2", "S1", term=1, vote_granted=True)
    # The leader tells the server to start an election.
    for state in (make_state(1, (1,), role=Follower("S2")), make_state(2, (1,))):
        yield state, rpc.TimeoutNow("S2", "S1", term=1)
        yield state, rpc.TimeoutNow("S2", "S1", term=2)
    yield make_leader(1, (1,), {"S2": 0}), rpc.TimeoutNow("S2", "S1", term=2)
    # A follower hears from its leader, and learns of a higher term from a late reply to its own campaign.
    state = make_state(1, (1,), role=Follower("S3", in_touch=True))
    yield state, rpc.RequestVoteReply("S2", "S1", term=2, vote_granted=False)


_SESSION = (Entry(1, Command("hello", "Dan")), Entry(1, Command("add x 1", "Dan", 1)))
_SESSION_AND_CHANGE = (*_SESSION, Entry(1, Configuration(frozenset({"S1", "S2"}))))


def _with_log(*log: Entry, commit: int = 0, snapshot: int = 0) -> State:
    return make_state(1, log=Log(Snapshot(THREE), log), commit=commit, snapshot=snapshot)


def _to_followers() -> Iterator[tuple[State, rpc.Message]]:
    # A bare heartbeat shows that the follower lacks an entry. Our own leaders would send entries, too.
    state = make_state(1)
    message = rpc.AppendEntries(
        "S2", "S1", term=1, prev_log_index=1, prev_log_term=1, entries=(), leader_commit=0, round=1
    )
    yield state, message
    # A client repeats a read whose result, None, was lost. It must get None again, although the key is set by now.
    question = Entry(1, Command("get y", "Dan", 2))
    state = _with_log(*_SESSION, question, Entry(1, Command("set y 1")), question)
    yield state, rpc.AppendEntries("S2", "S1", term=1, prev_log_index=5, prev_log_term=1, entries=(), leader_commit=5)
    # A command is applied after a later one of the same client.
    machine = Machine(FrozenMap({"x": "ab"}), FrozenMap({"Dan": Session(2, "ab")}))
    state = replace(_with_log(*entries((1,)), _SESSION[1], commit=1), machine=machine)
    yield state, rpc.AppendEntries("S2", "S1", term=1, prev_log_index=2, prev_log_term=1, entries=(), leader_commit=2)
    # A snapshot has a session or another configuration. Some followers have more than the snapshot.
    yield _snapshot_arrives(snapshot_index=2, log_length=0)
    yield _snapshot_arrives(snapshot_index=3, log_length=0)
    yield _snapshot_arrives(snapshot_index=1, log_length=1)
    yield _snapshot_arrives(snapshot_index=1, log_length=2)
    yield _snapshot_arrives(snapshot_index=1, log_length=2, commit=2)
    # The follower has the snapshot's command, which gives another result if it is applied once more.
    addition = Entry(1, Command("add x 1"))
    snapshot = _with_log(addition, commit=1, snapshot=1).log.snapshot
    yield _with_log(addition), rpc.InstallSnapshot("S2", "S1", term=1, snapshot=snapshot)


def _snapshot_arrives(snapshot_index: int, log_length: int, commit: int = 0) -> tuple[State, rpc.Message]:
    """Return a follower with the first entries of `_SESSION_AND_CHANGE`, and a snapshot of the same log for it."""
    snapshot = _with_log(*_SESSION_AND_CHANGE, commit=snapshot_index, snapshot=snapshot_index).log.snapshot
    state = _with_log(*_SESSION_AND_CHANGE[:log_length], commit=commit)
    return state, rpc.InstallSnapshot("S2", "S1", term=1, snapshot=snapshot)


def _replies() -> Iterator[tuple[State, rpc.Message]]:
    # The reply is to the same leader, but in an earlier term.
    state = make_leader(2, (2,), {"S2": 0, "S3": 0})
    yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=1)
    # Two of four servers store an entry, which is one too few.
    state = make_leader(1, (1,), {"S2": 0, "S3": 0, "S4": 0}, configuration=FOUR)
    yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=1)
    # A leader has committed more than its match_indexes show now. Its commit_index must not go back (Figure 2).
    state = make_leader(1, (1, 1), {"S2": 0, "S3": 0}, commit=2)
    yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=1)
    # A new leader knows less about the others than its snapshot shows.
    state = make_leader(2, (1, 2), {"S2": 0, "S3": 0}, commit=1, snapshot=1)
    yield state, rpc.AppendEntriesReply("S2", "S1", term=2, success=True)
    # S3 needs an entry that the leader has compacted.
    role = Leader(FrozenMap({"S2": Progress(2, 1), "S3": Progress(2)}))
    state = make_state(1, (1,), voted_for="S1", role=role, commit=1, snapshot=1)
    message = rpc.AppendEntriesReply(
        "S3", "S1", term=1, success=False, match_index=0, prev_log_index=1, conflict_index=1
    )
    yield state, message
    # A read is confirmed while a later entry is not committed yet.
    reading = Leader(round=1, reads=(PendingRead("r", 1, 1),))
    state = make_leader(1, (1, 1), {"S2": 1, "S3": 0}, commit=1, role=reading)
    yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=1, round=1)
    # A read is confirmed by a majority of the new members, but not of the old ones.
    progress = dict.fromkeys(("S2", "S3", "S5"), Progress(4, 3)) | {"S4": Progress(4, 3, acked_round=1)}
    role = Leader(FrozenMap(progress), round=1, reads=(PendingRead("r", 1, 3),))
    state = make_state(1, (1, 1, 1), voted_for="S1", role=role, commit=3, configuration=JOINT)
    yield state, rpc.AppendEntriesReply("S5", "S1", term=1, success=True, match_index=3, round=1)
    # A joint configuration with a learner is committed.
    change = Configuration(frozenset({"S1", "S2"}), THREE.voters, frozenset({"S4"}))
    log = Log(Snapshot(THREE), [*entries((1,)), Entry(1, change)])
    state = make_leader(1, (), {"S2": 1, "S3": 0, "S4": 0}, commit=1, log=log)
    yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=2)
    # A new leader has got the joint configuration in a snapshot, and must still end the change.
    state = make_leader(2, (), {"S2": 0, "S3": 0, "S4": 0}, commit=2, snapshot=2, log=log.append(Entry(2, Noop())))
    yield state, rpc.AppendEntriesReply("S2", "S1", term=2, success=True, match_index=3)
    # A removed leader learns that the change is committed, or only an entry before it.
    for before in ((1,), (1, 1)):
        log = Log(Snapshot(THREE), [*entries(before), Entry(1, Configuration(frozenset({"S2", "S3"})))])
        state = make_leader(1, (), {"S2": 1, "S3": 2}, commit=1, log=log)
        yield state, rpc.AppendEntriesReply("S2", "S1", term=1, success=True, match_index=2)


def _requests() -> Iterator[Situation]:
    # Nothing is applied yet, so there is nothing to compact.
    yield Situation(make_state(2, (1,)), raft.Compact())
    # The log has a session, or a configuration that is not applied yet.
    yield Situation(_with_log(*_SESSION, commit=2), raft.Compact())
    yield Situation(_with_log(*_SESSION_AND_CHANGE, commit=1), raft.Compact())
    # The same, but smaller than any joint configuration, so that a verdict in lesson 03 shows a single list of voters.
    yield Situation(_with_log(_SESSION[0], _SESSION_AND_CHANGE[-1], commit=1), raft.Compact())
    # The successor did not take over in time, but may still do so.
    state = make_leader(1, (1,), {"S2": 1, "S3": 1}, commit=1, role=Leader(transferee="S2", asked_over=True))
    yield Situation(state, raft.QuorumTimeout())
    # An administrator asks to replace one voter with another in a single step.
    members = Configuration(THREE.voters, learners=frozenset({"S4"}))
    role = Leader(FrozenMap(dict.fromkeys(("S2", "S3", "S4"), Progress(2, 1, rounds=1))))
    state = make_state(1, (1,), voted_for="S1", role=role, commit=1, configuration=members)
    yield Situation(state, raft.ChangeConfiguration(frozenset({"S1", "S3", "S4"}), single=True))


def _learners() -> Iterator[Situation]:
    # A learner does not start an election, even while a change is not committed.
    as_learner = Configuration(frozenset({"S2", "S3"}), learners=frozenset({"S1"}))
    change = Entry(1, replace(as_learner, learners=frozenset({"S1", "S4"})))
    for log in (Log(Snapshot(as_learner), entries((1,))), Log(Snapshot(as_learner), [change])):
        yield Situation(make_state(1, log=log), raft.ElectionTimeout())
        yield Situation(make_state(1, log=log), raft.Receive(rpc.TimeoutNow("S2", "S1", term=1)))
    # Only a learner has answered the leader, which is no quorum.
    role = Leader(in_touch=frozenset({"S4"}))
    state = make_leader(1, (1,), {"S2": 1, "S3": 1, "S4": 1}, commit=1, role=role, configuration=WITH_LEARNER)
    yield Situation(state, raft.QuorumTimeout())


def _unsafe_reads() -> Iterator[Situation]:
    # The leader has told a successor to take over. Even after it has stopped waiting, that message may still arrive.
    just_answered = FrozenMap(dict.fromkeys(("S2", "S3"), Progress(2, 1, acked_at=0)))
    for successor in ("S2", None):
        role = Leader(just_answered, transferee=successor, asked_over=True)
        yield Situation(make_state(1, (1,), voted_for="S1", role=role, commit=1), raft.ReadRequest("r", "lease"))
    # The leader and two learners are a majority of the members, but not of the voters. The log is long, so that a class
    # that counts learners everywhere is first shown a commit.
    members = Configuration(THREE.voters, learners=frozenset({"S4", "S5"}))
    progress = dict.fromkeys(("S2", "S3", "S5"), Progress(5, 4)) | {"S4": Progress(5, 4, acked_round=1)}
    role = Leader(FrozenMap(progress), round=1, reads=(PendingRead("r", 1, 4),))
    state = make_state(1, (1, 1, 1, 1), voted_for="S1", role=role, commit=4, configuration=members)
    reply = rpc.AppendEntriesReply("S5", "S1", term=1, success=True, match_index=4, round=1)
    yield Situation(state, raft.Receive(reply))
