"""Work out a server's next state from what a line of its log says, and put the change into words."""

from dataclasses import replace

from raft_lab.base.words import names
from raft_lab.raft import Configuration, Entry, Log, Noop, Snapshot
from raft_lab.raft.state import Candidate, Follower, Leader, State
from raft_lab.recordings.seen import ReplayError, Seen
from raft_lab.sim import World
from raft_lab.sim.recording import RecordedMessage
from raft_lab.sim.wording import Entries


def next_state(old: State, one: Seen, world: World) -> tuple[State, bool]:
    """Return the state after a line, and whether the server must have restarted before."""
    says, ghosts = one.says, world.ghosts
    term = says.get("term", old.current_term)
    vote = says.get("vote", old.voted_for if term == old.current_term else None)
    commit = says.get("commit", old.commit_index)
    log, in_snapshot = old.log, 0
    if "log" in says:
        first, entries = says["log"]
        if says.get("keeps_earlier") and first <= log.last_index + 1:
            log = with_end(log, first, entries)
        else:
            log, in_snapshot = _whole_log(log, first, entries, commit, world)
    elif "last" in says:  # what the entries are is unknown
        log = Log(Snapshot(Configuration(says["members"] or old.configuration.voters), says["last"]))
    restarts = bool(says.get("restarts")) or (commit < old.commit_index and commit in (0, in_snapshot))
    role = old.role if term == old.current_term and not restarts else Follower()
    match says.get("role"):
        case "lead":
            role = Leader()
        case "cand":
            voters = (name for (name, in_term), to in ghosts.votes.items() if (in_term, to) == (term, old.id))
            role = Candidate(frozenset((old.id, *voters)))
        case "foll":
            role = Follower()
    commit = max(commit, in_snapshot, log.snapshot.last_included_index)
    applied = max(says.get("applied", min(old.last_applied, commit)), log.snapshot.last_included_index)
    changes = {"current_term": term, "voted_for": vote, "role": role, "log": log}
    return replace(old, **changes, commit_index=commit, last_applied=applied), restarts


def check_log(old: State, one: Seen) -> None:
    """Raise a `ReplayError` if the log in a line seems to begin elsewhere than the line says."""
    says = one.says
    first, entries = says.get("log", (0, []))
    if first != 1 or old.commit_index == 0 or old.log.first_index > 1:
        return
    if not entries and says.get("commit") == 0 and not says.get("restarts"):
        raise ReplayError(
            f"{one.source}: {old.id} starts again with an empty log. If a new run begins here, put each run in "
            'its own file. If the server restarted, log the event "restart".'
        )
    if not entries or not old.log.last_index or entries[0] == old.log.entry(1):
        return
    if entries[0].value == Noop() or entries[0] in old.log.after(0, old.commit_index):
        raise ReplayError(
            f"{one.source}: the log of {old.id} no longer begins at index 1. After a snapshot, also write the index of "
            'the first entry in "log" as "from".'
        )


def _whole_log(log: Log, first: int, entries: list[Entry], commit: int, world: World) -> tuple[Log, int]:
    """Return the log that has these entries after a snapshot, and the index at which the snapshot ends."""
    if first > 1 and entries and _stands_for_snapshot(entries[0], first, commit, world):
        log = _with_snapshot(log, first, entries[0].term, world)
        return with_end(log, first + 1, entries[1:]), first
    return with_end(_with_snapshot(log, first - 1, None, world), first, entries), first - 1


def _stands_for_snapshot(entry: Entry, index: int, commit: int, world: World) -> bool:
    """Return whether this is not a real entry, but only says in which term the last entry in a snapshot was written.

    Such an entry has no command. Neither has the real entry with which some leaders begin their term.
    """
    logs = (world.ghosts.committed, *(server.log for server in world.servers.values()))
    known = (log for log in logs if log.first_index <= index <= log.last_index and log.term(index) == entry.term)
    real = next((log.entry(index) for log in known), None)
    return entry.value == Noop() and (index <= commit if real is None else real != entry)


def _with_snapshot(log: Log, index: int, term: int | None, world: World) -> Log:
    """Return the log up to `index`, where a snapshot ends. Everything in a snapshot is committed."""
    committed = world.ghosts.committed
    agrees = log.same_prefix(committed, min(index, committed.last_index, log.last_index))
    others = (server.log for server in world.servers.values() if server.commit_index >= index)
    for known in (log if agrees else committed, committed, *others, log):
        if known.snapshot.last_included_index <= index <= known.last_index and term in (None, known.term(index)):
            return known if known is log else known.truncate(index + 1)
    return Log(Snapshot(log.configuration, index, term or 0))


def with_end(log: Log, first: int, entries: list[Entry]) -> Log:
    """Return the log with these entries from the index `first` on, and nothing after them."""
    index = max(first, log.first_index)
    old, new = log.after(index - 1), tuple(entries[index - first :])
    same = min(len(old), len(new))
    if old[:same] != new[:same]:
        same = next(place for place, entry in enumerate(new) if entry != old[place])
    if same < len(old):
        log = log.truncate(index + same)
    return log.append(*new[same:]) if same < len(new) else log


def words_for(old: State, new: State, restarts: bool, is_down: bool, sent: tuple[RecordedMessage, ...]) -> str:
    """Say what changed."""
    said = ["stops"] if is_down else ["restarts"] if restarts else []
    if new.is_leader and (not old.is_leader or new.current_term != old.current_term):
        said.append(f"becomes leader of term {new.current_term}")
    elif isinstance(new.role, Candidate) and new.current_term != old.current_term:
        said.append(f"starts an election for term {new.current_term}")
    elif new.current_term != old.current_term:
        said.append(f"moves to term {new.current_term}")
    elif old.is_leader and not new.is_leader:
        said.append("no longer leads")
    if new.voted_for != old.voted_for and new.voted_for not in (None, new.id):
        said.append(f"votes for {new.voted_for}")
    same = new.log.common_with(old.log)
    if same < old.log.last_index:
        said.append(f"deletes {Entries(same + 1, old.log.last_index)}")
    if same < new.log.last_index:
        said.append(f"stores {Entries(same + 1, new.log.last_index)}")
    if new.commit_index > old.commit_index:
        said.append(f"commits up to entry {new.commit_index}")
    if sent and not said:
        said.append(f"sends {names([*dict.fromkeys(f'“{m.name}”' for m in sent)])} to {names([m.dst for m in sent])}")
    return f"{new.id} {names(said) if said else 'reports its state'}."
