"""Decide which settings and copies `raft-lab assign` writes into a folder, and write them.

A folder has one assignment. Running the command again can fill in a forgotten setting, but it replaces none.
Yet nbgrader keeps a whole term in one folder. So other lessons, tasks or seeds still get their notebooks there, and the
instructor learns that the settings do not cover them.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable
from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.assign import seed_in_sources
from raft_lab.tools.grading.assignment.commands.handed_out import with_handout
from raft_lab.tools.grading.assignment.commands.own_copy import copied_tasks
from raft_lab.tools.grading.assignment.commands.students_folder import StudentsFolder
from raft_lab.tools.grading.assignment.commands.updating import SAVED
from raft_lab.tools.grading.assignment.commands.wrong_folder import STUDENTS, refuse_part_of_assignment
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Settings, free_name_for_class_list
from raft_lab.tools.grading.assignment.settings.settings_file import has_settings, read_text, settings_in
from raft_lab.tools.grading.assignment.settings.settings_text import statement, text_of, with_setting
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.dates import zoned
from raft_lab.tools.grading.classroom.newer_list import merged
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import in_utf_8
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.seeds import drawn_seed
from raft_lab.tools.grading.stamps import stamps_for
from raft_lab.tools.grading.written.questions import named_questions

_OF_HANDOUTS = {"lessons", "own_tasks", "seed"}  # these may differ between the notebooks of one folder
_CAN_BE_FILLED_IN = ("deadline", "class_list", "counts", "group_work")


@dataclass
class Plan:
    """What one call of `assign` will do. Making a plan writes nothing.

    Attributes:
        folder: the assignment's folder.
        settings: what is assigned.
        course: has its tasks.
        tasks: where the instructor's file of tasks can be read now.
        class_list: the students, if they are known.
        earlier_text: the folder's settings before this call, or ''.
        files: the contents to write, by path.
        unsaved: the keys in which `settings` differ from the folder's. If there are any, the folder keeps its own.
        remarks: sentences about changes to an existing assignment, and about drawing the seed.
    """

    folder: Path
    settings: Settings
    course: Course
    tasks: Path | None
    class_list: ClassList | None
    earlier_text: str
    files: dict[Path, str | bytes] = field(default_factory=dict)
    unsaved: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)

    def save(self) -> None:
        """Write the settings and the copies together."""
        file, saved = self.folder / SETTINGS_FILE, self.folder / SAVED
        with Transaction(saved, home=self.folder) as transaction:
            transaction.watch(file)
            if _text_in(self.folder) != self.earlier_text:
                raise RaftLabError(f"{file} was changed while this command ran, so run it again")
            for path, content in self.files.items():
                transaction.write(path, content)
            StudentsFolder.read(self.folder / STUDENTS, saved, self.settings.written).save(transaction, saved)
            transaction.commit()
            self.remarks += transaction.remarks


def plan_for(
    folder: Path,
    options: Mapping[str, Any],
    roster: Path | None,
    tasks: Path | None,
    written: Sequence[str] = (),
    encoding: str = "",
) -> Plan:
    """Check what an instructor asks for, and compare it with the settings that the folder may have.

    Args:
        folder: the assignment's folder, which need not exist.
        options: the fields of `Settings` that the command's options name. A deadline may lack its time zone.
        roster: the class list to copy.
        tasks: the file of tasks to copy.
        written: the written questions, as `named_questions` takes them.
        encoding: that of `roster`, if the instructor has named one. Its copy is then in UTF-8.

    Raises:
        RaftLabError: the options have a mistake, or contradict the folder's settings.
    """
    refuse_part_of_assignment(folder)
    refuse_unwritable(folder, folder=True)
    text = _text_in(folder)
    earlier = settings_in(text, folder / SETTINGS_FILE) if text else Settings(title=title_from(folder))
    given = dict(options)
    if "deadline" in given:
        given["deadline"] = zoned(given["deadline"], earlier.zone)
    settings = replace(earlier, **given)
    if settings.names_no_tasks:
        advice = f'write them into {folder / SETTINGS_FILE}, as in lessons = ["01"]' if text else "add --lessons 01"
        raise RaftLabError(f"Which lessons do you assign? To name them, {advice}. Nothing was changed.")
    course = course_of(tasks) if tasks else settings.course(folder)
    class_list = None
    if roster or earlier.class_list:
        class_list = ClassList(roster or folder / earlier.class_list, encoding=encoding)
    if settings.group_work and not (class_list and class_list.groups):
        raise RaftLabError("--group-work needs --roster CLASS.csv with a column Group")

    copies: dict[Path, bytes] = {}
    if tasks:
        given["own_tasks"], copies = copied_tasks(tasks, folder)
    elif earlier.own_tasks:
        tasks = folder / earlier.own_tasks
    if roster:
        given["class_list"] = _place_for_class_list(roster, encoding, folder, earlier)
        copies[folder / given["class_list"]] = in_utf_8(roster, encoding)
        if earlier.quiz and (folder / earlier.class_list).is_file():
            copies[folder / earlier.class_list] = merged(
                Roster(folder / earlier.class_list, encoding=encoding), roster, encoding
            ).content

    if written:
        lessons = lessons_of(replace(earlier, **given), course)
        given["written"] = FrozenMap(named_questions(written, lessons, earlier.written.values()))

    plan = Plan(folder, replace(earlier, **given), course, tasks, class_list, text, files={**copies})
    if text:
        _add_to_earlier(plan, earlier, given)
    else:
        _add_new_settings(plan, has_seed="seed" in given)
    return plan


def title_from(folder: Path) -> str:
    """Return a title that fits a folder's name: Homework 1 for hw1, and Quiz 2 for quiz-2."""
    words = re.sub(r"[\s_-]+|(?<=[a-zA-Z])(?=\d)", " ", folder.resolve().name).strip()
    title = re.sub(r"(?i)^hw\b", "Homework", words) or "Homework"
    return title[0].upper() + title[1:]


def lessons_of(settings: Settings, course: Course) -> list[str]:
    """Return the names of the lessons that have the assignment's tasks."""
    lessons = set(map(course.lesson_of, settings.assigned(course)))
    return [lesson for lesson in course.lessons if lesson in lessons]


def _text_in(folder: Path) -> str:
    return read_text(folder) if has_settings(folder) else ""


def _place_for_class_list(roster: Path, encoding: str, folder: Path, earlier: Settings) -> str:
    """Return the name for the copy of a class list. A quiz takes a newer list, since new students need sheets."""
    if not earlier.class_list:
        return free_name_for_class_list(roster, folder)
    if not earlier.quiz and in_utf_8(folder / earlier.class_list, encoding) != in_utf_8(roster, encoding):
        raise RaftLabError(
            f"{folder} has another class list. To replace it, add --roster when you grade. Nothing was changed."
        )
    return earlier.class_list


def _add_new_settings(plan: Plan, has_seed: bool) -> None:
    if not (plan.settings.quiz or plan.settings.program):
        stamps = stamps_for(plan.folder / STUDENTS)
        plan.settings = replace(plan.settings, extra_tasks=False, tasks_added_in_2_1=True, stamps=stamps)
        _record_handout(plan)
    if not (has_seed or plan.settings.quiz):
        # If nbgrader's notebooks are there already, both graders must use their seed.
        seed = seed_in_sources(plan.folder, lessons_of(plan.settings, plan.course), plan.course)
        if seed is None:
            # nbgrader also grades the tasks that do not count for us.
            tasks = [task for name, task in plan.course.tasks.items() if name in plan.settings.handed_out]
            seed = drawn_seed(tasks, plan.course, plan.remarks.append)
        plan.settings = replace(plan.settings, seed=seed)
    student = next(iter(plan.class_list.people)) if plan.class_list else ""
    plan.files[plan.folder / SETTINGS_FILE] = text_of(plan.settings, plan.settings.max_points(plan.course), student)


def _record_handout(plan: Plan) -> None:
    plan.settings = with_handout(plan.settings, plan.course, plan.folder)
    plan.course = plan.course.with_places(plan.settings.places)


def _add_to_earlier(plan: Plan, earlier: Settings, given: Mapping[str, Any]) -> None:
    file = plan.folder / SETTINGS_FILE
    differing = [key for key, value in given.items() if value != getattr(earlier, key)]
    if differing and _OF_HANDOUTS.issuperset(given):
        plan.unsaved = differing
        return
    text = plan.earlier_text
    for key in differing:
        if key == "written":
            raise RaftLabError(
                f"The notebooks in {plan.folder} are made already, so they cannot get other written questions. "
                "Name a new folder. Nothing was changed."
            )
        if key == "part":
            raise RaftLabError(f"{plan.folder} does not hand out that part. Name a new folder. Nothing was changed.")
        line = statement(key, given[key])
        if key not in _CAN_BE_FILLED_IN or getattr(earlier, key) != getattr(Settings(), key):
            raise RaftLabError(
                f"{file} has other settings. To change this assignment, write {line} there. "
                "For another assignment, name a new folder. Nothing was changed."
            )
        text = with_setting(text, key, given[key])
        plan.remarks.append(f"{file} now has {line}.")
    for name in filter(None, (earlier.class_list, earlier.own_tasks)):
        copy = plan.folder / name
        if copy in plan.files and plan.files[copy] != copy.read_bytes():
            plan.remarks.append(f"{copy} was replaced with the file that you named.")
            if name == earlier.class_list:
                plan.remarks.append("If that file lacks any students, they keep their rows and their grades.")
    if not (earlier.quiz or earlier.program):
        _record_handout(plan)
    for key in ("handed_out", "places"):
        if (value := getattr(plan.settings, key)) != getattr(earlier, key):
            text = with_setting(text, key, value)
            plan.remarks.append(f"{file} now has {statement(key, value)}.")
    if text != plan.earlier_text:
        plan.files[file] = text
