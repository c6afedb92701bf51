"""The locks of an election: its record in a Lease, or in an annotation of an Endpoints or ConfigMap object.

The API server knows nothing about elections. Locks only need it to refuse one of two concurrent writes (409): a create
if the object exists (AlreadyExists), and an update if the object has changed since it was read (Conflict).
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.kinds import KINDS
from raft_lab.kube.api.requests import Create, Get, Update
from raft_lab.kube.election.context import Ask, Context
from raft_lab.kube.records import ANNOTATION, LeaderElectionRecord, annotation_of, of_annotation, of_spec, spec_of
from raft_lab.kv.clients.process import Program


class LockError(RaftLabError):
    """The lock was used in the wrong order, or its type does not exist."""


@dataclass(eq=False)
class ObjectLock:
    """A lock that uses one object of the API. `get`, `create` and `update` are programs.

    This is a Lease of coordination.k8s.io/v1, the only lock in client-go since v0.28, or an annotation of an Endpoints
    object or a ConfigMap, as in client-go until v0.23.

    Attributes:
        resource: "leases", "endpoints" or "configmaps".
        namespace: the object's namespace.
        name: the object's name.
        identity: the identity that this candidate writes into the record.
        recorder: receives events, such as "pod-a became leader".
        timeout_us: the timeout of a request; None to use only its context.
        object: the object as it was last read or written. An update sends its resourceVersion. If an update fails, this
            stays unchanged, so every further update fails until the object is read again.
    """

    resource: str
    namespace: str
    name: str
    identity: str
    recorder: Callable[[str], None] = lambda _: None
    timeout_us: int | None = None
    object: dict[str, Any] | None = None

    def get(self, context: Context) -> Program:
        """Read the record. Return it, and its bytes, which show whether it has changed."""
        stored = yield self._ask(Get(self.resource, self.namespace, self.name), context)
        self.object = stored
        return self._record_in(stored)

    def create(self, context: Context, record: LeaderElectionRecord) -> Program:
        """Create the object with this record."""
        new = self._with_record({"metadata": {"name": self.name, "namespace": self.namespace}}, record)
        self.object = yield self._ask(Create(self.resource, self.namespace, new), context)

    def update(self, context: Context, record: LeaderElectionRecord) -> Program:
        """Replace the record that was last read or written."""
        if self.object is None:
            raise LockError(f"{self.resource.removesuffix('s')} not initialized, call get or create first")
        changed = self._with_record(self.object, record)
        self.object = yield self._ask(Update(self.resource, self.namespace, self.name, changed), context)

    def record_event(self, text: str) -> None:
        """Report an event of this candidate, such as "became leader"."""
        self.recorder(f"{self.identity} {text}")

    @property
    def resource_version(self) -> str:
        """The version of the object that was last read or written, or ""."""
        return str(self.object["metadata"].get("resourceVersion", "")) if self.object else ""

    def _record_in(self, stored: dict[str, Any]) -> tuple[LeaderElectionRecord, bytes]:
        """Return the record in an object, and its bytes."""
        if self.resource == "leases":
            record = of_spec(stored.get("spec") or {})
            return record, annotation_of(record).encode()  # in whole seconds, so two quick renewals look equal
        text = (stored["metadata"].get("annotations") or {}).get(ANNOTATION)
        if text is None:
            return LeaderElectionRecord(), b""
        return of_annotation(text), text.encode()

    def _with_record(self, before: dict[str, Any], record: LeaderElectionRecord) -> dict[str, Any]:
        kind = KINDS[self.resource]
        changed = {"apiVersion": kind.api_version, "kind": kind.name, **before}
        if self.resource == "leases":
            return {**changed, "spec": spec_of(record)}
        metadata = before["metadata"]
        annotations = {**(metadata.get("annotations") or {}), ANNOTATION: annotation_of(record)}
        return {**changed, "metadata": {**metadata, "annotations": annotations}}

    def _ask(self, request: Get | Create | Update, context: Context) -> Ask:
        return Ask(request, context if self.timeout_us is None else context.with_timeout(self.timeout_us))


UNKNOWN_LEADER = "leaderelection.k8s.io/unknown"


class MultiLock:
    """Two locks at once, to migrate from one type to another without ever having two leaders (v0.17 to v0.27).

    A candidate that holds only one of them does not lead. If two candidates hold one each, nobody leads until both
    records have expired.
    """

    def __init__(self, primary: "Lock", secondary: "Lock") -> None:
        self.primary = primary
        self.secondary = secondary
        self.identity: str = primary.identity

    def get(self, context: Context) -> Program:
        """Read both records. If their holders differ, the holder is `UNKNOWN_LEADER`."""
        record, raw = yield from self.primary.get(context)
        try:
            other, other_raw = yield from self.secondary.get(context)
        except ApiError as error:
            if error.reason == "NotFound" and record.holder_identity != self.identity:
                return record, raw  # held by an old elector, which knows only the primary lock
            raise
        if record.holder_identity != other.holder_identity:
            record = replace(record, holder_identity=UNKNOWN_LEADER)
            raw = annotation_of(record).encode()
        return record, raw + b"," + other_raw

    def create(self, context: Context, record: LeaderElectionRecord) -> Program:
        """Create both objects. The primary one may already exist."""
        try:
            yield from self.primary.create(context, record)
        except ApiError as error:
            if error.reason != "AlreadyExists":
                raise
        yield from self.secondary.create(context, record)

    def update(self, context: Context, record: LeaderElectionRecord) -> Program:
        """Update both objects. Create the secondary one if an old elector has left it out."""
        yield from self.primary.update(context, record)
        try:
            yield from self.secondary.get(context)
        except ApiError as error:
            if error.reason == "NotFound":  # like client-go, try the update after every other error
                yield from self.secondary.create(context, record)
                return
        yield from self.secondary.update(context, record)

    def record_event(self, text: str) -> None:
        self.primary.record_event(text)
        self.secondary.record_event(text)

    @property
    def resource_version(self) -> str:
        return self.secondary.resource_version


Lock = ObjectLock | MultiLock  # what an elector needs (client-go's resourcelock.Interface)


def reason_of(error: Exception) -> str:
    """Return why the API refused a request, such as "NotFound" or "Conflict"; "" for other errors."""
    return error.reason if isinstance(error, ApiError) else ""


LOCK_TYPES = ("leases", "endpoints", "configmaps", "endpointsleases", "configmapsleases")  # all that client-go has had


def new_lock(
    lock_type: str,
    namespace: str,
    name: str,
    identity: str,
    *,
    recorder: Callable[[str], None] = lambda _: None,
    timeout_us: int | None = None,
) -> Lock:
    """Return a lock of one of the `LOCK_TYPES`. `ObjectLock` explains the other arguments."""

    def lock_of(resource: str) -> ObjectLock:
        return ObjectLock(resource, namespace, name, identity, recorder, timeout_us)

    match lock_type:
        case "leases" | "endpoints" | "configmaps":
            return lock_of(lock_type)
        case "endpointsleases":
            return MultiLock(lock_of("endpoints"), lock_of("leases"))
        case "configmapsleases":
            return MultiLock(lock_of("configmaps"), lock_of("leases"))
    raise LockError(f"Invalid lock-type {lock_type}")
