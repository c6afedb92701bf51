"""Choose the pages, pictures and skeletons that students get with their notebooks."""

import re
from collections.abc import Iterable
from pathlib import Path, PurePosixPath

from raft_lab.base.instructors_pages import ABOUT_TEACHING, LINK, NOT_FOR_STUDENTS
from raft_lab.base.lessons_folder import CONTENTS, MANUAL
from raft_lab.base.page_links import links_in, without_dead_entries, without_dead_links

_WITH_EVERY_LESSON = ("glossary.md", "figure-2.md", CONTENTS)
_LINKED_IN_A_NOTEBOOK = re.compile(r"\]\(([\w/-]+\.md|skeletons/[\w.-]+)[#)]")


def pages_for_students(
    lessons: Path, notebooks: Iterable[str], pages: Iterable[str], about_teaching: bool
) -> dict[str, str | bytes]:
    """Return the files that students need besides their notebooks, by their paths in the lessons' folder.

    These are the glossary, Figure 2, the manual, and all that their links and those of the notebooks lead to.

    Args:
        lessons: the folder with the lessons.
        notebooks: the texts of the students' notebooks.
        pages: further pages to include.
        about_teaching: whether to include the instructors' pages that give no answer away.
    """
    withheld = NOT_FOR_STUDENTS if about_teaching else (*NOT_FOR_STUDENTS, *ABOUT_TEACHING)

    def is_given(file: str) -> bool:
        # A page is written once for the whole term, so it cannot count on any notebook.
        is_left_out = file.startswith("..") or file.endswith(".ipynb") or PurePosixPath(file).name in withheld
        return not is_left_out and (lessons / file).is_file()

    waiting = [*_WITH_EVERY_LESSON, *pages]
    waiting += [file for text in notebooks for file in _LINKED_IN_A_NOTEBOOK.findall(text)]
    copies: dict[str, str | bytes] = {}
    while waiting:
        file = waiting.pop(0)
        if file in copies or not is_given(file):
            continue
        if file.startswith("images/"):
            copies[file] = (lessons / file).read_bytes()
            continue
        text = (lessons / file).read_text(encoding="utf-8")
        if file == CONTENTS:
            text = without_dead_entries(text, file, is_given)
        if file.startswith(f"{MANUAL}/"):
            text = without_dead_links(text, file, is_given)
        elif not about_teaching:
            text = LINK.sub("", text)
        copies[file] = text
        if file.endswith(".md"):
            waiting += [link.file for link in links_in(text, file)]
    return copies
