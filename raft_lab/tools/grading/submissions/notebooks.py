"""Read one student's notebooks, from single files and from archives. A file that cannot be read never stops grading."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from pathlib import Path

from raft_lab.base.files import Unreadable
from raft_lab.base.values import Value
from raft_lab.tools.grading.classroom.tables import is_utf_8
from raft_lab.tools.grading.earlier_readings import guessed_text
from raft_lab.tools.grading.submissions.archives import NamedBytes, unpacked
from raft_lab.tools.grading.submissions.downloads import Zipped
from raft_lab.tools.grading.submissions.folders import File
from raft_lab.tools.grading.submissions.forms import (
    CONFLICT,
    DOCUMENT,
    MADE_BY_ASSIGN,
    NOT_UTF_8,
    READ,
    Cell,
    code_cells,
    stem_of,
)
from raft_lab.tools.grading.submissions.names import students_named_in
from raft_lab.tools.grading.submissions.progress import PROGRESS_CELL, Progress, progress_from, shifts_in

MAX_NOTEBOOKS = 200  # the most notebooks that are read for one student
TOO_MANY_FILES = f"the submission has more than {MAX_NOTEBOOKS} files, so this one and any later ones were skipped"
MAX_FILE_BYTES = 64 * 2**20  # larger files are not graded
_MAY_BE_AN_EXTRA = re.compile(r"\.(py|html?|json)$", re.IGNORECASE)


class _WholeClass(Unreadable):
    """An archive has the work of several students."""


class Notebook(Value):
    """One file that a student handed in: a notebook in any of its forms, or a program.

    Attributes:
        name: its path within the submission.
        cells: its code cells.
        trouble: why it could not be read, or ''. If there are cells, this says what is wrong with one of them.
        handed_in: when it came, as far as that is known.
        files: if it is a program, the program itself, followed by the files beside it.
        is_whole_class: whether it was not read because it is an archive with the work of several students.
        upload: if it is a program, Canvas's number for its upload, or 0. Other files keep that number in their names.
        is_foreign: whether it was set aside as a notebook of another assignment.
        other_stamps: its stamps, if it is foreign and has any tasks of this assignment.
    """

    name: str
    cells: tuple[Cell, ...] = ()
    trouble: str = ""
    handed_in: str = ""
    files: tuple[NamedBytes, ...] = ()
    is_whole_class: bool = False
    upload: int = 0
    is_foreign: bool = False
    other_stamps: tuple[str, ...] = ()

    @classmethod
    def from_error(cls, name: str, error: Unreadable | OSError) -> "Notebook":
        """Return a file that could not be read. The reason does not include a path on the grader's machine."""
        trouble = getattr(error, "strerror", None) or str(error)
        return cls(name, trouble=trouble, is_whole_class=isinstance(error, _WholeClass))

    @property
    def is_unreadable(self) -> bool:
        """Whether nothing at all could be read."""
        return bool(self.trouble) and not self.cells

    @property
    def progress(self) -> Progress:
        """What it has saved about its shifts and predictions."""
        saved = (progress_from(cell.source) for cell in self.cells if cell.names == PROGRESS_CELL)
        return next(saved, Progress([], [], {}))

    def has_shift(self, name: str) -> bool:
        """Return whether one of its cells opens this shift."""
        return any(name in shifts_in(cell.source) for cell in self.cells)

    def without_progress(self) -> "Notebook":
        """Return the file as it matters where no shift counts. Saved tables know hand-ins by that content."""
        return replace(self, cells=tuple(cell for cell in self.cells if cell.names != PROGRESS_CELL))

    def complaint(self) -> str:
        """Return the `trouble` as a whole sentence."""
        reason = self.trouble if self.trouble.endswith("?") else f"{self.trouble}."
        if self.cells:
            return f"{self.name} could not be read completely: {reason}"
        return f"{self.name} could not be read: {reason}"


def read_notebook(path: Path, name: str = "") -> Notebook:
    """Read the code of one notebook, or record why that fails. The `name` replaces that of the file."""
    return next(_notebooks_in(File(name or path.name, path)))


def read_notebooks(files: Sequence[File]) -> list[Notebook]:
    """Read a student's files. Leave out those that cannot be read if they are probably no homework.

    If there are too many files, the first one that is skipped counts as unreadable, so that every output says so.
    """
    remaining = _notebooks_in_all(files)
    homework = _only_homework(list(islice(remaining, MAX_NOTEBOOKS)))
    if skipped := next(remaining, None):
        homework.append(Notebook(skipped.name, trouble=TOO_MANY_FILES))
    return homework


def _only_homework(notebooks: list[Notebook]) -> list[Notebook]:
    without_notes = [notebook for notebook in notebooks if not (_is_a_note(notebook) or _was_handed_out(notebook))]
    if without_notes:  # a student who handed in only notes must learn why they could not be read
        notebooks = without_notes
    readable_stems = {stem_of(notebook.name) for notebook in notebooks if notebook.cells}
    homework = [notebook for notebook in notebooks if not _is_an_extra(notebook, readable_stems)]
    return homework or [Notebook("The folder", trouble="it is empty")]


def _is_a_note(file: Notebook) -> bool:
    """Return whether this is a .txt file with plain text, and not a renamed notebook."""
    return _ends_with(file.name, ".txt") and not file.cells and file.trouble != NOT_UTF_8


def _was_handed_out(file: Notebook) -> bool:
    """Return whether this is a module that came with an instructor's own lesson, and was handed back with it."""
    return bool(file.cells) and file.cells[0].source.startswith(MADE_BY_ASSIGN)


def _is_an_extra(file: Notebook, readable_stems: set[str]) -> bool:
    """Return whether an unreadable file only accompanies the readable ones, as a printed copy or a plot does."""
    if file.cells or not readable_stems:
        return False
    if _ends_with(file.name, ".ipynb") or file.trouble == NOT_UTF_8:  # these may have better answers
        return False
    return stem_of(file.name) in readable_stems or _MAY_BE_AN_EXTRA.search(file.name) is not None


def _notebooks_in_all(files: Sequence[File]) -> Iterator[Notebook]:
    for file in _likely_homework(files):
        for notebook in _notebooks_in(file):
            yield replace(notebook, handed_in=file.time)


def _likely_homework[AnyFile: (File, NamedBytes)](files: Sequence[AnyFile]) -> list[AnyFile]:
    """Return the files whose names suggest homework, or all files if there are none.

    Notebooks come first, because there may also be a whole library of scripts, and not all files are read.
    """
    likely = [file for file in files if READ.search(file.name) or DOCUMENT.search(file.name)]
    return sorted(likely or files, key=lambda file: (".ipynb" not in file.name.lower(), file.name))


def _notebooks_in(file: File) -> Iterator[Notebook]:
    """Read a file, or everything in an archive."""
    try:
        contents = _contents(file.name, file.path)
    except (Unreadable, OSError) as error:
        yield Notebook.from_error(file.name, error)
        return
    for content in contents:
        yield _parsed(as_read_for(file, content))


def as_read_for(file: File, content: NamedBytes) -> NamedBytes:
    """Return a part of a file. In an old assignment, its encoding is guessed as before, so it keeps its points."""
    if not file.is_for_old_assignment or is_utf_8(content.data):
        return content
    return NamedBytes(content.name, guessed_text(content.data).encode(errors="replace"))


def _contents(name: str, path: Path | Zipped) -> list[NamedBytes]:
    """Return the homework in an archive, or else the file itself."""
    refuse_unreadable(path)
    may_have_code = READ.search(name) or _ends_with(name, ".txt")
    data = path.read_bytes() if may_have_code else b""  # other files are refused later by their names alone
    files = _unpacked_homework(NamedBytes(name, data))
    _refuse_whole_class(files)
    return files


def _unpacked_homework(file: NamedBytes) -> list[NamedBytes]:
    """Return the homework in a file, which may be an archive. If that has only a zip file, unpack this one, too."""
    files = _likely_homework(list(unpacked(file.name, file.data)))
    if not files:  # an empty archive is reported like an empty file
        return [NamedBytes(file.name, b"")]
    if len(files) == 1 and _ends_with(files[0].name, ".zip"):
        inner_archive = files[0]
        if inner_files := list(unpacked(inner_archive.name, inner_archive.data)):
            return _likely_homework(inner_files)
    return files


def refuse_unreadable(path: Path | Zipped) -> None:
    """Raise an `Unreadable` if a file is too large, or is a pipe or the like, from which reading may never end."""
    size = path.size if isinstance(path, Zipped) else path.stat().st_size
    if size > MAX_FILE_BYTES:
        raise Unreadable(f"it is larger than {MAX_FILE_BYTES >> 20} MiB")
    if isinstance(path, Path) and not path.is_file():
        raise Unreadable("it is not an ordinary file")


def _refuse_whole_class(files: Sequence[NamedBytes]) -> None:
    """Check that an archive is not a platform's download with the work of several students."""
    inner_names: set[str] = set()
    for file in files:
        inner_names.update(file.name.split("/")[1:])
    students = students_named_in(inner_names)
    if len(students) > 1:
        raise _WholeClass(f"it contains the homework of {len(students)} students; unpack it")


def _parsed(file: NamedBytes) -> Notebook:
    try:
        cells = code_cells(file.name, file.data)
    except Unreadable as error:
        return Notebook(file.name, trouble=str(error))
    for number, cell in enumerate(cells, 1):
        if CONFLICT.search(cell.source):
            return Notebook(file.name, cells, trouble=f"code cell {number} contains a merge conflict, <<<<<<<")
    return Notebook(file.name, cells)


def _ends_with(name: str, ending: str) -> bool:
    return name.lower().endswith(ending)
