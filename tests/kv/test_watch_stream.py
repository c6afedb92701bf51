"""Watchers that fall behind, skip ahead or get large responses. `test_etcd_answers.py` has the everyday cases."""

import pytest

from kv.test_store import after
from raft_lab.kv.protocol.requests import NOPUT, Compaction, DeleteRange, Put, Txn, WatchCreate
from raft_lab.kv.protocol.responses import Event, KeyValue, WatchResponse
from raft_lab.kv.store import watch_stream
from raft_lab.kv.store.encoding import event_size
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.watch_stream import WatchStream, cancel, fragments, notices, poll, skip


def watching(store, *requests):
    """Return a stream with these watchers, which has not been polled yet."""
    stream = WatchStream()
    for request in requests:
        stream, _ = watch_stream.create(stream, store, request)
    return stream


def reported(stream, store):
    """Poll, and return the revision of each response together with the revisions of its events."""
    _, responses = poll(stream, store)
    return [(response.revision, [event.kv.mod_revision for event in response.events]) for response in responses]


AT_3 = after(Put("a"), Put("a"))
AT_6 = after(Put("a"), Put("a"), Put("b"), store=AT_3)


@pytest.mark.parametrize(
    ("start", "expected"),
    [
        (1, [(6, [2, 3, 4, 5])]),
        (3, [(6, [3, 4, 5])]),
        (0, [(4, [4]), (5, [5])]),
        (4, [(4, [4]), (5, [5])]),
        (5, [(5, [5])]),
        (6, []),
        (7, []),
    ],
)
def test_only_a_watcher_that_starts_in_the_past_gets_several_revisions_in_one_response(start, expected):
    assert reported(watching(AT_3, WatchCreate("a", start_revision=start)), AT_6) == expected


def test_a_watcher_that_has_caught_up_gets_each_new_revision_once_and_separately():
    stream, _ = poll(watching(AT_3, WatchCreate("a", start_revision=2)), AT_3)
    assert reported(stream, AT_3) == []
    assert reported(stream, AT_6) == [(4, [4]), (5, [5])]


def test_a_watcher_of_the_future_keeps_its_start_while_it_waits():
    stream, _ = poll(watching(Store(), WatchCreate("a", start_revision=5)), AT_3)
    assert reported(stream, AT_6) == [(5, [5])]


def test_a_filtered_revision_does_not_hide_the_later_ones():
    stream = watching(AT_3, WatchCreate("a", filters=[NOPUT]))
    assert reported(stream, after(DeleteRange("a"), store=AT_6)) == [(7, [7])]


def test_a_watcher_catches_up_by_a_thousand_revisions_that_concern_it():
    store = after(Txn((), [Put("a"), Put("b")]), Put("other"), *[Put("a")] * 1000)
    stream = watching(store, WatchCreate("a", "c", start_revision=1))
    assert reported(stream, store) == [(1003, [2, 2, *range(4, 1003)]), (1003, [1003])]


def test_a_compaction_cancels_only_the_watchers_that_would_miss_a_revision():
    stream = watching(AT_3, WatchCreate("a", start_revision=4), WatchCreate("a", start_revision=5))
    store = after(Compaction(5), store=AT_6)
    stream, (canceled, continued) = poll(stream, store)
    assert canceled == WatchResponse(watch_id=0, canceled=True, compact_revision=5)
    assert continued == WatchResponse(5, 1, events=(Event("PUT", KeyValue(b"a", b"", 2, 5, 4)),))
    assert reported(stream, after(Put("a"), store=store)) == [(7, [7])]


def test_canceling_one_ended_watcher_keeps_the_others():
    store = after(Compaction(3), store=AT_3)
    stream, _ = poll(watching(store, *[WatchCreate("a", start_revision=2)] * 3), store)
    stream, _ = cancel(stream, store, 1)
    assert [len(cancel(stream, store, watch_id)[1]) for watch_id in (0, 1, 2)] == [1, 0, 1]


@pytest.mark.parametrize("later", [[], [Put("x")]], ids=["at once", "after another write"])
def test_a_watcher_of_the_compacted_revision_gets_its_puts_and_deletions_in_order(later):
    store = after(Put("a"), Put("x"), Txn((), [Put("c", "1"), DeleteRange("a"), Put("b", "2")]), Compaction(4), *later)
    _, [response] = poll(watching(store, WatchCreate("a", "d", start_revision=4, prev_kv=True)), store)
    assert response.events == (
        Event("PUT", KeyValue(b"c", b"1", 4, 4, 1)),
        Event("DELETE", KeyValue(b"a", mod_revision=4)),
        Event("PUT", KeyValue(b"b", b"2", 4, 4, 1)),
    )


def test_progress_goes_to_the_watchers_that_asked_for_it_and_have_caught_up():
    asking = [WatchCreate("a", start_revision=start, progress_notify=True) for start in (3, 4, 5)]
    stream = watching(AT_3, *asking, WatchCreate("a"))
    assert notices(stream, AT_3) == (WatchResponse(3, watch_id=1),)
    stream, _ = poll(stream, AT_3)
    assert notices(stream, AT_3) == (WatchResponse(3, watch_id=0), WatchResponse(3, watch_id=1))


@pytest.mark.parametrize(("start", "expected"), [(0, [3, 4, 5]), (3, [3, 4, 5]), (4, [4, 5])])
def test_skipping_moves_a_watcher_past_a_revision_but_never_back(start, expected):
    stream = skip(watching(Store(), WatchCreate("a", start_revision=start)), 2)
    assert [revision for revision, _ in reported(stream, AT_6)] == expected


EVENTS = tuple(Event("PUT", KeyValue(key, b"value")) for key in (b"a", b"b", b"c", b"d", b"e"))
SIZE = event_size(EVENTS[0])


@pytest.mark.parametrize(
    ("largest", "lengths"),
    [
        (1, [1, 1, 1, 1, 1]),
        (2 * SIZE, [1, 1, 1, 1, 1]),
        (2 * SIZE + 1, [2, 2, 1]),
        (5 * SIZE, [4, 1]),
        (5 * SIZE + 1, [5]),
    ],
)
def test_fragments_are_as_full_as_possible_and_never_empty(largest, lengths):
    parts = list(fragments(WatchResponse(9, 3, events=EVENTS), largest))
    assert [len(part.events) for part in parts] == lengths
    assert tuple(event for part in parts for event in part.events) == EVENTS
    assert [part.fragment for part in parts] == [True] * (len(parts) - 1) + [False]
    assert {(part.revision, part.watch_id) for part in parts} == {(9, 3)}


@pytest.mark.parametrize(
    ("size", "allowed", "lengths"), [(2**20 - 100, True, [2]), (2**20, True, [1, 1]), (2**20, False, [2])]
)
def test_a_response_of_2_mib_is_split_if_the_watcher_allows_it(size, allowed, lengths):
    store = after(Put("a", bytes(size)), Put("a", bytes(size)))
    _, responses = poll(watching(store, WatchCreate("a", start_revision=1, fragment=allowed)), store)
    assert [len(response.events) for response in responses] == lengths


@pytest.mark.parametrize(("start", "revisions"), [(0, [3]), (4, [3]), (5, [])])
def test_progress_never_moves_a_watch_back(start, revisions):
    stream = watching(AT_3, WatchCreate("a"), WatchCreate("a", start_revision=start))
    assert [response.revision for response in watch_stream.progress(stream, AT_3)] == revisions
