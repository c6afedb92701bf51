"""The page of a lesson: its text as an essay, with the recorded outputs of its code as figures."""

import re
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import nbformat

from raft_lab.course.progress.outline import Stop, stops
from raft_lab.course.progress.places import PART_2
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_FILE
from raft_lab.tools.website.content.cells import cell_on_page, check_recorded_cells, recorded_with
from raft_lab.tools.website.content.prose import Heading, Prose, coloured
from raft_lab.tools.website.content.wording import worded_for_page
from raft_lab.tools.website.content.written import labels_of_fields, without_words_on_cells
from raft_lab.tools.website.recording import record
from raft_lab.tools.website.site import Site

_NUMBER_OF_A_TITLE = re.compile(r"^\d+ · ")
_HUES = 5  # see `data-hue` in essay.css


@dataclass(frozen=True)
class Lesson:
    """The words of a lesson.

    Attributes:
        path: its notebook.
        title: its first heading, such as "01 · Leader election", or else its name.
        headings: all its headings.
        texts: the HTML of each text cell, by the cell's position.
        stop: what the map of the course knows about it, or None if it is an instructor's own lesson.
    """

    path: Path
    title: str
    headings: Sequence[Heading]
    texts: dict[int, str]
    stop: Stop | None

    @property
    def name(self) -> str:
        """The name of its notebook and of its page, without a suffix."""
        return self.path.stem

    @property
    def subject(self) -> str:
        """Its title, without the number if `facts` has it."""
        return _NUMBER_OF_A_TITLE.sub("", self.title) if self.stop else self.title

    @property
    def facts(self) -> str:
        """Its number and how long it takes, or "" if these are not known."""
        if self.stop is None:
            return ""
        parts = " · two parts" if self.stop.has_two_parts else " · optional" if self.stop.is_optional else ""
        return f"Lesson {self.stop.number}{parts} · about {self.stop.duration()}"

    @property
    def goals(self) -> dict[str, str]:
        """The titles of what earns a tick but no points, such as a shift, by key. An assignment may lack part 2."""
        if self.stop is None:
            return {}
        is_whole = not self.stop.has_two_parts or any(PART_2.match(heading.words) for heading in self.headings)
        goals = (item for item in self.stop.items if not item.task and (is_whole or item.name in self.stop.part_1))
        return {item.key: item.title for item in goals}


def read_lesson(path: Path, addresses: Mapping[str, str]) -> Lesson:
    """Read a notebook's words, without running it. `Prose` explains `addresses`.

    Raises:
        CannotPublish: if a cell's metadata for its page is malformed.
    """
    prose = Prose(addresses, path.name)
    cells = nbformat.read(path, as_version=4).cells  # type: ignore[no-untyped-call]
    texts = {
        position: prose.cell_to_html(
            without_words_on_cells(worded_for_page(cell, path.name)), cell.get("attachments", {})
        )
        for position, cell in enumerate(cells)
        if cell.cell_type == "markdown"
    }
    stop = next((stop for stop in stops() if stop.notebook == path.stem), None)
    return Lesson(path, prose.title or path.stem, prose.headings, texts, stop)


def write_lessons(site: Site, lessons: Sequence[Lesson], folder: Path) -> None:
    """Run each lesson, and write its page.

    Args:
        site: the site.
        lessons: all its lessons, in order.
        folder: the folder with their notebooks.

    Raises:
        CannotPublish: if a cell fails, or needs one that its page cannot run.
    """
    home_files = _home_files(folder)
    neighbours = [None, *lessons, None]
    for position, lesson in enumerate(lessons):
        with tempfile.TemporaryDirectory(prefix="raft-lab-reader-") as home:
            for name, text in home_files.items():
                Path(home, name).write_text(text, encoding="utf-8")
            cells = record(lesson.path, site, Path(home))
        check_recorded_cells(cells, lesson.path.name)
        site.write(
            lesson.name,
            "lesson.html",
            lesson=lesson,
            title=lesson.title,
            headings=lesson.headings,
            hue=position % _HUES,
            previous=neighbours[position],
            next=neighbours[position + 2],
            cells=cells,
            fields=labels_of_fields(cells),
            add_outputs=site.add_outputs,
            cell_on_page=cell_on_page,
            recorded_with=recorded_with,
            home_files=home_files,
            python=coloured,
        )


def _home_files(folder: Path) -> dict[str, str]:
    """Return what a reader's folder has at first: an empty file for each lesson's page, and what checks read."""
    pages = {f"{path.stem}.html": "" for path in sorted(folder.glob("*.ipynb"))}
    for_checks = [*sorted(folder.glob("*.py")), *folder.glob(NO_ANSWERS_FILE)]
    return pages | {path.name: path.read_text(encoding="utf-8-sig") for path in for_checks}
