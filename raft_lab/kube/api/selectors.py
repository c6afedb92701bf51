"""Label and field selectors."""

import re
from collections.abc import Callable
from typing import Any

from raft_lab.kube.api.errors import bad_request
from raft_lab.kube.api.kinds import Kind
from raft_lab.kube.api.requests import Object

Selector = Callable[[Object], bool]  # says whether an object is selected

_KEY = r"(?P<key>[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?)"
_SET = re.compile(_KEY + r"\s+(?P<how>in|notin)\s*\((?P<values>[-A-Za-z0-9_.,\s]*)\)")
_EQUAL = re.compile(_KEY + r"\s*(?P<how>==|=|!=)\s*(?P<value>[-A-Za-z0-9_.]*)")
_EXISTS = re.compile(r"(?P<negated>!?)\s*" + _KEY)
_COMMA_OUTSIDE_PARENTHESES = re.compile(r",(?![^(]*\))")


def selector(kind: Kind, labels: str, fields: str) -> Selector:
    """Return a function that checks an object by a label selector and a field selector."""
    label_parts = [part.strip() for part in _COMMA_OUTSIDE_PARENTHESES.split(labels)]
    field_parts = [part.strip() for part in fields.split(",")]
    requirements = [_label_requirement(part) for part in label_parts if part]
    requirements += [_field_requirement(kind, part) for part in field_parts if part]
    return lambda obj: all(is_met(obj) for is_met in requirements)


def _label_requirement(text: str) -> Selector:
    if match := _SET.fullmatch(text):
        values = {value.strip() for value in match["values"].split(",")}
        return _negated_if(match["how"] == "notin", _label_is_one_of(match["key"], values))
    if match := _EQUAL.fullmatch(text):
        return _negated_if(match["how"] == "!=", _label_is_one_of(match["key"], {match["value"]}))
    if match := _EXISTS.fullmatch(text):
        key = match["key"]
        return _negated_if(match["negated"] == "!", lambda obj: key in obj["metadata"].get("labels", {}))
    raise bad_request(f"unable to parse requirement: {text!r} is none: a=b, a!=b, a in (b,c), a notin (b,c), a or !a")


def _label_is_one_of(key: str, values: set[str]) -> Selector:
    """Check the value of a label. An object without the label has none of the values."""
    return lambda obj: obj["metadata"].get("labels", {}).get(key) in values


def _negated_if(is_negated: bool, selects: Selector) -> Selector:
    if is_negated:
        return lambda obj: not selects(obj)
    return selects


def _field_requirement(kind: Kind, text: str) -> Selector:
    match = re.fullmatch(r"([^!=]+?)(==|=|!=)(.*)", text)
    if match is None:
        raise bad_request(f"invalid selector: '{text}'; can't understand '{text}'")
    path, how, value = match.groups()
    if path not in ("metadata.name", "metadata.namespace", *kind.fields):
        raise bad_request(f"field label not supported: {path}")
    return _negated_if(how == "!=", lambda obj: field_of(obj, path) == value)


def field_of(obj: Object, path: str) -> str:
    """Return the value at a path such as "metadata.name" as text, or "" if the object has none."""
    if path == "source":  # selectors name an event's source by its component
        path = "source.component"
    value: Any = obj
    for name in path.split("."):
        if not isinstance(value, dict):
            return ""
        value = value.get(name, "")
    return str(value)
