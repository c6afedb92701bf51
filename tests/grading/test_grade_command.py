"""An instructor grades, corrects a grade, takes late files, and makes slips."""

import contextlib
import csv
import io
import json
import os
import shlex
import shutil
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import waiting
from raft_lab.cli import main
from raft_lab.cli.grade_news import changed_grades
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.commands import updating
from raft_lab.tools.grading.assignment.publishing.changes import StudentChange
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

RIGHT, WRONG = "token >= seen", "token > seen"
CLASS = "Name,Email\nAda,ada@uni.edu\nBen,ben@uni.edu\nCleo,cleo@uni.edu\nNoor,noor@uni.edu\n"
SETTINGS = f"""\
title = "Homework 1"
exercises = ["may-write"]
version = "{THIS_VERSION}"
seed = 738104562
deadline = 2026-10-05T23:59:00-05:00
class_list = "class.csv"
release_answers = true

[late]
percent_per_day = 10
"""


def write(name: str, text: str) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, encoding="utf-8")


def answer(condition: str) -> str:
    source = (
        f"def may_write(seen, token):\n    ok = seen is None or {condition}\n    return ok, token if ok else seen\n"
    )
    return notebook([cell(GRADED["may-write"].cell, source)])


def points(table: str = "hw1/grades.csv") -> dict[str, str]:
    rows = csv.DictReader(Path(table).read_text(encoding="utf-8-sig").splitlines())
    return {row["student"]: row["points"] for row in rows}


def all_files() -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in Path().rglob("*") if file.is_file() and ".saved" not in file.parts}


def run(command: str, exit_code: int = 0) -> str:
    """Return what a command prints: its summary, or its complaint if it should fail."""
    with contextlib.redirect_stdout(io.StringIO()) as out, contextlib.redirect_stderr(io.StringIO()) as err:
        status = main(shlex.split(command))
    assert status == exit_code, err.getvalue()
    return err.getvalue() if exit_code else out.getvalue()


def refusal(command: str) -> str:
    before = all_files()
    said = run(command, exit_code=1)
    assert all_files() == before
    return said


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    """Ada is right, Ben is wrong, and Noor hands in a PDF. They are graded in hw1/."""
    folder = tmp_path_factory.mktemp("graded")
    with contextlib.chdir(folder):
        write("hw1/assignment.toml", SETTINGS)
        write("hw1/class.csv", CLASS)
        write("hw1/students/README.md", "")
        write("class/ada/07.ipynb", answer(RIGHT))
        write("class/ben/07.ipynb", answer(WRONG))
        write("class/noor/07.pdf", "%PDF-1.4")
        write("fix.csv", "student,task,points,reason\nben,may-write,2,Explained it\n")
        write("first.txt", run("grade hw1 class --handed-in 2026-10-05T12:00 --workers 1"))
    return folder


@pytest.fixture(autouse=True)
def _own_copy(graded, tmp_path, monkeypatch):
    monkeypatch.chdir(shutil.copytree(graded, tmp_path / "moved"))


def test_a_time_without_a_zone_is_read_on_the_clock_of_the_extension():
    write("hw1/assignment.toml", f"{SETTINGS}[extensions]\ncleo = 2027-03-16T23:59:00-04:00\n")
    write("mail.ipynb", answer(RIGHT))
    run("grade hw1 mail.ipynb --student cleo --handed-in 2027-03-16T23:30 --workers 1")
    assert points()["Cleo"] == points()["Ada"]


def test_the_first_summary_says_who_waits_and_what_to_do():
    assert Path("first.txt").read_text(encoding="utf-8").splitlines() == [
        "Homework 1: 3 of 4 students handed in.",
        "The median is 0 of 3 points. See hw1/reports/index.html.",
        "No readable submission matches these students, so the import gives them no grade, not even 0: Cleo.",
        "",
        "1 grade waits, so the import and the feedback are not complete:",
        "  student   reason   now        otherwise   why",
        "  Noor      file     no grade   up to 3     "
        "07.pdf could not be read: it is a PDF; hand in the notebook itself (.ipynb).",
        "Read hw1/reports/index.html#waiting, and enter points, times or extensions in hw1/waiting.csv. "
        'To accept the points under "now" instead, add --import-anyway REASON.',
        "Then run: raft-lab grade hw1",
    ]


def test_a_correction_runs_no_answer_and_replaces_the_earlier_one(monkeypatch):
    monkeypatch.delattr(updating, "start_workers")
    run("correct hw1 noor may-write 0")
    assert run("correct hw1 ben may-write 1 'In class'").startswith("Ben: may-write 0 -> 1, in total 0 -> 1.")
    assert run("correct hw1 ben@uni.edu may-write 1,5 In office hours").startswith("Ben: may-write 1 -> 1.5,")

    assert "In class" not in Path("hw1/assignment.toml").read_text(encoding="utf-8")
    assert "In office hours" in Path("hw1/reports/Ben.html").read_text(encoding="utf-8")
    assert run("grade hw1") == "Nothing has changed.\n"
    assert run("grade hw1 --student ben") == "Ben has 1.5 of 3 points, as before. The report is hw1/reports/Ben.html.\n"
    assert points() == {"Ada": "3", "Ben": "1.5", "Cleo": "0", "Noor": "0"}


def test_a_later_download_lists_its_changes_and_names_a_correction_that_hides_a_new_answer():
    run("correct hw1 ben may-write 1")
    for student in ("ben", "cleo"):
        write(f"later/{student}/07.ipynb", answer(RIGHT))

    said = run("grade hw1 --handed-in 2026-10-07T09:00 later --workers 1")

    assert said.splitlines()[:4] == [
        "Homework 1: 1 submission is new, 1 has changed, and 2 are unchanged.",
        "The median is 1.7 of 3 points. 1 correction still applies. See hw1/reports/index.html.",
        "1 grade has changed:",
        "  Cleo   none -> 2.4   3 points, 2 days late",
    ]
    assert waiting()["Ben"] == ["correction"]


@pytest.mark.parametrize("command", ["grade hw1 --student ben", "correct hw1 ben may-write 1"])
def test_a_command_about_one_student_lists_what_an_edit_does_to_the_others(command):
    write("hw1/assignment.toml", f"{SETTINGS}[points]\nmay-write = 6\n")
    assert "Ada      3 -> 6" in run(command)


def test_a_newer_class_list_is_kept_and_moodle_gets_a_zip_of_current_pages():
    rows = [f"Participant {number},{name},,,100" for number, name in enumerate(["Ada", "Ben", "Noor", "Omar"], 501)]
    write("new.csv", "\n".join(["Identifier,Full name,Status,Grade,Maximum Grade", *rows]))

    said = run("grade hw1 --roster new.csv")
    run("correct hw1 ben may-write 1 'In class'")

    assert "The new class list adds Omar.\nThe new class list lacks Cleo." in said
    assert list(points()) == ["Ada", "Ben", "Noor", "Omar", "Cleo"]
    with zipfile.ZipFile("hw1/feedback.zip") as feedback:
        assert b"In class" in feedback.read("Ben_502_assignsubmission_file_/report.html")


@pytest.mark.parametrize(
    ("command", "advice"),
    [
        ("grade hw1 --student bne", 'No student is called "bne". Did you mean Ben (ben@uni.edu)? Nothing was changed.'),
        ("grade hw1 --handed-in 2026-10-06", "name that file"),
        ("grade hw1 --roster fix.csv", "fix.csv lacks 3 of the 4 students"),
        ("grade class hw1 --student ben", " grade hw1 class --student ben\n"),
        ("grade class", " grade hw1 class\n"),
        ("grade hw2 class", "Did you mean hw1?"),
        ("correct hw1 ben may-wirte 1", "did you mean 'may-write'?"),
        ("correct hw1 ben may-write 4", "Give it points from 0 to 3."),
        ("correct hw1 may-write ben 1", "The order is FOLDER STUDENT TASK POINTS"),
    ],
)
def test_a_slip_changes_nothing_and_gets_advice(command, advice):
    assert advice in refusal(command)


def test_gradescope_ignores_settings_in_a_students_upload():
    write("class/ada/assignment.toml", f"{SETTINGS}[points]\nmay-write = 100\n")
    write("class/ada/students/notes.txt", "")
    run("grade hw1 class/ada --student me --gradescope results")
    assert json.loads(Path("results/results.json").read_bytes())["score"] == 3
    assert "me" not in points()


def test_gradescope_uses_the_weights_but_no_deadline_and_writes_only_its_result():
    run("correct hw1 ada may-write 1")
    with Path("hw1/assignment.toml").open("a", encoding="utf-8") as settings:
        settings.write("[points]\nmay-write = 6\n")
    write("upload/ada_LATE_12_56_07.ipynb", answer(RIGHT))
    before = all_files()

    assert "6 of 6 points" in run("grade hw1 upload --student me --gradescope results")

    after = all_files()
    assert json.loads(after.pop(Path("results/results.json")))["score"] == 6
    assert after == before


def test_a_long_list_of_changes_begins_with_the_greatest_loss():
    changes = [StudentChange(f"s{old}", old, 100, "another weight", ()) for old in range(101, 401)]
    heading, first, *_, last = changed_grades(changes, Path("changes.csv"))
    assert heading == "300 grades have changed:"
    assert "400 -> 100" in first
    assert last == "  and 280 more, which are in changes.csv"


def test_a_newer_class_list_replaces_only_the_assignments_own_copy():
    Path("hw1/class.csv").rename("shared.csv")
    write("hw1/assignment.toml", SETTINGS.replace("class.csv", "../shared.csv"))
    write("hw1/class.csv", "My notes")
    for added in ("Dan,dan@uni.edu\n", "Dan,dan@uni.edu\nEve,eve@uni.edu\n"):
        write("newer.csv", CLASS + added)
        run("grade hw1 --roster newer.csv")
        assert Path("hw1/class-2.csv").read_text(encoding="utf-8") == CLASS + added
    assert Path("hw1/class.csv").read_text(encoding="utf-8") == "My notes"
    assert Path("shared.csv").read_text(encoding="utf-8") == CLASS


@pytest.mark.parametrize(("file", "option"), [("new.csv", "--roster new.csv"), ("hw1/class.csv", "")])
def test_a_new_name_removes_nothing_and_changes_no_grade(file, option):
    write("mail.ipynb", answer(WRONG))
    run("grade hw1 mail.ipynb --student cleo --handed-in 2026-10-05T12:00 --workers 1")
    run("correct hw1 cleo may-write 2")
    write(file, CLASS.replace("Cleo,", "Kleo Stone,"))

    said = run(f"grade hw1 {option} --workers 1")

    assert "Cleo is now Kleo Stone" in said
    assert "->" not in said
    assert "was removed" not in said + Path("hw1/changes.csv").read_text(encoding="utf-8")
    assert points()["Kleo Stone"] == "2"
    Path("hw1/.saved/table.json").unlink()  # the list of changes must still add up to the table
    assert "->" not in run("grade hw1")


@pytest.mark.parametrize(("file", "option"), [("new.csv", "--roster new.csv"), ("hw1/class.csv", "")])
def test_files_with_an_earlier_name_stay_the_students_own(file, option):
    write("hw1/class.csv", CLASS.replace("Cleo,", "Cleo Old,").replace("Noor,", "Noor Old,"))
    write("folders/Cleo Old/07.ipynb", answer(RIGHT))
    write("folders/Noor Old/07.ipynb", answer(WRONG))
    run("grade hw1 folders --handed-in 2026-10-05T12:00 --workers 1")
    run("correct hw1 noor may-write 2")
    before = points()

    for cleo, noor in (("Mia Stone", "Zara Khan"), ("Eva Lin", "Ida Berg")):
        write(file, CLASS.replace("Cleo,", f"{cleo},").replace("Noor,", f"{noor},"))
        said = run(f"grade hw1 {option} --workers 1") + run("grade hw1 --workers 1")

        assert points() == {"Ada": before["Ada"], "Ben": before["Ben"], cleo: before["Cleo Old"], noor: "2"}
        assert "->" not in said
        assert "was removed" not in said


def test_a_correction_and_an_extension_follow_a_new_name_and_address():
    others = "Name,ID,Email\nAda,101,ada@uni.edu\nBen,102,ben@uni.edu\nNoor,103,noor@uni.edu\n"
    write("hw1/class.csv", others + "Mia Old,201,old@uni.edu\n")
    write("hw1/assignment.toml", SETTINGS + '\n[extensions]\n"Mia Old" = 2026-10-09T23:59:00-05:00\n')
    write("folders/Mia Old/07.ipynb", answer(WRONG))
    run("grade hw1 folders --handed-in 2026-10-08T12:00 --workers 1")
    run("correct hw1 mia may-write 2")
    write("new.csv", others + "Mia New,201,new@uni.edu\n")

    run("grade hw1 --roster new.csv --workers 1")

    assert points() == {"Ada": "3", "Ben": "0", "Noor": "0", "Mia New": "2"}
    assert "extended" in Path("hw1/grades.csv").read_text(encoding="utf-8")
