"""The scenes that only earlier editions of lesson 03 show."""

from typing import ClassVar

from raft_lab import Cluster, Log, Shop
from raft_lab.base.words import inflected, names
from raft_lab.course.disk_stories import serve
from raft_lab.course.questions import question
from raft_lab.course.scenes.compaction import MosShop, _after_the_power_cut, _only_s3_is_back
from raft_lab.sim import World, scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.sim.shop.orders import owners
from raft_lab.view.lab import Lab
from raft_lab.view.questions import Progress
from raft_lab.view.tours import Move, Tour

_BENS_INDEX = 2  # of his order, in the night of the power cut


_TRY_AGAIN = "To try again, click the start of the timeline."


class ShopOnCall(Shop):
    """Has already lost a disk, so the alarm waits until a leader lacks a committed order."""

    promises: ClassVar[frozenset[str]] = frozenset({"Leader Completeness"})


def mo_makes_room() -> Lab:
    """Ask what becomes of Ben's ticket if the snapshots contain no seats."""
    cluster = scenarios.led(3, MosShop)
    serve(cluster, "Ben", seat=14)
    return from_now_on(cluster).lab(show="large-logs", ask=question("03-mo"))


def ada_makes_room() -> Lab:
    """Ask how much of its log S1 can replace. S3 lacks two committed orders, and Dan's order is pending."""
    cluster = scenarios.led(3, Shop)
    serve(cluster, "Ben", seat=14)
    cluster.crash("S3")
    serve(cluster, "Mia", seat=7)
    serve(cluster, "Cleo", seat=14)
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


def the_power_fails() -> Lab:
    """Ask whether Ben's order survives if all three servers are down at once."""
    return _after_the_power_cut().lab(show="ring", ask=question("03-power"))


def you_are_on_call() -> Lab:
    """Let you choose when each server starts. S1 has the only copy of Ben's order, and S2's disk is empty."""
    world = _only_s3_is_back(ShopOnCall).world
    cluster = Cluster.at(world, seed=0)  # with this seed, S3's timer runs out first
    return cluster.lab(show="next-event", goal=_reopening)


def _reopening(cluster: Cluster) -> Progress:
    """Return how far the reader has come in bringing the servers back, and whether that was safe."""
    world = cluster.world
    lacking = _without_the_order(world)
    is_open = cluster.leader is not None and cluster.leader not in lacking
    is_safe = not any(_could_outvote_ben(step.world) for step in cluster.history)
    if len(lacking) == len(world.servers):
        summary = f"The last copy of Ben's order is gone. {_TRY_AGAIN}"
    elif cluster.leader in lacking:
        summary = f"{cluster.leader} has won an election without Ben's order. {_TRY_AGAIN}"
    elif world.crashed:
        verb = inflected(len(world.crashed), "is", "are")
        summary = f"{names(sorted(world.crashed))} {verb} still off."
    elif not is_open:
        summary = "All servers are running. Press Next event."
    elif is_safe:
        summary = "Ben keeps his seat: a majority had his order before the last server came back."
    else:
        summary = f"Too risky: two servers without the order could have elected a leader. {_TRY_AGAIN}"
    milestones = (
        ("The shop has a leader with Ben's order.", is_open),
        ("All three servers are running.", not world.crashed),
        ("Ben's seat was never at risk.", is_safe and not world.crashed),
    )
    task = "Bring all three servers back, without risking Ben's seat."
    return Progress(task, summary, is_open and is_safe and not world.crashed, milestones)


def _without_the_order(world: World) -> set[str]:
    """Return the servers that have Ben's order neither in their log nor in their snapshot."""
    return {name for name, state in world.servers.items() if not _has_the_order(state.log)}


def _has_the_order(log: Log) -> bool:
    if log.first_index > _BENS_INDEX:
        return owners(log.snapshot.machine.data).get("14") == "Ben"
    return log.matches(_BENS_INDEX, term=1)


def _could_outvote_ben(world: World) -> bool:
    """Return whether the running servers that lack Ben's order are a majority."""
    return len(_without_the_order(world) - world.crashed) > len(world.servers) / 2
