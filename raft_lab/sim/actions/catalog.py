"""All kinds of actions, and the actions that users can ask for in one world."""

from collections.abc import Iterator
from itertools import permutations

from raft_lab.sim.actions.action import Action
from raft_lab.sim.actions.clients import Instruct
from raft_lab.sim.actions.clock import CheckQuorum, Heartbeat, Pause, Silence, Stall, Timeout, Wait, Wake, WriteDisk
from raft_lab.sim.actions.faults import Crash, Cut, Heal, Mend, Partition, Restart, SetLatency, Wipe
from raft_lab.sim.actions.messages import Delay, Deliver, Drop, Duplicate, Hold, Release
from raft_lab.sim.actions.requests import Boot, Compact, Propose, Read, Reconfigure, TransferLeadership
from raft_lab.sim.world import World

ACTIONS: tuple[type[Action], ...] = (
    Deliver, Drop, Duplicate, Hold, Release, Delay, Timeout, Silence, Heartbeat, CheckQuorum, Propose, Read,
    Reconfigure, TransferLeadership, Compact, WriteDisk, Boot, Crash, Restart, Cut, Mend, Partition, Heal, Wait,
    Stall, SetLatency, Wipe, Pause, Wake, Instruct,
)  # fmt: skip
"""Every action except `Swap`, which is saved differently: as the name of the server class, and its rules."""


def every(world: World) -> Iterator[Action]:
    """Yield the actions that users can ask for, possible or not, in a fixed order.

    Actions with endless variants are represented by one example (a command, a read) or left out (partitions, changes
    of the configuration, leadership transfers, latencies). Lost disks and pauses are left out, too.

    Args:
        world: the state of the cluster, such as `cluster.world`.
    """
    for message in world.network:
        yield from (Deliver(message), Drop(message), Duplicate(message))
    for name in world.servers:
        timers = (Timeout(name), Silence(name), Heartbeat(name), CheckQuorum(name))
        requests = (Propose(name, "set x 1"), Read(name, "r"), Compact(name))
        others = (WriteDisk(name), Crash(name), Restart(name))
        yield from (action for action in (*timers, *requests, *others) if action.verb not in world.lacks)
    for src, dst in permutations(world.servers, 2):
        yield Mend(src, dst) if (src, dst) in world.cuts else Cut(src, dst)
    yield Heal()


def enabled(world: World) -> list[Action]:
    """Return the actions of `every` that are possible.

    Args:
        world: the state of the cluster, such as `cluster.world`.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.sim.actions import enabled
        >>> print(enabled(Cluster(3).world)[0])
        cluster.timeout('S1')
    """
    return [action for action in every(world) if action.refusal(world) is None]
