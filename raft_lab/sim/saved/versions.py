"""Which runs are saved in the latest versions of files and lines.

All other runs keep the versions before those, so that an earlier raft_lab still opens them.
"""

from raft_lab.sim.earlier_rules import follows_earlier_rules, follows_newer_rules
from raft_lab.sim.tape import Step


def needs_latest_version(start: Step) -> bool:
    """Return whether the run from this first step has today's rules of etcd's store, or disks that differ by server."""
    behaviour = start.world.behaviour
    if follows_earlier_rules(behaviour):  # only an earlier version says so
        return False
    return follows_newer_rules(behaviour) or not isinstance(start.schedule.timing.disk_us, tuple)
