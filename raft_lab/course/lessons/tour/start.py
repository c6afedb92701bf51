"""The scenes of lesson 00: Ada's shop with two servers, and with three."""

from functools import partial

from raft_lab import Cluster, Shop
from raft_lab.course.progress.earning import story_with_tick
from raft_lab.course.questions import question
from raft_lab.course.staging import outcomes
from raft_lab.sim import World, scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.tours import SCISSORS, Move, Tour

_SEAT = 14
_READ_ON = "Now scroll down, and see what Ada tries next."


def shop() -> Lab:
    """Show Ada's shop with a primary and a backup, and lead you through the night on which its cable breaks.

    Example:
        >>> import raft_lab
        >>> raft_lab.shop().cluster.servers
        ('S1', 'S2')
    """
    moves = (
        Move(
            text="Both servers are fine, but cables can break. *Click the scissors.*",
            label="Cut the cable",
            run=_cut_off_s1,
            at=SCISSORS,
            watch="The cable breaks.",
        ),
        Move(
            text="S2 waits for S1’s next heartbeat, a regular “I am alive”. *Click S2* to let its timer run.",
            label="Let S2 wait",
            run=_wait_until_s2_leads,
            at="S2",
            watch="No heartbeat gets through. Watch S2’s timer drain.",
        ),
        Move(
            text="S2 has taken over, but S1 is still open. That is a split brain. *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=partial(_order, "Ben", "S1"),
            at="Ben",
            watch="Ben orders seat 14 from S1.",
        ),
        Move(
            text="Ben has his ticket, but S2 has not heard of it. *Click Cleo* to send her to S2.",
            label="Send Cleo to S2",
            run=partial(_order, "Cleo", "S2"),
            at="Cleo",
            watch="Cleo orders seat 14 from S2.",
        ),
    )
    ending = (
        "You did it, and both servers followed their rules. To S2, *a broken cable and a dead server look the same*: "
        f"silence. {_READ_ON}"
    )
    tour = Tour("Sell seat 14 twice", moves, ending, outcome=_shop_is_broken)
    return story_with_tick(scenarios.cable_start(), tour, 0, "sold twice")


def two_servers_vote() -> Lab:
    """Crash the leader of two servers that need each other's votes, and ask what the other one does."""
    cluster = scenarios.led(2, Shop)
    cluster.crash("S1")
    return cluster.lab(show="ring", ask=question("00-two"))


def three_servers() -> Lab:
    """Lead you through the same night as `shop`, but with three servers that follow Raft."""
    moves = (
        Move(
            text="S1 leads, so it wears the crown. *Click S1* to cut its cables.",
            label="Cut S1 off",
            run=_cut_off_s1,
            at="S1",
            watch="The network breaks in two.",
        ),
        Move(
            text="Behind this partition, S2 and S3 hear no heartbeats. *Click S2* to let its timer run.",
            label="Let S2 wait",
            run=_wait_until_s2_leads,
            at="S2",
            watch="When S2’s timer is empty, S2 asks for votes. Count them on its card.",
        ),
        Move(
            text="S2 has won the vote in term 2. Two crowns again! *Click Ben* to send him to S1.",
            label="Send Ben to S1",
            run=partial(_order, "Ben", "S1"),
            at="Ben",
            watch="Ben orders seat 14 from S1.",
        ),
        Move(
            text="Ben waits, because S1 cannot reach a second server. *Click Cleo* to send her to S2.",
            label="Send Cleo to S2",
            run=_cleo_buys_at_s2,
            at="Cleo",
            watch="S2 sends a copy of Cleo’s order to S3, and waits for the reply.",
        ),
    )
    ending = (
        "The trick failed: Cleo has the only ticket. S1 still believes that it leads, but it cannot sell alone. "
        "*At most one side of a broken network has a majority.*"
    )
    tour = Tour("Try to sell seat 14 twice", moves, ending, outcome=outcomes.an_old_leader_cannot_sell)
    return story_with_tick(scenarios.led(3, Shop), tour, 0, "three servers")


def _shop_is_broken(world: World) -> str:
    double_sale = outcomes.seat_is_sold_twice(world)
    return f"{double_sale} {_READ_ON}" if double_sale else ""


def _cut_off_s1(cluster: Cluster) -> None:
    cluster.partition({"S1"})


def _wait_until_s2_leads(cluster: Cluster) -> None:
    cluster.run_until(lambda: cluster["S2"].is_leader)


def _order(customer: str, server: str, cluster: Cluster) -> None:
    cluster.order(customer, seat=_SEAT, server=server)


def _cleo_buys_at_s2(cluster: Cluster) -> None:
    order = cluster.order("Cleo", seat=_SEAT, server="S2")
    cluster.run_until(lambda: order.status == "committed")
