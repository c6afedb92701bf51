"""Notice a folder that is named as an assignment by mistake.

Settings can name a file of tasks, which runs outside the sandbox. These checks catch slips. They cannot recognize a
folder that imitates a whole assignment, because a real one may have come from any other computer.
"""

from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.commands.students_folder import RECORD
from raft_lab.tools.grading.assignment.received.downloads import DOWNLOADS
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.assignment.settings.settings_file import has_settings, read_text, unchecked_settings_in

STUDENTS = "students"


def is_handed_out(folder: Path) -> bool:
    """Return whether a folder has both settings and the students' copies, as `assign` leaves it."""
    return has_settings(folder) and (folder / STUDENTS).is_dir()


def refuse_part_of_assignment(folder: Path) -> None:
    """Check that a folder is neither among the files that students get, nor among those that they have handed in."""
    path = folder.resolve()
    for part in (path, *path.parents):
        if part.name in (STUDENTS, DOWNLOADS) and has_settings(part.parent):
            raise RaftLabError(
                f"{folder} has students' files of the assignment {part.parent}, so it cannot be an assignment itself."
            )


def refuse_students_code(folder: Path, saved: Path) -> None:
    """Check that a folder looks like an instructor's if its settings name code to run. `saved` is our folder in it."""
    file = folder / SETTINGS_FILE
    was_handed_out = is_handed_out(folder) or (saved / RECORD).is_file()
    if not was_handed_out and unchecked_settings_in(read_text(folder), file).own_tasks:
        raise RaftLabError(
            f"{folder} has no folder {STUDENTS}, so it may be a student's work. Its {SETTINGS_FILE} names code that "
            f"would run outside the sandbox. If you wrote that file yourself, create {folder / STUDENTS}."
        )
