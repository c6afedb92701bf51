"""Tell students in each lesson that Binder will not keep their work.

`postBuild` runs this on the image's copies of the lessons, so that students who work elsewhere never see these notes.
`receive_homework.py` does the same for an assignment.
"""

import sys
from pathlib import Path

import nbformat
from nbformat import NotebookNode

AT_THE_START = (
    "**Binder does not keep your work.** It deletes your files after about ten minutes without activity, "
    "and after six hours at the latest. "
    "Press **Download** in the toolbar before each break; it works even if the connection is lost. "
    "To continue later, close this notebook, drag that file into the list of files, and open it."
)
AT_A_BREAK = "**If you stop here,** press **Download** in the toolbar. Binder does not keep your work."
AT_THE_END = "**Before you leave,** press **Download** in the toolbar. Binder does not keep your work."


def note(text: str, id: str) -> NotebookNode:
    """Return a cell that stands out from the lesson's own text."""
    return nbformat.v4.new_markdown_cell(f"> ⚠ {text}", id=f"binder-{id}")


def add_notes(lesson: Path, *, at_the_end: bool = True) -> None:
    """Put a note at the start of a lesson, where a sitting or a part ends, and by default near the end."""
    notebook = nbformat.read(lesson, as_version=4)
    is_tour = lesson.name.startswith("00-")  # it has no graded work, and a visitor should see the shop first
    cells = [] if is_tour else [note(AT_THE_START, "start")]
    for cell in notebook.cells:
        if cell.id.startswith("binder-"):  # from an earlier run
            continue
        if cell.id.endswith("-part-1-map"):  # students leave through its links
            cells.append(note(AT_A_BREAK, f"{cell.id}-note"))
        cells.append(cell)
        if cell.id.endswith("-break"):
            cells.append(note(AT_A_BREAK, f"{cell.id}-note"))
    if at_the_end:
        cells.insert(-1, note(AT_THE_END, "end"))  # students leave through a link in the last cell
    notebook.cells = cells
    nbformat.write(notebook, lesson)


if __name__ == "__main__":
    for name in sys.argv[1:]:
        add_notes(Path(name))
