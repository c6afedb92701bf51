"""Say what changed in a program's `done`: its term, vote, role, log and commit index."""

from collections.abc import Iterator

from raft_lab.raft import Configuration, Log, Noop, State, messages as rpc
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate
from raft_lab.sim import actions
from raft_lab.sim.ghosts import ballot_of
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Entries, shortened
from raft_lab.sim.state_diff import StateDiff
from raft_lab.tools.programs.lines.states import term_of
from raft_lab.tools.programs.narration import wire
from raft_lab.tools.programs.narration.events import is_placed
from raft_lab.tools.programs.narration.phrases import Phrase, listed


def changes(step: ServerStep) -> list[Phrase]:
    """Return the server's changes in the order in which Raft makes them."""
    election = [*_term(step.diff), *_end_of_role(step.diff), *_vote(step), *_victory(step)]
    log = [*_snapshot(step), *_entries(step), *_progress(step), *_commit(step)]
    if step.diff.led_this_term_before:  # a leader that has removed itself commits first, and then steps down
        return [*log, *election]
    return [*election, *log]


def restart(step: ServerStep) -> Phrase:
    """Say with which state a new process begins."""
    new = step.new
    role = type(new.role).__name__.lower()
    return Phrase("restarts", f"restarts as a {role} in term {new.current_term}", f", with {vote_and_log(new)}")


def vote_and_log(state: State) -> str:
    """Describe what a server must save besides its term: "a vote for S2 and a log up to entry 3 of term 1"."""
    vote = f"a vote for {_candidate(state)}" if state.voted_for else "no vote"
    if not state.log.last_index:
        return f"{vote} and an empty log"
    log = f"{vote} and a log up to entry {state.log.last_index} of term {state.log.last_term}"
    if snapshot_index := state.log.snapshot.last_included_index:
        return f"{log} (a snapshot up to entry {snapshot_index})"
    return log


def _candidate(state: State) -> str:
    return "itself" if state.voted_for == state.id else shortened(str(state.voted_for))


# Elections


def _term(diff: StateDiff) -> Iterator[Phrase]:
    term = diff.new.current_term
    if diff.becomes(Candidate):
        yield Phrase("campaigns", f"becomes a candidate in term {term}")
    elif diff.raises_term:
        yield Phrase("new_term", f"moves to term {term}")
    elif diff.changes_term:
        yield Phrase("new_term", f"goes back to term {term}")
    if diff.becomes(PreCandidate):
        yield Phrase("asks_first", "becomes a pre-candidate")


def _end_of_role(diff: StateDiff) -> Iterator[Phrase]:
    if diff.steps_down:
        yield Phrase("steps_down", f"steps down as leader of term {diff.old.current_term}")
    elif diff.old.is_leader and diff.changes_term:
        yield Phrase("keeps_leading", "remains leader")
    elif diff.becomes(Follower):
        yield Phrase("gives_up", "becomes a follower")


def _vote(step: ServerStep) -> Iterator[Phrase]:
    old, new, diff = step.old, step.new, step.diff
    earlier_ballot = None if diff.changes_term else ballot_of(old)
    if new.voted_for is None:
        if diff.withdraws_vote:
            yield Phrase("votes_twice", f"clears its vote for {_candidate(old)}", f" in term {new.current_term}")
        elif diff.starts_election:
            yield Phrase("campaigns", "reports no vote for itself")
    elif ballot_of(new) is None:
        if new.voted_for != old.voted_for:
            yield Phrase("receives", f'sets "vote" to {_candidate(new)}')
        elif diff.changes_term:
            yield Phrase("votes", f"still reports a vote for {_candidate(new)}")
    elif earlier_ballot is None:
        yield Phrase("campaigns" if new.voted_for == new.id else "votes", f"votes for {_candidate(new)}")
    elif earlier_ballot != new.voted_for:
        yield Phrase("votes_twice", f"changes its vote from {_candidate(old)} to {_candidate(new)}")


def _victory(step: ServerStep) -> Iterator[Phrase]:
    if not step.diff.becomes(Leader):
        return
    text = f"becomes leader of term {step.new.current_term}"
    received, given = votes_received(step), _votes_given(step)
    if _is_a_majority(step.old.log, received):
        yield Phrase("leads", text, f" with votes from {listed(received)}")
    elif _is_a_majority(step.old.log, received | given):  # we do not know which of these votes have reached it
        yield Phrase("leads", text, f" (votes given to it: {listed(received | given)})")
    else:
        voters = listed(received | given) or "none"
        yield Phrase("leads_without_majority", text, f" without a majority (votes: {voters})")


def votes_received(step: ServerStep) -> frozenset[str]:
    """Return the servers whose votes in its term have reached a server, in messages that we can read."""
    term, message = step.new.current_term, step.message
    votes: set[str] = set()
    if isinstance(step.old.role, Candidate) and not step.diff.changes_term:
        votes |= step.old.role.votes - {step.name}
    if isinstance(message, rpc.RequestVoteReply) and message.vote_granted and term_of(message) == term:
        votes.add(message.src)
    if step.new.voted_for == step.name:
        votes.add(step.name)
    return frozenset(votes)


def _votes_given(step: ServerStep) -> frozenset[str]:
    """Return the servers whose `done` has shown a vote for this server in its term."""
    world, term = step.done.world, step.new.current_term
    first_votes = {name for name in world.servers if world.ghosts.votes.get((name, term)) == step.name}
    in_that_term = [state for state in world.servers.values() if state.current_term == term]
    return frozenset(first_votes | {state.id for state in in_that_term if ballot_of(state) == step.name})


def _is_a_majority(log: Log, servers: frozenset[str]) -> bool:
    """Return whether these servers are a majority of any members in the log. A program may use an earlier list."""
    later = [entry.value for _, entry in log if isinstance(entry.value, Configuration)]
    return any(members.has_quorum(servers) for members in (log.snapshot.configuration, *later))


# The log


def _has_new_snapshot(step: ServerStep) -> bool:
    old, new = step.old.log.snapshot, step.new.log.snapshot
    return (old.last_included_index, old.last_included_term) != (new.last_included_index, new.last_included_term)


def _snapshot(step: ServerStep) -> Iterator[Phrase]:
    if not _has_new_snapshot(step):
        return
    snapshot = step.new.log.snapshot
    end = f" up to entry {snapshot.last_included_index} of term {snapshot.last_included_term}"
    if isinstance(step.action, actions.Compact) and snapshot.last_included_index <= step.old.log.last_index:
        yield Phrase("compacts", "takes a snapshot", end)
    elif isinstance(step.message, rpc.InstallSnapshot):
        yield Phrase("takes_snapshot", "installs a snapshot", end)
    else:  # it may have made this snapshot itself, or have got it earlier, or in a message that we cannot read
        yield Phrase("compacts", "now has a snapshot", end)


def _entries(step: ServerStep) -> Iterator[Phrase]:
    old, new = step.old.log, step.new.log
    first_changed = max(step.diff.first_changed_index, old.first_index, new.first_index)  # `_snapshot` tells the rest
    if first_changed <= old.last_index:
        deleted = f"deletes {Entries(first_changed, old.last_index)}"
        if _fits_the_log(step) and not _has_new_snapshot(step):
            yield Phrase(
                "deletes_needlessly", deleted, ", although nothing in the leader's message contradicts its log"
            )
        else:
            yield Phrase("deletes", deleted)
    if first_changed <= new.last_index:
        yield _appended(step, Entries(first_changed, new.last_index))


def _fits_the_log(step: ServerStep) -> bool:
    """Return whether the server has read an append request that agrees with its log wherever both have an entry."""
    message, log = step.message, step.old.log
    if not isinstance(message, rpc.AppendEntries) or not is_placed(step.before, message):
        return False
    is_continued = log.matches(message.prev_log_index, message.prev_log_term)
    return is_continued and wire.is_known(message, "entries") and first_conflict(log, message) is None


def first_conflict(log: Log, message: rpc.AppendEntries) -> int | None:
    """Return the first index at which a log and an append request have entries of different terms, or None."""
    for index, entry in enumerate(message.entries, start=message.prev_log_index + 1):
        if log.first_index <= index <= log.last_index and log.term(index) != entry.term:
            return index
    return None


def _appended(step: ServerStep, entries: Entries) -> Phrase:
    if not step.new.is_leader:
        return Phrase("stores", f"stores {entries}")
    if entries.first < entries.last:
        return Phrase("appends_command", f"appends {entries}")
    match step.new.log.entry(entries.last).value:
        case Noop():
            return Phrase("appends_noop", f"appends a no-op as {entries}")
        case Configuration():
            return Phrase("appends_configuration", f"appends a list of members as {entries}")
    return Phrase("appends_command", f"appends {entries}")


def _progress(step: ServerStep) -> Iterator[Phrase]:
    """Say what a leader now believes about the sender of a message, if it reports that."""
    old_role, new_role = step.old.role, step.new.role
    if step.message is None or not (isinstance(old_role, Leader) and isinstance(new_role, Leader)):
        return
    peer = step.message.src
    old, new = old_role.progress.get(peer), new_role.progress.get(peer)
    if old is None or new is None:
        return
    if new.match_index != old.match_index:
        yield Phrase("peer_stores", f"sets its match_index for {peer} to {new.match_index}")
    elif new.next_index != old.next_index:
        yield Phrase("peer_stores", f"sets its next_index for {peer} to {new.next_index}")


def _commit(step: ServerStep) -> Iterator[Phrase]:
    committed, log = step.diff.committed, step.new.log
    if not committed:
        return
    first, last = committed[0], committed[-1]
    if _has_new_snapshot(step):
        first = max(first, log.first_index)
    if last < first:
        return
    text = f"commits {Entries(first, last)}"
    is_leading = step.new.is_leader or step.diff.led_this_term_before
    if last > log.last_index:
        yield Phrase("believes_commit", text, f", although its log ends at index {log.last_index}")
    elif is_leading:
        yield _commit_of_leader(step, text)
    else:
        yield Phrase("learns_commit", text)


def _commit_of_leader(step: ServerStep, text: str) -> Phrase:
    log, index = step.new.log, step.new.commit_index
    holders = step.holders(index)
    if not _is_a_majority(log, holders) and not _is_a_majority(step.old.log, holders):
        return Phrase("commits_without_majority", text, f" without a majority (stored by {listed(holders)})")
    if log.term(index) != step.new.current_term:
        terms = f"entry {index} is from term {log.term(index)}, not from its own term {step.new.current_term}"
        return Phrase("commits_old_term", text, f" (stored by {listed(holders)}; {terms})")
    return Phrase("commits", text, f" (stored by {listed(holders)})")
