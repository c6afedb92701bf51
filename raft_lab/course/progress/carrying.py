"""Carry progress into `my_raft`: from a download that lies among the notebooks, or from another folder.

Carrying only adds. It runs no code, and never replaces a tick or an answer.
"""

import contextlib
import os
import re
import time
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path

from raft_lab.base.errors import TraceError
from raft_lab.base.files import Unreadable, read_whole, write_whole
from raft_lab.base.lessons_folder import has_the_originals
from raft_lab.course.progress import folder, notebooks, saving

type Files = Mapping[str, str]
"""The texts of the files in a folder `my_raft`, by paths such as "my_raft/ticks/lesson_01_tally.py"."""

_MAX_FILES = 5000  # in one download. Each is written to disk while the student waits
_LONGEST_SEARCH_S = 0.5
_TICK = re.compile(rf"{folder.NAME}/(?:ticks/)?(?P<key>(?:lesson|part)_(?P<lesson>\d\d)_\w{{1,200}})\.(?:py|json)")


def downloads_beside(my_raft: Path) -> dict[Path, Files]:
    """Return the progress in each lesson that "Download my work" has made, the newest first.

    A file's time says only when it was uploaded or saved. But progress only grows, so the newest has the most files.
    On Binder, an upload can also land above the lessons.
    """
    home = my_raft.parent
    places = [home, home.parent] if has_the_originals(home) else [home]
    lessons = (file for place in places for file in place.glob("[01][0-9]-*.ipynb"))
    found = {file: files for file in lessons if 0 < len(files := notebooks.files_in(file)) <= _MAX_FILES}
    newest_first = sorted(found, key=lambda file: (len(found[file]), modified_at(file)), reverse=True)
    return {file: found[file] for file in newest_first}


def files_of(my_raft: Path) -> Files:
    """Return the texts of a folder's ticks and answers, and of its program. Leave out what cannot be read."""
    files = {}
    for file in (*my_raft.glob("*.py"), *my_raft.glob("ticks/*")):
        with contextlib.suppress(OSError, Unreadable):
            if file.is_file() and file.stat().st_size <= saving.MAX_FILE_BYTES:
                files[f"{folder.NAME}/{file.relative_to(my_raft).as_posix()}"] = read_whole(file)
    return files


def add_ticks(my_raft: Path, files: Files, without_lessons: Collection[str] = ()) -> None:
    """Write the ticks and answers that a folder lacks, apart from those of some lessons, such as "03".

    A damaged one is left out, because it would hide an intact one in another download or in the notebook.

    Raises:
        TraceError: the folder cannot be written.
    """
    for path in sorted(files, reverse=True):  # an answer in `ticks` is newer than one of version 2.1 beside it
        tick = _TICK.fullmatch(path)
        if tick and tick["lesson"] not in without_lessons and saving.load(my_raft, tick["key"]) is None:
            file = saving.file_of(my_raft, tick["key"], is_code=path.endswith(".py"))
            try:
                file.parent.mkdir(parents=True, exist_ok=True)
            except OSError as error:
                raise TraceError(f"{file} cannot be written: {error.strerror or error}") from None
            write_whole(file, files[path])
            if saving.load(my_raft, tick["key"]) is saving.Unusable.CHANGED:
                with contextlib.suppress(OSError):
                    file.unlink()


def folders_near(my_raft: Path) -> list[Path]:
    """Return the student's other folders `my_raft`, the newest first.

    Homework that is unpacked by itself lands beside this folder, or in a folder beside the one above. This looks no
    higher than the user's home, and only at their own files, because on a hub the neighbours are other students.
    It follows no links, which can lead anywhere. Among very many folders, it tries only the nearest.
    """
    home = my_raft.parent.resolve()
    found = {each for each in _beside(home) if each != home / folder.NAME and _owner_of(each) == _owner_of(home)}
    return sorted(found, key=lambda each: modified_at(each / "ticks"), reverse=True)


def _beside(home: Path) -> Iterator[Path]:
    deadline = time.monotonic() + _LONGEST_SEARCH_S
    for place in _places_near(home):
        if time.monotonic() > deadline:
            return
        my_raft = place / folder.NAME
        if os.path.isdir(my_raft) and not my_raft.is_symlink():  # noqa: PTH112  never raises
            yield my_raft


def _places_near(home: Path) -> Iterator[Path]:
    """Yield the folders that are one or two levels below each of the two folders above, the nearest first."""
    users_home = Path(os.path.expanduser("~")).resolve()  # noqa: PTH111  never raises
    for above in home.parents[:2]:
        if above == Path(above.anchor) or (users_home.is_relative_to(above) and above != users_home):
            return
        yield from _folders_in(above)
        for each in _folders_in(above):
            yield from _folders_in(each)


def _folders_in(parent: Path) -> Iterator[Path]:
    """Leave out hidden folders, such as the trash."""
    with contextlib.suppress(OSError), os.scandir(parent) as entries:
        yield from (Path(each) for each in entries if each.is_dir(follow_symlinks=False) and each.name[0] != ".")


def _owner_of(path: Path) -> int | None:
    with contextlib.suppress(OSError):
        return path.stat().st_uid
    return None


def modified_at(path: Path) -> int:
    """Return when a file was changed last, or 0 if it is missing."""
    with contextlib.suppress(OSError):
        return path.stat().st_mtime_ns
    return 0
