"""The server's side of watching: pure functions of a store and of what has been reported already.

As in etcd, a stream contains watchers. The store keeps nothing for them: it has its history, and each watcher knows the
next revision to report. Call `poll` whenever the store has changed.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import chain, count

from raft_lab.base.values import Value
from raft_lab.kv.protocol.keys import FIRST_KEY, FROM_KEY, span
from raft_lab.kv.protocol.requests import NODELETE, NOPUT, WatchCreate
from raft_lab.kv.protocol.responses import Event, WatchResponse
from raft_lab.kv.store.encoding import event_size
from raft_lab.kv.store.store import Store

CATCH_UP = 1000
"""A watcher that begins in the past receives up to this many relevant revisions in one response."""
MAX_MESSAGE_BYTES = 2 * 2**20
"""In bytes: as in etcd, the largest request plus half a MiB. Larger responses are split if the watcher allows it."""

_NO_WATCHER = -1  # the `watch_id` of responses that are not for a particular watcher
_FILTERED_TYPES = {NOPUT: "PUT", NODELETE: "DELETE"}


class Watcher(Value):
    """A watcher, and its progress.

    Attributes:
        id: its id within the stream.
        request: the request that created it.
        begin: the first key of its range.
        end: the first key after its range, or None if the range has no end.
        next_revision: the first revision that was not reported yet.
        synced: whether it has caught up. From then on, it receives each revision separately.
    """

    id: int
    request: WatchCreate
    begin: bytes
    end: bytes | None
    next_revision: int
    synced: bool


class WatchStream(Value):
    """The watchers of one client.

    Attributes:
        watchers: the active watchers, in order of creation.
        next_id: the lowest id that the server may choose for the next watcher. It never chooses an id twice.
        ended: the ids of watchers that ended because of a compaction. They stay in use until the client cancels them.
    """

    watchers: tuple[Watcher, ...] = ()
    next_id: int = 0
    ended: tuple[int, ...] = ()


def create(stream: WatchStream, store: Store, request: WatchCreate) -> tuple[WatchStream, WatchResponse]:
    """Add a watcher to the stream. If the request is refused, the response says both "created" and "canceled".

    A watcher with a negative `start_revision` receives nothing from the past. If that number is below the compacted
    revision, `poll` cancels the watcher. (etcd 3.6 refuses it immediately.)
    """
    key = request.key or FIRST_KEY
    used_ids = {*stream.ended, *(watcher.id for watcher in stream.watchers)}
    has_end_key = request.range_end not in (b"", FROM_KEY)  # these two mean a single key, and a range without an end
    if has_end_key and request.range_end <= key:
        return stream, _refusal(store, "mvcc: watcher range is empty")
    if request.watch_id and request.watch_id in used_ids:
        return stream, _refusal(store, "mvcc: duplicate watch ID provided on the WatchStream")

    watch_id = request.watch_id
    if not watch_id:  # the client lets the server choose
        watch_id = next(number for number in count(stream.next_id) if number not in used_ids)
        stream = replace(stream, next_id=watch_id + 1)
    begin, end = span(key, request.range_end)
    starts_now = not request.start_revision
    next_revision = store.revision + 1 if starts_now else request.start_revision
    watcher = Watcher(watch_id, request, begin, end, next_revision, synced=next_revision > store.revision)
    return replace(stream, watchers=(*stream.watchers, watcher)), WatchResponse(store.revision, watch_id, created=True)


def _refusal(store: Store, reason: str) -> WatchResponse:
    return WatchResponse(store.revision, _NO_WATCHER, created=True, canceled=True, cancel_reason=reason)


def cancel(stream: WatchStream, store: Store, watch_id: int) -> tuple[WatchStream, tuple[WatchResponse, ...]]:
    """Remove a watcher from the stream. If it does not exist, there is no response."""
    if watch_id not in stream.ended and all(watcher.id != watch_id for watcher in stream.watchers):
        return stream, ()
    watchers = tuple(watcher for watcher in stream.watchers if watcher.id != watch_id)
    ended = tuple(ended_id for ended_id in stream.ended if ended_id != watch_id)
    return replace(stream, watchers=watchers, ended=ended), (WatchResponse(store.revision, watch_id, canceled=True),)


def progress(stream: WatchStream, store: Store) -> tuple[WatchResponse, ...]:
    """Answer a request for progress, after `poll`. If a watcher is ahead of the store, there is no response.

    A client resumes all its watchers after the revision in the response, so that watcher would get events twice.
    """
    if any(watcher.next_revision > store.revision + 1 for watcher in stream.watchers):
        return ()
    return (WatchResponse(store.revision, _NO_WATCHER),)


def notices(stream: WatchStream, store: Store) -> tuple[WatchResponse, ...]:
    """Return progress notifications for the watchers that asked for them and have caught up."""
    return tuple(
        WatchResponse(store.revision, watcher.id)
        for watcher in stream.watchers
        if watcher.request.progress_notify and watcher.next_revision == store.revision + 1
    )


def skip(stream: WatchStream, revision: int) -> WatchStream:
    """Return the stream after changes up to `revision`, none of which concerned its watchers."""
    watchers = [replace(watcher, next_revision=max(watcher.next_revision, revision + 1)) for watcher in stream.watchers]
    return replace(stream, watchers=tuple(watchers))


def poll(stream: WatchStream, store: Store) -> tuple[WatchStream, tuple[WatchResponse, ...]]:
    """Return the stream after it has reported everything that is new, and the responses that report it.

    A watcher that has caught up receives one response per revision. One that begins in the past receives up to
    `CATCH_UP` revisions in one response. One that begins before the last compaction is canceled.
    """
    watchers = []
    ended = list(stream.ended)
    responses = []
    for watcher in stream.watchers:
        if watcher.next_revision > store.revision:
            watchers.append(watcher)
        elif watcher.next_revision < store.compacted:
            ended.append(watcher.id)
            responses.append(WatchResponse(0, watcher.id, canceled=True, compact_revision=store.compacted))
        else:
            responses += _new_responses(watcher, store)
            watchers.append(replace(watcher, next_revision=store.revision + 1, synced=True))
    return replace(stream, watchers=tuple(watchers), ended=tuple(ended)), tuple(responses)


def _new_responses(watcher: Watcher, store: Store) -> Iterator[WatchResponse]:
    revisions = _unreported_revisions(watcher, store)
    batch_size = 1 if watcher.synced else CATCH_UP
    for start in range(0, len(revisions), batch_size):
        batch = chain.from_iterable(revisions[start : start + batch_size])
        events = _as_requested(batch, watcher.request, store)
        if not events:
            continue
        # As in etcd, a watcher that is still catching up is told the store's revision, and not that of the events.
        revision = events[0].kv.mod_revision if watcher.synced else store.revision
        response = WatchResponse(revision, watcher.id, events=events)
        if watcher.request.fragment:
            yield from fragments(response)
        else:
            yield response


def _unreported_revisions(watcher: Watcher, store: Store) -> list[list[Event]]:
    """Return the events in the watcher's range, as one list for each unreported revision that has any."""
    if watcher.next_revision <= 0:  # it was created with a negative start; see `create`
        return []
    numbers = range(max(watcher.next_revision, store.base_revision), store.revision + 1)
    revisions = (events_in_range(store, number, watcher.begin, watcher.end) for number in numbers)
    return [events for events in revisions if events]


def events_in_range(store: Store, revision: int, begin: bytes, end: bytes | None) -> list[Event]:
    """Return the events of a revision with begin <= key < end. If `end` is None, there is no upper limit."""
    return [event for event in store.events(revision) if begin <= event.kv.key and (end is None or event.kv.key < end)]


def _as_requested(events: Iterable[Event], request: WatchCreate, store: Store) -> tuple[Event, ...]:
    """Leave out the events that the request filters, and add the previous values if it asks for them."""
    unwanted_types = {_FILTERED_TYPES.get(number) for number in request.filters}
    wanted = [event for event in events if event.type not in unwanted_types]
    if request.prev_kv:
        return tuple(replace(event, prev_kv=store.before(event.kv.mod_revision, event.kv.key)) for event in wanted)
    return tuple(wanted)


def fragments(response: WatchResponse, largest: int = MAX_MESSAGE_BYTES) -> Iterator[WatchResponse]:
    """Split a response between events, into parts smaller than `largest` bytes. All but the last are marked."""
    part: list[Event] = []
    part_size = 0
    for event in response.events:
        size = event_size(event)
        if part and part_size + size >= largest:
            yield replace(response, events=tuple(part), fragment=True)
            part = []
            part_size = 0
        part.append(event)
        part_size += size
    yield replace(response, events=tuple(part))
