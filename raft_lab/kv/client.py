"""A client for etcd's key-value store. It works the same with a simulated cluster and with a real etcd.

This file connects, sends requests, and hands out leases, locks and elections. The calls about keys are in key_calls.py.
"""

from __future__ import annotations

import copy
import weakref
from collections.abc import Generator
from functools import cached_property, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from raft_lab.base.defaults import Default
from raft_lab.base.guesses import guides_guesses
from raft_lab.base.usage_warnings import only_on_the_class
from raft_lab.base.values import Value
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.connection import ClusterConnection
from raft_lab.kv.election import Election
from raft_lab.kv.key_calls import KeyCalls
from raft_lab.kv.lease_handle import LeaseHandle
from raft_lab.kv.lock import Lock, hold_lock, hold_lock_with_new_lease, warn_of_forgotten
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.seconds import MAX_SECONDS, counts_seconds, in_seconds
from raft_lab.kv.server import KVServer
from raft_lab.kv.store.transactions import check_request
from raft_lab.raft import base
from raft_lab.sim import ActionRefused, Cluster
from raft_lab.sim.arguments import plain_number

if TYPE_CHECKING:
    import pandas as pd

    from raft_lab.histories.history import History

__all__ = ["KV", "Election", "LeaseHandle"]

_LOCK_TTL_S: int = Default(10)
_ELECTION_TTL_S: int = Default(60)


@guides_guesses(hidden=("connection", "line"), brackets=True)
class KV(KeyCalls):
    """A client of etcd's key-value store.

    `KV(3)` talks to a new simulated cluster of three servers, which is `store.cluster`. Each call runs the cluster's
    time until the answer comes. `KV.connect` talks to a real etcd. You can give keys and values as text or as bytes;
    responses contain bytes.

    Every request can end in one of two errors. `EtcdError` means that nothing was changed, because etcd refused the
    request or no server took it. `Unknown` means that a write got no answer: it may or may not have been carried out.

    Args:
        cluster: the number of servers for a new cluster, which has a leader, and the rule "check-quorum" as etcd does.
            Or a cluster of `KVServer`s, such as `Cluster(3, server=KVServer)`, or another client's `cluster`.
        name: the client's name, which identifies its session (dissertation 6.3). If it is taken, a number is added.
        member: talk only to this server, also for watches and renewals. It forwards requests to the leader, as etcd's
            members do. By default, the client finds the leader itself.
        seed: chooses all timeouts and latencies of a new cluster; 0 by default. The same seed gives the same run.

    Attributes:
        connection: how the client reaches the store.

    Raises:
        TypeError: if `cluster` is neither a number nor a `Cluster`, or if you give both a `Cluster` and a seed.
        ValueError: if a cluster cannot have that many servers, or if the seed is not a whole number.
        ActionRefused: if its servers are not `KVServer`s, if they run Paxos, or if it has no server called `member`.

    Example:
        >>> from raft_lab import KV
        >>> store = KV(3)
        >>> store.put("color", "blue")
        PutResponse(revision=2)
        >>> store.get("color").kvs[0].value
        b'blue'
    """

    def __init__(
        self, cluster: Cluster | int, *, name: str = "kv", member: str | None = None, seed: int | None = None
    ) -> None:
        cluster = plain_number(cluster)
        if isinstance(cluster, Cluster) and seed is not None:
            raise TypeError("this cluster already has a seed. Leave out seed, or make new servers: KV(3, seed=1)")
        if isinstance(cluster, int):
            cluster = Cluster(cluster, server=KVServer, rules=["check-quorum"], seed=0 if seed is None else seed)
            cluster.run_until(leader=True)
        if not isinstance(cluster, Cluster):
            raise TypeError(
                f"KV takes a Cluster or a number of servers, as in KV(3), not {cluster!r:.100}; "
                'for a real etcd: KV.connect("127.0.0.1:2379")'
            )
        check_has_store(cluster, "KV")
        if member is not None:
            cluster.world.server(member)  # raises an error if there is no such server
        self.connection = ClusterConnection(cluster, name, member)

    @cached_property  # so that a subclass can assign its own
    def cluster(self) -> Cluster:
        """The simulated servers of this store. You can crash, disconnect and rewind them.

        Raises:
            AttributeError: if this is a client of a real etcd.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> _ = store.put("color", "blue")
            >>> _ = store.cluster.crash(store.cluster.leader)
            >>> store.get("color").kvs[0].value
            b'blue'
        """
        if not isinstance(self.connection, ClusterConnection):
            raise AttributeError("a client of a real etcd has no simulated cluster; store.status() lists its members")
        return self.connection.cluster

    @only_on_the_class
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
        """Return a client of a real etcd. Its calls take real time. Call `close` when you are done.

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
            TypeError, ValueError, OSError: if an address, the timeout or a file is not valid.
            EtcdError: if etcd refuses the user.
            MissingLibrary: if grpcio is not installed: `pip install "raft_lab[serve]"`.
            ConnectionError: if no member answers.
        """
        from raft_lab.kv.remote.connection import Credentials, RemoteConnection  # it needs grpcio, which is optional

        if password and not user:
            raise ValueError("a password needs a user. Give both, as in user='root'")
        store = cls.__new__(cls)  # `__init__` is only for simulated clusters
        store.connection = RemoteConnection((address, *more), timeout, Credentials(user, password, cacert, cert, key))
        return store

    def ask(self, request: Any) -> Any:
        """Send any request, and return its response.

        Args:
            request: one of the requests in `raft_lab.kv.protocol.requests`.

        Raises:
            TypeError: if it is not a request.

        Example:
            >>> from raft_lab import KV
            >>> from raft_lab.kv import Put
            >>> KV(3).ask(Put("color", "blue"))
            PutResponse(revision=2)
        """
        if not isinstance(request, Value | BaseWatch):
            raise TypeError(f'ask takes a request such as Range("x") or Put("x", "1"), not {request!r:.100}')
        if isinstance(request, etcd.Put | etcd.DeleteRange | etcd.Txn):
            warn_of_forgotten(self._locks)
        is_simulated = isinstance(self.connection, ClusterConnection)
        if is_simulated and isinstance(request, etcd.Range | etcd.Put | etcd.DeleteRange | etcd.Txn):
            check_request(request)  # etcd also checks requests before they enter its log
        return self.run(one_request(request))

    def run(self, program: Program) -> Any:
        """Run a program to its end as this client, and return its result.

        Args:
            program: a generator that yields requests and receives their responses; see `raft_lab.kv.clients.process`.

        Raises:
            TypeError: if it is not a generator.

        Example:
            >>> from raft_lab import KV
            >>> from raft_lab.kv import Put, Range
            >>> def write_and_read():
            ...     yield Put("color", "blue")
            ...     response = yield Range("color")
            ...     return response.kvs[0].value
            >>> KV(3).run(write_and_read())
            b'blue'
        """
        if not isinstance(program, Generator):
            raise TypeError(
                f"run takes a program, which is what a function with yield returns, not {program!r:.100}. "
                "To let time pass, use store.wait(seconds=2) or store.wait(ms=500)"
            )
        return self.connection.run(program)

    # Leases, locks and elections

    def lease(self, ttl: int, *, id: int = 0) -> LeaseHandle:
        """Create a lease. Unless you renew it, it expires, and the store deletes the keys that are attached to it.

        Args:
            ttl: its duration ("time to live") in seconds. Anything shorter than 2 seconds is raised to 2.
            id: its id. By default, the store chooses one.

        Raises:
            EtcdError: if a lease with this id exists, or the duration is too long.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> _ = store.put("worker", "alive", lease=store.lease(2))
            >>> store.wait(3)
            >>> store.get("worker").kvs
            ()
        """
        response = self.ask(etcd.LeaseGrant(int(ttl) if isinstance(ttl, Default) else ttl, id))
        return LeaseHandle(self, response.id, response.ttl)

    def lock(self, name: str | bytes, lease: LeaseHandle | None = None, *, ttl: int = _LOCK_TTL_S) -> Lock:
        """Return a lock for a `with` statement, which waits until this client holds it.

        The holder can lose the lock without noticing, if its lease expires. To be safe, the protected resource must
        check `turn.revision`, which grows from holder to holder, and refuse earlier holders.

        Args:
            name: the name of the lock.
            lease: the lease whose end releases the lock. By default, a new one is created, kept alive during the
                `with` block, and revoked afterwards.
            ttl: the duration of that new lease, in seconds.

        Raises:
            TypeError: if `lease` is not what `KV.lease` returns, or comes with a `ttl`.
            SessionExpired: from the `with` statement, if the lease ends before this client gets the lock. Also at the
                end of the block, if the lock was lost inside it.
            ActionRefused: from the `with` statement in a simulated cluster, if nothing could ever end the wait.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> with store.lock("door") as turn:
            ...     print(turn.revision)
            2
        """
        etcd.as_bytes(name)  # raises an error unless it is text or bytes
        _check_lease(lease, ttl)
        if lease:
            lock = Lock(name, partial(hold_lock, self, name, lease))
        else:
            lock = Lock(name, partial(hold_lock_with_new_lease, self, name, ttl))
        self._locks.add(lock)
        return lock

    @cached_property
    def _locks(self) -> weakref.WeakSet[Lock]:
        """The locks of this client that the user's code still refers to."""
        return weakref.WeakSet()

    def election(self, name: str | bytes, lease: LeaseHandle | None = None, *, ttl: int = _ELECTION_TTL_S) -> Election:
        """Return this client's part in an election. It becomes a candidate when it calls `campaign`; see `Election`.

        Args:
            name: the name of the election.
            lease: the lease whose end takes this client out of the election. By default, a new one is created and kept
                alive.
            ttl: the duration of that new lease, in seconds.

        Raises:
            TypeError: if `lease` is not what `KV.lease` returns.

        Example:
            >>> from raft_lab import KV
            >>> election = KV(3).election("scheduler")
            >>> election.campaign("alice").revision
            2
        """
        etcd.as_bytes(name)  # raises an error unless it is text or bytes
        _check_lease(lease, ttl)
        return Election(self, name, lease or self.lease(ttl).keep_alive())

    # The cluster

    @counts_seconds
    def wait(self, seconds: float | None = None, *, ms: float | None = None) -> None:
        """Let the cluster's time or real time pass. Meanwhile, leases are kept alive and watches receive events.

        Args:
            seconds: how long to wait.
            ms: the same in milliseconds, instead of `seconds`.

        Raises:
            ActionRefused: if that is not a number above 0, or is a million seconds or more.
            TypeError: if you give both units, or neither.
        """
        seconds = without_numpy(in_seconds("store.wait", ms=ms, seconds=seconds))
        if not (isinstance(seconds, int | float) and seconds > 0):
            raise ActionRefused(f"wait takes a number of seconds above 0, not {seconds!r}")
        if seconds >= MAX_SECONDS:
            raise ActionRefused(f"wait takes fewer than {MAX_SECONDS:,} seconds, not {seconds!r}")
        self.connection.wait(seconds)

    def status(self) -> pd.DataFrame:
        """Return a table of what each member reports about itself, like `etcdctl endpoint status`."""
        import pandas as pd

        return pd.DataFrame(self.connection.members()).set_index("member").convert_dtypes()  # keeps whole numbers

    def close(self) -> None:
        """Disconnect from a real etcd: watches and renewals of leases end. For a simulated cluster, do nothing."""
        self.connection.close()

    def history(self) -> History:
        """Return the requests of all clients of the cluster and their responses, for `check_linearizable`.

        Raises:
            ActionRefused: for a real etcd, or if the beginning of the cluster's run was deleted.

        Example:
            >>> from raft_lab import KV, check_linearizable
            >>> from raft_lab.kv import etcd
            >>> store = KV(3)
            >>> _ = store.put("color", "blue")
            >>> _ = store.get("color")
            >>> check_linearizable(store.history(), etcd()).linearizable
            True
        """
        if not isinstance(self.connection, ClusterConnection):
            raise ActionRefused("of a real etcd no history is kept here")
        return self.connection.clients.history()

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_locks"}  # those are only for a warning

    def __copy__(self) -> KV:
        """Return the same client in a copy of the cluster. A real etcd cannot be copied, so its client is shared."""
        return copy.deepcopy(self) if isinstance(self.connection, ClusterConnection) else self

    def __repr__(self) -> str:
        return f"<KV: {self.connection}>"


def check_has_store(cluster: Cluster, user: str) -> None:
    """Raise `ActionRefused` unless the servers are `KVServer`s. `user` names the class that needs them."""
    behaviour = cluster.world.behaviour  # the servers' class; `base` returns it without any switched rules
    if not (isinstance(behaviour, type) and issubclass(base(behaviour), KVServer)):
        raise ActionRefused(
            f"these servers have no key-value store. Write {user}(3), or import KVServer from raft_lab and write "
            f"{user}(Cluster(3, server=KVServer))"
        )


def _check_lease(lease: object, ttl: int) -> None:
    if lease and not isinstance(lease, LeaseHandle):
        raise TypeError(f"the lease is what store.lease(10) returns, not {lease!r:.100}. For a duration, write ttl=10")
    if lease and not isinstance(ttl, Default):
        raise TypeError(f"the lease that you gave has its own duration. Leave out either that lease or ttl={ttl}")
