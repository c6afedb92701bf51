"""Work out a server's next state from what a line of its log says, and put the change into words."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.words import names
from raft_lab.raft import Configuration, Entry, Log, Noop, Snapshot
from raft_lab.raft.state import Candidate, Follower, Leader, Role, State
from raft_lab.sim import World
from raft_lab.sim.narration.wording import Entries
from raft_lab.sim.recording import RecordedMessage
from raft_lab.sim.state_diff import StateDiff
from raft_lab.tools.replay.observation import NOBODY, LoggedEntries, LoggedRole, Observation, ReplayError, ReportedState


class NextState(NamedTuple):
    """A server's state after a line, and whether the server must have restarted to get there."""

    state: State
    restarts: bool


class _NextLog(NamedTuple):
    """A server's log after a line."""

    log: Log
    snapshot_index: int = 0  # where the line says that a snapshot ends; 0 if it says nothing about one


def next_state(
    old: State, reported: ReportedState, world: World, follows_restart: bool = False, logs_restarts: bool = False
) -> NextState:
    """Return a server's state after a line. What the line does not mention stays as it was, as far as Raft allows.

    `follows_restart` says that the server has restarted in an earlier line, and has not shown its log since.
    `logs_restarts` says that the line would mention a restart, so lower indexes alone are no sign of one.
    """
    term = reported.term_or(old.current_term)
    commit_index = reported.commit_index_or(old.commit_index)
    log, snapshot_index = _next_log(old, reported, commit_index, world)
    # The commit index is not on disk. A restart sets it back to 0, or to the end of the snapshot.
    has_forgotten_commits = commit_index < old.commit_index and commit_index in (0, snapshot_index)
    still_runs = (logs_restarts and not follows_restart) or (reported.last_applied or 0) > commit_index
    may_only_lower_commit = has_forgotten_commits and still_runs and log.same_prefix(old.log, old.commit_index)
    restarts = reported.restarts or (has_forgotten_commits and not may_only_lower_commit)
    if reported.log is not None and reported.commit_index is None and (restarts or follows_restart):
        commit_index = min(commit_index, log.last_index)  # no line claims that lost entries are still committed

    # Figure 2, followed to the letter, can lower commitIndex. That does no harm while the entries stay.
    lowers_commit = commit_index < old.commit_index and not (restarts or follows_restart)
    if lowers_commit and reported.is_from_own_program and log.same_prefix(old.log, old.commit_index):
        commit_index = old.commit_index
    commit_index = max(commit_index, snapshot_index, log.snapshot.last_included_index)
    last_applied = min(old.last_applied, commit_index) if reported.last_applied is None else reported.last_applied
    new = replace(
        old,
        current_term=term,
        voted_for=_next_vote(old, reported, term),
        role=_next_role(old, reported, term, restarts, world),
        log=log,
        commit_index=commit_index,
        last_applied=max(last_applied, log.snapshot.last_included_index),
    )
    return NextState(new, restarts)


def _next_vote(old: State, reported: ReportedState, term: int) -> str | None:
    if reported.vote is None:  # the line does not mention the vote, which lasts until the term changes
        return old.voted_for if term == old.current_term else None
    return None if reported.vote == NOBODY else reported.vote


def _next_role(old: State, reported: ReportedState, term: int, restarts: bool, world: World) -> Role:
    match reported.role:
        case LoggedRole.LEADER:
            return Leader()
        case LoggedRole.CANDIDATE:
            votes = world.ghosts.votes
            voters = [voter for voter in world.servers if votes.get((voter, term)) == old.id]
            return Candidate(frozenset((old.id, *voters)))
        case None if term == old.current_term and not restarts:
            return old.role  # the line names no role, and nothing has ended the old one
    return Follower()


# --- Logs ---


def _next_log(old: State, reported: ReportedState, commit_index: int, world: World) -> _NextLog:
    """Return the log after a line, which may show its changed end, all of it, only its length, or nothing."""
    if reported.log is not None:
        if reported.log.keeps_earlier and reported.log.first_index <= old.log.last_index + 1:
            return _NextLog(with_end(old.log, reported.log.first_index, reported.log.entries))
        in_new_term = replace(old, current_term=reported.term_or(old.current_term))
        return _whole_log(in_new_term, reported.log, commit_index, world)
    if reported.last_index is not None:  # the entries are unknown, so a snapshot takes their place
        members = Configuration(reported.members or old.configuration.voters)
        return _NextLog(Log(Snapshot(members, reported.last_index)))
    return _NextLog(old.log)


def _whole_log(old: State, logged: LoggedEntries, commit_index: int, world: World) -> _NextLog:
    """Return the log that has these entries after a snapshot, and the index at which the snapshot ends."""
    first_index, entries = logged.first_index, logged.entries
    if first_index > 1 and entries and _stands_for_snapshot(entries[0], first_index, commit_index, world):
        beginning = _log_in_snapshot(old, first_index, entries[0].term, world)
        return _NextLog(with_end(beginning, first_index + 1, entries[1:]), snapshot_index=first_index)
    beginning = _log_in_snapshot(old, first_index - 1, term=None, world=world)
    return _NextLog(with_end(beginning, first_index, entries), snapshot_index=first_index - 1)


def _stands_for_snapshot(entry: Entry, index: int, commit_index: int, world: World) -> bool:
    """Return whether this is not a real entry, but only gives the term of the last entry in a snapshot.

    Such an entry has no command. But neither has the real entry with which some leaders begin their term, so we compare
    it with the logs that we know.
    """
    if entry.value != Noop():
        return False
    for log in (world.ghosts.committed, *(server.log for server in world.servers.values())):
        if log.first_index <= index <= log.last_index and log.term(index) == entry.term:
            return log.entry(index) != entry
    return index <= commit_index  # no log has this entry, but a snapshot contains only committed ones


def _log_in_snapshot(server: State, index: int, term: int | None, world: World) -> Log:
    """Return a log with the entries of a snapshot that ends at `index`, in `term` if that is known.

    A line does not show these entries. But they are committed, so we can take them from a log that we know.
    """
    own = server.log
    # If clocks differ, a follower's snapshot can appear before its leader's commit.
    in_same_term = (other for other in world.servers.values() if other.current_term == server.current_term)
    of_leader = [other.log for other in in_same_term if isinstance(other.role, Leader)]
    for log in (*_sources_of_committed_entries(own, index, world), *of_leader):
        reaches_index = log.snapshot.last_included_index <= index <= log.last_index
        if reaches_index and (term is None or term == log.term(index)):
            # Its own later entries stay, so that `with_end` can reuse those that have not changed.
            return own if log is own else log.truncate(index + 1)
    return Log(Snapshot(own.configuration, index, term or 0))  # no log has these entries


def _sources_of_committed_entries(own: Log, index: int, world: World) -> list[Log]:
    """Return the logs that may have the committed entries up to `index`, the best first.

    The server's own log is the best, unless it contradicts what is known to be committed.
    """
    committed = world.ghosts.committed
    of_others = [server.log for server in world.servers.values() if server.commit_index >= index]
    last_comparable = min(index, committed.last_index, own.last_index)
    if own.same_prefix(committed, last_comparable):
        return [own, committed, *of_others]
    return [committed, *of_others, own]


def with_end(log: Log, first_index: int, entries: list[Entry]) -> Log:
    """Return the log with these entries from `first_index` on, and nothing after them."""
    start = max(first_index, log.first_index)  # entries before this are in the snapshot
    old_end = log.after(start - 1)
    new_end = tuple(entries[start - first_index :])
    # Keep the entries that are the same, so that the old and the new log share their memory.
    kept = _length_of_common_beginning(old_end, new_end)
    if kept < len(old_end):
        log = log.truncate(start + kept)
    if kept < len(new_end):
        log = log.append(*new_end[kept:])
    return log


def _length_of_common_beginning(old: Sequence[Entry], new: Sequence[Entry]) -> int:
    shorter = min(len(old), len(new))
    if old[:shorter] == new[:shorter]:  # one comparison is quicker than the loop below
        return shorter
    return next(offset for offset in range(shorter) if old[offset] != new[offset])


def check_log(old: State, line: Observation, follows_restart: bool) -> None:
    """Check that a line which shows a log from index 1 really does so.

    Raises:
        ReplayError: committed entries are missing at its beginning. Probably, the line fails to mention a restart or a
            snapshot, and no rule of Raft is broken.
    """
    reported = line.reported
    if reported.log is None or reported.log.first_index != 1:
        return
    if old.commit_index == 0 or old.log.first_index > 1:
        return  # we know no committed entry 1 to compare with
    entries = reported.log.entries
    if not entries:
        if reported.commit_index == 0 and not reported.restarts and not follows_restart:
            raise ReplayError(
                f"{line.source}: {old.id} starts again with an empty log. If a new run begins here, put each run in "
                'its own file. If the server restarted, log the event "restart".'
            )
        return
    first_entry_has_changed = old.log.last_index > 0 and entries[0] != old.log.entry(1)
    if not first_entry_has_changed:
        return
    may_stand_for_snapshot = entries[0].value == Noop()
    was_later_in_log = entries[0] in old.log.after(0, old.commit_index)
    if may_stand_for_snapshot or was_later_in_log:
        raise ReplayError(
            f"{line.source}: the log of {old.id} no longer begins at index 1. After a snapshot, also write the index "
            'of the first entry in "log" as "from".'
        )


# --- Words ---


def changes_in_words(old: State, new: State) -> list[str]:
    """Return a phrase for each change between two states of a server that is worth telling."""
    diff = StateDiff(old, new)
    return [*_about_elections(diff), *_about_entries(diff)]


def words_for(new: State, changes: list[str], restarts: bool, is_down: bool, sent: tuple[RecordedMessage, ...]) -> str:
    """Say in one sentence what a server did to reach a state. The `changes` come from `changes_in_words`."""
    phrases = []
    if is_down:
        phrases.append("stops")
    elif restarts:
        phrases.append("restarts")
    phrases += changes
    if phrases:
        return f"{new.id} {names(phrases)}."
    if sent:
        messages = list(dict.fromkeys(f"“{message.name}”" for message in sent))
        receivers = [message.dst for message in sent]
        return f"{new.id} sends {names(messages)} to {names(receivers)}."
    return f"{new.id} reports its state."


def _about_elections(diff: StateDiff) -> Iterator[str]:
    term = diff.new.current_term
    if diff.starts_leading_term:
        yield f"becomes leader of term {term}"
    elif diff.starts_election:
        yield f"starts an election for term {term}"
    elif diff.changes_term:
        yield f"moves to term {term}"
    elif diff.steps_down:
        yield "no longer leads"
    if diff.votes_for_peer:
        yield f"votes for {diff.vote_cast}"


def _about_entries(diff: StateDiff) -> Iterator[str]:
    if deleted := diff.deleted:
        yield f"deletes {Entries(deleted[0], deleted[-1])}"
    if appended := diff.appended:
        yield f"stores {Entries(appended[0], appended[-1])}"
    if committed := diff.committed:
        yield f"commits up to entry {committed[-1]}"
