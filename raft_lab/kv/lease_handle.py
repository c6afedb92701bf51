"""What `KV.lease` returns: the client's handle for a lease in the store."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any, cast

from raft_lab.base.guesses import guides_guesses
from raft_lab.kv.clients import concurrency
from raft_lab.kv.connection import ClusterConnection
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.errors import LEASE_NOT_FOUND

if TYPE_CHECKING:
    from raft_lab.kv.client import KV


@guides_guesses()
class LeaseHandle:
    """A client's handle for a lease. Get one from `KV.lease`.

    If a lease is not renewed for `ttl` seconds, it expires, and the store deletes all keys that are attached to it.
    This is how the store cleans up after a client that has died.

    Args:
        store: the client through which the lease is renewed and revoked.
        id: the id of a lease that the store has granted.
        ttl: its duration in seconds.

    Attributes:
        id: the lease's id in the store.
        ttl: its full duration ("time to live") in seconds.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import KV, KVServer
        >>> store = KV(Cluster(3, server=KVServer))
        >>> lease = store.lease(2).keep_alive()
        >>> _ = store.put("worker", "alive", lease=lease)
        >>> store.wait(3)
        >>> store.get("worker").count
        1
        >>> _ = lease.let_go()
        >>> store.wait(3)
        >>> store.get("worker").count
        0
    """

    def __init__(self, store: KV, id: int, ttl: int) -> None:
        self.id = id
        self.ttl = ttl
        self._store = store
        self._renewal: Any = None  # identifies the program that renews the lease; the connection knows if it runs
        self._grant = _latest_grant(store, id)

    def _has_lost_its_id(self) -> bool:
        """Return whether another lease has this id now, because this one has ended or the cluster has gone back.

        A simulated store chooses small ids, and uses them again.
        """
        return _latest_grant(self._store, self.id) not in (None, self._grant)

    def _checked_id(self) -> int:
        """Return the id for a request. If it would name another lease, fail as etcd does for a lease that has ended."""
        if self._has_lost_its_id():
            raise replace(LEASE_NOT_FOUND)
        return self.id

    def keep_alive(self) -> LeaseHandle:
        """Renew the lease at once, and then three times per `ttl`. Return this handle.

        The renewals happen whenever time passes, whether this client, another cell or the lab runs the cluster. Like
        etcd's Go client, this gives up after one `ttl` without an answer. `is_kept_alive` is then false.
        """
        if not self._has_lost_its_id():
            self._renewal = self._store.connection.begin(concurrency.keep_alive(self.id, self.ttl), self._renewal)
        return self

    @property
    def is_kept_alive(self) -> bool:
        """Whether the renewals of `keep_alive` still go on. Printing the handle shows why they have stopped.

        The lease may outlive them for a while. And they notice only at the next renewal that the lease is gone.

        Example:
            >>> from raft_lab import KV
            >>> store = KV(3)
            >>> lease = store.lease(2).keep_alive()
            >>> _ = store.cluster.crash("S1"), store.cluster.crash("S2")
            >>> store.wait(3)
            >>> lease.is_kept_alive
            False
            >>> lease
            <lease 1 of 2 s: keep_alive gave up after 2 s without an answer>
        """
        return self._renewal is not None and self._store.connection.is_running(self._renewal)

    def let_go(self) -> LeaseHandle:
        """Stop renewing the lease, as if its holder had died, and return this handle."""
        if self._renewal is not None:
            self._store.connection.stop(self._renewal)
        return self

    def keep_alive_once(self) -> int:
        """Renew the lease now, and return its new duration in seconds, or 0 if it has ended for good."""
        if self._has_lost_its_id():
            return 0
        return int(self._store.ask(etcd.LeaseKeepAlive(self.id)).ttl)

    def time_to_live(self, *, keys: bool = False) -> etcd.LeaseTimeToLiveResponse:
        """Ask how many whole seconds the lease has left. The response's `ttl` is -1 if the lease has ended.

        Args:
            keys: also return the keys that are attached to the lease.
        """
        response: etcd.LeaseTimeToLiveResponse = self._store.ask(etcd.LeaseTimeToLive(self.id, keys))
        if self._has_lost_its_id():
            return etcd.LeaseTimeToLiveResponse(response.revision, self.id, ttl=-1)
        return response

    def revoke(self) -> etcd.LeaseRevokeResponse:
        """End the lease now, and delete its keys.

        Raises:
            EtcdError: if the lease has ended already.
        """
        self.let_go()
        return cast(etcd.LeaseRevokeResponse, self._store.ask(etcd.LeaseRevoke(self._checked_id())))

    def __int__(self) -> int:
        return self.id

    def __repr__(self) -> str:
        lease = f"lease {self.id:x} of {self.ttl} s"
        has_stopped = self._renewal is not None and not self.is_kept_alive
        match self._store.connection.result_of(self._renewal) if has_stopped else None:
            case concurrency.RenewalsEnd.NO_ANSWER:
                return f"<{lease}: keep_alive gave up after {self.ttl} s without an answer>"
            case concurrency.RenewalsEnd.REFUSED:
                return f"<{lease}: it has ended, so its renewal was refused>"
        return f"<{lease}>"


def _latest_grant(store: KV, lease_id: int) -> int | None:
    """Return the latest step in which a simulated store has chosen this id, or None."""
    connection = store.connection
    return connection.clients._grants.get(lease_id) if isinstance(connection, ClusterConnection) else None
