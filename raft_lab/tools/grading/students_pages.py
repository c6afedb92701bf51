"""Choose the pages, pictures and skeletons that students get with their notebooks."""

import json
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path, PurePosixPath

from raft_lab.base.errors import RaftLabError
from raft_lab.base.instructors_pages import ABOUT_TEACHING, FORMER_INSTRUCTORS_PAGE, LINK, NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import CONTENTS, MANUAL, SIGNPOSTS
from raft_lab.base.page_links import without_dead_entries, without_dead_links
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.tools.grading.own.used_files import PICTURES, linked_in

_FORMER_PAGES = (FORMER_INSTRUCTORS_PAGE, "write-your-own-raft.md", "your-own-raft.md")
OUR_PAGES = ("figure-2.md", "glossary.md", *SIGNPOSTS, *_FORMER_PAGES)
"""The pages beside our lessons. Any other is an instructor's, and may have her answers."""

_WITH_EVERY_LESSON = ("glossary.md", "figure-2.md", f"{MANUAL}/course.md")
_POINTER_TO_OUR_CODE = re.compile(r"\bServer\.\w|\w\.py\b")


def pages_for_students(
    lessons: Path, notebooks: Iterable[str], pages: Collection[str], about_teaching: bool
) -> dict[str, str | bytes]:
    """Return the files that students need besides their notebooks, by their paths in the lessons' folder.

    These are the glossary, Figure 2, the students' guide, and the pages that the notebooks link to, with their
    pictures. With further `pages`, they are the whole manual.

    Args:
        lessons: the folder with the lessons.
        notebooks: the texts of the students' notebooks.
        pages: further pages to include.
        about_teaching: whether to include the instructors' pages that give no answer away.
    """
    withheld = NOT_FOR_STUDENTS if about_teaching else (*NOT_FOR_STUDENTS, *ABOUT_TEACHING)

    linked = [file for text in notebooks for file in _linked_in_notebook(text)]
    is_whole_manual = bool(pages) or about_teaching

    def may_be_given(file: str) -> bool:
        is_outside = file.startswith("..") or bool(Path(file).anchor)
        is_left_out = is_outside or file.endswith(".ipynb") or PurePosixPath(file).name in withheld
        return not is_left_out and (lessons / file).is_file()

    def is_given(file: str) -> bool:
        """A page is written once for the whole term, so it can count only on what every assignment has."""
        is_picture = file.startswith("images/") or file.lower().endswith(PICTURES)
        return may_be_given(file) and (is_whole_manual or file in _WITH_EVERY_LESSON or is_picture)

    waiting = [*_WITH_EVERY_LESSON, *linked, *pages, *([CONTENTS] if is_whole_manual else [])]
    copies: dict[str, str | bytes] = {}
    while waiting:
        file = waiting.pop(0)
        if file in copies or not may_be_given(file):
            continue
        if not (file.endswith(".md") or file.startswith("skeletons/")):
            copies[file] = (lessons / file).read_bytes()
            continue
        try:
            text = (lessons / file).read_text(encoding="utf-8-sig")
        except UnicodeDecodeError:
            raise RaftLabError(f"{lessons / file} is not text in UTF-8. Save it with that encoding") from None
        text = _without_our_code(text) if file == "figure-2.md" else text
        if file == CONTENTS:
            text = without_dead_entries(text, file, is_given)
        if file.startswith(f"{MANUAL}/") or (file.endswith(".md") and not is_whole_manual):
            text = without_dead_links(text, file, is_given)
        elif not about_teaching:
            text = LINK.sub("", text)
        copies[file] = text
        if file.endswith(".md"):
            waiting += _targets_in(text, posixpath.dirname(file))
    return copies


def _without_our_code(figure: str) -> str:
    """Return Figure 2 without the paragraphs that lead to our code, which solves the tasks."""
    paragraphs = figure.replace(", beside our code", "").split("\n\n")
    return "\n\n".join(paragraph for paragraph in paragraphs if not _POINTER_TO_OUR_CODE.search(paragraph))


def _linked_in_notebook(text: str) -> Iterator[str]:
    """Yield the pages, skeletons and pictures among the lessons that a notebook's text cells link to."""
    for cell in json.loads(text)["cells"]:
        if cell["cell_type"] == "markdown":
            for file in _targets_in(source_of(cell), folder=""):
                if file.endswith(".md") or file.startswith(("skeletons/", "images/")):
                    yield file


def _targets_in(markdown: str, folder: str) -> list[str]:
    """Return the files that a text in this folder links to. A link in a comment may be a secret, and does not count."""
    return [posixpath.normpath(posixpath.join(folder, target)) for target in linked_in(markdown)]
