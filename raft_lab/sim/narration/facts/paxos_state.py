"""What a server of Paxos remembers besides Raft's state. A student's subclass may keep anything in these fields."""

from raft_lab.raft import Entry, State
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World


def reported_logs(candidate: State) -> list[tuple[Entry, ...]]:
    """Return the logs that a candidate has kept from its votes."""
    reported = candidate.extra.get("reported")
    if not isinstance(reported, tuple):
        return []
    return [log for log in reported if isinstance(log, tuple) and all(isinstance(entry, Entry) for entry in log)]


def noop_index(leader: State) -> int:
    """Return the index of the no-op that follows the entries which a leader has proposed again."""
    index = leader.extra.get("noop_index")
    return index if isinstance(index, int) else 0


def has_created(world: World, leader: State, index: int) -> bool:
    """Return whether a leader has created an entry of its log itself. In Paxos, older entries have its term, too."""
    if ServerTraits(world.behaviour).rewrites_terms and index < noop_index(leader):
        return False
    return leader.log.term(index) == leader.current_term
