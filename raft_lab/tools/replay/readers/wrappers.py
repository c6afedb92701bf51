"""Take a line out of what Docker, Kubernetes, journald, syslog, Grafana or k0s has wrapped around it."""

import json
import re
from typing import Any, NamedTuple

from raft_lab.tools.replay.account.levels import level_of_text

_MAX_FALSE_BRACES = 20  # in one line, this many braces may turn out not to begin JSON
_MAX_WRAPPERS = 5  # around one line

# Docker, journald, `go test -json` and stores of logs wrap each line in JSON. These fields have it, and its writer.
_LINE_FIELDS = ("log", "MESSAGE", "message", "line", "Output", "textPayload")
_WRITER_FIELDS = ("_HOSTNAME", "hostname", "host", "instance", "pod", "container_name", "container")

_ISO_TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\S*"
_PREFIXES = re.compile(
    r"(?:\[pod/\S+\] "  # kubectl logs --prefix
    r"|(?![A-Z]+ )[\w.-]+ +\| "  # Docker Compose. A word in capitals is a level.
    rf"|{_ISO_TIME} std(?:out|err) [FP] "  # the container runtimes of Kubernetes (CRI)
    r"|[A-Z][a-z]{2} +\d+ [\d:.]{8,} (?![A-Z]+ )[\w.-]+ [\w.@/-]+(?:\[\d+\])?: "  # syslog
    rf"|{_ISO_TIME} [a-z][\w.-]* (?:[\w.@/-]+\[\d+\]|kernel): "  # syslog with a full date
    r"|\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z (?=panic: |fatal error: |Traceback |[\t ]|[\w.]+(?:Error|Exception)\b)"
    r")*"  # The last one is from --timestamps. Before other text, such a time may be the line's own.
)
_GRAFANA_ROW = re.compile(r'"\{[^}]*\}",[^,\s]+,(?:"(?P<quoted>(?>[^"]++|"")*+)"|(?P<plain>[^,"]+))')
_LOGFMT_MESSAGE = re.compile(r'\bmsg="((?>[^"\\]++|\\.)*+)"')
_LOGFMT_COMPONENT = re.compile(r" component=([\w-]+)")
_GO_BYTE = re.compile(r"\\(?:\\|x([0-9a-f]{2}))")

_TAB = r"(?:\s|#011)"  # syslog writes tabs as #011
_COLOUR = r"(?:\x1b\[[\d;]*m)?"
_CONSOLE_FORMAT = re.compile(
    rf"(?P<ts>\d{{4}}-\d\d-\d\dT\S+?){_TAB}+{_COLOUR}(?P<level>[A-Za-z]+){_COLOUR}{_TAB}+(?:[^\s{{]+?{_TAB}+)?"
    rf"(?P<caller>[^\s{{]+\.go:\d+){_TAB}++(?P<msg>[^{{]*+)(?P<fields>{{\".*}})?\s*$"
)
"""How etcd writes with `--log-format console`: time, level, logger, place in the code, message and further fields."""


class Part(NamedTuple):
    """A line, or one of the JSON objects in it.

    Attributes:
        text: the whole line.
        data: the object. Empty if the line has none.
        inner: the parts of the line that this one wraps, if any.
        writer: who wrote that line, if the wrapper says so.
        outside: the texts before, between and after the objects of the line.
    """

    text: str
    data: dict[str, Any]
    inner: tuple["Part", ...] = ()
    writer: str = ""
    outside: tuple[str, ...] = ()

    @property
    def innermost(self) -> "Part":
        """The line inside all wrappers."""
        return self.inner[0].innermost if self.inner else self


def parts_of(text: str, depth: int = 0) -> tuple[Part, ...]:
    """Return a part for each JSON object in a line, or else one for the whole line."""
    may_wrap = depth < _MAX_WRAPPERS
    if may_wrap and (wrapped := _line_in_csv(text) or _line_in_logfmt(text)):
        return (Part(text, {}, parts_of(wrapped[0], depth + 1), wrapped[1]),)
    parts = []
    objects, outside = _json_objects(text)
    for data in objects:
        if may_wrap and (wrapped := _line_in_json(data)):
            parts.append(Part(text, data, parts_of(wrapped[0], depth + 1), wrapped[1], outside))
        else:
            parts.append(Part(text, data, outside=outside))
    return tuple(parts) or (Part(text, {}, outside=(text,)),)


def without_prefixes(text: str) -> str:
    """Return a line without the text that syslog, Kubernetes or Docker Compose has put before it."""
    match = _PREFIXES.match(text)
    return text[match.end() :] if match else text


def _line_in_json(data: dict[str, Any]) -> tuple[str, str] | None:
    """Return the line that a JSON object wraps, and who wrote it. Return None if it wraps none."""
    for name in _LINE_FIELDS:
        value = data.get(name)
        if name == "MESSAGE" and isinstance(value, list):
            value = _from_bytes(value)
        if value and isinstance(value, str):
            return value, " ".join(str(data[key]) for key in _WRITER_FIELDS if key in data)
    return None


def _from_bytes(numbers: list[Any]) -> str:
    """Decode a message that journald has written as numbers, because it has control characters such as colours."""
    try:
        return bytes(numbers).decode(errors="replace")
    except (TypeError, ValueError):
        return ""


def _line_in_csv(text: str) -> tuple[str, str] | None:
    """Return the line in a row that Grafana has exported, and '' for its writer: the labels begin the row."""
    match = _GRAFANA_ROW.match(text)
    if match is None:
        return None
    return (match["plain"] or match["quoted"].replace('""', '"')), ""


def _line_in_logfmt(text: str) -> tuple[str, str] | None:
    """Return the line in `msg="…"`, and the component that wrote it. Return None for an ordinary message."""
    match = _LOGFMT_MESSAGE.search(text) if 'msg="' in text else None
    if match is None:
        return None
    as_json = _GO_BYTE.sub(lambda escape: rf"\u00{escape[1]}" if escape[1] else escape[0], match[1])
    try:
        message: str = json.loads(f'"{as_json}"', strict=False)
    except ValueError:
        return None
    if not message.startswith('{"') and level_of_text(message) is None:
        return None
    component = _LOGFMT_COMPONENT.search(text, match.end())
    return message, component[1] if component else ""


def _json_objects(text: str) -> tuple[list[dict[str, Any]], tuple[str, ...]]:
    """Return the JSON objects in a line, and the texts around them. An incomplete object counts as text."""
    if console_line := _console_line_as_json(text):
        return [console_line], ("",)
    objects = []
    outside = []
    end_of_object = 0
    false_braces = 0
    start = text.find("{")
    while start >= 0 and false_braces < _MAX_FALSE_BRACES:
        try:
            data, end = json.JSONDecoder().raw_decode(text, start)
        except (ValueError, RecursionError):
            false_braces += 1
            end = start + 1
        else:
            if data:
                objects.append(data)
                outside.append(text[end_of_object:start])
                end_of_object = end
        start = text.find("{", end)
    return objects, (*outside, text[end_of_object:])


def _console_line_as_json(text: str) -> dict[str, Any] | None:
    """If a line has etcd's console format, return the object that etcd would have written as JSON."""
    if ".go:" not in text or text.startswith("{"):  # a quick test, because the pattern is slow
        return None
    match = _CONSOLE_FORMAT.search(text)
    if match is None:
        return None
    try:
        fields: dict[str, Any] = json.loads(match["fields"] or "{}")
    except ValueError:
        return None
    message = match["msg"].rstrip().removesuffix("#011")
    return fields | {"ts": match["ts"], "level": match["level"].lower(), "caller": match["caller"], "msg": message}
