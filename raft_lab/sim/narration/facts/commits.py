"""Facts about what a server commits in one step, and by which quorum."""

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

from raft_lab.base.words import counted
from raft_lab.raft import Configuration, Leader, messages as rpc
from raft_lab.sim.actions import Reconfigure
from raft_lab.sim.narration.facts.rival_leaders import misread_commit
from raft_lab.sim.narration.facts.server_step import ServerStep, log_on_disk
from raft_lab.sim.narration.wording import Entries, Fact


class Commit(NamedTuple):
    """A fact about a commit, and its place in the explanation.

    Attributes:
        fact: what was committed.
        follows_append: whether the commit comes after the entries that the server appended in the same step.
    """

    fact: Fact
    follows_append: bool


def commits(step: ServerStep) -> list[Commit]:
    """Return what the server commits. A leader can commit twice in one step, under two configurations."""
    committed = step.diff.committed
    if not committed:
        return []
    if isinstance(step.message, rpc.InstallSnapshot):
        return []  # a snapshot contains only committed entries, so there is nothing to add
    leads = step.new.is_leader or step.diff.led_this_term_before
    if leads and not isinstance(step.message, rpc.AppendEntries):  # with that message, it acts as a follower
        return list(_commits_of_leader(step))
    return [Commit(_commit_of_follower(step, Entries(committed[0], committed[-1])), follows_append=True)]


def group_without_majority(configuration: Configuration, servers: frozenset[str]) -> frozenset[str]:
    """Return the group of voters in which `servers` are no majority, or an empty set if there is none.

    A joint configuration has two groups: the old voters and the new ones.
    """
    for group in (configuration.old, configuration.voters):
        if group and 2 * len(servers & group) <= len(group):
            return group
    return frozenset()


def quorum_in_words(size: int | None, unit: str, units: str) -> str:
    """Return "3 votes", or "a quorum" if its size is not known."""
    return "a quorum" if size is None else counted(size, unit, units)


def _commit_of_follower(step: ServerStep, entries: Entries) -> Fact:
    if not isinstance(step.message, rpc.AppendEntries) or step.message.leader_commit < entries.last:
        return step.fact("believes_commit", entries=entries)
    if misread := misread_commit(step, step.message, entries):
        return misread
    if entries.first == entries.last:
        return step.fact("learns_one_commit", entries=entries)
    return step.fact("learns_commit", entries=entries)


def _commits_of_leader(step: ServerStep) -> Iterator[Commit]:
    """Divide the newly committed entries among the configurations that the leader used in this step."""
    configurations = _configurations_used(step)
    final_index = list(configurations)[-1]
    first = step.old.commit_index + 1
    for configuration_index, configuration in configurations.items():
        if configuration_index == final_index:
            last = step.new.commit_index
        else:
            last = min(step.new.commit_index, _last_committed_under(step, configuration, configuration_index))
        if last < first:
            continue  # it committed nothing under this configuration
        fact = _commit_by_quorum(step, Entries(first, last), configuration)
        configuration_is_new = configuration_index > step.old.log.last_index
        commits_new_entry = last > step.old.log.last_index
        yield Commit(fact, follows_append=configuration_is_new or commits_new_entry)
        first = last + 1


def _configurations_used(step: ServerStep) -> dict[int, Configuration]:
    """Return the configurations under which a leader commits in this step, by their indexes in the log.

    A leader uses its latest one. Once it has committed C_old,new, it appends C_new, and may commit more with that.
    """
    old, new = step.old.log, step.new.log
    if step.traits.lacks_clause_on_lists and step.old.configuration != old.configuration:
        return {old.configuration_index: step.old.configuration}
    by_index = {}
    if not isinstance(step.action, Reconfigure):  # that request replaces the old one before anything is committed
        by_index[old.configuration_index] = old.configuration
    for index, entry in new:
        if index > old.last_index and isinstance(entry.value, Configuration):
            by_index[index] = entry.value
    by_index[new.configuration_index] = new.configuration
    # Only a joint configuration can be used for a commit and then be replaced in the same step.
    return {
        index: configuration
        for index, configuration in by_index.items()
        if configuration.is_joint or index == new.configuration_index
    }


def _last_committed_under(step: ServerStep, joint: Configuration, joint_index: int) -> int:
    """Return how far the leader committed under a joint configuration, before it appended the next one."""
    on_quorum = joint.quorum_min(partial(_known_match_index, step))
    if on_quorum >= joint_index:
        return on_quorum
    return max(joint_index, step.old.log.last_index)  # wrong handlers left the configuration without its quorum


def _commit_by_quorum(step: ServerStep, entries: Entries, configuration: Configuration) -> Fact:
    """Say by which quorum a leader has committed `entries`, or which quorum it lacked."""
    index, old_log = entries.last, step.old.log
    holders = _holders_to_name(step, index, configuration)
    is_flexible = not step.quorums.are_majorities
    needed = quorum_in_words(step.quorums.copies_needed(configuration.voters), "copy", "copies")
    if is_flexible and not step.quorums.can_commit(configuration, holders):
        return step.fact("commits_without_quorum", entries=entries, holders=holders, needed=needed)
    if not is_flexible and (voters := group_without_majority(configuration, holders)):
        kind = "commits_without_joint_majority" if configuration.is_joint else "commits_without_majority"
        return step.fact(kind, entries=entries, holders=holders & voters, voters=voters)
    if index <= old_log.last_index and old_log.term(index) < step.old.current_term:
        return step.fact("commits_old_term", entries=entries, term=old_log.term(index))
    voting = holders & configuration.voters
    if is_flexible:
        return step.fact("commits_by_quorum", entries=entries, holders=voting, needed=needed)
    if configuration.is_joint:
        return step.fact("commits_joint", entries=entries, holders=voting, old_holders=holders & configuration.old)
    return step.fact("commits" if len(voting) > 1 else "commits_alone", entries=entries, holders=voting)


def _holders_to_name(step: ServerStep, index: int, configuration: Configuration) -> frozenset[str]:
    """Return the servers that store the entry. If the leader knows of a quorum of them, return only those."""
    holders = step.holders(index)
    known = frozenset(name for name in holders if _known_match_index(step, name) >= index)
    if step.quorums.can_commit(configuration, known):
        return known
    if step.traits.rewrites_terms:  # a copy that still has an earlier term does not count
        servers, log = step.done.world.servers, step.new.log
        return known | {name for name in holders if log_on_disk(servers[name]).term(index) >= log.term(index)}
    return holders


def _known_match_index(step: ServerStep, server: str) -> int:
    """Return how far `server` stores the leader's log, as far as the leader knows."""
    if server == step.name:
        return step.new.durable_index
    leaders = [role for role in (step.old.role, step.new.role) if isinstance(role, Leader)]
    indexes = [leader.progress[server].match_index for leader in leaders if server in leader.progress]
    if step.message is not None and step.message.src == server:
        indexes.append(getattr(step.message, "match_index", 0))
    return max([0, *indexes])
