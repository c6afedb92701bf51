"""Leases, which expire by the log's clock (etcd's package lease)."""

from dataclasses import replace
from itertools import count

from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.store import Lease, Store, Writing

SHORTEST_TTL = 2  # in seconds. As in etcd, shorter requests get 1.5 times its default election timeout, rounded up.
LONGEST_TTL = 9_000_000_000  # in seconds


def grant(store: Store, op: etcd.LeaseGrant, clock_us: int) -> tuple[Store, etcd.LeaseGrantResponse]:
    """Create a lease, unless the duration is too long or the id is in use."""
    if op.ttl > LONGEST_TTL:
        raise errors.TTL_TOO_LARGE
    if op.id and op.id in store.leases:
        raise errors.LEASE_EXISTS
    ttl = max(op.ttl, SHORTEST_TTL)
    # etcd chooses a random id; here all servers must choose the same.
    name = op.id or next(free for free in count(store.revision) if free not in store.leases)
    lease = Lease(name, ttl, clock_us + ttl * 1_000_000)
    response = etcd.LeaseGrantResponse(store.revision, lease.id, ttl)
    return replace(store, leases=store.leases.insert(lease.id, lease)), response


def revoke(store: Store, op: etcd.LeaseRevoke) -> tuple[Store, etcd.LeaseRevokeResponse]:
    """End a lease, and delete its keys at a single revision."""
    if op.id not in store.leases:
        raise errors.LEASE_NOT_FOUND
    store = _end(store, store.leases[op.id])
    return store, etcd.LeaseRevokeResponse(store.revision)


def _end(store: Store, lease: Lease) -> Store:
    writing = Writing(store)
    for key in sorted(lease.keys):
        kv = writing.keys.get(key)
        assert kv is not None
        writing.delete(kv)
    writing.leases = writing.leases.remove(lease.id)
    return writing.done()


def expire(store: Store, clock_us: int) -> tuple[Store, etcd.LeaseExpireResponse]:
    """End every expired lease. Each one that has keys creates a revision of its own."""
    over = due(store, clock_us)
    for lease in over:
        store = _end(store, store.leases[lease.id])
    return store, etcd.LeaseExpireResponse(store.revision, tuple(lease.id for lease in over))


def extend(store: Store, clock_us: int) -> tuple[Store, etcd.LeaseLeasesResponse]:
    """Give every lease its full duration again and one election timeout (1 s), as etcd does."""
    begun = store.leases
    for lease in store.leases.values():
        begun = begun.insert(lease.id, replace(lease, deadline_us=clock_us + (lease.ttl + 1) * 1_000_000))
    return replace(store, leases=begun), leases(store)


def due(store: Store, clock_us: int) -> list[Lease]:
    """Return the expired leases, the first to expire first."""
    return [lease for lease in _soonest_first(store) if lease.deadline_us <= clock_us]


def keep_alive(store: Store, op: etcd.LeaseKeepAlive, clock_us: int) -> tuple[Store, etcd.LeaseKeepAliveResponse]:
    """Renew a lease. An expired lease cannot be renewed, even if its keys still exist."""
    lease = store.leases.get(op.id)
    if lease is None or lease.deadline_us <= clock_us:
        return store, etcd.LeaseKeepAliveResponse(store.revision, op.id, 0)
    lease = replace(lease, deadline_us=clock_us + lease.ttl * 1_000_000)
    response = etcd.LeaseKeepAliveResponse(store.revision, op.id, lease.ttl)
    return replace(store, leases=store.leases.insert(op.id, lease)), response


def time_to_live(store: Store, op: etcd.LeaseTimeToLive, clock_us: int) -> etcd.LeaseTimeToLiveResponse:
    """Return how much time a lease has left, in whole seconds."""
    lease = store.leases.get(op.id)
    if lease is None:
        return etcd.LeaseTimeToLiveResponse(store.revision, op.id, -1)
    left = max(lease.deadline_us - clock_us, 0) // 1_000_000
    keys = tuple(sorted(lease.keys)) if op.keys else ()
    return etcd.LeaseTimeToLiveResponse(store.revision, op.id, left, lease.ttl, keys)


def leases(store: Store) -> etcd.LeaseLeasesResponse:
    """Return all leases, the first to expire first."""
    return etcd.LeaseLeasesResponse(store.revision, tuple(lease.id for lease in _soonest_first(store)))


def _soonest_first(store: Store) -> list[Lease]:
    return sorted(store.leases.values(), key=lambda lease: (lease.deadline_us, lease.id))
