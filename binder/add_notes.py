"""Tell students in each lesson that Binder will not keep their work.

`postBuild` runs this on the image's copies of the lessons, so that students who work elsewhere never see these notes.
`receive_homework.py` does the same for an assignment.
"""

import sys
from pathlib import Path

from raft_lab.course.copies.notebook_files import Json, markdown_cell, source_of, text_of, versions_in
from raft_lab.tools.grading.submissions.written_cells import written_answers

KEEPS_NOTHING = (
    "**Binder does not keep your work.** It deletes your files after about ten minutes without activity, "
    "and after six hours at the latest."
)
AT_THE_START = (
    f"{KEEPS_NOTHING} "
    "Press **Download my work** in the toolbar before each break. "
    "That file has this notebook, and your progress in all lessons. "
    "It does not have the other notebooks, so download each one that you must hand in. "
    "To continue later, close this notebook, drag that file into the list of files, and open it."
)
AT_A_BREAK = "**If you stop here,** press **Download my work** in the toolbar. Binder does not keep your work."
AT_THE_END = "**Before you leave,** press **Download my work** in the toolbar. Binder does not keep your work."
TOUR = "00-start-here.ipynb"  # it has no graded work, and a visitor should see the shop first


def note(text: str, id: str, notebook: Json) -> Json:
    """Return a cell that stands out from the lesson's own text."""
    cell = markdown_cell(f"binder-{id}", f"> ⚠ {text}")
    if notebook.get("nbformat_minor", 0) < 5:  # older formats allow no ids
        del cell["id"]
    return cell


def add_notes(lesson: Path) -> None:
    """Put a note at the start of a lesson, where a sitting or a part ends, and near the end.

    Raises:
        DamagedNotebook: the file is no notebook.
    """
    notebook = versions_in(lesson)[0]
    cells = [] if lesson.name == TOUR else [note(AT_THE_START, "start", notebook)]
    for cell in notebook["cells"]:
        cell_id = cell.get("id", "")
        if cell_id.startswith("binder-"):  # from an earlier run
            continue
        if cell_id.endswith("-part-1-map"):  # students leave through its links
            cells.append(note(AT_A_BREAK, f"{cell_id}-note", notebook))
        cells.append(cell)
        if cell_id.endswith("-break"):
            cells.append(note(AT_A_BREAK, f"{cell_id}-note", notebook))
    cells.insert(place_of_the_last_note(cells), note(AT_THE_END, "end", notebook))
    lesson.write_text(text_of({**notebook, "cells": cells}), encoding="utf-8")


def place_of_the_last_note(cells: list[Json]) -> int:
    """Return the place before the written questions, or else before the last cell, through whose links students leave.

    Below a question, the grader would take the note for part of an answer.
    """
    asking = (place for place, cell in enumerate(cells) if written_answers([(cell.get("id", ""), source_of(cell))]))
    return next(asking, -1)


if __name__ == "__main__":
    for name in sys.argv[1:]:
        add_notes(Path(name))
