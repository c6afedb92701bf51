"""Send the same requests to our store and to a real etcd 3.4, and compare all responses, events and checksums.

`etcd_pair.py` does the comparing. One request is never sent, because it crashes etcd 3.4.23: a range sorted by an
unknown target. Ranges have at most 12 keys, because etcd leaves the order of ties undefined in longer sorts.

A longer campaign: `RAFT_LAB_ETCD_CALLS=20000 python -m pytest tests/kv/test_against_etcd.py -n 0`.
"""

import os
import time

import pytest
from hypothesis import HealthCheck, Phase, given, seed, settings, strategies as st

from kv.etcd_pair import NOW, Pair
from kv.real_etcd import HashKV, RealEtcd
from raft_lab.kv.protocol.errors import TOO_LARGE
from raft_lab.kv.protocol.requests import (
    Compaction,
    Compare,
    DeleteRange,
    LeaseExpire,
    LeaseGrant,
    LeaseKeepAlive,
    LeaseLeases,
    LeaseRevoke,
    LeaseTimeToLive,
    Put,
    Range,
    Txn,
    WatchCreate,
)
from raft_lab.kv.protocol.wire import to_message
from raft_lab.kv.server import MAX_REQUEST_BYTES, apply
from raft_lab.kv.store import watch_stream
from raft_lab.kv.store.encoding import request_size
from raft_lab.kv.store.store import Store

pytestmark = pytest.mark.external


CALLS = int(os.environ.get("RAFT_LAB_ETCD_CALLS", "600"))
SEED = int(os.environ.get("RAFT_LAB_ETCD_SEED", "0"))
LENGTH = 30
"""The minimum number of calls in a sequence."""

# --- What is asked ---------------------------------------------------------------------------------------------------

keys = st.sampled_from([b"a", b"a\0", b"ab", b"b", b"c", b"c/1", b"c/2", b"d", b"\0", b"\xff"])
some_key = st.one_of(keys, keys, keys, keys, st.just(b""))
ends = st.one_of(st.just(b""), st.just(b"\0"), st.sampled_from([b"b", b"c0", b"d", b"\xff", b"a"]))
values = st.sampled_from([b"", b"1", b"2", b"10", b"\xff\0", b"longer" * 50])
revisions = st.one_of(st.just(0), st.integers(NOW - 12, NOW + 1), st.integers(-3, 3))
lease_ids = st.sampled_from([0, 0, 0, 1, 2, 3, -7, 1 << 62])
flags = st.booleans()
bounds = st.one_of(st.just(0), st.just(0), st.integers(NOW - 12, NOW + 1))

ranges = st.builds(
    Range, some_key, ends, st.integers(-1, 4), revisions, st.sampled_from([0, 0, 1, 2, 9]), st.integers(0, 4),
    flags, flags, st.sampled_from([False, False, True]), bounds, bounds, bounds, bounds,
)  # fmt: skip
plain_ranges = st.builds(Range, some_key, ends)
puts = st.one_of(
    st.builds(Put, keys, values),
    st.builds(Put, some_key, values, lease_ids, flags),
    st.builds(Put, keys, st.sampled_from([b"", b"", b"1"]), lease_ids, flags, flags, flags),
)
deletions = st.builds(DeleteRange, some_key, ends, flags)
compares = st.one_of(
    st.builds(Compare, some_key, st.sampled_from([0, 1, 2, 4, 9]), st.sampled_from([0, 1, 2, 3, 9]), bounds, ends),
    st.builds(Compare, keys, st.just(0), st.sampled_from([0, 1, 2, 3]), st.integers(0, 3), ends),
    st.builds(Compare, keys, st.just(3), st.sampled_from([0, 1, 2, 3]), values, ends),
    st.builds(Compare, keys, st.sampled_from([0, 3]), st.just(0), st.one_of(values, st.just(1))),
)


def txns(operations):
    some = st.lists(operations, max_size=3)
    return st.builds(Txn, st.lists(compares, max_size=2), some, some)


simple = st.one_of(ranges, puts, puts, deletions)
transactions = st.one_of(
    txns(simple),
    txns(st.one_of(simple, simple, simple, txns(simple), txns(st.one_of(simple, txns(simple))))),
    txns(st.one_of(simple, st.none())),
    st.builds(
        lambda count, inner: Txn([Compare("a")] * count, [Txn([Compare("a")] * inner)]),
        st.sampled_from([100, 127, 128, 129]),
        st.sampled_from([1, 28, 29]),
    ),
)
compactions = st.builds(Compaction, st.one_of(st.integers(NOW - 20, NOW + 1), st.integers(-2, 2)), st.just(True))
leases = st.one_of(
    st.builds(LeaseGrant, st.sampled_from([1000, 2000, 9_000_000_000, 9_000_000_001]), lease_ids),
    st.builds(LeaseRevoke, lease_ids),
    st.builds(LeaseKeepAlive, lease_ids),
    st.builds(LeaseTimeToLive, lease_ids, flags),
    st.just(LeaseLeases()),
)
watches = st.one_of(
    st.builds(
        WatchCreate, some_key, ends, revisions, st.just(False), st.sampled_from([(), (), (0,), (1,), (0, 1)]),
        flags, st.sampled_from([0, 0, 0, 1, 5, -2]),
    ),
    st.sampled_from(["cancel 0", "cancel 1", "cancel 5", "cancel -2", "cancel 77", "progress"]),
)  # fmt: skip
checksums = st.builds(HashKV, revisions)
calls = st.one_of(
    *[puts] * 5, *[ranges] * 4, *[deletions] * 2, *[transactions] * 5, leases, leases, watches, compactions, checksums
)


# --- Both are asked --------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def etcd(tmp_path_factory):
    with RealEtcd(tmp_path_factory.mktemp("etcd")) as running:
        yield running


@pytest.fixture(scope="module")
def pair(etcd):
    return Pair(etcd)


@seed(SEED)
@settings(
    max_examples=CALLS // LENGTH,
    deadline=None,
    database=None,
    phases=[Phase.generate, Phase.shrink],
    suppress_health_check=list(HealthCheck),
)
@given(st.lists(calls, min_size=LENGTH, max_size=3 * LENGTH))
def test_the_same_calls_give_the_same_answers_events_and_checksums(pair, sequence):
    pair.reset()
    for request in sequence:
        pair.ask(request)
    pair.check()


def test_so_many_calls_were_made(pair):
    """Of a campaign: each sequence has at least as many as it should."""
    assert pair.calls >= CALLS


# --- What a random sequence seldom meets -----------------------------------------------------------------------------


def test_a_store_in_which_nothing_was_ever_compacted(tmp_path):
    with RealEtcd(tmp_path) as etcd:
        pair = Pair(etcd)
        pair.check()
        pair.ask(Put("a", "1"))
        for revision in (-2, -1, 0, 1, 2, 3):
            pair.ask(Range("a", revision=revision))
            pair.ask(Txn((), [Put("b"), Range("a", revision=revision)]))
            pair.ask(HashKV(revision))
            pair.ask(WatchCreate("a", start_revision=revision))
        for revision in (-2, -1, 0, 0, 1, 1):
            pair.ask(Compaction(revision, physical=True))
            pair.ask(Range("a", revision=1))
            pair.ask(Txn((), [Range("a", revision=-1)]))
            pair.check()


def test_a_watcher_of_the_compacted_revision_is_told_of_its_puts_in_order(pair):
    pair.reset()
    pair.ask(Put("a"))
    pair.ask(Txn((), [Put("b", "2"), DeleteRange("a"), Put("c", "3")]))
    pair.ask(Compaction(pair.store.revision, physical=True))
    pair.ask(WatchCreate("\0", "\0", start_revision=pair.store.revision, prev_kv=True))
    assert [str(event) for event in pair.told[0][1].events if event.type == "PUT"] == ["PUT b = 2", "PUT c = 3"]


def test_more_revisions_than_one_response_tells_a_watcher_of_the_past(pair):
    pair.reset()
    begin = pair.store.revision + 1
    for number in range(1100):
        pair.ask(Put(f"k{number % 3}", str(number)))
    pair.ask(WatchCreate("k0", "k2", start_revision=begin, prev_kv=True))
    pair.ask(WatchCreate("k", "l", start_revision=begin))
    pair.check()
    assert [len(told.events) for told in pair.told[1]] == [0, 1000, 100]


def test_a_lease_ends_by_itself_and_takes_its_keys_along(pair):
    pair.reset()
    pair.ask(LeaseGrant(1, 5))
    for key in ("b", "a", "c"):
        pair.ask(Put(key, lease=5))
    pair.ask(Put("c"))
    pair.ask(WatchCreate("\0", "\0", prev_kv=True))
    pair.store, ended = apply(pair.store, LeaseExpire(), time.monotonic_ns() // 1000 + 2_000_000)
    pair.stream, told = watch_stream.poll(pair.stream, pair.store)
    pair.note(*told)
    pair.wait()
    assert ended.expired == (5,)
    pair.check()


def test_a_transaction_of_every_size(pair):
    pair.reset()
    for outer in (1, 64, 127, 128, 129):
        for inner in (0, 1, 63, 64, 65):
            pair.ask(Txn([Compare("a")], [Put(f"{n}") for n in range(outer - 1)] + [Txn((), [Range("a")] * inner)]))


def test_a_request_may_be_large_but_not_too_large(pair):
    pair.reset()
    for size in (1_572_000, 2_000_000):
        pair.ask(Put("a", bytes(size)))
        pair.ask(Range("a", bytes(size)))
        pair.ask(Txn((), [Put("a", bytes(size // 2)), Put("b", bytes(size // 2))]))
    pair.check()


PADDED = {
    "put": lambda size: Put("key", bytes(size)),
    "put with everything": lambda size: Put("key", bytes(size), -1, True),
    "delete": lambda size: DeleteRange("a", b"a" + bytes(size), True),
    "a condition": lambda size: Txn(
        [Compare("a", 3, 3, bytes(size)), Compare("b", 0, 0, 0, b"c"), Compare("c", 4, 1, -1)], [Put("b")]
    ),
    "a nested transaction": lambda size: Txn(
        [Compare("a", 1, 2, 300)],
        [
            Range("a", "c", 3, 1, 1, 2, True, True, True, 1, 300, 1, 70_000),
            Txn((), [Put("a", bytes(size)), Range("a")]),
        ],
        [DeleteRange("x")],
    ),
}


@pytest.fixture(scope="module")
def another_etcd(tmp_path_factory):
    with RealEtcd(tmp_path_factory.mktemp("etcd")) as running:
        running.ask(LeaseGrant(1000, -1))
        yield running


@pytest.mark.parametrize("kind", PADDED)
def test_the_largest_request_is_as_large_to_the_byte(another_etcd, kind):
    """Where the member's number for a request takes 9 bytes instead of 10, it takes one more of the request's."""
    make, spare = PADDED[kind], 10 - another_etcd.number_size()
    size = 2 * MAX_REQUEST_BYTES - 200 - request_size(make(MAX_REQUEST_BYTES - 200))
    assert request_size(make(size)) == MAX_REQUEST_BYTES
    assert [apply(Store(), make(size + more))[1] == TOO_LARGE for more in (0, 1)] == [False, True]
    assert [another_etcd.ask(make(size + spare + more)) == TOO_LARGE for more in (0, 1)] == [False, True]


# --- Watches in parts, and word of progress -------------------------------------------------------------------------


def test_what_is_too_large_for_one_message_comes_in_the_same_parts(pair):
    pair.reset()
    begin = pair.store.revision + 1
    for number, size in enumerate((900_000, 900_000, 600_000, 10, 1_500_000, 300_000, 1_400_000, 100)):
        pair.ask(Put(f"k{number % 3}", bytes(size)))
    for request in (
        WatchCreate("k", "l", begin, fragment=True),
        WatchCreate("k", "l", begin, prev_kv=True, fragment=True),
        WatchCreate("k0", start_revision=begin, fragment=True),
        WatchCreate("k", "l", begin),
        WatchCreate("k", "l", prev_kv=True, fragment=True),
    ):
        pair.ask(request)
    pair.ask(Txn((), [Put("k0", bytes(500_000)), Put("k1", bytes(500_000)), Put("k2", bytes(500_000))]))
    pair.check()
    assert [told.fragment for told in pair.told[4][1:]] == [True, False]


def test_who_asks_for_it_is_told_of_progress(tmp_path):
    with RealEtcd(tmp_path, "--experimental-watch-progress-notify-interval=200ms") as etcd:
        pair = Pair(etcd)
        pair.ask(WatchCreate("a"))
        # Only etcd has a timer, and it may fire at any time. So the pair cannot compare this watcher after each call.
        request, told = WatchCreate("a", progress_notify=True), pair.theirs.told
        pair.stream, created = watch_stream.create(pair.stream, pair.store, request)
        pair.theirs.send(create_request=to_message(request))
        pair.theirs.wait({1: 1})
        pair.ask(Put("b", "1"))
        pair.ask(Put("b", "2"))
        pair.theirs.wait({1: len(told[1]) + 2})  # the first of these may be from before the last put
        assert (told[1][0], told[1][-1]) == (created, *watch_stream.notices(pair.stream, pair.store))
        assert told[0] == pair.told[0]
