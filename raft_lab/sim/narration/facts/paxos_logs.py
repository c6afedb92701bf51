"""Facts about how a log changes in Paxos. Each index changes on its own, and a command can get another term."""

from collections.abc import Callable, Iterator
from itertools import groupby

from raft_lab.raft import Entry, Noop, messages as rpc
from raft_lab.raft.state import Leader
from raft_lab.sim.narration.facts.paxos_elections import choices, entries_at, logs_from_votes
from raft_lab.sim.narration.facts.server_step import ServerStep, entry_at
from raft_lab.sim.narration.wording import Entries, Fact


def paxos_log_changes(step: ServerStep) -> list[Fact]:
    """Compare the server's logs index by index, and say what has changed."""
    if step.diff.becomes(Leader):
        return [*choices(step), *_log_of_new_leader(step)]
    if not step.diff.changes_log:
        return []
    return list(_log_of_follower(step))


def _log_of_new_leader(step: ServerStep) -> Iterator[Fact]:
    old, new, term = step.old.log, step.new.log, step.new.current_term
    from_votes = logs_from_votes(step)
    ends_with_noop = _has_appended_noop(step)
    last = new.last_index - 1 if ends_with_noop else new.last_index
    indexes = range(min(step.diff.first_changed_index, step.old.commit_index + 1), last + 1)

    def is_from_vote(index: int) -> bool:
        reported = [entry.value for entry in entries_at(from_votes, index)]
        return _is_new_command(step, index) and new.entry(index).value in reported

    def is_made_up(index: int) -> bool:
        return _is_new_command(step, index) and not is_from_vote(index)

    def is_proposed_again(index: int) -> bool:
        return new.term(index) == term and entry_at(old, index) != new.entry(index) and not is_made_up(index)

    def has_other_term(index: int) -> bool:
        is_open = index > step.old.commit_index
        return new.term(index) != term and (is_open or entry_at(old, index) != new.entry(index))

    yield from _overwritten(step, indexes)
    if last < old.last_index:
        yield step.fact("deletes", entries=Entries(last + 1, old.last_index))
    taken, proposed = list(_runs(indexes, is_from_vote)), list(_runs(indexes, is_proposed_again))
    yield from (step.fact("stores", entries=run) for run in _runs(indexes, is_made_up))
    yield from (step.fact("takes_from_votes", entries=run) for run in taken)
    for run in proposed:
        if taken == proposed == [run]:
            yield step.fact(
                "proposes_them_again", entries=run, term=term, them="it" if run.first == run.last else "them"
            )
        else:
            yield step.fact("proposes_again", entries=run, term=term)
    yield from (step.fact("keeps_old_term", entries=run, term=term) for run in _runs(indexes, has_other_term))
    if ends_with_noop:
        yield step.fact("appends_noop", entries=Entries(new.last_index, new.last_index))


def _has_appended_noop(step: ServerStep) -> bool:
    """Return whether a new leader's last entry is its own no-op. A faulty one may have shortened its log first."""
    last = step.new.log.last_index
    if entry_at(step.new.log, last) != Entry(step.new.current_term, Noop()):
        return False
    if last > step.old.log.last_index:
        return True
    return _is_new_command(step, last) and not entries_at(logs_from_votes(step), last)


def _log_of_follower(step: ServerStep) -> Iterator[Fact]:
    message = step.message
    indexes = range(step.diff.first_changed_index, step.new.log.last_index + 1)
    yield from _new_terms(step, indexes)
    yield from _overwritten(step, indexes)
    for run in _runs(indexes, lambda index: _is_new_command(step, index)):
        if isinstance(message, rpc.AppendEntries):
            yield step.fact("stores_from", entries=run, src=message.src)
        else:
            yield step.fact("stores", entries=run)
    yield from _rest_of_log(step)


def _rest_of_log(step: ServerStep) -> Iterator[Fact]:
    """Say what has become of the entries after those in the leader's message."""
    old, new, message = step.old.log, step.new.log, step.message
    deleted = Entries(new.last_index + 1, old.last_index)
    if not isinstance(message, rpc.AppendEntries):
        if new.last_index < old.last_index:
            yield step.fact("deletes", entries=deleted)
        return
    last_covered = message.prev_log_index + len(message.entries)
    if new.last_index < old.last_index:
        yield step.fact("deletes_rest" if new.last_index >= last_covered else "deletes", entries=deleted)
    elif last_covered < old.last_index and new.after(last_covered) == old.after(last_covered):
        yield step.fact("keeps_rest", entries=Entries(last_covered + 1, old.last_index))


def _new_terms(step: ServerStep, indexes: range) -> Iterator[Fact]:
    """Say which entries have kept their commands, but have another term now."""

    def new_term(index: int) -> int | None:
        entry = step.new.log.entry(index)
        is_renewed = not _is_new_command(step, index) and entry != step.old.log.entry(index)
        return entry.term if is_renewed else None

    for term, group in groupby(indexes, key=new_term):
        if term is not None:
            run = list(group)
            yield step.fact("gives_new_term", entries=Entries(run[0], run[-1]), term=term)


def _overwritten(step: ServerStep, indexes: range) -> Iterator[Fact]:
    def is_overwritten(index: int) -> bool:
        return entry_at(step.old.log, index) is not None and _is_new_command(step, index)

    for run in _runs(indexes, is_overwritten):
        yield step.fact("overwrites", entries=run)


def _is_new_command(step: ServerStep, index: int) -> bool:
    """Return whether the server had something else at this index before the step, or nothing. Terms do not count."""
    before = entry_at(step.old.log, index)
    return before is None or before.value != step.new.log.entry(index).value


def _runs(indexes: range, applies: Callable[[int], bool]) -> Iterator[Entries]:
    """Yield each stretch of neighboring indexes to which a condition applies."""
    for is_wanted, group in groupby(indexes, key=applies):
        if is_wanted:
            run = list(group)
            yield Entries(run[0], run[-1])
