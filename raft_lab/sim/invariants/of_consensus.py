"""Invariants that compare commands instead of whole entries, because Paxos gives an old command a new term.

They are not in `INVARIANTS`. They are checked if a class lists them in its `promises`, or if a search asks for them by
name. Raft keeps them all, except for "One Candidate per Term".
"""

from functools import partial

from raft_lab.raft import Log
from raft_lab.raft.state import State
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.counting import commits_as_leader, electing_group, too_few_copies, too_few_votes
from raft_lab.sim.invariants.reading import (
    begins_to_lead,
    command_in_words,
    commits,
    indexes_going_back,
    is_restart,
    progress_of,
    writes_or_commits,
)
from raft_lab.sim.invariants.registry import Change, Invariant, Reason, Reasons, Scope, listed_in
from raft_lab.sim.world import World

CONSENSUS_INVARIANTS: list[Invariant] = []
_invariant = partial(listed_in, CONSENSUS_INVARIANTS, section="consensus")


def _first_missing(log: Log, other: Log, last: int) -> int | None:
    """Return the first index up to `last` at which `log` lacks the command that `other` has. Snapshots are skipped."""
    if log.same_prefix(other, last):  # the usual case, and much quicker
        return None
    compacted = max(log.first_index, other.first_index) - 1
    pairs = zip(log.after(compacted), other.after(compacted, last - compacted), strict=False)
    for index, (mine, theirs) in enumerate(pairs, start=compacted + 1):
        if mine.value is not theirs.value and mine.value != theirs.value:
            return index
    return log.last_index + 1 if log.last_index < last else None


def _stores_commands(state: State, log: Log, index: int) -> bool:
    """Return whether a server's disk has the commands of `log` up to `index`."""
    return _first_missing(state.on_disk.log, log, index) is None


@_invariant(
    "Same Commands", Scope.HISTORY, alarm=Alarm("TWO HISTORIES", "Two commands. One index.", risk="two_histories")
)
def same_commands(state: State, ghosts: Ghosts) -> Reasons:
    """No two servers ever commit different commands at the same index."""
    log, committed = state.log, ghosts.committed
    if index := _first_missing(log, committed, min(state.commit_index, log.last_index, committed.last_index)):
        yield (
            f"At index {index}, {state.id} committed {command_in_words(log, index)}, "
            f"but {command_in_words(committed, index)} was already committed there."
        )


@_invariant(
    "Leader Has the Commands",
    Scope.HISTORY,
    alarm=Alarm("COMMIT LOST", "The leader lacks a committed command.", risk="lost_write"),
)
def leader_has_the_commands(state: State, ghosts: Ghosts) -> Reasons:
    """A leader's log has every command that was committed in its own term or an earlier one, at the same index."""
    if not state.is_leader:
        return
    log, committed = state.log, ghosts.committed
    last = committed.last_index
    # In Paxos, an old leader can still commit after a newer one, so the terms of the commits are not sorted.
    while last >= committed.first_index and ghosts.commit_term(last) > state.current_term:
        last -= 1
    if last < committed.first_index:
        return
    index = _first_missing(log, committed, last)
    if index is None:
        return
    leads = f"{state.id} leads term {state.current_term}"
    if index < committed.first_index:  # a long run no longer knows that command
        yield f"{leads}, but its log lacks entry {index}, which is already committed."
    elif index > log.last_index:
        yield f"{leads}, but its log lacks entry {index}, {command_in_words(committed, index)}, which is committed."
    else:
        yield (
            f"{leads} and has {command_in_words(log, index)} at index {index}, "
            f"but {command_in_words(committed, index)} was already committed there."
        )


@_invariant(
    "Committed Commands Stay",
    Scope.STEP,
    alarm=Alarm("COMMIT UNDONE", "A server took back a commit.", risk="lost_write"),
)
def committed_commands_stay(change: Change) -> Reasons:
    """A running server's commit_index and last_applied never decrease, and committed commands stay in its log."""
    if is_restart(change):
        return
    yield from indexes_going_back(change)
    old, new = change.old.log, change.new.log
    if new is old or new.same_prefix(old, old.last_index):
        return
    committed = change.ghosts.committed
    first = max(old.first_index, new.first_index, committed.first_index)
    for index in range(first, min(old.last_index, committed.last_index) + 1):
        if not _must_keep(change, index):
            continue
        what = f"entry {index}, {command_in_words(old, index)}, which was committed"
        if index > new.last_index:
            yield f"{change.new.id} deleted {what}."
        elif new.entry(index).value != old.entry(index).value:
            yield f"{change.new.id} overwrote {what}."


def _must_keep(change: Change, index: int) -> bool:
    """Return whether the server had the committed command at `index`, in a copy that no leader may replace.

    A copy from before the term of the commit is not safe: an old leader, who has not heard of the commit, may still
    overwrite it.
    """
    entry, ghosts = change.old.log.entry(index), change.ghosts
    if entry.value != ghosts.committed.entry(index).value:
        return False
    return index <= change.old.commit_index or entry.term >= ghosts.commit_term(index)


@_invariant(
    "Enough Copies",
    Scope.WHOLE,
    alarm=Alarm("UNSAFE COMMIT", "This commit is not safe.", risk="lost_write"),
    matters=commits,
)
def enough_copies(change: Change, after: World) -> Reasons:
    """A leader commits an entry only if as many servers as a commit needs store the commands up to that entry."""
    if commits_as_leader(change):
        yield from too_few_copies(change, after, _stores_commands)


@_invariant(
    "A Quorum Has the Commands",
    Scope.SERVERS,
    alarm=Alarm("TOO FEW COPIES", "Too few servers have a committed command.", risk="lost_write"),
    matters=writes_or_commits,
)
def a_quorum_has_the_commands(world: World) -> Reasons:
    """Every group that can elect a leader includes a server that stores all committed commands."""
    committed = world.ghosts.committed
    last = committed.last_index
    lacking = [state.id for state in world.servers.values() if not _stores_commands(state, committed, last)]
    if last > 0 and (group := electing_group(world, lacking)):
        yield Reason(
            f"The commands up to entry {last} are committed, but {group} lacks some of them: {', '.join(lacking)}.",
            lacking,
        )


@_invariant(
    "Followers Have the Commands",
    Scope.PAIR,
    alarm=Alarm("FALSE COUNT", "The leader is wrong about a follower’s log.", risk="lost_write"),
)
def followers_have_the_commands(a: State, b: State) -> Reasons:
    """A follower stores the leader's commands up to match_index, which is lower than next_index."""
    for leader, follower in ((a, b), (b, a)):
        progress = progress_of(follower, leader)
        if progress is None:
            continue
        index = progress.match_index
        if index >= progress.next_index:
            yield Reason(
                f"For {follower.id}, match_index {index} is not below next_index {progress.next_index}.", [follower.id]
            )
        if index > leader.log.last_index or not _stores_commands(follower, leader.log, index):
            yield f"{leader.id} believes that {follower.id} stores its commands up to {index}, but it does not."


@_invariant(
    "One Command per Term",
    Scope.PAIR,
    alarm=Alarm("LOGS DIFFER", "Two commands have the same index and term.", risk="two_histories"),
)
def one_command_per_term(a: State, b: State) -> Reasons:
    """If two logs have an entry with the same index and term, both entries have the same command."""
    if a.log.same_prefix(b.log, min(a.log.last_index, b.log.last_index)):
        return
    compacted = max(a.log.first_index, b.log.first_index) - 1
    pairs = zip(a.log.after(compacted), b.log.after(compacted), strict=False)
    for index, (mine, theirs) in enumerate(pairs, start=compacted + 1):
        if mine is not theirs and mine.term == theirs.term and mine.value != theirs.value:
            yield (
                f"{a.id} and {b.id} both have an entry of term {mine.term} at index {index}, "
                f"but with different commands: {command_in_words(a.log, index)} and {command_in_words(b.log, index)}."
            )


@_invariant(
    "Elected by a Quorum",
    Scope.WHOLE,
    alarm=Alarm("TOO FEW VOTES", "A leader without enough votes.", risk="lost_write"),
    matters=begins_to_lead,
)
def elected_by_a_quorum(change: Change, after: World) -> Reasons:
    """A server becomes leader of a term only with as many votes in that term as an election needs."""
    yield from too_few_votes(change, after)


def _campaigns(change: Change) -> bool:
    return change.new.current_term > change.old.current_term and change.new.voted_for == change.new.id


@_invariant(
    "One Candidate per Term",
    Scope.WHOLE,
    alarm=Alarm("SHARED TERM", "Two candidates. One term.", risk="shared_term"),
    matters=_campaigns,
)
def one_candidate_per_term(change: Change, after: World) -> Reasons:
    """No two servers ever start an election in the same term."""
    candidate, term = change.new.id, change.new.current_term
    for rival in after.servers:
        if rival != candidate and after.ghosts.votes.get((rival, term)) == rival:
            yield Reason(f"{rival} and {candidate} both started an election in term {term}.", [rival, candidate])
