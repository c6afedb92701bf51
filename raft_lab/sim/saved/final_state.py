"""The part of its last world that a file or a share line has a hash of.

The ghosts have a whole state machine for each committed entry. Hashing all of them would take a hundred times as long
for ten times the writes. They follow from the entries, so a long run hashes only the last one.
"""

from dataclasses import replace

from raft_lab.base.values import Chain
from raft_lab.sim.world import World

MAX_HASHED_MACHINES = 64  # this is a part of the formats: with another number, saved hashes would not match


def to_hash(world: World) -> World:
    """Return the world as it is hashed: in a long run, without the earlier state machines."""
    machines = world.ghosts.machines
    if machines is None or machines.length <= MAX_HASHED_MACHINES:
        return world
    return replace(world, ghosts=replace(world.ghosts, machines=Chain(machines.item, None)))


def hashed_forms(world: World) -> tuple[World, ...]:
    """Return every form in which a world may have been hashed. Older files and lines hashed it whole."""
    short = to_hash(world)
    return (world,) if short is world else (short, world)
