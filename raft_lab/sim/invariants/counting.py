"""Count votes and copies. The quorums come from the class of the servers.

If a class has its own `has_quorum`, a step is wrong only if it is wrong both by that method and by the declared sizes.
"""

from collections.abc import Callable, Collection

from raft_lab.raft import Configuration, Log
from raft_lab.raft.quorums import Quorums
from raft_lab.raft.state import MEMBERS_IN_USE, State
from raft_lab.sim.invariants.reading import commits
from raft_lab.sim.invariants.registry import Change, Reason, Reasons
from raft_lab.sim.own_quorums import sound_quorums_in
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World


def has_durable_vote(world: World, voter: str, term: int, candidate: str) -> bool:
    """Return whether `voter` has voted for `candidate`, and cannot vote again in `term`, even after a crash."""
    if world.ghosts.votes.get((voter, term)) != candidate:
        return False
    disk = world.servers[voter].disk if voter in world.servers else None
    if disk is None:  # everything is written
        return True
    return disk.current_term > term or (disk.current_term == term and disk.voted_for == candidate)


def waits_for_commit(state: State) -> bool:
    """Return whether a program reports that it does not use its latest configuration yet."""
    return MEMBERS_IN_USE in state.extra


def _deciding(change: Change, latest: Configuration, earlier: Configuration) -> list[Configuration]:
    """Return the configurations in which a quorum may elect a leader or commit an entry.

    In Raft, that is only the `latest` one. But a class can override `configuration`, to use a configuration only once
    it is committed, as etcd does. Then the committed one or an `earlier` one may decide, too.
    """
    if ServerTraits(change.behaviour).uses_latest_configuration:
        return [latest]
    return [latest, change.new.log.configuration_at(change.old.commit_index), earlier]


def too_few_votes(change: Change, after: World) -> Reasons:
    """Yield why the votes for a new leader are not enough."""
    leader, term, quorums = change.new, change.new.current_term, ServerTraits(change.behaviour).quorums
    voters = [name for name in after.servers if has_durable_vote(after, name, term, leader.id)]
    deciding = _deciding(change, latest=leader.configuration, earlier=leader.log.snapshot.configuration)
    if any(quorums.can_elect(configuration, voters) for configuration in deciding):
        return
    if sound_quorums_in(after).can_elect(leader.configuration, voters):
        return
    listed = ", ".join(voters) or "nobody"
    also_unsaved = [name for name in after.servers if after.ghosts.votes.get((name, term)) == leader.id]
    kind = ViolationKind.VOTE_NOT_SAVED if quorums.can_elect(leader.configuration, also_unsaved) else None
    lacks_only_own_vote = quorums.can_elect(leader.configuration, {leader.id, *voters})
    if lacks_only_own_vote and ServerTraits(change.behaviour).reports_own_state:
        yield Reason(
            f"{leader.id} leads term {term} with votes from {listed}, but has not reported a vote for itself. "
            'The lab\'s protocol requires a candidate to write its own name in "vote" (§5.2).',
            [leader.id, *voters],
        )
    elif quorums.elect is None:
        yield Reason(
            f"{leader.id} leads term {term} without a majority: it has votes from {listed}.", [leader.id, *voters], kind
        )
    else:
        yield Reason(
            f"{leader.id} leads term {term} with votes from {listed}, but it needs {quorums.elect}.",
            [leader.id, *voters],
            kind,
        )


def surely_elect(world: World, configuration: Configuration, servers: Collection[str]) -> bool:
    """Return whether the votes of these servers are enough to elect a leader."""
    if not ServerTraits(world.behaviour).quorums.can_elect(configuration, servers):
        return False
    return sound_quorums_in(world).can_elect(configuration, servers)


def electing_group(world: World, servers: Collection[str]) -> str:
    """Return words for these servers if their votes are enough to elect a leader, and '' otherwise."""
    if not surely_elect(world, world.ghosts.committed.configuration, servers):
        return ""
    return "a majority" if ServerTraits(world.behaviour).quorums.elect is None else "a group that can elect a leader"


def commits_as_leader(change: Change) -> bool:
    """Return whether a leader commits entries of its log. "Index Order" reports a commit beyond the log's end."""
    leader = change.new
    is_within_log = leader.commit_index <= leader.log.last_index
    return (leader.is_leader or _leaves_as_leader(change)) and commits(change) and is_within_log


def too_few_copies(change: Change, after: World, stores: Callable[[State, Log, int], bool]) -> Reasons:
    """Yield why the copies of what a leader has just committed are not enough.

    Args:
        change: the step in which the leader commits.
        after: the world after it.
        stores: returns whether a server counts as a copy of a log up to an index.
    """
    leader, log, quorums = change.new, change.new.log, ServerTraits(change.behaviour).quorums
    for index, latest in _quorums_needed(change).items():
        holders = [state.id for state in after.servers.values() if stores(state, log, index)]
        deciding = _deciding(change, latest, earlier=log.configuration_at(index - 1))
        if any(quorums.can_commit(configuration, holders) for configuration in deciding):
            continue
        if index == leader.commit_index and quorums.can_commit(_configuration_at_commit(change), holders):
            continue  # the leader appended its latest configuration only after this commit
        if sound_quorums_in(after).can_commit(latest, holders):
            continue
        shortage, servers = _with_too_few_copies(holders, latest, quorums)
        yield Reason(f"{leader.id} committed entry {index} {shortage}.", [leader.id, *servers])


def _leaves_as_leader(change: Change) -> bool:
    """Return whether a leader that has removed itself steps down, which it does in the step that commits this."""
    old, new = change.old, change.new
    return old.is_leader and old.current_term == new.current_term and not new.configuration.is_voter(new.id)


def _with_too_few_copies(
    holders: Collection[str], configuration: Configuration, quorums: Quorums
) -> tuple[str, Collection[str]]:
    """Say why these servers are no quorum, and return the servers that this names."""
    copies = len(configuration.voters.intersection(holders))
    listed = ", ".join(holders) or "no server"
    if quorums.commit is not None:
        return f"when it was on {listed}, but a commit needs {quorums.commit} of the voters", holders
    if copies and not configuration.is_joint:  # with a single list of voters, two numbers say it best
        return f"when only {copies} of {len(configuration.voters)} voters had stored it", ()
    return f"without a majority of {configuration}: it is on {listed}", (*configuration.members, *holders)


def _quorums_needed(change: Change) -> dict[int, Configuration]:
    """Return the newly committed indexes that need a quorum, and the configuration of each quorum.

    The last committed entry needs one. So does each committed configuration: in a single step, a leader can commit
    C_old,new, append C_new, and commit that, too.
    """
    log, last = change.new.log, change.new.commit_index
    if waits_for_commit(change.old):  # the old members decide up to the change, and the new ones after it
        return {last: change.new.configuration} | {min(last, log.configuration_index): change.old.configuration}
    needed = {last: change.new.configuration}
    for index in range(max(change.old.commit_index + 1, log.first_index), last + 1):
        if isinstance(log.entry(index).value, Configuration):
            needed[index] = log.configuration_at(index)
    return needed


def _configuration_at_commit(change: Change) -> Configuration:
    """Return the configuration that the leader used when it committed. It may have appended another one since."""
    if waits_for_commit(change.old):
        return change.old.configuration
    log, last = change.new.log, change.new.commit_index
    appended_afterwards = log.configuration_index > max(last, change.old.log.last_index)
    return log.configuration_at(last) if appended_afterwards else log.configuration
