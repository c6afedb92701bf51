"""Names get from the class list to the tables as they were written, and stay text there."""

from pathlib import Path

import pytest

from grading.term_files import lines_of, raft_lab, succeed, write_assignment
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.reporting.gradebook import as_table
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.submissions.names import file_name, folder_name, plain

pytestmark = pytest.mark.slow

GRADE = ("grade", "hw1", "--roster", "list.csv")


@pytest.fixture(autouse=True)
def with_an_assignment(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write_assignment(exercises=["may-write"])


def write_list(text: str, encoding: str = "utf-8") -> Path:
    Path("list.csv").write_text(text, encoding=encoding)
    return Path("list.csv")


def graded_students() -> list[str]:
    return [line["student"] for line in lines_of(Path("hw1/grades.csv"))]


@pytest.mark.parametrize(
    ("name", "encoding"), [("Łukasz Dvořák", "windows-1250"), ("王伟", "gbk"), ("Ada", "utf-16-le")]
)
def test_another_encoding_must_be_named_once(name, encoding):
    write_list(f"Name\n{name}", encoding)
    assert "list.csv is not in UTF-8" in raft_lab(*GRADE).text
    succeed(*GRADE, "--encoding", encoding)
    succeed("grade", "hw1")
    assert graded_students() == [name]


def test_utf_16_does_not_pass_as_another_encoding():
    write_list("Name\tEmail\nJosé\tjose@example.org", "utf-16")
    assert "list.csv is not in windows-1252" in raft_lab(*GRADE, "--encoding", "windows-1252").text


def test_a_second_byte_order_mark_hides_no_column():
    write_list("\ufeffName,Email\nJosé,jose@example.org", "utf-8-sig")
    succeed(*GRADE)
    assert graded_students() == ["José"]


def test_assign_takes_the_encoding():
    succeed("assign", "hw2", "--lessons", "07", "--roster", write_list("Name\n王伟", "gbk"), "--encoding", "gbk")
    assert list(ClassList(Path("hw2/class.csv")).people) == ["王伟"]


def test_the_option_does_not_garble_unicode():
    write_list("Name\nŁukasz")
    succeed(*GRADE, "--encoding", "windows-1250")
    assert graded_students() == ["Łukasz"]


@pytest.mark.parametrize(("encoding", "said"), [("czech", "no encoding"), ("hex", "no encoding"), ("ascii", "not in")])
def test_an_encoding_that_does_not_fit_is_refused(encoding, said):
    write_list("Name\nŁukasz", "windows-1250")
    outcome = raft_lab(*GRADE, "--encoding", encoding)
    assert outcome.exit_code
    assert said in outcome.text


@pytest.mark.parametrize("table", ["Name\nAda NÃºÃ±ez", "Name,Email\nAda,nÃº@uni.edu", "Name,Ãœbung 1\nAda,3"])
def test_garbled_letters_are_refused_with_their_cause(table):
    write_list(table)
    outcome = raft_lab(*GRADE)
    assert outcome.exit_code
    assert "UTF-8 as Windows-1252" in outcome.text


def test_a_table_of_grades_in_utf_16_is_kept_and_its_encoding_is_named():
    write_list("Name\nAda")
    succeed(*GRADE)
    table = Path("hw1/grades.csv")
    saved = table.read_text(encoding="utf-8-sig").encode("utf-16")
    table.write_bytes(saved)
    assert "grades.csv (it is not in UTF-8)" in raft_lab("grade", "hw1").text
    assert table.read_bytes() == saved


def test_a_nul_is_dropped():
    write_list("Name,ID\nAda\0 Ames,40102")
    succeed(*GRADE)
    assert graded_students() == ["Ada Ames"]


@pytest.mark.parametrize(
    ("table", "line"),
    [
        ("Name,ID\n=1+1,1006", "'=1+1,1006,4"),
        ("Name,ID\n'=1+1,=2", "'=1+1,'=2,4"),
        ("Student,ID,SIS Login ID,Section\n=1+1,1006,+ada,A", "'=1+1,1006,+ada,A,4"),
    ],
)
def test_a_name_stays_text_in_the_gradebook_and_a_platform_gets_its_ids_back(table, line):
    results = Results((Result("=1+1", "key", (Mark("may-write", 4, 4, True, "Right."),)),))
    assert as_table(ClassList(write_list(table)), results, "Homework 1").splitlines()[-1] == line


@pytest.mark.parametrize(
    ("listed", "name"),
    [
        ("Ana Ruiz, III", "Ana Ruiz III"),
        ("Ruiz, Ana, III", "Ana Ruiz III"),
        ("Ruiz, Jr., Ana", "Ana Ruiz Jr."),
        ("Ruiz Jr., Ana", "Ana Ruiz Jr."),
        ("Ruiz, Ana Sr.", "Ana Ruiz Sr."),
        ("RUIZ, ANA, JR", "ANA RUIZ JR"),
        ("Ana Ruiz, Jr., Ph.D.", "Ana Ruiz Jr. Ph.D."),
        ("Ruiz, Ana, MD", "Ana Ruiz MD"),
        ("Ana Ruiz, II", "Ana Ruiz II"),
        ("Smith, JR", "JR Smith"),
        ("Smith, JR, III", "JR Smith III"),
        ("De Souza, JD", "JD De Souza"),
        ("Tanaka, Ii", "Ii Tanaka"),
        ("Abdur Rahman, Md", "Md Abdur Rahman"),
        ("NGUYEN THI, VI", "VI NGUYEN THI"),
        ("Van Dyke, J.R.", "J.R. Van Dyke"),
        ("Rao, Anand V", "Anand V Rao"),
    ],
)
def test_a_suffix_ends_a_name_and_files_in_the_order_of_the_list_still_match(listed, name):
    roster = Roster(write_list(f'Name\n"{listed}"\n'))
    assert list(roster.people) == [name]
    assert roster.students_called(plain(listed)) == [name]


def test_a_file_may_lack_the_suffix_unless_that_is_another_students_name():
    roster = Roster(write_list('Name\n"Ruiz, Ana, Jr."\n"King Jr., Martin"\n"Doe, John, Jr."\n"Doe, John"\n'))
    assert roster.matched_by_id(["Ana Ruiz", "Martin King"]) == {
        "Ana Ruiz": "Ana Ruiz Jr.",
        "Martin King": "Martin King Jr.",
    }
    assert roster.students_called("John Doe") == ["John Doe"]


@pytest.mark.parametrize(
    "student",
    ['Wei "Will" Chen', *(f"A{sign}B" for sign in "<>:/\\|?*\t"), "Con", "aux.li", "COM1 .x", "Ana Jr.", ".."],
)
def test_windows_allows_the_names_of_a_students_files(student):
    for name in (f"{file_name(student)}.html", folder_name(student)):
        assert set(name).isdisjoint('<>:"/\\|?*\t')
        assert not name.endswith((".", " "))
        assert name.partition(".")[0].strip().upper() not in ("CON", "AUX", "COM1")


def test_an_allowed_name_is_the_name_of_its_files():
    assert [file_name(name) for name in ("Ana Ruiz Jr.", "Connor", "Con Li")] == ["Ana Ruiz Jr.", "Connor", "Con Li"]
