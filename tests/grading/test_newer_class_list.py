"""A newer class list adds and updates students, but takes nobody's grade away."""

from pathlib import Path

import pytest

from grading.quizzes import SECRET, filled_in
from grading.term_files import lines_of, succeed
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.newer_list import merged
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.quiz.handing_out import assign_quiz

MOODLE = "Identifier,Full name,Email address,Group"
ADA = "Participant 501,Ada Ames,ada@uni.edu,Red"
KIM = "Participant 502,Kim Lee,kim@uni.edu,Red"
OTHER_KIM = "Participant 503,Kim Lee,lee@uni.edu,Blue"


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def class_list(*lines: str) -> Path:
    Path("list.csv").write_text("\n".join(lines), encoding="utf-8")
    return Path("list.csv")


def test_a_student_who_leaves_stays_in_the_group_and_is_not_taken_for_a_namesake():
    old = Roster(class_list(MOODLE, ADA, KIM, OTHER_KIM))
    roster = merged(old, class_list(MOODLE, ADA, OTHER_KIM)).roster
    assert roster.rows == old.rows
    assert "Ada Ames" in roster.owners("Kim Lee_502", group_work=True)


def test_a_new_name_or_address_makes_no_second_row():
    old = Roster(class_list("Name,Email", "Ada Ames,ada@uni.edu", "Kim Lee,kim@uni.edu"))
    newer = merged(old, class_list("Name,Email", "Ada Stone,ada@uni.edu", "Kim Lee,lee@uni.edu"))
    assert (newer.kept, newer.added, newer.renamed) == ([], [], {"Ada Ames": "Ada Stone"})


@pytest.mark.parametrize("name", ["Kim Lee", "kim@uni.edu", "Kim Lee_502"])
def test_a_student_is_kept_from_a_list_with_other_columns(name):
    old = Roster(class_list("Last name,First name,Email", "Ames,Ada,ada@uni.edu", "Lee,Kim,kim@uni.edu"))
    Path("saved.csv").write_bytes(merged(old, class_list(MOODLE, ADA)).content)
    assert Roster(Path("saved.csv")).students_called(name) == ["Kim Lee"]


def test_canvas_keeps_its_maximum():
    top = "Student,ID,Section,Quiz (7)", "Points Possible,,,50", "Ada,1,A,"
    old = Roster(class_list(*top, "Kim,2,A,"))
    assert merged(old, class_list(*top)).roster.canvas_assignments == old.canvas_assignments


def test_students_whom_moodle_has_in_no_group_are_not_partners():
    no_group = '"Not a member of any group, so unable to make submissions."'
    assert not Roster(class_list(MOODLE, ADA.replace("Red", no_group), KIM.replace("Red", no_group))).groups


@pytest.mark.nightly
@pytest.mark.slow
@pytest.mark.parametrize("command", [["grade", "quiz"], ["assign", "quiz", "--quiz"]])
def test_a_student_who_leaves_keeps_the_quiz_the_extension_and_the_correction(command):
    everyone = class_list(MOODLE, ADA, KIM, OTHER_KIM)
    Path("quiz").mkdir()
    Path("quiz/secret.txt").write_text(SECRET, encoding="utf-8")
    sheet = assign_quiz(ClassList(everyone), Path("quiz"))[0]
    succeed("assign", "quiz", "--quiz", "--roster", everyone, "--deadline", "2026-10-05")
    with Path("quiz/assignment.toml").open("a", encoding="utf-8") as settings:
        settings.write("\n[extensions]\nada = 2026-10-08\n")
    solved = filled_in(sheet.file, Path("mail"), [puzzle.solution for puzzle in sheet.puzzles])
    succeed("grade", "quiz", solved, "--student", "ada", "--handed-in", "2026-10-07T10:00")
    succeed("correct", "quiz", "ada", "quiz-puzzle-1", 1)

    succeed(*command, "--roster", class_list(MOODLE, KIM))
    succeed("grade", "quiz")

    points = {line["student"]: line["points"] for line in lines_of(Path("quiz/grades.csv"))}
    assert (points["Ada Ames"], len(points)) == ("7", 3)
