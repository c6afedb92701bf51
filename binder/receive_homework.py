"""Prepare a session on Binder for the assignment in the current folder.

Git runs this in each new clone (see `postBuild`), and so before nbgitpuller opens the notebook. Our answers are
then out of sight, but not secret: the package and Git's history still have them.
"""

import contextlib
import json
from pathlib import Path

from add_notes import KEEPS_NOTHING, add_notes

from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from raft_lab.course.copies.notebook_files import DamagedNotebook, versions_in
from raft_lab.course.exercises.withholding import is_assigned
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_FILE
from raft_lab.tools.grading.assign import PAGE_ON_PROGRAMS

LESSONS = Path(__file__).resolve().parents[1] / "lessons"
HOW_TO_KEEP_A_PROGRAM = "Before each break, right-click your program in the list of files, and choose **Download**."


def withhold_answers() -> None:
    """Stop the image's own lessons from offering answers, since they have the same tasks as the assignment."""
    (LESSONS / NO_ANSWERS_FILE).write_text("During homework, the lessons do not offer our answers.\n", encoding="utf-8")
    for name in NOT_FOR_STUDENTS:
        for page in LESSONS.rglob(name):
            page.unlink()


def warn_in_notebook(notebook: Path) -> None:
    """Add the notes to a notebook that uses raft_lab. Students can lose work there, whether it is graded or not."""
    with contextlib.suppress(DamagedNotebook):  # Jupyter cannot open it either
        if is_assigned(notebook) or "raft_lab" in json.dumps(versions_in(notebook)):
            add_notes(notebook)


def warn_on_page(page: Path) -> None:
    """Put a note above the page with which students begin a program."""
    page.write_bytes(f"> ⚠ {KEEPS_NOTHING} {HOW_TO_KEEP_A_PROGRAM}\n\n".encode() + page.read_bytes())


def main() -> None:
    """Withhold our answers if the clone has an assignment, and remind students to download their work."""
    notebooks = list(Path.cwd().rglob("*.ipynb"))
    # The assignment of a program has no notebook. A copy of the lessons has the same page, but beside notebooks.
    programs = [page for page in Path.cwd().rglob(PAGE_ON_PROGRAMS) if not any(page.parents[1].glob("*.ipynb"))]
    if programs or any(map(is_assigned, notebooks)):
        withhold_answers()
    for notebook in notebooks:
        warn_in_notebook(notebook)
    for page in programs:
        warn_on_page(page)


if __name__ == "__main__":
    main()
