"""`raft-lab grade SUBMISSIONS --out …` still works. tests/grading tests what it shares with an assignment's folder."""

import contextlib
import json
import os
import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest

from course.answer_cells import solved
from grading.handed_in import cell, notebook
from grading.quizzes import SECRET
from grading.term_files import lines_of, raft_lab, succeed, write_assignment
from grading.test_grade_command import CLASS, RIGHT, WRONG, answer, points, refusal, run, write
from grading.test_outdated_pages import WORKSHEET
from grading.test_partial_credit import VERDICTS
from raft_lab import __version__
from raft_lab.base.errors import FailureKind
from raft_lab.course.lessons.graded import GRADED
from raft_lab.course.proxies.protocol import ProxyRequest
from raft_lab.earlier.grade_options import command
from raft_lab.earlier.grade_options.summary import summary
from raft_lab.tools.grading.marks import marking
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import TOO_LATE, Mark, Result
from raft_lab.tools.grading.sandbox.sandbox import Sandbox
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults

pytestmark = pytest.mark.slow

on_posix = pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
with_class = pytest.mark.usefixtures("_class")
with_quiz = pytest.mark.usefixtures("_quiz")

OPTIONS = "--exercises may-write --workers 1 --out grades.csv --reports reports"
ALL_OPTIONS = f"{OPTIONS} --seed 7 --deadline 2026-10-05 --corrections fix.csv"


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture(scope="module")
def graded(tmp_path_factory):
    """Ada has the published answer, Ben is wrong and has a correction, and Noor hands in a PDF."""
    if os.name != "posix":
        pytest.skip("answers are graded on Linux or macOS")
    folder, task = tmp_path_factory.mktemp("graded"), GRADED["may-write"]
    with contextlib.chdir(folder):
        write("class.csv", CLASS)
        write("class/ada/07.ipynb", notebook([cell(task.cell, solved(task))]))
        write("class/ben/07.ipynb", answer(WRONG))
        write("class/noor/07.pdf", "%PDF-1.4")
        write("fix.csv", "Student;Task;Points;Reason\nben;may-write;2,0;Explained it\nben;tally;5;Other homework\n")
        write("first.txt", succeed("grade", "class", *ALL_OPTIONS.split()))
    return folder


@pytest.fixture
def _class(graded, tmp_path):
    shutil.copytree(graded, tmp_path, dirs_exist_ok=True)


TABLE, PAGES, GRADEBOOK = "--out private/hw.csv", "--reports pages", "--gradebook book.csv"
SETTINGS = "--corrections fix.csv --deadline 2026-10-05"


@pytest.fixture
def _quiz():
    """Ada and Ben hand in a quiz without moves, which is quick to grade."""
    Path("private").mkdir()
    Path("secret.txt").write_text(SECRET, encoding="utf-8")
    Path("class.csv").write_text("Name\nAda\nBen\n", encoding="utf-8")
    Path("fix.csv").write_text("student,task,points\nBen,quiz-puzzle-1,2\n", encoding="utf-8")
    for student in ("ada", "ben"):
        Path("in", student).mkdir(parents=True)
        Path("in", student, "quiz.ipynb").write_text('{"cells": []}', encoding="utf-8")


def grade(*options: str, exit_code: int = 0) -> str:
    outcome = raft_lab("grade", "in", "--quiz", "secret.txt", "--roster", "class.csv", *" ".join(options).split())
    assert outcome.exit_code == exit_code
    return outcome.text


# --- What instructors' scripts read ---


@with_class
def test_notebooks_get_a_table_saved_results_and_a_summary():
    said = Path("first.txt").read_text(encoding="utf-8")
    assert "Students found: 3 (ada to noor).\n" in said
    assert f"Graded with raft_lab {__version__}.\n" in said
    assert "3 submissions.\n" in said
    assert "because a notebook could not be read: noor." in said
    assert "may-write: 1 of 3 passed" in said
    assert "1 answer equals the published one" in said
    assert "Equal answers do not prove copying" in said
    assert Path("grades.csv").read_text(encoding="utf-8").startswith("student,may-write,points,")
    assert points("grades.csv") == {"ada": "3", "ben": "2", "noor": "0"}
    assert Result.load("grades.results/ada.json").graded_with == __version__


@on_posix
def test_programs_get_partial_credit(monkeypatch):
    monkeypatch.setattr(marking, "judge", lambda *_: VERDICTS["nearly"])
    write("in/bob/raft.py", "pass")
    write("in/dee/raft.go", "package main")

    said = run("grade in --program raft.py --levels 2 --partial-credit --workers 1 --out new/g.csv --failures f.csv")

    assert points("new/g.csv") == {"bob": "1.66", "dee": "0"}
    assert "Figure 8: 1 of 2 passed" in said
    assert "Perhaps it did not compile: dee." in said
    assert "notebook" not in said + Path("f.csv").read_text(encoding="utf-8")
    assert Result.load("new/g.results/bob.json").marks[0].scenarios == VERDICTS["nearly"].scenarios


@with_class
def test_an_old_autograder_gives_todays_result_and_ignores_settings_in_the_upload():
    write_assignment("class/ada", exercises=["may-write"], points={"may-write": 100})
    write_assignment("source", exercises=["may-write"], seed=7)
    run("grade class/ada --exercises may-write --seed 7 --student me --gradescope old")
    run("grade source class/ada --student me --gradescope new")
    old, new = (json.loads(Path(folder, "results.json").read_bytes()) for folder in ("old", "new"))
    assert old == new
    assert old["score"] == 3


@with_class
def test_the_summary_names_late_and_missing_work():
    write("class.csv", "Name,Last modified (submission)\nAda,-\nBo,5 October 2026 09:30\nCy,-\nDee,-\nEve,-\n")
    for student, day, condition in (("ada", 4, WRONG), ("ada", 7, RIGHT), ("dee", 7, WRONG)):
        write(f"in/HW_{student}_attempt_2026-10-0{day}-09-30-00_07.ipynb", answer(condition))
    write("in/HW_eve_attempt_2026-10-04-09-30-00_07.ipynb", notebook([]))
    line = "grade in --exercises may-write --workers 1 --roster class.csv --deadline 2026-10-05 --failures f.csv"

    said = run(line)

    assert "late files that were not graded, and may be better: Ada." in said
    assert "no file matches them: Bo." in said
    assert "handed in nothing: Cy." in said
    assert "too late to count: Dee." in said
    assert "chose the wrong file: Eve." in said
    assert TOO_LATE in [row["property or rule"] for row in lines_of(Path("f.csv"))]
    write("in/HW_stranger_attempt_2026-10-04-09-30-00_07.ipynb", notebook([]))
    assert "one of those named above may be theirs: Cy." in run(line)


def test_the_summary_leaves_out_lessons_that_nobody_handed_in():
    marks = tuple(
        Mark(name, 0, 5, False, "", notebook="x.ipynb" * (name == "increment")) for name in OURS.default_tasks
    )
    said = summary(ScoredResults((ScoredResult("ada", "key", marks),)))
    assert said.splitlines()[1:] == [
        "  revisions: 0 of 1 passed",
        "  increment: 0 of 1 passed",
        "Nobody handed in the other lessons. To remove them from the table, add --lessons 06.",
    ]


@with_quiz
def test_moodles_feedback_is_a_folder_without_outdated_pages():
    write("class.csv", WORKSHEET)
    grade("--feedback feedback")
    shutil.rmtree("in/ada")
    assert "the grades of Ada" in grade("--feedback feedback", exit_code=1)
    shutil.rmtree("feedback.results")
    Path(".feedback.origin").unlink()
    grade("--feedback feedback")
    assert [page.parent.name for page in Path("feedback").glob("*/report.html")] == ["Ben_502_assignsubmission_file_"]


# --- Slips ---


@on_posix
@with_quiz
@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ("nowhere --out x.csv", "nowhere is not a folder"),
        ("in --out x.csv --exercises cooking", "there is no exercise 'cooking'; the exercises are"),
        ("in --out x.csv --lessons 09", "there is no lesson '09' with exercises; choose from 01, 02,"),
        ("in --out .", ". cannot be written: it is a folder; name a file in it"),
        ("in --failures fix.csv/x.csv", "fix.csv is a file; name another place"),
        ("in --reports fix.csv", "fix.csv is a file; name another place"),
        ("in --out x.csv --group-work", "--group-work needs --roster CLASS.csv with a column Group"),
        ("in --out x.csv --deadline 10/5/2026", "the deadline '10/5/2026' is not clear"),
        ("in --out x.csv --partial-credit", "--partial-credit is for programs"),
        ("in --out x.csv --program raft.py --lessons 01", "--levels instead of exercises"),
        ("in --feedback x --roster class.csv", "--feedback needs --roster with the grading worksheet"),
        ("in --out x.csv --quiz .", "--quiz needs --roster"),
        ("in --out x.csv --quiz . --roster class.csv --group-work", "--group-work does not apply"),
        ("in --out x.csv --quiz gone --roster class.csv", "there is no file gone"),
        (f"in --out x.csv --quiz {SECRET} --roster class.csv", "never the secret itself"),
    ],
)
def test_a_slip_changes_nothing_and_gets_one_line_of_advice(arguments, advice):
    [said] = refusal(f"grade {arguments}").splitlines()
    assert advice in said
    assert SECRET not in said


@with_quiz
@pytest.mark.parametrize("name", ["class.zip", "class.csv", "secret.txt", "key.csv", "handout.csv"])
def test_no_input_is_overwritten(name):
    Path(name).touch()
    assert "would be overwritten" in refusal(f"grade class.zip --quiz . --roster class.csv --out {name}")


@with_quiz
@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("Ben,quiz-puzzle-1,2", "the first line must be: student,task,points,reason"),
        ("student,task,points\nBen,cooking,1", "check the task 'cooking'"),
        ("student,task,points\nBen,quiz-puzzle-1,-1", "check the points '-1'"),
    ],
)
def test_a_wrong_file_of_corrections_is_explained(text, advice):
    write("fix.csv", text)
    assert advice in grade(TABLE, SETTINGS, exit_code=1)


def test_windows_refuses_to_grade_code(monkeypatch):
    monkeypatch.setattr(command, "os", SimpleNamespace(name="nt"))
    assert "use WSL" in refusal("grade . --out grades.csv")


# --- The next command loses nothing ---


@pytest.mark.parametrize("forgotten", ["--seed 7", "--deadline 2026-10-05", "--corrections fix.csv"])
@pytest.mark.parametrize("whom", ["class", "class/ben --student ben"])
@with_class
def test_a_forgotten_option_stops_the_command(whom, forgotten):
    assert f"Add {forgotten.split()[0]}" in refusal(f"grade {whom} {ALL_OPTIONS.replace(forgotten, '')}")


@with_class
def test_without_the_old_table_options_can_be_dropped_and_the_changes_are_listed():
    Path("grades.csv").unlink()
    said = run(f"grade class {OPTIONS}")
    assert "The seed is the public one" in said
    assert "ben      2 -> 0" in said


@with_class
def test_a_correction_is_taken_back_in_its_own_file_but_not_by_another_file():
    write("more.csv", "student,task,points\nada,may-write,1\n")
    assert "the corrections for ben (may-write)" in refusal(f"grade class {ALL_OPTIONS} --corrections more.csv")
    Path("more.csv").replace("fix.csv")
    assert "2 grades have changed" in run(f"grade class {ALL_OPTIONS}")


@with_class
def test_a_table_from_version_1_0_keeps_its_rows_and_corrections():
    shutil.rmtree("grades.results")
    write("grades.csv", "student,points,remarks\nben,2,may-write: Corrected from 0 to 2 points: ok\ndan,3,\n")
    said = refusal(f"grade class {OPTIONS}")
    assert "the corrections for ben (may-write)" in said
    assert "the grades of dan" in said
    assert "One row cannot be updated" in refusal(f"grade class/ben --student ben {ALL_OPTIONS}")


@with_class
def test_a_class_list_may_rename_rows_but_does_not_hide_a_missing_submission():
    run(f"grade class {ALL_OPTIONS} --roster class.csv")
    shutil.rmtree("class/ada")
    assert "the grades of Ada" in refusal(f"grade class {ALL_OPTIONS} --roster class.csv")


@with_class
def test_one_student_updates_one_row_and_one_page():
    write("email.ipynb", answer(RIGHT))
    write("reports/ada.html", "Well done!")
    assert "Did you mean noor?" in refusal(f"grade email.ipynb --student nor {ALL_OPTIONS}")
    assert "differs from theirs in --seed" in refusal(f"grade email.ipynb --student noor {ALL_OPTIONS} --seed 8")

    assert "noor      0 -> 3" in run(f"grade email.ipynb --student Noor {ALL_OPTIONS}")

    assert points("grades.csv") == {"ada": "3", "ben": "2", "noor": "3"}
    assert "ben.html" in Path("reports/index.html").read_text(encoding="utf-8")
    assert Path("reports/ada.html").read_text(encoding="utf-8") == "Well done!"
    assert "Add --corrections fix.csv" in refusal(f"grade class {OPTIONS}")


@with_class
def test_a_folder_for_one_student_gets_no_classmate():
    run(f"grade class/ben --student ben {ALL_OPTIONS} --reports appeal")
    assert sorted(file.name for file in Path("appeal").iterdir()) == ["ben.html", "index.html"]
    assert "noor" not in Path("appeal/index.html").read_text(encoding="utf-8")


@with_class
def test_the_seed_is_saved_but_never_among_the_students_pages():
    assert "seed = 7" in Path("grades.results/last-settings.toml").read_text(encoding="utf-8")
    run(f"grade class {OPTIONS} --seed 738104562 --keep kept --out pages/grades.csv --reports pages")
    assert not [file for file in Path("pages").rglob("*") if file.is_file() and b"738104562" in file.read_bytes()]


@with_class
def test_a_missing_student_with_a_new_students_code_is_named():
    Path("class/ada").rename("class/dan")
    said = run(f"grade class {ALL_OPTIONS}")
    assert said.count("ada has no files now, and counts as renamed: the same code is new under dan.") == 1
    assert "renamed" not in run(f"grade class {ALL_OPTIONS}")


@on_posix
def test_asking_about_a_student_checks_a_timeout_again(monkeypatch):
    exchange = Sandbox.exchange

    def on_a_busy_machine(sandbox, request):
        if request[0] is ProxyRequest.LOAD:
            raise sandbox.give_up("It takes too long.", FailureKind.TIMED_OUT)
        return exchange(sandbox, request)

    write("in/ben/07.ipynb", answer(RIGHT))
    with monkeypatch.context() as busy:
        busy.setattr(Sandbox, "exchange", on_a_busy_machine)
        assert "ben. If the computer was busy or asleep" in run(f"grade in {OPTIONS}")
    run(f"grade in {OPTIONS} --student ben")
    assert points("grades.csv") == {"ben": "3"}


# --- Nor does a command with other outputs ---


@with_quiz
def test_a_table_for_one_student_leaves_the_others_pages_alone_and_gives_them_no_points():
    grade(PAGES)
    others = {file: file.read_bytes() for file in (Path("pages/Ada.html"), Path("pages/index.html"))}

    said = grade(PAGES, "--student ben --out ben.csv")

    assert {file: file.read_bytes() for file in others} == others
    assert list(points("ben.csv")) == ["Ben"]
    assert "handed in nothing" not in said
    assert "points may be outdated: Ada.html.\n" in said


@pytest.mark.sample(3)
@pytest.mark.parametrize("shared", [PAGES, GRADEBOOK, "--gradescope scope"])
@pytest.mark.parametrize(("first", "second"), [(TABLE, ""), ("", TABLE), (TABLE, "--out hw.csv")])
@with_quiz
def test_an_output_is_protected_with_any_other_outputs(shared, first, second):
    grade(shared, second)
    grade(shared, first, SETTINGS)
    said = grade(shared, second, exit_code=1)
    assert f"{shared.split()[1]} would lose" in said
    assert "Add --corrections fix.csv" in said
    assert "Add --deadline" in said
    assert "its changes are not listed" in grade(shared, second, SETTINGS)


@with_quiz
def test_one_student_does_not_shrink_the_gradebook():
    grade(TABLE, GRADEBOOK)
    assert "the grades of Ada" in grade(GRADEBOOK, "--student ben", exit_code=1)


@with_quiz
def test_a_correction_on_one_page_is_protected_and_does_not_concern_other_pages():
    grade(TABLE, PAGES)
    grade(PAGES, "--student ben --corrections fix.csv")
    grade(PAGES, "--student ada")
    assert "corrections for Ben" in grade(PAGES, "--student ben", exit_code=1)
    assert "corrections for Ben" in grade(TABLE, PAGES, exit_code=1)
    shutil.rmtree("pages")
    grade(TABLE, PAGES)


@with_quiz
def test_a_table_is_protected_although_reports_share_its_folder_of_results():
    grade(TABLE, SETTINGS)
    grade("--reports private/hw")
    assert "corrections for Ben" in grade(TABLE, exit_code=1)


@with_quiz
def test_an_output_from_an_earlier_version_is_named_once():
    Path("book.csv").write_text("Name,book\nBen,2\n", encoding="utf-8")
    assert "earlier content of book.csv" in grade(GRADEBOOK)
    assert "earlier content" not in grade(GRADEBOOK)


@on_posix
@with_quiz
def test_the_instructors_own_trial_is_no_grade_to_protect():
    Path("trial.py").write_text("answer = 42\n", encoding="utf-8")
    options = f"--exercises may-write {TABLE} {PAGES}".split()
    assert raft_lab("grade", "trial.py", "--student", "me", *options).exit_code == 0
    assert raft_lab("grade", "in", *options).exit_code == 0
