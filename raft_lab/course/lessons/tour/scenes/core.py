"""The core of Raft: an election, a sale, a candidate that must lose, and the repair of a log."""

from functools import partial

from raft_lab import Candidate, Cluster, Shop
from raft_lab.course.lessons.election.pictures.majorities import two_majorities_picture
from raft_lab.course.questions import question
from raft_lab.course.staging import outcomes
from raft_lab.course.staging.preparing import SEAT, behind_the_back_of_s1
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Widget

_SEED_AT_WHICH_S3_WINS = 10


def a_leader_crashes() -> Lab:
    """Lead you through an election, in which a follower becomes a candidate and then the leader."""
    moves = (
        Move(
            text="S1 leads. Its heartbeats keep restarting the four timers. *Click S1* to crash it.",
            label="Crash S1",
            run=lambda cluster: cluster.crash("S1"),
            at="S1",
            watch="S1 stops.",
        ),
        Move(
            text="Nobody tells the followers. They only notice the silence. *Let time pass*, and watch them.",
            label="Let time pass",
            run=lambda cluster: cluster.run_until(lambda: isinstance(cluster["S3"].role, Candidate)),
            watch="Which timer runs out first?",
        ),
        Move(
            text="S3 was first. It is now a *candidate* in term 2, and has voted for itself. It needs three votes.",
            label="Deliver its requests",
            run=lambda cluster: cluster.run_until(lambda: cluster["S3"].is_leader),
            at="S3",
            watch="Count the votes on S3’s card.",
        ),
    )
    ending = "*S3 has a majority, so it leads.* It need not wait for the last vote. Each voter has restarted its timer."
    cluster = Cluster.at(scenarios.led(5, Shop).world, seed=_SEED_AT_WHICH_S3_WINS)
    tour = Tour("Replace the leader", moves, ending, outcome=outcomes.s1_is_replaced)
    return cluster.lab(show="ring", speed=2, goal=tour)


def two_majorities() -> Widget:
    """Let you look for two majorities that share no server."""
    return two_majorities_picture()


def a_sale() -> Lab:
    """Let you deliver the copies of Ben's order one by one, until he gets his ticket."""
    moves = (
        Move(
            text="Only the leader takes orders. *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=_ben_orders,
            at="Ben",
            watch="S1 writes the order into its log, and sends a copy to each follower.",
        ),
        Move(
            text="You are the network. Four copies are on their way. *Click S2* to deliver its copy.",
            label="Deliver to S2",
            run=partial(_deliver_copy, "S2"),
            at="S2",
            watch="S2 stores the order, and replies.",
        ),
        Move(
            text="Two of five are no majority, so Ben still waits. *Click S3* to deliver another copy.",
            label="Deliver to S3",
            run=partial(_deliver_copy, "S3"),
            at="S3",
            watch="Watch Ben.",
        ),
    )
    ending = "Three of five have the order, so S1 has *committed* it and sent the ticket. It need not wait for more."
    tour = Tour("Get Ben his ticket", moves, ending, outcome=partial(outcomes.customer_has_a_ticket, "Ben"))
    return scenarios.led(5, Shop).lab(show="ring", goal=tour)


def _ben_orders(cluster: Cluster) -> None:
    cluster.order("Ben", seat=SEAT, server="S1")


def _deliver_copy(follower: str, cluster: Cluster) -> None:
    Director(cluster).ask("S1", follower)


def a_server_without_the_sale() -> Lab:
    """Ask how many votes a server gets that has missed Ben's order."""
    cluster = scenarios.led(5, Shop)
    _ben_orders(cluster)
    Director(cluster).ask("S1", "S2").ask("S1", "S3").lose_all()
    cluster.crash("S1")
    return from_now_on(cluster).lab(show="ring", speed=2, ask=question("00-votes"))


def the_old_leader_returns() -> Lab:
    """Lead you through the repair of a log, after a broken network has left two different orders for seat 14."""
    moves = (
        Move(
            text="Behind its broken cables, S1 keeps sending Ben’s order. *Mend the network.*",
            label="Mend the network",
            run=_s1_reaches_s3,
            watch="S1’s message reaches S3.",
        ),
        Move(
            text="S3 refused, because term 1 is over. So S1 became a follower. But *the logs differ at entry 2*.",
            label="Let S2 repair it",
            run=_s2_repairs_s1,
            watch="Watch entry 2 of S1.",
        ),
    )
    ending = "S1 erased Ben’s order, and copied S2’s entries 2 and 3. *It was never committed*: only S1 had it."
    cluster = from_now_on(behind_the_back_of_s1(is_ben_waiting=True))
    tour = Tour("Make the logs agree", moves, ending, outcome=outcomes.logs_agree)
    return cluster.lab(show="large-logs", goal=tour)


def _s1_reaches_s3(cluster: Cluster) -> None:
    cluster.heal()
    cluster.heartbeat("S1")
    Director(cluster).lose_to("S2").ask("S1", "S3")


def _s2_repairs_s1(cluster: Cluster) -> None:
    cluster.heartbeat("S2")
    Director(cluster).deliver("S2", "S1")
