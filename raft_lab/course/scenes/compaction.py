"""The scenes of lesson 03: what may a server forget?"""

from dataclasses import replace
from typing import ClassVar

from raft_lab import Cluster, Shop
from raft_lab.base.values import FrozenMap
from raft_lab.course.questions import question
from raft_lab.earlier.names import earlier_scenes
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour

__getattr__ = earlier_scenes(__name__)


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


def mo_makes_room() -> Lab:
    """Ask what becomes of Ben's ticket if the snapshots contain no seats."""
    cluster = scenarios.led(3, MosShop)
    _serve(cluster, "Ben", seat=14)
    return from_now_on(cluster).lab(show="large-logs", ask=question("03-mo"))


def ada_makes_room() -> Lab:
    """Ask how much of its log S1 can replace. S3 lacks two committed orders, and Dan's order is pending."""
    cluster = scenarios.led(3, Shop)
    _serve(cluster, "Ben", seat=14)
    cluster.crash("S3")
    _serve(cluster, "Mia", seat=7)
    _serve(cluster, "Cleo", seat=14)
    Director(cluster).order("Dan", 15, "S1").lose_to("S3")
    return from_now_on(cluster).lab(show="large-logs", ask=question("03-how-much"))


def the_figure_of_the_talk() -> Lab:
    """Let you take a snapshot, and send the entry that follows it. The figure is from github.com/mboye/raft-talk."""
    moves = (
        Move(
            text="S3 has three commands in its log. *Which of them leaves no trace in a snapshot?*",
            label="Take a snapshot",
            run=lambda cluster: cluster.compact("S3"),
            watch="Watch S3's log.",
        ),
        Move(
            text=(
                "Entry 3 overwrote x = 1, so that value is gone. "
                "Now S3 may store entry 4 only if its entry 3 is from term 2. *Find what is left of entry 3.*"
            ),
            label="Deliver entry 4",
            run=lambda cluster: cluster.deliver("S1", "S3", "AppendEntries"),
            watch="S3 runs the consistency check.",
        ),
    )
    ending = "Entry 4 fits. *A snapshot keeps the index and the term of its last entry,* so the check still works."
    tour = Tour("Continue a log after its snapshot", moves, ending)
    cluster = scenarios.snapshot_of_the_talk_start()
    cluster.heartbeat("S1")
    Director(cluster).ask("S1", "S2")  # so that S2, too, knows what is committed
    return from_now_on(cluster).lab(show="large-logs", goal=tour)


def an_old_leader_returns() -> Lab:
    """Ask what a snapshot of three entries does to S3's five entries, which were never committed."""
    return scenarios.stray_tail_start(Shop).lab(show="large-logs", ask=question("03-tail"))


def mo_has_a_spare_disk() -> Lab:
    """Ask what Cleo gets if S2 starts with an empty disk while S1 is down."""
    return _only_s3_is_back().lab(show="ring", ask=question("03-spare"))


def _serve(cluster: Cluster, customer: str, seat: int) -> None:
    """Let S1 answer an order, and tell the running servers that it is committed."""
    cluster.order(customer, seat=seat, server="S1")
    cluster.deliver_all()
    Director(cluster).heartbeat("S1").lose_all()


def _after_the_power_cut() -> Cluster:
    """Ben has his ticket. S1 and S2 have his order on disk, and all three servers are down."""
    cluster = scenarios.led(3, Shop)
    cluster.crash("S3")
    _serve(cluster, "Ben", seat=14)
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
