"""An instructor names the wrong folder or file, or changes an assignment's files by hand."""

import json
import os
import shutil
import zipfile
import zlib
from pathlib import Path

import pytest

from grading.test_grade_command import CLASS, SETTINGS, refusal, run, write
from raft_lab.tools.grading.assignment.publishing import transaction
from raft_lab.tools.grading.submissions.inventory import cache_key, fingerprint, have_same_files

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]


@pytest.fixture(autouse=True)
def _assignment(tmp_path, monkeypatch):
    """Make hw1/, in which Ben has 1.5 points from a correction. No answer has to run for that."""
    monkeypatch.chdir(tmp_path)
    write("hw1/assignment.toml", SETTINGS)
    write("hw1/class.csv", CLASS)
    write("hw1/students/README.md", "")
    run("grade hw1 --roster hw1/class.csv")
    run("correct hw1 ben may-write 1.5")


@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("grade ben", "may be a student's work"),
        ("correct ben ben may-write 1", "may be a student's work"),
        ("grade ben hw1 --student ben", "Name only one assignment"),
        ("grade hw11 ben --student ben", "Did you mean hw1?"),
        ("grade hw1/downloads/ben", "cannot be an assignment itself"),
    ],
)
def test_a_students_file_of_tasks_does_not_run(command, message):
    for folder in ("ben", "hw1/downloads/ben"):
        write(f"{folder}/assignment.toml", f'own_tasks = "tasks.py"\n{SETTINGS}')
        write(f"{folder}/class.csv", CLASS)
        write(f"{folder}/tasks.py", "open('has-run', 'w').close()")
    assert message in refusal(command)


@pytest.mark.parametrize("name", ["planned.json", "committed.json"])
def test_an_earlier_plan_changes_nothing_outside_the_folder(name):
    Path("other").mkdir()
    plan = {"steps": [["../../../other", "", True]], "new_folders": ["../../../other"]}
    write(f"hw1/.saved/staging/{name}", transaction.FORMAT.text(plan))
    assert "which is outside hw1" in refusal("grade hw1")
    assert Path("other").exists()


@pytest.mark.parametrize("typed", ["3", "2,5"])
def test_points_typed_into_the_gradebook_are_named_and_kept(typed):
    edited = Path("hw1/gradebook.csv").read_text(encoding="utf-8").replace("1.5", typed)
    write("hw1/gradebook.csv", edited)
    assert f'{typed}". They do not count' in run("correct hw1 ada may-write 1")
    assert Path("hw1/gradebook-edited-1.csv").read_text(encoding="utf-8") == edited
    assert run("grade hw1").startswith("Nothing has changed.\n1 grade waits")


def test_saving_the_gradebook_in_a_spreadsheet_is_no_edit():
    file = Path("hw1/gradebook.csv")
    file.write_text(file.read_text(encoding="utf-8").replace(",", ";").replace("1.5", "1,50"), encoding="utf-8-sig")
    assert "edited" not in run("correct hw1 ben may-write 2")


def test_the_grades_do_not_replace_the_class_list():
    assert "is a result of grading" in refusal("grade hw1 --roster hw1/grades.csv")


def test_a_copy_with_another_title_says_that_the_old_work_counts():
    file = shutil.copytree("hw1", Path("hw2")) / "assignment.toml"
    file.write_bytes(file.read_bytes().replace(b"Homework 1", b"Homework 2"))
    assert 'corrections of "Homework 1" now count for "Homework 2"' in run("grade hw2")
    assert run("grade hw2") == "Nothing has changed.\n"


def test_deleted_settings_are_named():
    Path("hw1/assignment.toml").unlink()
    assert "assignment.toml is missing. Restore it" in refusal("grade hw1")


@pytest.mark.parametrize("folder", ["hw1/downloads", "hw1/downloads/a-01234567"])
def test_a_file_dropped_among_the_downloads_is_named(folder):
    notes = {"file": "a.zip", "student": "", "student_id": "", "handed_in": ""}
    text = json.dumps({"format": "raft_lab download", "version": 1, **notes})
    write("hw1/downloads/a-01234567/about-this-download.json", text)
    write(f"{folder}/07.ipynb", "{}")
    said = refusal("grade hw1")
    assert f"{folder}/07.ipynb" in said
    assert "out of the assignment's folder" in said


def test_downloads_with_equal_sizes_and_checksums_can_differ():
    first, second = Path("hw1/a.zip"), Path("a.zip")
    for file, text in ((first, b"right"), (second, b"wrong")):
        data = text + zlib.crc32(text).to_bytes(4, "little")
        assert zlib.crc32(data) == 0x2144DF1C  # true for all data that ends with its own checksum
        with zipfile.ZipFile(file, "w") as archive:
            archive.writestr(zipfile.ZipInfo("ben/raft.py"), data)
    assert not have_same_files(first, second)
    assert fingerprint(first) != fingerprint(second)
    assert cache_key(first) != cache_key(second)
