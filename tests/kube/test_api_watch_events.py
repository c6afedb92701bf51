"""Where a watch begins, and which event of the API each event of etcd becomes."""

import json

import pytest

from kube.direct_store import DirectServer
from raft_lab.kube import Create, Watch, events
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.protocol.responses import Event, KeyValue, WatchResponse

WEB = Watch("leases", label_selector="app=web")


def summary(changes) -> list[str]:
    """Return the type, the label and the version of each event."""
    metadata = [(change["type"], change["object"]["metadata"]) for change in changes]
    return [f"{kind} {meta.get('labels', {}).get('app', '-')} {meta['resourceVersion']}" for kind, meta in metadata]


@pytest.mark.parametrize(
    ("options", "first_events", "start_revision"),
    [
        ({}, ["ADDED web 2"], 4),
        ({"resource_version": "0"}, ["ADDED web 2"], 4),
        ({"resource_version": "1"}, [], 2),
        ({"resource_version": "2", "bookmarks": True}, [], 3),
        ({"bookmarks": True}, ["ADDED web 2"], 4),
        ({"resource_version": "2", "initial_events": True}, ["ADDED web 2"], 4),
        ({"initial_events": True, "bookmarks": True}, ["ADDED web 2", "BOOKMARK - 3"], 4),
    ],
)
def test_a_watch_continues_right_after_its_version_or_after_the_existing_objects(options, first_events, start_revision):
    api = DirectServer()
    for app in ("web", "db"):
        api(Create("leases", "default", {"metadata": {"name": app, "labels": {"app": app}}}))

    start = api(Watch("leases", label_selector="app=web", **options))

    assert summary(start.events) == first_events
    assert start.create == WatchCreate(
        b"/registry/leases/", b"/registry/leases0", start_revision, prev_kv=True, progress_notify="bookmarks" in options
    )


def stored(app: str, revision: int, created: int = 3) -> KeyValue:
    value = json.dumps({"metadata": {"labels": {"app": app}}}).encode()
    return KeyValue(b"k", value, create_revision=created, mod_revision=revision, version=1)


DELETED = KeyValue(b"k", mod_revision=9)
CHANGES = {
    "created": (Event("PUT", stored("web", 9, created=9)), ["ADDED web 9"]),
    "created, not selected": (Event("PUT", stored("db", 9, created=9)), []),
    "changed": (Event("PUT", stored("web", 9), stored("web", 5)), ["MODIFIED web 9"]),
    "changed, never selected": (Event("PUT", stored("db", 9), stored("db", 5)), []),
    "selected from now on": (Event("PUT", stored("web", 9), stored("db", 5)), ["ADDED web 9"]),
    "no longer selected": (Event("PUT", stored("db", 9), stored("web", 5)), ["DELETED web 9"]),
    "deleted": (Event("DELETE", DELETED, stored("web", 5)), ["DELETED web 9"]),
    "deleted, not selected": (Event("DELETE", DELETED, stored("db", 5)), []),
    "changed, and the old value is compacted": (Event("PUT", stored("web", 9)), ["MODIFIED web 9"]),
}


@pytest.mark.parametrize("case", CHANGES)
def test_an_event_depends_on_whether_the_object_is_selected_before_and_after(case):
    event, wanted = CHANGES[case]
    assert summary(events(WEB, WatchResponse(events=(event,)))) == wanted


@pytest.mark.parametrize(
    ("response", "code", "message"),
    [
        (WatchResponse(canceled=True, compact_revision=5), 410, "too old"),
        (WatchResponse(canceled=True, cancel_reason="no leader"), 500, "no leader"),
        (WatchResponse(canceled=True), 500, "was canceled"),
        (WatchResponse(events=(Event("DELETE", DELETED),)), 500, "revision 9 is compacted"),
    ],
)
def test_a_watch_that_cannot_continue_ends_with_an_error(response, code, message):
    (error,) = events(WEB, response)

    assert (error["type"], error["object"]["code"]) == ("ERROR", code)
    assert message in error["object"]["message"]
