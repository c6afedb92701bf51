"""Which servers the clients of a store use. They follow changes of the members, as etcd's client does with `Sync`."""

from raft_lab.sim.earlier_rules import follows_earlier_rules
from raft_lab.sim.world import World


def members_of(world: World) -> tuple[str, ...]:
    """Return the members of the latest committed configuration. A removed server may still run, but its data is old."""
    members = world.ghosts.committed.configuration.members
    if not members or follows_earlier_rules(world.behaviour):
        return tuple(world.servers)
    return members
