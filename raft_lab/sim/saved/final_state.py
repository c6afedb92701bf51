"""The part of its last world that a file or a share line has a hash of.

The ghosts have a whole state machine for each committed entry. Hashing all of them would take a hundred times as long
for ten times the writes. They follow from the entries, so a long run hashes only the last one. If all of them
are small, it still hashes them all, because an older raft_lab can check only that hash.
"""

from collections.abc import Iterator
from dataclasses import replace

from raft_lab.base.values import Chain, FrozenMap
from raft_lab.raft.machine import Machine
from raft_lab.sim.world import World

MAX_HASHED_MACHINES = 64  # this is a part of the formats: with another number, saved hashes would not match
MAX_SMALL_MACHINE_ITEMS = 64  # keys and sessions; this is a part of the formats, too


def to_hash(world: World) -> World:
    """Return the world as it is hashed: in a long run with much data, without the earlier state machines."""
    machines = world.ghosts.machines
    if machines is None or machines.length <= MAX_HASHED_MACHINES:
        return world
    if all(map(_is_small, machines.shared[: machines.length])):
        return world
    return replace(world, ghosts=replace(world.ghosts, machines=Chain(machines.item, None)))


def _is_small(machine: Machine) -> bool:
    return isinstance(machine.data, FrozenMap) and len(machine.data) + len(machine.sessions) <= MAX_SMALL_MACHINE_ITEMS


def hashed_forms(*worlds: World) -> Iterator[World]:
    """Yield every form in which one of these worlds may have been hashed. Older files hashed it whole."""
    yield from map(to_hash, worlds)
    yield from (world for world in worlds if to_hash(world) is not world)
