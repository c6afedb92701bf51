"""Read the extensions and personal due dates in Moodle's grading worksheet.

An extension is a part of the cell "Status". The column "Due date" appears once any student or group has an override,
and then has the date of the class for all others. Its times have no zone, like those of the submissions.
"""

import re
from collections import Counter
from datetime import datetime
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.dates import read_deadline, zoned
from raft_lab.tools.grading.classroom.roster import Roster

DUE_DATE = "due date"  # the title of a column
_STATUS = "status"
_EXTENSION = re.compile(r"extension granted until:?\s*(.+?)(?: -(?: |$)|$)", re.IGNORECASE)
_LIKE_AN_EXTENSION = re.compile(r"exten[sd]|\d{4}", re.IGNORECASE)  # a site can reword Moodle's texts


class MoodlesDates(NamedTuple):
    """When work is due, according to Moodle.

    Attributes:
        of_class: the due date of the students without an override, or None if the worksheet does not tell it.
        personal: the date of each student who has an extension or an override.
        unclear: a sentence about each student whose date cannot be read.
    """

    of_class: datetime | None
    personal: dict[str, datetime]
    unclear: dict[str, str]


def has_moodles_dates(roster: Roster) -> bool:
    """Return whether a class list is a worksheet that would show extensions."""
    return roster.platform is Platform.MOODLE and _STATUS in roster.titles


def moodles_dates(roster: Roster, deadline: datetime) -> MoodlesDates:
    """Return the dates in a worksheet, on the clock of the assignment's `deadline`. Other class lists have none."""
    if roster.platform is not Platform.MOODLE:
        return MoodlesDates(None, {}, {})
    rows = {student: roster.by_title(row) for student, row in roster.rows.items()}
    due_dates = {student: _date_in(row.get(DUE_DATE, ""), deadline) for student, row in rows.items()}
    usual = _usual(list(due_dates.values()), deadline)
    dates = MoodlesDates(usual if isinstance(usual, datetime) else None, {}, {})
    for student, row in rows.items():
        own = _extension_in(row.get(_STATUS, ""), deadline) or due_dates[student]
        if own == usual:
            continue
        if isinstance(own, datetime):
            dates.personal[student] = own
        elif own:
            dates.unclear[student] = f"Moodle's date “{own:.100}” cannot be read"
        elif not roster.is_unknown_to_platform(student):  # the override has removed it, or has not mentioned it
            dates.unclear[student] = "Moodle shows no due date for this student"
    return dates


def _usual(due_dates: list[datetime | str], deadline: datetime) -> datetime | str:
    """Return the due date of the class. Most students may have an override, so our own deadline is the best guess."""
    if deadline in due_dates:
        return deadline
    counts = Counter(due_dates)
    return min(counts, key=lambda date: (-counts[date], str(date)))


def _extension_in(status: str, deadline: datetime) -> datetime | str:
    if extension := _EXTENSION.search(status):
        return _date_in(extension[1], deadline)
    return status if _LIKE_AN_EXTENSION.search(status) else ""


def _date_in(text: str, deadline: datetime) -> datetime | str:
    """Return the date in a text. If it is not clear, return the text itself, which may be empty."""
    try:
        return zoned(read_deadline(text), deadline.tzinfo)
    except RaftLabError:
        return text.strip("- ")
