"""What a game is played on: the servers, their rules, the customers, and the player's tools."""

from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import ANY, Order
from raft_lab.sim.shop.server import Shop

BEN = Order("buy", "14", "Ben")
CLEO = Order("buy", "14", "Cleo")
DAN = Order("buy", "15", "Dan")
NOOR = Order("ask", "14", "Noor")

TOOLS = ("restart", "cut", "late", "dismiss", "move house")
"""The moves that only some boards allow. All boards allow tear, join, timer, and sending a customer."""


class Board(Value):
    """The servers, the customers and the tools of a game. It begins with S1 as the leader, and no message in flight.

    Attributes:
        without: the rules of Raft that are off.
        customers: the order of each customer. A customer who buys "any" seat has a session, and can order again.
        tools: the extra moves that the player has: "restart", "cut", "late", "dismiss" and "move house".
        pauses: how often the player can make a move while messages are still in flight.
        voters: how many servers vote.
        learners: how many more servers get the log, but do not vote.
        rules: the optional rules that are on.
        server: the class with the servers' handlers.

    Raises:
        ValueError: there is no such tool.

    Example:
        >>> from raft_lab.game import Board
        >>> Board(without=("election restriction",), tools=("restart",)).servers
        ('S1', 'S2', 'S3')
    """

    without: tuple[str, ...] = ()
    customers: tuple[Order, ...] = (BEN, CLEO)
    tools: tuple[str, ...] = ()
    pauses: int = 0
    voters: int = 3
    learners: int = 0
    rules: tuple[str, ...] = ()
    server: type[Shop] = Shop

    def __post_init__(self) -> None:
        for tool in self.tools:
            if tool not in TOOLS:
                raise ValueError(f"there is no tool {tool!r}; the tools are {', '.join(TOOLS)}")

    @property
    def servers(self) -> tuple[str, ...]:
        """The names of the voters, and then those of the learners."""
        return tuple(f"S{number + 1}" for number in range(self.voters + self.learners))

    @property
    def with_all_rules(self) -> "Board":
        """The same board with the whole of Raft. A primary and its backup become two Raft servers."""
        return replace(self, without=(), server=Shop if has_backup(self.server) else self.server)

    def opening(self) -> Cluster:
        """Return a new cluster in which S1 leads, every server is up to date, and all customers are expected."""
        cluster = Cluster(self.voters, server=self.server, without=self.without, rules=self.rules)
        if not has_backup(self.server):
            self._prepare_raft(cluster)
        world = cluster.world
        diary = world.customers
        for order in self.customers:
            diary = diary.expecting(order.customer)
        return Cluster.at(replace(world, ghosts=world.ghosts.with_customers(diary)))

    def _prepare_raft(self, cluster: Cluster) -> None:
        cluster.timeout("S1")
        _settle(cluster)
        for order in self.customers:
            if has_session(order):
                cluster.propose("", client=order.customer)
                _settle(cluster)
        if self.learners:
            cluster.reconfigure(learners=self.servers[self.voters :])
            _settle(cluster)
        cluster.heartbeat("S1")  # tells the followers what is committed
        _settle(cluster)


def has_session(order: Order) -> bool:
    """Return whether this order needs a session. A second "buy any" would buy a second seat, unlike "buy 14"."""
    return order.seat == ANY


def _settle(cluster: Cluster) -> None:
    """Deliver all messages, and finish all writes to disk."""
    while True:
        writing = [name for name in cluster.servers if cluster[name].disk]
        if writing:
            cluster.write_disk(writing[0])
        elif cluster.messages:
            cluster.deliver_all()
        else:
            return
