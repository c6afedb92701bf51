"""Read when files came, and the deadlines on a class list. `assignment/lateness.py` decides what follows from them."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, tzinfo

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.dates import UNCLEAR_ZONE, read_date, read_deadline, zoned
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.results import Results
from raft_lab.tools.grading.submissions import names as file_names
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

_NO_DEADLINE = ("", "-", "–", "na", "n/a", "n.a.", "#n/a", "nan", "none", "null")  # in a class list: no extension
_MOODLES_COLUMN = "last modified (submission)"
_LIKE_DEADLINE = re.compile(r"deadline|extension|\bdue\b")  # in the title of a column


def reported_time(hand_in: Submission) -> str:
    """Return when the files of a hand-in came: in the platform's words, `LATE`, `ON_TIME`, or ''."""
    return next((file.handed_in for file in (*hand_in.notebooks, *hand_in.skipped)), "")


def read_time(text: str, zone: tzinfo | None = UTC) -> datetime | date | None:
    """Return the minute or the day in a text, on the clock of this `zone`. Return None if the text is not clear."""
    when = None if UNCLEAR_ZONE.fullmatch(text.strip()) else read_date(text, zone)
    return when.replace(second=0, microsecond=0) if isinstance(when, datetime) else when


def as_text(when: datetime | date) -> str:
    """Return a time such as 2026-10-05 23:59. In this form, a later time is a greater text."""
    return f"{when:%Y-%m-%d %H:%M}"


def upload_of(hand_in: Submission) -> int:
    """Return Canvas's number for the last file of a hand-in, or 0. Later uploads have higher numbers."""
    return max((file_names.upload_number(file.name) for file in hand_in.notebooks), default=0)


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
    for student in roster.rows:
        try:
            if cells := _filled_cells(roster, student, "deadline"):
                deadlines[student] = max(zoned(read_deadline(cell), zone) for cell in cells)
        except RaftLabError as error:
            raise RaftLabError(f"on the class list, for {student}, {error}") from None
    return deadlines


def columns_without_effect(roster: Roster, has_deadline: bool) -> Iterator[str]:
    """Yield a remark for each column of the class list that seems to have deadlines, but is not used."""
    for title, heading in zip(roster.titles, roster.header, strict=True):
        if not _LIKE_DEADLINE.search(title) or not any(_filled_cells(roster, name, title) for name in roster.rows):
            continue
        if title == "deadline" and not has_deadline:
            yield f"The column {heading} of the class list has no effect without a deadline, so all late work counts."
        elif title != "deadline" and has_deadline:
            yield f"The column {heading} of the class list has no effect. If it has extensions, rename it to Deadline."


def missing_from_download(results: Results, roster: Roster | None) -> list[str]:
    """Return the students without a submission who did hand in, according to Moodle's worksheet."""
    absent = [result.student for result in results.results if not result.has_submission]
    return [student for student in absent if roster and _filled_cells(roster, student, _MOODLES_COLUMN)]


def _filled_cells(roster: Roster, student: str, column: str) -> list[str]:
    """Return a student's cells in a column of dates, without mere placeholders."""
    return [cell for cell in roster.cells(student, column) if cell.casefold().strip("-–/ ") not in _NO_DEADLINE]


# What follows goes away once the command uses `scored`.

_UNKNOWN = "Counted, although the time is not known"
_NO_DEADLINE = ("", "-", "–", "na", "n/a", "n.a.", "#n/a", "nan", "none", "null")  # in a class list: no extension
_LATE = "Handed in late"
_NOT_COUNTED = "and not counted"
_MOODLES_COLUMN = "last modified (submission)"
_LIKE_DEADLINE = re.compile(r"deadline|extension|\bdue\b")  # in the title of a column
# The end of 2026-10-05T23:59-05 may be a time zone or seconds, and that of 2026-10-05-05:00 a time zone or a time.
_UNCLEAR_ZONE = re.compile(r".*\d:\d\d-\d\d|\d{4}-?\d\d-?\d\d ?(\+[\d:]+|-\d\d(:?\d\d)?)")


def local_time(text: str, deadline: bool = False) -> str:
    """Return a time in the form above, or '' if it cannot be read. A day means its last minute.

    Args:
        text: a date, with or without a time of day.
        deadline: whether an instructor wrote it as a deadline, which must not be ignored silently.

    Raises:
        RaftLabError: the text is a `deadline` that cannot be read, or that can mean two days.
    """
    when = None if _UNCLEAR_ZONE.fullmatch(text.strip()) else read_date(text)
    if isinstance(when, datetime):
        return f"{when:%Y-%m-%d %H:%M}"
    if when is not None:
        return f"{when:%Y-%m-%d} 23:59"
    if deadline and _is_filled(text):
        raise RaftLabError(f"the deadline {text!r} is not clear: write it like 2026-10-05T23:59, or 5 Oct 2026 23:59")
    return ""


def in_time(submission: Submission, due: str, roster: Roster | None, latest: bool = False) -> Submission:
    """Mark the files that came too late to count, and add remarks about late ones.

    Args:
        submission: the files, with their times in the platform's words.
        due: the deadline, from `local_time`. If it is '', all files count.
        roster: the class list, which may have extensions and Moodle's times.
        latest: whether the latest answers count, and not the best ones.

    Raises:
        RaftLabError: the student's extension on the class list is not clear.
    """
    extension = _extension(submission.student, due, roster)
    own_due = extension or due
    has_deadline = bool(due)
    times_matter = has_deadline or latest
    notebooks = []
    files_by_remark = defaultdict(list)
    for notebook in submission.notebooks:
        reported = _reported_time(notebook, submission.student, roster)
        time = _known_time(reported, own_due)
        is_late = _is_late(reported, time, own_due, has_extension=bool(extension))
        if is_late:
            files_by_remark[_late_remark(time, counted=not has_deadline)].append(notebook.name)
        elif times_matter and _is_work_of_unknown_time(notebook, reported, time):
            files_by_remark[_UNKNOWN].append(notebook.name)
        notebooks.append(replace(notebook, handed_in=time, too_late=is_late and has_deadline))
    remarks = tuple(f"{remark}: {', '.join(names)}." for remark, names in files_by_remark.items())
    skipped = []
    for file in submission.skipped:
        reported = _reported_time(file, submission.student, roster)
        if not (has_deadline and _is_late(reported, _known_time(reported, own_due), own_due, bool(extension))):
            skipped.append(file)
    return replace(submission, notebooks=tuple(notebooks), remarks=remarks, latest=latest, skipped=tuple(skipped))


def _is_late(reported: str, time: str, own_due: str, has_extension: bool) -> bool:
    """Compare a file's time with its student's deadline. If one of them is missing, go by Canvas's mark."""
    if time and own_due:
        return time > own_due
    # Canvas's mark is about the deadline of the class, so it says nothing about an extension.
    return reported == LATE and not has_extension


def _is_work_of_unknown_time(notebook: Notebook, reported: str, time: str) -> bool:
    """Return whether a file has code, but neither a known time nor Canvas's word that it came in time."""
    if time or reported == ON_TIME:
        return False
    return bool(notebook.cells or notebook.files)


def unchecked(submissions: Sequence[Submission], due: str, roster: Roster | None) -> Iterator[str]:
    """Yield remarks for the instructor about work that cannot be compared with the deadline, if there is one.

    The `submissions` are as they were read, before `in_time`.
    """
    if not due:
        return
    students = []
    unread = []
    for submission in submissions:
        if _has_work_of_unknown_time(submission, due, roster):
            students.append(roster.listed_as(submission.student) if roster else submission.student)
            unread += _unreadable_times(submission, roster)
    if students:
        names = ", ".join(dict.fromkeys(students))
        yield f"The time of these students' work is not known, so it counts even if it was late: {names}."
    if unread:
        yield f"A time such as {unread[0]!r} cannot be read, or can mean two days. Use the platform in English."
    if any(map(_is_marked_by_canvas, submissions)):
        yield "Canvas's file names have no times. Its mark LATE decides, so check that Canvas has the same due date."


def _has_work_of_unknown_time(submission: Submission, due: str, roster: Roster | None) -> bool:
    """Return whether a file counts only because its time is not known."""
    for as_read, dated in zip(submission.notebooks, in_time(submission, due, roster).notebooks, strict=True):
        reported = _reported_time(as_read, submission.student, roster)
        if not dated.too_late and _is_work_of_unknown_time(dated, reported, dated.handed_in):
            return True
    return False


def _unreadable_times(submission: Submission, roster: Roster | None) -> list[str]:
    reported = [_reported_time(notebook, submission.student, roster) for notebook in submission.notebooks]
    return [text for text in reported if text not in ("", LATE, ON_TIME) and not local_time(text)]


def _is_marked_by_canvas(submission: Submission) -> bool:
    return any(notebook.handed_in in (LATE, ON_TIME) for notebook in submission.notebooks)


def extensions(due: str, roster: Roster | None) -> Iterator[str]:
    """Yield remarks for the instructor about who has an extension, and about dates on the list that have no effect.

    Raises:
        RaftLabError: there is a deadline, and an extension on the class list is not clear.
    """
    if not roster:
        return
    yield from _columns_without_effect(due, roster)
    if not due:
        return
    listed = {student: _listed_deadline(student, roster) for student in roster.rows}
    if later := [f"{student} ({time})" for student, time in listed.items() if time > due]:
        yield f"These students have an extension: {', '.join(later)}."
    if earlier := [f"{student} ({time})" for student, time in listed.items() if time and time < due]:
        yield f"These dates on the class list are before the deadline, so they have no effect: {', '.join(earlier)}."


def _columns_without_effect(due: str, roster: Roster) -> Iterator[str]:
    """Yield a remark for each column of the class list that seems to have deadlines, but is not used."""
    for title, heading in zip(roster.titles, roster.header, strict=True):
        if not _LIKE_DEADLINE.search(title) or not _has_entries(roster, title):
            continue
        if title == "deadline" and not due:
            yield f"The column {heading} of the class list has no effect without --deadline, so all late work counts."
        elif title != "deadline" and due:
            yield f"The column {heading} of the class list has no effect. If it has extensions, rename it to Deadline."


def _has_entries(roster: Roster, column: str) -> bool:
    return any(_is_filled(cell) for student in roster.rows for cell in roster.cells(student, column))


def has_uncounted_files(remarks: Iterable[str]) -> bool:
    """Return whether the remarks of `in_time` name a file that came too late to count."""
    return any(re.match(rf"{_LATE}( \(.*?\))? {_NOT_COUNTED}:", remark) for remark in remarks)


def _extension(student: str, due: str, roster: Roster | None) -> str:
    """Return the student's own deadline if it is later than that of the class, or ''."""
    own = _listed_deadline(student, roster) if due else ""
    return own if own > due else ""


def _listed_deadline(student: str, roster: Roster | None) -> str:
    """Return the student's own deadline on the class list, or ''. A group has the latest one of its members."""
    try:
        cells = roster.cells(student, "deadline") if roster else []
        return max((local_time(cell, deadline=True) for cell in cells), default="")
    except RaftLabError as error:
        raise RaftLabError(f"on the class list, for {student}, {error}") from None


def _reported_time(notebook: Notebook, student: str, roster: Roster | None) -> str:
    """Return when a file came, in the words of Moodle's worksheet, or else of its name."""
    return _time_on_worksheet(student, roster) or notebook.handed_in


def _time_on_worksheet(student: str, roster: Roster | None) -> str:
    """Return when a student handed in, in the words of Moodle's worksheet, or ''."""
    cells = roster.cells(student, _MOODLES_COLUMN) if roster else []
    return max(filter(_is_filled, cells), key=local_time, default="")


def _is_filled(cell: str) -> bool:
    """Return whether a cell for a date has more than a placeholder."""
    return cell.casefold().strip("-–/ ") not in _NO_DEADLINE


def _known_time(text: str, due: str) -> str:
    """Return when a file came, or ''. A day alone is not enough if the deadline falls within that day."""
    time = local_time(text)
    is_only_a_day = not isinstance(read_date(text), datetime)
    is_on_the_due_day = time.partition(" ")[0] == due.partition(" ")[0]
    day_ends_after_deadline = time > due  # `local_time` turns a day into its last minute
    if is_only_a_day and is_on_the_due_day and day_ends_after_deadline:
        return ""
    return time


def _late_remark(time: str, counted: bool) -> str:
    remark = f"{_LATE} ({time})" if time else _LATE
    return remark if counted else f"{remark} {_NOT_COUNTED}"
