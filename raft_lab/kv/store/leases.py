"""Grant, renew and end leases (etcd's package lease). They expire by the times in the log's entries, `clock_us`."""

from dataclasses import replace
from itertools import count

from raft_lab.kv.protocol import errors, requests as etcd
from raft_lab.kv.store.store import GrantedLease, Store
from raft_lab.kv.store.writing import Writing

MIN_TTL_S = 2
"""In seconds. As in etcd, a shorter lease gets this duration: 1.5 times etcd's default election timeout, rounded up."""
MAX_TTL_S = 9_000_000_000
"""In seconds. A longer lease is refused."""

_SECOND_US = 1_000_000
_ELECTION_TIMEOUT_US = 1_000_000  # etcd's default


def grant(store: Store, op: etcd.LeaseGrant, clock_us: int) -> tuple[Store, etcd.LeaseGrantResponse]:
    """Create a lease, unless the duration is too long or the id is in use."""
    if op.ttl > MAX_TTL_S:
        raise errors.TTL_TOO_LARGE
    if op.id and op.id in store.leases:
        raise errors.LEASE_EXISTS
    ttl = max(op.ttl, MIN_TTL_S)
    lease_id = _unused_id(store) if op.id == 0 else op.id
    lease = GrantedLease(lease_id, ttl, deadline_us=clock_us + ttl * _SECOND_US)
    return _with_lease(store, lease), etcd.LeaseGrantResponse(store.revision, lease_id, ttl)


def _unused_id(store: Store) -> int:
    """Choose the id of a new lease. etcd chooses a random one, but here all servers must choose the same."""
    return next(number for number in count(store.revision) if number not in store.leases)


def _with_lease(store: Store, lease: GrantedLease) -> Store:
    return replace(store, leases=store.leases.insert(lease.id, lease))


def revoke(store: Store, op: etcd.LeaseRevoke) -> tuple[Store, etcd.LeaseRevokeResponse]:
    """End a lease, and delete its keys at a single revision."""
    if op.id not in store.leases:
        raise errors.LEASE_NOT_FOUND
    store = _end(store, store.leases[op.id])
    return store, etcd.LeaseRevokeResponse(store.revision)


def _end(store: Store, lease: GrantedLease) -> Store:
    writing = Writing(store)
    for key in sorted(lease.keys):
        kv = writing.keys.get(key)
        assert kv is not None
        writing.delete(kv)
    writing.leases = writing.leases.remove(lease.id)
    return writing.done()


def expire(store: Store, clock_us: int) -> tuple[Store, etcd.LeaseExpireResponse]:
    """End every expired lease. Each one that has keys creates a revision of its own."""
    expired = due(store, clock_us)
    for lease in expired:
        store = _end(store, store.leases[lease.id])
    return store, etcd.LeaseExpireResponse(store.revision, tuple(lease.id for lease in expired))


def extend(store: Store, clock_us: int) -> tuple[Store, etcd.LeaseLeasesResponse]:
    """Give every lease its full duration again, plus one election timeout, as etcd does."""
    extended = store.leases
    for lease in store.leases.values():
        deadline_us = clock_us + lease.ttl * _SECOND_US + _ELECTION_TIMEOUT_US
        extended = extended.insert(lease.id, replace(lease, deadline_us=deadline_us))
    return replace(store, leases=extended), leases(store)


def due(store: Store, clock_us: int) -> list[GrantedLease]:
    """Return the expired leases, the first to expire first."""
    return [lease for lease in _soonest_first(store) if lease.deadline_us <= clock_us]


def keep_alive(store: Store, op: etcd.LeaseKeepAlive, clock_us: int) -> tuple[Store, etcd.LeaseKeepAliveResponse]:
    """Renew a lease. An expired lease cannot be renewed, even if its keys still exist."""
    lease = store.leases.get(op.id)
    if lease is None or lease.deadline_us <= clock_us:
        return store, etcd.LeaseKeepAliveResponse(store.revision, op.id, ttl=0)
    renewed = replace(lease, deadline_us=clock_us + lease.ttl * _SECOND_US)
    return _with_lease(store, renewed), etcd.LeaseKeepAliveResponse(store.revision, op.id, lease.ttl)


def time_to_live(store: Store, op: etcd.LeaseTimeToLive, clock_us: int) -> etcd.LeaseTimeToLiveResponse:
    """Return how much time a lease has left, in whole seconds."""
    lease = store.leases.get(op.id)
    if lease is None:
        return etcd.LeaseTimeToLiveResponse(store.revision, op.id, ttl=-1)
    seconds_left = max(lease.deadline_us - clock_us, 0) // _SECOND_US
    keys = tuple(sorted(lease.keys)) if op.keys else ()
    return etcd.LeaseTimeToLiveResponse(store.revision, op.id, seconds_left, lease.ttl, keys)


def leases(store: Store) -> etcd.LeaseLeasesResponse:
    """Return all leases, the first to expire first."""
    return etcd.LeaseLeasesResponse(store.revision, tuple(lease.id for lease in _soonest_first(store)))


def _soonest_first(store: Store) -> list[GrantedLease]:
    return sorted(store.leases.values(), key=lambda lease: (lease.deadline_us, lease.id))
