"""Play a clause's run on a simulated etcd. A panel shows the store's keys, and what its clients know of them."""

from collections.abc import Iterable
from functools import partial
from typing import Self

from raft_lab.course.clauses.clause import Clause
from raft_lab.course.clauses.panel_facts import Customer, Facts, PanelSlip, Row
from raft_lab.course.clauses.script import SEAT, ClauseScript
from raft_lab.kv import KV, KeyValue, KVServer
from raft_lab.raft import Server
from raft_lab.sim import Cluster, Timing
from raft_lab.sim.switches.clause_text import Part

_QUIET = Timing(latency_ms=(1, 1), heartbeat_ms=250, election_timeout_ms=(1e6, 2e6))  # only a script starts elections
STORE_COLOUR, _CLIENT_COLOUR = 1, 2


def quiet_etcd(_server: type[Server]) -> Cluster:
    """Return three members that S1 leads."""
    cluster = Cluster(3, server=KVServer, timing=_QUIET)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


def in_etcd(struck: type[KVServer]) -> Part:
    """Return the change that replaces etcd's members with this class."""
    return Part(KVServer, struck, "etcd does this itself, so there is no client code to change.")


class StoreScript(ClauseScript):
    """A script with a client of the store.

    Attributes:
        store: the client.
        members: the members whose keys the panels show. Without any, they show the leader's, as "etcd".
        buyers: the customers who have got a ticket for seat 14.
        waiting: those who have asked for one, with what has become of that.
    """

    key = (
        "Each box is a key with its value. Its number is the revision that last wrote it. "
        "Blue belongs to etcd, and orange to a client."
    )

    def __init__(self, cluster: Cluster, is_struck: bool, patience_s: int) -> None:
        super().__init__(cluster, is_struck, patience_s)
        self.store = KV(cluster)
        self.members: tuple[str, ...] = ()
        self.buyers: list[str] = []
        self.waiting: dict[str, str] = {}
        self._clients: dict[str, Row] = {}

    def show(self, client: str, state: str = "", keys: Iterable[KeyValue] = ()) -> Self:
        """Give a client a row, with a word for what it does, and the keys that it has read."""
        slips = _slips(keys, _CLIENT_COLOUR)
        self._clients[client] = Row(client, _CLIENT_COLOUR, is_down=state == "down", slips=slips, state=state)
        return self

    def contents(self, member: str = "") -> dict[str, str]:
        """Return the keys and values of a member, or else of the leader."""
        keys: dict[str, str] = self.cluster[member or self.cluster.leader].machine.data.shown()
        return keys

    def fail_over(self) -> Self:
        """Let the leader S1 crash, and S2 replace it."""
        return self.crash("S1").elect("S2", "S3").heartbeat("S2")

    def own_facts(self) -> Facts:
        members = [self._member(name, name) for name in self.members] or [self._member("etcd", self.cluster.leader)]
        customers = (
            Customer(name, str(SEAT) if name in self.buyers else "", fate == "waits", fate)
            for name, fate in self.waiting.items()
        )
        return Facts((*members, *self._clients.values()), "", (), tuple(customers), is_disaster=False)

    def _member(self, title: str, name: str) -> Row:
        if name in self.cluster.world.crashed:
            return Row(title, STORE_COLOUR, is_down=True, state="down")
        store = self.cluster[name].machine.data
        leads = bool(self.members) and self.leads(name)
        return Row(title, STORE_COLOUR, leads, slips=_slips(store.keys, STORE_COLOUR), state=f"rev. {store.revision}")


def _slips(keys: Iterable[KeyValue], colour: int) -> tuple[PanelSlip, ...]:
    return tuple(
        PanelSlip(colour, f"{kv.key.decode()}: {kv.value.decode()}", True, tag=str(kv.mod_revision)) for kv in keys
    )


store_clause = partial(Clause, start=quiet_etcd, director=StoreScript)
