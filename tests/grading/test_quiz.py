"""An instructor hands out a quiz, students fill in their sheets in all sorts of ways, and the grader replays them."""

import csv
import json
import os
import re
import shutil
import subprocess
import sys
import unicodedata
from pathlib import Path
from typing import NamedTuple

import nbformat
import pytest

from grading.quizzes import SECRET, filled_in
from grading.term_files import DEADLINE, succeed, write_assignment
from raft_lab import RaftLabError
from raft_lab.cli import main
from raft_lab.course.quiz.codes import codes_in
from raft_lab.game.personal.puzzle import PersonalPuzzle
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.quiz import marking, replay
from raft_lab.tools.grading.quiz.handing_out import Sheet, assign_quiz
from raft_lab.tools.grading.quiz.owners import Owners
from raft_lab.tools.grading.quiz.secret import Secret, create_secret, read_secret
from raft_lab.tools.grading.quiz.sheets import NAME, sheet
from raft_lab.tools.grading.results import TOO_LATE, Mark
from raft_lab.tools.grading.submissions.submission import submissions

pytestmark = pytest.mark.slow

CLASS = "Name,Email\nAda Lovelace,ada@uni.edu\nKim Lee,kim@uni.edu\nKim Lee,lee@uni.edu\n"


class Quiz(NamedTuple):
    folder: Path
    ada: Sheet
    kim: Sheet
    other_kim: Sheet


@pytest.fixture(scope="module")
def quiz(tmp_path_factory) -> Quiz:
    folder = tmp_path_factory.mktemp("quiz")
    (folder / "class.csv").write_text(CLASS, encoding="utf-8")
    (folder / "secret.txt").write_text(SECRET, encoding="utf-8")
    return Quiz(folder, *assign_quiz(ClassList(folder / "class.csv"), folder))


def solutions(own: Sheet) -> list[str]:
    return [solved.solution for solved in own.puzzles]


def marks_in(folder: Path, quiz: Quiz) -> tuple[Mark, ...]:
    """Return the marks of the first submission in a folder."""
    roster = Roster(quiz.folder / "class.csv")
    owners = Owners(roster, read_secret(quiz.folder))
    return marking.mark_quiz(submissions(folder, [NAME]), owners, roster)[0].marks


def edit(file: Path, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, replacement, file.read_text(encoding="utf-8"), count=1)
    assert count
    file.write_text(text, encoding="utf-8")


def grade(quiz: Quiz, folder: Path, *options: object, **settings: object) -> int:
    """Grade `folder/in`. The folder becomes an assignment, and gets those files of the quiz that it lacks."""
    for name in ("class.csv", "secret.txt", "handout.csv"):
        if not (folder / name).exists():
            shutil.copy(quiz.folder / name, folder)
    shutil.copytree(quiz.folder / "students", folder / "students", dirs_exist_ok=True)
    write_assignment(folder, title="Quiz", quiz=True, class_list="class.csv", **settings)
    return main(list(map(str, ["grade", folder, folder / "in", *options])))


def table(file: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(file.read_text(encoding="utf-8-sig").splitlines()))


# --- Handing out ---


def test_the_first_code_of_version_1_stays_as_it_is(quiz):
    """If this fails, sheets that were handed out can no longer be graded. Raise `VERSION` in `codes.py`."""
    code = codes_in(quiz.ada.file.read_text(encoding="utf-8"))[0]
    assert code[:4] == (1, "8c82126d", "4fdb299ed1f60315", "7787a773e16a006af808")


def test_a_sheet_states_the_moves_and_has_neither_a_solution_nor_the_secret(quiz):
    text = quiz.ada.file.read_text(encoding="utf-8")
    readable = text + " ".join(str(code.puzzle()) for code in codes_in(text))
    assert text.count("at most 4 moves") == 4
    assert not any(hidden in readable for hidden in [*solutions(quiz.ada), SECRET.split("-")[4]])


def test_a_sheet_is_a_valid_notebook_whatever_the_name(quiz):
    notebook = json.loads(sheet("<b>$x$ *Ada*", codes_in(quiz.ada.file.read_text(encoding="utf-8"))))
    nbformat.validate(notebook)
    heading = notebook["cells"][0]["source"][0]
    assert heading == "# Raft quiz for &#60;b&#62;<span>&#36;</span>x<span>&#36;</span> &#42;Ada&#42;\n"


def test_the_instructor_gets_a_list_and_a_key(quiz):
    assert table(quiz.folder / "handout.csv")[1] == {
        "student": "Kim Lee (kim@uni.edu)",
        "Email": "kim@uni.edu",
        "file": "Kim Lee_kim@uni.edu_raft-quiz.ipynb",
    }
    assert [row["a solution"] for row in table(quiz.folder / "key.csv")][:3] == solutions(quiz.ada)


@pytest.mark.nightly
def test_a_late_student_is_added_and_a_lost_sheet_comes_back_unchanged(quiz, tmp_path, capsys):
    out = shutil.copytree(quiz.folder, tmp_path / "quiz")
    (out / "students" / quiz.ada.file.name).unlink()
    (tmp_path / "class.csv").write_text(CLASS.replace("\n", "\nLate: Comer?,late@uni.edu\n", 1), encoding="utf-8")

    assert main(["assign", str(out), "--quiz", "--roster", str(tmp_path / "class.csv")]) == 0

    assert "4, of which 2 are new" in capsys.readouterr().out
    assert (out / "students" / quiz.ada.file.name).read_bytes() == quiz.ada.file.read_bytes()
    assert (out / "students" / "Late Comer_late@uni.edu_raft-quiz.ipynb").exists()
    assert table(out / "key.csv")[3:] == table(quiz.folder / "key.csv")


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("Name,Email\nZoë Ng,zoe@uni.edu", "E-mail;ID;Student\nx@uni.edu;1;Zoë Ng\nZOE@uni.edu ;2;Ng, Zoe"),
        ("Name,ID\nZoë Ng,0040102", "ID,Name\n7,Bo Li\n40102.0,Zoë Ng"),
        ("Name,ID,Login\nZoë Ng,40102,zng", "Login,ID,Name\nzng,40102,Zoë Ng"),
        ("Name,School ID\nZoë Ng,9", "Name,School ID\nBo Li,9\nZoë Ng,9"),
        ("Name\nZoë Ng", unicodedata.normalize("NFD", 'Name\r\nBo Li\r\n"NG,  Zoë"')),
        ("Name\nZoë Ng", "Last name,First name\nNg,Zoë"),
    ],
)
def test_a_students_puzzles_do_not_depend_on_the_form_of_the_list_or_on_other_rows(first, second, tmp_path):
    def tag_of_last_student(text: str) -> str:
        (tmp_path / "class.csv").write_bytes(text.encode())
        class_list = ClassList(tmp_path / "class.csv")
        return Owners(class_list, Secret(b"key")).tag_of(list(class_list.people)[-1])

    assert tag_of_last_student(first) == tag_of_last_student(second)


def test_two_students_never_get_the_same_puzzles(tmp_path):
    (tmp_path / "class.csv").write_text("Name\nZoë Ng\nNg Zoe", encoding="utf-8")
    with pytest.raises(RaftLabError, match="would get the same puzzles"):
        Owners(ClassList(tmp_path / "class.csv"), Secret(b"key"))


def test_each_new_secret_is_different_and_private(tmp_path):
    for name in ("one", "other"):
        (tmp_path / name).mkdir()
        create_secret(tmp_path / name / "secret.txt")
    assert read_secret(tmp_path / "one").quiz_tag != read_secret(tmp_path / "other").quiz_tag
    assert os.name == "nt" or (tmp_path / "one/secret.txt").stat().st_mode & 0o077 == 0


def test_a_secret_survives_an_editor(quiz, tmp_path):
    (tmp_path / "secret.txt").write_bytes(f"Quiz 1\r\n {SECRET.upper()} \r\n".encode("utf-8-sig"))
    assert read_secret(tmp_path).quiz_tag == read_secret(quiz.folder).quiz_tag


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("hunter2", "could be guessed"),
        (SECRET.replace("6b1f", "6b1e"), "it was changed"),
        (SECRET.replace("quiz-1", "quiz-2"), "another version"),
    ],
)
def test_a_chosen_or_damaged_secret_is_refused(text, said, tmp_path):
    (tmp_path / "secret.txt").write_text(text, encoding="utf-8")
    with pytest.raises(RaftLabError, match=said):
        read_secret(tmp_path)


def test_sheets_whose_secret_is_lost_are_not_mixed_with_new_ones(quiz, tmp_path):
    out = shutil.copytree(quiz.folder, tmp_path / "quiz")
    (out / "secret.txt").unlink()
    with pytest.raises(RaftLabError, match="Restore that file"):
        assign_quiz(ClassList(out / "class.csv"), out)
    create_secret(out / "secret.txt")
    with pytest.raises(RaftLabError, match="is not a sheet of this quiz"):
        assign_quiz(ClassList(out / "class.csv"), out)


def test_a_name_that_the_locale_cannot_write_stops_the_command_at_once(tmp_path, monkeypatch):
    (tmp_path / "class.csv").write_text("Name\nZoë Ng", encoding="utf-8")
    monkeypatch.setattr(os, "fsencode", lambda name: str(name).encode("ascii"))
    with pytest.raises(RaftLabError, match=r"Zoë Ng.*PYTHONUTF8=1"):
        assign_quiz(ClassList(tmp_path / "class.csv"), tmp_path / "quiz")
    assert not (tmp_path / "quiz").exists()


def test_a_sheet_that_the_instructor_has_played_is_not_handed_out(quiz, tmp_path):
    out = shutil.copytree(quiz.folder, tmp_path / "quiz")
    filled_in(quiz.ada.file, out / "students", solutions(quiz.ada))
    with pytest.raises(RaftLabError, match="has moves in it"):
        assign_quiz(ClassList(out / "class.csv"), out)


@pytest.mark.parametrize(
    ("command", "said"),
    [
        ("assign out --quiz", "needs both --quiz and --roster"),
        ("assign out --quiz --roster class.csv --seed 7", "leave out --seed"),
    ],
)
def test_a_wrong_command_is_explained(command, said, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert main(command.split()) == 1
    assert said in capsys.readouterr().err


# --- Moves ---


@pytest.mark.parametrize("typed", [False, True])
def test_played_and_typed_solutions_count(quiz, tmp_path, typed):
    filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada), typed=typed)
    assert [(mark.points, mark.shown) for mark in marks_in(tmp_path, quiz)] == [(3, "")] * 3


@pytest.mark.parametrize(
    "form", ["moves = '{}',", "moves=“{}”,", "moves={},", 'moves="""\n{}\n""",  # done', 'moves=""{},', 'moves=["{}"]']
)
def test_typed_moves_count_even_if_the_cell_cannot_run(quiz, tmp_path, form):
    file = filled_in(quiz.ada.file, tmp_path, ["", "", ""])
    notebook = json.loads(file.read_text(encoding="utf-8"))
    cell = notebook["cells"][2]
    cell["source"] = "".join(cell["source"]).replace('moves="",', form.format(solutions(quiz.ada)[0].upper()))
    file.write_text(json.dumps(notebook), encoding="utf-8")
    assert marks_in(tmp_path, quiz)[0].passed


@pytest.mark.parametrize(
    "retyped",
    [
        lambda line: line.replace("tear", "cut off").replace(" to ", " => "),
        lambda line: " ".join(f"{number}) {move}" for number, move in enumerate(line.split(", "), start=1)),
    ],
)
def test_typed_moves_count_in_other_spellings(quiz, tmp_path, retyped):
    filled_in(quiz.ada.file, tmp_path, list(map(retyped, solutions(quiz.ada))), typed=True)
    assert [(mark.points, mark.shown) for mark in marks_in(tmp_path, quiz)] == [(3, "")] * 3


def test_typed_moves_count_in_a_cell_that_was_turned_into_markdown(quiz, tmp_path):
    edit(filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada), typed=True), '"code"', '"markdown"')
    assert marks_in(tmp_path, quiz)[0].passed


def test_mistyped_moves_wait_and_a_sheet_without_moves_does_not(quiz, tmp_path, capsys):
    filled_in(quiz.ada.file, tmp_path / "in", ["timr S1", "", ""], typed=True)
    filled_in(quiz.kim.file, tmp_path / "in", ["", "", ""])
    assert grade(quiz, tmp_path) == 0
    said = capsys.readouterr().out
    assert re.search(r"Ada Lovelace +untested +0 of 9 .*quiz-puzzle-1", said)
    assert [row["Quiz"] for row in table(tmp_path / "gradebook.csv")] == ["0"]  # Kim's
    assert "what the student meant: “timr S1”; quiz-puzzle-2" in table(tmp_path / "grades.csv")[0]["remarks"]


@pytest.mark.parametrize(
    ("kind", "form"), [("code", 'moves="{}"'), ("code", "# {}"), ("markdown", "For puzzle 1:\n\n{}"), ("raw", "{}")]
)
def test_moves_in_an_extra_cell_are_quoted_for_the_unsolved_puzzle(quiz, tmp_path, kind, form):
    first, *others = solutions(quiz.ada)
    file = filled_in(quiz.ada.file, tmp_path, ["", *others], typed=True)
    assert not any(mark.needs_a_look() for mark in marks_in(tmp_path, quiz))
    notebook = json.loads(file.read_text(encoding="utf-8"))
    notebook["cells"].append({"cell_type": kind, "metadata": {}, "source": form.format(first)})
    file.write_text(json.dumps(notebook), encoding="utf-8")
    marks = marks_in(tmp_path, quiz)
    assert [(mark.points, mark.shown) for mark in marks] == [(0, marking.STRAY.format(first)), (3, ""), (3, "")]


def test_moves_under_a_misspelled_keyword_are_quoted(quiz, tmp_path):
    edit(filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada), typed=True), r"    moves=", "    move=")
    assert solutions(quiz.ada)[0] in marks_in(tmp_path, quiz)[0].shown


def test_a_page_that_was_exported_from_the_sheet_counts(quiz, tmp_path):
    import nbconvert

    file = filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada))
    page, _ = nbconvert.HTMLExporter().from_filename(str(file))
    file.unlink()
    file.with_suffix(".html").write_text(page, encoding="utf-8")
    assert [(mark.points, mark.shown) for mark in marks_in(tmp_path, quiz)] == [(3, "")] * 3


@pytest.mark.parametrize(
    ("line", "summary", "found"),
    [
        ("", replay.NO_MOVES, ""),
        ("tear S1, Ben to S1", replay.NOT_REACHED, "this was still to do: Get Ben a ticket from S2."),
        ("tear S1, Ben to S2", replay.IMPOSSIBLE, "Move 2, “Ben to S2”, is not possible. S2 is not in charge"),
        ("tear S9", replay.UNREADABLE, "'tear S9' is not a move here"),
        ("tear S1, join, tear S3, timer S2, Ben to S2", replay.TOO_LONG, "only after move 5"),
        ("tear S1, tear S3, timer S2, Ben to S2, join", replay.SOLVED, ""),
    ],
)
def test_a_mark_says_why(line, summary, found):
    mark = replay.replayed(PersonalPuzzle.read("old-leader||ticket:Ben:S2"), 1, line)
    assert (mark.summary, mark.passed) == (summary, summary == replay.SOLVED)
    assert found in mark.found


def test_many_guesses_are_not_all_tried(quiz, tmp_path):
    for number in range(marking.MAX_LINES):
        filled_in(quiz.ada.file, tmp_path, [f"guess {number}", "", ""], name=f"Ada Lovelace/{number}.ipynb")
    filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada), name="Ada Lovelace/last.ipynb")
    mark = marks_in(tmp_path, quiz)[0]
    assert (mark.points, mark.shown) == (0, marking.TOO_MANY)


def test_more_hand_ins_give_no_more_guesses(quiz, tmp_path):
    lines = [[f"guess {number}", "", ""] for number in range(marking.MAX_LINES)] + [solutions(quiz.ada)]
    hand_ins = []
    for day, moves in enumerate(lines, start=1):
        name = f"12-5 - Ada Lovelace - {day} October 2026 930 AM/quiz.ipynb"
        filled_in(quiz.ada.file, tmp_path / str(day), moves, name=name)
        hand_ins += submissions(tmp_path / str(day), [NAME])
    roster = Roster(quiz.folder / "class.csv")
    latest, *_ = marking.mark_quiz(hand_ins[::-1], Owners(roster, read_secret(quiz.folder)), roster)
    assert [(mark.passed, mark.shown) for mark in latest.marks] == [(False, marking.TOO_MANY), (True, ""), (True, "")]


# --- Sheets that are not as they were handed out ---


def test_the_sheet_of_another_student_earns_nothing_and_is_named(quiz, tmp_path):
    filled_in(quiz.kim.file, tmp_path, solutions(quiz.kim), name=quiz.other_kim.file.name)
    for mark in marks_in(tmp_path, quiz):
        assert mark.points == 0
        assert "made for Kim Lee (kim@uni.edu). The moves solve that puzzle." in mark.shown


def test_only_the_instructor_learns_whose_sheet_it_is(quiz, tmp_path):
    filled_in(quiz.kim.file, tmp_path / "in", solutions(quiz.kim), name=quiz.ada.file.name)
    assert grade(quiz, tmp_path, "--gradescope", tmp_path / "scope", "--import-anyway", "untested") == 0
    assert "made for Kim Lee" in (tmp_path / "grades.csv").read_text(encoding="utf-8")
    for name in ("reports/Ada Lovelace.html", "scope/Ada Lovelace/results.json"):
        text = (tmp_path / name).read_text(encoding="utf-8")
        assert "from another sheet" in text
        assert "kim@uni.edu" not in text


def test_the_own_sheet_does_not_hide_that_of_another_student(quiz, tmp_path):
    filled_in(quiz.ada.file, tmp_path / "in", solutions(quiz.ada))
    filled_in(quiz.kim.file, tmp_path / "in", [solutions(quiz.kim)[0], "", ""], name="ada@uni.edu.ipynb")
    assert grade(quiz, tmp_path) == 0
    ada = table(tmp_path / "grades.csv")[0]
    assert (ada["points"], ada["remarks"].count("made for Kim Lee")) == ("9", 3)


def test_an_easier_puzzle_in_the_code_earns_nothing_and_is_named(quiz, tmp_path):
    file = filled_in(quiz.ada.file, tmp_path, ["Ben to S1", "", ""])
    easy = read_secret(quiz.folder).sealed(PersonalPuzzle.read("old-leader||ticket:Ben:S1"), "", 1)
    edit(file, codes_in(file.read_text(encoding="utf-8"))[0].content, easy.content)
    mark = marks_in(tmp_path, quiz)[0]
    assert (mark.points, mark.shown, mark.expected) == (0, marking.CHANGED, quiz.ada.puzzles[0].puzzle.goal.text)


@pytest.mark.parametrize(("pattern", "damaged"), [(r"quiz1-1-[\w=-]+", "oops"), ("quiz1-1-", "quiz1-1-x")])
def test_a_puzzle_with_a_damaged_code_is_made_again_from_the_secret(quiz, tmp_path, pattern, damaged):
    edit(filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada)), pattern, damaged)
    mark = marks_in(tmp_path, quiz)[0]
    assert (mark.points, mark.shown) == (3, marking.CHANGED)


def test_a_puzzle_of_another_quiz_is_named(quiz, tmp_path):
    edit(filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada)), r"quiz1-1-\w+-\w+", "quiz1-1-0123abcd-4567")
    assert [(mark.points, mark.shown) for mark in marks_in(tmp_path, quiz)][:2] == [(0, marking.OTHER_QUIZ), (3, "")]


def test_a_submission_that_matches_nobody_says_whose_sheet_it_is(quiz, tmp_path):
    filled_in(quiz.ada.file, tmp_path, solutions(quiz.ada), name="countess.ipynb")
    mark = marks_in(tmp_path, quiz)[0]
    assert (mark.points, mark.summary) == (0, marking.NOT_LISTED)
    assert "made for Ada Lovelace" in mark.shown


def test_a_wrong_secret_or_class_list_stops_the_command(quiz, tmp_path, capsys):
    filled_in(quiz.ada.file, tmp_path / "in", solutions(quiz.ada))
    create_secret(tmp_path / "secret.txt")
    assert grade(quiz, tmp_path) == 1
    assert "made with another secret" in capsys.readouterr().err

    shutil.copy(quiz.folder / "secret.txt", tmp_path)
    (tmp_path / "class.csv").write_text("Name\nBo Li", encoding="utf-8")
    (tmp_path / "in" / quiz.ada.file.name).rename(tmp_path / "in/Bo Li.ipynb")
    assert grade(quiz, tmp_path) == 1
    assert "the same email addresses or IDs" in capsys.readouterr().err
    assert not (tmp_path / "grades.csv").exists()


def test_one_sheet_of_last_week_does_not_hide_that_the_secret_is_last_weeks(quiz, tmp_path, capsys):
    for own in (quiz.ada, quiz.kim, quiz.other_kim):
        file = filled_in(own.file, tmp_path / "in", solutions(own))
        if own is not quiz.ada:
            for place in "123":
                edit(file, rf"quiz1-{place}-\w+-\w+", f"quiz1-{place}-0123abcd-4567")
    assert grade(quiz, tmp_path) == 1
    assert "2 of 3 submissions have only sheets that were made with another secret" in capsys.readouterr().err


# --- Class lists that have changed ---


def test_a_student_with_a_new_address_keeps_the_sheet_and_its_points(quiz, tmp_path, capsys):
    out = shutil.copytree(quiz.folder, tmp_path / "quiz")
    (out / "class.csv").write_text(CLASS.replace("ada@", "countess@"), encoding="utf-8")
    assert not any(own.is_new for own in assign_quiz(ClassList(out / "class.csv"), out))
    edit(filled_in(quiz.ada.file, tmp_path / "in", solutions(quiz.ada)), r"quiz1-1-[\w=-]+", "")

    shutil.copy(out / "class.csv", tmp_path)
    for folder in (quiz.folder, out):  # with the old handout, and with the new one
        shutil.copy(folder / "handout.csv", tmp_path)
        assert grade(quiz, tmp_path) == 0
        assert table(tmp_path / "grades.csv")[0]["points"] == "9"
        assert "in handout.csv identify them: Ada Lovelace." in capsys.readouterr().out


@pytest.mark.parametrize(
    "rows",
    [
        "Ada Lovelace,one@uni.edu\nAda Lovelace,other@uni.edu",
        "Ada Lovelace,kim@uni.edu",  # this student already has a sheet
    ],
)
def test_the_handout_never_gives_a_sheet_to_a_namesake(quiz, tmp_path, rows):
    (tmp_path / "class.csv").write_text(f"Name,Email\n{rows}", encoding="utf-8")
    owners = Owners(ClassList(tmp_path / "class.csv"), read_secret(quiz.folder), quiz.folder)
    assert owners.student_with(codes_in(quiz.ada.file.read_text(encoding="utf-8"))[0].owner) is None


def test_sheets_that_drop_out_of_the_key_are_named(quiz, tmp_path, capsys):
    out = shutil.copytree(quiz.folder, tmp_path / "quiz")
    (out / "class.csv").write_text(CLASS.replace("Ada Lovelace,ada@uni.edu\n", ""), encoding="utf-8")
    assert main(["assign", str(out), "--quiz", "--roster", str(out / "class.csv")]) == 0
    assert f"leave them out: {quiz.ada.file.name}." in capsys.readouterr().out


# --- Results ---


def test_the_results_reach_the_table_the_reports_and_the_gradebook(quiz, tmp_path, capsys):
    filled_in(quiz.ada.file, tmp_path / "in", [*solutions(quiz.ada)[:2], "<script>"])
    edit(filled_in(quiz.kim.file, tmp_path / "in", solutions(quiz.kim)), r"quiz1-1-[\w=-]+", "")
    (tmp_path / "in" / quiz.other_kim.file.name).write_text("{", encoding="utf-8")
    correction = {"student": "ada@uni.edu", "task": "quiz-puzzle-3", "points": 1}

    assert grade(quiz, tmp_path, corrections=[correction]) == 0

    said = capsys.readouterr().out
    assert re.search(r"Kim Lee \(kim@uni.edu\) +untested +9 of 9 .*quiz-puzzle-1", said)
    assert re.search(r"Kim Lee \(lee@uni.edu\) +file +no grade .*could not be read", said)
    assert "does not know" not in said
    assert [row["points"] for row in table(tmp_path / "grades.csv")] == ["7", "9", "0"]
    assert [row["Quiz"] for row in table(tmp_path / "gradebook.csv")] == ["7"]  # Kim's changed sheet waits
    report = (tmp_path / "reports" / "Ada Lovelace.html").read_text(encoding="utf-8")
    assert all(text in report for text in ["Puzzle 2. Cheat one customer", "Your moves:", "“&lt;script&gt;”"])
    assert SECRET.split("-")[4] not in report


def test_a_download_is_graded_with_the_list_of_its_platform_and_a_deadline(quiz, tmp_path):
    (tmp_path / "class.csv").write_text(
        'Student,ID,SIS Login ID,Section\n"Lovelace, Ada",11,ADA@uni.edu,A\n"Lee, Kim",12,kim@uni.edu,A\n',
        encoding="utf-8",
    )
    for own, name in [(quiz.ada, "lovelaceada_11_501"), (quiz.kim, "leekim_LATE_12_502")]:
        filled_in(own.file, tmp_path / "in", solutions(own), name=f"{name}_{own.file.name}")

    assert grade(quiz, tmp_path, deadline=DEADLINE) == 0

    assert [row["points"] for row in table(tmp_path / "grades.csv")] == ["9", "0"]
    assert TOO_LATE in (tmp_path / "reports/Kim Lee.html").read_text(encoding="utf-8")


@pytest.mark.skipif(os.name != "posix", reason="lessons are graded on Linux or macOS")
def test_a_sheet_among_the_homework_is_named(quiz, tmp_path):
    filled_in(quiz.ada.file, tmp_path / "in", ["", "", ""])
    (tmp_path / "in/bob").mkdir()  # a download with nothing but sheets would be refused
    assert "To grade a quiz" in succeed("grade", write_assignment(tmp_path, exercises=["tally"]), tmp_path / "in")


def test_gradescope_gets_the_result_of_the_student_and_not_of_the_last_one_on_the_list(quiz, tmp_path):
    filled_in(quiz.ada.file, tmp_path / "in", solutions(quiz.ada))
    assert grade(quiz, tmp_path, "--student", "ada@uni.edu", "--gradescope", tmp_path / "results") == 0
    assert json.loads((tmp_path / "results" / "results.json").read_text(encoding="utf-8"))["score"] == 9


@pytest.mark.skipif(sys.platform != "linux", reason="other systems always allow accents in file names")
def test_a_report_that_the_locale_cannot_name_is_explained(quiz, tmp_path):
    filled_in(quiz.ada.file, tmp_path / "in", solutions(quiz.ada))
    (tmp_path / "class.csv").write_text(f"{CLASS}Zoë Ng,zoe@uni.edu\n", encoding="utf-8")
    shutil.copy(quiz.folder / "secret.txt", write_assignment(tmp_path / "quiz", quiz=True, class_list="../class.csv"))
    only_ascii = os.environ | {"LC_ALL": "C", "PYTHONCOERCECLOCALE": "0", "PYTHONUTF8": "0"}
    command = [sys.executable, "-m", "raft_lab", "grade", "quiz", "in"]
    ended = subprocess.run(command, cwd=tmp_path, env=only_ascii, capture_output=True, text=True, check=False)
    assert ended.stderr.endswith("PYTHONUTF8=1, and run the command again\n")
