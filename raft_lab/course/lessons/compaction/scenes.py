"""The scenes of lesson 03: what may a server forget?"""

from dataclasses import replace
from typing import ClassVar

from raft_lab import Cluster, Shop
from raft_lab.base.values import FrozenMap
from raft_lab.course.lessons.compaction.pictures import disk_stories
from raft_lab.course.lessons.compaction.pictures.disk import disk_picture
from raft_lab.course.questions import question
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture


class MosShop(Shop):
    """Leaves the sold seats out of its snapshots.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()

    def on_compact(self) -> None:
        """Delete the applied entries, and record only where the log was cut."""
        super().on_compact()
        snapshot = self.log.snapshot
        without_seats = replace(snapshot.machine, data=FrozenMap())
        self.log = self.log.compact(replace(snapshot, machine=without_seats))


class ShopWithoutADisk(Shop):
    """Makes only the shop's promises, because Raft's own do not apply once a disk is lost."""

    promises: ClassVar[frozenset[str]] = frozenset()


def a_server_restarts() -> Picture:
    """Ask which seats S2 knows right after a restart."""
    return disk_picture(disk_stories.with_the_whole_log(), question("03-restart"), shows_vote=False)


def mo_cuts_the_log() -> Picture:
    """Ask what becomes of Ben's ticket if the snapshots contain no seats."""
    return disk_picture(disk_stories.with_an_empty_snapshot(MosShop), question("03-mo"))


def ada_cuts_the_log() -> Picture:
    """Let you choose where S2's snapshot ends, crash S2, and restart it."""
    return disk_picture(disk_stories.with_a_cut())


def the_snapshot_of_the_talk() -> Picture:
    """Let you take a snapshot, and send the entry that follows it. The figure is from github.com/mboye/raft-talk."""
    return disk_picture(disk_stories.of_the_talk())


def an_old_leader_returns() -> Lab:
    """Ask what a snapshot of three entries does to S3's five entries, which were never committed."""
    return scenarios.stray_tail_start(Shop).lab(show="large-logs", ask=question("03-tail"))


def mo_has_a_spare_disk() -> Lab:
    """Ask what Cleo gets if S2 starts with an empty disk while S1 is down."""
    return _only_s3_is_back().lab(show="ring", ask=question("03-spare"))


def _after_the_power_cut() -> Cluster:
    """Ben has his ticket. S1 and S2 have his order on disk, and all three servers are down."""
    cluster = scenarios.led(3, Shop)
    cluster.crash("S3")
    disk_stories.serve(cluster, "Ben", seat=14)
    cluster.crash("S1")
    cluster.crash("S2")
    return from_now_on(cluster)


def _only_s3_is_back(server: type[Shop] = ShopWithoutADisk) -> Cluster:
    """S3 is running, and S1 is still down. S2 has a new, empty disk, and is switched off."""
    cluster = _after_the_power_cut()
    cluster.swap(server)
    cluster.wipe("S2")
    cluster.crash("S2")
    cluster.restart("S3")
    return from_now_on(cluster)
