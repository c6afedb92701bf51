"""What a live cluster must do by itself to keep running for days: limit its memory."""

from raft_lab import Cluster, Leader, State
from raft_lab.kv.clients.clients import Clients
from raft_lab.sim.actions import Compact


def compact_long_logs(cluster: Cluster, longest: int) -> None:
    """Let each server with more than `longest` entries replace the applied ones with a snapshot."""
    world = cluster.world
    for name, state in world.servers.items():
        if len(state.log) <= longest or name in world.crashed:
            continue
        if _leads_slow_follower(state) and len(state.log) <= 2 * longest:
            continue  # wait a little, or that follower would need the whole snapshot
        action = Compact(name)
        if action.refusal(world) is None:
            cluster.perform(action)


def _leads_slow_follower(state: State) -> bool:
    if not isinstance(state.role, Leader):
        return False
    return any(follower.match_index < state.last_applied for follower in state.role.progress.values())


def delete_old_steps(cluster: Cluster, clients: Clients, keep: int) -> None:
    """Delete all but about `keep` steps from the cluster's history, and what the clients remember about them."""
    clients.catch_up()
    if cluster.let_go(keep):
        clients.let_go(cluster.tape.start)
