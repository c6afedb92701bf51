"""Name the files that are not graded, by comparing all that was handed in with what was read.

Files that could not be read are not among them, because each student's result already names those.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from enum import StrEnum
from itertools import chain
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from raft_lab.base.files import Unreadable
from raft_lab.course.lessons.declaration import OWN_MODULES
from raft_lab.tools.grading.submissions.archives import ARCHIVE, CHECKPOINTS, is_progress, names_in, unpacked
from raft_lab.tools.grading.submissions.folders import File
from raft_lab.tools.grading.submissions.inventory import inventory
from raft_lab.tools.grading.submissions.listing import is_hidden, is_single_file
from raft_lab.tools.grading.submissions.notebooks import MAX_NOTEBOOKS, TOO_MANY_FILES, refuse_unreadable
from raft_lab.tools.grading.submissions.program_files import original_path
from raft_lab.tools.grading.submissions.submission import Submission

# What systems and tools leave in folders. For answers in checkpoints, see `skipped_files.py`.
_LITTER = {".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini", "__pycache__", ".git", ".gitignore", CHECKPOINTS}


class Reason(StrEnum):
    """Why files are not graded. The reasons that most likely cost points come first."""

    OF_NOBODY = "they are not homework or do not name a student"
    TOO_LARGE = "they are too large to be given to the program"
    TOO_MANY = f"the student has more than {MAX_NOTEBOOKS} files"
    LINK = "they are links, or not ordinary files"
    NOT_BESIDE = "they are not in the folder of a program"
    NO_NOTEBOOK = "they are not readable notebooks or scripts"
    HIDDEN = "they are hidden, or look like the output of earlier grading"


class LeftOut(NamedTuple):
    """The path of a file or a whole folder that is not graded, and the reason."""

    name: str
    reason: Reason


def never_listed(root: Path, is_one_students: bool) -> list[LeftOut]:
    """Return the links and hidden files in a download. They are left out before files are assigned to students."""
    if is_single_file(root):
        return []
    found = set()
    for parts, _, is_link in inventory(root):
        if not parts[-1] or _is_litter(parts):
            continue
        if is_hidden(parts):
            depth = next(depth for depth in range(1, len(parts) + 1) if is_hidden(parts[:depth]))
            found.add(LeftOut("/".join(parts[:depth]), Reason.HIDDEN))
        elif is_link or (is_one_students and len(parts) == 1 and root.is_dir() and (root / parts[0]).is_symlink()):
            found.add(LeftOut("/".join(parts), Reason.LINK))
    return sorted(found)


def not_read(files: Sequence[File], submission: Submission, is_program: bool) -> list[LeftOut]:
    """Return those of a student's files, also in archives, that are not part of the submission."""
    read = {notebook.name for notebook in submission.notebooks}
    programs = {PurePosixPath(file.name) for file in submission.notebooks if file.files}
    given = {
        PurePosixPath(program.name).parent / file.name for program in submission.notebooks for file in program.files
    }
    has_too_many = any(notebook.trouble == TOO_MANY_FILES for notebook in submission.notebooks)
    opened = {str(folder) for name in read for folder in PurePosixPath(name).parents}
    other_files = [file for file in files if file.name not in read]
    found = set()
    for name, is_ordinary in chain.from_iterable(_names_in(file, opened) for file in other_files):
        parts = name.split("/")
        if name in read or _is_litter(parts):
            continue
        if hidden := [depth for depth, part in enumerate(parts, start=1) if part.startswith(".")]:
            found.add(LeftOut("/".join(parts[: hidden[0]]), Reason.HIDDEN))
        elif not is_ordinary:
            found.add(LeftOut(name, Reason.LINK))
        elif not is_program:
            found.add(LeftOut(name, Reason.TOO_MANY if has_too_many else Reason.NO_NOTEBOOK))
        elif (path := original_path(name, submission.student)) not in given:
            is_beside = any(program.parent in path.parents for program in programs)
            found.add(LeftOut(name, Reason.TOO_LARGE if is_beside else Reason.NOT_BESIDE))
    return sorted(found)


def _names_in(file: File, opened: set[str]) -> Iterator[tuple[str, bool]]:
    """Yield a file's name, or those in an archive and in its `opened` inner archives, as `names_in` does."""
    names = {}
    if ARCHIVE.search(file.name) or file.name in opened:
        with suppress(Unreadable, OSError):
            refuse_unreadable(file.path)
            data = file.path.read_bytes()
            inner_archives = [inner for inner in unpacked(file.name, data) if inner.name in opened]
            names = dict(names_in(file.name, data))
            for inner in inner_archives:
                names.pop(inner.name, None)
                names.update(names_in(inner.name, inner.data))
    yield from names.items() or [(file.name, True)]


def _is_litter(parts: Sequence[str]) -> bool:
    """Return whether a system, a tool or raft_lab itself has made this file."""
    return not _LITTER.isdisjoint(parts) or is_progress(parts) or parts[-1].startswith(("._", OWN_MODULES))
