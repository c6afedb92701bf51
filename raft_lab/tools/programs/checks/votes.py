"""Check a program's votes. Not every name in the `vote` of its `done` is a vote that it has cast.

Many programs note their leader there, or keep the name from an earlier term. No candidate can count such a name.
So these checks replace the invariants "One Vote" and "Votes Stay", which look only at `voted_for`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from raft_lab.raft import Candidate, Leader, Message, State, messages as rpc
from raft_lab.raft.state import Follower
from raft_lab.sim import Action, Transition, Violation, World, actions
from raft_lab.sim.ghosts import VOTE_IS_NOT_CAST, ballot_of
from raft_lab.sim.recording import RecordedMessage
from raft_lab.tools.programs.narration import wire

ONE_VOTE = "One Vote"
VOTES_STAY = "Votes Stay"


def with_mark_on_vote(old: State, new: State, received: Message | None, sent: Sequence[Message]) -> State:
    """Return the state after a step, with a mark if the server has not cast the vote that it reports."""
    was_cast = (new.current_term, new.voted_for) == (old.current_term, ballot_of(old))
    if new.voted_for is None or was_cast or _may_cast_vote(new, received, sent):
        return new
    return replace(new, extra=new.extra.with_item(VOTE_IS_NOT_CAST, True))


def _may_cast_vote(state: State, received: Message | None, sent: Sequence[Message]) -> bool:
    """Return whether a step may give the server's vote to `voted_for`. A message that we cannot read may do that."""
    if state.voted_for == state.id:
        return isinstance(state.role, Candidate | Leader) or any(isinstance(m, rpc.RequestVote) for m in sent)
    replies = [m for m in sent if m.dst == state.voted_for and isinstance(m, rpc.RequestVoteReply | RecordedMessage)]
    if replies:
        return any(wire.agrees(reply) is not False for reply in replies)
    return isinstance(received, rpc.RequestVote | RecordedMessage) and received.src == state.voted_for


def broken_rules_of_votes(before: World, action: Action, done: Transition) -> Iterator[Violation]:
    """Yield a violation if a program takes back a vote, so that two candidates of one term could count it."""
    if action.actor not in before.servers:  # no server acts, or one that did not exist before
        return
    old, new = before.servers[action.actor], done.world.servers[action.actor]
    term, vote = new.current_term, new.voted_for
    first_vote = before.ghosts.votes.get((new.id, term))
    if first_vote in (None, vote) or (old.current_term, old.voted_for) == (term, vote):
        return
    if _is_harmless(before, action, new):
        return
    had_vote = old.current_term == term and old.voted_for is not None
    if had_vote and vote is None:
        reason = f"In term {term}, {new.id} forgot its vote for {first_vote}."
        yield Violation(VOTES_STAY, reason, _distinct(new.id, first_vote))
    elif had_vote:
        reason = f"In term {term}, {new.id} changed its vote from {first_vote} to {vote}."
        yield Violation(VOTES_STAY, reason, _distinct(new.id, first_vote, vote))
    if ballot_of(new):
        reason = f"In term {term}, {new.id} voted for {first_vote} and then for {vote}."
        yield Violation(ONE_VOTE, reason, _distinct(new.id, first_vote, vote))


def _is_harmless(before: World, action: Action, new: State) -> bool:
    """Return whether a server only notes who has won, or takes back its vote for itself after it has lost."""
    winner = before.ghosts.leader_of.get(new.current_term)
    if winner in (None, new.id):
        return False
    if new.voted_for == winner:
        return True
    was_candidate = before.ghosts.votes.get((new.id, new.current_term)) == new.id
    return was_candidate and isinstance(new.role, Follower) and not isinstance(action, actions.Restart)


def _distinct(*servers: str | None) -> tuple[str, ...]:
    return tuple(dict.fromkeys(server for server in servers if server))
