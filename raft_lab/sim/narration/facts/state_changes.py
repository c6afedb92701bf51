"""Facts about what a step changed in one server, whatever the event was: its term, its role and its log."""

from collections.abc import Iterator

from raft_lab.raft import messages as rpc
from raft_lab.raft.log import Noop
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate, ReadDone
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.commits import commits, group_without_majority, quorum_in_words
from raft_lab.sim.narration.facts.paxos_elections import term_ownership
from raft_lab.sim.narration.facts.paxos_logs import paxos_log_changes
from raft_lab.sim.narration.facts.rival_leaders import meets_rival
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Entries, Fact
from raft_lab.sim.own_quorums import OwnQuorums


def changes(step: ServerStep) -> list[Fact]:
    """Return the server's changes in the order in which they happened."""
    role = [*_new_term(step), *_end_of_role(step), *_start_of_role(step)]
    log = _log_changes(step)
    committed = commits(step)
    consequences = [*compaction(step), *_answered_reads(step), *_handovers(step)]
    if not step.diff.led_this_term_before:
        return [*role, *log, *(commit.fact for commit in committed), *consequences]
    # A leader that commits an entry may then append others, commit those, and finally step down.
    before_append = [commit.fact for commit in committed if not commit.follows_append]
    after_append = [commit.fact for commit in committed if commit.follows_append]
    return [*before_append, *log, *after_append, *consequences, *role]


# Term and role


def _has_campaigned(step: ServerStep) -> bool:
    """Return whether the server has started a new term itself, and did not learn of it from another server."""
    diff = step.diff
    return diff.changes_term and diff.vote_cast == step.name and isinstance(step.new.role, Candidate | Leader)


def _new_term(step: ServerStep) -> Iterator[Fact]:
    if step.diff.changes_term and not _has_campaigned(step):
        yield step.fact("new_term", term=step.new.current_term)


def _end_of_role(step: ServerStep) -> Iterator[Fact]:
    old, new, diff = step.old, step.new, step.diff
    if diff.steps_down:
        yield step.fact("steps_down", term=old.current_term)
        yield from meets_rival(step)
        has_committed_the_change = diff.committed and new.commit_index >= new.log.configuration_index
        if diff.led_this_term_before and has_committed_the_change and not new.configuration.is_voter(step.name):
            yield step.fact("is_removed")
    elif isinstance(old.role, Candidate) and isinstance(new.role, Follower):
        yield step.fact("gives_up")
    elif isinstance(old.role, PreCandidate) and isinstance(new.role, Follower):
        yield step.fact("stops_asking")


def _start_of_role(step: ServerStep) -> Iterator[Fact]:
    term = step.new.current_term
    match step.new.role:
        case Leader() if not step.old.is_leader:
            yield _election_result(step)
        case Leader() if step.diff.changes_term:
            yield step.fact("keeps_leading", term=term)
        case Candidate() if _has_campaigned(step):
            yield step.fact("campaigns", term=term)
            yield from term_ownership(step)
        case PreCandidate() if isinstance(step.action, actions.Timeout):
            yield step.fact("asks_first", term=_proposed_term(step))


def _proposed_term(step: ServerStep) -> int:
    """Return the term that a pre-candidate asks about."""
    asked = (m.term for m in step.outgoing() if isinstance(m, rpc.PreVote))
    return next(asked, step.new.current_term + 1)


def _election_result(step: ServerStep) -> Fact:
    """Say with which votes the server became leader, or which votes it lacked."""
    term, configuration = step.new.current_term, step.old.configuration
    votes = _votes_received(step)
    voters = group_without_majority(configuration, votes)
    is_miscounted = isinstance(step.quorums, OwnQuorums) and not step.quorums.overlap and bool(voters)
    if not step.quorums.are_majorities and not is_miscounted:  # quorums that can miss each other excuse nothing
        return _result_with_quorums(step, votes)
    if voters:
        kind = "leads_without_joint_majority" if configuration.is_joint else "leads_without_majority"
        return step.fact(kind, term=term, votes=votes, voters=voters)
    voted_twice = _voted_twice(step, votes)
    if group_without_majority(configuration, votes - voted_twice):  # it would have lost without the second votes
        return step.fact("leads_by_second_votes", term=term, votes=votes, twice=voted_twice)
    if configuration.is_joint:
        new_votes, old_votes = votes & configuration.voters, votes & configuration.old
        return step.fact("leads_joint", term=term, votes=new_votes, old_votes=old_votes)
    votes &= configuration.voters  # a server that is being removed votes for itself, but that does not count
    return step.fact("leads_alone" if votes == {step.name} else "leads", term=term, votes=votes)


def _result_with_quorums(step: ServerStep, votes: frozenset[str]) -> Fact:
    """Say how the votes of a new leader compare with the quorum that its class needs."""
    term, configuration = step.new.current_term, step.old.configuration
    needed = quorum_in_words(step.quorums.votes_needed(configuration.voters), "vote", "votes")
    if not step.quorums.can_elect(configuration, votes):
        return step.fact("leads_without_quorum", term=term, votes=votes, needed=needed)
    voted_twice = _voted_twice(step, votes)
    if not step.quorums.can_elect(configuration, votes - voted_twice):
        return step.fact("leads_by_second_votes", term=term, votes=votes, twice=voted_twice)
    kind = "leads_by_own_vote" if votes == {step.name} else "leads_by_quorum"
    return step.fact(kind, term=term, votes=votes, needed=needed)


def _voted_twice(step: ServerStep, votes: frozenset[str]) -> frozenset[str]:
    """Return the voters of a new leader that had first voted for another candidate in its term."""
    first_votes, term = step.before.ghosts.votes, step.new.current_term
    return frozenset(voter for voter in votes if first_votes.get((voter, term)) not in (None, step.name))


def _votes_received(step: ServerStep) -> frozenset[str]:
    """Return the servers whose votes a new leader has received in its term."""
    term, message = step.new.current_term, step.message
    votes: set[str] = set()
    if isinstance(step.old.role, Candidate) and not step.diff.changes_term:
        votes |= step.old.role.votes
    if isinstance(message, rpc.RequestVoteReply) and message.vote_granted and message.term == term:
        votes.add(message.src)
    if step.new.voted_for == step.name:
        votes.add(step.name)
    return frozenset(votes)


# The log


def compaction(step: ServerStep) -> list[Fact]:
    """Say that the server has taken a snapshot of its own, if it has."""
    if _has_later_snapshot(step) and not isinstance(step.message, rpc.InstallSnapshot):
        return [step.fact("compacts", index=step.new.log.snapshot.last_included_index)]
    return []


def _has_later_snapshot(step: ServerStep) -> bool:
    return step.new.log.snapshot.last_included_index > step.old.log.snapshot.last_included_index


def _log_changes(step: ServerStep) -> list[Fact]:
    message = step.message
    # Paxos has no snapshots, unless a subclass takes one.
    if step.traits.rewrites_terms and step.new.log.first_index == 1:
        return paxos_log_changes(step)
    if not step.diff.changes_log:
        return []
    snapshot_ends = {state.log.snapshot.last_included_index for state in (step.old, step.new)}
    if isinstance(message, rpc.InstallSnapshot) and len(snapshot_ends) > 1:  # a wrong handler may install an older one
        return list(_installed_snapshot(step, message.src))
    return _deleted_and_appended(step)


def _deleted_and_appended(step: ServerStep) -> list[Fact]:
    """Say which entries the server has deleted from the end of its log, and which it has appended."""
    message = step.message
    leader = message.src if isinstance(message, rpc.AppendEntries | rpc.InstallSnapshot) else ""
    deleted, appended = step.diff.deleted, step.diff.appended
    facts = []
    if deleted:
        # A follower needs to delete entries only to replace them with the leader's.
        kind = "deletes_needlessly" if leader and not appended else "deletes"
        facts.append(step.fact(kind, entries=Entries(deleted[0], deleted[-1])))
    if appended:
        facts.append(_appended(step, Entries(appended[0], appended[-1]), leader))
    return facts


def _installed_snapshot(step: ServerStep, leader: str) -> Iterator[Fact]:
    log = step.new.log
    snapshot = log.snapshot
    yield step.fact("takes_snapshot", src=leader, index=snapshot.last_included_index, term=snapshot.last_included_term)
    if len(log):
        yield step.fact("keeps_tail", entries=Entries(log.first_index, log.last_index))
    elif step.old.log.last_index > log.last_index and step.old.log.matches(log.last_index, log.last_term):
        yield step.fact("deletes_needlessly", entries=Entries(log.first_index, step.old.log.last_index))


def _appended(step: ServerStep, entries: Entries, leader: str) -> Fact:
    """Say what the server has appended. `leader` has sent the entries, or is '' if the server created them."""
    log = step.new.log
    if leader:
        return step.fact("stores_from", entries=entries, src=leader)
    if entries.first == entries.last:
        index = entries.last
        if index >= log.first_index and isinstance(log.entry(index).value, Noop):
            return step.fact("appends_noop", entries=entries)
        is_in_use = not step.traits.lacks_clause_on_lists or step.new.configuration == log.configuration
        if log.first_index <= index == log.configuration_index and is_in_use:
            kind = "appends_joint" if log.configuration.is_joint else "appends_configuration"
            return step.fact(kind, configuration=log.configuration)
    return step.fact("stores", entries=entries)


# What had to wait for these changes


def _answered_reads(step: ServerStep) -> Iterator[Fact]:
    count = sum(isinstance(answer, ReadDone) for answer in step.done.answers)
    if count and not isinstance(step.action, actions.Read):
        kind = "answers_reads" if step.old.is_leader else "answers_reads_itself"
        yield step.fact(kind, reads="a read" if count == 1 else f"{count} reads")
    for message in step.done.sent:
        if isinstance(message, rpc.AppendEntries) and message.reads:
            yield step.fact("allows_read", to=message.dst)


def _handovers(step: ServerStep) -> Iterator[Fact]:
    for message in step.done.sent:
        if isinstance(message, rpc.TimeoutNow) and not is_own(message):
            yield step.fact("hands_over", to=message.dst)
