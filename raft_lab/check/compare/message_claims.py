"""Compare what Raft and another class send to servers and tell their clients; see the table in `claims.py`."""

import itertools
from collections import Counter

from raft_lab.check.compare.case import Case, Contrast, compare_values
from raft_lab.raft import messages as rpc
from raft_lab.raft.clients import ANSWERED
from raft_lab.raft.state import (
    Accepted,
    Answer,
    Applied,
    DiskWritten,
    HeartbeatTimeout,
    Leader,
    PendingRead,
    ReadDone,
    Rejected,
    State,
)
from raft_lab.sim.invariants.of_raft import reply_in_words

_VoteRequest = rpc.RequestVote | rpc.PreVote
_VoteReply = rpc.RequestVoteReply | rpc.PreVoteReply
_Replication = rpc.AppendEntries | rpc.InstallSnapshot
_ReplicationReply = rpc.AppendEntriesReply | rpc.InstallSnapshotReply


# Elections


def vote(case: Case) -> Contrast | None:
    """Compare the replies to a request for a vote. A free class may ignore an old request. Any may send more."""
    request = case.message
    if not isinstance(request, _VoteRequest):
        return None
    if case.is_free and case.is_stale and not case.actual.messages:
        return None
    name = case.before.id
    expected = next((sent for sent in case.expected.messages if isinstance(sent, _VoteReply)), None)
    replies = [sent for sent in case.actual.messages if isinstance(sent, _VoteReply) and sent.dst == request.src]
    if expected is None:  # because of leader stickiness
        return Contrast(f"{name} should ignore the request;", "your code replies to the request.") if replies else None
    if not case.actual.messages and (not expected.vote_granted or _asks_again(case)):
        return _not_one_reply(case, request)._replace(is_habit=True)
    if len(replies) != 1 or type(replies[0]) is not type(expected):
        return _not_one_reply(case, request)
    return _compare_vote_replies(case, expected, replies[0])


def _compare_vote_replies(case: Case, expected: _VoteReply, actual: _VoteReply) -> Contrast | None:
    name = case.before.id
    if expected.vote_granted and not actual.vote_granted:
        is_habit = _asks_again(case) and actual.term == expected.term
        return Contrast(f"{name} should grant the vote;", "your code refuses the vote.", is_habit)
    if actual.vote_granted and not expected.vote_granted:
        return Contrast(f"{name} should refuse the vote;", "your code grants the vote.")
    if actual.term == expected.term:
        return None
    # A granted pre-vote carries the term of its request, which the voter has not entered.
    which = "current" if expected.term == case.expected.state.current_term else "requested"
    return Contrast(f"The reply should carry the {which} term, {expected.term};", f"your reply has term {actual.term}.")


def _asks_again(case: Case) -> bool:
    """Return whether a candidate asks for a vote that it has already been given."""
    m, voter = case.message, case.before
    return isinstance(m, rpc.RequestVote) and (m.term, m.src) == (voter.current_term, voter.voted_for)


def _not_one_reply(case: Case, request: rpc.Message) -> Contrast:
    expected = f"{case.before.id} should send {request.src} one reply;"
    sent = case.actual.messages
    count = len(sent)
    if count == 0:
        return Contrast(expected, "your code sends nothing.")
    if count == 1:
        return Contrast(expected, f"your code sends {_with_article(sent[0])} to {sent[0].dst}.")
    return Contrast(expected, f"your code sends {count} messages.")


def campaign(case: Case) -> Contrast | None:
    """Compare the requests for votes. Each other voter must get one; a candidate may also ask other servers."""
    expected = {sent for sent in case.expected.messages if isinstance(sent, _VoteRequest)}
    actual = {sent for sent in case.actual.messages if isinstance(sent, _VoteRequest)}
    if missing := expected - actual:
        request = min(missing, key=lambda request: request.dst)
        return Contrast(
            f"{request.src} should send {request.dst} a {type(request).__name__} of term {request.term} "
            f"with lastLogIndex {request.last_log_index} and lastLogTerm {request.last_log_term};",
            f"your code sends {request.dst} no such {type(request).__name__}.",
        )
    asked_besides = {request.dst for request in actual - expected}  # the receivers of requests that Raft does not send
    if asked_besides and not expected:
        return Contrast(
            f"{case.before.id} should not ask for votes;", f"your code asks {min(asked_besides)} for a vote."
        )
    if asked_twice := asked_besides & {request.dst for request in expected}:
        return Contrast("Each voter should get one request;", f"your code sends {min(asked_twice)} two requests.")
    return None


# A follower's replies


def answer(case: Case) -> Contrast | None:
    """Compare the replies to AppendEntries and InstallSnapshot.

    A free class may ignore an old request; for others, that is a habit. A server may confirm a higher match_index, as
    far as its log is committed. With a refusal, it may give any hint that leads back, or none.
    """
    request = case.message
    if not isinstance(request, _Replication):
        return None
    sent = case.actual.messages
    if not sent and case.is_stale:
        return None if case.is_free else _not_one_reply(case, request)._replace(is_habit=True)
    if not sent and case.may_act_later:
        return None
    if len(sent) != 1 or sent[0].dst != request.src:
        return _not_one_reply(case, request)
    expected = next(reply for reply in case.expected.messages if isinstance(reply, _ReplicationReply))
    actual = sent[0]
    if isinstance(expected, rpc.AppendEntriesReply) and isinstance(actual, rpc.AppendEntriesReply):
        return _compare_append_replies(case, expected, actual)
    if isinstance(expected, rpc.InstallSnapshotReply) and isinstance(actual, rpc.InstallSnapshotReply):
        return _compare_snapshot_replies(case, expected, actual)
    return _not_one_reply(case, request)


def _compare_append_replies(
    case: Case, expected: rpc.AppendEntriesReply, actual: rpc.AppendEntriesReply
) -> Contrast | None:
    name = case.before.id
    if expected.success and not actual.success:
        return Contrast(f"{name} should accept this AppendEntries;", "your code refuses the AppendEntries.")
    if actual.success and not expected.success:
        return Contrast(f"{name} should refuse this AppendEntries;", "your code accepts the AppendEntries.")
    if actual.term != expected.term:
        return _wrong_term(expected, actual)
    if expected.success:
        return _compare_match_index(case, expected, actual)
    return None if case.is_stale else _compare_hints(case, expected, actual)


def _compare_snapshot_replies(
    case: Case, expected: rpc.InstallSnapshotReply, actual: rpc.InstallSnapshotReply
) -> Contrast | None:
    if actual.term != expected.term:
        return _wrong_term(expected, actual)
    is_refused = expected.match_index == 0
    return None if is_refused else _compare_match_index(case, expected, actual)


def _wrong_term(expected: _ReplicationReply, actual: _ReplicationReply) -> Contrast:
    return Contrast(f"The reply should carry the current term, {expected.term};", f"your reply has term {actual.term}.")


def _compare_match_index(case: Case, expected: _ReplicationReply, actual: _ReplicationReply) -> Contrast | None:
    """Allow a higher match_index than Raft's up to commit_index, because every leader has the committed entries."""
    highest = max(expected.match_index, case.expected.state.commit_index)
    if expected.match_index <= actual.match_index <= highest:
        return None
    return Contrast(
        f"The reply's match_index should be {expected.match_index};",
        f"your reply has match_index {actual.match_index}.",
    )


def _compare_hints(case: Case, expected: rpc.AppendEntriesReply, actual: rpc.AppendEntriesReply) -> Contrast | None:
    """Check that a refusal names the refused index, and suggests no later entry to try next.

    A free class may also suggest a later one, up to the first entry that its log lacks.
    """
    refused_index = expected.prev_log_index
    if actual.prev_log_index != refused_index:
        return Contrast(
            f"The reply's prev_log_index should be {refused_index};",
            f"your reply has prev_log_index {actual.prev_log_index}.",
        )
    highest = refused_index
    if case.is_free:  # hashicorp/raft always names the end of the log
        highest = max(highest, case.before.log.last_index + 1)
    if 0 <= actual.conflict_index <= highest:
        return None
    return Contrast(
        f"The reply's conflict_index should be at most {refused_index};",
        f"your reply has conflict_index {actual.conflict_index}.",
    )


def disk(case: Case) -> Contrast | None:
    """Check that votes, campaigns and acknowledgements wait until the state behind them is on disk. More may wait."""
    state = case.actual.state
    earlier = () if isinstance(case.situation.event, DiskWritten) else case.before.waiting
    held_back = Counter(state.waiting) - Counter(earlier)  # an equal reply may still wait from an earlier step
    for sent in case.actual.messages:
        if sent not in held_back and _promises_more_than_the_disk(sent, state):
            expected = f"{sent.src} should write to disk before it sends {_with_article(sent)};"
            return Contrast(expected, f"your code sends {_with_article(sent)} before the disk is written.")
    return None


def _promises_more_than_the_disk(message: rpc.Message, state: State) -> bool:
    written = state.disk
    if written is None:  # nothing is being written, so the whole state is on disk
        return False
    match message:
        case rpc.RequestVote() | rpc.RequestVoteReply(vote_granted=True):
            return (written.current_term, written.voted_for) != (state.current_term, state.voted_for)
        case rpc.AppendEntriesReply(success=True) | rpc.InstallSnapshotReply():
            return written.current_term != state.current_term or message.match_index > state.durable_index
    return False


# A leader's messages


def sending(case: Case) -> Contrast | None:
    """Check that everything the class sends is true, and that it was the server's turn to send it.

    A leader chooses when it sends entries and how many. It may name a lower leader_commit, and send extra heartbeats.
    """
    for sent in case.actual.messages:
        if contrast := _check_message(case, sent):
            return contrast
    return _check_handover(case)


def _check_handover(case: Case) -> Contrast | None:
    """Check that a leader tells its successor to start an election when Raft does."""
    if not case.expected.state.is_leader:
        return None  # a leader that leaves the cluster need not appoint a successor
    for sent in case.expected.messages:
        if isinstance(sent, rpc.TimeoutNow) and sent not in case.actual.messages:
            return Contrast(f"{case.before.id} should send {sent.dst} a TimeoutNow;", "your code sends no TimeoutNow.")
    return None


def _check_message(case: Case, sent: rpc.Message) -> Contrast | None:
    if isinstance(sent, _VoteRequest):
        return None  # `campaign` checks these
    if isinstance(sent, _Replication):
        raft_replicates = any(isinstance(message, _Replication) for message in case.expected.messages)
        if raft_replicates or case.actual.state.is_leader:
            return _check_against_sender(sent, case.actual.state)
        return Contrast("Only a leader should send entries;", f"your code sends {sent.dst} {_with_article(sent)}.")
    if any(type(message) is type(sent) and message.dst == sent.dst for message in case.expected.messages):
        return None
    return Contrast(
        f"{case.before.id} should not send {sent.dst} {_with_article(sent)};", f"your code sends {_with_article(sent)}."
    )


def _check_against_sender(sent: _Replication, sender: State) -> Contrast | None:
    """Check that entries or a snapshot agree with the sender's term and log."""
    if sent.term != sender.current_term:
        expected = f"A message should carry its sender's term, {sender.current_term};"
        return Contrast(expected, f"your message has term {sent.term}.")
    if isinstance(sent, rpc.AppendEntries):
        return _check_entries(sent, sender)
    if sent.snapshot != sender.log.snapshot:
        return Contrast(
            "The leader should send its own snapshot;", "your code sends another snapshot than the leader's."
        )
    return None


def _check_entries(sent: rpc.AppendEntries, sender: State) -> Contrast | None:
    log = sender.log
    index = sent.prev_log_index
    if not log.snapshot.last_included_index <= index <= log.last_index:
        return Contrast(
            "prev_log_index should be the index of an entry in the leader's log;",
            f"your message has prev_log_index {index}.",
        )
    if sent.prev_log_term != log.term(index):
        expected = f"prev_log_term should be that of entry {index}, {log.term(index)};"
        return Contrast(expected, f"your message has prev_log_term {sent.prev_log_term}.")
    if sent.entries != log.after(index, len(sent.entries)):
        return Contrast(
            f"The message should contain the log's entries from {index + 1} on;",
            "your message has other entries than the log.",
        )
    if sent.leader_commit > sender.commit_index:
        return Contrast(
            f"leader_commit should be at most {sender.commit_index};",
            f"your message has leader_commit {sent.leader_commit}, although that entry is not committed.",
        )
    return None


def heartbeat(case: Case) -> Contrast | None:
    """Check that a new leader and every heartbeat reach all members."""
    is_elected = case.expected.state.is_leader and not case.before.is_leader
    if not (is_elected or isinstance(case.situation.event, HeartbeatTimeout)):
        return None
    expected = {sent.dst for sent in case.expected.messages if isinstance(sent, _Replication)}
    actual = {sent.dst for sent in case.actual.messages if isinstance(sent, _Replication)}
    skipped = expected - actual
    if not skipped:
        return None
    leader = "A new leader" if is_elected else "The leader"
    return Contrast(f"{leader} should send every server a heartbeat;", f"your code sends {min(skipped)} no heartbeat.")


def _with_article(message: rpc.Message) -> str:
    name = type(message).__name__
    return f"an {name}" if name.startswith(("A", "I")) else f"a {name}"


# Clients


def clients(case: Case) -> Contrast | None:
    """Compare what clients and administrators are told.

    A refusal may give any reason, and need not name a leader. If a repeated command was answered so long ago that Raft
    has forgotten the reply, any reply is right. Reads may be answered in any order.
    """
    if case.expected.state.is_leader and not case.actual.state.is_leader:
        return None  # it has stepped down after a handover, and its clients ask the next leader
    if contrast := _compare_answered_reads(case):
        return contrast
    answers = (sorted(outcome.answers, key=_name_of_read) for outcome in (case.expected, case.actual))
    for expected, actual in itertools.zip_longest(*answers):
        if _is_as_good(expected, actual):
            continue
        in_raft, with_own_code = _answer_in_words(expected), _answer_in_words(actual)
        if with_own_code == in_raft:  # the words leave out the data of a read, and the details of a reply
            with_own_code = "gets another answer"
        return Contrast(f"In Raft, the client {in_raft};", f"with your code, the client {with_own_code}.")
    return None


def _name_of_read(answer: Answer) -> str:
    return str(answer.id) if isinstance(answer, ReadDone) else ""


def _compare_answered_reads(case: Case) -> Contrast | None:
    """Check that no read is answered twice. If several wait, name the first that only one class answers."""
    answered = [name for name in map(_name_of_read, case.actual.answers) if name]
    if len(set(answered)) < len(answered):
        return Contrast("Each read should be answered once;", "your code answers a read twice.")
    role = case.before.role
    if not isinstance(role, Leader) or len(role.reads) < 2:
        return None
    expected, actual = (set(map(_name_of_read, outcome.answers)) for outcome in (case.expected, case.actual))
    for read in role.reads:
        if read.id in expected - actual:
            return Contrast(
                f"The read of round {read.round} should now be answered;",
                f"your code lets the read of round {read.round} wait.",
            )
        if read.id in actual - expected:
            return Contrast(
                f"The read of round {read.round} should still wait;",
                f"your code answers the read of round {read.round}.",
            )
    return None


def _is_as_good(expected: Answer | None, actual: Answer | None) -> bool:
    if isinstance(expected, Rejected) and isinstance(actual, Rejected):
        return actual.leader_id in (expected.leader_id, None)
    if isinstance(expected, Applied) and isinstance(actual, Applied) and expected.reply == ANSWERED:
        return actual.index == expected.index
    return actual == expected


def _answer_in_words(answer: Answer | None) -> str:
    match answer:
        case Accepted(index, term):
            return f"learns that its request is entry {index} of term {term}"
        case Rejected(leader_id):
            return f"is rejected and redirected to {leader_id}" if leader_id else "is rejected"
        case Applied(index, _, reply):
            return f"gets {reply_in_words(reply)} for entry {index}"
        case ReadDone(_, index):
            return f"reads the state as of entry {index}"
    return "gets no reply yet"


def reads(case: Case) -> Contrast | None:
    """Compare the heartbeat rounds that strong reads wait for, on a leader and in a follower's replies.

    A leader may number more rounds, may set the read index only when it needs it, and may ignore leases.
    """
    expected = case.expected.state.role
    actual = case.actual.state.role
    if isinstance(expected, Leader) and isinstance(actual, Leader):
        if contrast := _compare_waiting_reads(expected, actual):
            return contrast
        if contrast := _compare_acknowledged_rounds(expected, actual):
            return contrast
    return _compare_rounds_in_replies(case)


def _compare_waiting_reads(expected: Leader, actual: Leader) -> Contrast | None:
    if actual.round < expected.round:
        return Contrast(
            f"The read should start heartbeat round {expected.round};", f"your code stays at round {actual.round}."
        )
    waiting = {read.id: read for read in actual.reads}
    for read in expected.reads:
        kept = waiting.get(read.id)
        if kept is None or not _waits_long_enough(kept, read):
            return Contrast(
                f"The read should wait for heartbeat round {read.round};",
                f"your code does not wait for round {read.round}.",
            )
    return None


def _waits_long_enough(actual: PendingRead, expected: PendingRead) -> bool:
    """Return whether a read waits for Raft's round or a later one, and has Raft's read index or none yet (0)."""
    return actual.round >= expected.round and actual.index in (0, expected.index)


def _compare_acknowledged_rounds(expected: Leader, actual: Leader) -> Contrast | None:
    for peer in sorted(expected.progress.keys() & actual.progress.keys()):
        correct = expected.progress[peer]
        noted = actual.progress[peer]
        if noted.acked_round != correct.acked_round:
            return compare_values(f"The acked_round of {peer}", correct.acked_round, noted.acked_round)
        if noted.acked_at > correct.acked_at:  # an earlier time only shortens the lease
            return compare_values(f"The acked_at of {peer}", correct.acked_at, noted.acked_at)
    return None


def _compare_rounds_in_replies(case: Case) -> Contrast | None:
    expected = next((sent for sent in case.expected.messages if isinstance(sent, _ReplicationReply)), None)
    actual = next((sent for sent in case.actual.messages if isinstance(sent, _ReplicationReply)), None)
    if expected is None or actual is None:
        return None
    if actual.round != expected.round:
        return Contrast(
            f"The reply should carry the round of its request, {expected.round};",
            f"your reply has round {actual.round}.",
        )
    return _compare_lease_starts(case, expected, actual)


def _compare_lease_starts(case: Case, expected: _ReplicationReply, actual: _ReplicationReply) -> Contrast | None:
    """Check a reply's `sent_at`. The leader's lease begins then, so an earlier time is safe, and a later one is not."""
    request = case.message
    if not isinstance(request, _Replication):
        return None
    # A reply may return the time of its request even where Raft's does not, but not to a leader of an old term.
    latest = expected.sent_at if case.is_stale else request.sent_at
    if actual.sent_at > latest:
        return Contrast(
            "The reply's sent_at should be that of its request;", f"your reply has sent_at {actual.sent_at}."
        )
    return None
