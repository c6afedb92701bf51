"""Recognize servers that keep other values than the leader on purpose, as a witness does.

Raft's invariants expect the same entries on every server. If a class rewrites an entry on its way to a follower, they
break although nothing may be wrong. Such a class is judged by the terms of its entries, and by what clients can see.
"""

from collections.abc import Iterable, Iterator, Sequence

from raft_lab.raft import AppendEntries, Command, Entry, Log, Snapshot
from raft_lab.raft.messages import InstallSnapshot
from raft_lab.sim import Action, Transition, World
from raft_lab.sim.actions import Deliver

ABOUT_COPIES = frozenset({
    "Log Matching", "State Machine Safety", "State Is the Fold", "Commit Rule", "Snapshot Is the Prefix",
    "Progress Is True", "A Quorum Has It", "Leader Completeness", "Committed Stays",
})  # fmt: skip
"""The invariants that a rewritten entry can break."""

REWRITES = (
    "the class rewrites the entries that it sends or stores, as for a witness, "
    "but Raft's invariants expect the same entries on every server"
)


def rewrites_entries(run: Iterable[tuple[World, Action, Transition]]) -> bool:
    """Return whether a server has sent something other than it has, or stored something other than it got."""
    for before, action, done in run:
        if action.actor not in before.servers:
            continue
        old, new = before.servers[action.actor].log, done.world.servers[action.actor].log
        for m in done.sent:
            if isinstance(m, AppendEntries) and any(_rewritten(m, new)):
                return True
            if isinstance(m, InstallSnapshot) and _has_other_data(m.snapshot, new.snapshot):
                return True
        received = action.message if isinstance(action, Deliver) else None
        if isinstance(received, AppendEntries) and set(_rewritten(received, new)) - set(_rewritten(received, old)):
            return True
    return False


def _has_other_data(sent: Snapshot, own: Snapshot) -> bool:
    return sent.last_included_index == own.last_included_index and sent.machine != own.machine


def _rewritten(m: AppendEntries, log: Log) -> Iterator[int]:
    """Yield the indexes at which a message and a log have the same term, but different values."""
    for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
        if index >= log.first_index and log.matches(index, entry.term) and log.entry(index) != entry:
            in_the_log = [known for _, known in log]
            if not (_is_among(entry, in_the_log) or _is_among(log.entry(index), m.entries)):
                yield index


def _is_among(entry: Entry, others: Sequence[Entry]) -> bool:
    """Return whether a command is merely at another index. That is a mistake in counting, and no witness."""
    return isinstance(entry.value, Command) and entry in others
