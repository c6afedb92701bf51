"""Recognize the results that any version of raft_lab has written, so that grading replaces no other file.

As in the library, the content decides. So a file stays ours if it is restored from a backup, or if `.saved` is lost.
"""

import zipfile
import zlib
from collections.abc import Iterable
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.file_kinds import OWN_PAGE
from raft_lab.tools.grading.classroom.tables import is_utf_8
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.reporting.outdated import has_a_broken_seal, seal_of_zip

_MAX_FILES_NAMED = 10
_COLUMNS = {  # those that no spreadsheet's user would choose together
    "grades.csv": ("student", "max_points", "total", "unread"),
    "mistakes.csv": ("property or rule", "caught by"),
    "skipped.csv": ("such files are skipped because",),
    "waiting.csv": ("task or file", "handed in"),
}


def refuse_foreign_files(files: Iterable[Path], saved: Path) -> None:
    """Check that each of these results is new, empty or ours. `saved` has what the last command remembered.

    Raises:
        RaftLabError: a file is the instructor's own.
    """
    if foreign := [_with_cause(file) for file in files if file.is_file() and not _is_ours(file, saved)]:
        raise RaftLabError(
            f"Grading would replace these files, which raft-lab did not write in this form: "
            f"{listed(foreign, _MAX_FILES_NAMED)}. Rename or move them, and run the command again."
        )


def _with_cause(file: Path) -> str:
    is_unreadable = file.suffix != ".zip" and not is_utf_8(file.read_bytes())
    return f"{file} (it is not in UTF-8)" if is_unreadable else str(file)


def _is_ours(file: Path, saved: Path) -> bool:
    data = file.read_bytes()
    text = data.decode("utf-8-sig", errors="replace")
    if not text.strip():
        return True
    if file.parent != saved.parent:  # it is a report
        return bool(OWN_PAGE.matches(text)) and '<div class="report' in text and not has_a_broken_seal(file.name, data)
    copy = saved / file.name
    match file.name:
        case "lecture.html":
            is_slides = OWN_PAGE.matches(text) and '<section class="slide' in text
            return bool(is_slides) and not has_a_broken_seal(file.name, data)
        case "written.html":
            is_our_page = "Content-Security-Policy" in text and ": written answers</title>" in text
            return is_our_page and not has_a_broken_seal(file.name, data)
        case "feedback.zip":
            return _is_sealed_zip(file)
        case "gradebook.csv":  # it has the platform's form. If it was edited, `keep_edits_of_gradebook` keeps a copy.
            return bool(copy.read_bytes()) if copy.exists() else _was_graded(saved)
        case "remarks.txt":
            if copy.exists():
                return text.split() == copy.read_text(encoding="utf-8", errors="replace").split()
            return data.startswith(b"\xef\xbb\xbf") and _was_graded(saved)
    return any(all(column in line for column in _COLUMNS[file.name]) for line in text.splitlines())


def _is_sealed_zip(file: Path) -> bool:
    """Return whether a zip file still has what we packed. A program that changes a page in it may keep the comment."""
    try:
        with zipfile.ZipFile(file) as archive:
            return archive.comment == seal_of_zip((one.filename, archive.read(one)) for one in archive.infolist())
    except (zipfile.BadZipFile, zlib.error, RuntimeError, EOFError):
        return False


def _was_graded(saved: Path) -> bool:
    """Return whether the folder has our table of grades. Older versions kept no copies of some other files."""
    table = saved.with_name("grades.csv")
    return (saved / "table.json").is_file() or (table.is_file() and table.stat().st_size > 0 and _is_ours(table, saved))
