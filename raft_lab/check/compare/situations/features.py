"""Say what sets a situation apart from others, so that a check need not try thousands that are alike.

The features only choose among situations. They never decide whether an answer is right.
"""

from bisect import bisect_right
from typing import NamedTuple

from raft_lab.check.compare.situations.situation import Situation
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.raft import Command, Configuration, Log, State, messages as rpc
from raft_lab.raft.state import Candidate, Leader, Receive

_STEPS_OF_SCALE = (1, 2, 3, 5, 10, 30, 100, 257)

_Reply = rpc.AppendEntriesReply | rpc.InstallSnapshotReply


class Features(NamedTuple):
    """What sets a situation apart.

    Attributes:
        deciding: the facts on which Raft's rule depends.
        details: other facts, on which a wrong answer may depend.
    """

    deciding: tuple[object, ...]
    details: tuple[object, ...] = ()


def features_of(situation: Situation, subject: Topic | None) -> Features:
    """Return the features of a situation of Raft's own runs that matter in an exercise on this `subject`."""
    state, event = situation.state, situation.event
    message = event.message if isinstance(event, Receive) else None
    if isinstance(message, rpc.RequestVote):
        return _of_a_vote(state, message)
    if isinstance(message, rpc.RequestVoteReply):
        return _of_a_tally(state, message)
    if message is not None:
        newer = message.term - state.current_term
        if newer < 0 or (isinstance(message, _Reply) and (newer or not state.is_leader)):
            return Features(("of another term", type(message), type(state.role), max(-2, min(newer, 1))))
    if subject is Topic.SESSIONS:
        return _of_sessions(state, message)
    if isinstance(message, rpc.AppendEntries):
        return _of_entries(state, message)
    if isinstance(message, rpc.InstallSnapshot):
        return _of_a_snapshot(state, message)
    if isinstance(state.role, Leader):
        reply = message if isinstance(message, _Reply) else None
        if subject is Topic.READS:
            return _of_reads(state, state.role, reply)
        if reply is not None:
            describe = _of_a_change if subject is Topic.MEMBERS else _of_a_commit
            return describe(state, state.role, reply)
    return _of_a_server(state, type(message or event))


def _of_a_vote(state: State, request: rpc.RequestVote) -> Features:
    log = state.log
    newer = request.term - state.current_term
    later, longer = request.last_log_term - log.last_term, request.last_log_index - log.last_index
    vote = None if newer > 0 or not state.voted_for else (state.voted_for == request.src, state.voted_for == state.id)
    details = (
        _scale(newer),
        _scale(later),
        _scale(longer),
        _scale(log.last_index),
        _scale(request.term - request.last_log_term),
        (len(str(log.last_term)), len(str(request.last_log_term))),
        (len(str(log.last_index)), len(str(request.last_log_index))),
        (_sign(state.commit_index), _sign(request.last_log_index - state.commit_index)),
        (_scale(request.term), log.last_term == state.current_term),
        (type(state.role), state.leader_id is None, state.leader_id == request.src),
        (_scale(len(state.configuration.voters)), len(request.src), len(state.voted_for or "")),
        _sign(request.last_log_term - _term_near(log, request.last_log_index)),
        _scale(request.last_log_index - log.last_index_of_term(log.last_term - 1)),
    )
    reasons_to_refuse = (newer < 0) + (vote is not None and not vote[0]) + ((later, longer) < (0, 0))
    return Features((_sign(newer), vote, _sign(later), _sign(longer)), details if reasons_to_refuse <= 1 else ())


def _of_a_tally(state: State, reply: rpc.RequestVoteReply) -> Features:
    configuration = state.configuration
    newer = reply.term - state.current_term
    votes = state.role.votes if isinstance(state.role, Candidate) else frozenset()
    wins = configuration.has_quorum(votes | {reply.src})
    details = (
        _scale(newer),
        _scale(reply.term),
        (_scale(reply.term - state.log.last_term), newer < -1),
        _scale(state.log.last_index),
        (len(votes), len(configuration.voters), len(configuration.old)),
        (state.voted_for == state.id, state.leader_id is None, configuration.is_voter(state.id)),
        _sign(state.log.configuration_index - state.commit_index),
    )
    return Features((type(state.role), _sign(newer), reply.vote_granted, reply.src in votes, wins), details)


def _of_entries(state: State, request: rpc.AppendEntries) -> Features:
    log, before = state.log, request.prev_log_index
    last_new = before + len(request.entries)
    usual = (_scale(before), _scale(len(request.entries)), _scale(request.term), type(state.role))
    if before < log.snapshot.last_included_index:
        return Features(("in the snapshot", _sign(last_new - log.first_index), _sign(last_new - log.last_index)), usual)
    if not log.matches(before, request.prev_log_term):
        later = request.prev_log_term - _term_near(log, before)
        has_the_term = log.term(log.last_index_of_term(request.prev_log_term)) == request.prev_log_term
        gap = before - log.last_index
        of_that_term = before - log.last_index_of_term(_term_near(log, before) - 1)
        details = (_scale(gap), _scale(later), _scale(of_that_term), _scale(before - state.commit_index), has_the_term)
        return Features(("refused", _sign(gap), _sign(later)), (*usual, *details))
    pairs = list(zip(log.after(before, len(request.entries)), request.entries, strict=False))
    equal = next((place for place, (own, new) in enumerate(pairs) if own.term != new.term), len(pairs))
    later = pairs[equal][1].term - pairs[equal][0].term if equal < len(pairs) else 0
    more = (
        _scale(equal),
        _scale(len(pairs) - equal),
        _scale(later),
        _scale(log.last_index - last_new),
        _scale(before + equal - state.commit_index),
        (_sign(request.leader_commit - last_new), _sign(request.leader_commit - state.commit_index)),
        (log.last_term == request.term, log.last_term == _term_near(log, last_new)),
        frozenset((_sign(new.term - own.term), own.value == new.value) for own, new in pairs),
        (len({entry.term for entry in request.entries}), len(set(request.entries[:5])) < len(request.entries[:5])),
    )
    return Features((_sign(later), _sign(equal), _sign(log.last_index - last_new)), (*usual, *more))


def _of_a_snapshot(state: State, request: rpc.InstallSnapshot) -> Features:
    log, snapshot = state.log, request.snapshot
    index, term = snapshot.last_included_index, snapshot.last_included_term
    details = (
        _scale(index),
        _scale(index - state.commit_index),
        _scale(index - log.last_index),
        (_scale(index - log.first_index + 1), log.first_index > 1),
        _scale(request.term - term),
        _sign(term - log.snapshot.last_included_term),
        (log.term(log.last_index_of_term(term)) == term, log.first_index > 1),
        (_sign(index - len(log)), _sign(term - _term_near(log, state.commit_index))),
        (_sign(term - log.last_term), log.last_term == request.term),
        (_sign(term - _term_near(log, index - 1)), _sign(term - _term_near(log, index + 1))),
        state.machine.data.items() <= snapshot.machine.data.items(),
        (snapshot.machine.data == state.machine.data, snapshot.machine.sessions == state.machine.sessions),
        type(state.role),
    )
    deciding = (_sign(index - state.commit_index), _sign(index - log.last_index), _sign(term - _term_near(log, index)))
    return Features(deciding, details)


def _of_a_commit(state: State, role: Leader, reply: _Reply) -> Features:
    log = state.log
    if isinstance(reply, rpc.AppendEntriesReply) and not reply.success:
        known = role.progress.get(reply.src)
        has_the_term = _term_near(log, log.last_index_of_term(reply.conflict_term)) == reply.conflict_term
        deciding = (known and known.next_index - 1 == reply.prev_log_index, _sign(reply.conflict_term), has_the_term)
        return Features(deciding, (_scale(reply.prev_log_index - reply.conflict_index), _scale(reply.conflict_index)))
    stored = _stored_on_a_quorum(state, reply)
    older = state.current_term - _term_near(log, stored)
    since_the_commit = range(max(state.commit_index, log.first_index), stored + 1)
    latest = [log.entry(index) for index in since_the_commit[-12:]]
    details = (
        (len({entry.term for entry in latest}), len(latest) > 1 and latest[0] == latest[-1]),
        tuple(type(entry.value) for entry in log.after(max(stored, log.first_index) - 1, 2)),
        _scale(stored),
        _scale(stored - state.commit_index),
        _scale(log.last_index - stored),
        _scale(stored - log.last_index_of_term(state.current_term - 1)),
        _scale(older),
        _scale(state.current_term),
        (_sign(state.commit_index), _term_near(log, stored) == _term_near(log, state.commit_index)),
        _term_near(log, stored) == _term_near(log, stored - 1),
        (len(role.progress), sum(peer.match_index >= stored for peer in role.progress.values())),
        (len(role.progress), sum(peer.match_index > stored for peer in role.progress.values())),
        (len(role.progress), _sign(reply.match_index - stored)),
    )
    is_on_all = all(name == reply.src or peer.match_index >= stored for name, peer in role.progress.items())
    return Features((_sign(stored - state.commit_index), _sign(older), is_on_all), details)


def _of_a_change(state: State, role: Leader, reply: _Reply) -> Features:
    log, now = state.log, state.configuration
    stored, change = _stored_on_a_quorum(state, reply), log.configuration_index
    if stored <= state.commit_index:
        return Features(("commits nothing", now.is_joint))
    behind = {name for name, peer in role.progress.items() if peer.match_index < change and name != reply.src}
    details = (
        (bool(behind & now.voters), bool(behind & now.old), bool(behind & now.learners)),
        _scale(stored - change),
        _scale(change - state.commit_index),
        _scale(log.last_index - stored),
        (log.term(change) == state.current_term, change < log.first_index, log.first_index > 1),
        (len(now.voters), len(now.old)),
        (bool(now.voters - now.old), bool(now.old - now.voters), bool(now.voters & now.old)),
        (len(now.learners), bool(now.learners & now.old), state.id in now.learners, state.id in now.old),
        (log.configuration_at(stored).is_joint, log.configuration_at(change - 1).is_joint),
    )
    commits = _term_near(log, stored) == state.current_term
    return Features((commits, _sign(stored - change), now.is_joint, state.id in now.voters), details)


def _of_reads(state: State, role: Leader, reply: _Reply | None) -> Features:
    configuration = state.configuration
    rounds = {name: peer.acked_round for name, peer in role.progress.items()} | {state.id: role.round}
    if reply is not None:
        rounds[reply.src] = max(rounds.get(reply.src, 0), reply.round)
    confirmed = configuration.quorum_min(rounds.__getitem__)
    ready = sum(read.round <= confirmed for read in role.reads)
    stored = max(state.commit_index, _stored_on_a_quorum(state, reply))
    first_uncommitted = state.log.after(state.commit_index, 1)
    knows_the_commits = _term_near(state.log, stored) == state.current_term
    details = (
        _scale(ready),
        _scale(len(role.reads) - ready),
        _scale(role.round),
        (_scale(state.log.last_index - stored), stored > state.commit_index),
        (_sign(state.commit_index), stored < state.log.first_index, state.current_term > 1),
        (len(configuration.voters), sum(number > confirmed for number in rounds.values())),
        (len(configuration.voters), sum(number == confirmed for number in rounds.values())),
        (configuration.is_joint, len(configuration.learners), state.id in configuration.voters),
        tuple(
            _sign(2 * sum(rounds[name] > confirmed for name in group) - len(group))
            for group in (configuration.voters, configuration.old, configuration.members)
        ),
        (state.commit_index > 0, *((one.term == state.current_term, type(one.value)) for one in first_uncommitted)),
        (type(reply), getattr(reply, "success", True)),
    )
    return Features((reply is None, ready > 0, ready < len(role.reads), knows_the_commits), details)


def _of_sessions(state: State, message: rpc.Message | None) -> Features:
    """Describe the commands in the log that are about to be applied, each beside the last one of its session."""
    if isinstance(message, _Reply):
        committed = _stored_on_a_quorum(state, message)
    else:
        committed = getattr(message, "leader_commit", 0)
    latest = {client: session.seq for client, session in state.machine.sessions.items()}
    commands = []
    for entry in state.log.after(state.last_applied, committed - state.last_applied):
        command = entry.value
        if isinstance(command, Command) and command.client:
            known = latest.get(command.client, 0)
            commands.append((_scale(command.seq - known), _scale(known), command.op.split()[0], command.client))
            latest[command.client] = max(known, command.seq)
    if len(commands) != 1 or not state.is_leader:
        return Features((state.is_leader,), tuple(newer for newer, *_ in commands[:6]))
    [(newer, known, verb, client)] = commands
    reply = state.machine.sessions[client].reply if client in state.machine.sessions else None
    deciding = (_sign(newer), verb, reply is None, reply in state.machine.data.values())
    return Features(deciding, (newer, known, newer == -known, state.log.first_index > 1))


def _of_a_server(state: State, kind: type) -> Features:
    log, applied = state.log, state.last_applied
    changes = []
    if log.configuration_index >= log.first_index:
        changes = [index <= applied for index, entry in log if isinstance(entry.value, Configuration)]
    details = (
        (min(changes.count(True), 3), min(changes.count(False), 3)),
        _scale(applied - log.first_index + 1),
        _scale(log.last_index - applied),
        _scale(state.current_term),
        (_scale(state.current_term - log.last_term), state.voted_for is None, state.voted_for == state.id),
        (state.voted_for is None, state.leader_id is None, state.voted_for == state.leader_id),
        tuple(_term_near(log, applied) == _term_near(log, index) for index in (0, applied - 1, applied + 1)),
        (log.term(applied) == log.last_term, log.term(applied) == state.current_term),
        tuple(log.configuration_at(applied) == log.configuration_at(index) for index in (0, applied - 1, applied + 1)),
        (log.configuration_at(applied) == log.snapshot.configuration, _sign(log.configuration_index - applied)),
        (log.configuration_at(applied).is_joint, bool(log.configuration_at(applied).learners)),
        (len(state.machine.sessions), state.machine.data == log.snapshot.machine.data),
        (len(state.configuration.voters), len(state.voted_for or "")),
    )
    return Features((kind, type(state.role), log.first_index > 1, applied >= log.first_index), details)


def _stored_on_a_quorum(leader: State, reply: _Reply | None) -> int:
    """Return the last index that the leader knows to be on a quorum, once it has this reply."""
    assert isinstance(leader.role, Leader)
    stored = {name: peer.match_index for name, peer in leader.role.progress.items()}
    stored[leader.id] = leader.log.last_index
    if reply is not None:
        stored[reply.src] = max(stored.get(reply.src, 0), reply.match_index)
    return leader.configuration.quorum_min(stored.__getitem__)


def _term_near(log: Log, index: int) -> int:
    """Return the term at this index, or at the nearest one that the log knows."""
    return log.term(max(log.first_index - 1, min(index, log.last_index)))


def _sign(number: int) -> int:
    return (number > 0) - (number < 0)


def _scale(number: int) -> int:
    """Return how large a number is roughly, with its sign. Small numbers stay apart."""
    return bisect_right(_STEPS_OF_SCALE, number) if number >= 0 else -bisect_right(_STEPS_OF_SCALE, -number)
