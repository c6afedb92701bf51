"""Observe an election from the store: who holds the lease, and who writes the guarded key."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import islice
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.api.requests import Create, Object, Patch, Update
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.guarded import Guarded
from raft_lab.kube.pods.pod import STORE, Call
from raft_lab.kube.pods.timeline import MAY, NAMED, Timeline
from raft_lab.kube.records import ANNOTATION, BadRecord, LeaderElectionRecord, of_annotation, of_spec
from raft_lab.kv.clients.clients import Clients
from raft_lab.kv.clients.process import NOBODY, Process, Program
from raft_lab.kv.protocol.keys import as_bytes
from raft_lab.kv.protocol.requests import WatchCreate, only_reads
from raft_lab.kv.protocol.responses import Event

LATEST_CALLS = 100  # among how many calls to look for the one that wrote a revision
_GENERATED_NAME = re.compile(r"^c\d+$")  # the name of a client that the user has not named, such as "c3"
_SESSION_NUMBER = re.compile(r" \d*-?\d+$")  # the end of a name such as "kubectl 2-5"


class LeaseVersion(Value):
    """One version of the lease, as the store has written it.

    Attributes:
        us: when it was written, in the cluster's time.
        revision: the revision of the store, which is the object's resourceVersion.
        record: the record of the election; None if the object was deleted, or has no valid record.
        writer: the pod that wrote it; "" for another client, such as kubectl.
        client: the name of that other client, if it is known.
    """

    us: int
    revision: int
    record: LeaderElectionRecord | None
    writer: str = ""
    client: str = ""

    def __repr__(self) -> str:
        holder = f"held by {self.record.holder_identity or 'nobody'}" if self.record else "no record"
        return f"<revision {self.revision} at {self.us / SECOND:.2f} s: {holder}>"


@dataclass(eq=False)
class Observer:
    """Watch the store, and learn from the API server what it has written, which is faster than the watch."""

    namespace: str
    election: str  # the name of the object that contains the record
    resource: str  # the plural of its kind: "leases", "endpoints" or "configmaps"
    guarded: Guarded
    timeline: Timeline  # records whom the lease names
    clients: Clients
    leases: list[LeaseVersion] = field(default_factory=list)

    def listen(self) -> None:
        """Start watching both keys."""
        lease_key = kind_of(self.resource).key(self.namespace, self.election)
        self.clients.begin(Process(NOBODY, _watch_key(lease_key, self._lease_changed)))
        self.clients.begin(Process(NOBODY, _watch_key(as_bytes(self.guarded.key), self._guarded_changed)))

    def server_answered(self, call: Call, outcome: Any) -> None:
        """Record the write if a call was about the guarded key or the lease."""
        request = call.request
        if call.to == STORE:
            self.guarded.record_answer(request, outcome)
        elif isinstance(request, Create | Update | Patch) and isinstance(outcome, dict):
            metadata = outcome["metadata"]
            written = (request.resource, metadata.get("namespace"), metadata["name"])
            if written == (self.resource, self.namespace, self.election):
                self._lease_written(int(metadata["resourceVersion"]), outcome, call.pod)

    def _lease_changed(self, event: Event) -> None:
        self._lease_written(event.kv.mod_revision, from_store(event.kv) if event.type == "PUT" else None)

    def _guarded_changed(self, event: Event) -> None:
        if event.type == "PUT":
            self.guarded.record_write(event.kv.value, event.kv.mod_revision)

    def _lease_written(self, revision: int, stored: Object | None, writer: str = "") -> None:
        """Record a version of the lease. `stored` is None if the object was deleted."""
        record = record_in(stored) if stored else None
        if self.leases and self.leases[-1].revision >= revision and not self._is_reused(revision, record):
            return  # the API server's answer and the watch both report the same write
        client = "" if writer else self._client_of(revision)
        self.leases.append(LeaseVersion(self.clients.now_us, revision, record, writer, client))
        self._mark_holder(record, revision)

    def _is_reused(self, revision: int, record: LeaderElectionRecord | None) -> bool:
        """Return whether this revision had another record before. That happens only after Raft has lost entries."""
        earlier = [version.record for version in self.leases[-LATEST_CALLS:] if version.revision == revision]
        return bool(earlier) and record not in earlier

    def _mark_holder(self, record: LeaderElectionRecord | None, revision: int) -> None:
        """Record that the lease names only this holder, and later that it has grown older than its duration."""
        now_us = self.clients.now_us
        for identity in self.timeline.now(NAMED):
            if record is None or identity != record.holder_identity:
                self.timeline.mark(now_us, identity, NAMED, False)
                self.timeline.mark(now_us, identity, MAY, False)
        if record is not None and record.holder_identity:
            self.timeline.mark(now_us, record.holder_identity, NAMED, True)
            self.timeline.mark(now_us, record.holder_identity, MAY, True)
            expires_us = now_us + record.lease_duration_seconds * SECOND
            self.clients.at(expires_us, lambda: self._lease_expired(revision, record.holder_identity))

    def _client_of(self, revision: int) -> str:
        """Return the name of the client that has just written this revision, or "" if it has no name of its own."""
        for asked in islice(reversed(self.clients.asked), LATEST_CALLS):
            if _wrote_revision(asked.call.request, asked.call.outcome, revision):
                return _chosen_name(asked.client)
        return ""

    def _lease_expired(self, revision: int, holder: str) -> None:
        """Record that this revision is older than its duration, unless a later write has replaced it."""
        if self.leases[-1].revision == revision:
            self.timeline.mark(self.clients.now_us, holder, MAY, False)


def _wrote_revision(request: Any, outcome: object, revision: int) -> bool:
    """Return whether a request to etcd wrote this revision. `outcome` may be any response, or an error."""
    if only_reads(request):
        return False
    if not getattr(outcome, "succeeded", True):  # only the response to a transaction has this field
        return False
    outcome_revision: int = getattr(outcome, "revision", 0)
    return outcome_revision == revision


def _chosen_name(client: str) -> str:
    """Return a client's name without its session number, or "" if the whole name was generated."""
    if _GENERATED_NAME.match(client):
        return ""
    return _SESSION_NUMBER.sub("", client)


def _watch_key(key: bytes, on_event: Callable[[Event], None]) -> Program:
    watch = yield WatchCreate(key)
    while True:
        for response in (yield watch):
            for event in response.events:
                on_event(event)


def record_in(stored: Object) -> LeaderElectionRecord | None:
    """Return the record in a Lease or in an annotation; None if there is no valid one."""
    try:
        if "spec" in stored:
            return of_spec(stored["spec"])
        text = (stored["metadata"].get("annotations") or {}).get(ANNOTATION)
        return None if text is None else of_annotation(text)
    except BadRecord:
        return None
