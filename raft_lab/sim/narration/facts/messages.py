"""Facts about a message that arrives. Requests are explained here, and replies in replies.py."""

from raft_lab.raft import messages as rpc
from raft_lab.raft.state import Follower, Leader
from raft_lab.sim.narration.facts.paxos_elections import vote_is_sent
from raft_lab.sim.narration.facts.replies import reply_arrives
from raft_lab.sim.narration.facts.rival_leaders import unstored_entry
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.facts.state_changes import changes
from raft_lab.sim.narration.wording import Fact, message_name, shortened
from raft_lab.sim.recording import RecordedMessage


def message_arrives(step: ServerStep, m: rpc.Message) -> list[Fact]:
    """Explain what the server did with a message."""
    if isinstance(m, RecordedMessage):
        return [step.fact("receives", what=message_name(m)), *changes(step)]
    has_no_effect = step.new is step.old and not step.done.sent
    if isinstance(m, rpc.RequestVote) and has_no_effect:
        return _ignored_candidate(step, m)
    # For a PreVote and a TimeoutNow, the cases below name an old term as the reason for the refusal.
    if m.term < step.old.current_term and not isinstance(m, rpc.PreVote | rpc.TimeoutNow):
        return [_old_term(step, m), *changes(step)]
    match m:
        case rpc.RequestVote() if step.traits.votes_carry_entries:
            return [*changes(step), _vote(step, m), *vote_is_sent(step, m)]
        case rpc.RequestVote():
            return [*changes(step), _vote(step, m)]
        case rpc.PreVote():
            return [*changes(step), *_pre_vote(step, m)]
        case rpc.AppendEntries():
            return _append_entries(step, m)
        case rpc.InstallSnapshot():
            return [*changes(step), *_unused_snapshot(step, m)]
        case rpc.ReadIndex():
            return [_read_of_follower(step, m), *changes(step)]
        case rpc.TimeoutNow():
            reaction = changes(step) or [step.fact("stays_out"), *_why_no_election(step, m)]
            return [step.fact("asked_to_take_over", src=m.src), *reaction]
        case _:
            return reply_arrives(step, m)


def _old_term(step: ServerStep, m: rpc.Message) -> Fact:
    answers_in_old_term = any(reply.term == m.term for reply in step.outgoing())
    if isinstance(m, rpc.AppendEntries) and answers_in_old_term and "refuse older terms" in step.traits.rules_off:
        return step.fact("obeys_old_leader", src=m.src, what=message_name(m), old=m.term, term=step.old.current_term)
    if not step.state_is_unchanged():
        kind = "acts_on_old"
    elif isinstance(m, rpc.ANSWERS):
        kind = "too_late"
    else:
        kind = "refuses_old_term"
    return step.fact(kind, what=message_name(m), old=m.term, term=step.old.current_term)


# Elections


def _ignored_candidate(step: ServerStep, m: rpc.RequestVote) -> list[Fact]:
    if reasons := _why_it_ignores_candidates(step):
        return [step.fact("ignores_candidate", what=message_name(m)), *reasons]
    return [step.fact("does_not_vote", candidate=m.src, term=m.term)]


def _why_it_ignores_candidates(step: ServerStep) -> list[Fact]:
    match step.old.role:
        case Leader():
            return [step.fact("because_leads")]
        case Follower(leader_id=None, in_touch=True):  # after a restart, it does not know what it has heard
            return [step.fact("because_maybe_leader")]
        case Follower(in_touch=True):
            return [step.fact("because_leader")]
    return []


def _why_no_election(step: ServerStep, m: rpc.TimeoutNow) -> list[Fact]:
    """Say why a server that was asked to take over does not start an election."""
    if m.term < step.old.current_term:
        return [step.fact("because_term", term=step.old.current_term)]
    if not step.old.configuration.is_voter(step.name):
        return [step.fact("because_no_voter")]
    return _why_it_ignores_candidates(step)


def _vote(step: ServerStep, m: rpc.RequestVote) -> Fact:
    replies = [reply for reply in step.outgoing() if isinstance(reply, rpc.RequestVoteReply) and reply.dst == m.src]
    if replies and replies[0].vote_granted:
        return _granted_vote(step, m.src, replies[0].term)
    return _refused_vote(step, m)


def _granted_vote(step: ServerStep, candidate: str, term: int) -> Fact:
    first = step.before.ghosts.votes.get((step.name, term))
    if first is None:
        kind = "votes"
    elif first == candidate:
        kind = "votes_again"
    else:
        kind = "votes_twice"
    return step.fact(kind, candidate=candidate, first=first, term=term)


def _refused_vote(step: ServerStep, m: rpc.RequestVote) -> Fact:
    voted_for, log = step.new.voted_for, step.old.log
    # A class with another voting rule may not mind its earlier vote. Then its newer log is the surer reason.
    is_log_surer = step.traits.has_own_voting_rule and _has_newer_log(step, m)
    if voted_for not in (None, m.src) and not is_log_surer:
        if step.diff.changes_term:  # it has failed to clear the vote of an earlier term
            return step.fact("vote_is_taken", candidate=m.src, other=voted_for)
        other = "itself" if voted_for == step.name else voted_for
        return step.fact("voted_already", candidate=m.src, other=other, term=step.new.current_term)
    if _has_newer_log(step, m):
        mine = f"ends with entry {log.last_index} of term {log.last_term}"
        theirs = f"ends with entry {m.last_log_index} of term {m.last_log_term}" if m.last_log_index else "is empty"
        return step.fact("log_is_newer", candidate=m.src, mine=mine, theirs=theirs)
    return step.fact("does_not_vote", candidate=m.src, term=m.term)


def _pre_vote(step: ServerStep, m: rpc.PreVote) -> list[Fact]:
    replies = [reply for reply in step.outgoing() if isinstance(reply, rpc.PreVoteReply)]
    if not replies:
        return [step.fact("sends_no_reply", what=message_name(m))]
    if any(reply.vote_granted for reply in replies):
        return [step.fact("would_vote", candidate=m.src, term=m.term)]
    refusal = step.fact("would_not_vote", candidate=m.src, term=m.term)
    if m.term <= step.old.current_term:
        return [refusal, step.fact("because_term", term=step.old.current_term)]
    if _has_newer_log(step, m):
        return [refusal, step.fact("because_log")]
    return [refusal, *_why_it_ignores_candidates(step)]


def _has_newer_log(step: ServerStep, m: rpc.RequestVote | rpc.PreVote) -> bool:
    """Return whether the server's log is more up-to-date than the candidate's (section 5.4.1)."""
    return (step.old.log.last_term, step.old.log.last_index) > (m.last_log_term, m.last_log_index)


# Entries, snapshots and reads


def _append_entries(step: ServerStep, m: rpc.AppendEntries) -> list[Fact]:
    if any(isinstance(reply, rpc.AppendEntriesReply) and not reply.success for reply in step.outgoing()):
        return [*changes(step), _refused_entries(step, m)]
    if step.diff.changes_log:
        return changes(step)
    if step.changes_data_without_log():
        return [*changes(step), *_copied_commands(step, m)]
    if m.entries:
        return [unstored_entry(step, m) or step.fact("has_already", src=m.src), *changes(step)]
    heartbeat = [step.fact("hears", src=m.src)]
    if step.done.timer_reset == step.name:
        heartbeat.append(step.fact("restarts_timer"))
    return [*heartbeat, *changes(step)]


def _refused_entries(step: ServerStep, m: rpc.AppendEntries) -> Fact:
    log, prev, what = step.old.log, m.prev_log_index, message_name(m)
    if prev > log.last_index:
        return step.fact("log_too_short", what=what, prev=prev, last=log.last_index)
    if log.matches(prev, m.prev_log_term):
        return step.fact("receives", what=what)
    return step.fact("other_term", what=what, prev=prev, mine=log.term(prev), theirs=m.prev_log_term)


def _copied_commands(step: ServerStep, m: rpc.AppendEntries) -> list[Fact]:
    """Explain a simple copy, which carries out commands as they arrive and keeps no log."""
    commands = shortened(", ".join(str(entry.value) for entry in m.entries))
    facts = [step.fact("carries_out_from", src=m.src, op=commands)]
    world = step.done.world
    if not world.network and any(state.machine.data != step.new.machine.data for state in world.servers.values()):
        facts.append(Fact("copies_differ"))
    return facts


def _unused_snapshot(step: ServerStep, m: rpc.InstallSnapshot) -> list[Fact]:
    """Say why the server has not installed a snapshot. Return nothing if it has."""
    if step.diff.changes_log:
        return []
    index = m.snapshot.last_included_index
    if step.old.commit_index < index:
        return [step.fact("receives", what=message_name(m))]
    return [step.fact("needs_no_snapshot", src=m.src, index=index)]


def _read_of_follower(step: ServerStep, m: rpc.ReadIndex) -> Fact:
    role, what = step.new.role, message_name(m)
    if isinstance(role, Leader) and any(read.id == m.id for read in role.reads):
        return step.fact("takes_read_for", what=what)
    if any(isinstance(sent, rpc.AppendEntries) and sent.reads for sent in step.done.sent):
        return step.fact("receives", what=what)
    return step.fact("unchanged", what=what)
