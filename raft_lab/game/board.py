"""What a game is played on: the servers, their rules, the customers, and the player's tools."""

from dataclasses import replace

from raft_lab.base.values import Value
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.shop.orders import ANY, Order
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.switching import switched, with_rules

BEN = Order("buy", "14", "Ben")
CLEO = Order("buy", "14", "Cleo")
DAN = Order("buy", "15", "Dan")
NOOR = Order("ask", "14", "Noor")

TOOLS = ("restart", "cut", "late", "dismiss", "move house")
"""The moves that only some boards allow. All boards allow tear, join, timer, and sending a customer."""

MAX_SERVERS = 7
"""Each further server doubles the number of ways to tear the floor."""

MAX_NAME_CHARS = 20


class Board(Value):
    """The servers, the customers and the tools of a game. It begins with S1 as the leader, and no message in flight.

    Attributes:
        without: the rules of Raft that are off.
        customers: the order of each customer, to "buy" or to "ask". A name is one word of up to 20 letters or
            digits. A customer who buys "any" seat has a session, and can order again.
        tools: the extra moves that the player has: "restart", "cut", "late", "dismiss" and "move house".
        pauses: how often the player can make a move while messages are still in flight.
        voters: how many servers vote.
        learners: how many more servers get the log, but do not vote. A board has at most 7 servers in all.
        rules: the optional rules that are on.
        server: the class with the servers' handlers.

    Raises:
        ValueError: no game can be played with these values. The message says which one is wrong.
        RaftLabError: there is no such rule, or it is in the wrong list.

    Example:
        >>> from raft_lab.game import Board
        >>> Board(without=("The election restriction",), tools=("restart",)).servers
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
        for name in ("without", "customers", "tools", "rules"):
            object.__setattr__(self, name, _as_tuple(getattr(self, name)))
        self._check_numbers()
        self._check_tools()
        self._check_customers()
        self._check_server()

    def _check_numbers(self) -> None:
        for name, least in (("voters", 1), ("learners", 0), ("pauses", 0)):
            number = getattr(self, name)
            if type(number) is not int or number < least:
                raise ValueError(f"{name} must be a whole number of at least {least}, not {number!r:.80}")
        if self.voters + self.learners > MAX_SERVERS:
            raise ValueError(f"a board has at most {MAX_SERVERS} servers, not {self.voters + self.learners}")

    def _check_tools(self) -> None:
        for tool in self.tools:
            if tool not in TOOLS:
                raise ValueError(f"there is no tool {tool!r:.80}; the tools are {', '.join(TOOLS)}")
        if "move house" in self.tools and not self.learners:
            raise ValueError("the tool 'move house' needs servers to move to, such as learners=2")

    def _check_customers(self) -> None:
        taken = set()
        for order in self.customers:
            _check_order(order)
            name = order.customer.casefold()  # moves are read in any letter case
            if name in taken:
                raise ValueError(f"two customers are called {order.customer}; each needs a name of their own")
            taken.add(name)

    def _check_server(self) -> None:
        if not (isinstance(self.server, type) and issubclass(self.server, Shop)):
            raise ValueError(f"server must be the class Shop or a subclass of it, not {self.server!r:.80}")
        switched(self.server, off=self.without, on=self.rules)  # checks the names of the rules
        if not has_backup(self.server):
            return
        if (self.voters, self.learners) != (2, 0):
            raise ValueError("a primary and its backup are two servers, so they need voters=2 and no learners")
        if self.without or self.rules or any(map(has_session, self.customers)):
            raise ValueError("a primary and its backup have no rules of Raft to switch, and cannot sell 'any' seat")

    @property
    def servers(self) -> tuple[str, ...]:
        """The names of the voters, and then those of the learners."""
        return tuple(f"S{number + 1}" for number in range(self.voters + self.learners))

    @property
    def with_all_rules(self) -> "Board":
        """The same board with the whole of Raft. Another class may have flaws of its own, so `Shop` replaces it."""
        return replace(self, without=(), server=Shop)

    def opening(self) -> Cluster:
        """Return a new cluster in which S1 leads, every server is up to date, and all customers are expected."""
        server = switched(self.server, off=self.without, on=self.rules)
        # The rules are turned off only afterwards, because without some of them, nobody could be elected.
        cluster = Cluster(self.voters, server=with_rules(self.server, *server.rules_on))
        if not has_backup(self.server):
            self._prepare_raft(cluster)
        world = replace(cluster.world, behaviour=server)
        diary = world.customers
        for order in self.customers:
            diary = diary.expecting(order.customer)
        return Cluster.at(replace(world, ghosts=world.ghosts.with_customers(diary)))

    @property
    def _first_leader(self) -> str:
        return "S1"

    def _prepare_raft(self, cluster: Cluster) -> None:
        cluster.timeout(self._first_leader)
        _settle(cluster)
        for order in self.customers:
            if has_session(order):
                cluster.propose("", client=order.customer)
                _settle(cluster)
        if self.learners:
            cluster.reconfigure(learners=self.servers[self.voters :])
            _settle(cluster)
        cluster.heartbeat(self._first_leader)  # tells the followers what is committed
        _settle(cluster)


def has_session(order: Order) -> bool:
    """Return whether this order needs a session. A second "buy any" would buy a second seat, unlike "buy 14"."""
    return order.seat == ANY


def _as_tuple(given: object) -> tuple[object, ...]:
    """Return a list or a set as a tuple. A single value, as in `tools=("cut")`, becomes a tuple of one."""
    return tuple(given) if isinstance(given, tuple | list | set | frozenset) else (given,)


def _check_order(order: object) -> None:
    """Raise a `ValueError` unless a customer can take this order to a server."""
    if not isinstance(order, Order) or order.kind not in ("buy", "ask"):
        raise ValueError(f"give each customer as Order('buy', '14', 'Ben') or Order('ask', …), not as {order!r:.80}")
    name, seat = order.customer, order.seat
    if not (isinstance(name, str) and name.isalnum() and len(name) <= MAX_NAME_CHARS):
        raise ValueError(f"a customer's name is one word of up to {MAX_NAME_CHARS} letters or digits, not {name!r:.80}")
    is_number = isinstance(seat, str) and seat.isdecimal()
    if not is_number and (order.kind, seat) != ("buy", ANY):
        raise ValueError(f"give {name}'s seat as text, such as '14', not as {seat!r:.80}. A buyer can also take 'any'")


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
