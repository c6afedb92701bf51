"""Read dates and times as learning platforms, spreadsheets and instructors write them, in English.

The result does not depend on this computer's language. A date that can mean two days, such as 10/5/2026, is not read.
"""

import re
from contextlib import suppress
from datetime import date, datetime, time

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
# Brightspace writes 930 AM, and Blackboard 09-30-00, because file names cannot contain colons.
_CLOCK = r"(?P<hour>\d\d?)(?:[-:._]?(?P<minute>\d\d)(?:[-:._]\d\d)?)?(?: ?(?P<half>[ap])\.?m\.?)?"


def read_date(text: str) -> datetime | date | None:
    """Return the local time in a text, or only the day if it has no time of day.

    Return None if the text is no date, or if it can mean two different days.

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
        return _read_iso_8601(text)
    return meanings.pop() if len(meanings) == 1 else None


def _read_iso_8601(text: str) -> datetime | date | None:
    """Read the forms that only programs write. A time with a time zone is converted to this computer's."""
    with suppress(ValueError):
        return date.fromisoformat(text)
    with suppress(ValueError, OverflowError, OSError):
        return datetime.fromisoformat(text).astimezone().replace(tzinfo=None)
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
