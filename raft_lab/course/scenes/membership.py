"""The scenes of lesson 04: the shop moves to new machines."""

from functools import partial
from typing import ClassVar

from raft_lab import Cluster, Shop
from raft_lab.course.questions import question
from raft_lab.course.runs.lesson_04 import ben_orders_as_the_change_begins
from raft_lab.course.scenes import outcomes
from raft_lab.earlier.names import earlier_scenes
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.sim.scenarios.membership import SwitchesAtOnce
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Detour, Move, Tour

__getattr__ = earlier_scenes(__name__)

_INFORMED = frozenset({"S1", "S4", "S5"})  # the servers that have received the change
_UNINFORMED = frozenset({"S2", "S3"})
_ALL_FIVE = _INFORMED | _UNINFORMED


class JonasShop(SwitchesAtOnce, Shop):
    """Replaces the list of voters in one step.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()


def jonas_announces_a_new_list() -> Lab:
    """Lead you through a change from three voters to five in a single step, during which the network splits."""
    moves = (
        Move(
            text="S1, S2 and S3 vote, and both learners have caught up. *Click S1* to announce five voters.",
            label="Announce the list",
            run=_announce_five_voters,
            at="S1",
            watch="Watch the list below each server.",
        ),
        Move(
            text="So far, only S4 and S5 have received the new list. "
            "Now break the plan: *cut off two servers that can elect their own leader.*",
            label="S2 and S3",
            run=partial(_cut_off_and_elect, "S2", "S3"),
            watch="Watch how many votes the candidate needs.",
            detours=(
                Detour(
                    "S3 and S4",
                    partial(_cut_off_and_elect, "S3", "S4"),
                    "S4 is not a voter on S3's list. On its own list, S4 would need three votes. *Try another pair.*",
                ),
                Detour(
                    "S4 and S5",
                    partial(_cut_off_and_elect, "S4", "S5"),
                    "On their list, S4 and S5 are only two of five voters. *Try another pair.*",
                ),
            ),
        ),
        Move(
            text="S2 won: on *its* list, two of three are enough. Can S1 still sell? *Click S1* to send Ben there.",
            label="Send Ben to S1",
            run=partial(_order_seat_14, "Ben", "S1"),
            at="S1",
            watch="S1 needs three copies of Ben's order.",
        ),
        Move(
            text="It can: S1 reaches three of the five voters on its list. *Click S2* to send Cleo there.",
            label="Send Cleo to S2",
            run=partial(_order_seat_14, "Cleo", "S2"),
            at="S2",
            watch="S2 has never heard of Ben.",
        ),
    )
    ending = "Each side had a majority of its own list. *Majorities of two different lists need not share a server.*"
    tour = Tour("Test Jonas's plan", moves, ending, outcome=outcomes.seat_is_sold_twice)
    return scenarios.ready_to_grow(JonasShop).lab(show="ring", goal=tour)


def ada_tries_both_lists() -> Lab:
    """Ask whether S1, S4 and S5 can sell a seat, if only they receive the joint configuration."""
    cluster = scenarios.ready_to_grow(Shop)
    ben_orders_as_the_change_begins(cluster)
    return from_now_on(cluster).lab(show="ring", ask=question("04-three"))


def the_leader_has_to_go() -> Lab:
    """Ask when a leader that removes itself stops leading."""
    return scenarios.before_the_move(Shop).lab(show="large-logs", ask=question("04-leader"))


def one_server_at_a_time() -> Lab:
    """Ask whether S1 can lead again, after S2 has removed it and has sold seat 14. This is the bug of July 2015."""
    cluster = scenarios.two_single_changes(Shop)
    cluster.switch("own-term commit before a single-server change", on=False)
    cluster.reconfigure(remove={"S1"}, single=True, server="S2")
    cluster.partition({"S2", "S3"})
    cluster.order("Ben", seat=14, server="S2")
    cluster.deliver_all()
    Director(cluster).lose_all()
    cluster.swap(Shop)  # the rule plays no part from here on, and its name would give the answer away
    return from_now_on(cluster).lab(title="Jonas's tool", show="large-logs", ask=question("04-comeback"))


def _announce_five_voters(cluster: Cluster) -> None:
    cluster.reconfigure(voters=_ALL_FIVE, server="S1")
    Director(cluster).ask("S1", "S4").ask("S1", "S5")


def _cut_off_and_elect(candidate: str, partner: str, cluster: Cluster) -> None:
    cluster.partition(_ALL_FIVE - {candidate, partner}, {candidate, partner})
    Director(cluster).lose_all().elect(candidate, partner, tries=1)
    _settle(cluster)


def _order_seat_14(customer: str, server: str, cluster: Cluster) -> None:
    Director(cluster).order(customer, 14, server)
    _settle(cluster)


def _settle(cluster: Cluster) -> None:
    """Lose the messages that cannot cross the partition, and deliver the others."""
    Director(cluster).lose_all(lambda message: cluster.world.blocked(message) is not None)
    cluster.deliver_all()
