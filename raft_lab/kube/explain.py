"""Explain the record of a leader election, field by field: `print(explain(annotation))`."""

import json
import tomllib
from collections.abc import Mapping
from html import escape
from pathlib import Path
from typing import Any, TypeAlias

from raft_lab.base.values import Value
from raft_lab.kube.records import (
    ANNOTATION,
    TRANSITIONS_IN_ANNOTATION,
    TRANSITIONS_IN_SPEC,
    BadRecord,
    LeaderElectionRecord,
    of_annotation,
    of_spec,
)

Row: TypeAlias = tuple[str, str, str]
_Json: TypeAlias = Mapping[str, Any]

_WORDS: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


class Explanation(Value):
    """The meaning of a record, which a notebook shows as a table.

    Attributes:
        record: the record that is explained.
        rows: for each field its name, its value in JSON, and its meaning.
    """

    record: LeaderElectionRecord
    rows: tuple[Row, ...]

    def __str__(self) -> str:
        name_width = max(len(name) for name, _, _ in self.rows)
        value_width = max(len(value) for _, value, _ in self.rows)
        return "\n".join(f"{name:{name_width}}  {value:{value_width}}  {words}" for name, value, words in self.rows)

    def _repr_html_(self) -> str:
        rows = (
            f'<tr><th scope="row" style="text-align: left">{escape(name)}</th>'
            f'<td style="text-align: left"><code style="white-space: nowrap">{escape(value)}</code></td>'
            f'<td style="text-align: left">{escape(words)}</td></tr>'
            for name, value, words in self.rows
        )
        return f"<table>{''.join(rows)}</table>"


def explain(given: str | Mapping[str, Any]) -> Explanation:
    """Explain the record of a leader election, field by field.

    Args:
        given: a Lease, an Endpoints object or a ConfigMap with the record, or only the text of the annotation.

    Raises:
        BadRecord: `given` contains no record, or a malformed one.

    Example:
        >>> from raft_lab.kube import explain
        >>> print(explain({"spec": {"holderIdentity": "pod-a", "leaseTransitions": 2}}))
        holderIdentity    "pod-a"  who leads, usually the name of a pod
        leaseTransitions  2        how many times the lease has moved to another holder
    """
    if isinstance(given, str):
        given = {"metadata": {"annotations": {ANNOTATION: given}}}
    if not isinstance(given, Mapping):
        raise BadRecord(f"explain takes an annotation or a Kubernetes object, not {given!r}"[:200])
    metadata = given.get("metadata") or {}
    if "spec" in given or given.get("kind") == "Lease":
        spec = given.get("spec") or {}
        return _explanation(of_spec(spec), spec, TRANSITIONS_IN_SPEC, metadata)
    text = (metadata.get("annotations") or {}).get(ANNOTATION)
    if not isinstance(text, str):
        raise BadRecord(f"the object has no annotation {ANNOTATION}, so nobody has led yet")
    return _explanation(of_annotation(text), json.loads(text), TRANSITIONS_IN_ANNOTATION, metadata)


def _explanation(record: LeaderElectionRecord, fields: _Json, transitions_field: str, metadata: _Json) -> Explanation:
    """Return a row for each of the record's `fields` that is set, and for the object's resourceVersion."""
    values = {**fields, "resourceVersion": metadata.get("resourceVersion") or None}
    rows = [
        (name, json.dumps(values[name]), meaning)
        for name, meaning in _meanings(record, transitions_field).items()
        if values.get(name) is not None
    ]
    return Explanation(record, tuple(rows))


def _meanings(record: LeaderElectionRecord, transitions_field: str) -> dict[str, str]:
    """Return what each field means in this record, in the order of the rows."""
    since = ""
    if record.acquire_time_us is not None and record.renew_time_us is not None:
        since = _WORDS["since"].format(after=(record.renew_time_us - record.acquire_time_us) / 1e6)
    # The sidecar writes an annotation, and resets its number of transitions to 0 with every renewal.
    may_be_from_sidecar = transitions_field == TRANSITIONS_IN_ANNOTATION and record.leader_transitions == 0
    return {
        "holderIdentity": _WORDS["holderIdentity"] if record.holder_identity else _WORDS["no_holder"],
        "leaseDurationSeconds": _WORDS["leaseDurationSeconds"].format(seconds=record.lease_duration_seconds),
        "acquireTime": _WORDS["acquireTime"],
        "renewTime": _WORDS["renewTime"].format(since=since),
        transitions_field: _WORDS["no_transitions"] if may_be_from_sidecar else _WORDS["transitions"],
        "strategy": _WORDS["strategy"],
        "preferredHolder": _WORDS["preferredHolder"],
        "resourceVersion": _WORDS["resourceVersion"],
    }
