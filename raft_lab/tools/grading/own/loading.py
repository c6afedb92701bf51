"""Read an instructor's file of tasks, and make the course that has these tasks besides ours."""

import functools
import hashlib
from collections.abc import Mapping
from dataclasses import replace
from os import PathLike
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole
from raft_lab.base.values import FrozenMap, Value
from raft_lab.course.homework import Declaration, Homework
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.own.checks_module import checks_of, module_of
from raft_lab.tools.grading.own.declared import Declared, MistakeInTasks, blaming, declared_in, line_of_name
from raft_lab.tools.grading.own.modules import run_as_module
from raft_lab.tools.grading.own.notebook import notebook_of
from raft_lab.tools.grading.own.pitfalls import undefined_in
from raft_lab.tools.grading.register import OURS, Course, Handout


class _Files(Value):
    """The texts from which a course is made. Other processes get these, so they need no access to the files.

    Attributes:
        path: the name of the file of tasks, for messages.
        code: its text.
        notebooks: the texts of the instructor's notebooks, by the names of their lessons.
    """

    path: str
    code: str
    notebooks: FrozenMap[str, str]


class OwnCourse(Value):
    """A course with an instructor's tasks, and what is needed to report mistakes in them.

    Attributes:
        course: our tasks and the instructor's.
        path: the file of tasks.
        declarations: what that file says about each task, by name.
        checks: the names that each lesson's module defines, with their values.
        folders: where each lesson's modules and pictures are: beside its notebook, or else beside the file of tasks.
    """

    course: Course
    path: str
    declarations: Mapping[str, Declaration]
    checks: Mapping[str, Mapping[str, object]]
    folders: Mapping[str, Path]


def course_of(tasks: str | PathLike[str] | Course | None) -> Course:
    """Return the course that an argument `tasks` stands for: a file of tasks, a course, or None for ours."""
    if tasks is None:
        return OURS
    return tasks if isinstance(tasks, Course) else read_tasks(tasks).course


def read_tasks(file: str | PathLike[str]) -> OwnCourse:
    """Run a file of tasks, with the caller's rights.

    Raises:
        RaftLabError: the file or one of its notebooks cannot be read, or has a mistake. The message says where.
    """
    path = str(Path(file))
    if path.lower().endswith(".ipynb"):
        raise RaftLabError(
            f"{path} is a notebook, but tasks are declared in a Python file; see lessons/manual/your-own-tasks.md"
        )
    code = _read(Path(file))
    declared = declared_in(path, code)
    notebooks = {}
    for homework in declared.lessons:
        if homework.notebook:
            with blaming(path, homework.line):
                notebooks[homework.name] = _read(Path(file).parent / homework.notebook)
    return _course_from(_Files(path, code, FrozenMap(notebooks)), declared)


def _read(path: Path) -> str:
    try:
        return read_whole(path)
    except FileNotFoundError:
        raise RaftLabError(f"there is no file {path}") from None
    except (OSError, Unreadable) as error:
        raise RaftLabError(f"{path} cannot be read: {error}") from None


@functools.lru_cache(maxsize=4)
def _made_again(files: _Files) -> Course:
    """Return the course in a worker's process. It arrives with every answer, but is made only once."""
    return _course_from(files, declared_in(files.path, files.code)).course


def _course_from(files: _Files, declared: Declared) -> OwnCourse:
    tasks = dict(OURS.tasks)
    handouts, checks = {}, {}
    for homework, own_tasks in declared.lessons.items():
        handout = handouts[homework.name] = _handout(homework, declared, files)
        checks[homework.name], public_tasks = _imported(handout, homework, files)
        for public, own in zip(public_tasks, own_tasks, strict=True):
            tasks.pop(public.name, None)  # if it has the capstone's name, it must not get the capstone's column
            tasks[public.name] = replace(public, solution=own.solution, explanation=own.declared.explanation)
    level_points = dict(OURS.level_points)
    for name, points in declared.points.items():
        if name in tasks:
            tasks[name] = replace(tasks[name], other_points=points)
        else:
            level_points[name] = points
    # The code may read other files, such as a list of the right answers. So its text alone does not tell what changed.
    solutions = [(task.solution, task.explanation) for task in tasks.values() if task.lesson in handouts]
    version = hashlib.sha256(repr((files.code, handouts, solutions, declared.points)).encode()).hexdigest()
    course = Course(tasks, level_points, handouts, version, recipe=functools.partial(_made_again, files))
    declarations = {task.name: task for homework in declared.lessons for task in homework.declarations}
    folders = {lesson.name: Path(files.path).parent / Path(lesson.notebook).parent for lesson in declared.lessons}
    return OwnCourse(course, files.path, declarations, checks, folders)


def _handout(homework: Homework, declared: Declared, files: _Files) -> Handout:
    module = module_of(homework)
    tasks = declared.lessons[homework]
    points = [(task, declared.points.get(task.declared.name, task.declared.check.points)) for task in tasks]
    with blaming(files.path, homework.line, f"{homework.notebook}: "):
        notebook = notebook_of(homework, module, points, files.notebooks.get(homework.name))
    return Handout(notebook, module, checks_of(homework, declared, files.path, files.code))


def _imported(handout: Handout, homework: Homework, files: _Files) -> tuple[dict[str, object], list[Task]]:
    """Run a lesson's module as a student's notebook will. Return its names, and its tasks."""
    try:
        module = run_as_module(handout.module, handout.checks)
    except Exception as error:
        what = (
            f"the checks of {homework.name} do not work without the rest of your file ({type(error).__name__}: "
            f"{error}). Define each check in statements of its own, without other files"
        )
        raise MistakeInTasks.at(files.path, homework.line, what) from error
    if name := undefined_in(handout.checks, vars(module)):
        raise MistakeInTasks.at(
            files.path, line_of_name(name, files.code), f"a check uses {name}, which is not defined"
        )
    lesson = vars(module).pop("__lesson__")  # only a student's kernel needs it, to record answers
    return vars(module), lesson.tasks
