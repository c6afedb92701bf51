"""The record of a leader election, and its forms in a Lease and in an annotation."""

import json
from collections.abc import Callable, Mapping
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.fields import parse_time, print_micro_time, print_time

ANNOTATION = "control-plane.alpha.kubernetes.io/leader"
"""The annotation of an Endpoints or ConfigMap object that contains the record (`LeaderElectionRecordAnnotationKey`)."""


class BadRecord(RaftLabError):
    """The value is not the record of an election."""


class LeaderElectionRecord(Value):
    """The leader, and when it acquired and renewed its lease (client-go's type of this name).

    Attributes:
        holder_identity: the leader; "" if the lease is free.
        lease_duration_seconds: how long other candidates wait after a change before they take the lease.
        acquire_time_us: when the leader acquired the lease, by its own wall clock, in microseconds since 1970.
        renew_time_us: when the leader last renewed the lease, by the same clock. Nobody compares it with a clock.
        leader_transitions: how often the lease has gone to another holder.
        strategy: how the leader is chosen in a coordinated election; "" in other elections.
        preferred_holder: who should get the lease in a coordinated election.
    """

    holder_identity: str = ""
    lease_duration_seconds: int = 0
    acquire_time_us: int | None = None
    renew_time_us: int | None = None
    leader_transitions: int = 0
    strategy: str = ""
    preferred_holder: str = ""


def _parsed(text: object) -> int | None:
    if text is None:
        return None
    try:
        return parse_time(text if isinstance(text, str) else repr(text))
    except ApiError:
        raise BadRecord(f"{text!r} is no time such as 2019-02-27T18:00:00Z"[:200]) from None


def _fields(record: LeaderElectionRecord, transitions: str, printed: Callable[[int], str]) -> dict[str, Any]:
    """Return the record's fields in client-go's order. The last two are only there in coordinated elections."""
    times = [None if us is None else printed(us) for us in (record.acquire_time_us, record.renew_time_us)]
    fields = {
        "holderIdentity": record.holder_identity,
        "leaseDurationSeconds": record.lease_duration_seconds,
        "acquireTime": times[0],
        "renewTime": times[1],
        transitions: record.leader_transitions,
    }
    more = {"strategy": record.strategy, "preferredHolder": record.preferred_holder}
    return {**fields, **{name: value for name, value in more.items() if value}}


def spec_of(record: LeaderElectionRecord) -> dict[str, Any]:
    """Return the record as the `spec` of a Lease (client-go's LeaderElectionRecordToLeaseSpec)."""
    return _fields(record, "leaseTransitions", print_micro_time)


def of_spec(spec: Mapping[str, Any]) -> LeaderElectionRecord:
    """Return the record in the `spec` of a Lease. Missing fields are empty."""
    return _record(spec, "leaseTransitions")


def annotation_of(record: LeaderElectionRecord) -> str:
    """Return the record as the text of an annotation: JSON in client-go's order, with times in whole seconds."""
    return json.dumps(_fields(record, "leaderTransitions", print_time), separators=(",", ":"))


def of_annotation(text: str) -> LeaderElectionRecord:
    """Return the record in the text of an annotation."""
    try:
        parts = json.loads(text)
    except ValueError as error:
        raise BadRecord(f"the annotation {ANNOTATION} is not JSON: {error}") from None
    if not isinstance(parts, dict):
        raise BadRecord(f"the annotation {ANNOTATION} holds no record but {text!r}"[:200])
    return _record(parts, "leaderTransitions")


def _record(parts: Mapping[str, Any], transitions: str) -> LeaderElectionRecord:
    holder, strategy, preferred = (_part(parts, name, "") for name in ("holderIdentity", "strategy", "preferredHolder"))
    duration, changes = (_part(parts, name, 0) for name in ("leaseDurationSeconds", transitions))
    acquired, renewed = (_parsed(parts.get(name)) for name in ("acquireTime", "renewTime"))
    return LeaderElectionRecord(holder, duration, acquired, renewed, changes, strategy, preferred)


def _part(parts: Mapping[str, Any], name: str, usual: Any) -> Any:
    value = parts.get(name)
    if value is None:
        return usual
    if type(value) is not type(usual):
        raise BadRecord(f"{name} must be {'text' if usual == '' else 'a whole number'}, not {value!r}"[:200])
    return value
