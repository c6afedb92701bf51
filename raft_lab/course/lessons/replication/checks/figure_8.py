"""Figure 8 of the paper in Ada's shop: Ben's order from term 2 and Cleo's from term 3 compete for index 2.

As in the paper's figure, the leaders of terms 2 and 3 write no no-op. So both orders have the same index.
"""

from dataclasses import replace

from raft_lab import Cluster, Leader, Server, Shop, Timing, with_rules
from raft_lab.base.values import FrozenMap
from raft_lab.raft.state import Progress
from raft_lab.sim import World, step_notes
from raft_lab.sim.scenarios.director import Director
from raft_lab.sim.shop.customers import Customers

SEAT = 14
ORDERS_INDEX = 2  # of Ben's order, and of Cleo's

_RARE_HEARTBEATS = Timing(heartbeat_us=100_000)  # they spread S1's no-op, so this leaves more steps in which to act


class _WithoutNoOps(Shop):
    """Leaders that begin their term without a no-op. They only set the stage."""

    def become_leader(self) -> None:
        next_index = self.log.last_index + 1
        self.role = Leader(FrozenMap({peer: Progress(next_index) for peer in self.peers}))


def with_five_servers(server: type[Server] = Shop) -> Cluster:
    """Return Figure 8 (c) before any copy is made: S1 and S2 have Ben's order, and only S5 has Cleo's.

    S1 has just won term 4. S5 has refused its vote, and crashed. Messages carry one entry each, and only the one to S3
    is in flight.

    Args:
        server: the class of the servers, a `Shop`.
    """
    director = before_bens_order(5, "S2", "S3")
    director.order("Ben", SEAT, "S1").deliver("S1", "S2").lose_all()
    director.say("Ben’s order reaches only S2.", "S1 writes it as entry 2, in term 2. The other three copies are lost.")
    director.elect("S5", "S3", "S4").lose_all()
    director.say(
        "S5 wins term 3.", "S3 and S4 have never seen Ben’s order, so they vote for S5. S1 and S2 hear nothing of it."
    )
    director.order("Cleo", SEAT, "S5").lose_all()
    director.say(
        "Cleo orders the same seat at S5.", "S5 writes her order as its entry 2, in term 3. All copies are lost."
    )
    elect_s1_for_term_4(director, "S5", "S4", "S3", "S2")
    director.say(
        "S1 steps down, and then wins term 4.",
        "It has heard of term 3 from S3. S2, S3 and S4 have never seen Cleo’s order, so they vote for S1.",
    )
    director.attempt("crash", "S5").lose_all(lambda message: message.dst != "S3")
    scene = _handed_over(director.cluster, server, "with_five_servers")
    director.say(
        "S5 crashes, with Cleo’s order on its disk.", "S1 can now go on copying Ben’s order, which keeps term 2."
    )
    return scene


def with_three_servers(server: type[Server] = Shop) -> Cluster:
    """Return the same with three servers, which a search can cover. Ben waits at S1, and Cleo at S3.

    S1 leads term 4, and Ben's order is on its way to S2.

    Args:
        server: the class of the servers, a `Shop`.
    """
    director = before_bens_order(3, "S2")
    director.order("Ben", SEAT, "S1").lose_all()
    director.elect("S3", "S2").lose_all().order("Cleo", SEAT, "S3").lose_all()
    elect_s1_for_term_4(director, "S3", "S2")
    director.lose_to("S3").ask("S1", "S2", "AppendEntries")
    return _handed_over(director.cluster, server, "with_three_servers")


def before_bens_order(servers: int, *voters: str) -> Director:
    """Begin a run in which these voters have elected S1 for term 2. Mia bought seat 7 in term 1, and has gone home."""
    cluster = Cluster(servers, seed=8, server=_WithoutNoOps)
    director = Director(cluster).elect("S2", *(name for name in cluster if name != "S2")).order("Mia", 7, "S2")
    cluster.deliver_all()
    director.heartbeat("S2").elect("S1", *voters).lose_all()
    diary = Customers(earlier_orders=FrozenMap({"Mia": 1})).expecting("Ben")
    return Director(Cluster.resume(_with_diary(cluster.world, diary), cluster.schedule))


def _with_diary(world: World, diary: Customers) -> World:
    return replace(world, ghosts=replace(world.ghosts, customers=diary))


def elect_s1_for_term_4(director: Director, *others: str) -> None:
    """Let S1 hear from S3 that term 2 is over, and ask these servers for their votes. Ben keeps waiting at S1."""
    director.attempt("heartbeat", "S1").ask("S1", "S3").lose_all()
    director.cluster.swap(with_rules(Shop, "one entry a message"))
    director.elect("S1", *others)


def _handed_over(cluster: Cluster, server: type[Server], function: str) -> Cluster:
    """Return a cluster of this class that begins in the same state, and has the run so far as its prologue."""
    cluster.swap(with_rules(server, "one entry a message"))
    world = cluster.world
    diary = Customers(visits=world.customers.visits, earlier_orders=world.customers.earlier_orders)
    origin = f"from {__package__} import figure_8\ncluster = figure_8.{function}()"
    if server is not Shop:
        origin += f"  # with {server.__name__}"
    scene = Cluster.at(_with_diary(world, diary), seed=8, timing=_RARE_HEARTBEATS, origin=origin)
    step_notes.prologues[scene.now] = cluster.now
    return scene
