"""The server's side of watching: pure functions of a store and of what has been reported already.

As in etcd, a stream contains watchers. The store keeps nothing for them: it has its history, and each watcher knows how
far it has come. Call `poll` whenever the store has changed.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import count

from raft_lab.base.values import Value
from raft_lab.kv.protocol.requests import FROM_KEY, NODELETE, NOPUT, Event, WatchCreate, WatchResponse, span
from raft_lab.kv.store.encoding import event_size
from raft_lab.kv.store.store import Store

CATCH_UP = 1000  # a watcher that begins in the past receives up to this many relevant revisions in one response
LARGEST_MESSAGE = 2 * 2**20
"""In bytes: as in etcd, the largest request plus half a MiB. Larger responses are split if the watcher allows it."""


class Watcher(Value):
    """A watcher, and its progress."""

    id: int
    request: WatchCreate
    begin: bytes  # the first key of the range
    end: bytes | None  # the end of the range, or None if it has none
    next_revision: int  # the first revision that was not reported yet
    synced: bool  # whether it has caught up. From then on, it receives each revision separately.


class WatchStream(Value):
    """The watchers of one client."""

    watchers: tuple[Watcher, ...] = ()  # in order of creation
    next_id: int = 0  # the next watcher's id. Ids are never used again.
    # Watchers that ended because of a compaction. Their ids stay in use until the client cancels them.
    ended: tuple[int, ...] = ()


def create(stream: WatchStream, store: Store, request: WatchCreate) -> tuple[WatchStream, WatchResponse]:
    """Create a watcher. If the request is refused, the response is for watcher -1: created and canceled at once.

    A watcher with a negative start receives nothing from the past. If the store was compacted, it ends, since its start
    is lower. (etcd 3.6 refuses it immediately.)
    """
    key = request.key or b"\0"
    names = {*stream.ended, *(watcher.id for watcher in stream.watchers)}
    if request.range_end not in (b"", FROM_KEY) and request.range_end <= key:
        return stream, _refused(store, "mvcc: watcher range is empty")
    if request.watch_id and request.watch_id in names:
        return stream, _refused(store, "mvcc: duplicate watch ID provided on the WatchStream")
    name = request.watch_id or next(free for free in count(stream.next_id) if free not in names)
    next_id = stream.next_id if request.watch_id else name + 1
    start, now = request.start_revision, store.revision
    synced = start == 0 or start > now
    watcher = Watcher(name, request, *span(key, request.range_end), max(start, now + 1) if synced else start, synced)
    stream = replace(stream, watchers=(*stream.watchers, watcher), next_id=next_id)
    return stream, WatchResponse(now, name, created=True)


def _refused(store: Store, reason: str) -> WatchResponse:
    return WatchResponse(store.revision, -1, created=True, canceled=True, cancel_reason=reason)


def cancel(stream: WatchStream, store: Store, watch_id: int) -> tuple[WatchStream, tuple[WatchResponse, ...]]:
    """Cancel a watcher. If it does not exist, there is no response."""
    left = tuple(watcher for watcher in stream.watchers if watcher.id != watch_id)
    ended = tuple(name for name in stream.ended if name != watch_id)
    if len(left) == len(stream.watchers) and len(ended) == len(stream.ended):
        return stream, ()
    return replace(stream, watchers=left, ended=ended), (WatchResponse(store.revision, watch_id, canceled=True),)


def progress(store: Store) -> WatchResponse:
    """Answer a request for progress. etcd 3.5 and later first wait until all watchers have caught up."""
    return WatchResponse(store.revision, -1)


def notices(stream: WatchStream, store: Store) -> tuple[WatchResponse, ...]:
    """Return progress notifications for the watchers that asked for them and have caught up."""
    return tuple(
        WatchResponse(store.revision, watcher.id)
        for watcher in stream.watchers
        if watcher.request.progress_notify and watcher.next_revision == store.revision + 1
    )


def skip(stream: WatchStream, revision: int) -> WatchStream:
    """Return the stream after changes up to `revision`, none of which concerned its watchers."""
    moved = (replace(w, next_revision=max(w.next_revision, revision + 1)) for w in stream.watchers)
    return replace(stream, watchers=tuple(moved))


def poll(stream: WatchStream, store: Store) -> tuple[WatchStream, tuple[WatchResponse, ...]]:
    """Return everything that is new for the stream's watchers.

    A watcher that has caught up receives one response per revision. One that begins in the past receives up to 1000
    revisions in one response. One that begins before the last compaction is canceled.
    """
    told = [(watcher.id, *tell(watcher, store)) for watcher in stream.watchers]
    left = tuple(watcher for _, watcher, _ in told if watcher is not None)
    ended = (*stream.ended, *(name for name, watcher, _ in told if watcher is None))
    return replace(stream, watchers=left, ended=ended), tuple(r for *_, responses in told for r in responses)


def tell(watcher: Watcher, store: Store) -> tuple[Watcher | None, list[WatchResponse]]:
    """Return a watcher's new state and responses; see `poll`. The state is None if the watcher has ended."""
    now = store.revision
    if watcher.next_revision > now:
        return watcher, []
    if watcher.next_revision < store.compacted:
        return None, [WatchResponse(0, watcher.id, canceled=True, compact_revision=store.compacted)]
    begin = max(watcher.next_revision, store.base_revision) if watcher.next_revision > 0 else now + 1
    found = [events for revision in range(begin, now + 1) if (events := _concerning(watcher, store, revision))]
    told: list[WatchResponse] = []
    most = 1 if watcher.synced else CATCH_UP
    for start in range(0, len(found), most):
        news = _filtered(watcher, store, [event for events in found[start : start + most] for event in events])
        if news:
            whole = WatchResponse(news[0].kv.mod_revision if watcher.synced else now, watcher.id, events=tuple(news))
            told += fragments(whole) if watcher.request.fragment else (whole,)
    return replace(watcher, next_revision=now + 1, synced=True), told


def _concerning(watcher: Watcher, store: Store, revision: int) -> list[Event]:
    begin, end = watcher.begin, watcher.end
    return [e for e in store.events(revision) if begin <= e.kv.key and (end is None or e.kv.key < end)]


def _filtered(watcher: Watcher, store: Store, events: list[Event]) -> list[Event]:
    unwanted = {{NOPUT: "PUT", NODELETE: "DELETE"}.get(kind) for kind in watcher.request.filters}
    events = [event for event in events if event.type not in unwanted]
    if watcher.request.prev_kv:
        return [replace(event, prev_kv=store.before(event.kv.mod_revision, event.kv.key)) for event in events]
    return events


def fragments(response: WatchResponse, largest: int = LARGEST_MESSAGE) -> Iterator[WatchResponse]:
    """Split a response between events, into parts smaller than `largest` bytes. All but the last are marked."""
    part: list[Event] = []
    size = 0
    for event in response.events:
        more = event_size(event)
        if part and size + more >= largest:
            yield replace(response, events=tuple(part), fragment=True)
            part, size = [], 0
        part.append(event)
        size += more
    yield replace(response, events=tuple(part))
