"""Short descriptions of a cluster, for tests that compare it with a picture."""

from raft_lab import Cluster
from raft_lab.sim.actions import Propose


def roles(cluster: Cluster) -> str:
    """Return each server's role and term: "L2" leads term 2, "F" follows, "C" is a candidate, and "-" has crashed."""
    letters = {"leader": "L", "follower": "F", "candidate": "C", "precandidate": "P", "crashed": "-"}
    return " ".join(f"{letters[cluster.world.role(name)]}{cluster[name].current_term}" for name in cluster)


def logs(cluster: Cluster) -> str:
    """Return each server's log, with "s" for an entry in its snapshot, and "-" for an empty log."""
    return " ".join(
        "s" * state.log.snapshot.last_included_index + "".join(str(entry.term) for _, entry in state.log) or "-"
        for state in cluster.world.servers.values()
    )


def commands(cluster: Cluster, name: str) -> list[str]:
    return [entry.value.op for _, entry in cluster[name].log if hasattr(entry.value, "op")]


def proposed(cluster: Cluster) -> list[str]:
    return [step.action.op for step in cluster.history if isinstance(step.action, Propose)]


def in_flight(cluster: Cluster) -> list[str]:
    """Return the messages. An AppendEntries is shown as the indexes of its entries."""

    def content(m):
        if not hasattr(m, "leader_commit"):
            return type(m).__name__
        return [m.prev_log_index + number for number, _ in enumerate(m.entries, start=1)]

    return sorted(f"{m.src}>{m.dst} {content(m)}" for m in cluster.messages)
