"""Read the files that are not graded, but may contain answers: texts, text cells and backups."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain, islice
from pathlib import Path, PurePosixPath
from weakref import WeakKeyDictionary
from zipfile import ZipFile, ZipInfo

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.tools.grading.submissions.archives import CHECKPOINTS, NamedBytes, unpacked
from raft_lab.tools.grading.submissions.downloads import Zipped
from raft_lab.tools.grading.submissions.folders import File
from raft_lab.tools.grading.submissions.forms import READ, Cell, code_cells, text_cells
from raft_lab.tools.grading.submissions.notebooks import MAX_NOTEBOOKS, Notebook, as_read_for, refuse_unreadable

_PLAIN_TEXT = (".txt", ".md")
_BACKUP = ".bak"

_FilesByFolder = dict[PurePosixPath, dict[str, ZipInfo]]
_FOLDERS_OF: WeakKeyDictionary[ZipFile, _FilesByFolder] = WeakKeyDictionary()


def read_skipped(files: Sequence[File], graded: Sequence[Notebook]) -> list[Notebook]:
    """Return a student's texts and backups, except for those that are `graded` or cannot be read."""
    known = {notebook.name for notebook in graded}
    notebooks = [file for file in files if file.name.endswith(".ipynb")][:MAX_NOTEBOOKS]
    own_paths = set(map(_path_of, files))
    checkpoints = {copy.name: copy for notebook in notebooks for copy in _checkpoints_of(notebook, own_paths)}
    found = chain.from_iterable(map(_skipped_in, (*files, *checkpoints.values())))
    return list(islice((file for file in found if file.name not in known), MAX_NOTEBOOKS))


def is_backup(name: str) -> bool:
    """Return whether a path leads to one of Jupyter's checkpoints, or to a .bak file."""
    return CHECKPOINTS in name.split("/") or name.endswith(_BACKUP)


def _skipped_in(file: File) -> Iterator[Notebook]:
    """Yield a text, a backup or a notebook's text cells, or all of these in an archive."""
    with suppress(Unreadable, OSError, RaftLabError):
        if READ.search(file.name) or file.name.lower().endswith((*_PLAIN_TEXT, _BACKUP)):
            refuse_unreadable(file.path)
            for stored in unpacked(file.name, file.path.read_bytes(), with_checkpoints=True):
                content = as_read_for(file, stored)
                if cells := _cells_of(content):
                    yield Notebook(content.name, cells, handed_in=file.time)
                elif cells := text_cells(content.data):
                    yield Notebook(f"{content.name} (its text cells)", cells, handed_in=file.time)


def _cells_of(file: NamedBytes) -> tuple[Cell, ...]:
    """Return the cells of a backup, or of a text as if it were a script. Other files have none."""
    if is_backup(file.name):
        with suppress(Unreadable):
            return code_cells(file.name.removesuffix(_BACKUP), file.data)
    if file.name.lower().endswith((*_PLAIN_TEXT, _BACKUP)):
        with suppress(Unreadable):
            return code_cells(f"{file.name}.py", file.data)
    return ()


def _checkpoints_of(notebook: File, own_paths: set[PurePosixPath]) -> Iterator[File]:
    """Yield a notebook's checkpoint. Unless classmates share its folder, also yield those that have no notebook."""
    path = _path_of(notebook)
    checkpoints = _files_in(path.parent / CHECKPOINTS, notebook)
    if not checkpoints:
        return
    neighbors = _files_in(path.parent, notebook)
    is_shared = any(READ.search(name) and path.parent / name not in own_paths for name in neighbors)
    for name, source in sorted(checkpoints.items()):
        original = name.replace("-checkpoint.", ".")
        if original == path.name or not (is_shared or original in neighbors):
            yield notebook._replace(name=str(PurePosixPath(notebook.name).parent / CHECKPOINTS / name), path=source)


def _files_in(folder: PurePosixPath, beside: File) -> dict[str, Path | Zipped]:
    """Return a folder's visible files by name, without links, since these may lead to another student's work.

    Args:
        folder: the path of the folder.
        beside: a file on the same disk, or in the same zip file.
    """
    files: dict[str, Path | Zipped] = {}
    if isinstance(beside.path, Zipped):
        archive = beside.path.archive
        files = {name: Zipped(archive, header) for name, header in _folders_in(archive).get(folder, {}).items()}
    else:
        with suppress(OSError):
            if not Path(folder).is_symlink():
                files = {path.name: path for path in Path(folder).iterdir() if not path.is_symlink()}
    return {name: path for name, path in files.items() if not name.startswith(".")}


def _folders_in(archive: ZipFile) -> _FilesByFolder:
    """Return the files in each folder of a zip file. Searching its whole list for every notebook would be slow."""
    if archive not in _FOLDERS_OF:
        folders = _FOLDERS_OF[archive] = {}
        for header in archive.infolist():
            entry = Zipped(archive, header)
            if not (entry.is_dir() or entry.is_symlink()):
                path = PurePosixPath(entry.name)
                folders.setdefault(path.parent, {})[path.name] = header
    return _FOLDERS_OF[archive]


def _path_of(file: File) -> PurePosixPath:
    """Return where a file is on the disk, or in the zip file of its class."""
    return PurePosixPath(file.path.name if isinstance(file.path, Zipped) else file.path.as_posix())
