"""The scenes of lesson 05: Mia gets a stale answer, and Dan pays twice."""

from raft_lab import Cluster, Shop, history_of, without
from raft_lab.course.lessons.clients.pictures import new_leader, read_index, retry
from raft_lab.course.lessons.clients.pictures.leases import lease_picture
from raft_lab.course.lessons.clients.pictures.moments import moments_puzzle
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.questions import question
from raft_lab.raft import Server
from raft_lab.sim.scenarios.director import Director, from_now_on
from raft_lab.sim.scenarios.elections import led
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture

_ANSWERS_FROM_MEMORY = without(Shop, "read-index round")


def mia_asks_first() -> Lab:
    """Ask what Mia hears from a leader that has been replaced, and that answers from memory."""
    cluster = from_now_on(_ben_buys_behind_the_back_of_s1(_ANSWERS_FROM_MEMORY), expecting="Mia")
    return cluster.lab(title="Ada's shop, with the rules so far", ask=question("05-mia"), show="ring")


def monday() -> Picture:
    """Show four overlapping requests to a healthy shop. One server could have given their replies."""
    cluster = led(3, Shop)
    cluster.ask("Noor", seat=14)
    Director(cluster).lose_all()  # so S1 cannot confirm her read until Ben's order has reached the others
    cluster.order("Ben", seat=14)
    cluster.ask("Dan", seat=14, how="local")
    cluster.order("Cleo", seat=14)
    cluster.deliver_all()
    return moments_puzzle(history_of(cluster), title="Monday")


def mias_evening() -> Picture:
    """Show the requests around Mia's stale read. No single server could have given their replies."""
    cluster = _with_two_leaders(_ANSWERS_FROM_MEMORY)
    director = Director(cluster)
    cluster.order("Ben", seat=14, server="S3")
    director.deliver("S3", "S4").deliver("S3", "S5")
    cluster.order("Cleo", seat=14, server="S3")
    director.deliver("S4", "S3").deliver("S5", "S3")
    cluster.ask("Mia", seat=14, server="S1")
    cluster.deliver_all()
    return moments_puzzle(history_of(cluster), title="Mia's evening")


def a_reply_reaches_s1() -> Picture:
    """Let you drag Mia's question to a leader that has been replaced, and that gets a slow reply."""
    return lanes_picture(read_index.scene())


def mia_asks_the_new_leader() -> Picture:
    """Let you drag Mia's question to a leader that has just been elected."""
    return lanes_picture(new_leader.scene())


def dans_app_tries_again() -> Picture:
    """Let you drag the leader's crash along Dan's order, first without sessions, and then with them."""
    return lanes_picture(retry.scene())


def noor_attacks_the_lease() -> Picture:
    """Let you try three faults on a leader's lease. Only one of them makes it unsafe."""
    return lease_picture()


def _with_two_leaders(server: type[Server]) -> Cluster:
    """Return a shop in which S1 is cut off with S2, and does not know that the others have elected S3."""
    cluster = led(5, server)
    cluster.partition({"S1", "S2"}, {"S3", "S4", "S5"})
    director = Director(cluster).elect("S3", "S4", "S5")
    cluster.deliver_all()
    return director.lose_all().cluster


def _ben_buys_behind_the_back_of_s1(server: type[Server]) -> Cluster:
    cluster = _with_two_leaders(server)
    cluster.order("Ben", seat=14, server="S3")
    cluster.deliver_all()
    return Director(cluster).heartbeat("S3").lose_all().cluster
