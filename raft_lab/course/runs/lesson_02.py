"""The runs that answer the questions of lesson 02."""

from raft_lab import Cluster, Server, without
from raft_lab.course.runs.steps import run_until, run_until_all_have_replied
from raft_lab.sim.scenarios import Director, log_conflict_start


def cleo_orders_after_the_crash(cluster: Cluster) -> None:
    """S1 crashes, S5 wins, S2 erases Ben's order, and Cleo gets a ticket for his seat."""
    cluster.crash("S1")
    cluster.timeout("S5")
    run_until_all_have_replied(cluster)
    cluster.order("Cleo", seat=14, server="S5")
    run_until(cluster, lambda: bool(cluster.world.customers.tickets("Cleo")))


def entry_is_refused(cluster: Cluster) -> None:
    """S2 receives S1's entry 3, and refuses it. In the figure of the talk, S1 then repairs S2's log."""
    if cluster.world != log_conflict_start().world:  # the captions below are true only there
        run_until(cluster, lambda: any(message.src == "S2" for message in cluster.messages))
        return
    director = Director(cluster)
    director.deliver("S1", "S2").say(
        "S2 refuses the message.", "The message names an entry 2 from term 3, but S2’s entry 2 is from term 2."
    )
    director.deliver("S2", "S1").say(
        "S1 goes back, and tries again.", "It lowers next_index to 2. So it sends entry 2, and names entry 1 before it."
    )
    director.deliver("S1", "S2").say(
        "S2 accepts Command 2X.", "Entry 1 matches. Entry 2 conflicts, so S2 deletes Commands 2 and 3."
    )
    director.deliver("S2", "S1").say(
        "S1 sends entry 3 again.", "S2 has confirmed entry 2, so match_index rises to 2, and next_index to 3."
    )
    director.deliver("S1", "S2").say("S2’s log now equals S1’s.", "It accepts the entry that it refused at first.")


def own_term_protects(cluster: Cluster) -> None:
    """S5 asks all running servers for their votes in a new term, and loses."""
    Director(cluster).elect("S5", "S4", "S2", "S3", tries=1)


def no_consistency_check(cluster: Cluster) -> None:
    """S2 appends the entries without checking the entry before them."""
    cluster.swap(without(Server, "log consistency check"))
    cluster.deliver("S1", "S2")
