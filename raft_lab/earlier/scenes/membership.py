"""The scenes that only earlier editions of lesson 04 show."""

from functools import partial

from raft_lab import Cluster, Shop
from raft_lab.course.questions import question
from raft_lab.course.scenes import outcomes
from raft_lab.course.scenes.splits.stages import JonasShop
from raft_lab.earlier.runs.lesson_04 import ben_orders_as_the_change_begins, new_majority_is_not_enough
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Detour, Move, Tour

_INFORMED = frozenset({"S1", "S4", "S5"})  # the servers that have received the change
_UNINFORMED = frozenset({"S2", "S3"})
_ALL_FIVE = _INFORMED | _UNINFORMED


class _EagerShop(Shop):
    """Gives a vote to a new server that has not caught up."""

    def has_caught_up(self, server: str) -> bool:
        """Treat every server as if it had the whole log."""
        return True


def the_first_machine_arrives() -> Lab:
    """Ask when Ben gets his ticket if S4 is a voter with an empty log, and S3 has crashed."""
    cluster = committed(scenarios.led(3, _EagerShop), "buy 7 Mia", "buy 15 Dan")
    cluster.boot("S4")
    cluster.reconfigure(add={"S4"}, single=True)
    Director(cluster).lose_to("S4").ask("S1", "S2").ask("S1", "S3")
    cluster.crash("S3")
    cluster.swap(Shop, rules=["one entry a message"])  # so that one can watch S4 catch up
    return from_now_on(cluster).lab(show="large-logs", ask=question("04-empty"))


def ada_finishes_the_change() -> Lab:
    """Lead you from the joint configuration to the new list alone, and then repeat Tuesday's test."""
    cluster = scenarios.ready_to_grow(Shop)
    new_majority_is_not_enough(cluster)
    Director(cluster).lose_all()
    moves = (
        Move(
            text="S2 and S3 are still cut off. *Click S2* to repair the network.",
            label="Repair the network",
            run=_reach_s2_and_s3,
            at="S2",
            watch="Watch the old list's count.",
        ),
        Move(
            text="The joint entry is committed, so S1 has appended *the new list alone*. "
            "*Click S3* to cut S2 and S3 off before they get it.",
            label="Split the network",
            run=_commit_without_s2_and_s3,
            at="S3",
            watch="S1 now needs only three of the five.",
        ),
        Move(
            text="S1, S4 and S5 have committed the new list. On Tuesday, S2 was elected at this point. "
            "*Click S2* to start an election.",
            label="Let S2 try",
            run=_let_s2_ask_s3,
            at="S2",
            watch="Watch how many votes S2 needs.",
        ),
    )
    ending = (
        "S2 has the joint entry, so it also needs three of the new five. *The two lists never decide independently.*"
    )
    return from_now_on(cluster).lab(goal=Tour("Finish the change", moves, ending), show="ring")


def _reach_s2_and_s3(cluster: Cluster) -> None:
    cluster.heal()
    cluster.heartbeat("S1")
    Director(cluster).deliver("S1", "S2").deliver("S1", "S3").deliver("S2", "S1")


def _commit_without_s2_and_s3(cluster: Cluster) -> None:
    cluster.partition(_INFORMED, _UNINFORMED)
    _settle(cluster)


def _let_s2_ask_s3(cluster: Cluster) -> None:
    cluster.timeout("S2")
    _settle(cluster)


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
