"""The runs that answer the questions of lesson 02."""

from raft_lab import Cluster, Server, without
from raft_lab.course.staging.steps import run_until, run_until_all_have_replied
from raft_lab.sim.scenarios import Director, log_conflict_start


def cleo_orders_after_the_crash(cluster: Cluster) -> None:
    """S1 crashes, S5 wins, S2 erases Ben's order, and Cleo gets a ticket for his seat."""
    cluster.crash("S1")
    cluster.timeout("S5")
    run_until_all_have_replied(cluster)
    cluster.order("Cleo", seat=14, server="S5")
    run_until(cluster, lambda: bool(cluster.world.customers.tickets("Cleo")))


def entry_is_refused(cluster: Cluster) -> None:
    """S2 receives S1's entry 3, and refuses it."""
    if cluster.world != log_conflict_start().world:  # the caption below is true only there
        run_until(cluster, lambda: any(message.src == "S2" for message in cluster.messages))
        return
    Director(cluster).deliver("S1", "S2").say(
        "S2 refuses the message.", "The message names an entry 2 from term 3, but S2’s entry 2 is from term 2."
    )


def no_consistency_check(cluster: Cluster) -> None:
    """S2 appends the entries without checking the entry before them."""
    cluster.swap(without(Server, "log consistency check"))
    cluster.deliver("S1", "S2")
