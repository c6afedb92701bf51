"""Record in the settings which tasks students get, and stop if any other task would count."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import own_command
from raft_lab.base.values import FrozenMap
from raft_lab.course.copies.edited import lessons_to_hand_out
from raft_lab.course.copies.notebook_files import DamagedNotebook, Json, source_of, versions_in
from raft_lab.tools.grading.assignment.commands.wrong_folder import STUDENTS
from raft_lab.tools.grading.assignment.received.downloads import DOWNLOADS
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Settings
from raft_lab.tools.grading.handout import lesson_for_students, own_lesson, places_in, tasks_in
from raft_lab.tools.grading.parts import file_for
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.submissions.written_cells import written_answers


def with_handout(settings: Settings, course: Course, folder: Path) -> Settings:
    """Return the settings with the tasks of the students' notebooks: those in `folder`, or those that it will get.

    Raises:
        RaftLabError: a lesson cannot be read, or lacks what the instructor has asked for.
    """
    originals = lessons_to_hand_out(_silently)
    course = course.with_places({})
    lessons = set(map(course.lesson_of, settings.chosen(course)))

    def written_already(lesson: str) -> Json | None:
        copy = folder / STUDENTS / file_for(lesson, settings.part)
        return versions_in(copy)[0] if copy.is_file() else None

    ours = {
        lesson: written_already(lesson) or lesson_for_students(originals / f"{lesson}.ipynb", settings.part, _silently)
        for lesson in course.lessons
        if lesson in lessons and lesson not in course.handouts
    }
    course = course.with_places(places_in(ours, course))
    own = [written_already(lesson) or own_lesson(lesson, course) for lesson in lessons & course.handouts.keys()]
    with_named_challenges = course.handed_out(settings.exercises)
    found = {name for one in (*ours.values(), *own) if one for name in tasks_in(one, with_named_challenges)}
    found = {*found, *course.places} - _deleted_earlier(settings, course, folder)
    handed_out = tuple(name for name in course.points if name in found)
    settings = replace(settings, handed_out=handed_out, places=FrozenMap(course.places))
    if gap := _first_gap(settings, course):
        raise RaftLabError(
            f"{gap}. Put it back into the lesson, and into any copy in {folder / STUDENTS}, or do not assign it"
        )
    return settings


def _deleted_earlier(settings: Settings, course: Course, folder: Path) -> set[str]:
    """Return the tasks that the earlier record lacks. A new copy may have them, but students may have the old one.

    A task that `exercises` names can be added, and so can an own one, until there are submissions.
    """
    recorded = set(map(course.lesson_of, settings.handed_out))
    lacking = {name for name in course.points if course.lesson_of(name) in recorded} - set(settings.handed_out)
    may_be_added = set(settings.exercises)
    if not (folder / DOWNLOADS).exists():
        may_be_added |= {name for name, task in course.tasks.items() if not task.is_ours}
    return lacking - may_be_added


def _silently(_remark: str) -> None:
    """Drop a remark that `assign` makes anyway, when it writes the notebooks."""


def _first_gap(settings: Settings, course: Course) -> str:
    """Say which of the instructor's choices the recorded handout does not have, or return ''."""
    for name in settings.exercises:
        if name not in settings.handed_out and settings.points.get(name) != 0:
            return f"The students' notebooks lack the task {name}"
    chosen = settings.chosen(course)
    for lesson in course.chosen(settings.lessons) if settings.lessons else ():
        of_lesson = [name for name in chosen if course.lesson_of(name) == lesson]
        if of_lesson and set(of_lesson).isdisjoint(settings.handed_out):
            return f"The students' notebooks have no task of {lesson}, such as {of_lesson[0]}"
    return ""


def refuse_tasks_that_students_lack(settings: Settings, course: Course, folder: Path) -> None:
    """Check before grading that each task that counts was handed out, and is still in the students' folder.

    If that folder has no notebooks, the record in the settings decides alone.

    Raises:
        RaftLabError: a task is missing, or the settings do not say which tasks count.
    """
    file, assign = folder / SETTINGS_FILE, own_command("assign", folder)
    if settings.quiz or settings.program:
        return
    if settings.names_no_tasks:
        raise RaftLabError(f'Which lessons count? Write them at the top of {file}, as in: lessons = ["01"]')
    if settings.handed_out and (gap := _first_gap(settings, course)):
        raise RaftLabError(f"{gap}. Change {file} back, or hand out more with: {assign}")
    lessons = set(map(course.lesson_of, settings.chosen(course)))
    for name, task in course.tasks.items():
        if name in settings.handed_out and not task.is_ours and course.lesson_of(name) not in lessons:
            raise RaftLabError(f"{file} does not say which lesson has {name}. To repair that, run: {assign}")
    counting = settings.max_points(course)
    if not counting:
        raise RaftLabError(f"In {file}, all tasks that were handed out have 0 points, so there is nothing to grade")
    notebooks = list(_notebooks_in(folder / STUDENTS))
    present = {name for notebook in notebooks for name in (*tasks_in(notebook, course), *_questions_in(notebook))}
    if notebooks and (gone := [name for name in counting if name not in present]):
        raise RaftLabError(
            f"No notebook in {folder / STUDENTS} has these tasks, but they count: {', '.join(gone)}. "
            f"If students did not get them, write a line such as {gone[0]} = 0 below [points] in {file}. "
            "If they did, put their notebook back."
        )


def _notebooks_in(students: Path) -> Iterator[Json]:
    for file in students.rglob("*.ipynb"):
        if file.parent.name != ".ipynb_checkpoints":
            with suppress(DamagedNotebook):
                yield versions_in(file)[0]


def _questions_in(notebook: Json) -> Iterable[str]:
    return written_answers((str(cell.get("id")), source_of(cell)) for cell in notebook["cells"])
