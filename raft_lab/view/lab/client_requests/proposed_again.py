"""Where a command is, if leaders give old entries a new term, as those of Paxos do."""

from collections.abc import Iterator

from raft_lab.raft import AppendEntries, Entry, Log
from raft_lab.raft.messages import Message
from raft_lab.sim import World
from raft_lab.sim.traits import ServerTraits


def last_kept_index(log: Log, other: Log, world: World) -> int:
    """Return the last index up to which two logs agree. In Paxos, an entry stays the same under a new term."""
    index = log.common_with(other)
    if not ServerTraits(world.behaviour).rewrites_terms:
        return index
    end = min(log.last_index, other.last_index)
    while index < end and log.entry(index + 1).value == other.entry(index + 1).value:
        index += 1
    return index


def is_committed_in(world: World, log: Log, index: int) -> bool:
    """Return whether a server of this world has committed the entry that `log` has at an index."""
    committed = world.ghosts.committed
    if index > committed.last_index:
        return False
    if ServerTraits(world.behaviour).rewrites_terms:
        return committed.entry(index).value == log.entry(index).value
    return committed.term(index) == log.term(index)


def carried_by(message: Message) -> dict[int, Entry]:
    """Return the entries in a message, by index. A vote carries a log from its beginning."""
    first_index = message.prev_log_index + 1 if isinstance(message, AppendEntries) else 1
    return dict(enumerate(getattr(message, "entries", ()), first_index))


def reported_at(index: int, world: World) -> Iterator[Entry]:
    """Yield the entries for an index that votes have brought, and that candidates may still propose again."""
    for state in world.servers.values():
        if world.role(state.id) == "candidate":
            yield from (log[index - 1] for log in state.extra.get("reported", ()) if len(log) >= index)
