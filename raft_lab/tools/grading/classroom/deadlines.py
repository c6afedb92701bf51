"""Read when files came, and the deadlines on a class list. `assignment/arithmetic/lateness.py` applies them."""

import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, date, datetime, tzinfo

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.dates import UNCLEAR_ZONE, in_a_clear_form, read_date, read_deadline, zoned
from raft_lab.tools.grading.classroom.moodle_dates import DUE_DATE
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.results import Results
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME, upload_number
from raft_lab.tools.grading.submissions.submission import Submission

MOODLES_TIME = "last modified (submission)"  # the title of a column in its worksheet

_NO_DEADLINE = ("", "-", "–", "na", "n/a", "n.a.", "#n/a", "nan", "none", "null")  # in a class list: no extension
_NO = ("no", "false", "0")
_LIKE_DEADLINE = re.compile(r"deadline|extension|\bdue\b")  # in the title of a column


def reported_time(hand_in: Submission) -> str:
    """Return when the files of a hand-in came: in the platform's words, `LATE`, `ON_TIME`, or ''."""
    return next((file.handed_in for file in (*hand_in.notebooks, *hand_in.skipped)), "")


def read_time(text: str, zone: tzinfo | None = UTC) -> datetime | date | None:
    """Return the minute or the day in a text, on the clock of this `zone`. Return None if the text is not clear."""
    when = None if UNCLEAR_ZONE.fullmatch(text.strip()) else read_date(text, zone)
    return when.replace(second=0, microsecond=0) if isinstance(when, datetime) else when


def is_unreadable_time(reported: str) -> bool:
    """Return whether a platform has said when files came, but in words that are not clear."""
    return reported not in ("", LATE, ON_TIME) and read_time(reported) is None


def as_text(when: datetime | date) -> str:
    """Return a time such as 2026-10-05 23:59. In this form, a later time is a greater text."""
    return f"{when:%Y-%m-%d %H:%M}"


def upload_of(hand_in: Submission) -> int:
    """Return Canvas's number for the last file of a hand-in, or 0. Later uploads have higher numbers."""
    return max((file.upload or upload_number(file.name) for file in hand_in.notebooks), default=0)


def order_of_arrival(hand_in: Submission) -> tuple[bool, str, int]:
    """Return a key that sorts hand-ins by what is known of their times. Those that may be late come last."""
    reported = reported_time(hand_in)
    when = read_time(reported)
    return reported == LATE, as_text(when) if when else "", upload_of(hand_in)


def files_with_work(hand_in: Submission) -> list[str]:
    """Return the names of the files that have code. The times of other files do not matter."""
    return [file.name for file in hand_in.notebooks if file.cells or file.files]


def listed_deadlines(roster: Roster, zone: tzinfo | None) -> dict[str, datetime]:
    """Return each student's latest date in the column Deadline. A date without a time zone gets this `zone`.

    Raises:
        RaftLabError: a date is not clear.
    """
    deadlines = {}
    clear = in_a_clear_form([cell for student in roster.rows for cell in _filled_cells(roster, student, "deadline")])
    for student in roster.rows:
        try:
            if cells := _filled_cells(roster, student, "deadline"):
                deadlines[student] = max(zoned(read_deadline(clear[cell]), zone) for cell in cells)
        except RaftLabError as error:
            raise RaftLabError(f"on the class list, for {student}, {error}") from None
    return deadlines


def columns_of_extensions(roster: Roster) -> dict[str, dict[str, str]]:
    """Return each column of the class list that seems to have extensions, by its heading. It has a text by student."""
    in_canvas = {assignment.header for assignment in roster.canvas_assignments}
    columns = {}
    for title, heading in zip(roster.titles, roster.header, strict=True):
        is_the_platforms = heading in in_canvas or (title == DUE_DATE and roster.platform is Platform.MOODLE)
        if _LIKE_DEADLINE.search(title) and not is_the_platforms:
            cells = {student: cell for student in roster.rows for cell in _filled_cells(roster, student, title)}
            columns[heading] = {student: cell for student, cell in cells.items() if cell.casefold() not in _NO}
    return {heading: cells for heading, cells in columns.items() if cells}


def possible_extensions(roster: Roster, deadline: datetime) -> dict[str, str]:
    """Return a sentence about each student who may have an extension in a column that is not called Deadline."""
    found = {}
    for heading, cells in columns_of_extensions(roster).items():
        clear = in_a_clear_form(cells.values())
        for student, cell in cells.items():
            with suppress(RaftLabError):
                if zoned(read_deadline(clear[cell]), deadline.tzinfo) <= deadline:
                    continue
            if heading.casefold() != "deadline":
                found[student] = f"The class list's column {heading} says “{cell:.100}”, but only Deadline counts"
    return found


def columns_without_effect(roster: Roster, has_deadline: bool) -> Iterator[str]:
    """Yield a remark for each column of the class list that seems to have deadlines, but is not used."""
    for heading in columns_of_extensions(roster):
        if heading.casefold() == "deadline" and not has_deadline:
            yield f"The column {heading} of the class list has no effect without a deadline, so all late work counts."
        elif heading.casefold() != "deadline" and has_deadline:
            yield f"The column {heading} of the class list has no effect. If it has extensions, rename it to Deadline."


def missing_from_download(results: Results, roster: Roster | None) -> list[str]:
    """Return the students without a submission who did hand in, according to Moodle's worksheet."""
    absent = [result.student for result in results.results if not result.has_submission]
    return [student for student in absent if roster and _filled_cells(roster, student, MOODLES_TIME)]


def _filled_cells(roster: Roster, student: str, column: str) -> list[str]:
    """Return a student's cells in a column of dates, without mere placeholders."""
    return [cell for cell in roster.cells(student, column) if is_filled(cell)]


def is_filled(text: str) -> bool:
    """Return whether a text for a date has more than a placeholder."""
    return text.casefold().strip("-–/ ") not in _NO_DEADLINE
