"""A grade is final only if its points are known. `exports/reported` has files with which version 2.0 was wrong."""

import csv
import json
import os
import shutil
import zipfile
from datetime import datetime
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.prepared_marks import use_prepared_marks
from grading.term_files import (
    DEADLINE,
    NOTEBOOK,
    RIGHT,
    WRONG,
    enter,
    lines_of,
    raft_lab,
    succeed,
    waiting,
    write_assignment,
)
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.classroom.dates import in_a_clear_form, read_date
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of, marker_of
from raft_lab.tools.grading.waiting import REASONS, Kind

REPORTED = Path(__file__).with_name("exports") / "reported"
ADA, BEN, CLEO = "Ada Okafor", "Ben Schmidt", "Cleo Marin"
TASK = "may-write"
JANUARY_5 = "2027-01-05T23:59+00:00"
PENALTY = {"percent_per_day": 10, "last_day": 3}
needs_a_sandbox = pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def clock(monkeypatch):
    """Return a function that sets the time of the next commands."""
    return lambda time: monkeypatch.setattr(held, "now", lambda: datetime.fromisoformat(time))


@pytest.fixture
def prepared(monkeypatch):
    use_prepared_marks(monkeypatch)


def assign(class_list="class.csv", **settings):
    write_assignment(title="HW", class_list="class.csv", release_answers=False, **settings)
    shutil.copyfile(REPORTED / class_list, "hw1/class.csv")


def assign_shift(class_list="class.csv", **settings):
    assign(class_list, lessons=["01"], part=1, **settings)


def grade(*words):
    return succeed("grade", "hw1", *words)


def imported():
    """Return the imported grades, in the order of the class list. The platforms' maximum is 10."""
    lines = [line for line in lines_of(Path("hw1/gradebook.csv")) if line.get("ID") != ""]
    return [line.get("Grade") or [*line.values()][-1] for line in lines]


def answered(code, *other_cells):
    return notebook([cell(GRADED[TASK].cell, code), *other_cells])


def download(files, name="all.zip"):
    with zipfile.ZipFile(name, "w") as archive:
        for path, text in files.items():
            archive.writestr(zipfile.ZipInfo(path), text)
    return name


def from_ada(name, upload=1, late=""):
    return f"okaforada_{late}1000_500{upload}_{name}"


# --- Answers in other places ---


@pytest.mark.slow
@needs_a_sandbox
def test_a_written_answer_in_a_pdf_waits_for_its_points():
    as_in_2_0 = (
        "Why is your rule for granting a vote safe? "
        "Name each condition that it checks, and say what could happen to Ben's ticket without it."
    )
    assign(exercises=["up-to-date"], written={"why-01": as_in_2_0})
    assert "written-answer.pdf" in grade(REPORTED / "1-answer-elsewhere")
    assert (waiting(), imported()) == ({ADA: ["file"]}, [])
    enter(ADA, "why-01", points="3")
    grade()
    assert (waiting(), imported()) == ({}, ["10"])


def text_cell(name, source):
    return cell(name, source) | {"cell_type": "markdown"}


def with_question(code=RIGHT[TASK], intro="Read this first.", above=(), below=""):
    solution = cell(GRADED[TASK].cell, code) | {"metadata": {"nbgrader": {"solution": True}}}
    question = [text_cell("q", f"Why?\n{marker_of('why')}"), text_cell(answer_cell_of("why"), below)]
    return notebook([text_cell("intro", intro), solution, *above, *question])


ELSEWHERE = {
    "in a new cell": {NOTEBOOK: with_question(above=[text_cell("new", "Because of the fence.")])},
    "in a new cell of code": {NOTEBOOK: with_question(above=[cell("new", "print('Because of the fence.')")])},
    "in our text": {NOTEBOOK: with_question(intro="Read this first. Because of the fence.")},
    "in a picture": {NOTEBOOK: with_question(above=[text_cell("new", "![](attachment:a.png)")])},
    "in a photo": {NOTEBOOK: with_question(), "photo.jpg": "JFIF"},
    "in a text": {NOTEBOOK: with_question(), "answer.txt": "Because of the fence."},
    "in a script": {NOTEBOOK: with_question(), "answer.py": "# Because of the fence.\nx = 1"},
    "in a document that it names": {NOTEBOOK: with_question(below="See the PDF."), "answer.pdf": "%PDF"},
    "in a document": {NOTEBOOK: with_question(), "answer.docx": "PK"},
    "without its question": {NOTEBOOK: answered(RIGHT[TASK])},
}


def grade_with_question(files):
    assign(exercises=[TASK], written={"why": "Why?"})
    Path("hw1/students", NOTEBOOK).write_text(with_question(code="pass"), encoding="utf-8")
    return grade(download({f"Ada Okafor/{name}": text for name, text in files.items()}))


@pytest.mark.parametrize("files", ELSEWHERE.values(), ids=ELSEWHERE)
def test_a_written_answer_that_may_be_elsewhere_waits(prepared, files):
    grade_with_question(files)
    assert "file" in waiting()[ADA]
    assert imported() == []


SKIPPED = {
    "untouched": with_question(),
    "a name in the answer's code": with_question(f"{RIGHT[TASK]}\n# Ada Okafor"),
    "a docstring in the answer's code": with_question(f'{RIGHT[TASK]}\n# More:\n"""Keeps old tokens out."""'),
    "a comment in other code": with_question(above=[cell("new", "# Ada Okafor")]),
}


@pytest.mark.parametrize("text", SKIPPED.values(), ids=SKIPPED)
def test_a_question_that_was_only_skipped_earns_a_final_zero(prepared, text):
    grade_with_question({NOTEBOOK: text})
    assert (waiting(), imported()) == ({}, ["5"])


@pytest.mark.parametrize(
    ("code", "other_file", "waits"),
    [(WRONG, "newer.ipynb", True), (RIGHT, "newer.ipynb", False), (WRONG, "printed.pdf", False)],
)
def test_an_unreadable_file_matters_only_if_it_may_have_a_better_answer(prepared, code, other_file, waits):
    assign(exercises=[TASK])
    grade(download({from_ada(NOTEBOOK): answered(code[TASK]), from_ada(other_file, 2): '{"cells": ['}))
    assert waiting() == ({ADA: ["file"]} if waits else {})


@pytest.mark.parametrize("written", [{}, {"why": "Why?"}], ids=["only code", "with a question"])
def test_a_missing_notebook_waits_and_is_called_missing(prepared, written):
    assign(exercises=["revisions", TASK], written=written)
    said = grade(download({from_ada(NOTEBOOK): answered(RIGHT[TASK])}))
    assert waiting() == {ADA: ["file"]}
    assert "06-etcd.ipynb is missing" in said


def test_a_missing_notebook_is_one_line_whose_zero_settles_all_its_tasks(prepared):
    assign(exercises=["revisions", "increment", TASK])
    grade(download({from_ada(NOTEBOOK): answered(RIGHT[TASK])}))
    assert [line["task or file"] for line in lines_of(Path("hw1/waiting.csv"))[1:]] == ["06-etcd.ipynb"]

    enter(ADA, points="3")
    assert "takes only 0 points" in raft_lab("grade", "hw1").text
    enter(ADA, points="0", comment="It never came")
    grade()
    assert waiting() == {}
    assert Path("hw1/assignment.toml").read_text(encoding="utf-8").count("It never came") == 2


def for_gradescope(text):
    Path("upload").mkdir(exist_ok=True)
    Path("upload", NOTEBOOK).write_text(text, encoding="utf-8")
    grade("upload", "--student", "me", "--gradescope", "results")
    return json.loads(Path("results/results.json").read_bytes())


@pytest.mark.slow
@needs_a_sandbox
def test_gradescope_gets_a_score_only_if_the_grade_is_final():
    assign(exercises=[TASK])
    damaged = for_gradescope(notebook([cell("mine", "max = 14"), cell(GRADED[TASK].cell, RIGHT[TASK])]))
    assert not {"score", "max_score"} & {*damaged, *damaged["tests"][0]}
    assert REASONS[Kind.UNTESTED] in damaged["output"]

    wrong = for_gradescope(answered(WRONG[TASK]))
    assert wrong["score"] == wrong["tests"][0]["score"] == 0
    assert {part["output_format"] for result in (damaged, wrong) for part in (result, *result["tests"])} == {"text"}


def test_gradescope_gets_no_score_without_a_notebook_that_may_have_points(prepared):
    assign(exercises=["revisions", TASK])
    assert "score" not in for_gradescope(answered(RIGHT[TASK]))


def test_the_other_part_of_a_lesson_is_not_mended_by_its_stamp(prepared):
    assign(exercises=[TASK], stamps=["0000aaaa"])
    part_1 = notebook([cell("shift", "# raft_lab assignment 1111bbbb")])
    said = grade(download({from_ada(NOTEBOOK): part_1}))
    assert waiting() == {ADA: ["file"]}
    assert "from another assignment" in said
    assert "1111bbbb" not in said

    grade(download({from_ada(NOTEBOOK, 2): part_1, from_ada("part-2.ipynb", 3): answered(WRONG[TASK])}, "both.zip"))
    assert (waiting(), imported()) == ({}, ["0"])


# --- Damaged progress ---


def test_damaged_keys_of_a_finished_shift_wait():
    assign_shift()
    grade(REPORTED / "8-damaged-keys")
    assert (waiting(), imported()) == ({BEN: ["untested"]}, [])


DAMAGE = {
    "in capitals": str.upper,
    "cut short": lambda key: key[:12],
    "without their values": lambda key: key.partition("_is_")[0].replace("lesson", "part"),
    "of another shift": lambda key: key.replace("voter", "votre"),
    "no texts": len,
}


@pytest.mark.parametrize("damaged", DAMAGE.values(), ids=DAMAGE)
def test_keys_that_cannot_be_read_wait(damaged):
    saved = json.loads(next((REPORTED / "3-late-mark").iterdir()).read_bytes())
    progress = saved["cells"][-1]["metadata"]
    progress["raft_lab_ticks"] = list(map(damaged, progress["raft_lab_ticks"]))
    assign_shift()
    grade(download({from_ada("01.ipynb"): json.dumps(saved)}))
    assert waiting() == {ADA: ["untested"]}


# --- Corrections ---


@pytest.mark.slow
@needs_a_sandbox
def test_a_slip_is_final_and_a_right_answer_after_its_correction_waits():
    assign(exercises=["up-to-date"])
    grade(REPORTED / "2-first")
    assert (waiting(), imported()) == ({}, ["0"])
    succeed("correct", "hw1", "Ada", "up-to-date", 1, "A bracket is missing")
    grade(REPORTED / "2-second")
    assert (waiting(), imported()) == ({ADA: ["correction"]}, [])
    enter(ADA, "up-to-date", points="2")
    grade()
    assert (waiting(), imported()) == ({}, ["10"])


@pytest.mark.parametrize(
    ("later", "waits"),
    [(answered(WRONG[TASK] + "\n"), True), ('{"cells": [', True), (answered(WRONG[TASK], cell("new", "")), False)],
    ids=["untested", "unreadable", "the same answer"],
)
def test_a_correction_does_not_hide_a_later_file_whose_points_are_unknown(prepared, later, waits):
    assign(exercises=[TASK])
    grade(download({from_ada(NOTEBOOK): answered(WRONG[TASK])}))
    succeed("correct", "hw1", "Ada", TASK, 1)
    grade(download({from_ada(NOTEBOOK, 2): later}, "later.zip"))
    assert waiting() == ({ADA: ["correction"]} if waits else {})


def test_entered_points_do_not_cover_an_answer_that_comes_with_the_same_command(prepared):
    assign(exercises=[TASK])
    grade(download({from_ada(NOTEBOOK): answered("untested")}))
    enter(ADA, TASK, points="1,5", comment="Half of it")
    grade(download({from_ada(NOTEBOOK, 2): answered(RIGHT[TASK])}, "later.zip"))
    assert waiting() == {ADA: ["correction"]}
    assert 'reason = "Half of it"' in Path("hw1/assignment.toml").read_text(encoding="utf-8")


def test_an_old_copy_of_the_table_undoes_no_correction(prepared):
    assign(exercises=[TASK])
    grade(download({from_ada(NOTEBOOK): answered("untested")}))
    enter(ADA, TASK, points="1")
    old_copy = Path("hw1/waiting.csv").read_bytes()
    grade()
    succeed("correct", "hw1", ADA, TASK, 2)
    Path("hw1/waiting.csv").write_bytes(old_copy)
    assert "old copy" in raft_lab("grade", "hw1").text


# --- Times ---


@pytest.mark.parametrize("files", ["3-late-mark", "12-undated"])
def test_a_file_that_we_held_before_the_deadline_is_on_time_for_good(clock, files):
    assign_shift(deadline="2027-02-01T23:59+00:00")
    for day in ("2027-01-09", "2027-03-01"):
        clock(f"{day}T12:00Z")
        grade(REPORTED / files)
        assert (waiting(), imported()) == ({}, ["10"])


@pytest.mark.parametrize(("day", "grades"), [("06", ["9"]), ("07", [])])
def test_a_file_is_no_later_than_the_day_on_which_we_got_it(clock, day, grades):
    assign_shift(deadline=JANUARY_5, late=PENALTY)
    clock(f"2027-01-{day}T12:00Z")
    grade(REPORTED / "3-late-mark")
    assert imported() == grades


def test_an_extension_in_a_column_that_does_not_count_waits():
    assign_shift("3-extension.csv", deadline=JANUARY_5)
    grade(REPORTED / "3-extension")
    assert (waiting(), imported()) == ({ADA: ["time"]}, [])
    Path("new.csv").write_text("Name,Email\nAda Okafor,ada@uni.edu\nBen Schmidt,ben@uni.edu", encoding="utf-8")
    assert "lacks the column Extension" in raft_lab("grade", "hw1", "--roster", "new.csv").text
    enter(ADA, extension="2027-01-07 23:59")
    grade()
    assert (waiting(), imported()) == ({}, ["2"])


def test_a_time_after_the_dates_in_the_zip_file_waits():
    assign_shift("3-moodle-worksheet.csv", deadline=JANUARY_5)
    grade(REPORTED / "3-moodle.zip", "--roster", REPORTED / "3-moodle-worksheet.csv")
    assert (list(waiting()), imported()) == ([BEN], ["10", "10"])
    enter(BEN, "01-leader-election.ipynb", handed_in="2027-01-05 20:00")
    grade()
    assert (waiting(), imported()) == ({}, ["10", "10", "10"])


def test_an_unzipped_download_keeps_its_dates():
    with zipfile.ZipFile(REPORTED / "3-moodle.zip") as archive:
        for entry in archive.infolist():
            written = datetime(*entry.date_time).timestamp()
            os.utime(archive.extract(entry, "unzipped"), (written, written))
    assign_shift("3-moodle-worksheet.csv", deadline=JANUARY_5)
    grade("unzipped", "--roster", REPORTED / "3-moodle-worksheet.csv")
    assert list(waiting()) == [BEN]


def test_a_wrong_answer_waits_if_moodle_has_a_newer_upload_that_would_count(prepared):
    assign("3-moodle-worksheet.csv", exercises=[TASK], deadline="2027-01-10T23:59+00:00")
    with zipfile.ZipFile("all.zip", "w") as archive:
        for sender in ("Ada Okafor_501", "Ben Schmidt_502"):
            header = zipfile.ZipInfo(f"{sender}_assignsubmission_file/{NOTEBOOK}", (2027, 1, 5, 23, 59, 0))
            archive.writestr(header, answered(WRONG[TASK]))
    grade("all.zip", "--roster", REPORTED / "3-moodle-worksheet.csv")
    assert waiting() == {BEN: ["file"]}


def test_work_that_is_late_for_us_but_not_for_moodle_waits():
    assign_shift("3-moodle-worksheet.csv", deadline="2027-01-05T18:00+00:00")
    grade(REPORTED / "3-moodle.zip", "--roster", REPORTED / "3-moodle-worksheet.csv")
    assert (waiting()[ADA], imported()) == (["time"], ["10"])


@pytest.mark.parametrize(
    ("others", "day"),
    [(["1/13/2027"], "2027-01-07"), (["13/1/2027"], "2027-07-01"), (["1/13/2027", "13/1/2027"], None), ([], None)],
)
def test_another_row_shows_whether_the_day_or_the_month_comes_first(others, day):
    clear = in_a_clear_form(["1/7/2027 11:59 PM", *others])
    assert read_date(clear["1/7/2027 11:59 PM"]) == (day and datetime.fromisoformat(f"{day}T23:59"))


def test_american_dates_on_the_class_list_are_extensions():
    assign_shift(deadline=JANUARY_5)
    text = "Name,Email,Deadline\nAda Okafor,ada@uni.edu,1/7/2027 23:59\nBen Schmidt,ben@uni.edu,1/13/2027"
    Path("hw1/class.csv").write_text(text, encoding="utf-8")
    assert "Ada Okafor (2027-01-07 23:59)" in grade(REPORTED / "3-extension")
    assert imported() == ["2"]


# --- Settling ---


@pytest.fixture
def late_ada(prepared):
    assign(exercises=[TASK], deadline=DEADLINE, late=PENALTY)
    return grade(download({from_ada(NOTEBOOK, late="LATE_"): answered(RIGHT[TASK])}))


def test_the_table_says_what_each_time_would_give_and_the_override_what_it_gave(late_ada):
    assert "2.7 if 1 day late, 0 if too late" in late_ada
    [let_through] = [line for line in grade("--import-anyway", "time").splitlines() if line.startswith(f"  {ADA}")]
    assert "9 of 10" in let_through
    assert "counts as 1 day late" in let_through
    assert not Path("hw1/waiting.csv").exists()


def test_an_entered_time_is_only_that_of_its_files(late_ada):
    enter(ADA, handed_in="2026-10-08 12:00")
    grade()
    assert imported() == ["7"]
    grade(download({from_ada(NOTEBOOK, 2, "LATE_"): answered(RIGHT[TASK], cell("new", ""))}, "later.zip"))
    assert waiting() == {ADA: ["time"]}


@pytest.mark.parametrize(
    ("example", "entry"), [("10/25/2026", "10/7/2026"), ("10/25/26", "10/7/26"), ("25/10/2026", "07/10/2026")]
)
def test_a_spreadsheet_may_rewrite_and_sort_the_table(late_ada, example, entry):
    enter(ADA, handed_in=f"{entry} 9:30")
    table = Path("hw1/waiting.csv")
    rows = csv.reader(table.read_text("utf-8-sig").replace("2026-10-25", example).splitlines())
    with table.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file, delimiter=";").writerows(sorted(rows))
    grade()
    assert imported() == ["8"]


@pytest.mark.parametrize("entry", [{"handed_in": "10/7/2026"}, {"points": "3"}, {"extension": "two days"}])
def test_an_unclear_entry_stops_the_command_and_stays_in_the_table(late_ada, entry):
    enter(ADA, **entry)
    before = Path("hw1/waiting.csv").read_bytes()
    assert f"check the line for {ADA}" in raft_lab("grade", "hw1").text
    assert Path("hw1/waiting.csv").read_bytes() == before


@pytest.mark.parametrize("time", ["2025-10-07 09:30", "2029-10-07 09:30"])
def test_a_time_in_another_year_is_refused(late_ada, time):
    enter(ADA, handed_in=time)
    assert "check the year" in raft_lab("grade", "hw1").text


def test_notes_in_the_table_or_in_a_report_are_never_replaced(late_ada):
    for file, old, new in (("waiting.csv", '"id"', '"id","notes"'), (f"reports/{ADA}.html", "</h1>", "</h1>Call her")):
        path = Path("hw1", file)
        before = path.read_bytes()
        edited = before.replace(old.encode(), new.encode()).rstrip() + (b',"Call her"' if "csv" in file else b"\n")
        path.write_bytes(edited)
        assert (raft_lab("grade", "hw1").exit_code, path.read_bytes()) == (1, edited)
        path.write_bytes(before)


# --- Feedback ---

EXPLANATION = "A majority of four is three"
QUESTION = f"""
from raft_lab.course import Homework
H = Homework("extra", "Our own questions")
H.question("four-servers", "Four servers", "How many of four servers can crash without stopping the cluster?",
           options=["None", "One", "Two"], right="One", points=1, explanation="{EXPLANATION}.")
"""
BENS_EXTENSION = {"ben@uni.edu": "2027-02-01T23:59+00:00"}


def is_explained():
    """Return whether Ben's feedback tells the answer. Each of its forms must agree, and have his points only then."""
    with zipfile.ZipFile("hw1/feedback.zip") as archive:
        [in_zip] = [archive.read(name).decode() for name in archive.namelist()]
    page = Path(f"hw1/reports/{BEN}.html").read_text(encoding="utf-8")
    [result] = {EXPLANATION in text for text in (in_zip, page, Path("scope", BEN, "results.json").read_text("utf-8"))}
    assert all(("0 of 1" in text) == result == ("Four servers" in text) for text in (in_zip, page))
    return result


def grade_question(*options, **settings):
    Path("hw1").mkdir(exist_ok=True)
    Path("hw1/tasks.py").write_text(QUESTION, encoding="utf-8")
    assign(lessons=["extra"], own_tasks="tasks.py", **settings)
    return grade(REPORTED / "7-wrong-choice", "--gradescope", "scope", *options)


@pytest.mark.slow
@needs_a_sandbox
def test_feedback_has_no_answers_until_the_last_extension_ends(clock):
    clock("2027-01-09T12:00Z")
    assert "1 February 2027" in grade_question(deadline=JANUARY_5, extensions=BENS_EXTENSION)
    assert not is_explained()
    clock("2027-02-02T00:00Z")
    assert "Next, import" in grade("--gradescope", "scope")
    assert is_explained()


@pytest.mark.slow
@needs_a_sandbox
def test_without_a_deadline_the_instructor_releases_the_answers_once():
    assert "--release-answers" in grade_question()
    assert not is_explained()
    for options in (["--release-answers"], []):
        grade("--gradescope", "scope", *options)
        assert is_explained()


@pytest.mark.parametrize(
    ("class_list", "late", "day", "has_answers"),
    [
        ("class.csv", {}, "05", False),
        ("class.csv", {}, "06", True),
        ("class.csv", PENALTY, "08", False),
        ("class.csv", PENALTY, "09", True),
        ("class.csv", {"percent_per_day": 50}, "07", True),
        ("class.csv", {"percent_per_day": 0}, "31", False),
        ("3-extension.csv", {}, "06", False),
    ],
)
def test_feedback_has_no_answers_while_any_file_can_earn_points(clock, class_list, late, day, has_answers):
    assign_shift(class_list, deadline=JANUARY_5, late=late)
    clock(f"2027-01-{day}T12:00Z")
    grade(REPORTED / "3-extension", "--handed-in", "2027-01-05T10:00")
    assert ("<section" in Path(f"hw1/reports/{ADA}.html").read_text(encoding="utf-8")) == has_answers


# --- The instructor's own files ---

RESULTS = ["lecture.html", "grades.csv", "gradebook.csv", "feedback.zip", "remarks.txt", "reports/index.html"]
RESULTS += ["mistakes.csv", "skipped.csv", "waiting.csv", f"reports/{CLEO}.html", "written.html"]


def write_own(name):
    Path("hw1", name).parent.mkdir(parents=True, exist_ok=True)
    Path("hw1", name).write_text("student,points\nMy own,1\n", encoding="utf-8-sig")


def is_own(name):
    return "My own" in Path("hw1", name).read_text(encoding="utf-8")


@pytest.mark.slow
def test_assigning_and_grading_keep_the_files_that_were_in_the_folder():
    for name in RESULTS[:6]:
        write_own(name)
    said = raft_lab("assign", "hw1", "--lessons=01", "--part=1", "--roster", REPORTED / "class.csv").text
    said += raft_lab("grade", "hw1", REPORTED / "12-undated").text
    assert all(is_own(name) and Path(name).name in said for name in RESULTS[:6])


@pytest.mark.parametrize("name", [name for name in RESULTS if name != "gradebook.csv"])
def test_a_file_that_has_taken_the_place_of_a_result_is_kept(name):
    assign_shift(written={"why": "Why?"})
    grade(REPORTED / "12-undated")
    write_own(name)
    for command in (["grade", "hw1"], ["correct", "hw1", "cleo", "shift-voter", 1]):
        outcome = raft_lab(*command)
        assert (outcome.exit_code, Path(name).name in outcome.text, is_own(name)) == (1, True, True)


def test_slides_that_the_instructor_has_edited_are_kept():
    assign_shift()
    grade(REPORTED / "3-moodle.zip")
    slides = Path("hw1/lecture.html")
    slides.write_bytes(slides.read_bytes().replace(b"<h1>", b"<h1>My own ", 1))
    assert raft_lab("grade", "hw1").exit_code == 1
    assert is_own("lecture.html")


def test_results_stay_ours_without_the_saved_files():
    assign_shift(deadline=JANUARY_5, written={"why": "Why?"}, extensions=BENS_EXTENSION)
    grade(REPORTED / "3-moodle.zip")
    assert all(Path("hw1", name).exists() for name in RESULTS if name != "skipped.csv")
    shutil.rmtree("hw1/.saved")
    grade()
