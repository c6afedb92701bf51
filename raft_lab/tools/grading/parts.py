"""Cut one part out of a lesson, so that it is a notebook of its own."""

import re
from itertools import takewhile

from raft_lab.base.errors import RaftLabError
from raft_lab.base.page_links import without_dead_links
from raft_lab.course.copies.assigned import HAND_IN_CELL, HOW_TO_HAND_IN
from raft_lab.course.copies.notebook_files import Json, markdown_cell, source_of
from raft_lab.course.progress.folder import ENDING_OF_PART_2
from raft_lab.course.progress.outline import stop_of
from raft_lab.tools.grading.register import FIRST_PARTS

_HEADING_OF_PART_2 = re.compile(r"^## Part 2\b", re.MULTILINE)
_ABOUT_PART_2 = re.compile(r"\n\n.*(\*\*part 2\*\* \(|\]\(#Part-2).*")  # a whole paragraph
_FOR_TAKING_PART = "A finished shift earns points for taking part, so mistakes on the way cost nothing."
_ON_A_PAGE = {"Save the notebook in JupyterLab, with its outputs": "Download your work"}


def file_for(lesson: str, part: int) -> str:
    """Return the name of the students' notebook. Part 1 keeps the lesson's, so that both parts fit in one folder."""
    return f"{lesson}{ENDING_OF_PART_2 if part == 2 and lesson in FIRST_PARTS else ''}.ipynb"


def only_part(notebook: Json, lesson: str, part: int) -> Json:
    """Return part 1 or 2 of a lesson, without what leads to the other part or to other lessons.

    Raises:
        RaftLabError: the heading of part 2 is gone.
    """
    cells = notebook["cells"]
    first = list(takewhile(lambda cell: not _HEADING_OF_PART_2.search(source_of(cell)), cells))
    if len(first) in (0, len(cells)):
        raise RaftLabError(f"{lesson} cannot be divided, because no cell after its title has the heading “## Part 2”")
    title, _, opening = source_of(cells[0]).partition("\n")
    title += f"\n\nThis is part {part}, which takes about {stop_of(lesson[:2]).parts[part - 1]} minutes."
    if part == 1:
        kept = [{**cells[0], "source": f"{title} {_FOR_TAKING_PART}\n{opening}"}]
        kept += [cell for cell in first[1:] if "course_map(" not in source_of(cell)]  # the map leads on to part 2
        kept.append(markdown_cell(HAND_IN_CELL, HOW_TO_HAND_IN) | {"metadata": {"on_page": _ON_A_PAGE}})
    else:
        kept = [markdown_cell(cells[0]["id"], title), *cells[len(first) :]]
    return {**notebook, "cells": [_reworded(cell) if cell["cell_type"] == "markdown" else cell for cell in kept]}


def _reworded(cell: Json) -> Json:
    text = _ABOUT_PART_2.sub("", source_of(cell))
    text = without_dead_links(text, "", is_there=lambda file: not file.endswith(".ipynb"))
    return {**cell, "source": text.splitlines(keepends=True)}
