"""The shop without Raft: a primary sells, and a backup takes over when the primary falls silent.

The backup cannot tell a dead primary from a broken cable. So both servers can end up selling the same seat.

These servers use Raft's roles and messages: the primary is a `Leader`, and the backup a `Follower`. But they hold no
elections and keep no log, so all terms and indexes are 0.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Command, Entry, Log
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.raft.state import (
    Applied,
    ChangeConfiguration,
    ClientRequest,
    Follower,
    Leader,
    Progress,
    ReadDone,
    ReadRequest,
    Rejected,
    State,
    TransferLeadership,
)
from raft_lab.sim.shop.orders import Order, Ticket
from raft_lab.sim.shop.server import Shop


class PrimaryAndBackup(Shop):
    """A shop of two servers without Raft. The first is the primary: it sells at once, and copies each sale.

    If the backup's timer runs out before it hears from the primary, it becomes a primary, too. When two primaries hear
    each other again, they exchange their sales, and the second server goes back to being the backup. A server that
    crashes keeps its sales, and restarts as a backup.

    Attributes:
        promises: the names of Raft's invariants that hold: none. Only the shop's own promises are checked.
        size: how many servers a cluster of this class has.
        sales: the sales that this server has made itself, as commands, oldest first.
        confirmed: how many of them the other server has confirmed.
        latest: the latest sale that it has made or copied, or None.
        took_over: whether it is a primary that was a backup before.

    Example:
        >>> from raft_lab import Cluster, PrimaryAndBackup
        >>> cluster = Cluster(2, server=PrimaryAndBackup)
        >>> _ = cluster.partition({"S1"})
        >>> _ = cluster.order("Ben", seat=14, server="S1")
        >>> _ = cluster.timeout("S2")
        >>> print(*cluster.order("Cleo", seat=14, server="S2").step.violations)
        One Ticket per Seat is broken: Ben and Cleo both have a ticket for seat 14.
    """

    promises: ClassVar[frozenset[str]] = frozenset()
    size: ClassVar[int] = 2
    durable: ClassVar[Mapping[str, Any]] = {"sales": (), "confirmed": 0, "latest": None}
    volatile: ClassVar[Mapping[str, Any]] = {"took_over": False}

    sales: tuple[str, ...]
    confirmed: int
    latest: str | None
    took_over: bool

    # Roles

    @classmethod
    def initial(cls, id: str, log: Log, current_term: int = 0, voted_for: str | None = None) -> State:
        """Return the state of a new server. The first member is the primary.

        Args:
            id: the server's name.
            log: an empty log, whose configuration names both servers.
            current_term: always 0.
            voted_for: always None.
        """
        state = super().initial(id, log, current_term, voted_for)
        primary, backup = log.configuration.members
        return replace(state, role=_primary_for(backup) if id == primary else Follower(primary))

    @classmethod
    def crashed(cls, state: State) -> State:
        """Return what a crash leaves: a backup that still knows every sale.

        Args:
            state: the server's state right before the crash.
        """
        return replace(super().crashed(state), machine=state.machine)

    def on_restart(self) -> None:
        """Start as a backup, even with an empty disk: the other server may have taken over."""
        self.role = Follower()

    def on_election_timeout(self) -> None:
        """Backups: take over, because the primary has been silent for too long."""
        self.role = _primary_for(self._other)
        self.took_over = True
        self.replicate()

    @property
    def _other(self) -> str:
        (other,) = self.peers
        return other

    # Customers

    def on_client_request(self, request: ClientRequest) -> None:
        """Primaries: answer the `request` at once, and then copy the sale. Backups: name the primary."""
        if not isinstance(self.role, Leader):
            self._refuse()
            return
        command = Command(request.op, request.client, request.seq, self.now)
        data_before = self.machine.data
        reply = self.apply_command(command)
        self.answer(Applied(index=0, command=command, reply=reply))
        if isinstance(reply, Ticket) and self.machine.data != data_before:
            # The copy names the seat even after "buy any", so it does no harm if it arrives twice.
            self.latest = str(Order("buy", reply.seat, reply.customer))
            self.sales += (self.latest,)
            self.replicate()

    def on_read_request(self, read: ReadRequest) -> None:
        """Primaries: answer the `read` at once. Backups: answer only a local read."""
        if isinstance(self.role, Leader) or read.how == "local":
            self.answer(ReadDone(read.id, index=0, data=self.machine.data))
        else:
            self._refuse()

    def _refuse(self) -> None:
        self.answer(Rejected(self.leader_id, f"{self.id} is only the backup"))

    # Copies

    def replicate(self) -> None:
        """Primaries: send a heartbeat, with the sales that the other server has not confirmed."""
        copies = tuple(Entry(term=0, value=Command(sale)) for sale in self.sales[self.confirmed :])
        self.send(
            AppendEntries(
                self.id,
                self._other,
                term=0,
                prev_log_index=self.confirmed,
                prev_log_term=0,
                entries=copies,
                leader_commit=0,
            )
        )

    def on_append_entries(self, m: AppendEntries) -> None:
        """Copy a primary's sales, except those of seats that are already sold here. Then confirm them."""
        for entry in m.entries:
            assert isinstance(entry.value, Command)
            data, _ = self.apply(self.machine.data, entry.value.op)
            if data != self.machine.data:
                self.machine = replace(self.machine, data=data)
                self.latest = entry.value.op
        if not isinstance(self.role, Leader) or self._gives_way_to(m.src):
            self.role = Follower(m.src)
            self.took_over = False
            self.reset_election_timer()
        self.send(AppendEntriesReply(self.id, m.src, term=0, success=True, match_index=self.known_match(m)))

    def _gives_way_to(self, primary: str) -> bool:
        """Return whether to leave the selling to another primary: to the first member, once it has all sales."""
        return primary == self.configuration.members[0] and self.confirmed == len(self.sales)

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Note which sales the other server has received."""
        if self.confirmed < m.match_index <= len(self.sales):  # after the loss of a disk, it can confirm unknown sales
            self.confirmed = m.match_index

    # What only Raft can do

    def on_change_configuration(self, request: ChangeConfiguration) -> None:
        """Refuse the `request`: there are always the same two servers."""
        self.answer(Rejected(self.id, "a primary and its backup cannot change their members"))

    def on_transfer_leadership(self, request: TransferLeadership) -> None:
        """Refuse the `request`: only silence makes the backup take over."""
        self.answer(Rejected(self.id, "the backup takes over only when the primary is silent"))


def _primary_for(backup: str) -> Leader:
    return Leader(FrozenMap({backup: Progress(next_index=1)}))


def has_backup(behaviour: object) -> bool:
    """Return whether servers of this class are a primary and a backup. The primary is the one that `is_leader`."""
    return isinstance(behaviour, type) and issubclass(behaviour, PrimaryAndBackup)


def was_backup(state: State) -> bool:
    """Return whether a server is a primary that has taken over."""
    return bool(state.extra.get("took_over"))


def latest_sale(state: State) -> str | None:
    """Return the latest sale that a primary or a backup has made or copied, such as "buy 14 Ben", or None."""
    sale: str | None = state.extra.get("latest")
    return sale
