"""Watches: turn events of the store into events about objects.

start = yield from perform(request, clock)      # `request` is a `Watch`
watch = yield start.create
while True:
    for response in (yield watch):
        changes = events(request, response)
"""

from raft_lab.base.values import Value
from raft_lab.kube.api.errors import ApiError, expired, store_failed
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.api.reads import key_range, parse_resource_version, read
from raft_lab.kube.api.requests import Object, Watch
from raft_lab.kube.api.selectors import Test, selector
from raft_lab.kv.clients.clients import Program
from raft_lab.kv.protocol.requests import Event, Range, WatchCreate, WatchResponse


class WatchStart(Value):
    """The beginning of a watch."""

    events: tuple[Object, ...]  # the first events, to send at once
    create: WatchCreate  # the watch of the store that continues from there


def start_watch(request: Watch) -> Program:
    """Begin a watch after a resourceVersion, or with all existing objects. The program returns a `WatchStart`."""
    wanted = selector(kind_of(request.resource), request.label_selector, request.field_selector)
    key, end = key_range(request)
    after = parse_resource_version(request.resource_version)
    first: list[Object] = []
    if after == 0 or request.initial_events:
        found = yield from read(Range(key, end), request.resource_version)
        first = [_change("ADDED", obj) for kv in found.kvs if wanted(obj := from_store(kv))]
        after = found.revision
    if request.initial_events and request.bookmarks:
        first.append(bookmark(request, after, ends_initial_events=True))
    return WatchStart(tuple(first), WatchCreate(key, end, after + 1, prev_kv=True, progress_notify=request.bookmarks))


def events(request: Watch, response: WatchResponse) -> tuple[Object, ...]:
    """Return the events for a response of the store.

    With selectors, an object that no longer matches is reported as deleted, and one that matches now as added.
    """
    if response.compact_revision:
        return (error_event(expired("The resourceVersion for the provided watch is too old.")),)
    if response.canceled:
        return (error_event(store_failed(response.cancel_reason or "the watch was canceled")),)
    wanted = selector(kind_of(request.resource), request.label_selector, request.field_selector)
    return tuple(change for event in response.events if (change := _change_of(event, wanted)))


def bookmark(request: Watch, revision: int, *, ends_initial_events: bool = False) -> Object:
    """Return an event that only reports a resourceVersion: the client has seen all changes up to it."""
    kind = kind_of(request.resource)
    meta: Object = {"resourceVersion": str(revision), "creationTimestamp": None}
    if ends_initial_events:
        meta["annotations"] = {"k8s.io/initial-events-end": "true"}
    return _change("BOOKMARK", {"kind": kind.name, "apiVersion": kind.api_version, "metadata": meta})


def error_event(error: ApiError) -> Object:
    """Return the event that ends a watch with an error."""
    return _change("ERROR", error.status())


def _change_of(event: Event, wanted: Test) -> Object | None:
    revision = event.kv.mod_revision
    now = from_store(event.kv) if event.type == "PUT" else None
    before = from_store(event.prev_kv, revision) if event.prev_kv is not None else None
    if before is None and event.kv.create_revision != revision:
        if now is None:
            return error_event(store_failed(f"what was deleted at revision {revision} is compacted away"))
        before = now  # the previous value was compacted
    is_meant, was_meant = now is not None and wanted(now), before is not None and wanted(before)
    if is_meant:
        return _change("MODIFIED" if was_meant else "ADDED", now)
    return _change("DELETED", before) if was_meant else None


def _change(type: str, obj: Object | None) -> Object:
    return {"type": type, "object": obj}
