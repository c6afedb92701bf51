"""Prepare a session on Binder for the assignment in the current folder.

Git runs this in each new clone (see `postBuild`), and so before nbgitpuller opens the notebook. Other clones change
nothing. Our answers are then out of sight, but not secret: the package and Git's history still have them.
"""

from pathlib import Path

from add_notes import add_notes

from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from raft_lab.course.exercises.withholding import NO_ANSWERS_FILE, is_assigned

LESSONS = Path(__file__).resolve().parents[1] / "lessons"


def withhold_answers() -> None:
    """Stop the image's own lessons from offering answers, since they have the same tasks as the assignment."""
    (LESSONS / NO_ANSWERS_FILE).write_text("During homework, the lessons do not offer our answers.\n", encoding="utf-8")
    for name in NOT_FOR_STUDENTS:
        for page in LESSONS.rglob(name):
            page.unlink()


def main() -> None:
    """If the clone has assigned notebooks, withhold our answers, and remind students to download their work."""
    assigned = list(filter(is_assigned, Path.cwd().rglob("*.ipynb")))
    if assigned:
        withhold_answers()
    for notebook in assigned:
        add_notes(notebook, at_the_end=False)  # the grader would take that note for part of a written answer


if __name__ == "__main__":
    main()
