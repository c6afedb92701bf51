"""Find a reader's work among the original lessons, which plain `jupyter lab` opens in place of the copies."""

from collections.abc import Iterator
from pathlib import Path

from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from raft_lab.course.copies.committed import added_files, changed_files, readers_side
from raft_lab.course.copies.notebook_files import DamagedNotebook, text_of
from raft_lab.course.copies.shipped import shipped_lessons
from raft_lab.course.copies.unused import least_used_first, signs_of_use
from raft_lab.course.progress.folder import NAME as PROGRESS

_NEVER_COPIED = {"__pycache__", ".ipynb_checkpoints", ".git", ".venv", ".DS_Store", *NOT_FOR_STUDENTS}


def files_in(originals: Path) -> list[str]:
    """Return the paths in the folder of the originals that can be part of a reader's copy."""
    paths = [path.relative_to(originals) for path in sorted(originals.rglob("*")) if path.is_file()]
    return [path.as_posix() for path in paths if _NEVER_COPIED.isdisjoint(path.parts)]


def is_lesson(name: str) -> bool:
    """Return whether this path among the originals is that of one of our notebooks."""
    return name.endswith(".ipynb") and name.removesuffix(".ipynb") in shipped_lessons()


def work_in(originals: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the name and the content of each file in a checkout's `lessons/` that its reader has made or changed."""
    uncommitted = {*changed_files(originals), *added_files(originals)}
    for name in files_in(originals):
        file = originals / name
        if is_lesson(name) and (used := _if_used(file)):
            yield name, used
        elif name in uncommitted or PROGRESS in name.split("/"):
            yield name, file.read_bytes()


def _if_used(lesson: Path) -> bytes | None:
    """Return a lesson that was run or solved.

    If an update has moved cells, a side of the conflict in the file can have a cell twice, or be no notebook at all.
    So the version that Git has kept comes first.
    """
    try:
        *others, readers = least_used_first(lesson)
    except DamagedNotebook:
        return readers_side(lesson.parent, lesson.name) or None
    if others:
        return readers_side(lesson.parent, lesson.name) or text_of(readers).encode()
    return lesson.read_bytes() if signs_of_use(readers, lesson.stem) else None
