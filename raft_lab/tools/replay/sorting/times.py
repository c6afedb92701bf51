"""Read the time in one line. A time is in microseconds: since 1970 if it is a date, or else since the program started.

One line often leaves something open, such as its year or its unit. `settling.py` decides that from all lines together.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from functools import lru_cache
from itertools import pairwise
from typing import NamedTuple, Self

SECOND_US = 1_000_000
MINUTE_US = 60 * SECOND_US
HOUR_US = 60 * MINUTE_US
DAY_US = 24 * HOUR_US

PLAIN = ""
"""The key in `TimeOfDay.days` for a date that can be read in only one way."""

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_FIRST_DATE_US = 946_684_800 * SECOND_US  # the year 2000
_LEAP_YEAR = 2004  # stands in for a missing year
_YEARS = range(1970, 8000)  # Python's dates end in 9999
_MAX_TIMESTAMP = 2e20  # in nanoseconds, this is the year 8307
_MAX_DATE_CHARS = 40
_MAX_PREFIX_CHARS = 100  # between the time that syslog adds and the program's own time

_NUMBER = re.compile(r"\s*\d{1,20}(\.\d+)?\s*")
_CLOCK = re.compile(
    r"(?<!\d)(?P<hour>[01]?\d|2[0-3]):(?P<minute>[0-5]\d):(?P<second>[0-5]\d|60)(?!\d)"
    r"(?:(?:[.,]|:(?=\d{3}))(?P<fraction>\d+))?"
    r"(?:\s?(?P<half>[AaPp])\.?[Mm]\b\.?)?"
    r"(?P<utc>Z| ?(?:UTC|GMT))?(?: ?(?P<offset>[+-](?:0\d|1[0-4])(?::?[0-5]\d)?)(?![\d:]))?"
    r"(?:(?: [A-Z]{3,4})? (?P<year>20\d\d)(?![\d/.:-]))?"  # as the command `date` writes it
)

_MONTH_NAMES = "jan,feb,mar mär,apr,may mai,jun,jul,aug,sep,oct okt,nov,dec dez"
_MONTHS = {name: month for month, names in enumerate(_MONTH_NAMES.split(","), start=1) for name in names.split()}
_MONTH = rf"(?<![a-z])(?P<month>{'|'.join(_MONTHS)})[a-z]{{0,6}}\.?"
_BEFORE_CLOCK = r"(?:T|[\s,:_@|-]{1,3}| at )$"
_PLAIN_DATES = [
    re.compile(form + _BEFORE_CLOCK, re.IGNORECASE)
    for form in (
        r"(?<!\d)(?P<year>\d{4})[-/.](?P<month>\d\d?)[-/.](?P<day>\d\d?)",
        r"(?<![\d.])(?P<day>\d\d?)\.(?P<month>\d\d?)\.(?P<year>\d{4}|\d\d)?",  # with dots, the day comes first
        rf"(?<!\d)(?P<year>\d{{4}})[ /-]{_MONTH}[ /-](?P<day>\d\d?)",
        rf"(?<!\d)(?P<day>\d\d?)\.?[ /-]{_MONTH}[ /-](?P<year>\d{{4}})",
        rf"{_MONTH} +(?P<day>\d\d?)(?:st|nd|rd|th)?(?:,? (?P<year>\d{{4}}))?",
        rf"(?<!\d)(?P<day>\d\d?)\.?[ /-]{_MONTH}(?:[/-](?P<year>\d\d))?",
        r"\b[IWEF](?P<year>\d{4}|\d\d)?(?P<month>\d\d)(?P<day>\d\d)",  # klog and glog begin with the level
        r"\b(?P<year>20\d\d)(?P<month>\d\d)(?P<day>\d\d)",
    )
]
_OPEN_DATE = re.compile(r"(?<![\w/-])(\d\d?)[/-](\d\d?)(?:[/-](\d{4}|\d\d))?" + _BEFORE_CLOCK)


class Day(NamedTuple):
    """A date whose year may be missing."""

    year: int | None
    month: int
    day: int

    def begins_us(self, default_year: int = _LEAP_YEAR) -> int:
        """Return when the day begins in UTC. In a year without a February 29, that day is March 1."""
        first_of_month = date(self.year or default_year, self.month, 1)
        return (first_of_month.toordinal() - _EPOCH.toordinal() + self.day - 1) * DAY_US


class TimeOfDay(NamedTuple):
    """A time of day as a line shows it.

    Attributes:
        since_midnight_us: the time of day.
        days: each way to read its date, by a name such as "day first". Empty if there is no date.
        zone_us: how far its zone is ahead of UTC. None if the line names no zone.
        has_am_or_pm: whether it is from a twelve-hour clock.
    """

    since_midnight_us: int
    days: Mapping[str, Day]
    zone_us: int | None
    has_am_or_pm: bool


class WrittenTime(int):
    """A time as one line alone suggests it. It remembers what the line shows, so that it can be read again.

    Attributes:
        shown: the time of day, or the number.
    """

    shown: TimeOfDay | float

    def __new__(cls, time_us: int, shown: TimeOfDay | float = 0) -> Self:
        time = super().__new__(cls, time_us)
        time.shown = shown
        return time


def time_of(value: object) -> WrittenTime | None:
    """Return the time that a number stands for, or the first time in a text. Return None if there is none."""
    if isinstance(value, str) and _NUMBER.fullmatch(value):
        value = float(value) if "." in value else int(value)
    if isinstance(value, int | float) and not isinstance(value, bool):
        is_in_range = -_MAX_TIMESTAMP <= value <= _MAX_TIMESTAMP  # this also refuses NaN
        return WrittenTime(in_microseconds(value, unix_unit_ns(value) or 1_000_000), value) if is_in_range else None
    clock = _clock_in(str(value or ""))
    if clock is None:
        return None
    day = next(iter(clock.days.values()), Day(None, 1, 1))
    return WrittenTime(day.begins_us() + clock.since_midnight_us - (clock.zone_us or 0), clock)


def unix_unit_ns(number: float) -> int | None:
    """Return the unit in which a number is a Unix time after 1973, or None if it is too small for that."""
    for unit_ns in (1, 1000, 1_000_000, 1_000_000_000):
        if number * unit_ns >= 1e17:
            return unit_ns
    return None


def in_microseconds(number: float, unit_ns: int) -> int:
    """Convert a number from a unit that is `unit_ns` nanoseconds long."""
    if isinstance(number, int):
        return number * unit_ns // 1000
    return round(number * (unit_ns / 1000))


def _clock_in(text: str) -> TimeOfDay | None:
    """Return the first time of day in a text. If that is syslog's and the program's own follows, prefer the latter."""
    first = _CLOCK.search(text)
    if first is None:
        return None
    clock = _read_clock(first)
    second = None if _has_year(clock) else _CLOCK.search(text, first.end())
    if second and second.start() - first.end() <= _MAX_PREFIX_CHARS:
        own_clock = _read_clock(second)
        if _has_year(own_clock):
            return own_clock
    return clock


def _has_year(clock: TimeOfDay) -> bool:
    return any(day.year for day in clock.days.values())


def _read_clock(match: re.Match[str]) -> TimeOfDay:
    hour = int(match["hour"])
    has_am_or_pm = bool(match["half"]) and hour <= 12
    if has_am_or_pm:
        hour = hour % 12 + (12 if match["half"] in "Pp" else 0)
    fraction_us = int((match["fraction"] or "")[:6].ljust(6, "0"))
    since_midnight_us = hour * HOUR_US + int(match["minute"]) * MINUTE_US + int(match["second"]) * SECOND_US
    before = match.string[max(0, match.start() - _MAX_DATE_CHARS) : match.start()]
    return TimeOfDay(
        since_midnight_us + fraction_us, _days_at_end_of(before, match["year"]), _zone_us(match), has_am_or_pm
    )


def _zone_us(match: re.Match[str]) -> int | None:
    offset = match["offset"]
    if offset is None:
        return 0 if match["utc"] else None
    ahead_us = int(offset[1:3]) * HOUR_US + int(offset[3:].lstrip(":") or 0) * MINUTE_US
    return -ahead_us if offset[0] == "-" else ahead_us


@lru_cache(maxsize=256)  # most lines begin like the line before them
def _days_at_end_of(text: str, year_after_clock: str | None) -> Mapping[str, Day]:
    """Return each way to read the date with which a text ends."""
    for form in _PLAIN_DATES:
        if match := form.search(text):
            day = _real_day(match["year"] or year_after_clock, match["month"], match["day"])
            return {PLAIN: day} if day else {}
    if match := _OPEN_DATE.search(text):
        return {name: day for name, day in _readings(*match.groups()) if day}
    return {}


def _readings(first: str, second: str, third: str | None) -> Iterator[tuple[str, Day | None]]:
    yield "month first", _real_day(third, first, second)
    yield "day first", _real_day(third, second, first)
    if third and len(first) == len(third):
        yield "year first", _real_day(first, second, third)


def _real_day(year: str | None, month: str, day: str) -> Day | None:
    """Return the date, or None if the calendar has no such day. The month may be a name."""
    full_year = None if year is None else int(year) + (2000 if len(year) == 2 else 0)
    if full_year is not None and full_year not in _YEARS:
        return None
    try:
        real = date(full_year or _LEAP_YEAR, _MONTHS.get(month.lower()) or int(month), int(day))
    except ValueError:
        return None
    return Day(full_year, real.month, real.day)


def is_date(time_us: int | None) -> bool:
    """Return whether a time is a date, and not the time since a program started."""
    return time_us is not None and time_us >= _FIRST_DATE_US


def date_of(time_us: int | None) -> datetime:
    """Return a time as a date in UTC. A missing time counts as 0."""
    return _EPOCH + timedelta(microseconds=time_us or 0)


def is_newest_first(times_us: Sequence[int]) -> bool:
    """Return whether these times go back more often than forward."""
    # etcd 3.4 writes some lines with whole seconds, between others with fractions. Such a step shows no direction.
    steps = [pair for pair in pairwise(times_us) if not _is_rounded_from(min(pair), max(pair))]
    steps_back = sum(second < first for first, second in steps)
    steps_forward = sum(second > first for first, second in steps)
    return steps_back > steps_forward


def _is_rounded_from(rounded_us: int, precise_us: int) -> bool:
    return 0 < rounded_us == precise_us - precise_us % SECOND_US
