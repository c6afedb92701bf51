"""The scenes that only earlier editions of lesson 01 show."""

from raft_lab import Cluster, Shop, with_rules
from raft_lab.course import sweeps
from raft_lab.course.questions import question
from raft_lab.earlier import timeouts
from raft_lab.sim import scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Widget


def noor_splits_the_network() -> Lab:
    """Let the reader make a partition, and order seat 14 from a leader on each side."""
    moves = (
        Move(
            text="This time, S1 keeps a follower. *Click S2* to cut S1 and S2 off from the rest.",
            label="Cut off S1 and S2",
            run=_cut_off_s1_and_s2,
            at="S2",
            watch="Heartbeats still refill S2’s stopwatch. Watch the other three drain.",
        ),
        Move(
            text="S3 leads term 2, but S1 and S2 have not heard of that. *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=_ben_orders_from_s1,
            at="Ben",
            watch="S1 sends out copies of Ben’s order. Count them above his head.",
        ),
        Move(
            text="Two servers have stored Ben’s order, and he still waits. *Click Cleo* to send her to S3.",
            label="Send Cleo to S3",
            run=_cleo_buys_from_s3,
            at="Cleo",
            watch="S3 sends out copies of Cleo’s order.",
        ),
    )
    ending = "Two leaders, but only one ticket. *A sale needs three of the five servers*, and S1 has only two."
    cluster = Cluster.at(scenarios.led(5, Shop).world, seed=10)  # with this seed, S3 wins term 2 unopposed
    return cluster.lab(show="ring", speed=2, goal=Tour("Try to sell seat 14 twice", moves, ending))


def _cut_off_s1_and_s2(cluster: Cluster) -> None:
    cluster.partition({"S1", "S2"})
    cluster.run_until(lambda: cluster["S3"].is_leader)


def _ben_orders_from_s1(cluster: Cluster) -> None:
    cluster.order("Ben", seat=14, server="S1")
    cluster.run_until(lambda: cluster["S2"].log.last_index == cluster["S1"].log.last_index)


def _cleo_buys_from_s3(cluster: Cluster) -> None:
    order = cluster.order("Cleo", seat=14, server="S3")
    cluster.run_until(lambda: order.status == "committed")


def range_of_timeouts() -> Widget:
    """Let the reader drag the longest election timeout, and see twenty runs."""
    return timeouts.timeout_slider()


def replay(longest_ms: int, seed: int) -> Lab:
    """Open one run of `range_of_timeouts` in a lab, at its start.

    Args:
        longest_ms: the longest election timeout. The shortest is 150 ms.
        seed: the number of the run.
    """
    cluster = timeouts.new_cluster(longest_ms, seed)
    sweeps.until_led(cluster)
    cluster.goto(0)
    return cluster.lab(show="timeline", speed=2)


def s5_comes_back() -> Lab:
    """Ask what happens when a server returns with a high term, but without the latest sale."""
    return scenarios.returning_server(Shop).lab(show="ring", speed=2, ask=question("01-away"))


def s5_comes_back_with_pre_vote() -> Lab:
    """Ask the question of `s5_comes_back` again, about servers that use pre-vote."""
    cluster = scenarios.returning_server(with_rules(Shop, "pre-vote"))
    return cluster.lab(show="ring", ask=question("01-pre-vote"))


def friday_once_more() -> Lab:
    """Let the reader repeat S5's outage, with servers that use pre-vote."""
    moves = (
        Move(
            text="Pre-vote is on. Last time, S5 reached term 7 while it was alone. *Click S5* to pull its cable.",
            label="Unplug S5",
            run=_unplug_s5,
            at="S5",
            watch="S5’s stopwatch runs out again and again. Watch its term.",
        ),
        Move(
            text="Nobody has answered S5’s question, so it is still in term 1. *Click Ben* to let him order.",
            label="Send Ben to S1",
            run=_ben_buys_from_s1,
            at="Ben",
            watch="S1 sells seat 14, and S5 misses the sale.",
        ),
        Move(
            text="Last time, S5’s return cost S1 its crown. *Click S5* to plug it back in.",
            label="Plug S5 in",
            run=_plug_s5_in,
            at="S5",
            watch="Watch the crown, and S5’s card.",
        ),
    )
    ending = "S1 kept its crown, and S5 has copied Ben’s order. *S5 never raised its term, so it unseated nobody.*"
    cluster = scenarios.led(5, with_rules(Shop, "pre-vote"))
    return cluster.lab(show="ring", speed=4, goal=Tour("Halt the sale with one cable", moves, ending))


def _unplug_s5(cluster: Cluster) -> None:
    cluster.partition({"S5"})
    cluster.run(600)


def _ben_buys_from_s1(cluster: Cluster) -> None:
    order = cluster.order("Ben", seat=14, server="S1")
    cluster.run_until(lambda: order.status == "committed")


def _plug_s5_in(cluster: Cluster) -> None:
    cluster.heal()
    cluster.run_until(lambda: cluster["S5"].commit_index == cluster["S1"].commit_index)
