"""The formats in which clients want their answers: whole objects, rows of a table, or only metadata."""

from dataclasses import dataclass
from math import inf
from typing import NamedTuple

from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.requests import Object
from raft_lab.kube.api.selectors import field_of
from raft_lab.kube.api.times import parse_time

_JSON_MEDIA_TYPES = ("application/json", "application/*", "*/*")
_WHOLE_OBJECTS = ""  # the format that a client gets if it names none
_NAMED_FORMATS = ("Table", "PartialObjectMetadata", "PartialObjectMetadataList")


@dataclass
class ResponseFormat:
    """The format that a client asked for."""

    kind: Kind
    name: str = _WHOLE_OBJECTS  # this, "Table" or "PartialObjectMetadata"
    include: str = "Metadata"  # how much of the object each row of a table contains: this, "Object" or "None"
    sent_columns: bool = False  # whether a watch has already sent the names of the columns

    def answer(self, body: Object, now_us: int, *, with_columns: bool = True) -> Object:
        """Return an object or a list in this format. A Status stays unchanged."""
        if self.name == _WHOLE_OBJECTS or body.get("kind") == "Status":
            return body
        if self.name == "Table":
            return self._table(body, now_us, with_columns)
        return metadata_only(body)

    def event(self, event: Object, now_us: int) -> Object:
        """Return an event of a watch in this format. Only the first table contains the names of the columns."""
        is_first = not self.sent_columns
        self.sent_columns = True
        return {**event, "object": self.answer(event["object"], now_us, with_columns=is_first)}

    def _table(self, body: Object, now_us: int, with_columns: bool) -> Object:
        if "items" in body:
            objects = body["items"]
            metadata = body["metadata"]
        else:
            objects = [body]
            metadata = {"resourceVersion": body["metadata"].get("resourceVersion", "")}
        return {
            "kind": "Table",
            "apiVersion": "meta.k8s.io/v1",
            "metadata": metadata,
            "columnDefinitions": [_column(name) for name in self.kind.columns] if with_columns else None,
            "rows": [_row(self.kind, obj, now_us, self.include) for obj in objects],
        }


def negotiate(accept: str, include: str, kind: Kind) -> ResponseFormat:
    """Return the first supported format in an Accept header."""
    for choice in (accept.strip() or "*/*").split(","):
        name = _format_name(choice)
        if name is not None:
            # One format serves single objects and lists, since `metadata_only` can tell them apart.
            return ResponseFormat(kind, name.removesuffix("List"), include)
    raise ApiError(406, "NotAcceptable", "only the following media types are accepted: application/json")


def _format_name(choice: str) -> str | None:
    """Return the format in a choice such as "application/json;as=Table;v=v1;g=meta.k8s.io"; None if we lack it."""
    media_type, *assignments = (part.strip() for part in choice.split(";"))
    parameters = dict(assignment.split("=", 1) for assignment in assignments if "=" in assignment)
    if media_type not in _JSON_MEDIA_TYPES:
        return None
    name = parameters.get("as", _WHOLE_OBJECTS)
    if name == _WHOLE_OBJECTS:
        return name
    has_known_version = parameters.get("g") == "meta.k8s.io" and parameters.get("v") in ("v1", "v1beta1")
    if name in _NAMED_FORMATS and has_known_version:
        return name
    return None


def metadata_only(obj: Object) -> Object:
    """Return only the metadata of an object, or those of a list and its items."""
    reduced = {"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1", "metadata": obj["metadata"]}
    if "items" in obj:
        reduced["kind"] = "PartialObjectMetadataList"
        reduced["items"] = [metadata_only(item) for item in obj["items"]]
    return reduced


def _row(kind: Kind, obj: Object, now_us: int, include: str) -> Object:
    cells = [_cell(obj, column, path, now_us) for column, path in kind.columns.items()]
    match include:
        case "None":
            return {"cells": cells}
        case "Object":
            return {"cells": cells, "object": {"kind": kind.name, "apiVersion": kind.api_version, **obj}}
    return {"cells": cells, "object": metadata_only(obj)}


def _column(name: str) -> Object:
    return {
        "name": name,
        "type": "integer" if name == "Data" else "string",
        "format": "name" if name == "Name" else "",
        "description": name,
        "priority": 0,
    }


def _cell(obj: Object, column: str, path: str, now_us: int) -> str | int:
    match column:
        case "Age" | "Last Seen":
            # An Event may lack its lastTimestamp, but have one of these other times.
            time = field_of(obj, path) or obj.get("eventTime") or obj.get("firstTimestamp")
            return human_duration(now_us - parse_time(time)) if time else "<unknown>"
        case "Endpoints":
            return endpoints_summary(obj)
        case "Data":
            return len(obj.get("data", {})) + len(obj.get("binaryData", {}))
        case "Object":
            kind, name = field_of(obj, f"{path}.kind"), field_of(obj, f"{path}.name")
            return f"{kind.lower()}/{name}"
        case "Message":
            return field_of(obj, path).strip()
    return field_of(obj, path)


def endpoints_summary(obj: Object) -> str:
    """Return the first three addresses with their ports, and the number of further ones."""
    endpoints = []
    for subset in obj.get("subsets", ()):
        ips = [address["ip"] for address in subset.get("addresses", ())]
        if "ports" not in subset:
            endpoints += ips
        for port in subset.get("ports", ()):
            endpoints += [f"{ip}:{port['port']}" for ip in ips]
    if not endpoints:
        return "<none>"
    shown = ",".join(endpoints[:3])
    if len(endpoints) > 3:
        return f"{shown} + {len(endpoints) - 3} more..."
    return shown


class _Unit(NamedTuple):
    letter: str
    seconds: int


_SECOND = _Unit("s", 1)
_MINUTE = _Unit("m", 60)
_HOUR = _Unit("h", 3600)
_DAY = _Unit("d", 24 * 3600)
_YEAR = _Unit("y", 365 * 24 * 3600)

_UNITS_BELOW = {  # the units in which kubectl prints durations below each number of seconds
    2 * _MINUTE.seconds: (_SECOND,),
    10 * _MINUTE.seconds: (_MINUTE, _SECOND),
    3 * _HOUR.seconds: (_MINUTE,),
    8 * _HOUR.seconds: (_HOUR, _MINUTE),
    2 * _DAY.seconds: (_HOUR,),
    8 * _DAY.seconds: (_DAY, _HOUR),
    2 * _YEAR.seconds: (_DAY,),
    8 * _YEAR.seconds: (_YEAR, _DAY),
    inf: (_YEAR,),
}


def human_duration(us: int) -> str:
    """Format a duration as kubectl prints ages, with up to two units."""
    seconds = us // 1_000_000
    if seconds < -1:  # clocks may differ a little, but not more
        return "<invalid>"
    rest = max(seconds, 0)
    units = next(units for limit, units in _UNITS_BELOW.items() if rest < limit)
    text = ""
    for unit in units:
        count, rest = divmod(rest, unit.seconds)
        if count or not text:  # "5m" rather than "5m0s", but "0s" rather than nothing
            text += f"{count}{unit.letter}"
    return text
