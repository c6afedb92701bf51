"""The instructors' pages work for a small class, and list the real settings."""

import json
import re
import shutil
import tomllib
from dataclasses import fields
from pathlib import Path

import pytest

from compatibility.coursework import rows_in
from grading.own_tasks import write_example
from manual.examples import examples_of
from manual.prepared import exams, grading, grading_programs
from manual.prepared.small_class import RIGHT, download_from_moodle, notebook_with
from manual.running import ROOT, check_page
from raft_lab.tools.grading.assignment.settings.settings import Late, Settings
from raft_lab.tools.grading.assignment.settings.settings_file import unchecked_settings_in


def text_of(page: str) -> str:
    return (ROOT / "lessons" / "manual" / page).read_text(encoding="utf-8")


def commands_on(page: str) -> list[str]:
    """Return the `raft-lab` commands of the blocks that name this file as their test."""
    examples = examples_of(text_of(page))
    ours = [example.code for example in examples if Path(__file__).name in example.comments.get("tested in", "")]
    return re.findall(r"(?m)^raft-lab .*", "".join(ours).replace("\\\n", ""))


def commands_in_sentences(page: str) -> list[str]:
    return re.findall(r"[Rr]un `(raft-lab \w+ .*?)`", text_of(page))


def follow(markdown: str, folder: Path) -> None:
    (folder / "page.md").write_text(markdown, encoding="utf-8")
    check_page(folder / "page.md", folder)


def run(folder: Path, *commands: str) -> None:
    follow("\n".join(["```sh", *commands, "```"]), folder)


def totals_in(assignment: Path) -> dict[str, str]:
    return {row["student"]: f"{row['points']} of {row['max_points']}" for row in rows_in(assignment / "grades.csv")}


def test_every_setting_is_listed_with_a_valid_example() -> None:
    page = text_of("gradebook.md")
    lines = {key: line for line, key in re.findall(r"`((\w+) = .*?)`", page)}
    [tables] = [example.code for example in examples_of(page) if "[late]" in example.code]
    assert {*lines, *tomllib.loads(tables)} == {field.name for field in fields(Settings)}
    assert set(tomllib.loads(tables)["late"]) == {field.name for field in fields(Late)}

    for_all = "title version deadline class_list counts"
    for kind in ("seed lessons exercises own_tasks group_work", "seed program levels partial_credit", "quiz"):
        keys = f"{for_all} {kind}".split()
        settings = unchecked_settings_in("\n".join([*map(lines.get, keys), tables]), Path("assignment.toml"))
        assert all(getattr(settings, key) for key in keys)


@pytest.mark.nightly
def test_the_same_five_steps_work_with_moodle(tmp_path: Path) -> None:
    grading.prepare(tmp_path)
    download_from_moodle(tmp_path)
    follow(text_of("grading.md"), tmp_path)
    assert [row["Grade"] for row in rows_in(tmp_path / "hw1/gradebook.csv")] == ["13.64", "6.82", "4.91"]  # of 60
    assert (tmp_path / "hw1/feedback.zip").exists()


@pytest.mark.nightly
def test_a_program_is_assigned_and_graded(tmp_path: Path) -> None:
    grading_programs.prepare(tmp_path)
    run(tmp_path, *commands_on("grading-programs.md"))
    assert totals_in(tmp_path / "project") == {"ada": "0 of 15"}


@pytest.mark.nightly
def test_a_quiz_is_assigned_and_graded(tmp_path: Path) -> None:
    assign, grade = commands_on("exams.md")
    exams.prepare(tmp_path)
    run(tmp_path, assign)
    shutil.copytree(tmp_path / "quiz-1/students", tmp_path / "submissions")
    run(tmp_path, grade)
    assert totals_in(tmp_path / "quiz-1") == {"Ada": "0 of 9"}


@pytest.mark.nightly
def test_own_tasks_are_assigned_tried_changed_and_graded(tmp_path: Path) -> None:
    assign, grade = commands_on("your-own-tasks.md")
    try_out, assign_again = commands_in_sentences("your-own-tasks.md")
    write_example(tmp_path)
    run(tmp_path, assign)
    shutil.copytree(tmp_path / "hw1", tmp_path / "trial")
    run(tmp_path, try_out)
    assert totals_in(tmp_path / "trial") == {"me": "13 of 13"}

    tasks = tmp_path / "hw1/tasks.py"
    tasks.write_text(tasks.read_text(encoding="utf-8").replace("Four servers", "An even number"), encoding="utf-8")
    shutil.move(tmp_path / "hw1/source", tmp_path / "submissions/ada")
    shutil.rmtree(tmp_path / "hw1/students")
    run(tmp_path, assign_again, grade)
    assert "An even number" in (tmp_path / "hw1/students/homework-1.ipynb").read_text(encoding="utf-8")
    assert totals_in(tmp_path / "hw1") == {"ada": "13 of 13"}


@pytest.mark.nightly
def test_the_autograder_needs_only_the_settings(tmp_path: Path) -> None:
    [assign], [grade] = commands_in_sentences("autograders.md"), commands_on("autograders.md")
    run(tmp_path, assign)
    for name in ("source", "submission"):
        (tmp_path / name).mkdir()
    shutil.copy(tmp_path / "hw1/assignment.toml", tmp_path / "source")
    (tmp_path / "submission/lesson.ipynb").write_text(notebook_with(RIGHT), encoding="utf-8")
    run(tmp_path, grade.replace("/autograder/", ""))
    results = json.loads((tmp_path / "results/results.json").read_text(encoding="utf-8"))
    assert [test["score"] for test in results["tests"]] == [2, 0, 0, 0, 0, 0]
