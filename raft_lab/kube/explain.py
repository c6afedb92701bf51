"""Explain the record of a leader election, field by field: `print(explain("lease.json"))`."""

import json
import tomllib
from collections.abc import Mapping
from html import escape
from importlib import import_module
from pathlib import Path

from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.values import Value
from raft_lab.kube.pasted.objects import HOW_TO_PRINT, PastedLock, locks_in, locks_in_text
from raft_lab.kube.pasted.texts import is_text, lines_in, names_a_file
from raft_lab.kube.records import (
    TRANSITIONS_IN_ANNOTATION,
    TRANSITIONS_IN_SPEC,
    BadRecord,
    LeaderElectionRecord,
    annotation_of,
)

Row = tuple[str, str, str]

_FILE_READER = "raft_lab.tools.lease.texts"
"""For files, `explain` is a lazy entry point of the lease tool, like `lease_report`. Objects and texts need no tool."""
_WORDS: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


class Explanation(Value):
    """The meaning of a record, which a notebook shows as a table.

    Attributes:
        record: the record that is explained; of a List, the first one.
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
        return f'<table class="{NO_FORMULAS}">{"".join(rows)}</table>'


def explain(given: object) -> Explanation:
    """Explain the record of a leader election, field by field. `lease_report` says what its durations lead to.

    Args:
        given: a Lease, an Endpoints object or a ConfigMap with the record, a List of these, or only the annotation.
            It may be a dict, the text that kubectl prints (JSON, YAML or `describe`), or a file with that text.
            For simulated pods, give `electors.annotation` or `electors.lease`.

    Raises:
        BadRecord: `given` contains no record, or a malformed one, or more than 5 million characters.
        ReplayError: a file cannot be read.

    Example:
        >>> from raft_lab.kube import explain
        >>> print(explain({"spec": {"holderIdentity": "pod-a", "leaseTransitions": 2}}))
        holderIdentity    "pod-a"  who leads, usually the name of a pod
        leaseTransitions  2        how many times the lease has moved to another holder
    """
    locks = _locks_in(given)
    rows: list[Row] = []
    for lock in locks:
        if len(locks) > 1 or lock.heartbeat_of:
            meaning = _WORDS["heartbeat"].format(owner=lock.heartbeat_of) if lock.heartbeat_of else _WORDS["name"]
            rows.append(("name", json.dumps(lock.name), meaning))
        rows += _rows(lock) or [("holderIdentity", "null", _WORDS["empty"])]
    return Explanation(locks[0].record, tuple(rows))


def _locks_in(given: object) -> list[PastedLock]:
    if isinstance(given, LeaderElectionRecord):  # client-go's type has the annotation's names for its fields
        return [PastedLock("", given, json.loads(annotation_of(given)), is_annotation=True)]
    if isinstance(given, Mapping | list):
        return locks_in([given])
    if not is_text(given):
        raise BadRecord(f"explain takes an annotation or a Kubernetes object, not {given!r}"[:200])
    locks: list[PastedLock]
    if names_a_file(given):
        locks = import_module(_FILE_READER).locks_in_files(given)
    else:
        locks = locks_in_text("\n".join(lines_in(given)))
    if not locks:
        raise BadRecord(f"the text holds no record of an election, in JSON or in YAML. {HOW_TO_PRINT}")
    return locks


def _rows(lock: PastedLock) -> list[Row]:
    """Return a row for each field of the record that is set, and for the object's resourceVersion."""
    values = {**lock.fields, "resourceVersion": lock.resource_version or None}
    transitions_field = TRANSITIONS_IN_ANNOTATION if lock.is_annotation else TRANSITIONS_IN_SPEC
    meanings = _meanings(lock.record, transitions_field)
    if lock.heartbeat_of:
        meanings = {"holderIdentity": _WORDS["heartbeat_holder"], "renewTime": _WORDS["heartbeat_time"]}
    return [
        (name, json.dumps(values[name]), meaning) for name, meaning in meanings.items() if values.get(name) is not None
    ]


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
