"""Raft's invariants about logs, and about what a leader knows of them."""

from raft_lab.raft import Server
from raft_lab.raft.state import Leader, State
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.reading import entry_in_words, first_difference, has_on_disk, progress_of, still_leads
from raft_lab.sim.invariants.registry import Change, Reason, Reasons, Scope, raft_invariant

_RECENT_ENTRIES = 2 * Server.max_entries_per_message  # a step appends fewer; earlier entries were checked already


@raft_invariant(
    "Log Terms",
    Scope.SERVER,
    "§5.3",
    alarm=Alarm("WRONG TERM", "A log has an entry with an impossible term.", risk="two_histories"),
)
def log_terms(state: State) -> Reasons:
    """Terms never decrease along a log, and none is higher than the server's own term."""
    log, snapshot = state.log, state.log.snapshot
    recent = log.after(max(snapshot.last_included_index, log.last_index - _RECENT_ENTRIES))
    later_term = state.current_term  # going backwards, no entry may have a higher term than what comes after it
    for entry in reversed(recent):
        if entry.term > later_term:
            yield (
                f"{state.id}'s log has an entry of term {entry.term}, "
                f"but a later entry or the server is in term {later_term}."
            )
        later_term = entry.term
    follows_snapshot = len(recent) == len(log)
    if recent and follows_snapshot and recent[0].term < snapshot.last_included_term:
        yield (
            f"{state.id}'s log continues in term {recent[0].term} "
            f"after a snapshot of term {snapshot.last_included_term}."
        )


@raft_invariant(
    "Index Order",
    Scope.SERVER,
    "Figure 2",
    alarm=Alarm("OUT OF STEP", "A server’s log and its counters disagree.", risk="wrong_data"),
)
def index_order(state: State) -> Reasons:
    """A server's last_applied <= commit_index <= last index of the log."""
    snapshot_end = state.log.snapshot.last_included_index
    if snapshot_end > state.last_applied:
        yield f"{state.id}'s snapshot ends with entry {snapshot_end}, but its last_applied is {state.last_applied}."
    if not state.last_applied <= state.commit_index <= state.log.last_index:
        yield (
            f"{state.id}'s last_applied is {state.last_applied}, its commit_index is {state.commit_index}, "
            f"and its log ends at entry {state.log.last_index}."
        )


@raft_invariant(
    "Log Matching",
    Scope.PAIR,
    "Figure 3, §5.3",
    alarm=Alarm("LOGS DIFFER", "Two logs seem to match, but they differ.", risk="two_histories"),
)
def log_matching(a: State, b: State) -> Reasons:
    """If two logs have an entry with the same index and term, they are identical up to that entry."""
    first = max(a.log.first_index, b.log.first_index)
    index = min(a.log.last_index, b.log.last_index)
    while index >= first and a.log.term(index) != b.log.term(index):  # find the last index with the same term
        index -= 1
    if index >= first and not a.log.same_prefix(b.log, index):
        other = first_difference(a.log, b.log)
        yield (
            f"{a.id} and {b.id} both have an entry of term {a.log.term(index)} at index {index}, "
            f"but different entries at index {other}: "
            f"{entry_in_words(a.log, other)} and {entry_in_words(b.log, other)}."
        )


@raft_invariant(
    "Leader Owns Its Term",
    Scope.PAIR,
    "§5.2, §5.3",
    alarm=Alarm("FOREIGN ENTRY", "An entry did not come from its term’s leader.", risk="two_histories"),
)
def leader_owns_its_term(a: State, b: State) -> Reasons:
    """No server has later entries of a term than that term's leader."""
    for leader, other in ((a, b), (b, a)):
        if leader.is_leader and other.log.last_term >= leader.current_term:
            index = other.log.last_index_of_term(leader.current_term)
            if index > leader.log.last_index and other.log.term(index) == leader.current_term:
                yield (
                    f"{other.id} has entry {index} of term {leader.current_term}, but the log of "
                    f"{leader.id}, the leader of that term, ends at entry {leader.log.last_index}."
                )


@raft_invariant(
    "Progress Is True",
    Scope.PAIR,
    "Figure 2",
    alarm=Alarm("FALSE COUNT", "The leader is wrong about a follower’s log.", risk="lost_write"),
)
def progress_is_true(a: State, b: State) -> Reasons:
    """A follower's log matches the leader's up to match_index, which is lower than next_index."""
    for leader, follower in ((a, b), (b, a)):
        progress = progress_of(follower, leader)
        if progress is not None and (index := progress.match_index) >= progress.next_index:
            yield Reason(
                f"For {follower.id}, match_index {index} is not below next_index {progress.next_index}.", [follower.id]
            )
    yield from false_matches(a, b)


def false_matches(a: State, b: State) -> Reasons:
    """Yield how one of two servers leads, and is wrong about how far the other's log matches its own."""
    for leader, follower in ((a, b), (b, a)):
        progress = progress_of(follower, leader)
        if (
            progress is not None
            and (index := progress.match_index) > 0
            and not has_on_disk(follower, leader.log, index)
        ):
            yield f"{leader.id} believes that {follower.id}'s log matches its own up to {index}, but it does not."


@raft_invariant(
    "Leader Append-Only",
    Scope.STEP,
    "Figure 3, §5.3",
    alarm=Alarm("LOG REWRITTEN", "A leader has changed its own log.", risk="lost_write"),
)
def leader_append_only(change: Change) -> Reasons:
    """A leader never deletes or overwrites entries of its own log; it only appends."""
    old, new = change.old, change.new
    if still_leads(change) and not new.log.same_prefix(old.log, old.log.last_index):
        yield f"{new.id} deleted or changed entries of its own log while it was leader of term {new.current_term}."


@raft_invariant(
    "Match Only Grows", Scope.STEP, "Figure 2", alarm=Alarm("COUNT WENT BACK", "The leader forgot what a follower has.")
)
def match_only_grows(change: Change) -> Reasons:
    """Within a term, a leader's match_index for a follower never decreases."""
    old, new = change.old, change.new
    if isinstance(old.role, Leader) and isinstance(new.role, Leader) and old.current_term == new.current_term:
        for peer, after in new.role.progress.items():
            before = old.role.progress.get(peer)
            if before is not None and after.match_index < before.match_index:
                yield Reason(
                    f"{new.id}'s match_index for {peer} went back from {before.match_index} to {after.match_index}.",
                    [new.id, peer],
                )
