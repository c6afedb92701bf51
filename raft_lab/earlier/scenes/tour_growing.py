"""The snapshot and the changes of members that only earlier editions of the tour show."""

from functools import partial
from typing import ClassVar

from raft_lab import Cluster, Shop
from raft_lab.course.scenes import outcomes
from raft_lab.course.scenes.tour.preparing import SEAT, order, settle
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on
from raft_lab.sim.scenarios.membership import SwitchesAtOnce
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour

_ALL_FIVE = frozenset({"S1", "S2", "S3", "S4", "S5"})


class HastyShop(SwitchesAtOnce, Shop):
    """Replaces the list of voters in one step.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()


def one_new_list() -> Lab:
    """Lead you through a change from three voters to five in a single step, during which the network breaks."""
    moves = (
        Move(
            text="S1, S2 and S3 vote. *Click S1* to announce a new list, on which all five vote.",
            label="Announce the list",
            run=_announce_five_voters,
            at="S1",
            watch="Watch the list below each server.",
        ),
        Move(
            text="The messages to S2 and S3 got lost. *Click S2* to cut these two off.",
            label="Cut off S2 and S3",
            run=_cut_off_and_elect_s2,
            at="S2",
            watch="They hear no heartbeats, and hold an election.",
        ),
        Move(
            text="S2 won with two of the *three* voters on its list. *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=partial(order, "Ben", "S1"),
            at="Ben",
            watch="S1 needs three of the five voters on its list.",
        ),
        Move(
            text="S1 reached three of the *five* voters on its list. *Click Cleo* to send her to S2.",
            label="Send Cleo to S2",
            run=partial(order, "Cleo", "S2"),
            at="Cleo",
            watch="S2 has never heard of Ben.",
        ),
    )
    ending = "Each side had a majority of its own list. *Those two majorities shared no server.*"
    tour = Tour("Test Ada’s plan", moves, ending, outcome=outcomes.seat_is_sold_twice)
    return scenarios.ready_to_grow(HastyShop).lab(show="ring", speed=2, goal=tour)


def both_lists() -> Lab:
    """Lead you through the same change and the same fault, with joint consensus."""
    moves = (
        Move(
            text="Start again, with joint consensus. *Click S1* to announce both lists. Each is drawn as a group.",
            label="Announce both lists",
            run=_announce_five_voters,
            at="S1",
            watch="The servers move into their groups.",
        ),
        Move(
            text="S2 and S3 miss that message, entry 3. Cut them off, and *send Ben to S1*.",
            label="Cut and send",
            run=_cut_off_and_order,
            at="Ben",
            watch="Watch the two counts.",
        ),
        Move(
            text="Now S1 cannot sell without S2 or S3. *Mend the network.*",
            label="Mend the network",
            run=_finish_the_change,
            watch="Once both lists have agreed, S1 announces the new list alone.",
        ),
    )
    ending = "All five vote now. S1 needed S2 or S3, *so the two sides could never both sell.*"
    tour = Tour("Add two voters safely", moves, ending, outcome=outcomes.all_servers_vote)
    return scenarios.ready_to_grow(Shop).lab(show="ring", speed=2, goal=tour)


def _announce_five_voters(cluster: Cluster) -> None:
    cluster.reconfigure(voters=_ALL_FIVE, server="S1")
    Director(cluster).lose_to("S2").lose_to("S3").ask("S1", "S4").ask("S1", "S5")


def _cut_off_and_elect_s2(cluster: Cluster) -> None:
    cluster.partition({"S2", "S3"})
    cluster.timeout("S2")
    settle(cluster, until=lambda: cluster["S2"].is_leader)


def _cut_off_and_order(cluster: Cluster) -> None:
    cluster.partition({"S2", "S3"})
    order("Ben", "S1", cluster)


def _finish_the_change(cluster: Cluster) -> None:
    cluster.heal()
    cluster.heartbeat("S1")
    settle(cluster, until=lambda: cluster["S1"].commit_index == cluster["S1"].log.last_index)


def a_snapshot() -> Lab:
    """Let you replace three orders with a snapshot, and see that the shop still knows its seats."""
    moves = (
        Move(
            text="Mia, Dan and Ben have their tickets. Each server knows the result: who has which seat.",
            label="Take snapshots",
            run=_compact_all,
            watch="Each server saves the sold seats, with the last entry’s number and term, and deletes the entries.",
        ),
        Move(
            text="Each snapshot lists the sold seats, but Ben’s order is gone. Can Cleo buy his seat now?",
            label="Let Cleo order seat 14",
            run=partial(order, "Cleo", "S1"),
            watch="The log continues after the snapshot.",
        ),
    )
    ending = "Her order is committed, but its result is “sold out”: *the snapshot remembers Ben’s seat.*"
    cluster = committed(scenarios.led(3, Shop), "buy 7 Mia", "buy 15 Dan", f"buy {SEAT} Ben")
    Director(cluster).heartbeat("S1")
    return from_now_on(cluster).lab(show="large-logs", goal=Tour("Shorten the logs", moves, ending))


def _compact_all(cluster: Cluster) -> None:
    for server in cluster.servers:
        cluster.compact(server)
