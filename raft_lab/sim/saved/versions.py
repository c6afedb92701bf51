"""Which edition of the rules a saved run needs. Files and lines have a version for each edition.

A run is saved in the earliest version that can describe it, so that an earlier raft_lab still opens it.
"""

from raft_lab.sim.earlier_rules import Edition, marked_edition
from raft_lab.sim.tape import Step


def edition_needed(start: Step) -> Edition:
    """Return the edition of the run from this first step. Without etcd's store, only its disks matter."""
    edition = marked_edition(start.world.behaviour)
    if edition is not None:
        return edition
    disks_differ_by_server = not isinstance(start.schedule.timing.disk_us, tuple)
    return Edition.V1_6 if disks_differ_by_server else Edition.V1_0


def edition_in(version: int, versions: dict[Edition, int]) -> Edition:
    """Return the edition of a file or a line. `versions` has the version that is written for each edition."""
    return max((edition for edition, first in versions.items() if first <= version), default=Edition.V1_0)
