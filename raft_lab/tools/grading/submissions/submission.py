"""Collect all that each student has handed in."""

import hashlib
import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from os import PathLike
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.register import OURS, SHIFTS, Course, cells_of_others
from raft_lab.tools.grading.submissions.folders import File, Folders
from raft_lab.tools.grading.submissions.notebooks import Notebook, read_notebooks
from raft_lab.tools.grading.submissions.one_student import files_of
from raft_lab.tools.grading.submissions.program_files import read_programs
from raft_lab.tools.grading.submissions.skipped_files import read_skipped


class Submission(Value):
    """The notebooks or programs that one student handed in.

    Attributes:
        student: the name under which they are filed.
        notebooks: the files, including those that could not be read.
        skipped: texts and backups. They are not graded, but the instructor is told of answers in them.
    """

    student: str
    notebooks: tuple[Notebook, ...]
    skipped: tuple[Notebook, ...] = ()

    def digest(self) -> str:
        """Return a text that differs between submissions. Of the cells' outputs, only the results of checks matter."""
        # Saved tables recognize hand-ins by this hash. So its input must stay the same, including the two constants.
        files = (*self.notebooks, *self.skipped)
        parts = [(file.name, file.trouble, False, file.cells, file.files, None) for file in files]
        return hashlib.sha256(repr((self.student, parts)).encode()).hexdigest()

    def notebooks_for(self, names: Collection[str], course: Course) -> list[Notebook]:
        """Return the notebooks that have any of these tasks or shifts."""
        with_tasks = [
            file for name in names if name in course.tasks for file in self.notebooks_with(course.tasks[name], course)
        ]
        return with_tasks + [
            file for name in names if name in SHIFTS for file in self.notebooks if file.has_shift(name)
        ]

    def checked_tasks(self, tasks: Iterable[Task]) -> set[str]:
        """Return the names of those tasks whose check is called in any cell, as it is below each draft."""
        code = "\n".join(cell.source for notebook in self.notebooks for cell in notebook.cells)
        return {task.name for task in tasks if re.search(rf"\b{task.called}\.check\(", code)}

    def notebooks_with(self, task: Task, course: Course = OURS) -> list[Notebook]:
        """Return the notebooks that have the answer's cell or mention the exercise, else the first of that lesson."""
        readable = [notebook for notebook in self.notebooks if not notebook.is_unreadable]
        with_the_cell = [notebook for notebook in readable if task.cell in _cell_names(notebook)]
        with_a_mention = [notebook for notebook in readable if _may_answer_in_another_cell(notebook, task, course)]
        if with_the_cell or with_a_mention:
            return with_the_cell + with_a_mention
        return [notebook for notebook in readable if _is_named_after(notebook, course.lesson_of(task.name))][:1]


def _cell_names(notebook: Notebook) -> set[str]:
    return {name for cell in notebook.cells for name in cell.names}


def _is_named_after(notebook: Notebook, lesson: str) -> bool:
    return lesson in notebook.name.lower()


def _may_answer_in_another_cell(notebook: Notebook, task: Task, course: Course) -> bool:
    """Return whether a notebook lacks the answer's own cell, but mentions the exercise and is not another lesson."""
    cell_names = _cell_names(notebook)
    if task.cell in cell_names:
        return False
    lesson = course.lesson_of(task.name)
    of_other_lessons = {name: other for name, other in course.tasks.items() if course.lesson_of(name) != lesson}
    if cell_names & cells_of_others(task, of_other_lessons) and not _is_named_after(notebook, lesson):
        return False
    keyword = "class" if task.is_capstone else "def"  # other classes mention the exercise, which has their base
    mention = re.compile(rf"\b({task.called}|{keyword} {task.defines})\b")
    return any(mention.search(cell.source) for cell in notebook.cells)


def submissions(
    folder: str | PathLike[str] | Folders, lessons: Collection[str] = (), programs: Sequence[str] = ()
) -> list[Submission]:
    """Read all submissions in a folder or zip file, in the order of the students' names.

    A folder for each student may contain notebooks at any depth. A file that is not in such a folder is named after its
    student: alice.ipynb, alice_01-leader-election.ipynb, or alice.zip. See `Folders` for courses, sections and others.

    Args:
        folder: a folder or zip file, or the `Folders` that were already found in it.
        lessons: the names of the work, which are not part of a student's name. By default, those of all lessons.
        programs: the names of programs to read instead of notebooks.

    Raises:
        RaftLabError: the folder is missing, or nothing in it names a student.
    """
    folders = folder if isinstance(folder, Folders) else Folders(Path(folder), lessons)
    return [read_submission(student, folders.students[student], programs) for student in sorted(folders.students)]


def refuse_packed_class(folder: Path, handed_in: Sequence[Submission]) -> None:
    """Raise a `RaftLabError` if all that was found in a folder or zip file are archives of whole classes."""
    files = [file for submission in handed_in for file in submission.notebooks]
    if files and all(file.is_whole_class for file in files):
        raise RaftLabError(
            f"{files[0].name} in {folder} contains the work of several students. Unpack it, and grade that folder"
        )


def submission_of(
    folder: str | PathLike[str], student: str, programs: Sequence[str] = (), roster: Roster | None = None
) -> Submission:
    """Read the submission of one student.

    Args:
        folder: the student's own folder, zip file or notebook, or a platform's download with several students.
        student: the name under which the submission is filed. In a download, it chooses the student.
        programs: the names of programs to read instead of notebooks.
        roster: the class list, with which a download's student can also be chosen by ID or email address.

    Raises:
        RaftLabError: `folder` cannot be read, or has the work of several students, and it is unclear which is meant.
    """
    return read_submission(student, files_of(student, Path(folder), roster, programs).files, programs)


def read_submission(student: str, files: Sequence[File], programs: Sequence[str]) -> Submission:
    """Read a student's notebooks, or the programs with one of these names."""
    if programs:
        return Submission(student, tuple(read_programs(student, files, programs)))
    notebooks = read_notebooks(files)
    return Submission(student, tuple(notebooks), skipped=tuple(read_skipped(files, notebooks)))


def has_any_task(file: Notebook, names: Collection[str], course: Course) -> bool:
    """Return whether a file has cells for any of these tasks or shifts, whatever the file is called."""
    return bool(Submission("", (replace(file, name=""),)).notebooks_for(names, course))
