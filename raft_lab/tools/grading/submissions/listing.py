"""List the files that students handed in, from a folder or from the zip file of a whole class."""

import re
from collections.abc import Iterator
from itertools import product
from pathlib import Path
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.submissions.archives import is_progress
from raft_lab.tools.grading.submissions.downloads import Zipped, entries

Parts = tuple[str, ...]
"""The names of the folders on the way to a file, and its own name. For an empty folder, the last name is ''."""

_HIDDEN_ANYWHERE = (".", "__MACOSX")  # how the names of hidden files and folders begin
_GRADESCOPES_LIST = "submission_metadata.yml"
_SUBMISSION = re.compile(r"^(\w+):\n((?:[ -].*\n?)+)", re.MULTILINE)  # a folder's name, and the lines about it
_SUBMITTER = re.compile(r"^  - :name: (.*)\n(?:    :sid:(.*)\n)?(?:    :email:(.*)\n)?", re.MULTILINE)
_CREATED_AT = re.compile(r"^  :created_at: (.*)", re.MULTILINE)


def visible(root: Path) -> Iterator[tuple[Parts, Path | Zipped]]:
    """Yield all files and empty folders in a folder or zip file, without hidden ones and earlier grading's output.

    Raises:
        RaftLabError: `root` is neither a folder nor a zip file that can be read.
    """
    if root.is_dir():
        return _visible_in_folder(root)
    if root.is_file() and root.suffix.lower() == ".zip":
        return _visible_in_zip(root)
    raise RaftLabError(
        f"{root} is not a folder or a zip file: choose the one with the students' work, and unpack other archives"
    )


def is_single_file(root: Path) -> bool:
    """Return whether this is a file other than a zip file. It can only be one student's work."""
    return root.is_file() and root.suffix.lower() != ".zip"


def _visible_in_zip(root: Path) -> Iterator[tuple[Parts, Zipped]]:
    listed = [(parts, entry) for parts, entry in entries(root) if not is_hidden(parts)]
    folders_with_content: set[Parts] = set()
    for parts, _ in listed:
        folders_with_content.update(parts[:depth] for depth in range(len(parts)))
    for parts, entry in listed:
        if not entry.is_dir():
            yield _normalized(parts), entry
        elif parts not in folders_with_content and parts[-1] != "my_raft":
            yield (*_normalized(parts), ""), entry


def _visible_in_folder(root: Path) -> Iterator[tuple[Parts, Path]]:
    for path in _paths_in(root):
        # A name with bytes that are not UTF-8 could not be saved in a result.
        parts = tuple(name.encode(errors="backslashreplace").decode() for name in path.relative_to(root).parts)
        if is_hidden(parts):
            continue
        if not path.is_dir():
            yield _normalized(parts), path
        elif _looks_empty(path):
            yield (*_normalized(parts), ""), path


def _paths_in(root: Path) -> Iterator[Path]:
    """Yield everything in a folder. Links count only at the top: a student's link may lead to another's work."""
    for entry in sorted(root.iterdir()):
        yield entry
        yield from (path for path in entry.rglob("*") if not path.is_symlink())


def _looks_empty(folder: Path) -> bool:
    return all(path.is_symlink() or path.name.startswith(_HIDDEN_ANYWHERE) for path in folder.iterdir())


def is_hidden(parts: Parts) -> bool:
    """Return whether a path leads to a hidden file, to a student's saved progress, or to earlier grading's output."""
    if is_progress(parts):
        return True
    top = parts[0]
    is_earlier_output = top == "reports" or top.endswith(".results")
    return is_earlier_output or top.startswith("__") or any(name.startswith(_HIDDEN_ANYWHERE) for name in parts)


def _normalized(parts: Parts) -> Parts:
    """Return the names with accents in their usual form. macOS writes a letter and its accent separately."""
    return tuple(normalize("NFC", name) for name in parts)


def files_of_a_class(root: Path) -> dict[Parts, Path | Zipped]:
    """Return what is `visible`, sorted by path, with the students' names for the numbered folders of Gradescope.

    The files of a group appear once for each of its members.
    """
    files = dict(sorted(visible(root), key=lambda file: file[0]))
    names_of_folder: dict[str, list[str]] = {}
    for parts in list(files):
        if parts[-1] == _GRADESCOPES_LIST:
            names_of_folder.update(_read_gradescopes_list(files.pop(parts)))
    return _with_renamed_folders(files, names_of_folder)


def _with_renamed_folders(
    files: dict[Parts, Path | Zipped], names_of_folder: dict[str, list[str]]
) -> dict[Parts, Path | Zipped]:
    """Give folders their new names. If a folder has several, list its files under each of them."""
    renamed = {}
    for parts, path in files.items():
        choices = [names_of_folder.get(name, [name]) for name in parts]
        for new_parts in product(*choices):
            renamed[new_parts] = path
    return renamed


def _read_gradescopes_list(path: Path | Zipped) -> Iterator[tuple[str, list[str]]]:
    """Yield each folder of Gradescope's export, with a name for each of its students that also tells the time."""
    text = path.read_bytes().decode("utf-8-sig", "replace").replace("\r\n", "\n")
    for folder, details in _SUBMISSION.findall(text):
        time = "".join(_CREATED_AT.findall(details))
        names = []
        for submitter in _SUBMITTER.findall(details):
            name, student_id, email = (value.strip("'\" ") for value in submitter)
            names.append(f"{name}_{student_id or email}_gradescope_{time}")
        yield folder, names
