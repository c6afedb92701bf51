"""Read durations as people type them: `15 10 2`, `137/107/26`, `2m17s`, or with their names in flags and manifests."""

import re
from contextlib import suppress
from datetime import timedelta
from numbers import Real
from typing import Any

MAX_DURATION_S = 86_400
NAMES = {"lease_duration": "LeaseDuration", "renew_deadline": "RenewDeadline", "retry_period": "RetryPeriod"}
"""The three durations in their usual order, as fields of `Settings` and in client-go's spelling."""

_UNITS_S = {
    "h": 3600, "hour": 3600, "m": 60, "min": 60, "minute": 60, "s": 1, "sec": 1, "second": 1,
    "ms": 0.001, "millisecond": 0.001,
}  # fmt: skip
_NUMBER = r"(?:\d{1,9}(?:\.\d{0,9})?|\.\d{1,9})"
_UNIT = "|".join(sorted(_UNITS_S, key=len, reverse=True))
_PART = re.compile(rf"({_NUMBER})(?: ?\* ?time\.| ?)({_UNIT})s?(?![a-z])", re.IGNORECASE)  # "15s", "15 * time.Second"
_DURATION = rf"(?:(?:{_PART.pattern}){{1,3}}|{_NUMBER})"
_SEPARATORS = re.compile(r"[\s/,;]+")
_NAME = r"(?P<name>lease[-_ ]?duration|renew[-_ ]?deadline|retry[-_ ]?period)(?:[-_]?seconds)?"
_ASSIGNED = re.compile(rf"""{_NAME}[\\"']{{0,3}} ?[:=]""", re.IGNORECASE)
_NAMED = re.compile(
    rf"""{_NAME}[\\"']{{0,3}}(?: ?:?= {{0,20}}|: {{0,20}}| )[\\"']{{0,3}}(?P<duration>{_DURATION})"""
    r"(?![\w.*]| \*|,\d| (?:d|days?|[nuµ]s)\b)",  # the duration must not go on in a way that is not understood
    re.IGNORECASE,
)
_HAS_OTHER_LEASES = re.compile(r"(node|endpoint|identity|heartbeat|--cluster|dhcp|token)[\W_]?$", re.IGNORECASE)
_FIELDS = {spelling.lower(): field for field, spelling in NAMES.items()}


def seconds_of(duration: object) -> float:
    """Return a number of seconds, a `timedelta` or a text such as "2m17s" in seconds.

    Raises:
        ValueError: it is no duration from 0 to one day.
    """
    seconds: Any = None
    if isinstance(duration, timedelta):
        seconds = duration.total_seconds()
    elif isinstance(duration, Real) and not isinstance(duration, bool):
        seconds = duration
    elif isinstance(duration, str) and re.fullmatch(_DURATION, duration.strip(), re.IGNORECASE):
        parts = _PART.findall(duration) or [(duration, "s")]
        seconds = sum(float(number) * _UNITS_S[unit.lower()] for number, unit in parts)
    if seconds is None or not 0 <= seconds <= MAX_DURATION_S:
        raise ValueError(f"{duration!r:.60} is not a duration from 0 to 24 hours, such as 15, 15s or 2m17s")
    return round(float(seconds), 6)


def listed_in(text: str) -> list[str]:
    """Return the durations of a text that has nothing else, such as "137/107/26". Return [] for any other text."""
    if len(text) > 100:
        return []
    units_joined = re.sub(r"(?<=\d) (?=[a-zA-Z])", "", text)
    words = [word for word in _SEPARATORS.split(units_joined) if word]
    return words if all(re.fullmatch(f"-?{_DURATION}", word, re.IGNORECASE) for word in words) else []


def named_in(line: str) -> list[tuple[str, float]]:
    """Return the fields of `Settings` that a line sets, as in "--leader-elect-retry-period=2s" or "retryPeriod: 2s"."""
    lowered = line.lower()
    if not ("duration" in lowered or "deadline" in lowered or "period" in lowered):  # much faster than the pattern
        return []
    line = re.sub(r"(time\.\w{1,12}) ?\* ?(\d{1,9})", r"\2*\1", line)  # Go may put the unit first
    named = []
    for found in filter(_is_of_an_election, _NAMED.finditer(line)):
        with suppress(ValueError):  # it is not in seconds, so it stays assumed
            named.append((_field_of(found), seconds_of(found["duration"])))
    return [(field, seconds) for field, seconds in named if seconds > 0]  # 0 stands for a program's default


def mentioned_in(line: str) -> list[str]:
    """Return the fields of `Settings` to which a line assigns something, whether or not it is a duration."""
    return [_field_of(found) for found in _ASSIGNED.finditer(line) if _is_of_an_election(found)]


def _is_of_an_election(found: re.Match[str]) -> bool:
    before = found.string[max(0, found.start() - 10) : found.start()]
    return not _HAS_OTHER_LEASES.search(before)


def _field_of(found: re.Match[str]) -> str:
    return _FIELDS[re.sub(r"[-_ ]", "", found["name"].lower())]


def written(seconds: float) -> str:
    """Return "15 s" or "0.25 s"."""
    return f"{seconds:.6f}".rstrip("0").removesuffix(".") + " s"
