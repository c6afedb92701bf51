"""Read dates and times as learning platforms, spreadsheets and instructors write them, in English.

The result does not depend on this computer's language. A date that can mean two days, such as 10/5/2026, is not read.
"""

import re
from collections.abc import Collection
from contextlib import suppress
from datetime import date, datetime, time, tzinfo

from raft_lab.base.errors import RaftLabError

_MONTHS = "january february march april may june july august september october november december"
_WEEKDAY = re.compile(r"^(mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? ")
_DAY = r"(?P<day>\d\d?)(?:st|nd|rd|th)?"
_MONTH_NAME = r"(?P<month>[a-z]{3,9})\.?"
_YEAR = r"(?P<year>\d{4})"
_DATES = (
    rf"{_YEAR}[-/.](?P<month>\d\d?)[-/.]{_DAY}",  # 2026-10-05
    rf"{_MONTH_NAME} {_DAY},? {_YEAR}",  # October 5, 2026
    rf"{_DAY}\.?[ -]{_MONTH_NAME},?[ -]{_YEAR}",  # 5 October 2026
    rf"{_DAY}-{_MONTH_NAME}-(?P<year>\d\d)",  # 05-Oct-26, from Excel
    rf"{_DAY}\. ?(?P<month>\d\d?)\. ?{_YEAR}",  # 5.10.2026
    rf"{_DAY}[/-](?P<month>\d\d?)[/-]{_YEAR}",  # 25/10/2026
    rf"(?P<month>\d\d?)[/-]{_DAY}[/-]{_YEAR}",  # 10/25/2026
)
_IN_DIGITS = re.compile(r"(\d\d?)[/-](\d\d?)[/-](20\d\d|\d\d)((?:,? .*)?)")
# Brightspace writes 930 AM, and Blackboard 09-30-00, because file names cannot contain colons.
_CLOCK = r"(?P<hour>\d\d?)(?:[-:._]?(?P<minute>\d\d)(?:[-:._]\d\d)?)?(?: ?(?P<half>[ap])\.?m\.?)?"
# The end of 2026-10-05T23:59-05 may be a time zone or seconds, and that of 2026-10-05-05:00 a time zone or a time.
UNCLEAR_ZONE = re.compile(r".*\d:\d\d-\d\d|\d{4}-?\d\d-?\d\d ?(\+[\d:]+|-\d\d(:?\d\d)?)")


def read_date(text: str, zone: tzinfo | None = None) -> datetime | date | None:
    """Return the local time in a text, or only the day if it has no time of day.

    Return None if the text is no date, or if it can mean two different days. If the text names a time zone, its time is
    converted to `zone`, or else to this computer's.

    Example:
        >>> from raft_lab.tools.grading.classroom.dates import read_date
        >>> read_date("Tuesday, October 6, 2026, 9:30 PM")
        datetime.datetime(2026, 10, 6, 21, 30)
    """
    text = " ".join(text.split())  # also the narrow space that newer systems put before AM
    words = _WEEKDAY.sub("", text.lower())
    meanings: set[datetime | date] = set()
    for form in _DATES:
        if match := re.fullmatch(rf"{form}(?:(?:,? at |,? |[t-]){_CLOCK})?", words):
            with suppress(ValueError):
                meanings.add(_meaning(match))
    if not meanings:
        return _read_iso_8601(text, zone)
    return meanings.pop() if len(meanings) == 1 else None


def read_deadline(text: str) -> datetime:
    """Return the minute that an instructor has named, with a time zone only if the text has one.

    A day means its last minute.

    Raises:
        RaftLabError: the text is no date, or it can mean two different times.
    """
    text = text.strip()
    when = None if UNCLEAR_ZONE.fullmatch(text) else read_date(text)
    if when is None:
        raise RaftLabError(f"the deadline {text!r} is not clear: write it like 2026-10-05T23:59, or 5 Oct 2026 23:59")
    if not isinstance(when, datetime):
        return datetime.combine(when, time(23, 59))
    with suppress(ValueError):
        if (with_zone := datetime.fromisoformat(text)).tzinfo:
            when = with_zone
    return when.replace(second=0, microsecond=0)


def in_a_clear_form(column: Collection[str]) -> dict[str, str]:
    """Return each text of a table's column in a form that cannot mean two days, if the column shows their order.

    Example:
        >>> from raft_lab.tools.grading.classroom.dates import in_a_clear_form
        >>> in_a_clear_form(["1/7/2027 23:59", "1/13/2027"])["1/7/2027 23:59"]
        '2027-1-7 23:59'
    """
    dates = {text: found.groups() for text in column if (found := _IN_DIGITS.fullmatch(text))}
    is_day_first = any(int(first) > 12 for first, _, _, _ in dates.values())
    is_month_first = any(int(second) > 12 for _, second, _, _ in dates.values())
    clear = {text: text for text in column}
    for text, (first, second, year, rest) in dates.items():
        if is_month_first and not is_day_first:
            clear[text] = f"20{year[-2:]}-{first}-{second}{rest}"
        elif is_day_first and not is_month_first and len(year) == 4:  # 25/10/26 may begin with its year
            clear[text] = f"{year}-{second}-{first}{rest}"
    return clear


def zoned(when: datetime, zone: tzinfo | None = None) -> datetime:
    """Give a time that has no time zone this `zone`, or else the one that this computer has on that day."""
    if when.tzinfo:
        return when
    return when.replace(tzinfo=zone) if zone else when.astimezone()


def in_words(when: datetime) -> str:
    """Return a time that has a time zone like this: Monday, 5 October 2026, at 23:59 (UTC-5)."""
    sign, hours, minutes = re.findall(r"[+-]|\d\d", f"{when:%z}")[:3]
    offset = f"{sign}{int(hours)}:{minutes}".removesuffix(":00").removesuffix("+0")
    return f"{when:%A}, {when.day} {when:%B %Y}, at {when:%H:%M} (UTC{offset})"


def _read_iso_8601(text: str, zone: tzinfo | None) -> datetime | date | None:
    """Read the forms that only programs write. The arguments are those of `read_date`."""
    with suppress(ValueError):
        return date.fromisoformat(text)
    with suppress(ValueError, OverflowError, OSError):
        when = datetime.fromisoformat(text)
        return when.astimezone(zone).replace(tzinfo=None) if when.tzinfo else when
    return None


def _meaning(match: re.Match[str]) -> datetime | date:
    """Return the date and time in the parts of a text. Raise a `ValueError` if there is no such day or time."""
    year = int(match["year"])
    if len(match["year"]) == 2:
        year += 2000
    day = date(year, _month(match["month"]), int(match["day"]))
    if match["hour"] is None:
        return day
    hour = int(match["hour"])
    if match["half"]:
        if not 1 <= hour <= 12:
            raise ValueError("the hour does not fit AM or PM")
        hour %= 12
        if match["half"] == "p":
            hour += 12
    elif match["minute"] is None:
        raise ValueError("a number alone is no time of day")
    return datetime.combine(day, time(hour, int(match["minute"] or 0)))


def _month(text: str) -> int:
    """Return the number of a month, given in digits, by its name, or by the beginning of its name."""
    for number, name in enumerate(_MONTHS.split(), 1):
        if name.startswith(text):
            return number
    return int(text)
