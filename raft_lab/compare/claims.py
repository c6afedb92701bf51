"""What a handler must do to be Raft, and what it is free to do: one row for each thing that a step changes or sends.

| about | must | free |
|---|---|---|
| vote | one reply with the server's own term, granted or refused as the rule says | ignoring an old request; a \
leader's heartbeat besides |
| term and vote | equal | |
| role | equal, with the votes counted | not knowing the leader; giving up once refusals make winning impossible; \
stepping down after telling a successor to start an election |
| log | equal | compacting with an old snapshot that arrives; more than one no-op of a new leader; \
storing and acknowledging only the first entries of a message; after a refusal, deleting the entry that differs |
| commit | commitIndex and lastApplied equal | keeping commitIndex over a crash; a leader may commit what every \
member stores |
| state machine | the result of the applied entries | |
| answer | success as the rule says, the server's own term, the index up to which the logs match | ignoring an old \
request; a higher match, as far as it is committed; after a refusal, any hint that leads back, or none |
| progress | matchIndex equal; nextIndex above it, within the log, and lower after a refusal | how far it goes back; \
counting on entries that are on their way; going back for an old refusal |
| campaign | a request to each other voter, with the server's own last index and term | asking others as well |
| sending | messages agree with the sender's log, term and commitIndex | when to send, how much at a time, a \
lower leaderCommit, extra heartbeats, leaving without a successor |
| disk | a vote, a campaign or an acknowledgement waits until the state behind it is on disk | letting more wait |
| heartbeat | a new leader, and each heartbeat, reaches every other member | |
| clients | the same is accepted, refused, applied and read | the reason; naming no leader; the reply to a repeated \
command whose first reply arrived long ago |
| reads | a read waits for a round that begins after it; a reply names its round | numbering more rounds; setting the \
read index only when it is needed; ignoring leases |
| timer | restart the election timer on hearing the leader, granting a vote and campaigning, and only then | |
| notes | the fields that serve transfers, leases and learners: equal | |

The rows are compared in this order. Those from "reads" on are `LATE`: they count only if nothing else differs in any
situation.

An exercise asks for all this. `fuzz` and `explore` judge a whole class (`Case.is_free`), so more is free for them: \
compacting at any time, letting an event pass in order to act later, and the designs in `designs.py`.
"""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.compare.case import Case, Contrast
from raft_lab.compare.message_claims import answer, campaign, clients, disk, heartbeat, sending, vote
from raft_lab.compare.situations.situation import Crash
from raft_lab.compare.wording import log_in_words, role_in_words
from raft_lab.raft import Entry, Noop, Server, messages as rpc
from raft_lab.raft.machine import Session
from raft_lab.raft.state import Candidate, Compact, Follower, Leader, PreCandidate, Restart


def _first_unlike(*rows: tuple[str, object, object]) -> Contrast | None:
    """Return the first row whose values differ. A row has a name, the right value, and that of the other class."""
    unlike = next((row for row in rows if row[1] != row[2]), None)
    return unlike and (f"{unlike[0]} should now be {unlike[1]};", f"with your code, it is {unlike[2]}.")


# --- Votes ---
def term_and_vote(c: Case) -> Contrast | None:
    """Compare the term, and the vote in it."""
    right, found = c.right.state, c.found.state
    return _first_unlike(
        (f"{right.id}'s currentTerm", right.current_term, found.current_term),
        (f"{right.id}'s votedFor", right.voted_for, found.voted_for),
    )


# --- The log and what is committed ---
def log(c: Case) -> Contrast | None:
    """Compare the logs, snapshots included."""
    right, found = c.right.state.log, c.found.state.log
    if right == found or _compacts_more(c) or _needs_no_noop(c) or _drops_the_conflict(c):
        return None
    one, other = right.snapshot, found.snapshot
    if one.last_included_index == other.last_included_index and one != other:
        return _first_unlike(
            ("The snapshot's last term", one.last_included_term, other.last_included_term),
            ("The snapshot's configuration", one.configuration, other.configuration),
        ) or ("The snapshot should contain the state machine with its client sessions;", "yours is different.")
    if log_in_words(right) == log_in_words(found):
        if right.last_index != found.last_index:
            return _first_unlike(("The last index of the log", right.last_index, found.last_index))
        index = next(i for i in range(right.first_index, right.last_index + 1) if right.entry(i) != found.entry(i))
        return _first_unlike((f"Entry {index}", right.entry(index), found.entry(index)))
    return _first_unlike((f"{c.before.id}'s log", log_in_words(right), log_in_words(found)))


def _compacts_more(c: Case) -> bool:
    """Return whether the logs differ only because the class also compacted what is committed."""
    right, found, m = c.right.state, c.found.state.log, c.message
    if c.is_free and found == Server.step(right, Compact()).state.log:
        return True
    if not isinstance(m, rpc.InstallSnapshot) or found != right.log.compact(m.snapshot):
        return False
    return right.log.first_index <= m.snapshot.last_included_index <= right.commit_index


def _drops_the_conflict(c: Case) -> bool:
    """Return whether a follower that refuses also deletes its own entry at prevLogIndex, which no majority has."""
    m, right = c.message, c.right.state.log
    if not isinstance(m, rpc.AppendEntries) or c.is_stale or not c.before.commit_index < m.prev_log_index:
        return False
    conflicts = m.prev_log_index <= right.last_index and right.term(m.prev_log_index) != m.prev_log_term
    return conflicts and c.found.state.log == right.truncate(m.prev_log_index)


def _needs_no_noop(c: Case) -> bool:
    """Return whether a new leader leaves its log as it is. Figure 2 has no no-op."""
    elected = c.right.state.is_leader and c.found.state.is_leader and not c.before.is_leader
    return c.is_free and elected and c.found.state.log == c.before.log


def role(c: Case) -> Contrast | None:
    """Compare the roles, and the votes that a candidate counts."""
    right, found = c.right.state.role, c.found.state.role
    votes = isinstance(right, Candidate | PreCandidate) and right != found
    if (type(right) is type(found) and not votes) or _knows_that_it_lost(c):
        return None
    if isinstance(right, Leader) and right.asked_over and isinstance(found, Follower):
        return None
    return f"{c.before.id} should now be {role_in_words(right)};", f"with your code, it is {role_in_words(found)}."


def _knows_that_it_lost(c: Case) -> bool:
    """Return whether a refused candidate gives up, as in etcd. To count refusals, the class needs fields of its own."""
    refused = isinstance(c.message, rpc.RequestVoteReply | rpc.PreVoteReply) and not c.message.vote_granted
    candidate = isinstance(c.right.state.role, Candidate | PreCandidate)
    return refused and candidate and bool(c.before.extra) and c.found.state.role == Follower()


def commit(c: Case) -> Contrast | None:
    """Compare commitIndex and lastApplied."""
    right, found = c.right.state, c.found.state
    return _first_unlike(
        (f"{right.id}'s commitIndex", right.commit_index, found.commit_index),
        (f"{right.id}'s lastApplied", right.last_applied, found.last_applied),
    )


def does_more(c: Case) -> bool:
    """Return whether the class rightly commits more than Raft, or leads with more no-ops. Then nothing else counts."""
    right, found = c.right.state, c.found.state
    if right.commit_index < found.commit_index <= _most_committed(c):
        return True
    if right.commit_index > found.commit_index and _needs_no_noop(c):
        return True  # the only server of a cluster would have committed its no-op at once
    more = range(right.log.last_index + 1, found.log.last_index + 1)
    was_leader = c.before.is_leader and c.before.current_term == found.current_term
    is_elected = right.is_leader and found.is_leader and not was_leader
    empty = all(found.log.entry(index) == Entry(found.current_term, Noop()) for index in more)
    return bool(more) and is_elected and empty and found.log.same_prefix(right.log, right.log.last_index)


def waits(c: Case) -> bool:
    """Return whether the class lets an event pass, stops leading or refuses in silence, and may have good reasons.

    None of this can do harm, because messages get lost and servers crash. Only runs can show whether there is progress.
    """
    before, found, m = c.before, c.found.state, c.message
    if c.found.messages or c.right.answers or isinstance(c.situation.event, Crash):
        return False
    refuses = not any(getattr(reply, "vote_granted", True) for reply in c.right.messages)
    is_asked = c.is_free and isinstance(m, rpc.RequestVote | rpc.PreVote)
    if is_asked and refuses and replace(found, waiting=c.right.state.waiting) == c.right.state:
        return True
    role = before.role if found.role == Follower() else found.role
    holds_on = isinstance(m, rpc.RequestVote) and before.leader_id is not None and not m.disrupt
    may = c.remembers or (c.is_free and holds_on)
    return may and replace(found, extra=before.extra, role=role) == before


def _most_committed(c: Case) -> int:
    """Return the last index that is certainly committed: as known before a crash, or because all members store it."""
    before, found = c.before, c.found.state
    if isinstance(c.situation.event, Restart) and before.extra:  # only the class knows what it has kept
        return found.log.last_index
    if isinstance(c.situation.event, Crash):
        known = min(before.commit_index, found.log.last_index)
        return known if found.log.same_prefix(before.log, known) else 0
    if not isinstance(found.role, Leader) or not found.role.progress:
        return 0
    return min(peer.match_index for peer in found.role.progress.values())


def state_machine(c: Case) -> Contrast | None:
    """Compare the state machines, clients' sessions included."""
    right, found = c.right.state.machine, c.found.state.machine
    if right == found:
        return None
    if isinstance(right.data, FrozenMap) and isinstance(found.data, FrozenMap):
        for key in sorted(right.data.keys() | found.data.keys(), key=str):
            one, other = (m.data.get(key, "unset") for m in (right, found))
            if one != other:
                return _first_unlike((f"In the state machine, {key}", one, other))
    for client in sorted(right.sessions.keys() | found.sessions.keys()):
        one, other = (m.sessions.get(client) for m in (right, found))
        if one != other:
            return f"{client}'s session should now be {_session(one)};", f"with your code, it is {_session(other)}."
    return "The state machine should be the result of the applied entries;", "with your code, it is not."


def _session(known: Session | None) -> str:
    return "unknown" if known is None else f"at command {known.seq}, which returned {known.reply!r}"


# --- What a leader knows and sends ---
def progress(c: Case) -> Contrast | None:
    """Compare what the leader knows about the others' logs."""
    right, found = c.right.state.role, c.found.state.role
    if not (isinstance(right, Leader) and isinstance(found, Leader)):
        return None
    if right.progress.keys() != found.progress.keys():
        wanted, kept = ", ".join(sorted(right.progress)), ", ".join(sorted(found.progress))
        return f"The leader should track the progress of {wanted};", f"your code tracks {kept or 'no server'}."
    old = c.before.role.progress if isinstance(c.before.role, Leader) else {}
    for peer in sorted(right.progress):
        one, other = right.progress[peer], found.progress[peer]
        if one.match_index != other.match_index:
            return _first_unlike((f"matchIndex for {peer}", one.match_index, other.match_index))
        highest = c.right.state.log.last_index + 1
        m = c.message
        if isinstance(m, rpc.AppendEntriesReply) and not m.success and m.src == peer and peer in old:
            highest = old[peer].next_index - (one.next_index < old[peer].next_index)
            resent = (sent for sent in c.found.messages if isinstance(sent, rpc.AppendEntries) and sent.dst == peer)
            if any(sent.prev_log_index < max(highest, m.prev_log_index) for sent in resent):
                highest = c.right.state.log.last_index + 1  # the missing entries are on their way
        if not one.match_index < other.next_index <= highest:
            allowed = " or ".join(map(str, range(one.match_index + 1, highest + 1)))
            return _first_unlike((f"nextIndex for {peer}", allowed, other.next_index))
    return None


# --- Clients ---
def reads(c: Case) -> Contrast | None:
    """Compare the heartbeat rounds that strong reads wait for."""
    right, found = c.right.state.role, c.found.state.role
    if isinstance(right, Leader) and isinstance(found, Leader):
        if found.round < right.round:
            return f"The read should start heartbeat round {right.round};", f"your code stays at round {found.round}."
        waiting = {read.id: read for read in found.reads}
        for read in right.reads:
            kept = waiting.get(read.id)
            if kept is None or kept.round < read.round or kept.index not in (0, read.index):
                return f"The read should wait for heartbeat round {read.round};", "your code does not wait for it."
        for peer in sorted(right.progress.keys() & found.progress.keys()):
            one, other = right.progress[peer], found.progress[peer]
            if one.acked_round != other.acked_round:
                return _first_unlike((f"The acked_round of {peer}", one.acked_round, other.acked_round))
            if other.acked_at > one.acked_at:
                return _first_unlike((f"The acked_at of {peer}", one.acked_at, other.acked_at))
    kinds = (rpc.AppendEntriesReply, rpc.InstallSnapshotReply)
    wanted = next((m for m in c.right.messages if isinstance(m, kinds)), None)
    sent = next((m for m in c.found.messages if isinstance(m, kinds)), None)
    if wanted and sent and wanted.round != sent.round:
        return f"The reply should carry the round of its request, {wanted.round};", f"yours carries {sent.round}."
    if c.message and wanted and sent and sent.sent_at > (wanted.sent_at if c.is_stale else c.message.sent_at):
        return "The reply's sent_at should be that of its request;", f"yours is {sent.sent_at}."
    return None


def timer(c: Case) -> Contrast | None:
    """Compare whether the election timer restarts."""
    if isinstance(c.situation.event, Crash) or c.right.timer_reset == c.found.timer_reset:
        return None
    name = c.before.id
    if not c.right.timer_reset:
        return f"{name}'s election timer should keep running;", "your code resets it."
    granted = any(isinstance(m, rpc.RequestVoteReply) and m.vote_granted for m in c.right.messages)
    why = "grants its vote" if granted else "starts an election" if c.message is None else "hears from its leader"
    expected = f"{name} {why}, so its election timer should restart;"
    return expected, "your code does not call self.reset_election_timer()."


def notes(c: Case) -> Contrast | None:
    """Compare the fields that serve transfers, leases and learners."""
    right, found = c.right.state.role, c.found.state.role
    if isinstance(right, Follower) and isinstance(found, Follower):
        if found.leader_id not in (right.leader_id, None):
            return _first_unlike(("The follower's leader_id", right.leader_id, found.leader_id))
        return _first_unlike(("The follower's in_touch", right.in_touch, found.in_touch))
    if isinstance(right, Leader) and isinstance(found, Leader):
        names = ("in_touch", "transferee", "asked_over")
        return _first_unlike(*((f"The leader's {name}", getattr(right, name), getattr(found, name)) for name in names))
    return None


CLAIMS: dict[str, Callable[[Case], Contrast | None]] = {  # the rows of the table, in its order
    judge.__name__.replace("_", " "): judge
    for judge in (
        *(vote, term_and_vote, role, log, commit, state_machine, answer, progress),
        *(campaign, sending, disk, heartbeat, clients, reads, timer, notes),
    )
}
LATE = ("reads", "timer", "notes")
