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
    """Who has another due date than the class, according to Moodle.

    Attributes:
        personal: the date of each student who has an extension or an override.
        unclear: a sentence about each student whose date cannot be read.
    """

    personal: dict[str, datetime]
    unclear: dict[str, str]


def moodles_dates(roster: Roster, deadline: datetime) -> MoodlesDates:
    """Return the dates in a worksheet, on the clock of the assignment's `deadline`. Other class lists have none."""
    if roster.platform is not Platform.MOODLE:
        return MoodlesDates({}, {})
    due_dates = {student: _date_in(_cell(roster, student, DUE_DATE), deadline) for student in roster.rows}
    usual = _usual(list(due_dates.values()), deadline)
    dates = MoodlesDates({}, {})
    for student in roster.rows:
        own = _extension_in(_cell(roster, student, _STATUS), deadline) or due_dates[student]
        if own == usual:
            continue
        if isinstance(own, datetime):
            dates.personal[student] = own
        elif own:
            dates.unclear[student] = f"Moodle's date “{own:.100}” cannot be read"
        elif not roster.is_unknown_to_platform(student):  # the override has removed it, or has not mentioned it
            dates.unclear[student] = "Moodle shows no due date for this student"
    return dates


def on_time_in_moodle(roster: Roster) -> list[str]:
    """Return the students who have handed in, and whom the worksheet does not call late."""
    statuses = {student: _cell(roster, student, _STATUS) for student in roster.rows} if roster.is_worksheet else {}
    return [student for student, status in statuses.items() if status.startswith("Submitted") and " late" not in status]


def _cell(roster: Roster, student: str, title: str) -> str:
    """Return a student's cell in the first column with this title. An instructor may have added another."""
    return roster.rows[student][roster.titles.index(title)] if title in roster.titles else ""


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
