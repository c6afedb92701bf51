"""Observe an election from the store: who holds the lease, and who writes the guarded key."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import islice
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.api.objects import from_store, kind_of
from raft_lab.kube.api.requests import Create, Patch, Update
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.guarded import Guarded
from raft_lab.kube.pods.pod import Call
from raft_lab.kube.pods.timeline import MAY, Timeline
from raft_lab.kube.records import ANNOTATION, BadRecord, LeaderElectionRecord, of_annotation, of_spec
from raft_lab.kv.clients.clients import Clients, Process, Program
from raft_lab.kv.clients.process import NOBODY
from raft_lab.kv.protocol.requests import Event, WatchCreate, as_bytes, only_reads

LATEST_CALLS = 100  # among how many calls to look for the one that wrote a revision


class Lease(Value):
    """A version of the lease."""

    us: int  # when it was written
    revision: int  # the revision of the store, which is the object's resourceVersion
    record: LeaderElectionRecord | None  # None if the object was deleted
    writer: str = ""  # the pod that wrote it; "" for another client, such as kubectl
    client: str = ""  # the name of that other client, if it is known


@dataclass(eq=False)
class Observer:
    """Watch the store, and learn from the API server what it has written, which is faster than the watch."""

    place: tuple[str, str]  # the namespace and name of the election
    resource: str  # the plural of the object that contains the record: "leases", "endpoints" or "configmaps"
    guarded: Guarded
    timeline: Timeline  # records who holds a valid lease
    clients: Clients
    leases: list[Lease] = field(default_factory=list)

    def listen(self) -> None:
        """Start watching both keys."""
        lease = kind_of(self.resource).key(*self.place)
        self.clients.begin(Process(NOBODY, _watch_key(lease, self._lease_changed)))
        self.clients.begin(Process(NOBODY, _watch_key(as_bytes(self.guarded.key), self._guarded_changed)))

    def server_answered(self, call: Call, outcome: Any) -> None:
        """Record the write if a call was about the guarded key or the lease."""
        request = call.request
        if call.to == "store":
            self.guarded.record_answer(request, outcome)
        elif isinstance(request, Create | Update | Patch) and isinstance(outcome, dict):
            metadata = outcome["metadata"]
            if (request.resource, metadata.get("namespace"), metadata["name"]) == (self.resource, *self.place):
                self._lease_written(int(metadata["resourceVersion"]), outcome, call.pod)

    def _lease_changed(self, event: Event) -> None:
        self._lease_written(event.kv.mod_revision, from_store(event.kv) if event.type == "PUT" else None)

    def _guarded_changed(self, event: Event) -> None:
        if event.type == "PUT":
            self.guarded.record_write(event.kv.value, event.kv.mod_revision)

    def _lease_written(self, revision: int, found: dict[str, Any] | None, writer: str = "") -> None:
        if self.leases and self.leases[-1].revision >= revision:
            return
        now, record = self.clients.now_us, _record_in(found) if found else None
        self.leases.append(Lease(now, revision, record, writer, "" if writer else self._client_of(revision)))
        for who in self.timeline.now(MAY):
            if record is None or who != record.holder_identity:
                self.timeline.mark(now, who, MAY, False)
        if record is not None and record.holder_identity:
            self.timeline.mark(now, record.holder_identity, MAY, True)
            ends = now + record.lease_duration_seconds * SECOND
            self.clients.at(ends, lambda: self._lease_expired(revision, record.holder_identity))

    def _client_of(self, revision: int) -> str:
        """Return the name of the client that has just written this revision, or "" if it has no name of its own."""
        for asked in islice(reversed(self.clients.asked), LATEST_CALLS):
            told = asked.call.outcome
            wrote = not only_reads(asked.call.request) and getattr(told, "succeeded", True)
            if wrote and getattr(told, "revision", 0) == revision:
                return re.sub(r"^c\d+$| \d*-?\d+$", "", asked.client)
        return ""

    def _lease_expired(self, revision: int, holder: str) -> None:
        if self.leases[-1].revision == revision:
            self.timeline.mark(self.clients.now_us, holder, MAY, False)


def _watch_key(key: bytes, tell: Callable[[Event], None]) -> Program:
    watch = yield WatchCreate(key)
    while True:
        for response in (yield watch):
            for event in response.events:
                tell(event)


def _record_in(found: dict[str, Any]) -> LeaderElectionRecord | None:
    try:
        if "spec" in found:
            return of_spec(found["spec"])
        text = (found["metadata"].get("annotations") or {}).get(ANNOTATION)
        return None if text is None else of_annotation(text)
    except BadRecord:
        return None
