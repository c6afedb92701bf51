"""Find the records of elections in what kubectl prints: JSON, YAML or `describe`, of one object or of a List."""

import json
import re
from collections.abc import Iterable, Mapping
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.pasted.described import described_in
from raft_lab.kube.pasted.documents import Pasted, parts_of
from raft_lab.kube.records import (
    ANNOTATION,
    TRANSITIONS_IN_ANNOTATION,
    BadRecord,
    LeaderElectionRecord,
    heartbeat_named,
    of_annotation,
    of_spec,
)

MAX_TEXT_CHARS = 5_000_000  # the Leases of 5,000 nodes fit
HOW_TO_PRINT = "`kubectl get lease NAME -n NAMESPACE -o yaml` prints a Lease"

_Json = Mapping[str, Any]

_LIKE_A_RECORD = re.compile(r"""holderIdentity|leaseDurationSeconds|kind"?: ["']?Lease\b""")
_COMPLETE_FIELD = re.compile(r'"\w{1,30}":(?:"[^"]{0,300}"|\d{1,18}(?=[,}]))')
_TABLE_HEADING = re.compile(r"\bNAME +HOLDER +AGE\b")


class PastedLock(Value):
    """An object with the record of an election.

    Attributes:
        name: "namespace/name", or as much of it as the text shows.
        record: the record.
        fields: the record's fields, as they were written.
        is_annotation: whether the record is an annotation, and not the `spec` of a Lease.
        resource_version: the object's version, or "".
        heartbeat_of: "a node", "an API server" or "its holder" if the Lease only shows that this one is alive; "" for
            an election.
    """

    name: str
    record: LeaderElectionRecord
    fields: _Json
    is_annotation: bool = False
    resource_version: str = ""
    heartbeat_of: str = ""


def locks_in_text(text: str) -> list[PastedLock]:
    """Return the objects with a record in a text, or [] if the text has no Kubernetes object.

    Raises:
        BadRecord: an object or its record is malformed, no object has a record, or the text is too long.
    """
    return locks_among(parts_in(text))


def parts_in(text: str) -> Pasted:
    """Return the documents and the other lines of a text. What `describe` prints about a record becomes a document.

    Raises:
        BadRecord: the text is too long.
    """
    if len(text) > MAX_TEXT_CHARS:
        raise BadRecord(f"the text has more than {MAX_TEXT_CHARS:,} characters. {HOW_TO_PRINT}")
    described = described_in(text)
    return Pasted(described, [], []) if described else parts_of(text)


def locks_among(parts: Pasted) -> list[PastedLock]:
    """Return the objects with a record among the parts of a text. The errors are those of `locks_in_text`."""
    for damaged in parts.damaged:
        if _LIKE_A_RECORD.search(damaged.text):
            raise BadRecord(damaged.problem)
    documents = [document for document in map(_without_heading, parts.documents) if _is_ours(document)]
    if not documents and any(map(_TABLE_HEADING.search, parts.other_lines)):
        raise BadRecord(f"kubectl's table shows neither times nor durations. {HOW_TO_PRINT}")
    return locks_in(documents) if documents else []


def locks_in(documents: Iterable[Any]) -> list[PastedLock]:
    """Return the objects with a record among some objects and Lists.

    Raises:
        BadRecord: an object or its record is malformed, or no object has a record.
    """
    objects = [item for document in documents for item in _items(document)]
    if not objects:
        raise BadRecord(f"the List is empty. {HOW_TO_PRINT}")
    locks = [lock for lock in map(_lock_in, objects) if lock is not None]
    if not locks:
        raise BadRecord(
            f"this is no Lease, and it has no annotation {ANNOTATION}. Either nobody has led yet, or the election "
            f"uses another object. {HOW_TO_PRINT}"
        )
    return locks


def _without_heading(document: Any) -> Any:
    """Return an object that was indented below a line such as "Output:", which YAML takes for its key."""
    values = list(document.values()) if isinstance(document, Mapping) else []
    is_below_a_heading = len(values) == 1 and isinstance(values[0], Mapping) and "kind" in values[0]
    return values[0] if is_below_a_heading else document


def _is_ours(value: object) -> bool:
    """Return whether a value is a Kubernetes object, a list of them, or a record by itself."""
    if isinstance(value, list):
        return any(isinstance(item, Mapping) and _is_ours(item) for item in value)
    marks = {"metadata", "spec", "items", "annotations", ANNOTATION, "holderIdentity", "leaseDurationSeconds"}
    return isinstance(value, Mapping) and not marks.isdisjoint(value)


def _items(document: Any) -> list[Any]:
    items = document.get("items", [document]) if isinstance(document, Mapping) else document
    return list(items) if isinstance(items, list | tuple) else []


def _lock_in(item: object) -> PastedLock | None:
    if not isinstance(item, Mapping):
        what = "an item of the list" if isinstance(item, str | list) else f"{item!r:.100}"  # text may be a secret
        raise BadRecord(f"{what} is not a Kubernetes object")
    metadata = _part(item, "metadata")
    name = str(metadata.get("name") or "")
    if name and metadata.get("namespace"):
        name = f"{metadata['namespace']}/{name}"
    version = str(metadata.get("resourceVersion") or "")

    annotations = _part(metadata, "annotations") or _part(item, "annotations") or item  # people paste only a part
    annotation = annotations.get(ANNOTATION)
    if isinstance(annotation, Mapping):  # without quotes around it, its JSON is read as YAML
        annotation = _as_json(annotation)
    if isinstance(annotation, str):
        annotation = _without_cut_off_field(annotation)
        return PastedLock(name, of_annotation(annotation), json.loads(annotation), True, version)
    if TRANSITIONS_IN_ANNOTATION in item:
        return PastedLock(name, of_annotation(_as_json(item)), item, True)
    spec = _part(item, "spec") or item
    if item.get("kind") == "Lease" or not spec.keys().isdisjoint({"holderIdentity", "leaseDurationSeconds"}):
        return PastedLock(name, of_spec(spec), spec, False, version, _heartbeat_of(metadata, spec))
    return None


def _as_json(record: _Json) -> str:
    return json.dumps(dict(record), default=str, skipkeys=True)


def _part(whole: _Json, name: str) -> _Json:
    part = whole.get(name)
    return part if isinstance(part, Mapping) else {}


def _heartbeat_of(metadata: _Json, spec: _Json) -> str:
    name = metadata.get("name") or str(spec.get("holderIdentity")).partition("_")[0]
    if owner := heartbeat_named(str(metadata.get("namespace")), str(name)):
        return owner
    if "apiserver.kubernetes.io/identity" in _part(metadata, "labels"):
        return "an API server"
    owners = metadata.get("ownerReferences")
    is_acquired = bool(spec.get("acquireTime")) or "leaseTransitions" in spec  # an elector always writes both
    if is_acquired:
        return ""
    if isinstance(owners, list) and any(isinstance(one, Mapping) and one.get("kind") == "Node" for one in owners):
        return "a node"
    is_whole_object = bool(metadata.get("resourceVersion"))  # from a part, these fields may be missing by chance
    return "its holder" if is_whole_object and spec.get("renewTime") and not spec.get("strategy") else ""


def _without_cut_off_field(annotation: str) -> str:
    """Return the complete fields of an annotation that `describe` has shortened."""
    if not annotation.endswith("..."):
        return annotation
    return "{" + ",".join(_COMPLETE_FIELD.findall(annotation)) + "}"
