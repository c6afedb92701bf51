"""Explain the record of a leader election, field by field: `print(explain(annotation))`."""

import json
import tomllib
from collections.abc import Mapping
from html import escape
from pathlib import Path
from typing import Any, TypeAlias

from raft_lab.base.values import Value
from raft_lab.kube.records import ANNOTATION, BadRecord, LeaderElectionRecord, of_annotation, of_spec

Row: TypeAlias = tuple[str, str, str]
_Json: TypeAlias = Mapping[str, Any]


class Explanation(Value):
    """The meaning of a record. Each row contains the name of a field, its value in JSON, and its meaning."""

    record: LeaderElectionRecord
    rows: tuple[Row, ...]

    def __str__(self) -> str:
        widths = [max(len(row[column]) for row in self.rows) for column in (0, 1)]
        return "\n".join(f"{name:{widths[0]}}  {value:{widths[1]}}  {words}" for name, value, words in self.rows)

    def _repr_html_(self) -> str:
        cells = (
            f'<tr><th scope="row" style="text-align: left">{escape(name)}</th>'
            f'<td style="text-align: left"><code style="white-space: nowrap">{escape(value)}</code></td>'
            f'<td style="text-align: left">{escape(words)}</td></tr>'
            for name, value, words in self.rows
        )
        return f"<table>{''.join(cells)}</table>"


def explain(given: str | Mapping[str, Any]) -> Explanation:
    """Explain the record of a leader election: an annotation, or the Lease, Endpoints or ConfigMap with the record."""
    if isinstance(given, str):
        given = {"metadata": {"annotations": {ANNOTATION: given}}}
    if not isinstance(given, Mapping):
        raise BadRecord(f"explain takes an annotation or a Kubernetes object, not {given!r}"[:200])
    metadata = given.get("metadata") or {}
    if "spec" in given or given.get("kind") == "Lease":
        spec = given.get("spec") or {}
        return _explained(spec, of_spec(spec), "leaseTransitions", metadata)
    text = (metadata.get("annotations") or {}).get(ANNOTATION)
    if not isinstance(text, str):
        raise BadRecord(f"the object has no annotation {ANNOTATION}, so nobody has led yet")
    record = of_annotation(text)
    return _explained(json.loads(text), record, "leaderTransitions", metadata)


def _explained(parts: _Json, record: LeaderElectionRecord, transitions: str, metadata: _Json) -> Explanation:
    since = ""
    if record.acquire_time_us is not None and record.renew_time_us is not None:
        since = _SPECIAL["since"].format(after=(record.renew_time_us - record.acquire_time_us) / 1e6)
    words = {
        transitions if name == "transitions" else name: text.format(seconds=record.lease_duration_seconds, since=since)
        for name, text in _WORDS.items()
    }
    if not record.holder_identity:
        words["holderIdentity"] = _SPECIAL["no_holder"]
    if transitions == "leaderTransitions" and not record.leader_transitions:
        words[transitions] = _SPECIAL["no_transitions"]
    shown = {**parts, "resourceVersion": metadata.get("resourceVersion") or None}
    rows = [(name, json.dumps(shown[name]), words[name]) for name in words if shown.get(name) is not None]
    return Explanation(record, tuple(rows))


_WORDS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
_SPECIAL: dict[str, str] = _WORDS.pop("special")
