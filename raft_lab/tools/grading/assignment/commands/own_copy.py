"""Copy an instructor's tasks into the assignment, and notice if the instructor later edits the original instead."""

import hashlib
import tempfile
from collections.abc import Iterator
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import read_whole, relative_path
from raft_lab.tools.grading.assignment.commands.file_names import is_reserved
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.own.declared import declared_in
from raft_lab.tools.grading.own.loading import read_tasks
from raft_lab.tools.grading.own.solutions import files_for_own

COPY = "tasks.py"
FORMAT = JsonFormat("raft_lab originals", version=1)

_RECORD = ".saved/originals.json"


def copied_tasks(tasks: Path, folder: Path) -> tuple[str, dict[Path, bytes]]:
    """Return the setting `own_tasks` for a file of tasks, and the files to write into the assignment's `folder`.

    The setting names the original if that is in the folder already, if a copy would replace a file that the
    instructor has written, if grading would replace a copy, or if the tasks need more than the notebooks beside them.
    """
    original = _relative(tasks, folder)
    if tasks.resolve().is_relative_to(folder.resolve()):
        return original, {}
    lessons = declared_in(str(tasks), read_whole(tasks)).lessons
    sources = {COPY: tasks} | {str(own.notebook): tasks.parent / own.notebook for own in lessons if own.notebook}
    used = _files_of_the_lessons(tasks)
    if COPY in used:
        return original, {}
    sources |= used
    contents = {name: source.read_bytes() for name, source in sources.items()}
    if not all(_has_room(folder, name, source) for name, source in sources.items()) or not _work_alone(contents):
        return original, {}
    originals = {name: [_relative(source, folder), _digest(source)] for name, source in sources.items()}
    contents[_RECORD] = FORMAT.text({"originals": originals}).encode()
    return COPY, {folder / name: content for name, content in contents.items()}


def _files_of_the_lessons(tasks: Path) -> dict[str, Path]:
    """Return the files that the lessons use in their folders, by their paths from the file of tasks."""
    own = read_tasks(tasks)
    files = []
    for lesson, folder in own.folders.items():
        used = files_for_own(lesson, own)
        # Students do not get the others. But without a copy, the next `assign` could not remind the instructor of them.
        others = [name for name in sorted(used.others) if not (Path(name).anchor or name.startswith("../"))]
        files += [folder / name for name in (*used.given, *others)]
    return {relative_path(file.absolute(), tasks.parent.absolute()): file for file in files}


def edited_originals(folder: Path) -> Iterator[str]:
    """Yield a remark for each file that was edited after `assign` had copied it into the assignment's folder."""
    for name, (path, digest) in _originals(folder).items():
        original, copy = (folder / path).resolve(), folder / name
        if original.is_file() and copy.is_file() and _digest(original) not in (digest, _digest(copy)):
            yield f"You have edited {original}, but grading uses its copy {copy}. If the edit should count, copy it."


def edited_copies(folder: Path) -> Iterator[str]:
    """Yield a remark for each edited copy, for an instructor who has named the originals again."""
    for name, (path, digest) in _originals(folder).items():
        original, copy = (folder / path).resolve(), folder / name
        if original.is_file() and copy.is_file() and _digest(copy) not in (digest, _digest(original)):
            yield f"Warning: you have edited {copy}, but this command has not used it. To use it, leave out --tasks."


def clashing_files(tasks: Path, folder: Path) -> Iterator[str]:
    """Yield a warning for each file of a lesson that is in the assignment's folder, under a name that we need."""
    for file in _files_of_the_lessons(tasks).values():
        if is_reserved(Path(_relative(file, folder)).parts[0]):
            yield (
                f"Warning: a lesson uses {file}, but grading needs that place, and may write private data there. "
                "Do not hand out this file. Give the lesson's file another name or folder."
            )


def _has_room(folder: Path, name: str, source: Path) -> bool:
    """Return whether a copy can have this name in the private part of the folder, without replacing anyone's work."""
    parts = Path(name).parts
    if Path(name).anchor or ".." in parts or is_reserved(parts[0]):
        return False
    copy = folder / name
    if not copy.exists() or _digest(copy) == _digest(source):
        return True
    # We may replace our own copy of the same file, unless the copy was edited.
    return _originals(folder).get(name) == (_relative(source, folder), _digest(copy))


def _work_alone(contents: dict[str, bytes]) -> bool:
    """Return whether the tasks can be read from these files alone. Their code may open others."""
    with tempfile.TemporaryDirectory() as elsewhere:
        for name, content in contents.items():
            file = Path(elsewhere, name)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
        try:
            read_tasks(Path(elsewhere, COPY))
        except RaftLabError:
            return False
    return True


def _originals(folder: Path) -> dict[str, tuple[str, str]]:
    """Return where each copy came from, and its digest at that time. No grade depends on this, so it may be lost."""
    try:
        record = FORMAT.fields_in((folder / _RECORD).read_bytes())
        return {name: (str(path), digest) for name, (path, digest) in record["originals"].items()}
    except (OSError, *DAMAGE):
        return {}


def _relative(file: Path, folder: Path) -> str:
    return relative_path(file.resolve(), folder.resolve())


def _digest(file: Path) -> str:
    return hashlib.sha256(file.read_bytes().replace(b"\r\n", b"\n")).hexdigest()  # Git may change line ends
