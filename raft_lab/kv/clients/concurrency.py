"""Locks and elections, built from transactions, leases and watches as in etcd's package client/v3/concurrency.

The server knows nothing about locks. A client that wants one writes a key of its own under the lock's name, and waits
until all keys that were created earlier are gone. The key is attached to a lease, so it disappears if the client dies.

Each function is a program (see `raft_lab.kv.clients.process`).
"""

import contextlib

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import Pause, Program
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.errors import EtcdError


class SessionExpired(RaftLabError):
    """The lease expired before the client's turn came."""


class Turn(Value):
    """Proof that a client holds a lock, or leads."""

    key: bytes  # the client's key in the queue
    # The revision that created the key. It grows from holder to holder, so the protected resource can refuse earlier
    # holders (fencing). Nothing else protects it from a holder that has not noticed yet that it lost the lock.
    revision: int


def acquire(name: str | bytes, lease: int, value: str | bytes = b"") -> Program:
    """Join the queue under `name`, and wait until it is this client's turn. Return the `Turn`.

    The turn is attached to `lease`; if that expires first, raise `SessionExpired`. `value` is the value of the client's
    key. In an election, this is what the leader proclaims.
    """
    queue, key = etcd.as_bytes(name) + b"/", key_of(name, lease)
    first = _first(queue)
    is_new = etcd.Compare(key, etcd.CompareTarget.CREATE, value=0)
    response = yield etcd.Txn((is_new,), (etcd.Put(key, etcd.as_bytes(value), lease), first), (etcd.Range(key), first))
    mine = response.revision if response.succeeded else response.responses[0].kvs[0].create_revision
    if not response.succeeded and value:
        yield etcd.Put(key, etcd.as_bytes(value), lease)
    if response.responses[1].kvs and response.responses[1].kvs[0].create_revision != mine:
        yield from wait_for_earlier_keys(queue, mine)
        held = yield etcd.Range(key)
        if not held.kvs or held.kvs[0].create_revision != mine:
            raise SessionExpired(f"lease {lease:x} was over before it was the turn of {key.decode()}")
    return Turn(key, mine)


def _first(queue: bytes) -> etcd.Range:
    """Ask for the key that was created first."""
    return etcd.Range(queue, etcd.prefix_end(queue), 1, 0, etcd.SortOrder.ASCEND, etcd.SortTarget.CREATE)


def key_of(name: str | bytes, lease: int) -> bytes:
    """Return the key that represents a lease in the queue under `name`."""
    return etcd.as_bytes(name) + f"/{lease:x}".encode()


def wait_for_earlier_keys(queue: bytes, revision: int) -> Program:
    """Wait until all keys that were created before `revision` are gone.

    Only the latest of them is watched, so that not all waiting clients wake up at once.
    """
    while True:
        response = yield etcd.Range(
            queue, etcd.prefix_end(queue), 1, sort_order=etcd.SortOrder.DESCEND, sort_target=etcd.SortTarget.CREATE,
            max_create_revision=revision - 1,
        )  # fmt: skip
        if not response.kvs:
            return
        watch = yield etcd.WatchCreate(response.kvs[0].key, start_revision=response.revision + 1)
        gone = False
        try:
            while not gone:
                told = yield watch
                gone = any(part.canceled or any(event.type == "DELETE" for event in part.events) for part in told)
        finally:
            watch.cancel()


def release(turn: Turn) -> Program:
    """Unlock or resign. Nothing happens if the turn has ended already."""
    return _while_mine(turn, etcd.DeleteRange(turn.key))


def proclaim(turn: Turn, value: str | bytes) -> Program:
    """Change the leader's value, and return whether the client still leads."""
    return _while_mine(turn, etcd.Put(turn.key, etcd.as_bytes(value), ignore_lease=True))


def _while_mine(turn: Turn, request: etcd.Operation) -> Program:
    still_mine = etcd.Compare(turn.key, etcd.CompareTarget.CREATE, value=turn.revision)
    response = yield etcd.Txn((still_mine,), (request,))
    return response.succeeded


def leader(name: str | bytes) -> Program:
    """Return the key of the current leader, which is the one that was created first, or None."""
    response = yield _first(etcd.as_bytes(name) + b"/")
    return response.kvs[0] if response.kvs else None


def keep_alive(lease: int, ttl: int) -> Program:
    """Renew a lease three times per `ttl` until it has expired. If nobody answers, try again."""
    while True:
        yield Pause(ttl * 1_000_000 // 3)
        with contextlib.suppress(EtcdError, Unknown):
            response = yield etcd.LeaseKeepAlive(lease)
            if response.ttl == 0:
                return
