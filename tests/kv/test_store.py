"""The store alone: revisions, ranges, deletions, compaction, and what is refused."""

import pickle
from dataclasses import replace

import pytest

from raft_lab.kv.protocol import errors
from raft_lab.kv.protocol.keys import prefix_end
from raft_lab.kv.protocol.requests import (
    Barrier,
    Compaction,
    Compare,
    DeleteRange,
    LeaseGrant,
    Put,
    Range,
    SortOrder,
    SortTarget,
    Txn,
    WatchCreate,
)
from raft_lab.kv.protocol.responses import DeleteRangeResponse, KeyValue, Response
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store, store_of


def after(*requests, store=None):
    """The store after these requests."""
    store = store or Store()
    for request in requests:
        store, _ = apply(store, request)
    return store


def asked(store, request):
    return apply(store, request)[1]


def keys(response):
    return [kv.key.decode() for kv in response.kvs]


def test_the_first_write_makes_revision_2_and_a_read_none():
    store = after(Put("a", "1"), Range("a"))
    assert store.revision == 2


def test_a_key_counts_its_versions_until_it_is_deleted():
    store = after(Put("a", "1"), Put("b"), Put("a", "2"))
    assert asked(store, Range("a")).kvs == (KeyValue(b"a", b"2", create_revision=2, mod_revision=4, version=2),)
    again = after(DeleteRange("a"), Put("a", "3"), store=store)
    assert asked(again, Range("a")).kvs == (KeyValue(b"a", b"3", create_revision=6, mod_revision=6, version=1),)


def test_the_past_can_be_read_and_the_answer_names_the_present():
    store = after(Put("a", "old"), Put("a", "new"), DeleteRange("a"))
    then = asked(store, Range("a", revision=2))
    assert (then.kvs[0].value, then.revision) == (b"old", 4)


def test_deleting_nothing_makes_no_revision():
    store = after(Put("a"))
    assert apply(store, DeleteRange("b", prefix_end("b"))) == (store, DeleteRangeResponse(revision=2, deleted=0))


def test_a_prefix_is_a_range():
    store = after(*(Put(key) for key in ("app", "app/a", "app/b", "apq", "b")))
    assert keys(asked(store, Range("app/", prefix_end("app/")))) == ["app/a", "app/b"]


def test_a_range_may_be_sorted_cut_and_counted():
    store = after(Put("a", "3"), Put("b", "1"), Put("c", "2"))
    found = asked(store, Range("\0", "\0", limit=2, sort_order=SortOrder.DESCEND, sort_target=SortTarget.VALUE))
    assert (keys(found), found.more, found.count) == (["a", "c"], True, 3)


def test_compaction_forgets_what_was_overwritten_and_keeps_what_stands():
    store = after(Put("a", "1"), Put("b", "1"), Put("a", "2"), Put("c"), Compaction(4))
    assert asked(store, Range("b", revision=3)) == errors.COMPACTED
    assert keys(asked(store, Range("\0", "\0", revision=4))) == ["a", "b"]


def test_what_is_refused_changes_nothing():
    store = after(Put("a"), Put("a"), Compaction(2))
    refused = {
        Put(""): errors.EMPTY_KEY,
        Put("a", lease=5): errors.LEASE_NOT_FOUND,
        Put("x", ignore_value=True): errors.KEY_NOT_FOUND,
        Put("a", "v", ignore_value=True): errors.VALUE_PROVIDED,
        Put("a", lease=5, ignore_lease=True): errors.LEASE_PROVIDED,
        Put("a", bytes(2**21)): errors.TOO_LARGE,
        Range("a", revision=9): errors.FUTURE_REVISION,
        Range("a", revision=1): errors.COMPACTED,
        Compaction(2): errors.COMPACTED,
        Compaction(9): errors.FUTURE_REVISION,
    }
    assert {request: apply(store, request) for request in refused} == {
        request: (store, error) for request, error in refused.items()
    }


def test_a_refusal_keeps_no_stack_frames_alive():
    assert asked(Store(), Put("")).__traceback__ is None


def test_a_barrier_changes_nothing_and_reports_the_revision():
    store = after(Put("a"))
    assert apply(store, Barrier()) == (store, Response(revision=2))


def test_a_watch_is_not_a_request_to_the_store():
    with pytest.raises(TypeError, match=r"a request is one of .*Put.*, not WatchCreate"):
        apply(Store(), WatchCreate("a"))


@pytest.mark.parametrize(
    "txn_of",
    [
        lambda size: Txn([Compare("a")] * size),
        lambda size: Txn((), [Range("a")] * size),
        lambda size: Txn((), (), [Range("a")] * size),
        lambda size: Txn([Compare("a")] * size, [Range("a")] * 128, [Range("a")] * 128),
        lambda size: Txn([Compare("a")] * 100, (), [Txn((), [Range("a")] * (size - 100))]),
        lambda size: Txn((), [Txn((), [Txn([Compare("a")] * (size - 2))])]),
    ],
    ids=["conditions", "success", "failure", "all three", "nested", "nested twice"],
)
def test_a_transaction_may_have_128_operations_including_nested_ones(txn_of):
    assert asked(Store(), txn_of(128)).succeeded
    assert asked(Store(), txn_of(129)) == errors.TOO_MANY_OPS


def test_a_store_does_not_see_what_later_stores_have_written():
    early = after(Put("a", "1"), Put("a", "2"))
    one, other = after(Put("a", "one"), store=early), after(Put("a", "other"), store=early)
    assert [store.shown()["a"] for store in (early, one, other)] == ["2", "one", "other"]
    assert [after(Compaction(2), store=store).revision for store in (early, one)] == [3, 4]
    assert len(early.contents().changes) == 2


def test_the_state_before_a_revision_is_known_only_after_the_compacted_one():
    store = after(Put("a", "2"), Put("a", "3"), Put("a", "4"), Put("a", "5"), Compaction(3))
    before = [store.before(revision, b"a") for revision in (2, 3, 4, 5)]
    assert [kv and kv.value for kv in before] == [None, None, b"3", b"4"]


def test_revision_0_means_the_latest_one():
    store = after(Put("a", "1"), Put("a", "2"), Compaction(2))
    assert store.at(0).get(b"a").value == b"2"


def test_stores_are_equal_if_their_histories_are():
    histories = [[], [Compaction(0)], [LeaseGrant(5)], [Put("a")], [Put("b")], [Put("a"), DeleteRange("a")]]
    assert len({after(*history) for history in histories * 2}) == len(histories)
    assert [after(*history) == Store() for history in histories] == [True] + [False] * 5


def test_a_store_describes_itself_briefly():
    store = after(Put("b", "x y"), Put("a", "1"), Put("b", "x y"))
    assert str(store) == "2 keys at revision 4"
    assert str(after(LeaseGrant(5), LeaseGrant(5), store=store)) == "2 keys at revision 4, 2 leases"
    assert (store.shown(), store.shown(most=1)) == ({"a": "1", "b": "'x y'"}, {"a": "1"})


BUSY = after(
    LeaseGrant(10, id=7),
    Put("x"),
    Txn((), [Put("c", lease=7), DeleteRange("x"), Put("a")]),
    Txn((), [Put("d"), Put("b", lease=7)]),
    DeleteRange("a"),
)


def everything_in(store):
    """Return all that can be read from a store. `==` skips the keys of each revision, and the compacted deletions."""
    revisions = range(store.base_revision, store.revision + 1)
    return [(list(store.at(n)), store.events(n)) for n in revisions], store.keys, store.compacted, dict(store.leases)


@pytest.mark.parametrize("compactions", [[], [Compaction(3)], [Compaction(5)]], ids=["none", "partly", "all"])
def test_a_store_that_was_written_down_is_the_same_store(compactions):
    store = after(*compactions, store=BUSY)
    for copy in (store_of(store.contents()), pickle.loads(pickle.dumps(store))):
        assert copy == store
        assert everything_in(copy) == everything_in(store)


def test_a_store_from_before_compacted_deletions_were_saved_is_still_equal():
    store = after(Compaction(3), store=BUSY)
    assert store_of(replace(store.contents(), base_deletions=())) == store
