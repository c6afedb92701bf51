"""Find the notebooks that each student has handed in."""

import hashlib
import re
from bisect import bisect
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import accumulate, islice
from os import PathLike
from pathlib import Path, PurePosixPath
from typing import Any, TypeVar

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.base.values import Value
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.archives import unpacked
from raft_lab.grading.downloads import Zipped
from raft_lab.grading.folders import File, Folders, visible
from raft_lab.grading.forms import CONFLICT, DOCUMENT, READ, Cell, code_cells, stem_of
from raft_lab.grading.names import COPY, PREFIX, may_be_called, plain, students_named_in
from raft_lab.grading.register import called, cells_of_others
from raft_lab.grading.roster import Roster

MOST_NOTEBOOKS = 200  # the most notebooks that are read for one student
LARGEST_NOTEBOOK = 64 * 2**20  # Larger files are not graded. In bytes.
MOST_BESIDE = 16 * 2**20  # the most bytes of the files beside a program; the smallest ones are taken
_ARCHIVE = re.compile(r"\.(zip|tar|tgz|tar\.\w+)$", re.IGNORECASE)
_BESIDE = re.compile(r"\.(py|html?|json)$", re.IGNORECASE)
_WHOLE_CLASS = "it contains the homework of {} students; unpack it"
T = TypeVar("T", bound=tuple[Any, ...])  # a file: its name, and what else is known


class Notebook(Value):
    """One file."""

    name: str  # its path within the submission
    cells: tuple[Cell, ...] = ()
    trouble: str = ""  # why it could not be read, or ''; if there are cells, what is wrong with one of them
    handed_in: str = ""  # the time, as far as it is known
    too_late: bool = False  # whether it came too late to count
    files: tuple[tuple[str, bytes], ...] = ()  # if it is a program: its name and content, then the files beside it


class Submission(Value):
    """The notebooks that one student handed in."""

    student: str  # the name under which they are filed
    notebooks: tuple[Notebook, ...]
    remarks: tuple[str, ...] = ()  # about files that came late
    latest: bool = False  # whether the latest answers count, and not the best ones

    def digest(self) -> str:
        """Return a text that differs between submissions. Of the cells' outputs, only the results of checks matter."""
        parts = [(n.name, n.trouble, n.too_late, n.cells, n.files, self.latest and n.handed_in) for n in self.notebooks]
        return hashlib.sha256(repr((self.student, parts)).encode()).hexdigest()

    def notebooks_with(self, task: Task) -> list[Notebook]:
        """Return the notebooks that have the answer's cell or mention the exercise, else the first of that lesson."""
        other_tasks = cells_of_others(task)
        mention = re.compile(rf"\b({called(task.name)}|def {task.defines})\b")
        with_the_cell, with_a_mention, of_the_lesson = [], [], []
        for notebook in self.notebooks:
            if notebook.trouble and not notebook.cells:
                continue  # it could not be read
            cell_names = {name for cell in notebook.cells for name in cell.names}
            is_of_the_lesson = task.lesson in notebook.name.lower()
            if is_of_the_lesson:
                of_the_lesson.append(notebook)
            if task.cell in cell_names:
                with_the_cell.append(notebook)
                continue
            may_have_it = is_of_the_lesson or cell_names.isdisjoint(other_tasks)
            if may_have_it and any(mention.search(cell.source) for cell in notebook.cells):
                with_a_mention.append(notebook)
        return with_the_cell + with_a_mention or of_the_lesson[:1]

    def counting(self, answers: list[Notebook]) -> list[Notebook]:
        """Return the notebooks whose answers to an exercise count: all that came in time, or the latest of these."""
        in_time = [notebook for notebook in answers if not notebook.too_late]
        last = max((notebook.handed_in for notebook in in_time), default="") if self.latest else ""
        return [notebook for notebook in in_time if not last or notebook.handed_in in ("", last)]


def submissions(
    folder: str | PathLike[str] | Folders, lessons: Collection[str] = (), programs: Sequence[str] = ()
) -> list[Submission]:
    """Read all submissions in a folder or zip file. Raise a `RaftLabError` if it is missing or names no student.

    A folder for each student may contain notebooks at any depth. A file that is not in such a folder is named after its
    student: alice.ipynb, alice_01-leader-election.ipynb, or alice.zip. See `Folders` for courses, sections and others.
    If there are names of `programs`, read these instead of notebooks.
    """
    found = folder if isinstance(folder, Folders) else Folders(Path(folder), lessons)
    return [_read_all(student, files, programs) for student, files in sorted(found.students.items())]


def refuse_packed_class(folder: Path, handed_in: Sequence[Submission]) -> None:
    """Raise a `RaftLabError` if all that was found in a folder or zip file are archives of whole classes."""
    files = [file for submission in handed_in for file in submission.notebooks]
    if files and all(re.fullmatch(_WHOLE_CLASS.format(r"\d+"), file.trouble) for file in files):
        raise RaftLabError(
            f"{files[0].name} in {folder} contains the work of several students. Unpack it, and grade that folder"
        )


def one(
    folder: str | PathLike[str], student: str, programs: Sequence[str] = (), roster: Roster | None = None
) -> Submission:
    """Read the submission of one student.

    Args:
        folder: the student's own folder, zip file or notebook, or a platform's download with several students.
        student: the name under which the submission is filed. In a download, it chooses the student.
        programs: the names of programs to read instead of notebooks.
        roster: the class list, with which a download's student can also be chosen by ID or email address.

    Raises:
        RaftLabError: `folder` cannot be read, or is a zip file with several students, of whom none has this name.
    """
    root = Path(folder)
    if root.is_file() and root.suffix.lower() != ".zip":
        return _read_all(student, [(root.name, root, "")], programs)
    every = [(parts, path) for parts, path in visible(root) if parts[-1]]
    if len(students_named_in(stem_of(part) for parts, _ in every for part in parts)) > 1:
        found = Folders(root, roster=roster).students
        roster = roster.among(found) if roster else None
        chosen = [name for name in found if _is_same_student(name, student, roster)]
        if len(chosen) == 1:
            return _read_all(student, found[chosen[0]], programs)
        if root.is_file():  # a student's own folder may have such names by chance, and Gradescope must still grade it
            raise RaftLabError(
                f"{root} contains the work of {len(found)} students, and {student!r} is not exactly one of them. "
                f"Choose a name such as {min(found)!r}, or leave out --student to grade everyone"
            )
    files = [("/".join(parts), path, "") for parts, path in every if isinstance(path, Zipped) or not path.is_symlink()]
    return _read_all(student, files, programs)


def _is_same_student(filed_as: str, asked: str, roster: Roster | None) -> bool:
    """Return whether an instructor means the student who has this name in a download, such as turingalan_1235."""
    if roster and len(listed := roster.students_called(asked)) == 1:
        return roster.students_called(filed_as) == listed
    name, _, number = filed_as.rpartition("_")
    known_as = {plain(filed_as), plain(name), number} - {""}
    return not known_as.isdisjoint(may_be_called(asked))


def _programs(student: str, files: Sequence[File], names: Sequence[str]) -> Iterator[Notebook]:
    """Yield the programs with the first of these names that is there, for each time at which files came."""
    uploads: defaultdict[str, dict[PurePosixPath, bytes]] = defaultdict(dict)
    prefix, found = re.compile(rf"(?:^|(?<=/))(?:{PREFIX}|{re.escape(student)}_)(?=\w)", re.IGNORECASE), False
    for name, path, time in files:
        try:
            for inner, data in unpacked(name, _content(path)) if _ARCHIVE.search(name) else [(name, _content(path))]:
                uploads[time][PurePosixPath(prefix.sub("", inner))] = data
        except (Unreadable, OSError) as wrong:
            yield Notebook(name, trouble=getattr(wrong, "strerror", None) or str(wrong))
    for time, upload in uploads.items():
        named = ([path for path in upload if COPY.sub("", path.name).lower() == name.lower()] for name in names)
        for main in next(filter(None, named), [])[:MOST_NOTEBOOKS]:
            near = {str(p.relative_to(main.parent)): data for p, data in upload.items() if main.parent in p.parents}
            near = {COPY.sub("", name): data for name, data in near.items()} | near  # to import helper-1.py
            small = sorted(near.items(), key=lambda file: len(file[1]))
            count = bisect(list(accumulate(len(data) for _, data in small)), MOST_BESIDE)
            yield Notebook(str(main), handed_in=time, files=((main.name, upload[main]), *small[:count]))
            found = True
    if not found:
        there = ", ".join(str(path) for upload in uploads.values() for path in upload)[:200]
        yield Notebook("The submission", trouble=f"it has no {' or '.join(names)}{', only ' * bool(there)}{there}")


def _read_all(student: str, files: Sequence[File], programs: Sequence[str]) -> Submission:
    """Read a student's files, notebooks first: there may also be a whole library of scripts."""
    if programs:
        return Submission(student, tuple(_programs(student, files, programs)))
    every = (replace(one, handed_in=time) for name, path, time in _homework(files) for one in _read(name, path))
    some = list(islice(every, MOST_NOTEBOOKS))
    read = [one for one in some if one.cells or not one.name.lower().endswith(".txt")] or some
    whole = {stem_of(one.name) for one in read if one.cells}  # Printed copies, pages and scripts are not reported.
    beside = {n.name for n in read if stem_of(n.name) in whole or (whole and _BESIDE.search(n.name))}
    said = (n for n in read if n.cells or n.name.lower().endswith(".ipynb") or n.name not in beside)
    return Submission(student, tuple(said) or (Notebook("The folder", trouble="it is empty"),))


def _homework(files: Sequence[T]) -> Sequence[T]:
    """Return the files whose names suggest homework, or all files if there are none. Notebooks come first."""
    found = [file for file in files if READ.search(file[0]) or DOCUMENT.search(file[0])] or files
    return sorted(found, key=lambda file: (".ipynb" not in file[0].lower(), file[0]))


def notebook(path: Path, name: str = "") -> Notebook:
    """Read the code of a notebook, or record why that fails."""
    return next(_read(name or path.name, path))


def _content(path: Path | Zipped, wanted: bool = True) -> bytes:
    size = path.size if isinstance(path, Zipped) else path.stat().st_size
    if size > LARGEST_NOTEBOOK:
        raise Unreadable(f"it is larger than {LARGEST_NOTEBOOK >> 20} MiB")
    if isinstance(path, Path) and not path.is_file():
        raise Unreadable("it is not an ordinary file")  # reading from a pipe may never end
    return path.read_bytes() if wanted else b""


def _read(name: str, path: Path | Zipped) -> Iterator[Notebook]:
    """Read a file, or everything in an archive."""
    try:
        data = _content(path, wanted=bool(READ.search(name)) or name.lower().endswith(".txt"))
        files = _homework(list(unpacked(name, data))) or [(name, b"")]
        if len(files) == 1 and files[0][0].lower().endswith(".zip"):  # there is nothing but another archive
            files = _homework(list(unpacked(*files[0]))) or files
        parts = {part for inner, _ in files for part in inner.split("/")[1:]}
        if len(owners := students_named_in(parts)) > 1:
            raise Unreadable(_WHOLE_CLASS.format(len(owners)))
    except (Unreadable, OSError) as wrong:
        yield Notebook(name, trouble=getattr(wrong, "strerror", None) or str(wrong))
        return
    for inner, part in files:
        try:
            cells = code_cells(inner, part)
            torn = [number for number, cell in enumerate(cells, 1) if CONFLICT.search(cell.source)]
            yield Notebook(inner, cells, f"code cell {torn[0]} contains a merge conflict, <<<<<<<" if torn else "")
        except Unreadable as wrong:
            yield Notebook(inner, trouble=str(wrong))
