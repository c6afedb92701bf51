"""Which servers the clients of a store use. They follow changes of the members, as etcd's client does with `Sync`."""

from raft_lab.sim.earlier_rules import Edition, edition_of
from raft_lab.sim.world import World


def members_of(world: World) -> tuple[str, ...]:
    """Return the members of the latest committed configuration. A removed server may still run, but its data is old."""
    members = world.ghosts.committed.configuration.members
    if not members or edition_of(world.behaviour) < Edition.V1_6:
        return tuple(world.servers)
    return members
