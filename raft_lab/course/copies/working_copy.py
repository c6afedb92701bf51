"""The folder in which a reader works. It follows the originals, and never loses what the reader has done.

Its hidden ledger has the fingerprint of each file as we wrote it. A file that still has this fingerprint is untouched,
and may be replaced. Each file is written in one step, and the ledger last. So after an interruption, the next start
finds some files already as they should be, and writes the others.
"""

import itertools
import json
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path

from raft_lab.base.assigned import comes_from_assign
from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable, write_whole
from raft_lab.base.lessons_folder import CONTENTS, COPY_IN_A_CHECKOUT, LEDGER
from raft_lab.base.page_links import without_dead_entries, without_dead_links
from raft_lab.course.copies.committed import committed_content, stashed_files
from raft_lab.course.copies.earlier_work import files_in, is_lesson, work_in
from raft_lab.course.copies.editor_settings import add_editor_settings
from raft_lab.course.copies.fingerprints import fingerprint, fingerprint_of_file
from raft_lab.course.copies.notebook_files import (
    DamagedNotebook,
    Json,
    notebook_in,
    source_of,
    stills_of,
    text_of,
    versions_in,
)
from raft_lab.course.copies.unused import HAND_OUT, least_used_first, unused
from raft_lab.course.progress.folder import NAME as PROGRESS

FORMAT = 1


@dataclass
class News:
    """What an update has done, and what it could not do. Each field has paths in the copy.

    Attributes:
        renewed: untouched lessons that were replaced by a new version.
        outdated: lessons that have a new version, but stay because the reader has worked in them.
        damaged: lessons that cannot be opened.
        without_original: lessons whose original is damaged.
        stashed: lessons without work, whose originals had some before `git stash` put it aside.
    """

    renewed: list[str] = field(default_factory=list)
    outdated: list[str] = field(default_factory=list)
    damaged: list[str] = field(default_factory=list)
    without_original: list[str] = field(default_factory=list)
    stashed: list[str] = field(default_factory=list)


class WorkingCopy:
    """A reader's copy of the lessons. The folder need not exist yet.

    Args:
        folder: where the reader works.
        originals: the folder with the lessons of this raft_lab. Nothing is ever written there.
    """

    def __init__(self, folder: Path, originals: Path) -> None:
        if not originals.is_dir():
            raise RaftLabError("the lessons are missing from this installation; install raft_lab again")
        if folder.exists() and not folder.is_dir():
            raise RaftLabError(f"{folder} is a file; choose a folder for the lessons")
        if folder.resolve().is_relative_to(originals.resolve()):
            raise RaftLabError(f"{folder} is among the original lessons; choose a folder outside of {originals}")
        self.folder = folder
        self._originals = originals
        self._files = [name for name in files_in(originals) if PROGRESS not in name.split("/")]
        self._handed_out, self._brought = _read_ledger(folder / LEDGER)
        self._used: set[str] = set()  # the originals that have this reader's work

    def bring_work_from(self, used_originals: Path) -> list[str]:
        """Copy the work in a checkout's `lessons/`, and return the paths that it has here.

        Each version of a file comes only once, so the reader can delete it. If both folders have work in the same
        file, the one that comes gets another name.
        """
        arrived = []
        for name, content in work_in(used_originals):
            self._used.add(name)
            coming = fingerprint(content)
            if coming in (self._brought.get(name), self._handed_out.get(name)):
                continue
            present = fingerprint_of_file(self.folder / name)
            is_superseded = present is not None and present == self._brought.get(name)
            if is_superseded:
                self._write_beside(name, "old", (self.folder / name).read_bytes())
            if is_superseded or present in (None, coming) or self._is_untouched(name, present):
                self._handed_out.pop(name, None)
                arrived.append(self._write(name, content))
            else:
                arrived.append(self._write_beside(name, "from lessons", content))
            self._brought[name] = coming
        self._write_ledger()
        return arrived

    def update(self) -> News:
        """Add the files that are missing, and renew those that are untouched."""
        for name in self._files:  # check all files before the first one is written
            if not (self.folder / name).exists():
                refuse_unwritable(self.folder / name)
        news = News()
        for name in self._files:
            if name in self._used and not is_lesson(name):
                continue  # it has come along as the reader's own
            try:
                content = self._fresh_content(name)
            except DamagedNotebook:
                news.without_original.append(name)
            else:
                self._update_file(name, content, news)
        add_editor_settings(self.folder)
        self._write_ledger()
        if self.folder.name == COPY_IN_A_CHECKOUT:
            stashed = filter(is_lesson, stashed_files(self._originals))
            news.stashed = [name for name in stashed if name not in self._brought and not self.has_work_in(name)]
        return news

    def start_over(self, name: str) -> str:
        """Replace a lesson with a fresh copy. Return the new name of the reader's version, or '' if it had no work."""
        if _is_assigned(self.folder / name):
            raise RaftLabError(f"{name} is an assignment, which can differ from our lesson; download it again instead")
        content = self._fresh_content(name)
        kept_as = self._write_beside(name, "old", (self.folder / name).read_bytes()) if self.has_work_in(name) else ""
        self._write(name, content)
        self._handed_out[name] = fingerprint(content)
        self._write_ledger()
        return kept_as

    def has_work_in(self, name: str) -> bool:
        """Return whether the reader has made or changed a file. Running a cell changes its notebook, too."""
        present = fingerprint_of_file(self.folder / name)
        return present is not None and not self._is_untouched(name, present)

    def is_reworded(self, name: str) -> bool:
        """Return whether the reader has worked in a lesson, and it has text that the original lacks."""
        try:
            fresh = self._fresh_content(name)
            present = versions_in(self.folder / name)[0]
        except DamagedNotebook:
            return False
        return self.has_work_in(name) and bool(_texts_in(present) - _texts_in(json.loads(fresh)))

    def _is_untouched(self, name: str, present: str | None) -> bool:
        return present == self._handed_out.get(name)

    def _update_file(self, name: str, content: bytes, news: News) -> None:
        present, fresh = fingerprint_of_file(self.folder / name), fingerprint(content)
        if present == fresh:
            if is_lesson(name) and _stills_in((self.folder / name).read_bytes()) != _stills_in(content):
                self._write(name, content)
            self._handed_out[name] = fresh
        elif present is None or self._is_untouched(name, present):
            self._write(name, content)
            self._handed_out[name] = fresh
            if present and is_lesson(name):
                news.renewed.append(name)
        elif is_lesson(name):
            self._look_at_changed_lesson(name, content, news)

    def _look_at_changed_lesson(self, name: str, fresh: bytes, news: News) -> None:
        try:
            [present] = versions_in(self.folder / name)
        except (DamagedNotebook, ValueError):  # Jupyter cannot open a file with a conflict either
            news.damaged.append(name)
            return
        if _is_assigned(self.folder / name):
            return
        if name not in self._handed_out and _is_based_on(present, json.loads(fresh)):
            self._handed_out[name] = fingerprint(fresh)  # it came from elsewhere, but is today's lesson
        if self._handed_out.get(name) != fingerprint(fresh):
            news.outdated.append(name)

    def _fresh_content(self, name: str) -> bytes:
        original = self._originals / name
        if is_lesson(name):
            # In an original that this reader has used, their notes would pass for our text.
            published = notebook_in(committed_content(self._originals, name)) if name in self._used else None
            return text_of(unused(published or least_used_first(original)[0], original.stem)).encode()
        content = original.read_bytes()
        return _with_working_links(content, name, self._files) if name.endswith(".md") else content

    def _write_beside(self, name: str, label: str, content: bytes) -> str:
        """Write a file such as "NAME (old 2).ipynb", unless an interrupted start has done so. Return its path."""
        path = Path(name)
        labels = itertools.chain([label], (f"{label} {number}" for number in itertools.count(2)))
        names = (path.with_stem(f"{path.stem} ({label})").as_posix() for label in labels)
        harmless = (None, fingerprint(content))
        free = next(other for other in names if fingerprint_of_file(self.folder / other) in harmless)
        return self._write(free, content)

    def _write(self, name: str, content: bytes) -> str:
        file = self.folder / name
        refuse_unwritable(file)
        file.parent.mkdir(parents=True, exist_ok=True)
        write_whole(file, content)
        return name

    def _write_ledger(self) -> None:
        if (self._handed_out, self._brought) != _read_ledger(self.folder / LEDGER):
            ledger = {"format": FORMAT, "handed_out": self._handed_out, "brought": self._brought}
            self._write(LEDGER, json.dumps(ledger, indent=1, sort_keys=True).encode())


def _read_ledger(file: Path) -> tuple[dict[str, str], dict[str, str]]:
    """Return the fingerprints of our files, and of the work that came along. Without them, files are only kept."""
    try:
        ledger = json.loads(file.read_bytes())
    except (OSError, ValueError):
        return {}, {}
    match ledger:
        case {"format": 1, "handed_out": dict(handed_out), "brought": dict(brought)}:
            return handed_out, brought
    return {}, {}


def _is_assigned(file: Path) -> bool:
    """Return whether a notebook comes from `raft-lab assign`."""
    try:
        return comes_from_assign(versions_in(file)[0])
    except DamagedNotebook:
        return False


def _is_based_on(notebook: Json, lesson: Json) -> bool:
    """Return whether a notebook has all the text of a lesson. Its reader may have added notes, also inside a cell."""
    text = "\n".join(_texts_in(notebook))
    return all(line in text for cell in _texts_in(lesson) for line in cell.splitlines())


def _stills_in(lesson: bytes) -> list[Json]:
    return [still for cell in json.loads(lesson)["cells"] for still in stills_of(cell)]


def _texts_in(notebook: Json) -> set[str]:
    """Return what a teacher may have written: all text, and code that is tagged for students."""
    return {
        source_of(cell)
        for cell in notebook["cells"]
        if cell["cell_type"] == "markdown" or HAND_OUT in cell["metadata"].get("tags", ())
    }


def _with_working_links(page: bytes, name: str, copied: Collection[str]) -> bytes:
    """Return a page without its links to files that are not copied, such as those with answers."""

    def is_copied(target: str) -> bool:
        return any(other == target or other.startswith(f"{target}/") for other in copied)

    text = page.decode(errors="surrogateescape")  # a reader's own page can have any encoding
    if name == CONTENTS:
        text = without_dead_entries(text, name, is_copied)
    return without_dead_links(text, name, is_copied).encode(errors="surrogateescape")
