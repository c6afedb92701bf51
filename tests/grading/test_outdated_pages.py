"""Grading again leaves no page with outdated points unnoticed, and never removes a user's file."""

import shutil
import zipfile
from pathlib import Path

import pytest

from grading.quizzes import SECRET
from grading.term_files import write_assignment
from raft_lab.cli import main
from raft_lab.tools.grading.assignment.publishing import outputs as staging
from raft_lab.tools.grading.reporting import outdated
from raft_lab.tools.grading.reporting.outdated import find_outdated, sealed
from systems import needs_symbolic_links

WORKSHEET = "Identifier,Full name,Email address,Status,Grade,Maximum Grade\n"
WORKSHEET += "Participant 501,Ada,ada@uni.edu,,,9\nParticipant 502,Ben,ben@uni.edu,,,9\n"
PAGES = Path("hw1/reports")


@pytest.fixture(autouse=True)
def _small_class(tmp_path, monkeypatch):
    """Ada and Ben hand in a quiz without moves, which is quick to grade. Ben's folder is not named as on the list."""
    monkeypatch.chdir(tmp_path)
    write_assignment(quiz=True, class_list="../class.csv")
    Path("hw1/secret.txt").write_text(SECRET, encoding="utf-8")
    Path("class.csv").write_text(WORKSHEET, encoding="utf-8")
    for student in ("ada", "benny"):
        Path("in", student).mkdir(parents=True)
        Path("in", student, "quiz.ipynb").write_text('{"cells": []}', encoding="utf-8")


def grade(*options: str) -> int:
    """Grade the folder in place of its earlier copy."""
    shutil.rmtree("hw1/downloads", ignore_errors=True)
    return main(["grade", "hw1", "in", *options])


def grade_and_rename_bens_folder(*options: str) -> None:
    assert grade(*options) == 0
    Path("in/benny").rename("in/ben")


def write_page(folder: Path, name: str, html: str) -> Path:
    folder.mkdir(exist_ok=True)
    (folder / name).write_bytes(sealed(name, html))
    return folder / name


def names_in(folder: Path) -> set[str]:
    return {file.name for file in folder.iterdir()}


@pytest.mark.slow
def test_the_page_under_a_students_former_name_is_removed(capsys):
    grade_and_rename_bens_folder()
    assert "earlier run" not in capsys.readouterr().out
    assert grade() == 0
    assert names_in(PAGES) == {"index.html", "Ada.html", "Ben.html"}
    assert f"Removed from {PAGES}, because they were left from an earlier run: benny.html." in capsys.readouterr().out


@pytest.mark.slow
def test_files_that_a_user_wrote_edited_or_copied_stay(capsys):
    grade_and_rename_bens_folder()
    page = (PAGES / "benny.html").read_bytes()
    (PAGES / "copy.html").write_bytes(page)
    (PAGES / "benny.html").write_bytes(page.replace(b"<h1>", b"<h1>Well done, "))
    (PAGES / "unsealed.html").write_bytes(page[: page.rindex(b"<!--")])
    (PAGES / "syllabus.html").write_text("<h1>Week 1</h1>", encoding="utf-8")
    (PAGES / "folder.html").mkdir()
    before = names_in(PAGES)

    assert grade() == 0

    assert names_in(PAGES) == before
    assert "points may be outdated: benny.html, copy.html, unsealed.html.\n" in capsys.readouterr().out


@pytest.mark.slow
def test_an_interrupted_run_changes_nothing_and_the_next_one_tidies_up(monkeypatch):
    def interrupt(*_, **__):
        raise KeyboardInterrupt

    grade_and_rename_bens_folder()
    shutil.copytree("in/ada", "in/stranger")
    with monkeypatch.context() as patch:
        patch.setattr(staging, "class_page", interrupt)
        assert grade() != 0
    assert names_in(PAGES) == {"index.html", "Ada.html", "Ben.html", "benny.html"}

    shutil.rmtree("in/stranger")
    assert grade() == 0
    assert names_in(PAGES) == {"index.html", "Ada.html", "Ben.html"}


@pytest.mark.slow
def test_moodles_feedback_loses_outdated_pages_and_gradescopes_results_are_named(capsys):
    outputs = ("--gradescope", "scope", "--import-anyway", "file")  # the sheets have no puzzles
    grade_and_rename_bens_folder(*outputs)
    shutil.rmtree("in/ada")
    assert grade(*outputs) == 0
    with zipfile.ZipFile("hw1/feedback.zip") as feedback:
        assert feedback.namelist() == ["Ben_502_assignsubmission_file_/report.html"]
    assert "points may be outdated: benny/results.json.\n" in capsys.readouterr().out


def test_a_current_page_stays_if_the_system_lists_it_under_another_name():
    page = write_page(PAGES, "ben.html", "new points")
    (PAGES / "other.html").hardlink_to(page)  # as on macOS, where Ben.html is the same file as ben.html
    assert find_outdated(PAGES, "*.html", ["other.html"]).removed == []


@needs_symbolic_links
def test_nothing_is_removed_through_a_link():
    page = write_page(Path("archive"), "ben.html", "old points")
    PAGES.mkdir()
    (PAGES / "ben.html").symlink_to(page.absolute())
    assert find_outdated(PAGES, "*.html", []).removed == []
    assert page.exists()


def test_a_long_list_of_pages_is_shortened():
    names = [f"{number}.html" for number in range(300)]
    (remark,) = outdated.Outdated(PAGES, removed=names, kept=[]).remarks()
    assert remark.endswith(", 8.html and 291 more.")
