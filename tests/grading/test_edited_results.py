"""An instructor's edit survives in every file that `grade` writes: grading stops before it would be lost."""

import csv
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.prepared_marks import use_prepared_marks
from grading.term_files import NOTEBOOK, RIGHT, WRONG, raft_lab, succeed, write_assignment
from raft_lab.course.declarations.graded import GRADED

NOTE = "Ask in the lecture"


@pytest.fixture(autouse=True)
def _graded(tmp_path, monkeypatch):
    """Grade a class in which Ada is right, Ben is wrong, and Cleo's file cannot be read."""
    monkeypatch.chdir(tmp_path)
    use_prepared_marks(monkeypatch)
    write_assignment(exercises=["may-write"], class_list="class.csv")
    rows = [f"Participant {number},{name},{name}@uni.edu,,10" for number, name in enumerate(["ada", "ben", "cleo"], 1)]
    Path("hw1/class.csv").write_text(
        "\n".join(["Identifier,Full name,Email address,Grade,Maximum Grade", *rows]), encoding="utf-8"
    )
    texts = {"cleo": "{"}
    for name, answers in {"ada": RIGHT, "ben": WRONG}.items():
        texts[name] = notebook([cell(GRADED["may-write"].cell, answers["may-write"])])
    for name, text in texts.items():
        Path("in", name).mkdir(parents=True)
        Path("in", name, NOTEBOOK).write_text(text, encoding="utf-8")
    Path("in/ada/my_raft").mkdir()
    Path("in/ada/my_raft/my_raft.py").write_text("x = 1", encoding="utf-8")
    Path("in/readme.txt").write_text("Homework 1", encoding="utf-8")
    succeed("grade", "hw1", "in", "--gradescope", "scope")


def rewrite(file, change, delimiter=","):
    with file.open(encoding="utf-8-sig", newline="") as table:
        rows = change(list(csv.reader(table)))
    with file.open("w", encoding="utf-8", newline="") as table:
        csv.writer(table, delimiter=delimiter).writerows(rows)


def assert_grading_stops_for(file):
    edited = file.read_bytes()
    outcome = raft_lab("grade", "hw1", "--gradescope", "scope")
    assert outcome.exit_code != 0
    assert file.name in outcome.text
    assert file.read_bytes() == edited
    file.unlink()
    succeed("grade", "hw1", "--gradescope", "new")


@pytest.mark.parametrize(
    "change",
    [
        lambda rows: [[*rows[0], "notes"], *([*row, NOTE] for row in rows[1:])],
        lambda rows: [*rows, [NOTE]],
        lambda rows: [rows[0], [*rows[1][:-1], NOTE]],
    ],
    ids=["column", "line", "cell"],
)
@pytest.mark.parametrize("name", ["mistakes.csv", "skipped.csv"])
def test_a_note_in_a_table_is_never_lost(name, change):
    rewrite(Path("hw1", name), change)
    assert_grading_stops_for(Path("hw1", name))


@pytest.mark.parametrize(("name", "column"), [("grades.csv", "unread"), ("waiting.csv", "why")])
def test_nor_is_one_in_a_column_that_only_informs(name, column):
    def noted(rows):
        rows[-1][rows[0].index(column)] += NOTE
        return rows

    rewrite(Path("hw1", name), noted)
    assert_grading_stops_for(Path("hw1", name))


def test_an_added_column_is_noticed_in_a_folder_of_an_earlier_version():
    Path("hw1/.saved/cells.json").unlink()
    rewrite(Path("hw1/mistakes.csv"), lambda rows: [[*rows[0], "notes"], [*rows[1], NOTE]])
    assert_grading_stops_for(Path("hw1/mistakes.csv"))


@pytest.mark.parametrize("name", ["hw1/reports/index.html", "scope/ada/results.json"])
def test_a_note_in_a_page_or_an_export_is_never_lost(name):
    file = Path(name)
    file.write_text(file.read_text(encoding="utf-8").replace("may-write", NOTE), encoding="utf-8")
    assert_grading_stops_for(file)


def test_a_file_that_was_added_to_the_feedback_is_never_lost():
    with zipfile.ZipFile("hw1/feedback.zip", "a") as archive:
        archive.writestr("note.txt", NOTE)
    assert_grading_stops_for(Path("hw1/feedback.zip"))


def test_a_spreadsheet_may_sort_the_tables_and_change_their_delimiter():
    for name in ("mistakes.csv", "skipped.csv", "grades.csv", "waiting.csv"):
        rewrite(Path("hw1", name), lambda rows: [rows[0], *reversed(rows[1:])], delimiter=";")
    succeed("grade", "hw1")
