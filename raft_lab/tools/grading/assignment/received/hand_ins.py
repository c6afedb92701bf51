"""Collect each student's hand-ins from all downloads. A hand-in has the files that came at the same time."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from itertools import product
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assignment.received.arrivals import (
    Arrival,
    arrivals,
    has_newer_work,
    is_from_moodle,
    is_stale,
    missing_upload,
    reconciled,
    with_doubtful_time,
    with_entered_time,
)
from raft_lab.tools.grading.assignment.received.downloads import Download
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import as_csv
from raft_lab.tools.grading.earlier_readings import made_guesses
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.register import OURS, SHIFTS, Course
from raft_lab.tools.grading.result_keys import grader_version
from raft_lab.tools.grading.stamps import stamps_in
from raft_lab.tools.grading.submissions.cache import CachedReader
from raft_lab.tools.grading.submissions.folders import File, Folders
from raft_lab.tools.grading.submissions.inventory import cache_key, have_same_files, newest_date_in
from raft_lab.tools.grading.submissions.left_out import LeftOut, Reason, never_listed
from raft_lab.tools.grading.submissions.listing import is_single_file
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.one_student import files_of, names_of_work
from raft_lab.tools.grading.submissions.submission import Submission, has_any_task, refuse_packed_class

MAX_NAMED = 5  # files or students in one remark


class Skipped(NamedTuple):
    """A file that is not graded. If `student` is '', then `file` is its whole path within the download."""

    download: str
    student: str
    file: str
    reason: Reason


class HandIns(NamedTuple):
    """All that a class has handed in.

    Attributes:
        by_student: the hand-ins, by the name on the class list. Groups and unknown students keep their files' names.
        roster: the class list, on which no student gets the work of a namesake.
        remarks: sentences for the instructor. They name the first few skipped files of each kind.
        skipped: all files that are not graded.
        doubtful_times: the hand-ins whose time comes from a worksheet that does not fit them.
        without_worksheet: the downloads from Moodle that have no worksheet, or only stale ones.
        may_be_earlier: the hand-ins whose time from a worksheet is after the dates in their zip file.
        missing_uploads: by student, the time of an upload in Moodle that the downloads may lack.
    """

    by_student: dict[str, list[Submission]]
    roster: Roster | None
    remarks: list[str]
    skipped: list[Skipped]
    doubtful_times: list[Submission]
    without_worksheet: list[Path]
    may_be_earlier: list[Submission]
    missing_uploads: dict[str, str]

    def skipped_table(self) -> str:
        """Return the skipped files as CSV."""
        return as_csv([("download", "student", "file", "such files are skipped because"), *self.skipped])


class _Contents(NamedTuple):
    """What is in one download."""

    submissions: list[Submission]
    skipped: list[Skipped]
    remarks: list[str]
    cache_file: Path | None


def hand_ins(
    downloads: Sequence[Download],
    course: Course,
    exercises: Collection[str],
    programs: Sequence[str],
    roster: Roster | None,
    cache: Path | None = None,
    stamps: Collection[str] = (),
    times: Mapping[str, datetime] = FrozenMap(),
    version: str = THIS_VERSION,
) -> HandIns:
    """Read all downloads. Their order does not matter.

    Args:
        downloads: what to read.
        course: the tasks and lessons.
        exercises: the names of the assignment's tasks.
        programs: the names of programs to read instead of notebooks.
        roster: the class list.
        cache: a folder in which to remember what was read.
        stamps: those of this assignment. A notebook that has only others is set aside.
        times: the setting of that name.
        version: the version of raft_lab that the assignment was made with.

    Raises:
        RaftLabError: a download cannot be read or names no student, or a new one belongs to another assignment.
    """
    everything: list[Arrival] = []
    skipped: list[Skipped] = []
    remarks: list[str] = []
    cache_files = set()
    without_worksheet = []
    for download in sorted(downloads, key=lambda download: download.name):
        with download.naming_errors():
            contents = _read(download, course, programs, roster, cache, version)
        if download.new_from:
            _refuse_other_homework(download.new_from, contents.submissions, course, exercises, programs)
            _refuse_other_class(download.new_from, contents.submissions, roster)
        names = [submission.student for submission in contents.submissions]
        worksheets = [Roster(path).among(names) for path in download.worksheets]
        fitting = [worksheet for worksheet in worksheets if not is_stale(worksheet, contents.submissions)]
        if not (fitting or download.handed_in) and any(map(is_from_moodle, contents.submissions)):
            without_worksheet.append(download.path)
        packed = newest_date_in(download.path) if worksheets else None
        for submission in contents.submissions:
            own = _for_this_assignment(submission, stamps, course, exercises)
            everything += arrivals(own, download, fitting or worksheets, are_stale=not fitting, packed=packed)
        skipped += contents.skipped
        remarks += contents.remarks
        cache_files.add(contents.cache_file)
    if cache and any(not download.student for download in downloads):
        _remove_all_but(cache_files, cache)

    names = sorted({arrival.submission.student for arrival in everything})
    roster = roster.among(names) if roster else None
    found = _by_student(everything, roster)
    by_student = {student: [with_entered_time(one, times) for one in own] for student, own in found.items()}
    if roster:
        skipped = [file._replace(student=roster.listed_as(file.student)) if file.student else file for file in skipped]
        remarks += _about_names(names, roster)
    remarks += _about_double_owners(downloads)
    remarks += _about_skipped(skipped)
    submissions = {student: [arrival.submission for arrival in own] for student, own in by_student.items()}
    doubtful = [
        arrival.submission
        for student, own in by_student.items()
        for arrival in (own if roster and has_newer_work(roster, student, own) else with_doubtful_time(own))
        if not arrival.is_entered
    ]
    earlier = [arrival.submission for own in by_student.values() for arrival in own if arrival.may_be_earlier]
    missing = {student: missing_upload(roster, student, own) for student, own in found.items()} if roster else {}
    remarks = list(dict.fromkeys(remarks))
    return HandIns(submissions, roster, remarks, skipped, doubtful, without_worksheet, earlier, missing)


def _for_this_assignment(
    work: Submission, stamps: Collection[str], course: Course, exercises: Collection[str]
) -> Submission:
    """Set aside files with the stamp of another assignment. Drop progress that cannot count."""

    def kept(file: Notebook) -> Notebook:
        found = stamps_in(cell.source for cell in file.cells)
        if found and set(found).isdisjoint(stamps) and file in work.notebooks_for(exercises, course):
            foreign = replace(file, cells=(), trouble="it is from another assignment", is_foreign=True)
            # No stamp could make the lesson's other part count.
            return replace(foreign, other_stamps=found) if has_any_task(file, exercises, course) else foreign
        return file if SHIFTS.keys() & exercises else file.without_progress()

    return replace(work, notebooks=tuple(map(kept, work.notebooks)), skipped=tuple(map(kept, work.skipped)))


def _read(
    download: Download, course: Course, programs: Sequence[str], roster: Roster | None, cache: Path | None, version: str
) -> _Contents:
    remarks = []
    if download.student:
        chosen = files_of(download.student, download.path, roster, programs, course.lessons)
        students = {download.student: chosen.files}
        left_out = [] if chosen.is_from_a_class else never_listed(download.path, is_one_students=True)
    else:
        folders = Folders(download.path, names_of_work(programs, course.lessons), roster)
        students = folders.students
        left_out = [LeftOut(name, Reason.OF_NOBODY) for name in folders.others]
        left_out += never_listed(download.path, is_one_students=False)
        remarks = list(folders.doubts())

    cache_file = cache / f"{cache_key(download.path)[:32]}-{grader_version()}.json.gz" if cache else None
    reader = CachedReader(cache_file, programs)
    skipped = [Skipped(download.name, download.student, *file) for file in left_out]
    submissions = []
    for student, files in sorted(students.items()):
        read = reader.read(student, [file._replace(is_for_old_assignment=made_guesses(version)) for file in files])
        submissions.append(_with_dated_complaints(read.submission, files))
        skipped += [Skipped(download.name, student, *file) for file in read.left_out]
    if not download.student:
        refuse_packed_class(download.path, submissions)
    reader.save()
    return _Contents(submissions, skipped, remarks, cache_file)


def _remove_all_but(in_use: Collection[Path | None], cache: Path) -> None:
    with suppress(OSError):
        for unused in set(cache.glob("*.json.gz")).difference(in_use):
            unused.unlink()


def _with_dated_complaints(submission: Submission, files: Sequence[File]) -> Submission:
    """Give entries such as "the submission has no raft.py" a time, so that they do not become hand-ins of their own."""
    if not files or not all(file.time for file in files):
        return submission
    notebooks = tuple(replace(file, handed_in=file.handed_in or files[0].time) for file in submission.notebooks)
    return replace(submission, notebooks=notebooks)


def _by_student(everything: Sequence[Arrival], roster: Roster | None) -> dict[str, list[Arrival]]:
    by_student = defaultdict(list)
    for arrival in everything:
        name = arrival.submission.student
        by_student[roster.listed_as(name) if roster else name].append(arrival)
    return {student: reconciled(by_student[student]) for student in sorted(by_student)}


def _refuse_other_class(path: Path, submissions: Sequence[Submission], roster: Roster | None) -> None:
    """Check that a download has a student of this class. Otherwise its files' names would stay in the table as rows."""
    names = [submission.student for submission in submissions]
    if roster and not any(roster.students_called(name) or roster.owners(name) for name in names):
        raise RaftLabError(
            f"No name in {path} is on the class list: {listed(names, MAX_NAMED)}. If it is one student's work, add "
            "--student NAME. If you have a newer class list, add --roster CLASS.csv."
        )


def _refuse_other_homework(
    path: Path, submissions: Sequence[Submission], course: Course, exercises: Collection[str], programs: Sequence[str]
) -> None:
    """Check that most students' work is for this assignment. Another one's download has other times and deadlines."""
    advice = "It seems to be the download of another assignment."
    if programs:
        if len(submissions) > 1 and not any(file.files for work in submissions for file in work.notebooks):
            raise RaftLabError(f"No student in {path} has a file {' or '.join(programs)}. {advice}")
        return
    foreign = [work for work in submissions if _is_other_homework(work, course, exercises)]
    if len(foreign) > len(submissions) / 2:
        example = next(file.name for file in foreign[0].notebooks if file.cells)
        raise RaftLabError(
            f"{path} has work for other tasks than those of this assignment, such as {example}. {advice}"
        )


def _is_other_homework(submission: Submission, course: Course, exercises: Collection[str]) -> bool:
    """Return whether a submission has cells for answers, but nothing for this assignment."""
    cells = [cell for file in submission.notebooks for cell in file.cells]
    has_a_quiz = any("quiz_puzzle(" in cell.source for cell in cells)
    if (course.is_quiz and has_a_quiz) or submission.notebooks_for(exercises, course):
        return False
    answer_cells = {task.cell for task in OURS.tasks.values()}
    return has_a_quiz or any(cell.answers or answer_cells.intersection(cell.names) for cell in cells)


def _about_names(names: Sequence[str], roster: Roster) -> Iterator[str]:
    yield from roster.doubts(names)
    if matched_by_id := roster.matched_by_id(names):
        pairs = ", ".join(f"{name} is {student}" for name, student in matched_by_id.items())
        yield f"These submissions match the class list, although their names differ from it: {pairs}."


def _about_double_owners(downloads: Sequence[Download]) -> Iterator[str]:
    """Yield a remark if a file is given again for another student, perhaps to repair a wrong --student."""
    single_files = [download for download in downloads if is_single_file(download.path)]
    for new, kept in product(single_files, repeat=2):
        if new.new_from and new.student != kept.student and have_same_files(new.path, kept.path):
            yield f"The same file also counts for {kept.student}. If that is wrong, delete {kept.kept_at}."


def _about_skipped(skipped: Sequence[Skipped]) -> Iterator[str]:
    for reason in Reason:
        files = [file for file in skipped if file.reason is reason]
        if names := dict.fromkeys(f"{file.file} ({file.student})" if file.student else file.file for file in files):
            yield f"Skipped, because {reason}: {listed(list(names), MAX_NAMED)}."
