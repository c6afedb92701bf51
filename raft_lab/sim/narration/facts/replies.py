"""Facts about a reply that arrives: a vote, or what a follower has stored."""

from raft_lab.raft import messages as rpc
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate, Progress, State
from raft_lab.sim.narration.facts.paxos_elections import vote_brings_news
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.facts.state_changes import changes
from raft_lab.sim.narration.wording import Fact, message_name

VoteReply = rpc.RequestVoteReply | rpc.PreVoteReply
LogReply = rpc.AppendEntriesReply | rpc.InstallSnapshotReply

_IGNORED_VOTE = {  # the fact for a vote that a server in this role has no use for
    Follower: "ignores_as_follower",
    PreCandidate: "ignores_as_precandidate",
    Candidate: "ignores_as_candidate",
    Leader: "ignores_as_leader",
}


def reply_arrives(step: ServerStep, m: VoteReply | LogReply) -> list[Fact]:
    """Explain what the server did with a reply of its own term or a later one."""
    term_is_only_proposed = isinstance(m, rpc.PreVoteReply) and m.vote_granted
    if m.term > step.old.current_term and not term_is_only_proposed:
        return changes(step) or [step.fact("unchanged", what=message_name(m))]
    if isinstance(m, VoteReply):
        return _vote_reply(step, m)
    return _log_reply(step, m)


# What a candidate learns


def _vote_reply(step: ServerStep, m: VoteReply) -> list[Fact]:
    role_that_counts: type
    if isinstance(m, rpc.PreVoteReply):
        role_that_counts = PreCandidate
        kind = "pre_vote_arrives" if m.vote_granted else "pre_refusal_arrives"
    else:
        role_that_counts = Candidate
        kind = "vote_arrives" if m.vote_granted else "refusal_arrives"
    if not isinstance(step.old.role, role_that_counts) and step.state_is_unchanged():
        return [step.fact(_IGNORED_VOTE[type(step.old.role)], what=message_name(m))]
    consequences = changes(step) or _vote_count(step)
    return [step.fact(kind, src=m.src, term=m.term), *vote_brings_news(step), *consequences]


def _vote_count(step: ServerStep) -> list[Fact]:
    """Say how many votes a candidate has, and how many it needs."""
    role, configuration = step.new.role, step.new.configuration
    if isinstance(role, Candidate):
        kind = "has_joint_votes" if configuration.is_joint else "has_votes"
    elif isinstance(role, PreCandidate):
        kind = "has_joint_pre_votes" if configuration.is_joint else "has_pre_votes"
    else:
        return []
    needed = step.quorums.votes_needed(configuration.voters)
    if needed is None:
        return (
            [] if step.quorums.can_elect(configuration, role.votes) else [step.fact("has_no_quorum", votes=role.votes)]
        )
    count = step.fact(
        kind,
        votes=len(role.votes & configuration.voters),
        needed=needed,
        old_votes=len(role.votes & configuration.old),
        old_needed=len(configuration.old) // 2 + 1,
    )
    return [count]


# What a leader learns


def _log_reply(step: ServerStep, m: LogReply) -> list[Fact]:
    if not step.old.is_leader and step.state_is_unchanged():
        return [step.fact("ignores_as_no_leader", what=message_name(m))]
    if isinstance(m, rpc.AppendEntriesReply) and not m.success:
        return [_refusal(step, m), *changes(step)]
    return [_confirmation(step, m), *changes(step), *_why_not_committed(step, m.match_index)]


def _progress(state: State, peer: str) -> Progress | None:
    """Return what a server knows about `peer`, or None if it does not lead that peer."""
    return state.role.progress.get(peer) if isinstance(state.role, Leader) else None


def _refusal(step: ServerStep, m: rpc.AppendEntriesReply) -> Fact:
    """Say what a leader does when a follower refuses its entries. Usually, it tries again with earlier ones.

    It does not if the follower refuses the very entry that it has confirmed before, as after the loss of its disk, or
    if the refusal is late and the leader has already gone back.
    """
    before, after = _progress(step.old, m.src), _progress(step.new, m.src)
    if before and after and after.next_index != before.next_index:
        return step.fact("retries", next=after.next_index, peer=m.src)
    if after:
        refuses_confirmed_entry = m.prev_log_index == after.match_index
        cannot_go_further_back = after.next_index == after.match_index + 1
        if refuses_confirmed_entry and cannot_go_further_back:
            return step.fact("stays_there", peer=m.src, match=after.match_index)
        if step.traits.rules_off and m.prev_log_index == after.next_index - 1:  # it should have gone back
            return step.fact("receives", what=message_name(m))
    return step.fact("known_refusal", what=message_name(m))


def _confirmation(step: ServerStep, m: LogReply) -> Fact:
    before = _progress(step.old, m.src)
    is_old_news = before is not None and before.match_index >= m.match_index
    had_no_entries = isinstance(m, rpc.AppendEntriesReply) and m.match_index == m.prev_log_index
    if is_old_news and had_no_entries:
        return step.fact("answers_heartbeat", peer=m.src)
    return step.fact("peer_stores", peer=m.src, match=m.match_index)


def _why_not_committed(step: ServerStep, confirmed_index: int) -> list[Fact]:
    """Say why a leader has not committed a confirmed entry, if the reason is not simply a missing quorum."""
    leader, log = step.new, step.new.log
    index = min(confirmed_index, log.last_index)
    if not leader.is_leader:
        return []
    if index <= leader.commit_index or index <= log.snapshot.last_included_index:
        return []  # the entry is already committed
    if log.same_prefix(step.done.world.ghosts.committed, index):
        return []  # it was committed before a restart made this server forget that
    counts_old_terms = step.traits.rewrites_terms or "current-term commit" in step.traits.rules_off
    is_held_back = log.term(index) != leader.current_term and not counts_old_terms
    if is_held_back and step.quorums.can_commit(leader.configuration, step.holders(index)):
        kind = "majority_of_old_term" if step.quorums.are_majorities else "quorum_of_old_term"
        return [step.fact(kind, index=index, term=log.term(index))]
    if leader.durable_index < index:
        return [step.fact("waits_for_own_disk", index=index)]
    return []
