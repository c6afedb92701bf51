"""The scenes of lesson 08, and the states from which its searches start."""

from raft_lab import Cluster, Server, Shop
from raft_lab.course import question
from raft_lab.course.lessons.breaking.checks.suspects import SUSPECT_SHOPS
from raft_lab.course.lessons.breaking.runs import play_until_broken
from raft_lab.course.lessons.replication.checks.figure_8 import with_three_servers
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.view.lab import Lab

# Labs


def ravis_check() -> Lab:
    """Show a shop with all its rules, and ask whether Ravi's first invariant holds."""
    return quiet_day(Shop).lab(show="logs", ask=question("08-lacks"))


def suspect(number: int) -> Lab:
    """Show a run in which servers with a secret mistake sell seat 14 twice. The lab opens at its beginning.

    Args:
        number: which of the three suspects to show.

    Raises:
        ValueError: if `number` is not 1, 2 or 3.
    """
    cluster = run_of_suspect(number)
    cluster.goto(0)
    return cluster.lab(show=["logs", "clock"])


def run_of_suspect(number: int) -> Cluster:
    """Return the cluster that `suspect` shows, at the end of its run."""
    if number == 1:
        cluster = after_a_partition(SUSPECT_SHOPS[0])
        play_until_broken(cluster, "Leader Completeness", term=3)
        play_until_broken(cluster, TWO_TICKETS, term=3, log=6, commands=1)
    elif number == 2:
        cluster = quiet_day(SUSPECT_SHOPS[1])
        cluster.order("Mia", seat=7)
        play_until_broken(cluster, "A Quorum Has It", term=1, commands=1)
        play_until_broken(cluster, TWO_TICKETS, term=2, log=6, commands=1)
    elif number == 3:
        cluster = figure_8(SUSPECT_SHOPS[2])
        play_until_broken(cluster, TWO_TICKETS, term=5, commands=0)
    else:
        raise ValueError(f"the suspects are 1, 2 and 3, not {number!r}")
    return cluster


# Starting points


def quiet_day(server: type[Server]) -> Cluster:
    """Return three servers, of which S1 leads term 1. Nothing has been sold.

    Args:
        server: the class of the servers, a `Shop`.
    """
    return _beginning_here(scenarios.led(3, Shop), server, "quiet_day")


def after_a_partition(server: type[Server]) -> Cluster:
    """Return three servers whose logs differ. S2 leads term 2, and has sold seat 14 to Ben with S3's help.

    S1 was cut off. It has the longest log, with three orders from term 1 that no other server has seen.

    Args:
        server: the class of the servers, a `Shop`.
    """
    orders = [(1, "buy 7 Mia"), (1, "buy 8 Dan"), (1, "buy 9 Noor"), (1, "buy 10 Ada")]
    cluster = Cluster(3, seed=1, server=Shop, logs={"S1": orders, "S2": orders[:1], "S3": orders[:1]})
    director = Director(cluster).elect("S2", "S3").ask("S2", "S3")
    director.order("Ben", 14, "S2").ask("S2", "S3").lose_all()
    return _beginning_here(cluster, server, "after_a_partition")


def figure_8(server: type[Server]) -> Cluster:
    """Return Figure 8 with three servers. S1 leads term 4 and has Ben's order from term 2. S3 has Cleo's from term 3.

    Args:
        server: the class of the servers, a `Shop`.
    """
    return with_three_servers(server)


def _beginning_here(cluster: Cluster, server: type[Server], function: str) -> Cluster:
    """Return a cluster of this class whose run begins at the present step of `cluster`."""
    cluster.swap(server)
    origin = f"from {__name__} import {function}\ncluster = {function}(Shop)  # with {server.__name__}"
    return Cluster.at(cluster.world, seed=1, origin=origin)
