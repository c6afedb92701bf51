"""Play the run of a clause, and note the moments that its strip shows.

A script is played twice, with and without its clause. Its moves must not depend on which run it is in. So it hands over
the captions for both runs, and only `moment` chooses between them.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, NamedTuple, Self

from raft_lab.course.clauses.panel_facts import Facts, Stopwatches
from raft_lab.raft import Command, Configuration, Entry, Message, State
from raft_lab.sim import Cluster, Step, World
from raft_lab.sim.actions import Deliver
from raft_lab.sim.leading import can_work, newest_leader
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import Status
from raft_lab.sim.shop.orders import owners, shop_order_of
from raft_lab.sim.traits import ServerTraits

SEAT = 14
"""The seat that Ben and Cleo both want."""
OTHER_SEATS = {"Mia": 7, "Dan": 15, "Eva": 16}
"""The seats of the customers whose orders only fill the logs."""
JOINT = "joint"
"""The name of every configuration that has two lists."""
MERGED = "merged"
"""The name of all servers on any list, for a `Count`."""


class Column(StrEnum):
    """What a strip says about each server, beside its log. The value is the column's heading."""

    NONE = ""
    LIST = "uses"
    VOTE = "voted for"
    OWNER = f"owner of seat {SEAT}"
    DANS_SEATS = "Dan’s seats"


class Count(NamedTuple):
    """Asks a panel to count, for each of these `lists`, the copies of a customer's order or the votes of a server.

    An `outsider` is counted too, although it is not on the list. Without lists, the panel counts all servers.
    """

    of: str
    lists: tuple[str, ...] = ()
    outsider: str = ""


@dataclass(frozen=True)
class PanelCaption:
    """What a panel says about one of the two runs.

    Attributes:
        headline: what has happened, in a few words.
        reason: why, in one or two short sentences.
        fact: whether the run really is as the caption says.
        notes: a few words beside a server, by its name.
        count: what to count below the servers, if anything.
        arrow: the sender and the receiver of the deciding message, which has arrived since the previous moment.
    """

    headline: str
    reason: str
    fact: bool = field(kw_only=True)
    notes: Mapping[str, str] = field(default_factory=dict, kw_only=True)
    count: Count | None = field(default=None, kw_only=True)
    arrow: tuple[str, str] | None = field(default=None, kw_only=True)


class Moment(NamedTuple):
    """A step of a run, with its caption.

    Attributes:
        step: the cluster's step.
        caption: what the strip says about it.
        waiting: the customers who have come to wait for a server that can sell.
        is_disaster: whether the script has found its own harm by now, and that is more than a wait.
        facts: what the panel shows, unless that is the servers of the step.
        stopwatches: the panel's time axis, or None.
    """

    step: Step
    caption: PanelCaption
    waiting: tuple[str, ...]
    is_disaster: bool
    facts: Facts | None
    stopwatches: Stopwatches | None


class ClauseScript(Director):
    """A director that also notes moments, and knows the questions that captions ask about a run.

    Args:
        cluster: a shop.
        is_struck: whether its servers lack the clause.
        patience_s: after how many simulated seconds a customer stops waiting for a ticket.

    Attributes:
        moments: the moments so far.
        rows: the servers, in the order in which the strip draws them.
        lists: the lists of voters, by the names that the strip gives them.
        column: what the strip says about each server, beside its log.
        earlier_entries: how many entries were there before the strip begins. It does not draw them.
        patience_s: after how many simulated seconds a customer stops waiting.
        variant: this run's side of the clause's `Line` or `Part`.
        is_harmed: what `judge` has found.
        measured: the figure that `judge` was given.
        read_times: reads the panels' time axis from the run, or None.
        key: what the signs in the panels mean, if these do not show logs.
    """

    key = ""

    def __init__(self, cluster: Cluster, is_struck: bool, patience_s: int) -> None:
        super().__init__(cluster)
        self.moments: list[Moment] = []
        self.rows = tuple(cluster.servers)
        self.lists: Mapping[str, frozenset[str]] = {}
        self.column = Column.NONE
        self.earlier_entries = 0
        self.read_times: Callable[[], Stopwatches] | None = None
        self.patience_s = patience_s
        self.variant: Any = None
        self.is_harmed = False
        self.measured = 0
        self._is_struck = is_struck
        self._came_ms: dict[str, float] = {}
        self._late: list[Message] = []

    def begin(
        self, rows: str = "", lists: Mapping[str, frozenset[str]] | None = None, column: Column = Column.NONE
    ) -> Self:
        """Let the strip begin here, with these `rows`, as in "S1 S4 S2", and these names for the `lists` of voters."""
        self.rows = tuple(rows.split() or self.cluster.servers)
        self.lists = lists or {}
        self.column = Column.LIST if lists else column
        self.earlier_entries = max(self.cluster[name].commit_index for name in self.cluster.servers)
        return self

    def moment(self, whole: PanelCaption, struck: PanelCaption | None = None) -> Self:
        """Note the present step, with its caption for the `whole` rule. Give `struck` if the other run differs here."""
        caption = struck if self._is_struck and struck else whole
        if not caption.fact or (caption.arrow and caption.arrow not in self._links_just_used()):
            raise AssertionError(f"this caption does not fit its run: {caption.headline} {caption.reason}")
        is_disaster = self.is_harmed and not self.measured  # a measured wait breaks no promise
        waiting = tuple(self._came_ms)
        self.moments.append(
            Moment(self.cluster.now, caption, waiting, is_disaster, self.own_facts(), self.stopwatches())
        )
        return self.say(caption.headline, caption.reason)

    def own_facts(self) -> Facts | None:
        """Return what a panel shows now. None stands for the servers, which can be read from the step later."""
        return None

    def stopwatches(self) -> Stopwatches | None:
        """Return the time axis that a panel shows now. Only a rule about time has one."""
        return self.read_times() if self.read_times else None

    def line(self, **names: object) -> Any:
        """Run this run's side of the clause's `Line` with these names, and return its value."""
        return eval(self.variant, names)  # noqa: S307  a constant of the catalogue, and never a user's text

    def judge(self, *, is_harmed: bool, measured: int = 0) -> Self:
        """Note whether the clause's `OwnHarm` has happened. Both runs must ask the same question."""
        self.is_harmed, self.measured = is_harmed, measured
        return self

    def _links_just_used(self) -> set[tuple[str, str]]:
        """Return the sender and the receiver of each message that has arrived since the previous moment."""
        since = self.moments[-1].step.id if self.moments else 0
        actions = (step.action for step in self.cluster.history if step.id > since)
        return {(action.message.src, action.message.dst) for action in actions if isinstance(action, Deliver)}

    # Moves

    def crash(self, server: str) -> Self:
        """Let a server crash, repair the network, and lose the messages in flight."""
        self.cluster.crash(server)
        return self.heal()

    def heal(self) -> Self:
        """Lose the messages in flight, and repair the network."""
        self.lose_all()
        return self.attempt("heal") if self.cluster.world.cuts else self

    def heartbeat(self, leader: str) -> Self:
        """Let a server send heartbeats if it leads. Deliver all messages, also those that wait for a slow disk."""
        super().heartbeat(leader)
        while self.write().cluster._free_to_arrive():
            self.cluster.deliver_all()
        return self

    def hold(self, src: str, dst: str) -> Self:
        """Keep the newest message on a link in flight, until `deliver_late`."""
        self._late.append([m for m in self.cluster.messages if (m.src, m.dst) == (src, dst)][-1])
        self.cluster.hold(self._late[-1])
        return self

    def deliver_late(self) -> Self:
        """Deliver the message that was held first."""
        self.cluster.deliver(self._late.pop(0))
        return self

    def lose_all(self, which: Callable[[Message], bool] = lambda _: True) -> Self:
        """Lose messages in flight, apart from those that are held."""
        return super().lose_all(lambda m: which(m) and m not in self._late)

    def talk(self, *servers: str) -> Self:
        """Deliver the messages between these servers until there are none left. Lose all others."""
        while between := [m for m in self.cluster._free_to_arrive() if m.src in servers and m.dst in servers]:
            self.deliver(between[0].src, between[0].dst)
        return self.lose_all()

    def take_orders(self, server: str, *customers: str) -> Self:
        """Let customers order their seats at a server. No message arrives yet."""
        for customer in customers:
            self.cluster.order(customer, OTHER_SEATS.get(customer, SEAT), server)
        return self

    def tear(self, *servers: str) -> Self:
        """Cut these servers off from all others, and lose the messages in flight."""
        self.cluster.partition(set(servers))
        return self.lose_all()

    def restart(self, *servers: str) -> Self:
        """Let these servers crash and start again."""
        for server in servers:
            self.attempt("crash", server).attempt("restart", server)
        return self

    def sell(self, customer: str, server: str) -> Self:
        """Let a customer order a seat at a server, and deliver all messages that can arrive."""
        return self.take_orders(server, customer).heartbeat(server)

    def arrive(self, customer: str) -> Self:
        """Begin to count a customer's wait."""
        self._came_ms[customer] = self.cluster.time_ms
        return self

    def run_until_served(self, customer: str) -> Self:
        """Let time pass until a customer has a ticket, or gives up. He orders as soon as a leader can sell."""
        gives_up_ms = self._came_ms[customer] + 1000 * self.patience_s
        while not self.has_ticket(customer) and self.cluster.time_ms < gives_up_ms:
            seller, visit = _seller(self.cluster.world), self.cluster.world.customers.latest(customer)
            if seller and (visit is None or visit.status is Status.REFUSED):
                self.cluster.order(customer, SEAT, seller.id)
            self.cluster.step()
        return self

    # Facts

    def has_ticket(self, customer: str) -> bool:
        """Return whether a customer has a ticket."""
        return bool(self.cluster.world.customers.tickets(customer))

    def only_buyer_is(self, customer: str) -> bool:
        """Return whether this customer has a ticket for seat 14, and nobody else has."""
        tickets = self.cluster.world.customers.tickets()
        return [ticket.customer for ticket in tickets if ticket.seat == str(SEAT)] == [customer]

    def answer_to(self, customer: str) -> object:
        """Return the answer to a customer's latest request, or None."""
        visit = self.cluster.world.customers.latest(customer)
        return visit.answer if visit else None

    def orders_in(self, server: str) -> list[str]:
        """Return the customers whose orders a server's log has."""
        return [customer for _, entry in self.cluster[server].log if (customer := customer_of(entry))]

    def copies_of(self, customer: str) -> list[str]:
        """Return the servers whose logs have a customer's order."""
        return [name for name in self.cluster.servers if customer in self.orders_in(name)]

    def owner_on(self, server: str) -> str:
        """Return who owns seat 14 in a server's table, or ''."""
        return owner_in(self.cluster[server])

    def term_of(self, server: str) -> int:
        """Return a server's current term."""
        return self.cluster[server].current_term

    def vote_of(self, server: str) -> str | None:
        """Return the candidate that a server has voted for in its term."""
        return self.cluster[server].voted_for

    @property
    def is_sold_twice(self) -> bool:
        """Whether both Ben and Cleo have a ticket."""
        return self.has_ticket("Ben") and self.has_ticket("Cleo")

    def waited_ms(self, customer: str) -> int:
        """Return how long a customer has waited for a ticket. Without one, return the wait so far."""
        served = (step for step in self.cluster.history if step.world.customers.tickets(customer))
        return round(next(served, self.cluster.now).schedule.now_us / 1000 - self._came_ms[customer])

    def leads(self, server: str) -> bool:
        """Return whether a server believes that it leads."""
        return self.cluster[server].is_leader

    def name_of(self, configuration: Configuration) -> str:
        """Return the strip's name for a configuration, or '' if it has none."""
        if configuration.is_joint:
            return JOINT
        return next((name for name, voters in self.lists.items() if voters == configuration.voters), "")

    def use(self, name: str, *servers: str) -> bool:
        """Return whether all these servers count by the list with this name."""
        traits = ServerTraits(self.cluster.world.behaviour)
        return all(self.name_of(traits.configuration_of(self.cluster[server])) == name for server in servers)

    def lists_in(self, server: str) -> list[str]:
        """Return the names of the configurations that a server's log has gained since the strip began."""
        values = (entry.value for entry in self.cluster[server].log.after(self.earlier_entries))
        return [self.name_of(value) for value in values if isinstance(value, Configuration)]


def customer_of(entry: Entry) -> str:
    """Return whose order an entry is, or ''."""
    order = shop_order_of(entry.value.op) if isinstance(entry.value, Command) else None
    return order.customer if order else ""


def owner_in(state: State) -> str:
    """Return who owns seat 14 in a server's table, or ''."""
    return owners(state.machine.data).get(str(SEAT), "")


def _seller(world: World) -> State | None:
    """Return the leader if it reaches a quorum, and has committed an entry of its own term."""
    leader = newest_leader(world)
    if leader and can_work(leader, world) and leader.log.matches(leader.commit_index, leader.current_term):
        return leader
    return None
