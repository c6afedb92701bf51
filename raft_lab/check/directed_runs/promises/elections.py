"""What voters and candidates promise."""

from raft_lab.check.directed_runs.promises.mistake import Mistake, Mistakes
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.raft.messages import RequestVote, RequestVoteReply
from raft_lab.raft.state import Candidate, Follower
from raft_lab.sim.actions import Timeout


def vote(step: ServerStep, m: RequestVote) -> Mistakes:
    """Check the answer to a candidate."""
    log = step.old.log
    is_up_to_date = (m.last_log_term, m.last_log_index) >= (log.last_term, log.last_index)
    if any(reply.vote_granted for reply in step.sent(RequestVoteReply)):
        yield from _grant(step, m, is_up_to_date)
    else:
        yield from _refuse(step, m, is_up_to_date)


def _grant(step: ServerStep, m: RequestVote, is_up_to_date: bool) -> Mistakes:
    if m.term < step.old.current_term:
        yield Mistake("vote_for_old_term")
    if step.after.ghosts.leader_of.get(m.term) == m.src:
        return  # this candidate has already won, so one more vote changes nothing
    if (first := step.ledger.ballots[step.key]) != m.src:
        yield Mistake("second_vote", first=first)
    is_repeated = (step.old.current_term, step.old.voted_for) == (m.term, m.src)
    if not is_up_to_date and not is_repeated:  # the voter's log may have grown since, but a repeat adds no vote
        yield Mistake("vote_for_old_log", theirs=_end(m.last_log_index, m.last_log_term), own=_own_end(step))
    if step.new.voted_for != m.src:
        yield Mistake("vote_not_noted")
    if not step.outcome.timer_reset and not is_repeated:
        yield Mistake("no_timer_at_vote")


def _refuse(step: ServerStep, m: RequestVote, is_up_to_date: bool) -> Mistakes:
    old, new = step.old, step.new
    is_newer = m.term > old.current_term
    is_undecided = m.term == old.current_term and m.term not in step.after.ghosts.leader_of
    if is_up_to_date and is_newer and old.voted_for not in (None, m.src) and new.voted_for == old.voted_for:
        yield Mistake("old_vote_kept")
    if is_up_to_date and (is_newer or (is_undecided and old.voted_for is None)):
        if not step.sent(RequestVoteReply):
            yield Mistake("no_reply", request="RequestVote", reply="RequestVoteReply")
        yield Mistake("vote_refused", theirs=_end(m.last_log_index, m.last_log_term), own=_own_end(step))
    if new.voted_for == m.src != old.voted_for:
        yield Mistake("refusal_noted_as_vote")
    if is_up_to_date and is_undecided and old.voted_for == m.src:
        yield Mistake("repeated_request_refused")
    if step.outcome.timer_reset and not (old.is_leader and is_newer):  # a leader had no timer that could keep running
        yield Mistake("timer_at_refusal")


def _end(index: int, term: int) -> str:
    return f"ends with entry {index} of term {term}" if index else "is empty"


def _own_end(step: ServerStep) -> str:
    return _end(step.old.log.last_index, step.old.log.last_term)


def keep_vote(step: ServerStep) -> Mistakes:
    """Check that a server remembers its vote. It may replace it with the server that has won the term."""
    ballot = step.ledger.ballots.get(step.key)
    winner = step.after.ghosts.leader_of.get(step.new.current_term, ballot)
    if ballot and step.new.voted_for not in (ballot, winner):
        yield Mistake("vote_forgotten", first=ballot)


def campaign(step: ServerStep) -> Mistakes:
    """Check the beginning of an election."""
    new = step.new
    if new.current_term <= step.old.current_term:
        yield Mistake("no_new_term")
    if isinstance(new.role, Follower):
        yield Mistake("no_candidate")
    if new.voted_for != new.id:
        yield Mistake("no_own_vote")
    if new.is_leader:
        if step.majority > 1:
            yield Mistake("leads_at_timeout")
        return
    if peers := step.left_out(RequestVote):
        yield Mistake("voter_not_asked", peer=peers[0])
    if not step.outcome.timer_reset:
        yield Mistake("no_timer_at_election")


def ask_for_vote(step: ServerStep, sent: RequestVote) -> Mistakes:
    """Check that a candidate describes its log correctly."""
    log = step.old.log
    if (sent.last_log_index, sent.last_log_term) != (log.last_index, log.last_term):
        yield Mistake("wrong_log_described", sent=sent, own=_own_end(step))


def win(step: ServerStep) -> Mistakes:
    """Check that a candidate becomes leader if a majority has voted for it, and only then."""
    old, new = step.old, step.new
    has_won = new.is_leader and not step.still_leads
    if has_won or isinstance(new.role, Candidate):
        yield from _count(step)
    if has_won:
        voters = _voters(step)
        if len(voters) < step.majority:
            yield Mistake("leads_without_majority", voters=" and ".join(voters) or "none", count=len(voters))
        if isinstance(old.role, Follower) and not isinstance(step.action, Timeout):
            yield Mistake("follower_leads")
    votes = len(step.ledger.supporters.get(step.key, ()))
    if votes >= step.majority and new.current_term not in step.after.ghosts.leader_of:
        yield Mistake("alone_not_leading" if len(step.after.servers) == 1 else "majority_ignored", count=votes)


def _voters(step: ServerStep) -> list[str]:
    """Return the servers that have really voted for this one in its term."""
    me, term = step.key
    return [name for name in step.after.servers if step.ledger.ballots.get((name, term)) == me]


def _count(step: ServerStep) -> Mistakes:
    """Check the votes that a candidate lists, or the reply that has made it a leader too early."""
    role, m, voters = step.new.role, step.message, _voters(step)
    false_votes = sorted(role.votes.difference(voters)) if isinstance(role, Candidate) else []
    leads_too_early = step.new.is_leader and len(voters) < step.majority
    if isinstance(m, RequestVoteReply) and (m.src in false_votes or leads_too_early):
        if not m.vote_granted:
            yield Mistake("refusal_counted")
        if m.term < step.new.current_term:
            yield Mistake("old_vote_counted")
    if false_votes:
        earlier = step.old.role.votes if isinstance(step.old.role, Candidate) else frozenset()
        if isinstance(step.action, Timeout) and false_votes[0] in earlier:
            yield Mistake("old_votes_kept", peer=false_votes[0])
        yield Mistake("false_vote", peer=false_votes[0])
