"""The same shop, on another algorithm."""

from typing import ClassVar

from raft_lab.raft.relatives.paxos import Paxos
from raft_lab.sim.shop.server import Shop


class PaxosShop(Shop, Paxos):
    """A Multi-Paxos server that sells seats. Its commands and its promises to customers are those of `Shop`.

    Example:
        >>> from raft_lab import Cluster, PaxosShop
        >>> cluster = Cluster(3, server=PaxosShop)
        >>> _ = cluster.timeout("S2"), cluster.deliver_all()
        >>> _ = cluster.order("Ben", seat=14), cluster.deliver_all()
        >>> cluster.world.customers
        Ben at S2, buy 14: ticket for seat 14
    """

    known_as: ClassVar[str] = Paxos.known_as  # without this, the lab would say "handlers of PaxosShop"
