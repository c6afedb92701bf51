"""Find the words of a line that are worth quoting, and what they have in common with other lines of their kind."""

import json
import re
from collections.abc import Mapping
from functools import lru_cache
from itertools import islice

from raft_lab.tools.replay.account.levels import COLOUR, LEVEL_WORD, error_in
from raft_lab.tools.replay.masking import masked
from raft_lab.tools.replay.members import is_member_id

MAX_QUOTE_CHARS = 280
_MAX_VALUE_CHARS = 120  # of a field other than the error
_MAX_FIELDS = 20  # a line with more fields lists settings
_MAX_SEARCHED_CHARS = 2000
_MAX_BLANKS = 60  # in a wording
_MAX_NAME_CHARS = 60

_MESSAGE_FIELDS = ("msg", "@message", "message", "MESSAGE", "log", "event")
_HEADER_FIELDS = ("ts", "@timestamp", "timestamp", "level", "@level", "logger", "caller", "@caller", "@module")
_CUT_FIELDS = ("stacktrace", "cluster-id", "round-tripper-name", "stream-reader-type")
_NOT_QUOTED = frozenset((*_MESSAGE_FIELDS, *_HEADER_FIELDS, *_CUT_FIELDS, "stream", "local-member-id"))
_TELLING_SETTINGS = ("name", "member-initialized", "force-new-cluster", "initial-cluster-state")

_CLOCK = r"\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: ?[AP]M)?(?:Z| UTC| ?[+-]\d\d:?\d\d)?"
_DATE = r"(?:raft|[IWEF])?\d[\d./-]{3,9}|[A-Z][a-z]{2} +\d\d?"
_LEVEL = rf"\[(?i:{LEVEL_WORD}) ?\]:?|(?:{LEVEL_WORD.upper()}):?(?! DATA RACE)(?=\s)|[CEWNID] \||level=\w+"
_HEADER = re.compile(
    rf"(?:\S+ (?=(?:{_DATE})[ T]{_CLOCK} +(?:{_LEVEL})))?"  # a prefix that `without_prefixes` does not know
    r"(?:\s*(?:"
    rf"(?:time=|ts=)?[\[\"]?(?:(?:{_DATE})[ T])?{_CLOCK}[\]\":]?(?:\s+(?:{LEVEL_WORD})(?=\t|  ))?"
    rf"|{_LEVEL}"
    r"|(?:\d+ )?[\w/.@-]+\.go:\d+[\]:]"  # the place in the code
    r")(?=\s)"
    r"|\{?\"(?:level|ts|logger|caller)\":\"[^\"]*\","  # JSON whose end is cut off
    r")*\s*"
)
_VARIES = re.compile(
    r"(\b(?:status|code|errno|signal|Code)[ =:]+\d\S*)"  # This number tells errors apart, so it stays.
    r"|\brequest(?: content)?[= ]\"(?:key|header):.*?(?=\berror[=:]| took too long|$)"  # what a client asked etcd for
    r"|(?<!msg=)(?<!error=)(?<!err=)(?<!reason=)(?<!\"error\":)(?<=[=:])\"(?P<field>[^\" ]+)\"(?!\w)"
    r"|(?<![\w.:@%+-])(?P<word>[a-zA-Z_.:@%+-]*+[\d/][\w.:/@%+-]*)"  # It has a digit or a slash, like an id or a path.
)
QUANTITY = re.compile(
    r"[+-]?\d{1,13}(?:\.\d+)?"  # a longer number may be an id
    r"|(?:[\d.]+(?:[nuµm]?s|[hm%]|[kKMG]i?B))+"
    rf"|\d{{4}}[-/]\d\d[-/]\d\d(?:T.*)?|{_CLOCK}"
)
_SOURCE_PORT = re.compile(r"(\b(?:from:?|remote-addr|(?:tcp|udp)(?= \S+->))[ =]\"?[\d.]+):\d{5}\b")
_WRITERS_ID = re.compile(
    r"(?:raft: )?(?:raft\.node: |newRaft )?([0-9a-f]{14,16}) (?:\[|became|received|switched|elected|lost|no leader)"
)
_TERM = re.compile(r"\bterm[ =:]+(\d+)")
_DURATION = re.compile(
    r"\b(?:took[ =]|too long \(|duration of |exceeded-duration=|timeout for |(?<!backoff) time=|contact \S+ in "
    r"|total time: |is too high \[|clock-drift=)(\d[\w.]{0,30}s)\b"
)
_DURATION_PART = re.compile(r"(\d+(?:\.\d+)?)(h|ms|m|s|[µu]s|ns)")
_SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 1e-3, "µs": 1e-6, "us": 1e-6, "ns": 1e-9}

_masked = lru_cache(maxsize=1000)(masked)  # most lines repeat the message and some fields of an earlier one


def message_in(fields: Mapping[str, object]) -> str:
    """Return the message of a line of JSON, or '' if it has none."""
    for name in _MESSAGE_FIELDS:
        if isinstance(message := fields.get(name), str) and message:
            return message
    inner = fields.get("fields")  # Rust's `tracing` puts it one level deeper
    return str(inner.get("message", "")) if isinstance(inner, dict) else ""


def split_header(text: str) -> tuple[str, str]:
    """Return the beginning of a line, with its time and its level, and then the rest."""
    text = COLOUR.sub("", shortened(text, _MAX_SEARCHED_CHARS))
    header = _HEADER.match(text)
    end = header.end() if header and header.end() < len(text) else 0
    return text[:end], text[end:]


def with_fields(message: str, fields: Mapping[str, object]) -> str:
    """Return a message followed by its fields, as `name=value`. The error comes last, where no cut reaches it.

    All quotations pass here, so this is where their secrets are masked.
    """
    error = error_in(fields)
    quoted = {name: value for name, value in fields.items() if _is_quoted(name)}
    if "@timestamp" not in fields and "ts" not in fields:
        quoted.pop("time", None)  # otherwise, it is a duration
    errors = {name: value for name, value in quoted.items() if error and (value == error or name == "error")}
    details = [_field(name, value, _MAX_VALUE_CHARS) for name, value in quoted.items() if name not in errors]
    if len(details) > _MAX_FIELDS:
        details = ["…", *(_field(name, quoted[name], _MAX_VALUE_CHARS) for name in _TELLING_SETTINGS if name in quoted)]
    details += (_field(name, value, _MAX_SEARCHED_CHARS) for name, value in errors.items())
    if any(name in fields for name in _CUT_FIELDS) or len(fields.keys() & _MESSAGE_FIELDS) > 1:
        details.append("…")
    return " ".join(shortened(" ".join((_masked(message), *details)), _MAX_SEARCHED_CHARS).split())


def _is_quoted(name: str) -> bool:
    is_from_journald = name.isupper() and len(name) > 1
    return name not in _NOT_QUOTED and not is_from_journald


def _field(name: str, value: object, max_chars: int) -> str:
    written = shortened(value if isinstance(value, str) else compact(value), _MAX_SEARCHED_CHARS)
    text = shortened(_masked(written, field=name), max_chars)
    name = _masked(name[:_MAX_NAME_CHARS])
    return f'{name}="{text}"' if isinstance(value, str) and " " in text else f"{name}={text}"


def compact(value: object) -> str:
    """Return a value as JSON without spaces."""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def shortened(text: str, max_chars: int = MAX_QUOTE_CHARS) -> str:
    """Cut out the middle of a long text, between words if possible. An error of Go has its cause at the end."""
    if len(text) <= max_chars:
        return text
    half = (max_chars - 1) // 2
    beginning, end = text[:half], text[-half:]
    if " " in beginning[half * 3 // 4 :]:
        beginning = beginning[: beginning.rindex(" ") + 1]
    if " " in end[: half // 4]:
        end = end[end.index(" ") :]
    return f"{beginning}…{end}"


def wording_of(words: str) -> str:
    """Return what a line has in common with others of its kind: its words, with a blank for each number or name."""
    return " ".join(_VARIES.sub(r"\1_", words, count=_MAX_BLANKS).split())


def values_in(words: str) -> list[str]:
    """Return what fills each blank of a line's wording."""
    words = _SOURCE_PORT.sub(r"\1", words)  # each connection comes from another port
    matches = islice(_VARIES.finditer(words), _MAX_BLANKS)
    return [shortened(match["field"] or (match["word"] or "").strip(".:-"), _MAX_NAME_CHARS) for match in matches]


def term_in(words: str) -> str:
    """Return the term that a line names, or '' if it names none or several."""
    terms = set(_TERM.findall(words))
    return terms.pop() if len(terms) == 1 else ""


def writer_in(words: str, fields: Mapping[str, object]) -> str:
    """Return the id of the member of etcd that a line names as its writer, or '' if it names none."""
    if match := _WRITERS_ID.match(words):
        return match[1]
    member = str(fields.get("local-member-id"))
    return member if is_member_id(member) else ""


def duration_in(words: str) -> tuple[float, str] | None:
    """Return how long something took, in seconds and as the line writes it. Return None if it does not say."""
    match = _DURATION.search(words)
    if match is None or _DURATION_PART.sub("", match[1]):
        return None
    return seconds_in(match[1]), match[1]


def seconds_in(duration: str) -> float:
    """Return the length of a duration that Go has written, such as `1m2.5s`."""
    return sum(float(number) * _SECONDS[unit] for number, unit in _DURATION_PART.findall(duration))
