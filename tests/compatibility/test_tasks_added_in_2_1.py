"""Work that began with the lessons of 2.0 keeps its tasks and its maximum, although three lessons have more now."""

import json
import shutil
from pathlib import Path

import nbformat
import pytest

from compatibility.releases import release
from grading.term_files import lines_of, read_settings, succeed, waiting, write_assignment
from lessons.cells import changed
from lessons.using import cell_in, editing
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.assignment.commands.old_folders import convert_old_files
from raft_lab.tools.grading.marks.drafts import is_the_draft
from raft_lab.tools.grading.register import ADDED_IN_2_1, OURS
from raft_lab.tools.grading.reporting.similar import equal_to_published
from raft_lab.tools.grading.results import Doubt, Result
from systems import needs_a_sandbox

pytestmark = [pytest.mark.slow, needs_a_sandbox]

OLD = release("4ce3ec86")
ELECTION, REPLICATION = "01-leader-election.ipynb", "02-log-replication.ipynb"
KUBERNETES = "07-kubernetes.ipynb"
OLD_ELECTION = {"up-to-date", "request-vote", "tally"}
NEW_ELECTION = {"start-election", "higher-term", "heartbeats"}
OLD_TASKS = [
    task
    for name, task in OURS.default_tasks.items()
    if task.lesson < "08" and name not in ADDED_IN_2_1 and not isinstance(task.exercise, RunExercise)
]


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def copy(file, folder, name=None):
    Path(folder).mkdir(parents=True, exist_ok=True)
    return Path(shutil.copyfile(file, Path(folder, name or file.name)))


def cells_of(file):
    return json.loads(Path(file).read_bytes())["cells"]


def old_code(folder, task):
    return source_of(cell_in({"cells": cells_of(OLD / folder / f"{task.lesson}.ipynb")}, task.cell))


def hand_in_old_lesson(student, name=None):
    """Hand in lesson 01 of 2.0 as a reader had it, with only `up-to-date` solved."""
    task = GRADED["up-to-date"]
    with editing(copy(OLD / "originals" / ELECTION, f"in/{student}", name)) as notebook:
        cell_in(notebook, task.cell)["source"] = old_code("lessons", task)


def old_assignment(**settings):
    folder = write_assignment(version="2.0", extra_tasks=False, lessons=["01"], **settings)
    copy(OLD / "originals" / ELECTION, folder / "students")
    copy(OLD / "lessons" / ELECTION, folder / "source" / Path(ELECTION).stem)
    return folder


def totals():
    return {row["student"]: (row["points"], row["max_points"]) for row in lines_of(Path("hw1/grades.csv"))}


def known_to_nbgrader(file):
    return {cell["id"]: cell["metadata"]["nbgrader"] for cell in cells_of(file) if "nbgrader" in cell["metadata"]}


def test_the_added_tasks_are_those_that_the_lessons_of_2_0_lack():
    old_cells = {cell["id"] for file in OLD.glob("lessons/*.ipynb") for cell in cells_of(file)}
    assert {name for name, task in GRADED.items() if task.cell not in old_cells} == ADDED_IN_2_1


# --- Assignments ---


@pytest.mark.parametrize(
    ("settings", "added"),
    [
        ({"lessons": ["01", "02"], "version": "2.0"}, set()),
        ({"lessons": ["01", "02"], "version": "2.1"}, set()),
        ({"lessons": ["01", "02"], "part": 2}, set()),
        ({"lessons": ["01", "07"], "version": "2.0"}, set()),
        ({"version": "1.1"}, set()),
        ({"lessons": ["01"], "exercises": ["heartbeats"]}, {"heartbeats"}),
        ({"lessons": ["01"], "tasks_added_in_2_1": True}, NEW_ELECTION),
        ({"lessons": ["01", "02", "07"], "part": 2, "tasks_added_in_2_1": True}, ADDED_IN_2_1),
    ],
)
def test_an_added_task_counts_only_with_the_key_or_by_name(settings, added):
    counting = set(read_settings(write_assignment(**settings)).max_points(OURS))
    assert (counting & ADDED_IN_2_1, counting & OLD_ELECTION) == (added, OLD_ELECTION)


def test_a_converted_folder_of_version_1_gets_todays_version_but_not_its_tasks(tmp_path):
    text = 'title = "Übung"\nversion = "1.9"\nseed = 0\nlessons = ["01"]\n'
    Path("assignment.toml").write_bytes(text.encode("cp1252"))
    assert convert_old_files(tmp_path, encoding="")
    assert set(read_settings(tmp_path).max_points(OURS)) == OLD_ELECTION


@pytest.mark.parametrize("lost", [(), ("students",), ("source",), ("students", "source")])
def test_an_old_assignment_keeps_its_grades_when_it_is_handed_out_and_graded_again(lost):
    folder = old_assignment()
    hand_in_old_lesson("ada")
    Path("class.csv").write_text("Name,Email\nada,ada@uni.edu\n", encoding="utf-8")
    succeed("grade", folder, "in", "--roster", "class.csv")
    before = {name: (folder / name).read_bytes() for name in ("grades.csv", "gradebook.csv", "changes.csv")}
    assert (totals(), waiting()) == ({"ada": ("2", "12")}, {})

    for name in lost:
        shutil.rmtree(folder / name)
    said = succeed("assign", folder)
    succeed("grade", folder)

    assert {name: (folder / name).read_bytes() for name in before} == before
    assert "You have deleted" not in said
    assert ("do not count: start-election, higher-term, heartbeats" in said) == ("students" in lost)


def test_a_lost_source_for_nbgrader_comes_back_with_the_tasks_that_students_have():
    source = old_assignment() / "source" / Path(ELECTION).stem / ELECTION
    source.unlink()
    succeed("assign", "hw1")
    assert known_to_nbgrader(source) == known_to_nbgrader(OLD / "lessons" / ELECTION)


def test_gradescope_keeps_the_maximum_of_an_old_assignment():
    hand_in_old_lesson("ada")
    succeed("grade", old_assignment(), "in/ada", "--student", "me", "--gradescope", "out")
    results = json.loads(Path("out/results.json").read_bytes())
    assert (results["score"], sum(test["max_score"] for test in results["tests"])) == (2, 12)


@pytest.mark.tools
def test_the_site_of_an_old_assignment_offers_its_tasks_and_its_points():
    from raft_lab.tools.website.content.cells import cell_on_page

    cells = nbformat.read(OLD / "lessons" / ELECTION, as_version=4).cells
    tasks = [cell_on_page(cell, cells).task for cell in cells if cell.cell_type == "code"]
    assert {task.name: task.points for task in tasks if task} == {"up-to-date": 2, "request-vote": 5, "tally": 5}


@pytest.mark.parametrize("name", [ELECTION, "homework.ipynb"])
def test_an_old_notebook_waits_in_a_new_assignment_until_the_key_is_removed(name):
    succeed("assign", "hw1", "--lessons", "01", "--seed", 0)
    hand_in_old_lesson("ada", name)
    copy(Path("hw1/students", ELECTION), "in/ben")

    succeed("grade", "hw1", "in")
    assert totals() == {"ada": ("2", "19"), "ben": ("0", "19")}
    assert list(waiting()) == ["ada"]
    assert [row["student"] for row in lines_of(Path("hw1/waiting.csv")) if "version 2.1" in str(row)] == ["ada"] * 3

    settings = Path("hw1/assignment.toml")
    settings.write_text(settings.read_text("utf-8").replace("tasks_added_in_2_1 =", "# "), "utf-8")
    succeed("grade", "hw1")
    assert (totals(), waiting()) == ({"ada": ("2", "12"), "ben": ("0", "12")}, {})


# --- Without an assignment ---


def test_a_class_with_old_notebooks_keeps_its_maximum():
    hand_in_old_lesson("ada")
    copy(OLD / "originals" / REPLICATION, "in/ada")
    results = grade("in", progress=False)

    assert set(results.exercises) == OURS.default_tasks.keys() - ADDED_IN_2_1
    assert [(result.points, result.max_points) for result in results.handed_in().results] == [(2, 25)]
    assert not any(mark.shown for mark in results.results[0].marks)


def test_in_a_class_with_both_editions_an_old_notebook_gets_a_remark_that_is_saved():
    succeed("assign", "hw1", "--lessons", "01", "--seed", 0)
    hand_in_old_lesson("ada")
    copy(Path("hw1/students", ELECTION), "in/ben")
    results = grade("in", keep="kept", progress=False).handed_in()
    ada, ben = (Result.load(Path("kept", f"{student}.json")) for student in ("ada", "ben"))

    assert set(results.exercises) == OLD_ELECTION | NEW_ELECTION
    assert {mark.exercise for mark in ada.marks if mark.doubt is Doubt.OLD_LESSON} == NEW_ELECTION
    assert not any(mark.doubt or mark.started for mark in ben.marks)
    assert ["version 2.1" in line for line in results.csv().splitlines()[1:]] == [True, False]


@pytest.mark.parametrize("durations", ["2, 10, 15", "2, 9, 15", "2, 17, 15"])
def test_the_elector_that_lesson_07_printed_is_no_answer_even_if_it_was_changed(durations):
    with editing(copy(OLD / "originals" / KUBERNETES, "in/ada")) as notebook:
        printed = cell_in(notebook, "l7-elector-loop")
        printed["source"] = changed(source_of(printed), "2, 10, 15", durations)

    (result,) = grade("in", progress=False).handed_in().results
    assert (result.points, result.max_points) == (0, 6)

    (mark,) = grade("in", exercises=["elector"], progress=False).results[0].marks
    assert (mark.points, mark.started, mark.doubt) == (0, False, Doubt.OLD_LESSON)


# --- Drafts and solutions ---


def test_the_old_draft_of_the_handover_is_no_attempt():
    copy(OLD / "originals" / KUBERNETES, "in/ada")
    (mark,) = grade("in", exercises=["handover"], progress=False).results[0].marks
    assert (mark.started, mark.shown) == (False, "")


@pytest.mark.parametrize("task", OLD_TASKS, ids=lambda task: task.name)
def test_an_old_draft_is_no_attempt_and_an_old_solution_passes_and_is_recognized(task):
    draft = old_code("originals", task)
    copy(OLD / "originals" / f"{task.lesson}.ipynb", "in/ada")
    with editing(copy(OLD / "originals" / f"{task.lesson}.ipynb", "in/ben")) as notebook:
        cell_in(notebook, task.cell)["source"] = old_code("lessons", task)

    results = grade("in", exercises=[task.name], progress=False)
    (untouched,), (solved,) = (result.marks for result in results.results)

    assert (untouched.started, untouched.shown) == (False, "")
    assert is_the_draft(task.name, draft)
    assert is_the_draft(task.name, between(draft, "pass"))
    assert solved.points == task.points, solved.summary
    assert len(equal_to_published(results)) == 1
