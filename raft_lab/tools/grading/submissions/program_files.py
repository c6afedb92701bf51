"""Find a student's program among the files that were handed in, together with the files that it may need."""

import os
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from pathlib import Path, PurePosixPath

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.submissions.archives import ARCHIVE, NamedBytes, unpacked
from raft_lab.tools.grading.submissions.folders import File
from raft_lab.tools.grading.submissions.names import COPY, PREFIX, upload_number
from raft_lab.tools.grading.submissions.notebooks import MAX_NOTEBOOKS, TOO_MANY_FILES, Notebook, refuse_unreadable

MAX_BYTES_BESIDE = 16 * 2**20  # of all files beside a program together; the smallest ones are taken
MAX_FILES_BESIDE = 10_000  # a rehearsal refuses a folder with more, which is probably a home folder
_MAX_FILES_NAMED = 5

Upload = dict[PurePosixPath, bytes]  # the files that came at the same time, under the names that the student gave them


def read_programs(student: str, files: Sequence[File], names: Sequence[str]) -> list[Notebook]:
    """Return the files that could not be read, followed by the programs in each upload.

    Args:
        student: the student's name, which may be in front of the files' names.
        files: all that the student handed in.
        names: what the program may be called. In each upload, the first name that is present counts.
    """
    uploads, unreadable = _read_uploads(student, files)
    programs = []
    for time, upload in uploads.items():
        number = max(upload_number(file.name) for file in files if file.time == time)
        main_files = _main_files(upload, names)
        if skipped := main_files[MAX_NOTEBOOKS:]:
            unreadable.append(Notebook(str(skipped[0]), trouble=TOO_MANY_FILES, handed_in=time))
        for main in main_files[:MAX_NOTEBOOKS]:
            needed = (NamedBytes(main.name, upload[main]), *_files_beside(main, upload))
            programs.append(Notebook(str(main), handed_in=time, files=needed, upload=number))
            unreadable += _too_large_for(programs[-1], upload)
    if not programs:
        return [*unreadable, _no_program(names, uploads.values())]
    return unreadable + programs


def _too_large_for(program: Notebook, upload: Upload) -> list[Notebook]:
    """Return an entry that names the files beside a program that it does not get, if there are any."""
    folder = PurePosixPath(program.name).parent
    given = {folder / file.name for file in program.files}
    missing = sorted(str(path) for path in upload if folder in path.parents and path not in given)
    if not missing:
        return []
    trouble = f"a program and the files beside it may have only {MAX_BYTES_BESIDE >> 20} MiB together"
    return [Notebook(listed(missing, _MAX_FILES_NAMED), trouble=trouble, handed_in=program.handed_in)]


def original_path(name: str, student: str) -> PurePosixPath:
    """Return a path without what a platform or the student's name has added in front of each file and folder."""
    prefix = re.compile(rf"(?:^|(?<=/))(?:{PREFIX}|{re.escape(student)}_)(?=\w)", re.IGNORECASE)
    return PurePosixPath(prefix.sub("", name))


def files_to_hand_in(program: Path) -> list[NamedBytes]:
    """Return the files that the grader would give to a program if its whole folder were handed in, the program first.

    Raises:
        RaftLabError: the program cannot be read, or its folder has too many files.
    """
    folder = program.absolute().parent
    paths = list(islice(_visible_files(folder), MAX_FILES_BESIDE + 1))
    if len(paths) > MAX_FILES_BESIDE:
        raise RaftLabError(
            f"{folder} has more than {MAX_FILES_BESIDE:,} files. Put what you will hand in into a folder of its own"
        )
    try:
        main = NamedBytes(program.name, program.read_bytes())
    except OSError as error:
        raise RaftLabError(f"{program} cannot be read: {error.strerror}") from None
    upload: Upload = {}
    bytes_left = MAX_BYTES_BESIDE
    for path in sorted(paths, key=lambda path: path.stat().st_size):
        if bytes_left < path.stat().st_size:  # the grader would leave it out, so do not even read it
            break
        bytes_left -= path.stat().st_size
        upload[PurePosixPath(path.relative_to(folder))] = path.read_bytes()
    return [main, *_files_beside(PurePosixPath(program.name), upload)]


def _visible_files(folder: Path) -> Iterator[Path]:
    """Yield the readable files in and below a folder. Like the grader, leave out hidden files and links."""
    for parent, folders, names in os.walk(folder):
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        for name in sorted(names):
            path = Path(parent, name)
            if not name.startswith(".") and os.access(path, os.R_OK) and path.is_file() and not path.is_symlink():
                yield path


def _read_uploads(student: str, files: Sequence[File]) -> tuple[dict[str, Upload], list[Notebook]]:
    """Return the uploads by their times, and the files that could not be read."""
    uploads: defaultdict[str, Upload] = defaultdict(dict)
    unreadable = []
    for file in files:
        try:
            for name, data in _contents(file):
                uploads[file.time][original_path(name, student)] = data
        except (Unreadable, OSError) as error:
            unreadable.append(replace(Notebook.from_error(file.name, error), handed_in=file.time))
    return uploads, unreadable


def _contents(file: File) -> Iterable[NamedBytes]:
    refuse_unreadable(file.path)
    data = file.path.read_bytes()
    return unpacked(file.name, data) if ARCHIVE.search(file.name) else [NamedBytes(file.name, data)]


def _main_files(upload: Upload, names: Sequence[str]) -> list[PurePosixPath]:
    """Return the files with the first of these names that any file has. A copy such as raft-1.py is a raft.py, too."""
    for name in names:
        if paths := [path for path in upload if COPY.sub("", path.name).lower() == name.lower()]:
            return paths
    return []


def _files_beside(main: PurePosixPath, upload: Upload) -> Iterator[NamedBytes]:
    """Yield the files in and below the program's folder, the smallest first, as long as they fit."""
    beside = {str(path.relative_to(main.parent)): data for path, data in upload.items() if main.parent in path.parents}
    # A platform renames a second upload of helper.py to helper-1.py, but the program still imports `helper`.
    under_original_names = {COPY.sub("", name): data for name, data in beside.items()}
    files = [NamedBytes(name, data) for name, data in (under_original_names | beside).items()]
    total_bytes = 0
    for file in sorted(files, key=lambda file: len(file.data)):
        total_bytes += len(file.data)
        if total_bytes > MAX_BYTES_BESIDE:
            return
        yield file


def _no_program(names: Sequence[str], uploads: Iterable[Upload]) -> Notebook:
    """Return an entry that tells the student which file is missing."""
    wanted = " or ".join(names)
    present: list[str] = []
    for upload in uploads:
        present += map(str, upload)
    if not present:
        return Notebook("The program", trouble=f"the submission has no {wanted}")
    only = ", ".join(present)[:200]
    return Notebook("The program", trouble=f"the submission has no {wanted}, only {only}")
