"""Raft's invariants about terms, votes and roles."""

from raft_lab.raft.messages import PreVote, PreVoteReply
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.state import Candidate, Follower, PreCandidate, State
from raft_lab.sim.actions import Crash
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.counting import has_durable_vote, surely_elect, too_few_votes
from raft_lab.sim.invariants.reading import begins_to_lead
from raft_lab.sim.invariants.registry import Change, Reason, Reasons, Scope, raft_invariant
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.world import World


@raft_invariant(
    "Election Safety",
    Scope.HISTORY,
    "Figure 3, §5.2",
    alarm=Alarm("TWO LEADERS", "Two leaders. One term.", risk="two_sellers"),
)
def election_safety(state: State, ghosts: Ghosts) -> Reasons:
    """At most one server ever leads a given term."""
    first_leader = ghosts.leader_of.get(state.current_term)
    if state.is_leader and first_leader != state.id:
        yield Reason(
            f"{first_leader} and {state.id} both became leader of term {state.current_term}.", [first_leader, state.id]
        )


@raft_invariant(
    "One Vote", Scope.HISTORY, "§5.2", alarm=Alarm("VOTED TWICE", "Two votes from one server.", risk="two_leaders")
)
def one_vote(state: State, ghosts: Ghosts) -> Reasons:
    """A server votes for at most one candidate per term, even if it crashes in between. It may note who has won."""
    first_vote = ghosts.votes.get((state.id, state.current_term), state.voted_for)
    if state.voted_for not in (None, first_vote, ghosts.leader_of.get(state.current_term)):
        yield Reason(
            f"In term {state.current_term}, {state.id} voted for {first_vote} and then for {state.voted_for}.",
            [state.id, first_vote, state.voted_for],
        )


@raft_invariant(
    "Terms Only Grow",
    Scope.STEP,
    "§5.1",
    alarm=Alarm("TERM FORGOTTEN", "A server went back to an earlier term.", risk="two_leaders"),
)
def terms_only_grow(change: Change) -> Reasons:
    """A server's current term never decreases, even after a crash."""
    old, new = change.old, change.new
    lowest_allowed = old.on_disk.current_term if isinstance(change.action, Crash) else old.current_term
    if new.current_term < lowest_allowed:
        yield f"{new.id} went back from term {old.current_term} to term {new.current_term}."


@raft_invariant(
    "Votes Stay",
    Scope.STEP,
    "§5.2",
    alarm=Alarm("VOTE NOT KEPT", "A server did not keep its vote.", risk="two_leaders"),
)
def votes_stay(change: Change) -> Reasons:
    """Within a term, a server never changes or forgets its vote, except to note the leader that it follows."""
    old, new = change.old, change.new
    if new.current_term != old.current_term:
        return
    if old.voted_for is None or old.voted_for == new.voted_for:
        return
    if isinstance(change.action, Crash) and old.disk is not None:
        return  # a vote that was not on disk had not been sent
    if new.voted_for and new.voted_for == new.leader_id == change.ghosts.leader_of.get(new.current_term):
        return  # that candidate has already won, and no other can get this vote
    if new.voted_for:
        yield Reason(
            f"In term {new.current_term}, {new.id} changed its vote from {old.voted_for} to {new.voted_for}.",
            [new.id, old.voted_for, new.voted_for],
        )
    else:
        yield Reason(
            f"In term {new.current_term}, {new.id} forgot its vote for {old.voted_for}.", [new.id, old.voted_for]
        )


def _is_changed_candidate(change: Change) -> bool:
    """Return whether the server is a candidate now, and its votes, its term or its own vote have changed."""
    old, new = change.old, change.new
    if not isinstance(new.role, Candidate):
        return False
    return (new.role, new.current_term, new.voted_for) != (old.role, old.current_term, old.voted_for)


@raft_invariant(
    "Votes Are Real",
    Scope.WHOLE,
    "§5.2, Figure 2",
    alarm=Alarm("FALSE VOTE", "A candidate counts a vote that it does not have.", risk="two_leaders"),
    matters=_is_changed_candidate,
)
def votes_are_real(change: Change, after: World) -> Reasons:
    """Every vote that a candidate counts was given to it in its current term, and is on the voter's disk."""
    candidate, term = change.new, change.new.current_term
    if not isinstance(candidate.role, Candidate):
        return
    for voter in sorted(candidate.role.votes):
        if has_durable_vote(after, voter, term, candidate.id):
            continue
        counted = f"{candidate.id} counts a vote from {voter} in term {term}"
        voted_for = after.ghosts.votes.get((voter, term))
        if voted_for == candidate.id:
            yield Reason(
                f"{counted}, but {voter} has not saved it to disk yet.",
                [candidate.id, voter],
                ViolationKind.VOTE_NOT_SAVED,
            )
        elif voted_for:
            yield Reason(
                f"{counted}, but {voter} voted for {voted_for} in that term.", [candidate.id, voter, voted_for]
            )
        else:
            yield Reason(f"{counted}, but {voter} has not voted in that term.", [candidate.id, voter])


@raft_invariant(
    "Elected by a Majority",
    Scope.WHOLE,
    "§5.2",
    alarm=Alarm("NO MAJORITY", "A leader without a majority.", risk="two_leaders"),
    matters=begins_to_lead,
)
def elected_by_a_majority(change: Change, after: World) -> Reasons:
    """A server becomes leader of a term only with votes from a majority in that term."""
    yield from too_few_votes(change, after)


@raft_invariant(
    "Role Moves",
    Scope.STEP,
    "Figure 4",
    alarm=Alarm("WRONG ROLE", "A server changed its role in a way that {algorithm} forbids.", risk="two_leaders"),
)
def role_moves(change: Change) -> Reasons:
    """A follower must be a candidate before it can lead, and a leader can only become a follower."""
    old, new = change.old, change.new
    if old.is_leader and isinstance(new.role, Candidate | PreCandidate):
        yield f"{new.id} went directly from leader to candidate."
    if not new.is_leader:
        return
    if old.is_leader and old.current_term != new.current_term:
        yield f"{new.id} went from leader of term {old.current_term} to leader of term {new.current_term}."
    if isinstance(old.role, Follower) and old.current_term == new.current_term:
        yield f"{new.id} became leader of term {new.current_term} without being a candidate first."


@raft_invariant(
    "Message Terms", Scope.STEP, "§5.1", alarm=Alarm("WRONG TERM", "A message claims a term that its sender is not in.")
)
def message_terms(change: Change) -> Reasons:
    """No message has a higher term than its sender; only pre-votes may name the next term."""
    term = change.new.current_term
    for m in change.sent:
        if isinstance(m, PreVoteReply) and m.vote_granted:
            continue  # it repeats the term that the other server has proposed
        highest_allowed = _next_term(change) if isinstance(m, PreVote) else term
        if m.src == change.new.id and m.term > highest_allowed:
            yield f"{m.src} is in term {term}, but its {type(m).__name__} says term {m.term}."


def _next_term(change: Change) -> int:
    """Return the term of the server's next election. If servers own their terms, it skips those of the others."""
    if isinstance(change.behaviour, type) and issubclass(change.behaviour, OwnTerms):
        return OwnTerms(change.new).next_election_term()
    return change.new.current_term + 1


def _votes_or_writes(change: Change) -> bool:
    old, new = change.old, change.new
    if new.log is not old.log:
        return True
    return (new.current_term, new.voted_for, type(new.role)) != (old.current_term, old.voted_for, type(old.role))


@raft_invariant(
    "Candidate's Term Is Unused",
    Scope.SERVERS,
    "§5.2",
    alarm=Alarm("TERM IN USE", "A candidate can win a term that is already in use.", risk="two_leaders"),
    matters=_votes_or_writes,
)
def candidates_term_is_unused(world: World) -> Reasons:
    """While a candidate can still win its term, no log has an entry of that term."""
    for candidate in world.servers.values():
        if not isinstance(candidate.role, Candidate):
            continue
        term = candidate.current_term
        voters = [name for name in world.servers if world.ghosts.votes.get((name, term)) == candidate.id]
        if not surely_elect(world, candidate.configuration, voters):
            continue
        for other in world.servers.values():
            index = other.log.last_index_of_term(term)
            if index >= other.log.first_index and other.log.term(index) == term:
                yield Reason(
                    f"{other.id} has entry {index} of term {term}, "
                    f"but {candidate.id} can still win that term's election.",
                    [other.id, candidate.id],
                )
