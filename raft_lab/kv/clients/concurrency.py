"""Locks and elections, built from transactions, leases and watches as in etcd's package client/v3/concurrency.

The server knows nothing about locks. A client that wants one writes a key of its own under the lock's name, and waits
until all keys that were created earlier are gone. The key is attached to a lease, so it disappears if the client dies.

Each function is a program (see `raft_lab.kv.clients.process`).
"""

from dataclasses import replace
from enum import Enum, auto

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import Pause, Program, ReadClock, Within
from raft_lab.kv.protocol import requests as etcd
from raft_lab.kv.protocol.errors import EtcdError

_RETRY_US = 500_000  # as in the Go client


class SessionExpired(RaftLabError):
    """The lease expired before the client's turn came, or the client has lost its lock inside a `with` block."""


class Turn(Value):
    """Proof that a client has got a lock, or has won an election.

    Attributes:
        key: the client's key in the queue.
        revision: the revision that created the key. It grows from holder to holder, so the protected resource can
            refuse earlier holders (fencing). Nothing else protects it from a holder that has not noticed yet that it
            lost the lock.
    """

    key: bytes
    revision: int


def acquire(name: str | bytes, lease: int, value: str | bytes = b"") -> Program:
    """Join the queue under `name`, and wait until it is this client's turn. Return the `Turn`.

    Args:
        name: the name of the lock or the election.
        lease: the id of the lease to which the client's key is attached.
        value: the value of that key. In an election, this is what the leader proclaims.

    Raises:
        SessionExpired: if the lease ends before it is this client's turn.
    """
    queue = queue_prefix(name)
    key = key_of(name, lease)
    own_revision, is_first = yield from _join_queue(queue, key, lease, value)
    if is_first:
        return Turn(key, own_revision)

    yield from wait_for_earlier_keys(queue, own_revision)
    own_key = yield etcd.Range(key)  # the lease may have ended during the wait
    if not own_key.kvs or own_key.kvs[0].create_revision != own_revision:
        raise SessionExpired(
            f"lease {lease:x} was over before it was the turn of {key.decode(errors='backslashreplace')}"
        )
    return Turn(key, own_revision)


def _join_queue(queue: bytes, key: bytes, lease: int, value: str | bytes) -> Program:
    """Make sure that the client's key is in the queue. Return the revision that created it, and whether it is first."""
    put_own_key = etcd.Put(key, etcd.as_bytes(value), lease)
    get_first_key = _first_in(queue)
    response = yield etcd.Txn(
        compare=(_was_created_at(key, 0),),  # the key does not exist yet
        success=(put_own_key, get_first_key),
        failure=(etcd.Range(key), get_first_key),
    )
    own_key, first_key = response.responses
    if response.succeeded:
        own_revision = response.revision
    else:  # the client is in the queue already, and keeps its place
        own_revision = own_key.kvs[0].create_revision
        if value:
            yield put_own_key
    is_first = not first_key.kvs or first_key.kvs[0].create_revision == own_revision
    return own_revision, is_first


def queue_prefix(name: str | bytes) -> bytes:
    """Return how the keys in the queue of a lock or an election begin."""
    return etcd.as_bytes(name) + b"/"


def _was_created_at(key: bytes, revision: int) -> etcd.Compare:
    """Return the condition that a key was created at a revision. With 0, it means that the key does not exist."""
    return etcd.Compare(key, etcd.CompareTarget.CREATE, value=revision)


def _first_in(queue: bytes) -> etcd.Range:
    """Return the request for the key in the queue that was created first."""
    return etcd.Range(
        queue, etcd.prefix_end(queue), limit=1, sort_order=etcd.SortOrder.ASCEND, sort_target=etcd.SortTarget.CREATE
    )


def _last_before(queue: bytes, revision: int) -> etcd.Range:
    """Return the request for the last key in the queue that was created before a revision."""
    return replace(_first_in(queue), sort_order=etcd.SortOrder.DESCEND, max_create_revision=revision - 1)


def key_of(name: str | bytes, lease: int) -> bytes:
    """Return the key that represents a lease in the queue under `name`."""
    return queue_prefix(name) + f"{lease:x}".encode()


def wait_for_earlier_keys(queue: bytes, revision: int) -> Program:
    """Wait until all keys that were created before `revision` are gone.

    Only the latest of them is watched, so that not all waiting clients wake up at once.
    """
    while True:
        response = yield _last_before(queue, revision)
        if not response.kvs:
            return
        yield from _wait_for_deletion(response.kvs[0].key, since_revision=response.revision + 1)


def _wait_for_deletion(key: bytes, since_revision: int) -> Program:
    """Wait until a key is deleted, or until the server cancels the watch, for example after a compaction."""
    watch = yield etcd.WatchCreate(key, start_revision=since_revision)
    try:
        while True:
            responses = yield watch
            for response in responses:
                if response.canceled or any(event.type == "DELETE" for event in response.events):
                    return
    finally:
        watch.cancel()


def release(turn: Turn) -> Program:
    """Unlock or resign, and return whether the client still had its turn. If not, nothing happens."""
    return (yield from _if_turn_lasts(turn, etcd.DeleteRange(turn.key)))


def leave(key: bytes) -> Program:
    """Take the client's key out of its queue, whether or not its turn has come."""
    yield etcd.DeleteRange(key)


def proclaim(turn: Turn, value: str | bytes) -> Program:
    """Change the leader's value, and return whether the client still leads."""
    return (yield from _if_turn_lasts(turn, etcd.Put(turn.key, etcd.as_bytes(value), ignore_lease=True)))


def _if_turn_lasts(turn: Turn, request: etcd.Operation) -> Program:
    """Carry out a request if the client's key is still there, and return whether it is."""
    response = yield etcd.Txn(compare=(_was_created_at(turn.key, turn.revision),), success=(request,))
    return response.succeeded


def leader(name: str | bytes) -> Program:
    """Return the key of the current leader, which is the one that was created first, or None."""
    response = yield _first_in(queue_prefix(name))
    return response.kvs[0] if response.kvs else None


class RenewalsEnd(Enum):
    """Why `keep_alive` has stopped."""

    REFUSED = auto()
    NO_ANSWER = auto()


def keep_alive(lease: int, ttl: int) -> Program:
    """Renew a lease at once, and then three times per `ttl`. Return a `RenewalsEnd` when that stops.

    Like etcd's Go client, it stops for good after one `ttl` without an answer, because the lease may be over by then.
    """
    ttl_us = ttl * 1_000_000
    deadline_us = (yield ReadClock()) + ttl_us
    while (now_us := (yield ReadClock())) < deadline_us:
        try:
            response = yield Within(deadline_us - now_us, etcd.LeaseKeepAlive(lease))
        except (EtcdError, Unknown):
            left_us = deadline_us - (yield ReadClock())
            if left_us > 0:
                yield Pause(min(_RETRY_US, left_us))
            continue
        if response.ttl == 0:
            return RenewalsEnd.REFUSED
        deadline_us = (yield ReadClock()) + ttl_us
        yield Pause(ttl_us // 3)
    return RenewalsEnd.NO_ANSWER
