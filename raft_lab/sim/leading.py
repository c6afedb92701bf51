"""Who leads in a world, and whether that leader can do its job."""

from collections.abc import Collection

from raft_lab.raft import State
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.world import World


def newest_leader(world: World) -> State | None:
    """Return the running leader with the highest term, or None. Of several, return the first, so only route by it."""
    leaders = world._newest_leaders()
    return world.servers[leaders[0]] if leaders else None


def leads(server: str, term: int, world: World) -> bool:
    """Return whether a server still believes that it leads `term`."""
    state = world.servers[server]
    return state.is_leader and state.current_term == term and server not in world.crashed


def highest_term(world: World) -> int:
    """Return the highest term that a server is in."""
    return max(state.current_term for state in world.servers.values())


def supporters_of(leader: State, world: World) -> list[str]:
    """Return the running servers that are connected to a leader both ways, and still accept its term."""
    supporters = []
    for name, state in world.servers.items():
        is_connected = world.cuts.isdisjoint({(leader.id, name), (name, leader.id)})
        if is_connected and state.current_term <= leader.current_term and not world.standstill(name):
            supporters.append(name)
    return supporters


def can_work(leader: State, world: World) -> bool:
    """Return whether a leader runs, and has enough supporters to commit."""
    if world.standstill(leader.id):
        return False
    if has_backup(world.behaviour):  # a primary needs no majority
        return True
    return quorums_in(world).can_commit(leader.configuration, supporters_of(leader, world))


def is_known(leader: State, world: World) -> bool:
    """Return whether a quorum knows that this server leads its term."""
    in_its_term = (state for state in world.servers.values() if state.current_term == leader.current_term)
    return is_a_quorum([state.id for state in in_its_term if state.leader_id == leader.id], leader, world)


def is_a_quorum(names: Collection[str], seen_by: State, world: World) -> bool:
    """Return whether these servers are a quorum. With flexible quorums, the smaller one is enough."""
    quorums = quorums_in(world)
    return quorums.can_elect(seen_by.configuration, names) or quorums.can_commit(seen_by.configuration, names)
