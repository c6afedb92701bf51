"""Decide when each file came, from what all downloads say about it. Deadlines play no part here.

Moodle's file names have no times. Its worksheet has one time for each student: that of the latest change. So a
worksheet dates only the download that it came with, or one that still lacks a worksheet that fits. If a student has
files but no time, the worksheet is older than the download, and any of its times may be out of date. A time
after the newest date in a zip file may be that of an upload which the download lacks. If no time zone can explain the
difference, it is such a time.
"""

import re
from collections import defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import NamedTuple

from raft_lab.tools.grading.assignment.received.downloads import Download
from raft_lab.tools.grading.classroom.dates import read_date
from raft_lab.tools.grading.classroom.deadlines import (
    MOODLES_TIME,
    is_unreadable_time,
    read_time,
    reported_time,
    upload_of,
)
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

_BETWEEN_ZONES = timedelta(hours=14)  # a zip file names no time zone


class Arrival(NamedTuple):
    """Files of one student that came together, according to one download.

    Attributes:
        submission: the files.
        time: when they came, in the words of the platform or the instructor; LATE or ON_TIME; or '' if unknown.
        download: where they are.
        is_from_worksheet: whether Moodle's worksheet has given the time.
        is_stale: whether that worksheet is older than the download.
        may_be_earlier: whether the worksheet's time is after the zip file's newest date.
        is_entered: whether the instructor has entered the time for just these files.
    """

    submission: Submission
    time: str
    download: Download
    is_from_worksheet: bool = False
    is_stale: bool = False
    may_be_earlier: bool = False
    is_entered: bool = False


def is_from_moodle(submission: Submission) -> bool:
    """Return whether files are named as Moodle does it: with a number for their student, and without a time."""
    return bool(re.search(r"_\d+$", submission.student)) and not reported_time(submission)


def is_stale(worksheet: Roster, submissions: Sequence[Submission]) -> bool:
    """Return whether a worksheet was exported before some files of a download came."""
    students = [submission.student for submission in submissions if is_from_moodle(submission)]
    return any(worksheet.owners(student) and not _time_on(worksheet, student) for student in students)


def arrivals(
    submission: Submission, download: Download, worksheets: Sequence[Roster], are_stale: bool, packed: datetime | None
) -> Iterator[Arrival]:
    """Divide a student's files in one download by their times. Each worksheet may give them another time.

    `packed` is the newest date in the download, if it has any.
    """
    if download.handed_in and download.student:
        yield Arrival(_dated(submission, download.handed_in), download.handed_in, download)
        return
    on_worksheets = {_time_on(worksheet, submission.student) for worksheet in worksheets}
    if times := {time for time in on_worksheets if time and not _is_after(time, packed, _BETWEEN_ZONES)}:
        for time in {time for time in times if not is_unreadable_time(time)} or times:
            arrival = Arrival(_dated(submission, time), time, download, is_from_worksheet=True, is_stale=are_stale)
            yield arrival._replace(may_be_earlier=_is_after(time, packed, timedelta(0)))
        return
    for in_name in {file.handed_in for file in (*submission.notebooks, *submission.skipped)}:
        notebooks = tuple(file for file in submission.notebooks if file.handed_in == in_name)
        skipped = tuple(file for file in submission.skipped if file.handed_in == in_name)
        # One time for a whole class must not make files late that the platform knows to be on time.
        time = download.handed_in if download.handed_in and in_name in ("", LATE) else in_name
        yield Arrival(_dated(replace(submission, notebooks=notebooks, skipped=skipped), time), time, download)


def _is_after(time: str, packed: datetime | None, margin: timedelta) -> bool:
    when = read_time(time)
    return packed is not None and isinstance(when, datetime) and when > packed + margin


def _dated(submission: Submission, time: str) -> Submission:
    notebooks = tuple(replace(file, handed_in=time) for file in submission.notebooks)
    skipped = tuple(replace(file, handed_in=time) for file in submission.skipped)
    return replace(submission, notebooks=notebooks, skipped=skipped)


def _time_on(worksheet: Roster, student: str) -> str:
    """Return when a student or the last member of a group handed in, in Moodle's words, or ''."""
    times = [cell for cell in worksheet.cells(student, MOODLES_TIME) if any(map(str.isdigit, cell))]
    return max(times, key=_sortable, default="")


def _sortable(time: str) -> str:
    return str(read_date(time) or "")


def has_newer_work(worksheet: Roster, student: str, own: Sequence[Arrival]) -> bool:
    """Return whether Moodle's worksheet shows a change after all of a student's files that worksheets have dated."""
    known = [_sortable(arrival.time) for arrival in own if arrival.is_from_worksheet]
    return bool(known) and _sortable(_time_on(worksheet, student)) > max(known)


def missing_upload(worksheet: Roster, student: str, own: Sequence[Arrival]) -> str:
    """Return the time of a student's latest upload in Moodle if no download is known to have it, or else ''."""
    time = _time_on(worksheet, student)
    known = [_sortable(arrival.time) for arrival in own if not arrival.may_be_earlier]
    has_worksheets = any(arrival.download.worksheets for arrival in own)
    return time if has_worksheets and _sortable(time) > max(known, default="") else ""


def id_of(hand_in: Submission) -> str:
    """Return how settings and saved files know a hand-in. It begins with a letter, so it is never read as a number."""
    return f"h{hand_in.digest()[:12]}"


def with_entered_time(arrival: Arrival, times: Mapping[str, datetime]) -> Arrival:
    """Apply the time that the settings have for a hand-in. Only --handed-in for one student's files beats it."""
    entered = {key.rpartition(" ")[2]: time.isoformat() for key, time in times.items()}
    time = entered.get(id_of(arrival.submission)) if entered else None
    if not time or (arrival.download.handed_in and arrival.download.student):
        return arrival
    return Arrival(_dated(arrival.submission, time), time, arrival.download, is_entered=True)


def reconciled(own: Sequence[Arrival]) -> list[Arrival]:
    """Return one student's different hand-ins, in an order that does not depend on that of the downloads.

    The same file may be in several downloads. A copy is dropped if its time is in doubt while another copy's is
    not, or if another download knows its time more exactly.
    """
    if len(own) == 1:
        return list(own)
    doubtful = in_conflict(own) + [arrival for arrival in own if arrival.is_stale or arrival.may_be_earlier]
    exact = [arrival for arrival in own if arrival.is_from_worksheet or arrival.download.handed_in]
    well_dated = {_works(arrival) for arrival in exact if arrival not in doubtful}
    believed = [arrival for arrival in own if arrival not in doubtful or _works(arrival) not in well_dated]
    different: dict[Submission, Arrival] = {}
    for arrival in believed:
        dated_elsewhere = {work for other in believed if _knows_better(other, arrival) for work in _works(other)}
        notebooks = tuple(file for file in arrival.submission.notebooks if _work(file) not in dated_elsewhere)
        if notebooks or not arrival.submission.notebooks:
            submission = replace(arrival.submission, notebooks=notebooks)
            different.setdefault(submission, arrival._replace(submission=submission))
    return sorted(different.values(), key=_order)


def with_doubtful_time(own: Sequence[Arrival]) -> list[Arrival]:
    """Return those of a student's hand-ins whose time from a worksheet may be that of other files."""
    dated = [arrival for arrival in own if arrival.is_from_worksheet]

    def has_another_time(one: Arrival) -> bool:
        return any(other.download is one.download and _sortable(other.time) != _sortable(one.time) for other in dated)

    return in_conflict(own) + [arrival for arrival in dated if arrival.is_stale or has_another_time(arrival)]


def in_conflict(own: Sequence[Arrival]) -> list[Arrival]:
    """Return the hand-ins to which worksheets give the same time, although they differ. One worksheet does not fit."""
    by_time = defaultdict(list)
    for arrival in own:
        if arrival.is_from_worksheet:
            by_time[arrival.submission.student, _sortable(arrival.time) or arrival.time].append(arrival)
    conflicts = [same for same in by_time.values() if len(same) > 1 and len(set(map(_works, same))) > 1]
    return [arrival for same in conflicts for arrival in same]


def _knows_better(other: Arrival, arrival: Arrival) -> bool:
    """Return whether another download is more exact about the time.

    Anything beats nothing, a clear time beats one that cannot be read, and a date beats LATE.
    """
    if other.download is arrival.download or not other.time:
        return False
    if is_unreadable_time(arrival.time):
        return not is_unreadable_time(other.time)
    return not arrival.time or (arrival.time == LATE and other.time not in (LATE, ON_TIME))


def _work(file: Notebook) -> Hashable:
    """Return what is equal for copies of a file, whatever a platform has called them."""
    return file.cells, file.files, file.trouble


def _works(arrival: Arrival) -> frozenset[Hashable]:
    return frozenset(map(_work, arrival.submission.notebooks))


def _order(arrival: Arrival) -> tuple[bool, int, str, str]:
    return arrival.time == LATE, upload_of(arrival.submission), arrival.time, arrival.submission.digest()
