"""Leases in the store, to the microsecond. A recording of etcd cannot show this, because etcd uses its own clock."""

import pytest

from kv.test_store import after
from raft_lab.kv.protocol.requests import (
    LeaseExpire,
    LeaseExtend,
    LeaseGrant,
    LeaseKeepAlive,
    LeaseLeases,
    LeaseTimeToLive,
    Put,
)
from raft_lab.kv.protocol.responses import (
    LeaseExpireResponse,
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseLeasesResponse,
    LeaseTimeToLiveResponse,
)
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store

SECOND = 1_000_000
TEN_SECONDS = after(LeaseGrant(10, id=7), Put("a", lease=7))
"""A store at revision 2, whose lease was granted at time 0."""


def expires_at(store, clock_us):
    """Return whether lease 7 expires at this time, and not a microsecond earlier."""
    return [7 in apply(store, LeaseExpire(), time)[1].expired for time in (clock_us - 1, clock_us)] == [False, True]


@pytest.mark.parametrize(("asked", "granted"), [(-5, 2), (0, 2), (1, 2), (2, 2), (3, 3)])
def test_a_lease_lasts_at_least_two_seconds_from_its_grant(asked, granted):
    store, response = apply(Store(), LeaseGrant(asked, id=7), clock_us=123)
    assert response == LeaseGrantResponse(revision=1, id=7, ttl=granted)
    assert expires_at(store, 123 + granted * SECOND)


def test_without_a_time_a_request_happens_at_time_0():
    assert expires_at(TEN_SECONDS, 10 * SECOND)


def test_the_store_chooses_the_first_free_id_from_its_revision_on():
    store, chosen = after(Put("a"), Put("a"), LeaseGrant(10, id=4)), []
    for _ in range(3):
        store, response = apply(store, LeaseGrant(10))
        chosen.append(response.id)
    assert chosen == [3, 5, 6]


def test_a_renewal_at_the_last_moment_gives_the_full_duration_again():
    store, response = apply(TEN_SECONDS, LeaseKeepAlive(7), 10 * SECOND - 1)
    assert response == LeaseKeepAliveResponse(revision=2, id=7, ttl=10)
    assert expires_at(store, 20 * SECOND - 1)
    assert store.leases[7].keys == TEN_SECONDS.leases[7].keys


@pytest.mark.parametrize("clock_us", [10 * SECOND, 10 * SECOND + 1])
def test_an_expired_lease_cannot_be_renewed_although_its_keys_still_exist(clock_us):
    assert apply(TEN_SECONDS, LeaseKeepAlive(7), clock_us) == (TEN_SECONDS, LeaseKeepAliveResponse(2, id=7, ttl=0))


@pytest.mark.parametrize(
    ("clock_us", "left"), [(0, 10), (1, 9), (9 * SECOND, 1), (9 * SECOND + 1, 0), (10 * SECOND, 0), (99 * SECOND, 0)]
)
def test_the_time_left_is_rounded_down_and_never_negative(clock_us, left):
    expected = LeaseTimeToLiveResponse(revision=2, id=7, ttl=left, granted_ttl=10)
    assert apply(TEN_SECONDS, LeaseTimeToLive(7), clock_us) == (TEN_SECONDS, expected)


def test_the_keys_of_a_lease_are_listed_in_order():
    store = after(*(Put(key, lease=7) for key in "fcebd"), store=TEN_SECONDS)
    assert apply(store, LeaseTimeToLive(7, keys=True))[1].keys == (b"a", b"b", b"c", b"d", b"e", b"f")


def test_an_extension_gives_every_lease_its_full_duration_plus_an_election_timeout():
    store, response = apply(after(LeaseGrant(3, id=8), store=TEN_SECONDS), LeaseExtend(), 8 * SECOND)
    assert response == LeaseLeasesResponse(revision=2, leases=(8, 7))
    assert expires_at(store, 19 * SECOND)
    assert apply(store, LeaseTimeToLive(8), 8 * SECOND)[1].ttl == 4


def test_leases_are_listed_by_their_deadlines_and_then_by_their_ids():
    store = after(LeaseGrant(9, id=1), *(LeaseGrant(5, id=number) for number in (5, 3, 6, 4)), LeaseGrant(2, id=7))
    assert apply(store, LeaseLeases())[1].leases == (7, 3, 4, 5, 6, 1)


def test_each_expired_lease_deletes_its_keys_at_a_revision_of_its_own():
    grants = [LeaseGrant(5, id=1), LeaseGrant(4, id=2), LeaseGrant(3, id=3), LeaseGrant(6, id=4)]
    puts = [Put("b", lease=1), Put("a", lease=1), Put("c", lease=3), Put("kept", lease=4)]
    store, response = apply(after(*grants, *puts), LeaseExpire(), 5 * SECOND)
    assert response == LeaseExpireResponse(revision=7, expired=(3, 2, 1))
    assert [[str(event) for event in store.events(n)] for n in (6, 7)] == [["DELETE c"], ["DELETE a", "DELETE b"]]
    assert (list(store.leases), list(store.shown())) == ([4], ["kept"])
