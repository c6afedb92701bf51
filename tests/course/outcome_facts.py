"""Facts about the last step of a run."""

from raft_lab import Cluster
from raft_lab.raft import Candidate, Leader
from raft_lab.sim import World


def before(cluster: Cluster) -> World:
    assert cluster.now.parent is not None
    return cluster.now.parent.world


def leaders(cluster: Cluster) -> dict[str, int]:
    return {name: cluster[name].current_term for name in cluster if cluster[name].is_leader}


def has_just_won(cluster: Cluster, server: str | None) -> bool:
    return server is not None and cluster[server].is_leader and not before(cluster).server(server).is_leader


def has_just_erased(cluster: Cluster, server: str, word: str) -> bool:
    return word in str(list(before(cluster).server(server).log)) and word not in str(list(cluster[server].log))


def votes(cluster: Cluster, server: str) -> int:
    role = cluster[server].role
    return len(role.votes) if isinstance(role, Candidate) else 0


def copies(cluster: Cluster, index: int) -> set[str]:
    """Return the servers that have S1's entry at this index."""
    return {name for name in cluster if cluster[name].log.matches(index, cluster["S1"].log.term(index))}


def waits_with(cluster: Cluster, index: int, servers: set[str]) -> bool:
    """Return whether S1 knows that exactly these servers have its entry, and has not committed it."""
    role = cluster["S1"].role
    assert isinstance(role, Leader)
    confirmed = {name for name, progress in role.progress.items() if progress.match_index >= index}
    return copies(cluster, index) == confirmed | {"S1"} == servers and cluster["S1"].commit_index < index


def answered_reads(cluster: Cluster) -> list[bool]:
    reads = (operation for operation in cluster.operations.operations if "read" in str(operation))
    return [operation.result is not None for operation in reads]


def ever_led(cluster: Cluster, server: str) -> bool:
    return any(step.world.server(server).is_leader for step in cluster.history)
