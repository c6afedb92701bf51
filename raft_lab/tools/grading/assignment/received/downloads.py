"""Keep a copy of each download in the assignment's folder. Deleting a copy undoes that download.

    downloads/submissions-3f2a9c1d/
        submissions.zip             the download under its own name; a folder is zipped
        about-this-download.json    what --student and --handed-in said about it
        worksheet-81c0e7aa.csv      Moodle's worksheet, if one came with it

A zip file or folder that an instructor puts directly into downloads/ counts, too.
"""

import hashlib
import re
import shutil
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.classroom.deadlines import MOODLES_TIME
from raft_lab.tools.grading.classroom.finding import find_student, lasting_name
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import in_utf_8
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.result_keys import hash_of
from raft_lab.tools.grading.submissions.forms import READ, stem_of
from raft_lab.tools.grading.submissions.inventory import fingerprint, have_same_files, inventory, pack, refuse_too_large
from raft_lab.tools.grading.submissions.listing import is_single_file
from raft_lab.tools.grading.submissions.names import NOT_IN_NAMES_ON_WINDOWS, is_person, student_of

FORMAT = JsonFormat("raft_lab download", version=1)
DOWNLOADS = "downloads"

_NOTES = "about-this-download.json"
_OUR_FOLDERS = ("students", "source", "release", "reports", ".saved")


class Download(Value):
    """A folder, zip file or single file with students' work, and what the instructor said about it.

    Attributes:
        path: where it can be read now.
        student: whose work it is, or '' if the names of its files tell that.
        handed_in: when it came, or '' if the instructor did not say.
        worksheets: the class lists that came with it. Moodle's have the times of its files.
        kept_at: where its copy is after the commit. None for an upload in Gradescope's autograder.
        new_from: the path that the instructor gave, if this command adds the download.
    """

    path: Path
    student: str = ""
    handed_in: str = ""
    worksheets: tuple[Path, ...] = ()
    kept_at: Path | None = None
    new_from: Path | None = None

    @property
    def name(self) -> str:
        """Its path within downloads/, which does not change when the assignment is moved."""
        if self.kept_at is None or self.kept_at.parent.name == DOWNLOADS:
            return self.path.name
        return f"{self.kept_at.parent.name}/{self.kept_at.name}"

    @contextmanager
    def naming_errors(self) -> Iterator[None]:
        """Make errors name the path that the instructor gave, or say how to remove a copy that cannot be used."""
        try:
            yield
        except RaftLabError as error:
            message = str(error).replace(str(self.path), str(self.new_from or self.path))
            if self.kept_at and not self.new_from:
                message = f"{message.removesuffix('.')}. First move {self.kept_at} out of the assignment's folder."
            raise RaftLabError(message) from None


def all_downloads(
    folder: Path,
    new_paths: Sequence[Path],
    transaction: Transaction,
    roster: Roster | None,
    student: str = "",
    handed_in: str = "",
    worksheet: Path | None = None,
    encoding: str = "",
) -> list[Download]:
    """Return an assignment's downloads, and stage copies of the new ones.

    If a download is given again, it is not copied again. Its time is replaced, and its worksheet is added.

    Args:
        folder: the assignment's folder.
        new_paths: the downloads of this command.
        transaction: stages the copies.
        roster: the class list.
        student: whose work the new downloads are.
        handed_in: when they came.
        worksheet: the class list that came with them.
        encoding: that of `worksheet`, if it is not in UTF-8.

    Raises:
        RaftLabError: a download cannot be read or copied, or the student is not on the class list.
    """
    downloads = list(_kept_in(folder / DOWNLOADS, roster))
    for path in new_paths:
        _refuse_unsuitable(path, folder, is_one_students=bool(student))
        download = next((kept for kept in downloads if not student and _is_copy(path, kept)), None)
        if download is None:
            owner = _owner(path, student, roster)
            candidates = [kept for kept in downloads if kept.student == owner and _can_have_notes(kept)]
            download = next((kept for kept in candidates if _has_files_of(kept, path)), None)
            if download is None:
                download = _copied(path, _place_for(path, owner, folder), owner, transaction)
        others = [other for other in downloads if other is not download]
        download = replace(download, handed_in=handed_in or download.handed_in)
        if download.new_from or handed_in:
            _write_notes(download, roster, transaction)
        downloads = [*others, _with_worksheet(download, worksheet, encoding, transaction)]
    return sorted(downloads, key=lambda download: download.name)


def _kept_in(downloads: Path, roster: Roster | None) -> Iterator[Download]:
    for path in sorted(downloads.glob("[!.]*")):
        if (path / _NOTES).is_file():
            download = _read_notes(path / _NOTES, roster)
            for file in sorted(path.glob("[!.]*")):
                if READ.search(file.name) and normalize("NFC", file.name) not in (_NOTES, download.path.name):
                    raise RaftLabError(f"{file} would not be graded there. Move it out of the assignment's folder.")
            if download.path.exists():
                yield download
        elif path.is_dir() and re.search(r"-[0-9a-f]{8}$", path.name) and any(path.glob("[!.]*")):
            raise _without_notes(path / _NOTES, "missing")
        elif any(path.glob("[!.]*")) or READ.search(path.name):
            download = Download(path, kept_at=path)
            with download.naming_errors():
                owner = _owner(path, "", roster)
            yield replace(download, student=owner)


def _can_have_notes(download: Download) -> bool:
    return download.kept_at is not None and download.kept_at.parent.name != DOWNLOADS


def _has_files_of(kept: Download, path: Path) -> bool:
    with kept.naming_errors():
        return have_same_files(kept.path, path)


def _is_copy(path: Path, kept: Download) -> bool:
    """Return whether the instructor has named our copy of a download, or its folder."""
    return _can_have_notes(kept) and path.resolve() in (kept.path.resolve(), kept.path.parent.resolve())


def _refuse_unsuitable(path: Path, folder: Path, is_one_students: bool) -> None:
    if not (path.is_file() or path.is_dir()):
        raise RaftLabError(f"There is no file or folder {path}.")
    given, assignment = path.resolve(), folder.resolve()
    advice = "Give the zip file or folder that contains only the students' work."
    if assignment.is_relative_to(given):
        raise RaftLabError(f"{path} contains the assignment itself. {advice}")
    if given == assignment / DOWNLOADS or any(given.is_relative_to(assignment / name) for name in _OUR_FOLDERS):
        raise RaftLabError(f"{path} is a part of the assignment. {advice}")
    if path.is_dir():
        refuse_too_large(path)
    if not is_one_students and {SETTINGS_FILE, "students"} <= {item.parts[0] for item in inventory(path)}:
        raise RaftLabError(f"{path} contains an assignment. {advice}")


def _owner(path: Path, student: str, roster: Roster | None) -> str:
    """Return whose work a download is, or '' if it may be that of a class."""
    if student:
        return find_student(student, roster) if roster else student
    if not is_single_file(path):
        return ""
    stem = stem_of(path.name)
    name = student_of(stem, OURS.lessons)
    if roster and roster.owners(name):
        return roster.listed_as(name)
    if not roster and name != stem and is_person(name):
        return name
    raise RaftLabError(
        f"{path} is a single file, and its name does not tell whose it is. Add --student NAME. "
        "If it is an archive of the whole class, unpack it first."
    )


def _place_for(path: Path, owner: str, folder: Path) -> Path:
    """Return where a download is kept. The file keeps its name, since that may tell the lesson, student or time."""
    name = f"{path.resolve().name}.zip" if path.is_dir() else path.name
    words = "-".join(re.findall(r"\w+", owner or stem_of(name)))[:40] or "download"
    own_folder = f"{words}-{hash_of(fingerprint(path), owner)[:8]}"
    if name.lower() == _NOTES:
        name = f"_{name}"
    return folder / DOWNLOADS / own_folder / NOT_IN_NAMES_ON_WINDOWS.sub("_", normalize("NFC", name))


def _copied(path: Path, target: Path, owner: str, transaction: Transaction) -> Download:
    try:
        staged = transaction.place_for(target)
        if path.is_dir():
            pack(path, staged, follow_links=not owner)
        else:
            shutil.copyfile(path, staged)
    except OSError as error:
        raise RaftLabError(f"{path} cannot be copied to {target.parent.parent}: {error}.") from None
    return Download(staged, owner, worksheets=_worksheets_in(target.parent), kept_at=target, new_from=path)


def _worksheets_in(folder: Path) -> tuple[Path, ...]:
    return tuple(sorted(folder.glob("worksheet-*.csv")))


def _with_worksheet(download: Download, worksheet: Path | None, encoding: str, transaction: Transaction) -> Download:
    assert download.kept_at is not None
    if worksheet is None or MOODLES_TIME not in Roster(worksheet, encoding=encoding).titles:
        return download
    name = f"worksheet-{hashlib.sha256(worksheet.read_bytes()).hexdigest()[:8]}.csv"
    if any(kept.name == name for kept in download.worksheets):
        return download
    staged = transaction.copy(worksheet, download.kept_at.with_name(name))
    staged.write_bytes(in_utf_8(worksheet, encoding))
    return replace(download, worksheets=(*download.worksheets, staged))


def _write_notes(download: Download, roster: Roster | None, transaction: Transaction) -> None:
    assert download.kept_at is not None
    notes = {
        "file": download.kept_at.name,
        "student": download.student,
        "student_id": lasting_name(download.student, roster),
        "handed_in": download.handed_in,
    }
    transaction.write(download.kept_at.with_name(_NOTES), FORMAT.text(notes, indent=2) + "\n")


def _read_notes(file: Path, roster: Roster | None) -> Download:
    with suppress(*DAMAGE):
        notes = FORMAT.fields_in(file.read_bytes())
        student, student_id = str(notes["student"]), str(notes["student_id"])
        if student and roster:  # a newer class list may have another name for the student, or a namesake
            student = roster.listed_as(student_id if roster.students_called(student_id) else student)
        path = file.with_name(str(notes["file"]))
        return Download(path, student, str(notes["handed_in"]), _worksheets_in(file.parent), kept_at=path)
    raise _without_notes(file, "damaged or from a newer version")


def _without_notes(file: Path, problem: str) -> RaftLabError:
    """Return the error for unusable notes. Its advice deletes nothing, since we may have the only copy of the work."""
    return RaftLabError(
        f"{file} is {problem}. Move {file.parent} out of the assignment's folder, and grade the download in it again."
    )
