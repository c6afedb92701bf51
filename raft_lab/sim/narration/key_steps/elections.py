"""Sum up an election: who voted, who refused and why, and what the winner lacks."""

from collections.abc import Iterator, Sequence

from raft_lab.base.words import counted
from raft_lab.raft import Candidate, Configuration, Log, Noop, State, messages as rpc
from raft_lab.sim import actions
from raft_lab.sim.narration.captions.choice import Caption
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.key_steps.episodes import at_server, election_of
from raft_lab.sim.narration.key_steps.phrases import contents, listed, numbered, own_list, sentences, they, voters_of
from raft_lab.sim.own_quorums import OwnQuorums, quorums_in
from raft_lab.sim.tape import Step
from raft_lab.sim.world import World


def election_caption(last: ServerStep, so_far: Sequence[Step]) -> Caption | None:
    """Return how an election stands after one of its steps, or None if the step's own caption says as much."""
    election = election_of(last)
    assert election is not None
    name, term = election
    world = last.done.world
    candidate = world.servers[name]
    requests = [step for step in map(at_server, so_far) if step and _is_request_of(step, name, term)]
    refusals = [step for step in requests if not _grants_vote(step)]
    if candidate.is_leader:
        return _victory(last, refusals, so_far)
    if len(rivals := _candidates_in(world, term)) > 1 and len(refusals) == len(requests):
        return _rivalry(rivals, term, so_far)
    if not requests:
        return _unanswered(candidate, world) or _beginning(last)
    voters = {step.name for step in requests if _grants_vote(step)}
    said_yes = f"{they(voters, 'votes', 'vote')} for it." if voters else ""
    headline = f"{name} has not won term {term}." if refusals else f"{name} asks for votes in term {term}."
    return Caption(headline, sentences([said_yes, *_refusals(refusals, name), _need(candidate, world)]))


def _is_vote(message: rpc.Message) -> bool:
    return isinstance(message, rpc.RequestVoteReply) and message.vote_granted


def _need(candidate: State, world: World) -> str:
    configuration = candidate.configuration
    if isinstance(quorums_in(world), OwnQuorums):
        return sentences([own_list(candidate.id, world), "Its has_quorum decides which votes are enough."])
    if configuration.is_joint:
        return f"Raft demands a majority of each list: {voters_of(configuration)}."
    count = len(configuration.voters)
    return sentences([own_list(candidate.id, world), f"A majority is {count // 2 + 1} of {count} votes."])


def _is_request_of(step: ServerStep, candidate: str, term: int) -> bool:
    return isinstance(step.message, rpc.RequestVote) and (step.message.src, step.message.term) == (candidate, term)


def _grants_vote(step: ServerStep) -> bool:
    return any(map(_is_vote, step.outgoing()))


def _candidates_in(world: World, term: int) -> list[State]:
    states = world.servers.values()
    return [state for state in states if isinstance(state.role, Candidate) and state.current_term == term]


def _rivalry(rivals: list[State], term: int, so_far: Sequence[Step]) -> Caption | None:
    if any(rival.voted_for != rival.id for rival in rivals):
        return None
    timeouts = [step for step in so_far if step.timed and _starts_election(step, term)]
    timeouts = [step for step in timeouts if isinstance(step.action, actions.Timeout)]  # a message can start one, too
    are_together = len(timeouts) == len(rivals) and timeouts[0].time_ms == timeouts[-1].time_ms
    start = "Their timers ran out at the same moment." if are_together else "Each has started an election."
    is_everyone = len(rivals) == len(so_far[-1].world.servers)
    votes = "Each has voted for itself, so no vote is left for a rival." if is_everyone else "Each votes for itself."
    return Caption(f"{listed([rival.id for rival in rivals])} are candidates in term {term}.", f"{start} {votes}")


def _starts_election(step: Step, term: int) -> bool:
    acting = at_server(step)
    return acting is not None and acting.diff.starts_election and acting.new.current_term == term


def _beginning(step: ServerStep) -> Caption | None:
    """Tell a timeout without the earlier attempts, which the reader may not have seen."""
    if not (isinstance(step.action, actions.Timeout) and step.new.voted_for == step.name):
        return None
    headline = f"{step.name} starts an election for term {step.new.current_term}."
    return Caption(headline, "Its election timer ran out. It votes for itself, and asks the others.")


def _unanswered(candidate: State, world: World) -> Caption | None:
    others = set(world.servers) - {candidate.id}
    if not others or any(world._why_closed(candidate.id, other) is None for other in others):
        return None
    obstacle = f"{they(others, 'is', 'are')} down" if others <= world.crashed else "it cannot reach any other server"
    headline = f"{candidate.id} asks for votes in term {candidate.current_term}."
    return Caption(headline, f"It has only its own vote, because {obstacle}. {_need(candidate, world)}")


def _victory(last: ServerStep, refusals: list[ServerStep], so_far: Sequence[Step]) -> Caption | None:
    message, old_role = last.message, last.old.role
    name, world = last.name, last.done.world
    if not (isinstance(message, rpc.RequestVoteReply) and isinstance(old_role, Candidate)):
        return None
    if not message.vote_granted:
        votes = f"As a candidate, it had {counted(len(old_role.votes), 'vote')}. {_need(last.old, world)}"
        reason = f"{votes} {message.src} says no, but on that reply {name} acts as if it had won."
        return Caption(f"{name} makes itself the leader of term {last.new.current_term}.", reason)
    counted_votes = old_role.votes | {message.src}
    lack = _lack_of_votes(counted_votes, last)
    if not (lack or isinstance(last.quorums, OwnQuorums)):  # it has not needed the votes of servers outside its lists
        counted_votes &= last.old.configuration.voters | last.old.configuration.old
    voters = counted_votes - {name}
    headline = f"{name} wins term {last.new.current_term}."
    own_vote = "its own vote and " if name in counted_votes else ""
    votes = f"It counts {own_vote}{'the vote' if len(voters) == 1 else 'the votes'} of {listed(voters)}."
    count = lack or own_list(name, world)
    parts = [
        votes,
        _what_it_lacks(last, voters),
        count,
        _second_votes(last, voters, so_far),
        *_refusals(refusals, name),
    ]
    return Caption(headline, sentences([*parts, other_leader(last.new, so_far[-1].world)]))


def _second_votes(last: ServerStep, voters: frozenset[str], so_far: Sequence[Step]) -> str:
    """Name a voter whose state has shown a vote for another server in the same term, or return ''."""
    if last.message and last.message.term != last.new.current_term:
        return ""  # the winner has counted an old vote, which is no fault of the voter
    for world in (step.parent.world for step in so_far if step.parent):
        for voter in (world.servers[name] for name in sorted(voters) if name in world.servers):
            if voter.current_term == last.new.current_term and voter.voted_for not in (None, last.name):
                other = "itself" if voter.voted_for == voter.id else voter.voted_for
                return f"{voter.id} has also voted for {other} in this term."
    return ""


def _lack_of_votes(votes: frozenset[str], step: ServerStep) -> str:
    configuration = step.old.configuration
    if isinstance(step.quorums, OwnQuorums):
        return "" if step.quorums.can_elect(configuration, votes) else "That is not a quorum."
    if not configuration.voters or configuration.has_quorum(votes):
        return ""
    if not configuration.is_joint:
        return f"That is not a majority of its voters, {listed(configuration.voters)}."
    groups = {"the old list": configuration.old, "the new list": configuration.voters}
    lacking = " and of ".join(name for name, group in groups.items() if not Configuration(group).has_quorum(votes))
    return f"It has a joint configuration: {voters_of(configuration)}. It lacks a majority of {lacking}."


def _what_it_lacks(last: ServerStep, voters: frozenset[str]) -> str:
    """Name the entries that another log has and the winner's does not."""
    world, own_log = last.before, last.old.log
    log = _log_with_more(world, own_log)
    if log is None:
        return ""
    missing = range(own_log.common_with(log) + 1, log.last_index + 1)
    what = contents(log, missing, world)
    if what == numbered(missing):  # the winner may have other entries with these numbers
        what = f"entry {missing[0]} from term {log.term(missing[0])}"
    elif log.configuration_index in missing:  # two leaders may each have written a new configuration
        index = log.configuration_index
        what = f"{contents(log, range(index, index + 1), world)} from term {log.term(index)}"
    logs_of_voters = [world.servers[voter].log for voter in voters if voter in world.servers]
    if all(voter_log.common_with(log) < missing[0] for voter_log in logs_of_voters):
        return f"{'Neither' if len(voters) == 1 else 'None'} of them has {what}."
    if all(voter_log.last_term < own_log.last_term for voter_log in logs_of_voters):
        return f"{last.name} lacks {what}, but its last entry was from a later term than {listed(voters)}'s."
    return f"{last.name} lacks {what}."


def _log_with_more(world: World, own_log: Log) -> Log | None:
    """Return the committed entries if a log lacks some of them, or else another log with a command that it lacks."""
    committed = world.ghosts.committed
    for log in (committed, *(state.log for state in world.servers.values())):
        shared = own_log.common_with(log)
        missing = log.after(shared) if shared >= log.first_index - 1 else ()
        if any(log is committed or not isinstance(entry.value, Noop) for entry in missing):
            return log
    return None


def other_leader(winner: State, world: World) -> str:
    """Name the running servers that have not stepped down for a new leader, or return ''."""
    running = [state for state in world.servers.values() if state.id not in world.crashed]
    others = [state.id for state in running if state.is_leader and state.id != winner.id]
    return f"{they(others, 'still acts', 'still act')} as leader, too." if others else ""


def _refusals(refusals: list[ServerStep], candidate: str) -> Iterator[str]:
    """Yield a sentence for each group of servers that have refused in the same circumstances."""
    by_circumstance: dict[str, set[str]] = {}
    for step in refusals:
        by_circumstance.setdefault(_circumstance(step, candidate), set()).add(step.name)
    for circumstance, servers in by_circumstance.items():
        theirs, they_have = ("its own", "it has") if len(servers) == 1 else ("theirs", "they have")
        because = circumstance.replace("<theirs>", theirs).replace("<they have>", they_have)
        yield f"{they(servers, 'refuses', 'refuse')}{because}."


def _circumstance(step: ServerStep, candidate: str) -> str:
    request, voter = step.message, step.old
    assert isinstance(request, rpc.RequestVote)
    if voter.current_term > request.term:
        return ": <they have> already reached a later term"
    if voter.current_term == request.term and voter.voted_for not in (None, candidate):
        return ": <they have> already voted in this term"
    log, last = voter.log, request.last_log_index
    only_lacks_entries = log.first_index <= last <= log.last_index and log.term(last) == request.last_log_term
    if 0 < request.last_log_term < voter.log.last_term and not only_lacks_entries:
        return f": {candidate}'s log ends in term {request.last_log_term}, and <theirs> in term {voter.log.last_term}"
    if (request.last_log_term, request.last_log_index) < (voter.log.last_term, voter.log.last_index):
        missing = range(request.last_log_index + 1, voter.log.last_index + 1)
        return f": <they have> {contents(voter.log, missing, step.before)}, so {candidate}'s log is behind"
    return ""
