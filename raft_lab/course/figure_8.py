"""Figure 8 of the paper in Ada's shop: Ben's order from term 2 and Cleo's from term 3 compete for index 2.

As in the paper's figure, the leaders of terms 2 and 3 write no no-op. So both orders have the same index.
"""

from dataclasses import replace

from raft_lab import Cluster, Leader, Server, Shop, Timing, with_rules
from raft_lab.base.values import FrozenMap
from raft_lab.raft.state import Progress
from raft_lab.sim import step_notes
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
    director = _after_mias_order(5)
    director.elect("S1", "S2", "S3").lose_all().order("Ben", SEAT, "S1").deliver("S1", "S2").lose_all()
    director.elect("S5", "S3", "S4").lose_all().order("Cleo", SEAT, "S5").lose_all()
    _elect_s1_for_term_4(director, "S5", "S4", "S3", "S2")
    director.attempt("crash", "S5").lose_all(lambda message: message.dst != "S3")
    return _handed_over(director.cluster, server, "with_five_servers")


def with_three_servers(server: type[Server] = Shop) -> Cluster:
    """Return the same with three servers, which a search can cover. Ben waits at S1, and Cleo at S3.

    S1 leads term 4, and Ben's order is on its way to S2.

    Args:
        server: the class of the servers, a `Shop`.
    """
    director = _after_mias_order(3)
    director.elect("S1", "S2").lose_all().order("Ben", SEAT, "S1").lose_all()
    director.elect("S3", "S2").lose_all().order("Cleo", SEAT, "S3").lose_all()
    _elect_s1_for_term_4(director, "S3", "S2")
    director.lose_to("S3").ask("S1", "S2", "AppendEntries")
    return _handed_over(director.cluster, server, "with_three_servers")


def _after_mias_order(servers: int) -> Director:
    """Return a cluster in which S2 has sold seat 7 in term 1, and all servers know it."""
    cluster = Cluster(servers, seed=8, server=_WithoutNoOps)
    director = Director(cluster).elect("S2", *(name for name in cluster if name != "S2")).order("Mia", 7, "S2")
    cluster.deliver_all()
    return director.heartbeat("S2")


def _elect_s1_for_term_4(director: Director, *others: str) -> None:
    """Let S1 hear from S3 that term 2 is over, and ask these servers for their votes. Ben keeps waiting at S1."""
    director.attempt("heartbeat", "S1").ask("S1", "S3").lose_all()
    director.cluster.swap(with_rules(Shop, "one entry a message"))
    director.elect("S1", *others)


def _handed_over(cluster: Cluster, server: type[Server], function: str) -> Cluster:
    """Return a cluster of this class that begins in the same state, after Mia has gone home."""
    cluster.swap(with_rules(server, "one entry a message"))
    world = cluster.world
    diary = Customers(visits=world.customers.visits.without("Mia"), earlier_orders=FrozenMap({"Mia": 1}))
    origin = f"from raft_lab.course import figure_8\ncluster = figure_8.{function}()"
    if server is not Shop:
        origin += f"  # with {server.__name__}"
    world = replace(world, ghosts=replace(world.ghosts, customers=diary))
    scene = Cluster.at(world, seed=8, timing=_RARE_HEARTBEATS, origin=origin)
    step_notes.prologues[scene.now] = cluster.now
    return scene
