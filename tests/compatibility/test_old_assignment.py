"""An assignment's folder from an earlier version gives the same grades, and continues its list of changes."""

import os
import shutil
import zipfile
from pathlib import Path

import pytest

from compatibility.coursework import command, mark_written, rows_in
from compatibility.releases import release, releases_since
from raft_lab.cli import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.commands.old_folders import convert_old_files
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION
from raft_lab.tools.grading.classroom.class_list import ClassList

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

SAVED = release("c3f801fa") / "saved" / "assignment"


def edit(file: Path, old: str, new: str) -> None:
    before, after = file.read_text(encoding="utf-8").split(old)
    file.write_text(before + new + after, encoding="utf-8")


def column(table: Path, name: str) -> dict[str, str]:
    return {row["student"]: row[name] for row in rows_in(table)}


def test_an_assignment_keeps_its_grades_and_its_history(tmp_path):
    """Ada was on time, Ben has a correction, Cleo's file came late by email, and Dan has an extension."""
    folder = shutil.copytree(SAVED, tmp_path / "hw1")
    edit(folder / "assignment.toml", "percent_per_day = 10", "percent_per_day = 20")

    command(tmp_path, "grade", "hw1", "--workers", "1")

    points = {row["student"]: row["points"] for row in rows_in(folder / "grades.csv")}
    assert points == {"Ada": "10", "Ben": "4", "Cleo": "8", "Dan": "10"}
    *earlier, change = rows_in(folder / "changes.csv")
    assert earlier == rows_in(SAVED / "changes.csv")
    assert (change["student"], change["old"], change["new"]) == ("Cleo", "9", "8")
    assert "rules for late work" in change["cause"]  # only the saved table knows the earlier penalty
    assert "file" not in change["cause"]  # the saved hashes of the hand-ins still match


def test_written_answers_keep_their_marks_and_the_rest_can_still_be_marked(tmp_path):
    """Ada's answer has 2 points, Ben wrote none, and Cleo's waits for its mark. Their code is worth 3 points."""
    saved = release("6ffd0607") / "saved" / "assignment"
    folder = shutil.copytree(saved, tmp_path / "hw")

    command(tmp_path, "grade", "hw", "--workers", "1")
    for name in ("may-write", "why-07", "points", "max_points"):
        assert column(folder / "grades.csv", name) == column(saved / "grades.csv", name)
    # The archive lacks the students' copies, so Ben's answer may be any text in his notebook.
    assert column(folder / "waiting.csv", "reason").items() >= {("Ben", "file"), ("Cleo", "written")}

    command(tmp_path, "correct", "hw", "Cleo", "why-07", "3", "Well put")
    points = {row["student"]: row["points"] for row in rows_in(folder / "grades.csv")}
    assert points == {"Ada": "5", "Ben": "3", "Cleo": "6", "Dan": "0"}


@pytest.mark.parametrize("version", releases_since("1a327280"))
def test_a_marked_table_keeps_its_points_and_comments_and_takes_more(version, tmp_path):
    """Ada's and Ben's marks were graded, Cleo's was only typed, and Dan has none. Their code is worth 3 points."""
    saved = release(version) / "saved" / "assignment"
    folder = shutil.copytree(saved, tmp_path / "hw")

    command(tmp_path, "grade", "hw", "--workers", "1", "--release-answers")

    assert column(folder / "grades.csv", "points") == {"Ada": "6", "Ben": "4.5", "Cleo": "5", "Dan": "3"}
    for name in ("points", "comment"):
        assert column(folder / "written.csv", name) == column(saved / "written.csv", name)
    for student in ("Ben", "Cleo"):
        page = (folder / "reports" / f"{student}.html").read_text(encoding="utf-8")
        assert column(saved / "written.csv", "comment")[student] in page
    *earlier, change = rows_in(folder / "changes.csv")
    assert earlier == rows_in(saved / "changes.csv")
    assert (change["student"], change["task"], change["new"]) == ("Cleo", "why-07", "2")

    mark_written(folder, "Ben", "2.5")
    mark_written(folder, "Dan", "1")
    command(tmp_path, "grade", "hw", "--workers", "1")
    assert column(folder / "grades.csv", "points") == {"Ada": "6", "Ben": "5.5", "Cleo": "5", "Dan": "4"}


@pytest.mark.parametrize("version", releases_since("0eb9f62ac"))
def test_a_homework_of_five_lessons_gives_the_same_points_for_each_task(version, tmp_path):
    saved = release(version) / "saved" / "homework"
    folder = shutil.copytree(saved, tmp_path / "hw")

    command(tmp_path, "grade", "hw", "--workers", "1")

    tasks = [name for name in rows_in(saved / "grades.csv")[0] if name in GRADED]
    assert len(tasks) == 21
    for name in (*tasks, "points", "max_points"):
        assert column(folder / "grades.csv", name) == column(saved / "grades.csv", name), name


@pytest.mark.parametrize(("encoding", "class_list"), [("cp1252", "class.csv"), ("utf-16", "../shared.csv")])
def test_guessed_encodings_and_repaired_settings_are_converted_once(encoding, class_list, tmp_path, capsys):
    folder = shutil.copytree(SAVED, tmp_path / "hw1")
    settings = folder / "assignment.toml"
    edit(settings, '"class.csv"', f"“{class_list}”")
    settings.write_text(settings.read_text(encoding="utf-8").replace(":59:00", ":59"), encoding=encoding)
    header, *rows = (folder / "class.csv").read_text(encoding="utf-8-sig").splitlines()
    original = "\r\n".join([f"{header},Town", *(f"{row},Köln" for row in rows)]).encode(encoding)
    (folder / "class.csv").unlink()
    (folder / class_list).write_bytes(original)

    command(tmp_path, "grade", "hw1", "--workers", "1")

    assert column(folder / "grades.csv", "points") == column(SAVED / "grades.csv", "points")
    assert {row["Town"] for row in rows_in(folder / "class.csv")} == {"Köln"}
    assert (folder / ".saved/version-1" / Path(class_list).name).read_bytes() == original
    assert class_list == "class.csv" or (folder / class_list).read_bytes() == original

    (folder / "class.csv").write_bytes(original)
    assert main(["grade", str(folder)]) != 0
    assert "class.csv is not in UTF-8" in capsys.readouterr().err


def with_notebooks_in_utf_16(folder: Path) -> None:
    for file in folder.glob("downloads/*/*.ipynb"):
        file.write_bytes(file.read_text(encoding="utf-8").encode("utf-16"))
    for file in folder.glob("downloads/*/*.zip"):
        with zipfile.ZipFile(file) as archive:
            members = [(member, archive.read(member)) for member in archive.infolist()]
        with zipfile.ZipFile(file, "w") as archive:
            for member, content in members:
                archive.writestr(member, content.decode().encode("utf-16"))


def test_stored_notebooks_in_another_encoding_keep_their_points_but_wait_in_a_new_assignment(tmp_path):
    folder = shutil.copytree(SAVED, tmp_path / "hw1")
    with_notebooks_in_utf_16(folder)
    edit(folder / "assignment.toml", '"class.csv"', "“class.csv”")  # so the folder is converted, too

    command(tmp_path, "grade", "hw1", "--workers", "1")
    assert column(folder / "grades.csv", "points") == column(SAVED / "grades.csv", "points")

    edit(folder / "assignment.toml", 'version = "2.1"', f'version = "{THIS_VERSION}"')
    main(["grade", str(folder), "--workers", "1"])
    waiting = [row for row in rows_in(folder / "waiting.csv") if "not text in UTF-8" in str(row)]
    assert {"Ada", "Cleo", "Dan"} <= {row["student"] for row in waiting}


@pytest.mark.parametrize("class_list", ["class.csv", "../shared.csv"])
def test_a_stored_class_list_with_garbled_letters_keeps_the_restored_names(class_list, tmp_path):
    folder = shutil.copytree(SAVED, tmp_path / "hw1")
    edit(folder / "assignment.toml", '"class.csv"', f'"{class_list}"')
    original = (folder / "class.csv").read_bytes() + "ZoÃ«\n".encode()
    (folder / "class.csv").unlink()
    (folder / class_list).write_bytes(original)

    assert convert_old_files(folder, encoding="")
    assert not convert_old_files(folder, encoding="")

    assert list(ClassList(folder / "class.csv").people) == ["Ada", "Ben", "Cleo", "Dan", "Zoë"]
    assert (folder / ".saved/garbled" / Path(class_list).name).read_bytes() == original
    assert class_list == "class.csv" or (folder / class_list).read_bytes() == original


def test_a_quiz_of_1_0_gets_its_settings_and_keeps_its_grades(tmp_path, capsys):
    saved = release("d5bcf69a") / "saved" / "quiz"
    folder = shutil.copytree(saved, tmp_path / "quiz")
    assert main(["grade", str(folder), str(saved / "submissions")]) != 0
    assert "--roster" in capsys.readouterr().err

    command(tmp_path, "grade", "quiz", str(saved / "submissions"), "--roster", str(saved / "class.csv"))
    command(tmp_path, "grade", "quiz")

    assert column(folder / "grades.csv", "points") == column(saved / "grades.csv", "points")
    assert (folder / "secret.txt").read_bytes() == (saved / "secret.txt").read_bytes()
