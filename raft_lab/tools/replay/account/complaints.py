"""Describe a warning or an error, without what was wrapped around its line."""

import re
from typing import Any, NamedTuple

from raft_lab.base.words import printable
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.account.messages import compact, shortened, split_header, with_fields

_TIME_AND_LEVEL = ("ts", "@timestamp", "timestamp", "time", "level", "@level")
_COMMON_FIELDS = frozenset(("level", "ts", "logger", "caller", "msg"))  # every line of etcd has them
CLOCK = re.compile(r"\d\d:\d\d:\d\d")


class Complaint(NamedTuple):
    """A line and its level, which is usually `WARNING` or above.

    Attributes:
        level: how serious it is.
        text: the line, or its message if it is JSON.
        fields: all its fields, if it is JSON.
        prefix: what syslog or a container has put before it. It may have the only time.
    """

    level: LogLevel
    text: str
    fields: dict[str, Any]
    prefix: str = ""

    @property
    def words(self) -> str:
        """The message and its fields, without the time and the level."""
        return with_fields(split_header(self.text)[1], self.fields)

    @property
    def quote(self) -> str:
        """The line as the coverage shows it: short, with its time and its level as they were written."""
        header = [str(self.fields[name]) for name in _TIME_AND_LEVEL if name in self.fields]
        text = " ".join((*header, split_header(self.text)[0], self.words))
        if not CLOCK.search(text):
            text = self.prefix + text
        return printable(shortened(" ".join(text.split())))


def searchable(message: str, fields: dict[str, Any]) -> str:
    """Return the text for the readers' patterns: a message, followed by a space and its fields as compact JSON."""
    details = {name: value for name, value in fields.items() if name not in _COMMON_FIELDS}
    return f"{message} {compact(details)}" if details else message
