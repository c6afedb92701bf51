"""Describe a warning or an error: how to quote it, and which other lines have the same wording."""

import json
import re
from typing import Any, NamedTuple

from raft_lab.base.words import printable
from raft_lab.tools.replay.account.levels import COLOUR, Level, error_in

_MAX_QUOTE_CHARS = 220
_MAX_WORDING_CHARS = 300

_MESSAGE_FIELDS = ("msg", "@message", "message", "MESSAGE", "log", "event")
_TIME_FIELDS = ("ts", "@timestamp", "timestamp", "time")
_LEVEL_FIELDS = ("level", "@level")
_COMMON_FIELDS = frozenset(("level", "ts", "logger", "caller", "msg"))  # every line of etcd has them
_NOT_QUOTED = _COMMON_FIELDS | {*_MESSAGE_FIELDS, *_LEVEL_FIELDS, "@module", "stacktrace"}

_VARIES = re.compile(
    r"(?<!msg=)(?<!error=)(?<!err=)(?<=[=:])\"[^\"]*\""  # the value of a field, unless it is the message or the error
    r"|(?<![\w.:@%+-])[a-zA-Z_.:@%+-]*+[\d/][\w.:/@%+-]*"  # a word with a digit or a slash, such as an id or a path
)
CLOCK = re.compile(r"\d\d:\d\d:\d\d")


class Complaint(NamedTuple):
    """A line of the level `WARNING` or above, without what was wrapped around it.

    Attributes:
        level: how serious it is.
        text: the line, or its message if it is JSON.
        fields: all its fields, if it is JSON.
        prefix: what syslog or a container has put before it. It may have the only time.
    """

    level: Level
    text: str
    fields: dict[str, Any]
    prefix: str = ""

    @property
    def searchable(self) -> str:
        """The text in which the patterns of harmless warnings are searched."""
        details = {name: value for name, value in self.fields.items() if name not in _COMMON_FIELDS}
        return f"{self.text} {_compact(details)}" if details else self.text

    @property
    def wording(self) -> str:
        """What the line has in common with others of its kind: its words without numbers, ids and addresses."""
        words = f"{self.text} {error_in(self.fields)}" if self.text else " ".join(map(str, self.fields.values()))
        return " ".join(_VARIES.sub(" ", words[:_MAX_WORDING_CHARS]).split())

    @property
    def quote(self) -> str:
        """The line as the report shows it: short, with its time as it was written."""
        text = _as_sentence(self.text, self.fields) if self.fields else self.text
        if not CLOCK.search(text):
            text = self.prefix + text
        text = " ".join(COLOUR.sub("", text[: 2 * _MAX_QUOTE_CHARS]).split())
        if len(text) > _MAX_QUOTE_CHARS:
            text = text[: _MAX_QUOTE_CHARS - 1] + "…"
        return printable(text)


def message_in(fields: dict[str, Any]) -> str:
    """Return the message of a line of JSON, or '' if it has none."""
    message: str = next((fields[name] for name in _MESSAGE_FIELDS if isinstance(fields.get(name), str)), "")
    if not message and isinstance(fields.get("fields"), dict):  # Rust's `tracing` puts it one level deeper
        return str(fields["fields"].get("message", ""))
    return message


def _as_sentence(message: str, fields: dict[str, Any]) -> str:
    """Put the parts of a line of JSON that matter most first, because the end may be cut off."""
    details = {name: value for name, value in fields.items() if not name.isupper()}  # journald adds dozens of these
    time = next((details.pop(name) for name in _TIME_FIELDS if name in details), "")
    level = next((details[name] for name in _LEVEL_FIELDS if name in details), "")
    error = error_in(fields)
    details = {name: value for name, value in details.items() if name not in _NOT_QUOTED and value != error}
    what = ": ".join(filter(None, (message, error)))
    return f"{time} {level} {what} {_compact(details) if details else ''}"


def _compact(fields: dict[str, Any]) -> str:
    return json.dumps(fields, ensure_ascii=False, separators=(",", ":"))
