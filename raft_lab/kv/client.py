"""A client for etcd's key-value store. It works the same with a simulated cluster and with a real etcd.

store = KV(cluster)                        # each call runs the cluster's time until the answer comes
store = KV.connect("127.0.0.1:2379")       # runs in real time
"""

from __future__ import annotations

import weakref
from collections.abc import Generator, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import cached_property, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from raft_lab.base.errors import RaftLabError
from raft_lab.base.slips import warns_on_instances
from raft_lab.base.values import Value
from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.connection import ClusterConnection
from raft_lab.kv.lock import Lock, warn_of_forgotten
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.server import KVServer
from raft_lab.kv.store.transactions import check_request
from raft_lab.raft import base
from raft_lab.sim import ActionRefused, Cluster

if TYPE_CHECKING:
    import pandas as pd

    from raft_lab.kv.remote import RemoteConnection


class KV:
    """A client of etcd's key-value store.

    Requests that etcd refuses raise `EtcdError` with etcd's message. If a request that changes something gets no
    answer, it raises `Unknown`: it may or may not have been carried out.

    Args:
        cluster: a cluster of `KVServer`s, such as `Cluster(3, server=KVServer)`. Other servers raise `ActionRefused`.
        name: the client's name, which identifies its session (dissertation 6.3).
        member: send all requests to this server. It forwards them to the leader, as etcd's members do. By default, the
            client finds the leader.
    """

    connection: ClusterConnection | RemoteConnection

    def __init__(self, cluster: Cluster, *, name: str = "kv", member: str | None = None) -> None:
        if not isinstance(cluster, Cluster):
            raise TypeError(f'KV takes a Cluster, not {cluster!r}; for a real etcd: KV.connect("127.0.0.1:2379")')
        behaviour = cluster.world.behaviour
        if not (isinstance(behaviour, type) and issubclass(base(behaviour), KVServer)):
            raise ActionRefused("these servers hold no key-value store of etcd's: Cluster(3, server=KVServer)")
        if member is not None:
            cluster.world.server(member)
        self.connection = ClusterConnection(cluster, name, member)

    @property
    def line(self) -> Any:
        """An older name of `connection`."""
        return self.connection

    @warns_on_instances
    @classmethod
    def connect(
        cls,
        address: str = "127.0.0.1:2379",
        *more: str,
        timeout: float = 5,
        user: str = "",
        password: str = "",
        cacert: str | Path | None = None,
        cert: str | Path | None = None,
        key: str | Path | None = None,
    ) -> KV:
        """Connect to a real etcd.

        Args:
            address: host and port of a member. With `https://` in front, or with a certificate, TLS is used.
            more: addresses of other members, which are tried when one does not answer.
            timeout: how long to wait for an answer, in seconds.
            user: the name of an etcd user, if etcd asks for one.
            password: the user's password.
            cacert: a file with the certificates of the authorities to trust. By default, gRPC's own list is used.
            cert: a file with this client's certificate.
            key: a file with the key of this client's certificate.

        Raises:
            TypeError, ValueError, OSError: an address, the timeout or a file is not valid.
            EtcdError: etcd refuses the user.
            MissingLibrary: grpcio is not installed: `pip install "raft_lab[serve]"`.
            ConnectionError: no member answers.
        """
        from raft_lab.kv.remote import RemoteConnection

        store = cls.__new__(cls)
        store.connection = RemoteConnection((address, *more), timeout, (user, password), (cacert, key, cert))
        return store

    def ask(self, request: Any) -> Any:
        """Send any request, such as `Range(b"x", limit=3)`, and return its response."""
        if not isinstance(request, Value | BaseWatch):
            raise TypeError(f'ask takes a request such as Range("x") or Put("x", "1"), not {request!r:.100}')
        if isinstance(request, etcd.Put | etcd.DeleteRange | etcd.Txn):
            warn_of_forgotten(self._locks)
        is_simulated = isinstance(self.connection, ClusterConnection)
        if is_simulated and isinstance(request, etcd.Range | etcd.Put | etcd.DeleteRange | etcd.Txn):
            check_request(request)  # etcd also checks requests before they enter its log
        return self.run(one_request(request))

    def run(self, program: Program) -> Any:
        """Run a program to its end as this client, and return its result; see `raft_lab.kv.clients.process`."""
        if not isinstance(program, Generator):
            raise TypeError(
                f"run takes a program, which is what a function with yield returns, not {program!r:.100}. "
                "To let time pass, use store.wait(seconds)"
            )
        return self.connection.run(program)

    # Keys

    def put(
        self,
        key: str | bytes,
        value: str | bytes = b"",
        *,
        lease: int | Lease = 0,
        prev_kv: bool = False,
        ignore_value: bool = False,
        ignore_lease: bool = False,
    ) -> etcd.PutResponse:
        """Write a key. See `raft_lab.kv.protocol.requests.Put`."""
        key, value, held = etcd.as_bytes(key), etcd.as_bytes(value), lease.id if isinstance(lease, Lease) else lease
        return cast(etcd.PutResponse, self.ask(etcd.Put(key, value, held, prev_kv, ignore_value, ignore_lease)))

    def get(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        limit: int = 0,
        revision: int = 0,
        sort_by: str = "",
        order: str = "",
        serializable: bool = False,
        keys_only: bool = False,
        count_only: bool = False,
        **bounds: int,
    ) -> etcd.RangeResponse:
        """Read a key, or a range of keys.

        Args:
            key: the key, or the first key of the range.
            range_end: the end of the range, which is not included.
            prefix: read all keys that begin with `key`.
            from_key: read `key` and all keys after it.
            limit: the maximum number of keys; 0 means no limit.
            revision: read the store as of this revision; 0 means now.
            sort_by: "key", "version", "create", "mod" or "value".
            order: "ascend" or "descend".
            serializable: accept one member's data, which may be stale, instead of confirming with a quorum (ReadIndex).
            keys_only: leave out the values.
            count_only: only count the keys.
            bounds: `min_mod_revision`, `max_mod_revision`, `min_create_revision` and `max_create_revision` leave out
                keys that were last written, or created, before or after these revisions.
        """
        if unknown := [name for name in bounds if name not in etcd.Range.__dataclass_fields__]:
            raise TypeError(f"get has no option {unknown[0]!r}; help(store.get) lists its options")
        first, end = _span(key, range_end, prefix, from_key)
        ordered, by = _choice(etcd.SortOrder, order), _choice(etcd.SortTarget, sort_by)
        request = etcd.Range(first, end, limit, revision, ordered, by, serializable, keys_only, count_only, **bounds)
        return cast(etcd.RangeResponse, self.ask(request))

    def delete(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        prev_kv: bool = False,
    ) -> etcd.DeleteRangeResponse:
        """Delete a key, or a range of keys; see `get`."""
        request = etcd.DeleteRange(*_span(key, range_end, prefix, from_key), prev_kv)
        return cast(etcd.DeleteRangeResponse, self.ask(request))

    def txn(
        self,
        compare: Iterable[etcd.Compare] | etcd.Compare = (),
        success: Iterable[etcd.Operation] | etcd.Operation = (),
        failure: Iterable[etcd.Operation] | etcd.Operation = (),
    ) -> etcd.TxnResponse:
        """Do `success` if all conditions in `compare` hold, and `failure` otherwise, at a single revision.

        For example `store.txn(value("x") == "1", Put("x", "2"), Range("x"))`. Each argument is one item or several.
        For conditions, see `raft_lab.kv.protocol.conditions`. Operations are `Put`, `Range`, `DeleteRange` and `Txn`.
        """
        request = etcd.Txn(_several(compare), _several(success), _several(failure))
        return cast(etcd.TxnResponse, self.ask(request))

    def compact(self, revision: int, *, physical: bool = False) -> etcd.CompactionResponse:
        """Delete the history before `revision`. Keys that existed at that revision stay."""
        return cast(etcd.CompactionResponse, self.ask(etcd.Compaction(revision, physical)))

    def watch(
        self,
        key: str | bytes,
        range_end: str | bytes = b"",
        *,
        prefix: bool = False,
        from_key: bool = False,
        revision: int = 0,
        prev_kv: bool = False,
        filters: Iterable[int] = (),
        member: str | None = None,
    ) -> BaseWatch:
        """Receive every change of a key, or of a range of keys; see `get`.

        The watch connects to `member` first, and reports from `revision` on; 0 means from now on. With `prev_kv`, each
        event includes the previous value. `filters` are the event types to leave out: `NOPUT`, `NODELETE`.
        """
        span = _span(key, range_end, prefix, from_key)
        return self.connection.watch(etcd.WatchCreate(*span, revision, False, tuple(filters), prev_kv), member)

    # Leases, locks and elections

    def lease(self, ttl: int, *, id: int = 0) -> Lease:
        """Create a lease of `ttl` seconds (at least 2). Without an `id`, the store chooses one."""
        response = self.ask(etcd.LeaseGrant(ttl, id))
        return Lease(self, response.id, response.ttl)

    def lock(self, name: str | bytes, lease: Lease | None = None, *, ttl: int = 10) -> Lock:
        """Hold a lock inside a `with`. Without a lease, a new one is created and kept alive until the end.

            with store.lock("door") as turn:
                store.put("room", "mine")

        The holder can lose this lock without noticing. To be safe, the protected resource must check `turn.revision`,
        which grows from holder to holder, and refuse earlier holders.
        """
        _check_lease(lease)
        lock = Lock(name, partial(self._holding, name, lease, ttl))
        self._locks.add(lock)
        return lock

    @cached_property
    def _locks(self) -> weakref.WeakSet[Lock]:
        """The locks of this client that the user's code still refers to."""
        return weakref.WeakSet()

    @contextmanager
    def _holding(self, name: str | bytes, lease: Lease | None, ttl: int) -> Iterator[concurrency.Turn]:
        mine = lease or self.lease(ttl).keep_alive()
        try:
            turn = _take_turn(self, name, mine)
            try:
                yield turn
            finally:
                self.run(concurrency.release(turn))
        finally:
            if lease is None:
                mine.let_go()  # so that the lock becomes free even if no server answers now
        if lease is None:
            mine.revoke()

    def election(self, name: str | bytes, lease: Lease | None = None, *, ttl: int = 60) -> Election:
        """Take part in an election. Without a lease, a new one is created and kept alive."""
        _check_lease(lease)
        return Election(self, name, lease or self.lease(ttl).keep_alive())

    # The cluster

    def wait(self, seconds: float) -> None:
        """Let the cluster's time or real time pass. Meanwhile, leases are kept alive and watches receive events."""
        if not (isinstance(seconds, int | float) and 0 < seconds < 1e6):
            raise ActionRefused(f"wait takes a number of seconds above 0, not {seconds!r}")
        self.connection.wait(seconds)

    def status(self) -> pd.DataFrame:
        """Return what each member reports about itself, like `etcdctl endpoint status`."""
        import pandas as pd

        return pd.DataFrame(self.connection.members()).set_index("member")

    def close(self) -> None:
        """Disconnect from a real etcd: watches and renewals of leases end. For a simulated cluster, do nothing."""
        self.connection.close()

    def history(self) -> Any:
        """Return everything that the cluster's clients asked and received, for `check_linearizable`."""
        if not isinstance(self.connection, ClusterConnection):
            raise ActionRefused("of a real etcd no history is kept here")
        return self.connection.clients.history()

    def __repr__(self) -> str:
        return f"<KV: {self.connection}>"


class Lease:
    """A lease that a client has created."""

    def __init__(self, store: KV, id: int, ttl: int) -> None:
        self._store = store
        self._keeping: Any = None
        self.id = id
        self.ttl = ttl

    def keep_alive(self) -> Lease:
        """Renew the lease three times per `ttl` from now on, whether this client, a cell or the lab runs the time."""
        if self._keeping is None:
            self._keeping = self._store.connection.begin(concurrency.keep_alive(self.id, self.ttl))
        return self

    def let_go(self) -> Lease:
        """Stop renewing the lease, as if its holder had died."""
        if self._keeping is not None:
            self._store.connection.stop(self._keeping)
            self._keeping = None
        return self

    def keep_alive_once(self) -> int:
        """Renew the lease now, and return its new duration in seconds, or 0 if it has expired."""
        return int(self._store.ask(etcd.LeaseKeepAlive(self.id)).ttl)

    def time_to_live(self, *, keys: bool = False) -> etcd.LeaseTimeToLiveResponse:
        """Return how much time is left, and with `keys` also which keys are attached."""
        return cast(etcd.LeaseTimeToLiveResponse, self._store.ask(etcd.LeaseTimeToLive(self.id, keys)))

    def revoke(self) -> etcd.LeaseRevokeResponse:
        """End the lease and delete its keys."""
        self.let_go()
        return cast(etcd.LeaseRevokeResponse, self._store.ask(etcd.LeaseRevoke(self.id)))

    def __int__(self) -> int:
        return self.id

    def __repr__(self) -> str:
        return f"<lease {self.id:x} of {self.ttl} s>"


def _take_turn(store: KV, name: str | bytes, lease: Lease, value: str | bytes = b"") -> concurrency.Turn:
    """Wait for a turn. If the wait is interrupted, leave the queue, as etcd's own client does.

    Otherwise the lease would keep the place, and nobody behind it would ever get a turn.
    """
    place = etcd.DeleteRange(concurrency.key_of(name, lease.id))
    try:
        return cast(concurrency.Turn, store.run(concurrency.acquire(name, lease.id, value)))
    except BaseException:
        with suppress(RaftLabError):
            store.ask(place)
        raise


class Election:
    """An election in which a client takes part (see `raft_lab.kv.clients.concurrency`)."""

    def __init__(self, store: KV, name: str | bytes, lease: Lease) -> None:
        self._store = store
        self.name = name
        self.lease = lease
        self.turn: concurrency.Turn | None = None

    def campaign(self, value: str | bytes) -> concurrency.Turn:
        """Wait until this client is elected. Others see `value` while it leads."""
        self.turn = _take_turn(self._store, self.name, self.lease, value)
        return self.turn

    def proclaim(self, value: str | bytes) -> bool:
        """Change the value that others see. Return whether this client still leads."""
        return self.turn is not None and bool(self._store.run(concurrency.proclaim(self.turn, value)))

    def resign(self) -> bool:
        """Give up leadership. Return whether this client was the leader."""
        turn, self.turn = self.turn, None
        if turn is None:  # an interrupted campaign may have left its key, if nobody answered
            self._store.ask(etcd.DeleteRange(concurrency.key_of(self.name, self.lease.id)))
        return turn is not None and bool(self._store.run(concurrency.release(turn)))

    def leader(self) -> etcd.KeyValue | None:
        """Return the current leader's key and value, or None."""
        return cast(etcd.KeyValue | None, self._store.run(concurrency.leader(self.name)))

    def __repr__(self) -> str:
        if self.turn is None:
            return f"<election {self.name!r}: this client is not a candidate until it calls campaign(value)>"
        return f"<election {self.name!r}: this client won it at revision {self.turn.revision}>"


def _check_lease(lease: object) -> None:
    if lease and not isinstance(lease, Lease):
        raise TypeError(f"the lease is what store.lease(10) returns, not {lease!r:.100}. For a duration, write ttl=10")


def _several(given: Any) -> tuple[Any, ...]:
    return tuple(given) if isinstance(given, Iterable) else (given,)


def _span(key: str | bytes, range_end: str | bytes, prefix: bool, from_key: bool) -> tuple[bytes, bytes]:
    if isinstance(prefix, str | bytes) or isinstance(from_key, str | bytes):
        raise TypeError('prefix and from_key are True or False, and the key comes first: get("/pods/", prefix=True)')
    if bool(range_end) + prefix + from_key > 1:
        raise ValueError("a range ends at range_end, with a prefix, or nowhere (from_key): give one of them")
    return etcd.range_of(key, range_end, prefix, from_key)


def _choice(kind: Any, name: str) -> int:
    try:
        return int(kind[name.upper()]) if name else 0
    except (KeyError, AttributeError):
        known = ", ".join(repr(member.name.lower()) for member in kind)
        raise ValueError(f"it is one of {known}, not {name!r}") from None
