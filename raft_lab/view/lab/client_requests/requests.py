"""A client's request, and where its entry is."""

from collections.abc import Collection
from dataclasses import replace
from enum import Enum, auto

from raft_lab.base.values import Value
from raft_lab.raft import Applied, Command, Configuration, Entry, Log
from raft_lab.raft.state import Rejected
from raft_lab.sim import World
from raft_lab.sim.shop.orders import Order
from raft_lab.view.lab.client_requests.proposed_again import carried_by, reported_at


class Status(Enum):
    """Whether a request has ended, and how."""

    OPEN = auto()
    ANSWERED = auto()
    REJECTED = auto()  # the server did not take it
    LOST = auto()  # no server and no message has it


class SentRequest(Value):
    """A command or a read that a client has sent to one server.

    Attributes:
        number: the number of steps after which it was sent.
        client: the client's name.
        is_nameless: whether the lab has made up that name.
        is_customer: whether the client is a customer of the shop.
        server: the server that has got it, or '' if the client has not sent it yet.
        text: the request as it would be typed.
        command: the command, or None for a read.
        order: the customer's order, if it is one.
        visit: its position among the customer's visits in the diary of a `Shop`, or None.
        address: what the answer is recognized by, if not by an entry: a read's id, or a program's name for the client.
        index: the index of its entry, or 0.
        entry: that entry as its server wrote it, or None.
        may_get_new_term: whether later leaders may propose that entry again in their own terms, as in Paxos.
        status: whether it has ended, and how.
        answer: what the client was told, or ''.
        rejection: the server's reply if it did not take the request, and the run has that step; otherwise None.
        is_granted: whether the answer is what the client wanted.
        ticket: the seat for which the answer is a ticket, or ''.
        is_committed: whether a server has committed its entry.
        is_overwritten: whether a server has deleted its entry, which is not committed.
        foreign_snapshots: the last index and term of each snapshot that has another entry in place of its own.
        is_cut_off: whether the connection to its server is gone, because that has crashed or the client has left.
        has_left: whether the client has stopped waiting for the answer.
        replaced_by: for a `set` of a seat, the value that a later command of the same history gave the seat, or None.
        configuration: the configuration that has decided it, or in which a read waits; otherwise None.
        confirmed_by: for a read, the servers that have confirmed the leader.
        ended_at: the number of steps after which it was answered, or after which no answer could come; or None.
        member: the member of etcd that has forwarded it; '' if it is unknown which one has, and None if none has.
        held_answer: the leader's answer, which that member passes on once it has applied the entry; or None.
        gives_up_us: when the client stops waiting, or None if that is unknown.
    """

    number: int
    client: str
    is_nameless: bool
    is_customer: bool
    server: str
    text: str
    command: Command | None = None
    order: Order | None = None
    visit: int | None = None
    address: str = ""
    index: int = 0
    entry: Entry | None = None
    may_get_new_term: bool = False
    status: Status = Status.OPEN
    answer: str = ""
    rejection: Rejected | None = None
    is_granted: bool = False
    ticket: str = ""
    is_committed: bool = False
    is_overwritten: bool = False
    foreign_snapshots: frozenset[tuple[int, int]] = frozenset()
    is_cut_off: bool = False
    has_left: bool = False
    replaced_by: str | None = None
    configuration: Configuration | None = None
    confirmed_by: frozenset[str] = frozenset()
    ended_at: int | None = None
    member: str | None = None
    held_answer: Applied | None = None
    gives_up_us: int | None = None

    @property
    def is_open(self) -> bool:
        """Whether the request has neither been answered nor been lost."""
        return self.status is Status.OPEN

    @property
    def is_waiting(self) -> bool:
        """Whether the client still waits for the answer."""
        return self.is_open and not self.has_left

    @property
    def wants_seat(self) -> bool:
        """Whether it orders a seat, and does not just ask about one or show a ticket."""
        return self.order is not None and self.order.kind in ("buy", "set")

    def repeats(self, other: "SentRequest") -> bool:
        """Return whether both are attempts of one client at the same thing."""
        return (self.client, self.text, self._seq) == (other.client, other.text, other._seq)

    @property
    def _seq(self) -> int:
        return self.command.seq if self.command else 0

    def is_about(self, entry: Entry | None) -> bool:
        """Return whether an entry at the request's index is its own."""
        if self.may_get_new_term and entry is not None and self.entry is not None:
            return entry.value == self.entry.value
        return entry == self.entry

    def term_in(self, world: World) -> int:
        """Return the newest term that the request's entry has in any log, or 0 if it has no entry."""
        if self.entry is None:
            return 0
        logs = (state.log for state in world.servers.values() if self.may_get_new_term and self.is_in(state.log))
        return max((log.term(self.index) for log in logs), default=self.entry.term)

    def is_in(self, log: Log) -> bool:
        """Return whether a log has the request's entry, by itself or in its snapshot."""
        if self.entry is None or self.index > log.last_index:
            return False
        if self.index >= log.first_index:
            return self.is_about(log.entry(self.index))
        end, end_term = log.snapshot.last_included_index, log.snapshot.last_included_term
        if not self.is_committed or (end, end_term) in self.foreign_snapshots:
            return False
        return self.entry.term == end_term if self.index == end else self.entry.term <= end_term

    def after_compaction(self, old: Log, new: Log, received: Collection[Entry]) -> "SentRequest":
        """Note if a server has made a snapshot of another history. Before that, it may have `received` entries."""
        if self.entry is None or self.index >= new.first_index or self.is_in(old) or self.entry in received:
            return self
        end = (new.snapshot.last_included_index, new.snapshot.last_included_term)
        return replace(self, foreign_snapshots=self.foreign_snapshots | {end})

    def is_anywhere_in(self, world: World) -> bool:
        """Return whether a log, a disk or a message still has the request's entry."""
        if self.server in world.servers and self.is_in(world.servers[self.server].log):  # the usual case
            return True
        states = world.servers.values()
        if any(self.is_in(state.log) or self.is_in(state.on_disk.log) for state in states):
            return True
        messages = [*world.network, *(message for state in states for message in state.waiting)]
        if self.may_get_new_term:
            carried = (carried_by(message).get(self.index) for message in messages)
            return any(map(self.is_about, (*carried, *reported_at(self.index, world))))
        if any(self.entry in getattr(message, "entries", ()) for message in messages):
            return True
        snapshots = (getattr(message, "snapshot", None) for message in messages)
        return any(self.is_in(Log(snapshot)) for snapshot in snapshots if snapshot is not None)
