"""An instructor brings a class list, and takes away points that Canvas or Moodle imports."""

from __future__ import annotations

import csv
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.scored_files import on_the_list
from grading.term_files import succeed, write_assignment
from raft_lab import RaftLabError
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import as_csv, read_table
from raft_lab.tools.grading.marks.drafts import handed_out
from raft_lab.tools.grading.reporting.gradebook import as_table
from raft_lab.tools.grading.reporting.reports import class_page, page_name
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.submissions.names import student_of

pytestmark = pytest.mark.slow

LESSONS = ["06-etcd", "07-kubernetes"]
CANVAS = """\
Student,ID,SIS User ID,SIS Login ID,Section,Homework 0 (77),Final Score
    Points Possible,,,,,10,(read only)
"Turing, Alan",1235,u1,at@uni.edu,Monday,9,90
"Núñez, Ada",1236,u2,an@uni.edu,Monday,8,80
"Kim, Lee",1237,u3,lk@uni.edu,Monday,,
"Student, Test",1299,,,Monday,,
"""
WORKSHEET = """\
Identifier,Full name,Email address,Status,Grade,Maximum Grade,Last modified (grade)
Participant 501,Alan Turing,at@uni.edu,Submitted,,100.00,-
Participant 502,Ada Núñez,an@uni.edu,No submission,,100.00,-
"""


@pytest.mark.parametrize(
    ("stem", "student"),
    [
        ("turingalan_1235_5679_07-kubernetes", "turingalan_1235"),  # Canvas
        ("turingalan_LATE_1235_5680_06-etcd-1", "turingalan_1235"),
        ("group_a_LATE_12_56_06-etcd", "group_a_12"),
        ("group_a_12_56_06-etcd", "group_a_12"),
        ("group_7_1235_5679_06-etcd", "group_7_1235"),
        ("van_der_bergada_1235_5679_my_1_2_copy", "van_der_bergada_1235"),
        ("ada_lee_2026_10_05_06-etcd", "ada_lee_2026_10_05"),  # not Canvas
        ("HW_1_ada_attempt_2026-10-05-09-30-00_06-etcd", "ada"),  # Blackboard
        ("HW_1_20231234_attempt_2026-10-05-09-30-00_06-etcd", "20231234"),
        ("HW 1_j_smith_attempt_2026-10-05-09-30-00_06-etcd", "j_smith"),
        ("Ada Lovelace_1234567_assignsubmission_file_", "Ada Lovelace_1234567"),  # Moodle
        ("Ada Lovelace_1234567_assignsubmission_file_06-etcd", "Ada Lovelace_1234567"),
        ("Homework 1_ada7_attempt_2026-10-05-09-30-00_07-kubernetes", "ada7"),  # Blackboard
        ("1235-5679 - Jean-Luc Picard - Oct 5, 2026 930 AM - 06-etcd", "Jean-Luc Picard_1235"),  # Brightspace
        ("Ada Lovelace - 07-kubernetes", "Ada Lovelace"),  # Google Classroom
        ("Ada Lovelace", "Ada Lovelace"),  # a folder of Teams
        ("Copy of bob_07-Kubernetes (1)", "bob"),
        ("07-kubernetes_bob", "bob"),
        ("13_renamed_twice", "13_renamed_twice"),
    ],
)
def test_the_files_of_one_student_come_together(stem: str, student: str) -> None:
    assert student_of(stem, LESSONS) == student


@pytest.mark.parametrize("stem", ["07-kubernetes (1)", "07-kubernetes_v2", "07-kubernetes_final", "Copy of 06-etcd"])
def test_a_lesson_alone_is_nobodys_name(stem: str) -> None:
    assert student_of(stem, LESSONS) == ""


def graded(student: str, *points: float) -> Result:
    """What a student got for tasks of four points each."""
    names = ("revisions", "increment")
    marks = tuple(Mark(name, some, 4, some == 4, "told") for name, some in zip(names, points, strict=False))
    return Result(student, f"key of {student}", marks)


def roster(folder: Path, text: str | bytes) -> Roster:
    path = folder / "class.csv"
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    return Roster(path)


def test_everyone_on_the_list_gets_a_row_and_the_others_are_named(tmp_path: Path) -> None:
    handed_in = [
        graded("Lee Kim", 0, 4),
        graded("bob", 4, 4),
        graded("leekim_1237", 4, 0),
        graded("turingalan_1235", 4, 4),
    ]
    results = on_the_list(roster(tmp_path, CANVAS), Results(tuple(handed_in)))
    assert [(result.student, result.points) for result in results.results] == [
        ("Alan Turing", 8),
        ("Ada Núñez", 0),
        ("Lee Kim", 8),  # the best of two platforms
        ("bob", 8),
    ]
    assert "Ada Núñez,0,0,0,8,0.0%,revisions: not started; increment: not started," in results.csv()


def test_two_students_of_one_name_are_told_apart_by_their_numbers(tmp_path: Path) -> None:
    people = roster(tmp_path, "NAME;Id\nKim Lee;11\nKim Lee;12\nLee Kim;13\n")
    assert people.students_called("Kim Lee_12") == ["Kim Lee (12)"]
    assert people.students_called("leekim_13") == ["Lee Kim"]
    assert people.students_called("11") == ["Kim Lee (11)"]
    assert people.students_called("leekim") == ["Kim Lee (11)", "Kim Lee (12)", "Lee Kim"]
    assert on_the_list(people, Results((graded("Kim Lee_99", 4),))).results[-1].student == "Kim Lee_99"


@pytest.mark.parametrize("columns", ["Name,Email\nAda Lee,ada@uni.edu\nBo Li,bo@uni.edu\n", "Name\nAda Lee\nBo Li\n"])
def test_students_of_gradescope_are_found_by_name_or_email(tmp_path: Path, columns: str) -> None:
    assert roster(tmp_path, columns).students_called("Ada Lee_ada@uni.edu") == ["Ada Lee"]


def test_a_german_moodles_list_is_understood(tmp_path: Path) -> None:
    people = roster(tmp_path, "ID,Vollständiger Name,E-Mail-Adresse\nTeilnehmer/in501,Ada Núñez,ada.n@uni.edu\n")
    assert people.students_called("Ada Núñez_501_assignsubmission_file_") == ["Ada Núñez"]


GROUPS = """\
name,canvas_user_id,login_id,group_name,canvas_group_id
"Turing, Alan",1235,at,Group 7,70
"Núñez, Ada",1236,an,Group 7,70
"Kim, Lee",1237,lk,Group 8,80
"""


@pytest.mark.parametrize(("group_work", "points"), [(False, [8, 4, 0]), (True, [8, 8, 0])])
def test_a_groups_work_counts_for_its_members_and_in_group_work_so_does_theirs(
    tmp_path: Path, group_work: bool, points: list[int]
) -> None:
    handed_in = Results((graded("group7_1235", 4, 0), graded("turingalan_1235", 0, 4)))
    results = on_the_list(roster(tmp_path, GROUPS), handed_in, group_work)
    assert [result.points for result in results.results] == points
    assert "This includes the work that group7_1235 handed in." in results.results[1].remarks


@pytest.mark.parametrize("name", ["group7_99", "Group 7_1235", "GROUP 7"])
def test_a_number_names_a_group_in_a_column_for_groups(tmp_path: Path, name: str) -> None:
    people = roster(tmp_path, "Name,ID,Group\nAda Lee,11,7\nBo Li,12,8\n")
    assert [result.points for result in on_the_list(people, Results((graded(name, 4),))).results] == [4, 0]


def test_a_tutorial_group_shares_nothing(tmp_path: Path) -> None:
    people = roster(tmp_path, "Name,Group\nAda Lee,7\nBo Li,7\n")
    assert [result.points for result in on_the_list(people, Results((graded("Ada Lee", 4),))).results] == [4, 0]


def test_students_who_cannot_be_told_apart_are_named(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="two students called Kim Lee: add a column with their IDs or emails"):
        roster(tmp_path, "Name,Group\nKim Lee,1\nKim Lee,2\n")


def test_a_name_with_a_comma_needs_quotes(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="'Kim, Lee, 1' has more cells than the first"):
        roster(tmp_path, "Name,Group\nKim, Lee,1\n")


def test_a_submission_that_could_not_be_read_gets_no_points_in_the_gradebook(tmp_path: Path) -> None:
    people = roster(tmp_path, CANVAS)
    why = "homework.pdf could not be read: it is a PDF."
    marks = tuple(replace(mark, summary=why) for mark in graded("turingalan_1235", 0, 0).marks)
    results = on_the_list(people, Results((Result("turingalan_1235", "key", marks, (why,)),)))
    assert len(as_table(people, results, "Homework 1").splitlines()) == 2


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize("delimiter", [",", ";", "\t"])
def test_a_class_list_may_come_from_any_spreadsheet(tmp_path: Path, encoding: str, delimiter: str) -> None:
    text = "First name,SURNAME,E-Mail\r\nAda,Núñez,ada.n@uni.edu\r\n".replace(",", delimiter)
    people = roster(tmp_path, text.encode(encoding))
    for name in ("Ada Núñez_77", "nunezada_1_2", "ADA.N@uni.edu", "ada.n"):
        assert people.students_called(name.removesuffix("_2")) == ["Ada Núñez"]


def test_canvas_gets_its_own_columns_and_one_for_the_homework(tmp_path: Path) -> None:
    people = roster(tmp_path, CANVAS)
    results = on_the_list(people, Results((graded("turingalan_1235", 4, 1.5), graded("stranger", 4, 4))))
    assert as_table(people, results, "Homework 1").splitlines() == [
        "Student,ID,SIS User ID,SIS Login ID,Section,Homework 1",
        "Points Possible,,,,,8",
        '"Turing, Alan",1235,u1,at@uni.edu,Monday,5.5',
    ]


def test_moodles_worksheet_is_filled_in_with_a_share_of_its_maximum(tmp_path: Path) -> None:
    people = roster(tmp_path, WORKSHEET)
    results = on_the_list(people, Results((graded("Alan Turing_501", 4, 2),)))
    assert as_table(people, results, "Homework 1").splitlines() == [
        "Identifier,Grade,Last modified (grade)",
        "Participant 501,75,-",
    ]


def test_who_did_not_start_is_told_apart_from_who_failed() -> None:
    idle = Mark("revisions", 0, 4, False, "It is wrong.", property="Safety", layer="small situations", started=False)
    results = Results((Result("ada", "key", (idle,)), graded("bob", 0)))
    mistakes = results.mistakes().items()
    assert [(reason, who) for (_, reason, _), who in mistakes] == [("not started", ["ada"]), ("told", ["bob"])]
    page = class_page(results, {})
    assert '<td>ada</td><td class="points">–</td>' in page
    assert '<td>bob</td><td class="points">0</td>' in page


def test_a_student_may_be_called_index_or_have_a_very_long_name(tmp_path: Path) -> None:
    names = ["index", "é" * 120, "a" * 252, "ada/../bob"]
    (tmp_path / "reports").mkdir()
    for name in ("index.html", *map(page_name, names)):
        (tmp_path / "reports" / name).touch()
    assert len([*(tmp_path / "reports").iterdir()]) == 5


def test_a_namesake_who_is_not_on_the_list_gets_nobodys_row(tmp_path: Path) -> None:
    (tmp_path / "class.csv").write_text(CANVAS, encoding="utf-8")
    roster = Roster(tmp_path / "class.csv")
    assert roster.students_called("leekim_1237") == ["Lee Kim"]
    assert roster.students_called("leekim_99") == []
    assert roster.students_called("Lee Kim_99") == ["Lee Kim"]  # a number of Moodle's


@pytest.mark.parametrize(
    ("listed", "points"),
    [
        ("40204", {"Grace Lee": 1, "leegrace_50999": 4}),
        ("77", {"Grace Lee": 0, "leegrace_40204": 1, "leegrace_50999": 4}),
    ],
)
def test_of_two_namesakes_only_the_one_with_the_listed_id_counts(
    tmp_path: Path, listed: str, points: dict[str, int]
) -> None:
    people = roster(tmp_path, f"Name,ID\nGrace Lee,{listed}\n")
    names = ["leegrace_40204", "leegrace_50999"]
    results = on_the_list(people, Results((graded(names[0], 1), graded(names[1], 4))))
    assert {result.student: result.points for result in results.results} == points
    assert [remark.partition(" counts for nobody")[0] for remark in people.among(names).doubts(names)] == [*points][1:]


def test_numbered_versions_are_not_namesakes(tmp_path: Path) -> None:
    results = on_the_list(roster(tmp_path, "Name\nAda\n"), Results((graded("ada_1", 1), graded("ada_2", 4))))
    assert [(result.student, result.points) for result in results.results] == [("Ada", 4)]


@pytest.mark.parametrize(
    ("name", "owners"),
    [("stonebob_4", []), ("Bob Stone_gl@uni.edu", []), ("Bob Stone_4", ["Bob Stone"])],  # the last number is Moodle's
)
def test_an_id_gives_nobody_the_work_that_has_another_students_name(
    tmp_path: Path, name: str, owners: list[str]
) -> None:
    people = roster(tmp_path, 'Student,ID,Email,Section\n"Lee, Grace",4,gl@uni.edu,A\n"Stone, Bob",6,bs@uni.edu,A\n')
    assert people.students_called(name) == owners
    assert people.matched_by_id([name]) == {}
    (remark,) = people.doubts([name])
    assert remark.startswith(f"{name} has the name of Bob Stone, but the ID of Grace Lee. It counts for ")


@pytest.mark.parametrize(("column", "other"), [("Advisor Email", "z@uni.edu"), ("Coach Email", "lee@uni.edu")])
def test_another_persons_address_is_not_the_students(tmp_path: Path, column: str, other: str) -> None:
    people = roster(tmp_path, f"Name,Email,{column}\nAda King,n/a,lee@uni.edu\nBo Li,n/a,{other}\n")
    assert people.students_called("lee") == []


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Name,ID\nAda Lee,11\nBo Li,11\n", "Ada Lee and Bo Li both have 11 in the column ID"),
        ('Name,ID\n"Ada Lee,11\nBo Li,12\n', "a quote in the line '\"Ada Lee,11' is not closed"),
        ('Name,ID\n"Lee, Ada,11\n"Li, Bo",12\n', "a quote in the line '\"Lee, Ada,11' is not closed"),
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(500), "is not a table: save it as CSV"),  # .xls
    ],
    ids=["same ID", "open quote", "open quote before another", "xls"],
)
def test_a_broken_list_is_refused_with_the_cause(tmp_path: Path, text: str | bytes, message: str) -> None:
    with pytest.raises(RaftLabError, match=message):
        roster(tmp_path, text)


def test_a_quoted_cell_may_have_several_lines(tmp_path: Path) -> None:
    assert [*roster(tmp_path, 'Name,Notes\nAda Lee,"ill,\nsee ""mail"""\nBo Li,\n').rows] == ["Ada Lee", "Bo Li"]


# --- Lists that a spreadsheet has saved ---

FROM_EXCEL = """\
Student,ID,SIS User ID,SIS Login ID,Section
    Points Possible,,,,
"?, ?",40201,40202,wwang,A
"Miller, Kate",40202,77002,kmiller,A
"Kowalski, ?ukasz",40203,77003,lkowalski,A
"Lee, Grace",40204,77004,glee,A
"""


@pytest.mark.parametrize(
    ("submission", "students"),
    [
        ("王伟_40201", ["? ? (40201)"]),
        ("millerkatherine_40202", ["Kate Miller"]),  # not the student whose SIS User ID this is
        ("kowalskiłukasz_40203", ["?ukasz Kowalski"]),
        ("Łukasz Kowalski", ["?ukasz Kowalski"]),
        ("李娜_40299", []),
        ("李娜", []),
        ("group7_40204", []),  # Grace only handed it in
    ],
)
def test_canvass_id_decides_if_the_name_differs(tmp_path: Path, submission: str, students: list[str]) -> None:
    assert roster(tmp_path, FROM_EXCEL).students_called(submission) == students


@pytest.mark.parametrize(
    ("submission", "students"),
    [
        ("Katherine Miller_12", ["Kate Miller"]),
        ("Kathy Jones_km@uni.edu", ["Kate Miller"]),
        ("Bo Li_12", ["Bo Li"]),
        ("Cy Wu_12", []),
        ("cy_km@uni.edu", []),
        ("0040102", ["Ada Núñez"]),
        ("Ada Núñez", ["Ada Núñez"]),
    ],
)
def test_a_number_from_another_system_needs_a_name_that_fits(
    tmp_path: Path, submission: str, students: list[str]
) -> None:
    people = roster(tmp_path, "Name,ID,Email\nKate Miller,12,km@uni.edu\nBo Li,13,\nAda Núñez,40102,\n")
    assert people.students_called(submission) == students


def reversed_columns(text: str) -> str:
    return as_csv(row[::-1] for row in csv.reader(text.splitlines()))


@pytest.mark.parametrize(
    "text",
    [
        CANVAS.replace("1235", "1235.0"),
        CANVAS.replace("1235", '"1,235"'),
        "Student ID list\nCourse ID,77\nExported; 5 October\n\n" + CANVAS,
        reversed_columns(CANVAS),
        CANVAS + CANVAS.splitlines()[0] + "\n , ,\nTotal,,,,,17,170\n",
    ],
    ids=["pandas", "thousands", "title rows", "reversed", "repeated header and a sum"],
)
def test_a_list_that_was_saved_again_gives_the_same_gradebook(tmp_path: Path, text: str) -> None:
    people = roster(tmp_path, text)
    results = on_the_list(people, Results((graded("turingalan_1235", 4, 1.5),)))
    assert [result.student for result in results.results] == ["Alan Turing", "Ada Núñez", "Lee Kim"]
    assert as_table(people, results, "Homework 1").splitlines() == [
        "Student,ID,SIS User ID,SIS Login ID,Section,Homework 1",
        "Points Possible,,,,,8",
        '"Turing, Alan",1235,u1,at@uni.edu,Monday,5.5',
    ]


def test_a_student_is_not_mistaken_for_the_header_or_a_sum(tmp_path: Path) -> None:
    people = roster(tmp_path, "Surname,First name,Full name\nSum,Sid,Sid Sum\nLee,Ada,Ada Lee\n")
    assert [*people.rows] == ["Sid Sum", "Ada Lee"]


def test_ids_that_a_spreadsheet_has_rounded_are_refused(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match=r"has rounded the ID of Alan Turing to 1.23457E\+11"):
        roster(tmp_path, CANVAS.replace("1235", "1.23457E+11"))


def test_a_maximum_grade_that_is_no_number_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="the maximum grade of Alan Turing is '#VALUE!'"):
        roster(tmp_path, WORKSHEET.replace("100.00", "#VALUE!"))


def test_students_without_a_group_are_no_group(tmp_path: Path) -> None:
    people = roster(tmp_path, "Name,Group\nAda Lee,#N/A\nBo Li,#N/A\nCy Wu,7.0\n")
    assert people.groups == {"7": ["Cy Wu"]}


# --- The command ---


@pytest.fixture
def homework(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Two submissions without an answer, a class list, and an assignment."""
    monkeypatch.chdir(tmp_path)
    write_assignment(title="HW 1", exercises=["revisions"])
    draft = notebook([cell(GRADED["revisions"].cell, handed_out("revisions").answer_cell)])
    for name in ("turingalan_1235_5679_06-etcd.ipynb", "Ada Núñez_502_assignsubmission_file_06-etcd.ipynb"):
        Path("handed-in").mkdir(exist_ok=True)
        Path("handed-in", name).write_text(draft, encoding="utf-8")
    Path("class.csv").write_text(CANVAS, encoding="utf-8")
    return tmp_path


def grade(*more: str) -> int:
    return main(["grade", "hw1", "handed-in", "--workers", "1", *more])


def test_a_correction_applies_again_and_shows_everywhere(homework: Path) -> None:
    assert grade("--roster", "class.csv") == 0
    succeed("correct", "hw1", "at@uni.edu", "revisions", "2,5", "On paper")
    succeed("correct", "hw1", "Kim, Lee", "revisions", "4", "<Ill>")
    for _ in range(2):
        assert grade() == 0
        rows = list(csv.DictReader(Path("hw1/grades.csv").read_text(encoding="utf-8-sig").splitlines()))
        assert [(row["student"], row["points"]) for row in rows] == [
            ("Alan Turing", "2.5"),
            ("Ada Núñez", "0"),
            ("Lee Kim", "4"),
        ]
        assert "from 0 to 2.5 points: On paper" in rows[0]["remarks"]
    assert "from 0 to 4 points: &lt;Ill&gt;" in Path("hw1/reports", "Lee Kim.html").read_text(encoding="utf-8")
    assert [row[-1] for row in csv.reader(Path("hw1/gradebook.csv").read_text(encoding="utf-8").splitlines())] == [
        "HW 1",
        "4",
        "2.5",
        "0",
        "4",
    ]


@pytest.mark.parametrize(
    ("student", "task", "points", "wrong"),
    [
        ("bob", "revisions", 1, 'Check the student in the correction for revisions. No student is called "bob".'),
        ("Núñez, Ada", "cooking", 1, "'cooking'"),
        ("Núñez, Ada", "revisions", 7, "The correction for Ada Núñez gives 7 points, but revisions is worth 4."),
        ("Núñez, Ada", "revisions", -1, "points must be"),
    ],
)
def test_a_correction_that_fits_nothing_is_named(
    homework: Path, capsys: pytest.CaptureFixture[str], student: str, task: str, points: int, wrong: str
) -> None:
    write_assignment(exercises=["revisions"], corrections=[{"student": student, "task": task, "points": points}])
    assert grade("--roster", "class.csv") == 1
    assert wrong in capsys.readouterr().err
    assert not Path("hw1/grades.csv").exists()


def test_corrections_need_no_class_list(homework: Path) -> None:
    assert grade() == 0
    succeed("correct", "hw1", "turingalan_1235", "revisions", 2)
    assert "turingalan_1235,2," in Path("hw1/grades.csv").read_text(encoding="utf-8-sig")


def test_a_name_in_another_encoding_stops_nobody(homework: Path) -> None:
    Path("handed-in", "N\udcfa\udcf1ez_06-etcd.ipynb").write_text("{}", encoding="utf-8")
    assert grade() == 0
    assert len(Path("hw1/grades.csv").read_text(encoding="utf-8-sig").splitlines()) == 4


def test_no_name_stops_the_class(homework: Path) -> None:
    for name in ("index", "a" * 252):
        Path("handed-in", name).mkdir()
    assert grade("--gradescope", "results", "--import-anyway", "file") == 0
    assert len([*Path("hw1/reports").iterdir()]) == 5
    assert len([*Path("results").glob("*/results.json")]) == 4


@pytest.mark.parametrize(
    "content", [None, b"", b"PK\x03\x04\x00\xff", b"\xd0\xcf\x11\xe0\x00\r\x00\n", b"Color,Size\nred,4\n"]
)
def test_what_is_no_class_list_is_told_in_one_line(
    homework: Path, capsys: pytest.CaptureFixture[str], content: bytes | None
) -> None:
    if content is not None:
        Path("other.csv").write_bytes(content)
    assert grade("--roster", "other.csv") == 1
    assert capsys.readouterr().err.startswith("raft-lab: other.csv")


def test_of_a_lesson_only_the_named_exercise_is_graded(homework: Path) -> None:
    write_assignment(lessons=["06", "06-etcd"], exercises=["revisions"])
    assert grade() == 0
    assert Path("hw1/grades.csv").read_text(encoding="utf-8-sig").startswith("student,revisions,points,")


def test_nobody_is_counted_twice_or_wrongly_called_absent(homework: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Path("class.csv").write_text(CANVAS.replace("Turing, Alan", "Turing, Al"), encoding="utf-8")
    assert grade("--roster", "class.csv") == 0
    said = capsys.readouterr().out
    assert "although their names differ from it: turingalan_1235 is Al Turing.\n" in said
    assert "2 of 3 students handed in." in said
    assert "no grade, not even 0: Lee Kim.\n" in said

    Path("handed-in", "lk2026").mkdir()
    assert grade("--roster", "class.csv") == 0
    said = capsys.readouterr().out
    assert "handed in nothing" not in said
    assert "match no student on the class list, or several: lk2026." in said
    assert "1 submission is new, and 2 are unchanged." in said


def test_feedback_for_moodle_is_in_folders_with_the_participants_numbers(homework: Path) -> None:
    Path("class.csv").write_text(WORKSHEET + "Participant 503,Lee Kim,,,,,\n", encoding="utf-8")
    assert grade("--roster", "class.csv") == 0
    with zipfile.ZipFile("hw1/feedback.zip") as feedback:
        ada, alan = sorted(feedback.namelist())
        assert ada == "Ada Núñez_502_assignsubmission_file_/report.html"
        assert alan == "Alan Turing_501_assignsubmission_file_/report.html"
        assert "Ada Núñez: 0 of 4 points</h1>" in feedback.read(ada).decode()


def test_a_folder_in_place_of_a_table_is_named_as_such(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="cannot be read: it is a folder"):
        read_table(tmp_path, weight=len)
