"""Read the files that are not graded, but may contain answers: plain text, and Jupyter's checkpoints."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain, islice
from pathlib import Path, PurePosixPath

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable
from raft_lab.grading.archives import CHECKPOINTS, NamedBytes, unpacked
from raft_lab.grading.downloads import Zipped
from raft_lab.grading.folders import File
from raft_lab.grading.forms import READ, Cell, code_cells
from raft_lab.grading.notebooks import MOST_NOTEBOOKS, Notebook, refuse_unreadable

_PLAIN_TEXT = (".txt", ".md")


def read_skipped(files: Sequence[File], graded: Sequence[Notebook]) -> list[Notebook]:
    """Return a student's texts and checkpoints, except for those that are `graded` or cannot be read."""
    known = {notebook.name for notebook in graded}
    found = chain.from_iterable(map(_skipped_in, files))
    return list(islice((file for file in found if file.name not in known), MOST_NOTEBOOKS))


def is_checkpoint(name: str) -> bool:
    """Return whether a path leads to a copy that Jupyter has made."""
    return CHECKPOINTS in name.split("/")


def _skipped_in(file: File) -> Iterator[Notebook]:
    """Yield a notebook's checkpoint, a text itself, or the texts and checkpoints in an archive."""
    with suppress(Unreadable, OSError, RaftLabError):
        source = _checkpoint_of(file) if file.name.endswith(".ipynb") else file
        if source and (READ.search(source.name) or source.name.lower().endswith(_PLAIN_TEXT)):
            refuse_unreadable(source.path)
            for content in unpacked(source.name, source.path.read_bytes(), with_checkpoints=True):
                if cells := _cells_of(content):
                    yield Notebook(content.name, cells, handed_in=file.time)


def _cells_of(file: NamedBytes) -> tuple[Cell, ...]:
    """Return the cells of a checkpoint, or of a text as if it were a script. Other files have none."""
    with suppress(Unreadable):
        if is_checkpoint(file.name):
            return code_cells(file.name, file.data)
        if file.name.lower().endswith(_PLAIN_TEXT):
            return code_cells(f"{file.name}.py", file.data)
    return ()


def _checkpoint_of(notebook: File) -> File | None:
    """Return a notebook's checkpoint, if it has one. Links do not count, since they may lead to another's work."""
    name = _path_of_checkpoint(notebook.name)
    if isinstance(notebook.path, Zipped):
        archive = notebook.path.archive
        with suppress(KeyError):
            return File(name, Zipped(archive, archive.getinfo(_path_of_checkpoint(notebook.path.entry.filename))))
        return None
    path = Path(_path_of_checkpoint(notebook.path.as_posix()))
    is_link = path.is_symlink() or path.parent.is_symlink()
    return File(name, path) if path.exists() and not is_link else None


def _path_of_checkpoint(notebook: str) -> str:
    path = PurePosixPath(notebook)
    return str(path.parent / CHECKPOINTS / f"{path.stem}-checkpoint.ipynb")
