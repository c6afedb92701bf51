"""Recognize steps that differ from Raft's in many ways at once, but are still right. No claim is checked for them.

A *free* class may do anything that a single step cannot judge; see `Case.is_free`.
"""

from dataclasses import replace

from raft_lab.check.compare.case import Case
from raft_lab.check.compare.message_claims import sending
from raft_lab.raft import Entry, Noop, messages as rpc
from raft_lab.raft.state import Follower, HeartbeatTimeout, Leader, Outcome, ReadDone, Restart


def is_allowed(case: Case) -> bool:
    """Return whether the class has made one of these choices."""
    choices = (
        _commits_more,
        _commits_no_noop,
        _commits_at_the_heartbeat,
        _appends_more_noops,
        _repeats_its_vote,
        _saves_its_leader_as_its_vote,
        _reads_before_its_commit,
        _waits,
        _sends_own_messages_instead,
    )
    return any(has_chosen(case) for has_chosen in choices)


def leads_without_noop(case: Case) -> bool:
    """Return whether a new leader of a free class leaves its log as it is. Figure 2 has no no-op."""
    is_elected = case.expected.state.is_leader and case.actual.state.is_leader and not case.before.is_leader
    return case.is_free and is_elected and case.actual.state.log == case.before.log


def _commits_more(case: Case) -> bool:
    """Return whether the class's commit_index is above Raft's, but still covers only committed entries."""
    return case.expected.state.commit_index < case.actual.state.commit_index <= _certainly_committed(case)


def _certainly_committed(case: Case) -> int:
    """Return the last index that the class can know to be committed, although Raft does not count it yet; or 0."""
    before = case.before
    actual = case.actual.state
    if (
        isinstance(case.situation.event, Restart) and before.extra
    ):  # it may have kept commit_index in a field of its own
        return actual.log.last_index
    if case.is_crash:  # what was committed before stays committed, as far as the log still has it
        index = min(before.commit_index, actual.log.last_index)
        return index if (case.is_free or _restarts_properly(case)) and actual.log.same_prefix(before.log, index) else 0
    if isinstance(actual.role, Leader) and (case.is_free or _applies_all(case)):
        # An entry that every member stores is safe, whatever its term.
        return min((peer.match_index for peer in actual.role.progress.values()), default=0)
    return 0


def _restarts_properly(case: Case) -> bool:
    """Return whether a follower restarts with Raft's disk, and with a state machine that fits its last_applied."""
    expected, actual = case.expected.state, case.actual.state
    fitting = [(state.last_applied, state.machine) for state in (case.before, expected)]
    fits = (actual.last_applied, actual.machine) in fitting
    return fits and actual.on_disk == expected.on_disk and isinstance(actual.role, Follower)


def _applies_all(case: Case) -> bool:
    """Return whether the class has applied all that it has committed, and has Raft's term, vote and entries."""
    expected, actual = case.expected.state, case.actual.state
    if not expected.commit_index <= actual.commit_index == actual.last_applied <= expected.log.last_index:
        return False
    if not actual.log.same_prefix(expected.log, expected.log.last_index):
        return False
    raft = case.raft(replace(expected, commit_index=actual.commit_index))
    raft.apply_committed()
    return (raft.current_term, raft.voted_for, raft.machine) == (actual.current_term, actual.voted_for, actual.machine)


def _commits_no_noop(case: Case) -> bool:
    """Return whether the only server of a cluster commits less than Raft, because it has no no-op to commit."""
    return case.actual.state.commit_index < case.expected.state.commit_index and leads_without_noop(case)


def _commits_at_the_heartbeat(case: Case) -> bool:
    """Return whether a leader that ends a change waits for its next heartbeat to commit what the new list allows."""
    expected, actual = case.expected, case.actual
    has_ended_a_change = case.before.configuration.is_joint and not actual.state.configuration.is_joint
    lags = case.before.log.configuration_index <= actual.state.commit_index < expected.state.commit_index
    if not (has_ended_a_change and lags and actual.state.is_leader) or sending(case):
        return False
    later = case.raft.step(actual.state, HeartbeatTimeout(), case.situation.now)
    return (later.state, actual.answers + later.answers) == (expected.state, expected.answers)


def _appends_more_noops(case: Case) -> bool:
    """Return whether a new leader has Raft's log, followed by more no-ops."""
    expected = case.expected.state
    actual = case.actual.state
    was_leader = case.before.is_leader and case.before.current_term == actual.current_term
    if was_leader or not (expected.is_leader and actual.is_leader):
        return False
    extra_indexes = range(expected.log.last_index + 1, actual.log.last_index + 1)
    if not extra_indexes:
        return False
    has_compacted_extra_entries = extra_indexes.start < actual.log.first_index
    if has_compacted_extra_entries or not actual.log.same_prefix(expected.log, expected.log.last_index):
        return False
    noop = Entry(actual.current_term, Noop())
    return all(actual.log.entry(index) == noop for index in extra_indexes)


def _repeats_its_vote(case: Case) -> bool:
    """Return whether a server grants a vote again, although its log has grown since. That adds no new vote."""
    before, request = case.before, case.message
    if not isinstance(request, rpc.RequestVote) or (request.term, request.src) != (
        before.current_term,
        before.voted_for,
    ):
        return False
    refusal = rpc.RequestVoteReply(before.id, request.src, request.term, vote_granted=False)
    grants_instead = case.expected.messages == (refusal,) and case.actual.messages == (
        replace(refusal, vote_granted=True),
    )
    return grants_instead and case.actual.state == case.expected.state


def refuses_after_the_election(case: Case) -> bool:
    """Return whether a follower refuses a vote in a term whose leader it knows, as in etcd. No vote matters then."""
    before, request = case.before, case.message
    if not isinstance(request, rpc.RequestVote) or request.term != before.current_term or before.leader_id is None:
        return False
    refusal = rpc.RequestVoteReply(before.id, request.src, request.term, vote_granted=False)
    return bool(case.expected.messages) and case.actual == Outcome(before, (refusal,))


def _saves_its_leader_as_its_vote(case: Case) -> bool:
    """Return whether a follower that has not voted restarts with a vote for its leader, which has already won."""
    before = case.before
    if not case.is_crash or before.voted_for is not None or before.disk is not None:
        return False
    return case.actual.state == replace(case.expected.state, voted_for=before.leader_id)


def _reads_before_its_commit(case: Case) -> bool:
    """Return whether a new leader answers confirmed reads, because it has applied all entries of earlier terms."""
    state = case.expected.state
    if not isinstance(state.role, Leader) or not state.role.reads:
        return False
    if state.last_applied < state.log.last_index_of_term(state.current_term - 1):
        return False
    raft = case.raft(state)
    confirmed = raft.quorum_min(raft.acked_round)
    ready = [read for read in state.role.reads if read.round <= confirmed]
    after = replace(state, role=replace(state.role, reads=state.role.reads[len(ready) :]))
    answers = (*case.expected.answers, *(ReadDone(read.id, state.last_applied, state.machine.data) for read in ready))
    return case.actual == replace(case.expected, state=after, answers=answers)


def _waits(case: Case) -> bool:
    """Return whether the class stays silent, and may have good reasons.

    That cannot do harm, because messages get lost and servers crash. Only runs can show whether there is progress.
    """
    if case.actual.messages:
        return False
    if case.expected.answers or case.is_crash:  # a client's answer and a crash cannot be put off
        return False
    if _refuses_vote_in_silence(case):
        return True
    return (case.may_act_later or _sticks_to_its_leader(case)) and _does_nothing(case)


def _sends_own_messages_instead(case: Case) -> bool:
    """Return whether a free class sends only its own messages, and either keeps its state or reaches Raft's.

    These messages may do the work of Raft's, so only whole runs can judge them.
    """
    expected, actual = case.expected, case.actual
    if not case.sends_own or actual.messages:
        return False
    if _does_nothing(case) and not actual.answers:
        return True
    state = replace(actual.state, extra=expected.state.extra, waiting=expected.state.waiting)
    return state == expected.state and actual.answers == expected.answers


def _refuses_vote_in_silence(case: Case) -> bool:
    """Return whether Raft refuses a vote, and a free class reaches the same state but does not send the refusal."""
    if not (case.is_free and isinstance(case.message, rpc.RequestVote | rpc.PreVote)):
        return False
    for reply in case.expected.messages:
        is_refusal = isinstance(reply, rpc.RequestVoteReply | rpc.PreVoteReply) and not reply.vote_granted
        if not is_refusal:
            return False
    expected = case.expected.state
    # Raft's refusal may be waiting for the disk, which makes it part of the state.
    return replace(case.actual.state, waiting=expected.waiting) == expected


def _sticks_to_its_leader(case: Case) -> bool:
    """Return whether a free class may ignore a candidate because it knows a leader (dissertation 4.2.3)."""
    request = case.message
    is_ordinary_request = isinstance(request, rpc.RequestVote) and not request.disrupt
    return case.is_free and is_ordinary_request and case.before.leader_id is not None


def _does_nothing(case: Case) -> bool:
    """Return whether the state is unchanged, except that the class may use its own fields or step down."""
    before = case.before
    # Undo the two changes that are allowed, and see whether any other is left.
    state = replace(case.actual.state, extra=before.extra)
    if state.role == Follower():
        state = replace(state, role=before.role)
    return state == before
