"""The scenes that only earlier editions of lesson 04 show."""

from raft_lab import Cluster, Shop
from raft_lab.course.questions import question
from raft_lab.course.runs.lesson_04 import new_majority_is_not_enough
from raft_lab.course.scenes.membership import _INFORMED, _UNINFORMED, _settle
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour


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
            watch="Watch the old group's count.",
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
