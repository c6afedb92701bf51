"""Written answers are marked in written.csv. No way of saving that file, or of grading again, loses a mark."""

import csv
import os
import shutil
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import NOTEBOOK, lines_of, raft_lab, succeed, waiting
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

TABLE = Path("hw/written.csv")
SETTINGS = f"""\
title = "Homework"
exercises = ["may-write"]
version = "{THIS_VERSION}"
seed = 7
deadline = 2026-10-05T23:59:00-05:00
[written]
why = "Why a fence?"
[late]
percent_per_day = 10
"""
ANSWERS = {
    "ada": 'A pause can be "longer", than any lease; =1+1\n\n- so a fence\n=2+2',
    "ben": '=HYPERLINK("http://example.invalid")',
    "cleo": "3/4",
    "007": "Zäune 中文",
}
MARKS = {"ada": "0.5", "ben": "1", "cleo": "1.5", "007": "0"}
MARKDOWN = {"cell_type": "markdown"}


def hand_in(answers, time="2026-10-05T12:00"):
    with zipfile.ZipFile("download.zip", "w") as archive:
        for student, text in answers.items():
            archive.writestr(f"{student}/{NOTEBOOK}", notebook([cell(answer_cell_of("why"), text) | MARKDOWN]))
    return succeed("grade", "hw", "download.zip", "--handed-in", time)


def save(lines, encoding="utf-8", **dialect):
    with TABLE.open("w", encoding=encoding, errors="replace", newline="") as file:
        writer = csv.DictWriter(file, list(lines[0]), **dialect)
        writer.writeheader()
        writer.writerows(lines)


def with_points(marks):
    """Return the table's lines, with these points in the empty cells."""
    return [line | {"points": line["points"] or marks.get(line["student"], "")} for line in lines_of(TABLE)]


def mark(marks):
    save(with_points(marks))
    return succeed("grade", "hw")


def has_reason(student, reason):
    return reason in waiting("hw").get(student, ())


def points():
    return {line["student"]: line["why"] for line in lines_of(Path("hw/grades.csv"))}


def edit_settings(old, new):
    file = Path("hw/assignment.toml")
    file.write_text(file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")


@pytest.fixture(scope="module")
def unmarked(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(tmp_path_factory.mktemp("unmarked"))
        Path("hw/students").mkdir(parents=True)
        Path("hw/assignment.toml").write_text(SETTINGS, encoding="utf-8")
        assert "fill in the points for 4 written answers in hw/written.csv" in hand_in(ANSWERS)
        return Path.cwd()


@pytest.fixture(autouse=True)
def _own_copy(unmarked, tmp_path, monkeypatch):
    monkeypatch.chdir(shutil.copytree(unmarked, tmp_path / "copy"))


def test_no_answer_can_become_a_formula_or_a_date_whatever_the_delimiter():
    for line in lines_of(TABLE):
        assert line["answer"].startswith("“")
        assert not any(
            part.lstrip(' "').startswith(("=", "-")) for part in line["answer"].replace(";", "\n").split("\n")
        )


def test_a_table_that_libreoffice_has_sorted_and_saved_gives_its_points():
    saved = (Path(__file__).with_name("exports") / "written-libreoffice.csv").read_bytes()
    TABLE.write_bytes(saved)

    said = succeed("grade", "hw")

    assert points() == {"007": "0.5", "ada": "1", "ben": "1.5", "cleo": "2"}
    assert "4 written answers have got your points." in said
    assert "grades have changed" not in said
    assert "gives 1.5 points: Schön; but &#34;why&#34;, then?" in Path("hw/reports/ben.html").read_text("utf-8")

    hand_in({"dan": "A fence."})  # with a dot, a German spreadsheet would turn 1.5 into a date
    assert '"1,5";"3"' in TABLE.read_text(encoding="utf-8")


@pytest.mark.parametrize(("encoding", "delimiter"), [("cp1252", ";"), ("mac_roman", ","), ("utf-16", "\t")])
def test_the_forms_of_excel_give_the_same_points(encoding, delimiter):
    lines = [line | {"student": line["student"].lstrip("0"), "marker": "Jo"} for line in with_points(MARKS)]
    save([{title.title(): line[title] for title in reversed(line)} for line in lines], encoding, delimiter=delimiter)

    assert "written.csv is not in UTF-8" in raft_lab("grade", "hw").text
    succeed("grade", "hw", "--encoding", encoding)

    assert points() == MARKS
    assert all(text in TABLE.read_text(encoding="utf-8") for text in ("Zäune 中文", "Jo"))


def test_a_table_that_lacks_nothing_is_not_written_again():
    save(with_points(MARKS))
    typed = TABLE.read_bytes()
    succeed("grade", "hw")
    assert TABLE.read_bytes() == typed


def test_a_header_that_was_sorted_in_among_the_lines_costs_no_mark():
    lines = with_points(MARKS)
    with TABLE.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(sorted([list(lines[0]), *(list(line.values()) for line in lines)]))
    succeed("grade", "hw")
    assert points() == MARKS == {line["student"]: line["points"] for line in lines_of(TABLE)}


def test_only_a_dash_removes_a_comment():
    for comment, is_on_the_page in [("Well put", True), ("", True), ("-", False)]:
        save([line | {"comment": comment} for line in with_points(MARKS)])
        assert "Nothing has changed" not in succeed("grade", "hw")
        assert ("Well put" in Path("hw/reports/ada.html").read_text(encoding="utf-8")) == is_on_the_page


def test_a_mark_that_counts_again_because_of_an_extension_is_listed_with_that_cause():
    hand_in({"dan": "A fence."}, "2026-10-09T09:00")
    mark({**MARKS, "dan": "3"})
    edit_settings("[late]", "[late]\nlast_day = 1")
    assert "the rules for late work have changed" in succeed("grade", "hw")
    edit_settings("[late]", "[extensions]\ndan = 2026-10-10\n[late]")
    assert "0 -> 3   an extension until 10 October" in succeed("grade", "hw")


def test_the_copies_of_two_markers_add_up_and_a_lost_table_comes_back():
    first, second = with_points({"ada": "0.5", "ben": "1"}), with_points({"cleo": "1.5", "007": "0"})
    for copy in (first, second):
        save(copy)
        said = succeed("grade", "hw")
    assert points() == MARKS
    assert "lacked your earlier points or comments for ada, ben" in said

    TABLE.unlink()
    succeed("grade", "hw")
    shutil.rmtree("hw/.saved")
    succeed("grade", "hw")
    assert points() == MARKS


@pytest.mark.parametrize(("in_older_copy", "waits"), [("1", False), ("", False), ("0.5", True)])
def test_an_older_copy_undoes_no_newer_mark(in_older_copy, waits):
    """Points that the answer never had may be a second marker's, so the instructor must choose."""
    older_copy = with_points(MARKS | {"ben": in_older_copy})
    mark(MARKS)
    save([line | {"points": "2"} if line["student"] == "ben" else line for line in lines_of(TABLE)])
    succeed("grade", "hw")

    save(older_copy)
    succeed("grade", "hw")
    assert has_reason("ben", "typed") == waits
    assert points()["ben"] == "2"

    save([line | {"points": "0.5"} if line["student"] == "ben" else line for line in lines_of(TABLE)])
    succeed("grade", "hw")
    assert not has_reason("ben", "typed")
    assert points()["ben"] == "0.5"


def test_a_second_marker_does_not_replace_the_first_one_unasked():
    second = with_points({"ben": "0.5", "cleo": "1.5"})
    mark({"ada": "3", "ben": "2"})
    save(second)
    succeed("grade", "hw")
    assert has_reason("ben", "typed")
    assert (points()["ben"], points()["cleo"]) == ("2", "1.5")


def test_the_penalty_applies_to_the_table_but_not_to_a_correction():
    hand_in({"dan": "A fence.", "eve": "A fence."}, "2026-10-07T09:00")
    assert lines_of(TABLE)[-1]["note"] == "2 days late. grade takes off 20%."

    succeed("correct", "hw", "eve", "why", 2)
    said = mark({**MARKS, "dan": "3", "eve": "3"})

    assert (points()["dan"], points()["eve"]) == ("2.4", "2")
    assert "Your corrections count instead of the points in written.csv for: eve." in said


@pytest.mark.parametrize(("counts", "final_points"), [("best", "1.5"), ("latest", "1")])
def test_a_changed_answer_waits_and_an_unchanged_one_keeps_its_mark(counts, final_points):
    edit_settings("seed", f'counts = "{counts}"\nseed')
    mark(MARKS)

    said = hand_in({"ada": ANSWERS["ada"].replace("\n", "\r\n "), "cleo": "Tokens."}, "2026-10-05T13:00")

    assert points() == MARKS
    assert "1 written answer in" in said
    assert "1 answer waits for your points" in Path("hw/reports/index.html").read_text(encoding="utf-8")
    assert has_reason("cleo", "written")
    assert lines_of(TABLE)[-1]["note"] == "Another version of this answer has 1.5 points."

    mark({"cleo": "1"})
    assert points()["cleo"] == final_points
    assert not has_reason("cleo", "written")


def test_marks_outlast_a_class_list_with_other_names_and_a_download_that_is_withdrawn():
    mark(MARKS)
    Path("class.csv").write_text("Name,Login\nAda Lovelace,ada\nBen Ott,ben\n", encoding="utf-8")
    succeed("grade", "hw", "--roster", "class.csv")
    assert points() == {"Ada Lovelace": "0.5", "Ben Ott": "1", "cleo": "1.5", "007": "0"}

    shutil.rmtree("hw/downloads")
    succeed("grade", "hw")
    assert {line["note"] for line in lines_of(TABLE)} == {"This answer does not count now."}
    hand_in({"ada": ANSWERS["ada"], "dan": ANSWERS["cleo"]})
    assert (points()["Ada Lovelace"], points()["dan"]) == ("0.5", "0")


def test_a_new_weight_keeps_the_points_and_says_so():
    mark(MARKS)
    edit_settings("[late]", "[points]\nwhy = 6\n[late]")
    assert "You have marked why out of 3, and now it is worth 6." in succeed("grade", "hw")
    assert points() == MARKS


SLIPS = {
    "a date": ({"points": "01. Mai"}, "the line for ada and why has '01. Mai' as its points"),
    "too many": ({"points": "4"}, "gives 4 points, but the question is worth 3"),
    "a formula": ({"comment": "#NAME?"}, "Begin a comment with a word"),
    "a line of one's own": ({"id": ""}, "has the points 0.5, but no id"),
    "a partial sort": ({"student": "ben"}, "sort all columns together"),
}


@pytest.mark.parametrize(("cells", "message"), SLIPS.values(), ids=SLIPS)
def test_a_slip_is_named_and_the_table_stays(cells, message):
    save([line | cells if line["student"] == "ada" else line for line in with_points(MARKS)])
    typed = TABLE.read_bytes()

    outcome = raft_lab("grade", "hw")

    assert outcome.exit_code == 1
    assert message in outcome.text
    assert TABLE.read_bytes() == typed


def test_marks_that_were_saved_as_a_workbook_are_not_overlooked():
    TABLE.with_suffix(".xlsx").write_bytes(b"PK")
    os.utime(TABLE, (0, 0))
    assert "hw/written.xlsx is newer than hw/written.csv, but it is not read" in succeed("grade", "hw")
