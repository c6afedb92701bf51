"""Name the mistake behind a difference, where the field that differs is only its symptom.

A voter that keeps its vote in a new term refuses the next candidate, but "Your code refuses the vote" would send the
student to the wrong method. Each sentence here completes "Your code …", and says only what the step itself proves.
"""

from raft_lab.base.words import names
from raft_lab.check.compare.case import Case
from raft_lab.check.compare.state_claims import progress
from raft_lab.raft import messages as rpc
from raft_lab.raft.state import Candidate, ClientRequest, Follower, Leader, ReadDone


def deed(case: Case, about: str) -> str:
    """Return what the class has done wrong, or '' if the claim that this is `about` says it well enough."""
    return _with_terms(case) or _with_roles(case, about) or _with_entries(case, about)


def _with_terms(case: Case) -> str:
    old, new, m = case.before, case.actual.state, case.message
    if m is None:
        return ""
    if m.term == old.current_term:
        has_lost_its_vote = old.voted_for and case.expected.state.voted_for == old.voted_for != new.voted_for
        return (
            f"drops {old.id}'s vote for {old.voted_for}, although the term is still {m.term}."
            if has_lost_its_vote
            else ""
        )
    if case.is_stale:
        has_acted = new != old or any(getattr(sent, "vote_granted", False) for sent in case.actual.messages)
        since = f"although {old.id} is already in term {old.current_term}"
        return f"acts on a message from term {m.term}, {since}." if has_acted else ""
    if new.current_term != m.term == case.expected.state.current_term:
        return f"puts {old.id} in term {new.current_term}, although the message is from term {m.term}."
    if old.voted_for == new.voted_for not in (None, m.src, case.expected.state.voted_for):
        return f"keeps {old.id}'s vote from term {old.current_term} when it moves to term {m.term}."
    return ""


def _with_roles(case: Case, about: str) -> str:
    name, expected, actual = case.before.id, case.expected.state.role, case.actual.state.role
    match about, expected, actual:
        case "role", _, Candidate(votes) if strangers := votes.difference(case.before.configuration.members, [name]):
            return f"counts votes from {names(sorted(map(repr, strangers)))}. Did you make a set of a name's letters?"
        case "role", Follower(), _ if case.is_crash:
            return f"lets {name} keep its role in a crash."
        case "role", Leader(), Candidate(counted) if lost := getattr(case.before.role, "votes", counted) - counted:
            return f"forgets the vote that {name} already had from {min(lost)}."
        case "role", Candidate(votes), Candidate(counted) if votes - counted:
            return f"does not count {min(votes - counted)}'s vote for {name}."
        case "role", Leader(), Candidate() if isinstance(case.message, rpc.RequestVoteReply):
            return f"does not make {name} the leader, although a majority has voted for it."
        case "role", Follower(leader), Candidate() if leader:
            return f"lets {name} stay a candidate, although {leader} has won that term."
        case "notes", Follower(leader), Follower(noted) if noted not in (leader, None):
            return f"takes {noted} for the leader, although this message does not show that {noted} has won."
    return ""


def _with_entries(case: Case, about: str) -> str:
    old, expected, new = case.before, case.expected.state, case.actual.state
    if about == "log" and isinstance(case.situation.event, ClientRequest) and not old.is_leader:
        return f"puts the order into {old.id}'s log, although {old.id} is not the leader."
    if about == "log" and new.log == old.log:
        return f"leaves {old.id}'s log as it was."
    if about == "log" and isinstance(case.situation.event, ClientRequest) and new.log.last_term == old.current_term:
        return "does not append exactly one entry with the request's op, client and seq, and with the time."
    if about == "commit" and (wrong_index := progress(case)) and not wrong_index.is_habit:
        return wrong_index.found.removeprefix("your code ")
    if about == "commit" and old.is_leader and old.commit_index <= new.commit_index < expected.commit_index:
        return f"does not commit entry {expected.commit_index}, although enough servers have it."
    if about == "commit" and new.last_applied < new.commit_index == expected.commit_index and not case.is_crash:
        return f"commits entry {new.commit_index}, but does not apply it."
    if about == "clients" and not case.expected.answers and any(isinstance(a, ReadDone) for a in case.actual.answers):
        return f"answers a read before {old.id} can know that its seats are up to date."
    return ""
