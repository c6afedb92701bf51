"""Find the lines with which a student has solved a graded puzzle before."""

from collections.abc import Iterator

from raft_lab.course.lessons.declaration import task_of
from raft_lab.course.progress import folder, notebooks, outline
from raft_lab.course.progress.answers import achieved, memory
from raft_lab.course.progress.saving import Achievement


def saved_lines(exercise: object) -> Iterator[str]:
    """Yield the line in the running notebook as it was last saved, and then the one in the student's progress.

    These lines earn points, and the notebooks of several students may share a folder. So a line from the progress is
    left out if it is known to come from another notebook.
    """
    task = task_of(exercise)
    notebook = folder.running_notebook()
    if task and notebook and (record := notebooks.recorded_in(notebook).get(task.name)):
        yield record.line
    if task and task.name in memory.passed:  # an instructor's own puzzle, which this kernel has seen solved
        yield memory.passed[task.name]
    item = outline.item_of(exercise)  # the progress has only our own tasks
    saved = achieved(item) if item else None
    if not isinstance(saved, Achievement):
        return
    is_from_another_notebook = notebook and saved.solved_in and saved.solved_in != notebook.name
    if not is_from_another_notebook:
        yield saved.line
