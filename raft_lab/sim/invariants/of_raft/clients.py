"""Raft's invariants about state machines and their snapshots, and about the answers to clients."""

from raft_lab.raft import Command, Log
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.raft.state import Applied, ReadDone, State
from raft_lab.sim.actions import Read
from raft_lab.sim.ghosts import Ghosts
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.registry import Change, Reason, Reasons, Scope, raft_invariant
from raft_lab.sim.shop.orders import Ticket
from raft_lab.sim.tape import ViolationKind
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World


@raft_invariant(
    "State Is the Fold",
    Scope.HISTORY,
    "§5.3, §8; dissertation 6.3",
    alarm=Alarm("WRONG DATA", "A server’s data is not what it should be.", risk="wrong_data"),
)
def state_is_the_fold(state: State, ghosts: Ghosts) -> Reasons:
    """A state machine is the result of the committed entries, in order, with each client's command applied once."""
    is_known = ghosts.committed.snapshot.last_included_index <= state.last_applied <= ghosts.committed.last_index
    if is_known and state.machine != ghosts.machine(state.last_applied):
        has_right_data = state.machine.data == ghosts.machine(state.last_applied).data
        yield Reason(
            f"{state.id} has applied the log up to entry {state.last_applied}, but its state does not match.",
            [state.id],
            ViolationKind.ONLY_SESSIONS_DIFFER if has_right_data else None,
        )


@raft_invariant(
    "Snapshot Is the Prefix",
    Scope.HISTORY,
    "§7",
    alarm=Alarm("WRONG SNAPSHOT", "A snapshot does not match the committed entries.", risk="wrong_data"),
)
def snapshot_is_the_prefix(state: State, ghosts: Ghosts) -> Reasons:
    """A snapshot contains the last term, configuration, state and sessions that the entries up to its index lead to."""
    snapshot, committed = state.log.snapshot, ghosts.committed
    index = snapshot.last_included_index
    if index <= committed.snapshot.last_included_index:
        return  # there is no snapshot, or the ghosts no longer have its entries to compare it with
    if index > committed.last_index:
        yield f"{state.id}'s snapshot ends with entry {index}, but the last committed entry is {committed.last_index}."
    if snapshot.last_included_term != committed.term(index):
        yield (
            f"{state.id}'s snapshot ends with entry {index} of term {snapshot.last_included_term}, "
            f"but that entry is of term {committed.term(index)}."
        )
    if snapshot.configuration != committed.configuration_at(index):
        yield Reason(
            f"{state.id}'s snapshot contains {snapshot.configuration}, "
            f"which was not the configuration at entry {index}.",
            [state.id, *snapshot.configuration.members],
        )
    if snapshot.machine != ghosts.machine(index):
        yield f"{state.id}'s snapshot does not contain the result of the entries up to {index}."


@raft_invariant(
    "Fresh Reads",
    Scope.STEP,
    "§8; dissertation 6.4",
    alarm=Alarm("UNSAFE READ", "This read was not safe.", risk="stale_read"),
)
def fresh_reads(change: Change) -> Reasons:
    """A strong read returns the state at some entry, and includes everything committed before the read began."""
    name, ghosts = change.new.id, change.ghosts
    for answer in change.answers:
        if not isinstance(answer, ReadDone) or answer.id not in ghosts.reads:  # a local read is allowed to be stale
            continue
        committed_before = ghosts.reads[answer.id]
        if answer.index < committed_before:
            yield (
                f"{name} answered a read as of entry {answer.index}, "
                f"but entry {committed_before} was already committed."
            )
        if answer.index < ghosts.committed.snapshot.last_included_index:
            continue  # a long run no longer knows that state
        if ServerTraits(change.behaviour).changes_only_the_program:
            continue  # "Same Data" compares the servers with each other, and names the cause
        is_committed = answer.index <= ghosts.committed.last_index
        if not is_committed or answer.data != ghosts.machine(answer.index).data:
            yield f"{name} answered a read with data that is not the state at entry {answer.index}."


def _first_commit_of(committed: Log, index: int) -> int | None:
    """Return where a session's command was first committed, if the entry at `index` repeats it."""
    command = committed.entry(index).value
    if not isinstance(command, Command) or not command.client:
        return None
    for earlier_index in range(committed.first_index, index):
        earlier = committed.entry(earlier_index).value
        if isinstance(earlier, Command) and (earlier.client, earlier.seq) == (command.client, command.seq):
            return earlier_index
    return None


def reply_in_words(reply: object) -> str:
    """Describe what a state machine has answered."""
    return f"a {reply}" if isinstance(reply, Ticket) else repr(reply)


@raft_invariant(
    "Stored Reply",
    Scope.STEP,
    "§8; dissertation 6.3",
    alarm=Alarm("WRONG ANSWER", "A command got a wrong answer.", risk="wrong_reply"),
)
def stored_reply(change: Change) -> Reasons:
    """A client gets a reply only after its command is committed, and the same reply if it sends the command again."""
    name, committed = change.new.id, change.ghosts.committed
    for answer in change.answers:
        if not isinstance(answer, Applied):
            continue
        if answer.index < committed.first_index:
            continue  # a program reports no index, or a long run no longer knows that entry
        if answer.index > committed.last_index:
            yield Reason(
                f"{name} replied to the command in entry {answer.index}, which is not committed.",
                [name],
                ViolationKind.ANSWERED_EARLY,
            )
        expected = change.ghosts.reply(answer.index, change.behaviour)
        if answer.reply != expected and expected != ANSWERED:  # any reply to an old, answered command is allowed
            verb = "replied with" if isinstance(answer.reply, Ticket) else "replied"
            replied = f"{name} {verb} {reply_in_words(answer.reply)} to the command in entry {answer.index}"
            returned = reply_in_words(expected)
            if expected == EXPIRED:
                yield f"{replied}, but its client had no open session, so it had to be refused."
            if first := _first_commit_of(committed, answer.index):
                yield f"{replied}, but this command was sent before, in entry {first}, and returned {returned}."
            yield f"{replied}, but the command returned {returned}."


def _reads_by_lease(change: Change) -> bool:
    asks_for_lease = isinstance(change.action, Read) and change.action.how == "lease"
    return asks_for_lease and any(isinstance(answer, ReadDone) for answer in change.answers)


@raft_invariant(
    "Lease",
    Scope.WHOLE,
    "dissertation 6.4.1",
    alarm=Alarm("OLD LEASE", "A replaced leader trusts its lease.", risk="old_lease"),
    matters=_reads_by_lease,
)
def lease(change: Change, after: World) -> Reasons:
    """While a leader answers reads by its lease, no other server leads a later term, unless a timer ran out early."""
    term = change.new.current_term
    for other in after.servers.values():
        if other.is_leader and other.current_term > term:
            yield Reason(
                f"{change.new.id} used its lease of term {term}, but {other.id} already leads a later term.",
                [change.new.id, other.id],
            )
