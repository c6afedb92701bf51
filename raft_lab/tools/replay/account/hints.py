"""Recognize lines that were meant to describe a server but cannot be read, and say how to write them."""

import re

from raft_lab.tools.replay.readers.json_lines import ROLE, fields_of, server_name
from raft_lab.tools.replay.readers.state_mistakes import mistake_in
from raft_lab.tools.replay.readers.wrappers import Part

_ABOUT_RAFT = r"(?i:(?:current_?)?term|role)"
_MISTAKES = {
    rf"\{{'.*(?<='){_ABOUT_RAFT}': ": "These are Python dicts, not JSON. Write print(json.dumps(line)).",
    rf"(?:\{{|map\[)(?:\w+:\S* )*{_ABOUT_RAFT}:\w": "These are Go values, not JSON. Write them with json.Marshal.",
    rf"\{{ (?:\w+: [^,]*, )*{_ABOUT_RAFT}: ": "These objects are not JSON: their names need double quotes.",
}
_PATTERNS = {re.compile(pattern): hint for pattern, hint in _MISTAKES.items()}
_JSON_ABOUT_RAFT = re.compile(rf'"{_ABOUT_RAFT}" ?:')
_NO_SERVER = 'Each line must name its server, as in "server": "S1".'
_HALF_LINE = "Its JSON is incomplete. Write each line with one call. If a kill cut it off, delete that piece."
_OF_PRODUCTS = frozenset(("caller", "@module"))  # fields of etcd and Consul, whose lines the user cannot change
_LOOK_WITHIN = 500  # characters

_BEGINS_LOG_JSON = re.compile(r'\{\s*"(server|term|role|vote|log|commit|time|@?level|ts)"\s*:')
_BEGINS_STATE = re.compile(r'\{"(?!@?level"|ts")')  # Go sorts the fields of a map, so any of them can come first
_KEYS_OF_PYTHON_STATE = (re.compile(r"(?i)'(?:current_?)?term': "), re.compile(r"(?i)'(?:role|state)': "))


def hint_for(part: Part) -> str:
    """Say how to write a line that no reader has understood. Return '' if the cause is not clear."""
    beginning = part.text[:_LOOK_WITHIN]
    if "{" not in beginning and "map[" not in beginning:
        return ""
    if part.data and _OF_PRODUCTS.isdisjoint(part.data) and _JSON_ABOUT_RAFT.search(beginning):
        return _NO_SERVER
    return next((hint for pattern, hint in _PATTERNS.items() if pattern.search(beginning)), "")


def lost_in(part: Part) -> str:
    """Say why a part of a server's state in this line cannot be read. Return '' if nothing is lost."""
    for text in part.outside:
        if _JSON_ABOUT_RAFT.search(text) or _BEGINS_STATE.match(text):
            return _HALF_LINE
    return mistake_in(part.data) if part.data and _OF_PRODUCTS.isdisjoint(part.data) else ""


def is_damaged(part: Part) -> bool:
    """Return whether a line that no reader has taken was meant for one: it is broken JSON, or a state that is lost."""
    if match := _BEGINS_LOG_JSON.search(part.text, 0, _LOOK_WITHIN):
        is_first_brace = match.start() == part.text.find("{")
        if not part.data or (is_first_brace and match[1] not in part.data):  # only an inner object may be whole
            return True
    if part.data:
        return _is_state_without_server(part)
    return "{'" in part.text and all(key.search(part.text, 0, _LOOK_WITHIN) for key in _KEYS_OF_PYTHON_STATE)


def _is_state_without_server(part: Part) -> bool:
    if not _OF_PRODUCTS.isdisjoint(part.data):
        return False
    fields = fields_of(part.data)
    has_role = isinstance(fields.get("role"), str) and ROLE.search(fields["role"]) is not None
    return has_role and "term" in fields and server_name(fields.get("server")) is None
