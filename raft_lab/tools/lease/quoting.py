"""Take the level and the words out of a controller's line, with the tools that `replay` has for that."""

import re
from typing import NamedTuple

from raft_lab.base.words import printable
from raft_lab.tools.replay.account.alarms import alarm_in_text
from raft_lab.tools.replay.account.complaints import Complaint
from raft_lab.tools.replay.account.levels import LogLevel, level_of_fields, level_of_text
from raft_lab.tools.replay.account.messages import duration_in, message_in, shortened, split_header, wording_of
from raft_lab.tools.replay.readers.lease_lines import without_writer
from raft_lab.tools.replay.readers.wrappers import Part, parts_of, without_prefixes

_MAX_QUOTE_CHARS = 400  # the API server's errors are long
_MAX_URL_CHARS = 70
_URL = re.compile(r'https?://[^\s"]+')
_WAITED = re.compile(r'Waited for |\bdelay"?[=:] ?"?')  # client-go's words for "took"


class Message(NamedTuple):
    """How serious a line is, its words as the report shows them, and what they have in common with similar lines.

    If the line says how long something took, `duration` has that in seconds and as it was written.
    """

    level: LogLevel
    quote: str
    wording: str
    duration: tuple[float, str] | None


def message_of(text: str) -> Message:
    """Return the message of a line. If it states no level, its words decide."""
    part = parts_of(without_writer(text))[0]
    while part.inner and (_is_json(part.inner[0]) or split_header(part.inner[0].text)[0]):  # it wraps a line of a log
        part = part.inner[0]
    if _is_json(part):
        level = level_of_fields(part.data)
        words = Complaint(LogLevel.INFO, message_in(part.data), part.data).words
    else:
        line = without_prefixes(part.text)
        level = level_of_text(line)
        words = Complaint(LogLevel.INFO, line, {}).words
    if level is None:
        level = alarm_in_text(words) or LogLevel.INFO
    quote = _URL.sub(lambda url: shortened(url[0], _MAX_URL_CHARS), words)
    wording = wording_of(words)
    if "/leases/" in words:  # a wording has no URLs, but other requests must not hide those for a Lease
        wording += " /leases/"
    duration = duration_in(_WAITED.sub("took ", words))
    return Message(level, printable(shortened(quote, _MAX_QUOTE_CHARS)), wording, duration)


def _is_json(part: Part) -> bool:
    """Return whether a line is JSON with a message, and not a sentence that only contains some JSON."""
    if not message_in(part.data):
        return False
    _, after_header = split_header(without_prefixes(part.text))
    return not part.outside[0].strip() or after_header.startswith(("{", '"msg"'))
