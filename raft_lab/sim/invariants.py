"""Everything that must hold in every run of Raft: each invariant is one sentence and one function.

They are all in this file, however long it is, so that you can read them from top to bottom next to the paper. The
functions yield how the invariant is broken, in words, and nothing if it holds. Only the first reason is asked for.

Each invariant has a scope, which says what its function looks at. After an action, only the invariants that the action
may have affected are checked:

- "server": the state of one server;
- "history": the state of one server, and what has happened before (the ghosts);
- "pair": the states of two servers;
- "step": one server before and after an action, with the messages and answers that it sent;
- "whole": such a step, and the whole world after it;
- "servers": all servers and the ghosts, as a world;
- "world": the whole world. Those that you add with `invariant` are of this kind.

All arguments are values, so a search can remember the results.
"""

from collections.abc import Callable, Collection, Iterator
from functools import partial
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.raft import Command, Configuration, Log, Server
from raft_lab.raft.clients import ANSWERED
from raft_lab.raft.messages import Message, PreVote, PreVoteReply
from raft_lab.raft.state import Answer, Applied, Candidate, Disk, Follower, Leader, PreCandidate, ReadDone, State
from raft_lab.sim.actions import Action, Crash, Read, Restart
from raft_lab.sim.questions import takes_arguments, why_no_answer
from raft_lab.sim.world import Behaviour, Ghosts, World

Reasons = Iterator[str]


def _always(_: object) -> bool:
    return True


class Invariant(Value):
    """A rule that every run obeys."""

    name: str  # its name in the paper or in the field
    scope: str  # "server", "history", "pair", "step", "whole", "servers" or "world"
    section: str
    statement: str
    ask: Callable[..., str | None]  # returns how it is broken, or None; its arguments depend on the scope
    # For "whole" and "servers", whether a step can break it at all. It must be true for every step that can, because
    # the explorer checks "servers" in each new situation, and then repeats the run step by step.
    matters: "Callable[[Change], bool]" = _always
    reasons: Callable[..., Reasons] | None = None  # the function behind `ask`; calling it directly is quicker


class Change(Value):
    """One step of a server, as invariants see it: the server before and after, what it did, and the ghosts after it."""

    old: State
    new: State
    ghosts: Ghosts
    action: Action
    behaviour: Behaviour
    sent: tuple[Message, ...] = ()
    answers: tuple[Answer, ...] = ()


class Invariants(list[Invariant]):
    """A list of invariants, from which you can also remove one by its name."""

    def remove(self, value: Invariant | str, /) -> None:
        """Remove an invariant, or the one with this name. If it is not in the list, raise a `ValueError`."""
        found = [known for known in self if value in (known, known.name)]
        if not found:
            raise ValueError(f"there is no invariant called {getattr(value, 'name', value)!r}; INVARIANTS lists them")
        super().remove(found[0])


INVARIANTS = Invariants()


def invariant(name: str, holds: Callable[[World], Any]) -> Invariant:
    """Add an invariant of your own. From now on, every cluster, `explore` and `fuzz` check it after each action.

        invariant("Few Terms", lambda world: all(state.current_term < 4 for state in world.servers.values()))

    It replaces your earlier invariant of the same name; the name of one of Raft's raises a `ValueError`. To remove it,
    use `INVARIANTS.remove("Few Terms")`.
    """
    if not (isinstance(name, str) and callable(holds)):
        raise TypeError(f'an invariant needs a name and a function, like invariant("…", lambda world: …), not {name!r}')
    if not takes_arguments(holds, 1):
        raise TypeError(f"the function of an invariant takes one argument: invariant({name!r}, lambda world: …)")
    before = next((known for known in INVARIANTS if known.name == name), None)
    if before is not None and before.scope != "world":
        raise ValueError(f"Raft itself has an invariant called {name!r}: choose another name")
    added = Invariant(name, "world", "", name, partial(_own, name, holds))
    INVARIANTS[:] = [known for known in INVARIANTS if known is not before] + [added]
    return added


def _own(name: str, holds: Callable[[World], Any], world: World) -> str | None:
    try:
        said = holds(world)
    except Exception as error:
        raise _unusable(name, f"failed: {type(error).__name__}: {error}") from error
    if isinstance(said, str):
        raise _unusable(name, f"returned {said!r:.60} instead of True or False")
    if why := why_no_answer(said):
        raise _unusable(name, why)
    if said is None:
        return 'it returned None, which counts as false. Did you forget "return"?'
    return None if said else "it is false after this action."


def _unusable(name: str, why: str) -> RaftLabError:
    """Return the error for a user's invariant that gives no answer. It stops every cluster, so say how to go on."""
    return RaftLabError(
        f"the invariant {name!r} {why}\nEvery cluster checks this invariant, so define it again "
        f"under the same name, or remove it: from raft_lab import INVARIANTS; INVARIANTS.remove({name!r})"
    )


def _invariant(
    name: str, scope: str, section: str, matters: Callable[[Change], bool] = _always
) -> Callable[[Callable[..., Reasons]], Any]:
    def register(broken: Callable[..., Reasons]) -> Callable[..., Reasons]:
        statement = " ".join((broken.__doc__ or "").split())
        INVARIANTS.append(
            Invariant(name, scope, section, statement, lambda *of: next(broken(*of), None), matters, broken)
        )
        return broken

    return register


# --- Of one server ---
@_invariant("Election Safety", "history", "Figure 3, §5.2")
def election_safety(s: State, ghosts: Ghosts) -> Reasons:
    """At most one server ever leads a given term."""
    first = ghosts.leader_of.get(s.current_term)
    if s.is_leader and first != s.id:
        yield f"{first} and {s.id} both became leader of term {s.current_term}."


@_invariant("One Vote", "history", "§5.2")
def one_vote(s: State, ghosts: Ghosts) -> Reasons:
    """A server votes for at most one candidate per term, even if it crashes in between."""
    first = ghosts.votes.get((s.id, s.current_term), s.voted_for)
    if s.voted_for is not None and first != s.voted_for:
        yield f"In term {s.current_term}, {s.id} voted for {first} and then for {s.voted_for}."


_RECENT = 2 * Server.max_entries_per_message  # a step appends fewer entries; earlier ones were checked already


@_invariant("Log Terms", "server", "§5.3")
def log_terms(s: State) -> Reasons:
    """Terms never decrease along a log, and none is higher than the server's own term."""
    term = s.current_term
    newest_first = s.log.after(max(s.log.first_index - 1, s.log.last_index - _RECENT))[::-1]
    for entry in newest_first:
        if entry.term > term:
            yield f"{s.id}'s log has an entry of term {entry.term}, but a later entry or the server is in term {term}."
        term = entry.term
    if newest_first and len(newest_first) == len(s.log) and term < s.log.snapshot.last_included_term:
        yield f"{s.id}'s log continues in term {term} after a snapshot of term {s.log.snapshot.last_included_term}."


@_invariant("Index Order", "server", "Figure 2")
def index_order(s: State) -> Reasons:
    """A server's lastApplied <= commitIndex <= last index of the log."""
    if (base := s.log.snapshot.last_included_index) > s.last_applied:
        yield f"{s.id}'s snapshot ends with entry {base}, but its lastApplied is only {s.last_applied}."
    if not s.last_applied <= s.commit_index <= s.log.last_index:
        known = f"lastApplied is {s.last_applied}, its commitIndex is {s.commit_index}"
        yield f"{s.id}'s {known}, and its log ends at entry {s.log.last_index}."


@_invariant("State Machine Safety", "history", "Figure 3, §5.4.3")
def state_machine_safety(s: State, ghosts: Ghosts) -> Reasons:
    """No two servers ever commit or apply different entries at the same index."""
    committed = ghosts.committed
    begin = max(s.log.first_index, committed.first_index)
    reach = min(s.commit_index, s.log.last_index, committed.last_index)
    if reach >= begin and not s.log.same_prefix(committed, reach):
        index = next(i for i in range(begin, reach + 1) if s.log.entry(i) != committed.entry(i))
        mine, first = s.log.entry(index), committed.entry(index)
        yield f"At index {index}, {s.id} committed {mine}, but {first} was already committed there."


@_invariant("Leader Completeness", "history", "Figure 3, §5.4")
def leader_completeness(s: State, ghosts: Ghosts) -> Reasons:
    """A leader's log contains every entry that was committed in its own term or an earlier one."""
    if not s.is_leader:
        return
    committed = ghosts.committed
    reach = ghosts.committed_by_term(s.current_term)
    if reach <= max(s.log.snapshot.last_included_index, committed.snapshot.last_included_index):
        return
    if not s.log.same_prefix(committed, reach):
        due = range(max(s.log.first_index, committed.first_index), reach + 1)
        missing = next(i for i in due if i > s.log.last_index or s.log.entry(i) != committed.entry(i))
        lacks = f"entry {missing}, {committed.entry(missing)}, which is already committed"
        yield f"{s.id} leads term {s.current_term}, but its log lacks {lacks}."


@_invariant("State Is the Fold", "history", "§5.3, §8; dissertation 6.3")
def state_is_the_fold(s: State, ghosts: Ghosts) -> Reasons:
    """A state machine is the result of the committed entries, in order, with each client's command applied once."""
    known = ghosts.committed.snapshot.last_included_index <= s.last_applied <= ghosts.committed.last_index
    if known and s.machine != ghosts.machine(s.last_applied):
        yield f"{s.id} has applied the log up to entry {s.last_applied}, but its state does not match."


@_invariant("Snapshot Is the Prefix", "history", "§7")
def snapshot_is_the_prefix(s: State, ghosts: Ghosts) -> Reasons:
    """A snapshot contains the last term, configuration, state and sessions that the entries up to its index lead to."""
    base, committed = s.log.snapshot, ghosts.committed
    index = base.last_included_index
    if index <= committed.snapshot.last_included_index:
        return
    if index > committed.last_index:
        yield f"{s.id}'s snapshot ends with entry {index}, but the last committed entry is {committed.last_index}."
    if base.last_included_term != committed.term(index):
        term = f"term {base.last_included_term}, but that entry is of term {committed.term(index)}"
        yield f"{s.id}'s snapshot ends with entry {index} of {term}."
    if base.configuration != committed.configuration_at(index):
        yield f"{s.id}'s snapshot contains {base.configuration}, which was not the configuration at entry {index}."
    if base.machine != ghosts.machine(index):
        yield f"{s.id}'s snapshot does not contain the result of the entries up to {index}."


@_invariant("Configuration in Use", "server", "§6; dissertation 4.1")
def configuration_in_use(s: State) -> Reasons:
    """A server uses the latest configuration in its log, committed or not. If there is none, its snapshot has it."""
    configuration = s.log.snapshot.configuration
    if len(s.log) > 128:
        return
    for _, entry in s.log:
        if isinstance(entry.value, Configuration):
            configuration = entry.value
    if configuration != s.configuration:
        yield f"{s.id} uses {s.configuration}, not {configuration}."


@_invariant("Removed Leader Goes", "server", "dissertation 4.2.2")
def removed_leader_goes(s: State) -> Reasons:
    """A leader steps down once it has committed a configuration that does not include it."""
    now = s.configuration
    if s.is_leader and s.log.configuration_index <= s.commit_index and not now.is_joint and not now.is_voter(s.id):
        yield f"{s.id} still leads term {s.current_term}, but it has committed {now}, which does not include it."


# --- Of two servers ---
@_invariant("Log Matching", "pair", "Figure 3, §5.3")
def log_matching(a: State, b: State) -> Reasons:
    """If two logs have an entry with the same index and term, they are identical up to that entry."""
    low = max(a.log.first_index, b.log.first_index)
    index = min(a.log.last_index, b.log.last_index)
    while index >= low and a.log.term(index) != b.log.term(index):
        index -= 1
    if index >= low and not a.log.same_prefix(b.log, index):
        other = next(i for i in range(low, index + 1) if a.log.entry(i) != b.log.entry(i))
        yield (
            f"{a.id} and {b.id} both have an entry of term {a.log.term(index)} at index {index}, "
            f"but different entries at index {other}: {a.log.entry(other)} and {b.log.entry(other)}."
        )


@_invariant("Leader Owns Its Term", "pair", "§5.2, §5.3")
def leader_owns_its_term(a: State, b: State) -> Reasons:
    """No server has later entries of a term than that term's leader."""
    for leader, other in ((a, b), (b, a)):
        if leader.is_leader and other.log.last_term >= leader.current_term:
            theirs = other.log.last_index_of_term(leader.current_term)
            if theirs > leader.log.last_index and other.log.term(theirs) == leader.current_term:
                yield (
                    f"{other.id} has entry {theirs} of term {leader.current_term}, but the log of "
                    f"{leader.id}, the leader of that term, ends at entry {leader.log.last_index}."
                )


@_invariant("Progress Is True", "pair", "Figure 2")
def progress_is_true(a: State, b: State) -> Reasons:
    """A follower's log matches the leader's up to matchIndex, which is lower than nextIndex."""
    for leader, follower in ((a, b), (b, a)):
        if not isinstance(leader.role, Leader) or leader.current_term != follower.current_term:
            continue
        if (known := leader.role.progress.get(follower.id)) is None:
            continue
        if known.match_index >= known.next_index:
            yield f"For {follower.id}, matchIndex {known.match_index} is not below nextIndex {known.next_index}."
        reach = known.match_index
        short = reach > min(follower.durable_index, leader.log.last_index)
        if short or (reach and not leader.log.same_prefix(follower.log, reach)):
            yield f"{leader.id} believes that {follower.id}'s log matches its own up to {reach}, but it does not."


# --- Of a step ---
@_invariant("Terms Only Grow", "step", "§5.1")
def terms_only_grow(c: Change) -> Reasons:
    """A server's current term never decreases, even after a crash."""
    kept = c.old.disk if c.old.disk and isinstance(c.action, Crash) else c.old
    if c.new.current_term < kept.current_term:
        yield f"{c.new.id} went back from term {c.old.current_term} to term {c.new.current_term}."


@_invariant("Votes Stay", "step", "§5.2")
def votes_stay(c: Change) -> Reasons:
    """Within a term, a server never changes or forgets its vote."""
    if isinstance(c.action, Crash) and c.old.disk is not None:
        return  # a vote that was not on disk had not been sent
    if c.new.current_term == c.old.current_term and c.old.voted_for is not None and c.new.voted_for != c.old.voted_for:
        became = f"changed its vote from {c.old.voted_for} to" if c.new.voted_for else "forgot its vote for"
        yield f"In term {c.new.current_term}, {c.new.id} {became} {c.new.voted_for or c.old.voted_for}."


def _has_vote(world: World, voter: str, term: int, candidate: str) -> bool:
    """Return whether `voter` can no longer vote for anyone else in `term`, even after a crash."""
    disk = world.servers[voter].disk if voter in world.servers else None
    on_disk = disk is None or disk.current_term > term or (disk.current_term, disk.voted_for) == (term, candidate)
    return on_disk and world.ghosts.votes.get((voter, term)) == candidate


def _counts_votes(c: Change) -> bool:
    new, old = c.new, c.old
    changed = (new.role, new.current_term, new.voted_for) != (old.role, old.current_term, old.voted_for)
    return isinstance(new.role, Candidate) and changed


@_invariant("Votes Are Real", "whole", "§5.2, Figure 2", _counts_votes)
def votes_are_real(c: Change, after: World) -> Reasons:
    """Every vote that a candidate counts was given to it in its current term, and is on the voter's disk."""
    if isinstance(c.new.role, Candidate):
        for voter in sorted(c.new.role.votes):
            if not _has_vote(after, voter, c.new.current_term, c.new.id):
                given_to = after.ghosts.votes.get((voter, c.new.current_term))
                what = f"voted for {given_to}" if given_to else "has not voted"
                what = "has not saved it to disk yet" if given_to == c.new.id else f"{what} in that term"
                yield f"{c.new.id} counts a vote from {voter} in term {c.new.current_term}, but {voter} {what}."


def _may_decide(c: Change, servers: Collection[str], index: int, latest: Configuration) -> bool:
    """Return whether `servers` may decide about the entry at `index`: they are a majority of the latest configuration.

    A class may instead use a configuration only once it is committed, as etcd does.
    """
    uses_latest = getattr(c.behaviour, "configuration", Server.configuration) is Server.configuration
    others = [] if uses_latest else [c.new.log.configuration_at(i) for i in (c.old.commit_index, index - 1)]
    return any(configuration.has_quorum(servers) for configuration in (latest, *others))


def _still_leads(c: Change) -> bool:
    return c.new.is_leader and c.old.is_leader and c.old.current_term == c.new.current_term


@_invariant("Elected by a Majority", "whole", "§5.2", lambda c: c.new.is_leader and not _still_leads(c))
def elected_by_a_majority(c: Change, after: World) -> Reasons:
    """A server becomes leader of a term only with votes from a majority in that term."""
    term = c.new.current_term
    voters = [name for name in after.servers if _has_vote(after, name, term, c.new.id)]
    if not _may_decide(c, voters, 0, c.new.configuration):
        yield f"{c.new.id} leads term {term} without a majority: it has votes from {', '.join(voters) or 'nobody'}."


@_invariant("Leader Append-Only", "step", "Figure 3, §5.3")
def leader_append_only(c: Change) -> Reasons:
    """A leader never deletes or overwrites entries of its own log; it only appends."""
    if _still_leads(c) and not c.new.log.same_prefix(c.old.log, c.old.log.last_index):
        yield f"{c.new.id} deleted or changed entries of its own log while it was leader of term {c.new.current_term}."


@_invariant("Committed Stays", "step", "§5.4.3")
def committed_stays(c: Change) -> Reasons:
    """A running server's commitIndex and lastApplied never decrease, and committed entries stay in its log."""
    if isinstance(c.action, (Crash, Restart)) or getattr(c.action, "restarts", False):
        return
    if c.new.commit_index < c.old.commit_index:
        yield f"{c.new.id}'s commitIndex went back from {c.old.commit_index} to {c.new.commit_index}."
    if c.new.last_applied < c.old.last_applied:
        yield f"{c.new.id}'s lastApplied went back from {c.old.last_applied} to {c.new.last_applied}."
    reach = min(c.old.commit_index, c.old.log.last_index)
    if not c.new.log.same_prefix(c.old.log, reach):
        yield f"{c.new.id} changed its log up to entry {reach}, which it knew was committed."
    committed = c.ghosts.committed
    reach = min(committed.last_index, c.old.log.last_index)
    if c.new.log is c.old.log or not reach or reach < committed.snapshot.last_included_index:
        return
    if c.old.log.same_prefix(committed, reach) and not c.new.log.same_prefix(committed, reach):
        yield f"{c.new.id} deleted entry {min(c.new.log.last_index + 1, reach)}, which was committed."


@_invariant("Commit Rule", "whole", "§5.3, §5.4.2", lambda c: c.new.commit_index > c.old.commit_index)
def commit_rule(c: Change, after: World) -> Reasons:
    """A leader commits an entry if a majority stores it and it is of its own term, or if every server stores it."""
    n, log = c.new.commit_index, c.new.log
    if not c.new.is_leader or n <= c.old.commit_index or n > log.last_index:
        return
    voters = [after.servers[name] for name in c.new.configuration.voters if name in after.servers]
    everywhere = all(s.durable_index >= n and s.log.same_prefix(log, n) for s in voters)
    if log.term(n) != c.new.current_term and not everywhere:
        yield f"{c.new.id} committed entry {n} of term {log.term(n)}, but it leads term {c.new.current_term}."
    # Each configuration on the way needs its own quorum: one step can append, commit and leave a joint one.
    on_the_way = range(max(c.old.commit_index + 1, log.first_index), n + 1)
    # The same step may also append a configuration after the commit.
    is_new = log.configuration_index > max(n, c.old.log.last_index)
    before = log.configuration_at(n) if is_new else c.new.configuration
    governing = {n: c.new.configuration} | {
        index: log.configuration_at(index) for index in on_the_way if isinstance(log.entry(index).value, Configuration)
    }
    for index, configuration in governing.items():
        holders = [s.id for s in after.servers.values() if s.durable_index >= index and s.log.same_prefix(log, index)]
        if not _may_decide(c, holders, index, configuration) and not (index == n and before.has_quorum(holders)):
            where = ", ".join(holders) or "no server"
            yield f"{c.new.id} committed entry {index} without a majority of {configuration}: it is on {where}."


@_invariant("Role Moves", "step", "Figure 4")
def role_moves(c: Change) -> Reasons:
    """A follower must be a candidate before it can lead, and a leader can only become a follower."""
    if isinstance(c.old.role, Leader) and isinstance(c.new.role, Candidate | PreCandidate):
        yield f"{c.new.id} went directly from leader to candidate."
    if c.old.is_leader and c.new.is_leader and c.old.current_term != c.new.current_term:
        yield f"{c.new.id} went from leader of term {c.old.current_term} to leader of term {c.new.current_term}."
    if isinstance(c.old.role, Follower) and c.new.is_leader and c.new.current_term == c.old.current_term:
        yield f"{c.new.id} became leader of term {c.new.current_term} without being a candidate first."


@_invariant("Match Only Grows", "step", "Figure 2")
def match_only_grows(c: Change) -> Reasons:
    """Within a term, a leader's matchIndex for a follower never decreases."""
    if isinstance(c.old.role, Leader) and isinstance(c.new.role, Leader) and c.old.current_term == c.new.current_term:
        for peer, known in c.new.role.progress.items():
            was = c.old.role.progress.get(peer)
            if was is not None and known.match_index < was.match_index:
                yield f"{c.new.id}'s matchIndex for {peer} went back from {was.match_index} to {known.match_index}."


@_invariant("Crash Keeps the Disk", "step", "Figure 2")
def crash_keeps_the_disk(c: Change) -> Reasons:
    """After a crash, a server still has its current term, vote and log. Of the rest, only commitIndex may be kept."""
    if isinstance(c.action, (Crash, Restart)):
        disk = c.old.disk or Disk(c.old.current_term, c.old.voted_for, c.old.log)
        campaigns = isinstance(c.action, Restart) and c.new.current_term > disk.current_term  # at once, as TiKV does
        kept = c.new.log.same_prefix(disk.log, disk.log.last_index)
        if disk != Disk(c.new.current_term, c.new.voted_for, c.new.log) and not (campaigns and kept):
            yield f"After a crash, {c.new.id}'s term, vote or log is not what it had on disk."
        known = c.new.commit_index  # it may be on disk, too, as in etcd
        if isinstance(c.action, Crash) and (
            c.new.is_leader or known > c.old.commit_index or not c.new.log.same_prefix(c.old.log, known)
        ):
            yield f"After a crash, {c.new.id} remembers more than it had on disk."


@_invariant("Message Terms", "step", "§5.1")
def message_terms(c: Change) -> Reasons:
    """No message has a higher term than its sender; only pre-votes may name the next term."""
    for m in c.sent:
        if isinstance(m, PreVoteReply) and m.vote_granted:
            continue
        if m.src == c.new.id and m.term > c.new.current_term + isinstance(m, PreVote):
            yield f"{m.src} is in term {c.new.current_term}, but its {type(m).__name__} says term {m.term}."


def _votes_or_writes(c: Change) -> bool:
    new, old = c.new, c.old
    votes = (new.current_term, new.voted_for, type(new.role)) != (old.current_term, old.voted_for, type(old.role))
    return votes or new.log is not old.log


@_invariant("Candidate's Term Is Unused", "servers", "§5.2", _votes_or_writes)
def candidates_term_is_unused(after: World) -> Reasons:
    """While a candidate can still win its term, no log has an entry of that term."""
    for s in after.servers.values():
        if not isinstance(s.role, Candidate):
            continue
        term = s.current_term
        voters = [name for name in after.servers if after.ghosts.votes.get((name, term)) == s.id]
        if not s.configuration.has_quorum(voters):
            continue
        for other in after.servers.values():
            index = other.log.last_index_of_term(term)
            if index >= other.log.first_index and other.log.term(index) == term:
                yield f"{other.id} has entry {index} of term {term}, but {s.id} can still win that term's election."


def _writes_or_commits(c: Change) -> bool:
    return c.new.log is not c.old.log or c.new.disk is not c.old.disk or c.new.commit_index != c.old.commit_index


@_invariant("A Quorum Has It", "servers", "§5.3, §5.4", _writes_or_commits)
def a_quorum_has_it(after: World) -> Reasons:
    """Every majority includes a server that stores all committed entries."""
    committed, n = after.ghosts.committed, after.ghosts.committed.last_index
    lacking = [s.id for s in after.servers.values() if s.durable_index < n or not s.log.same_prefix(committed, n)]
    if n and committed.configuration.has_quorum(lacking):
        yield f"Entry {n} is committed, but a majority does not have it: {', '.join(lacking)}."


def _appended(c: Change) -> Iterator[tuple[int, Configuration, Configuration]]:
    """If a leader has just appended a configuration, yield its index, the previous configuration and the new one."""
    index, log = c.new.log.configuration_index, c.new.log
    if _still_leads(c) and index > c.old.log.last_index:
        yield index, log.configuration_at(index - 1), log.configuration


@_invariant("One Change at a Time", "step", "dissertation 4.1, 4.3")
def one_change_at_a_time(c: Change) -> Reasons:
    """A leader starts a change only after the last one is committed, and only C_new may follow C_old,new."""
    for index, previous, new in _appended(c):
        if c.old.log.configuration_index > c.new.commit_index:
            yield f"{c.new.id} appended {new} before the change in entry {c.old.log.configuration_index} was committed."
        if previous.is_joint and (new.is_joint or new.voters != previous.voters):
            yield f"{c.new.id} appended {new} as entry {index}, but {previous} must end with its new half."


@_invariant("Configurations Overlap", "step", "§6; dissertation 4.1")
def configurations_overlap(c: Change) -> Reasons:
    """Every majority of a configuration overlaps with every majority of the next one."""
    for index, previous, new in _appended(c):
        joined = new.old == previous.voters or (previous.is_joint and new.voters == previous.voters)
        if not joined and len(new.voters ^ previous.voters) > 1:
            change = f"{c.new.id}'s entry {index} changes {previous} to {new} in one step"
            yield f"{change}: their majorities may not overlap."


@_invariant("Own Commit Before Change", "step", "dissertation 4.1; raft-dev, July 2015")
def own_commit_before_change(c: Change) -> Reasons:
    """A leader adds or removes a single voter only after it has committed an entry of its own term."""
    for index, previous, new in _appended(c):
        single = not new.is_joint and not previous.is_joint and new.voters != previous.voters
        if single and c.old.log.term(c.old.commit_index) != c.new.current_term:
            yield f"{c.new.id} appended {new} as entry {index} before it had committed an entry of its own term."


@_invariant("Fresh Reads", "step", "§8; dissertation 6.4")
def fresh_reads(c: Change) -> Reasons:
    """A strong read returns the state at some entry, and includes everything committed before the read began."""
    ghosts = c.ghosts
    for answer in c.answers:
        if not isinstance(answer, ReadDone) or answer.id not in ghosts.reads:
            continue
        if answer.index < ghosts.reads[answer.id]:
            missed = ghosts.reads[answer.id]
            yield f"{c.new.id} answered a read as of entry {answer.index}, but entry {missed} was already committed."
        known = answer.index >= ghosts.committed.snapshot.last_included_index
        if answer.index > ghosts.committed.last_index or (known and answer.data != ghosts.machine(answer.index).data):
            yield f"{c.new.id} answered a read with data that is not the state at entry {answer.index}."


def _first_time(committed: Log, index: int) -> int | None:
    """Return where a session's command was first committed, if the entry at `index` repeats it."""
    again = committed.entry(index).value
    if not isinstance(again, Command) or not again.client:
        return None
    for earlier in range(committed.first_index, index):
        one = committed.entry(earlier).value
        if isinstance(one, Command) and (one.client, one.seq) == (again.client, again.seq):
            return earlier
    return None


@_invariant("Stored Reply", "step", "§8; dissertation 6.3")
def stored_reply(c: Change) -> Reasons:
    """A client gets a reply only after its command is committed, and the same reply if it sends the command again."""
    ghosts = c.ghosts
    for answer in c.answers:
        if isinstance(answer, Applied) and answer.index > ghosts.committed.snapshot.last_included_index:
            if answer.index > ghosts.committed.last_index:
                yield f"{c.new.id} replied to the command in entry {answer.index}, which is not committed."
            due = ghosts.reply(answer.index, c.behaviour)
            if answer.reply != due and due != ANSWERED:  # the reply to an old, answered command is arbitrary
                said = f"{c.new.id} replied {answer.reply!r} to the command in entry {answer.index}"
                if first := _first_time(ghosts.committed, answer.index):
                    yield f"{said}, but this command was sent before, in entry {first}, and returned {due!r}."
                yield f"{said}, but the command returned {due!r}."


def _reads_by_lease(c: Change) -> bool:
    return isinstance(c.action, Read) and c.action.how == "lease" and any(isinstance(a, ReadDone) for a in c.answers)


@_invariant("Lease", "whole", "dissertation 6.4.1", _reads_by_lease)
def lease(c: Change, after: World) -> Reasons:
    """While a leader answers reads by its lease, no other server leads a later term, unless a timer ran out early."""
    if later := [s.id for s in after.servers.values() if s.is_leader and s.current_term > c.new.current_term]:
        yield f"{c.new.id} used its lease of term {c.new.current_term}, but {later[0]} already leads a later term."
