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
from raft_lab.kube.api.selectors import Selector, selector
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.requests import Range, WatchCreate
from raft_lab.kv.protocol.responses import Event, WatchResponse


class WatchStart(Value):
    """The beginning of a watch."""

    events: tuple[Object, ...]  # the first events, to send at once
    create: WatchCreate  # the watch of the store that continues from there


def start_watch(request: Watch) -> Program:
    """Begin a watch after a resourceVersion, or with all existing objects. The program returns a `WatchStart`."""
    is_selected = selector(kind_of(request.resource), request.label_selector, request.field_selector)
    key, end = key_range(request)
    revision = parse_resource_version(request.resource_version)
    first_events: list[Object] = []
    names_no_revision = revision == 0  # the resourceVersion is "" or "0"
    if names_no_revision or request.initial_events:
        existing = yield from read(Range(key, end), request.resource_version)
        objects = map(from_store, existing.kvs)
        first_events = [_event("ADDED", obj) for obj in objects if is_selected(obj)]
        revision = existing.revision
    if request.initial_events and request.bookmarks:
        first_events.append(bookmark(request, revision, ends_initial_events=True))
    first_unseen_revision = revision + 1
    store_watch = WatchCreate(key, end, first_unseen_revision, prev_kv=True, progress_notify=request.bookmarks)
    return WatchStart(tuple(first_events), store_watch)


def events(request: Watch, response: WatchResponse) -> tuple[Object, ...]:
    """Return the events of the API for a response of the store's watch.

    With selectors, an object that no longer matches is reported as deleted, and one that matches now as added.

    Args:
        request: the watch that the client asked for.
        response: a response to the `create` of that request's `WatchStart`.

    Returns:
        Dicts with a "type" ("ADDED", "MODIFIED", "DELETED" or "ERROR") and an "object". An "ERROR" ends the watch.

    Raises:
        ApiError: a watched key contains something other than an object of Kubernetes.
    """
    if response.compact_revision:
        return (error_event(expired("The resourceVersion for the provided watch is too old.")),)
    if response.canceled:
        return (error_event(store_failed(response.cancel_reason or "the watch was canceled")),)
    is_selected = selector(kind_of(request.resource), request.label_selector, request.field_selector)
    changes = [_event_for(event, is_selected) for event in response.events]
    return tuple(change for change in changes if change is not None)


def bookmark(request: Watch, revision: int, *, ends_initial_events: bool = False) -> Object:
    """Return an event that only reports a resourceVersion: the client has seen all changes up to it."""
    kind = kind_of(request.resource)
    meta: Object = {"resourceVersion": str(revision), "creationTimestamp": None}
    if ends_initial_events:
        meta["annotations"] = {"k8s.io/initial-events-end": "true"}
    return _event("BOOKMARK", {"kind": kind.name, "apiVersion": kind.api_version, "metadata": meta})


def error_event(error: ApiError) -> Object:
    """Return the event that ends a watch with an error."""
    return _event("ERROR", error.status())


def _event_for(event: Event, is_selected: Selector) -> Object | None:
    """Return the API's event for an event of the store, or None if the object is not selected before or after it."""
    revision = event.kv.mod_revision
    after = from_store(event.kv) if event.type == "PUT" else None
    before = from_store(event.prev_kv, revision) if event.prev_kv is not None else None
    # Unless this event created the key, there was a previous value. If the store omits it, it was compacted.
    is_previous_compacted = before is None and event.kv.create_revision != revision
    if is_previous_compacted:
        if after is None:
            return error_event(store_failed(f"what was deleted at revision {revision} is compacted away"))
        before = after  # the best guess
    was_selected = before is not None and is_selected(before)
    if after is not None and is_selected(after):
        return _event("MODIFIED" if was_selected else "ADDED", after)
    return _event("DELETED", before) if was_selected else None


def _event(type: str, obj: Object | None) -> Object:
    return {"type": type, "object": obj}
