"""A grade that we doubt stays out of the import until a new fact or the instructor settles it."""

import json
import os
import re
import shutil
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.prepared_marks import use_prepared_marks
from grading.term_files import (
    DEADLINE,
    NOTEBOOK,
    RIGHT,
    WRONG,
    lines_of,
    read_settings,
    succeed,
    waiting,
    write_assignment,
)
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED

LISTS = Path(__file__).with_name("exports") / "doubts"
TASK = "may-write"
ADA, BEN, CLEO = "adlerada_4100_1001_", "brandtben_4101_1002_", "costacleo_4102_1003_"
LATE_CLEO = "costacleo_LATE_4102_1003_"
IN_MOODLE = [f"{name}_assignsubmission_file/" for name in ("Ada Adler_101", "Ben Brandt_102", "Cleo Costa_103")]
PENALTY = {"percent_per_day": 10, "last_day": 3}


def answered(answer: str, stamp: str = "") -> str:
    stamped = [cell("setup", f"# raft_lab assignment {stamp}")] if stamp else []
    return notebook([*stamped, cell(GRADED[TASK].cell, answer)])


GOOD, BAD, BROKEN = answered(RIGHT[TASK]), answered(WRONG[TASK]), answered("def may_write(")


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def assign(monkeypatch):
    use_prepared_marks(monkeypatch)

    def with_list(class_list: str, **settings):
        write_assignment(exercises=[TASK], deadline=DEADLINE, class_list="class.csv", stamps=["0000aaaa"], **settings)
        shutil.copyfile(LISTS / class_list, "hw1/class.csv")

    return with_list


def download(files: dict[str, str], name: str = "all.zip", notebook_name: str = NOTEBOOK, day: int = 20) -> str:
    with zipfile.ZipFile(name, "w") as archive:
        for start, text in files.items():
            archive.writestr(zipfile.ZipInfo(start + notebook_name, (2026, 10, day, 12, 0, 0)), text)
    return name


def grade(*words: object) -> str:
    return succeed("grade", "hw1", *words)


def imported() -> dict[str, str]:
    """Return the imported grades by the last digit of each ID. In Canvas, Ada has 0, and in Moodle 1."""
    lines = lines_of(Path("hw1/gradebook.csv"))
    if lines and "Grade" in lines[0]:
        return {line["Identifier"][-1]: line["Grade"] for line in lines}
    return {line["ID"][-1]: line.get("Homework 1 (5501)") for line in lines if line.get("ID")}


def feedback() -> list[str]:
    with zipfile.ZipFile("hw1/feedback.zip") as archive:
        return [name[:3] for name in archive.namelist()]


def type_into_grades(old: str, new: str) -> None:
    table = Path("hw1/grades.csv")
    table.write_text(table.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")


def test_a_class_without_doubts_needs_no_extra_step(assign):
    assign("canvas.csv")
    said = grade(download({ADA: GOOD, BEN: BAD, LATE_CLEO: GOOD}))
    assert imported() == {"0": "100", "1": "0", "2": "0"}
    assert said.splitlines()[-1].startswith("Next, import")


@pytest.mark.parametrize("first_list", [(), ("--roster", LISTS / "moodle-stale.csv")], ids=["none", "stale"])
@pytest.mark.parametrize("again", [(), ("all.zip",)], ids=["alone", "with the download"])
def test_work_from_moodle_waits_for_a_fresh_worksheet(assign, first_list, again):
    assign("moodle-before.csv")
    said = grade(download(dict.fromkeys(IN_MOODLE, GOOD)), *first_list)
    assert (imported(), feedback()) == ({}, [])
    assert list(waiting().values()) == [["time"]] * 3
    assert "Next, import" not in said + grade()

    assert "Next, import" in grade(*again, "--roster", LISTS / "moodle-fresh.csv")
    assert (imported(), feedback()) == ({"1": "10", "2": "0", "3": "0"}, ["Ada", "Ben", "Cle"])


def test_two_worksheets_that_disagree_about_one_file_leave_its_time_in_doubt(assign):
    assign("moodle-before.csv")
    grade(download(dict.fromkeys(IN_MOODLE[:2], GOOD)), "--roster", LISTS / "moodle-stale.csv")
    for again in ((), ("all.zip",)):
        grade(*again, "--roster", LISTS / "moodle-fresh.csv")
        assert imported() == {"1": "10"}


def test_an_emailed_file_waits_for_its_time_only_if_that_decides_the_grade(assign):
    assign("canvas.csv")
    grade(download({ADA: GOOD, BEN: BAD}))
    Path("mail.ipynb").write_text(answered(RIGHT[TASK], "0000aaaa"), encoding="utf-8")
    grade("mail.ipynb", "--student", "Ada Adler")
    grade("mail.ipynb", "--student", "Ben Brandt")
    assert (imported(), feedback()) == ({"0": "100"}, ["adl"])
    grade("mail.ipynb", "--student", "Ben Brandt", "--handed-in", "2026-10-14T10:00")
    assert imported() == {"0": "100", "1": "0"}


EXTENSION = {"extensions": {"Cleo Costa": "2026-10-06T23:59"}}
CANVAS_LATE = {
    "an extension": (EXTENSION, None),
    "a penalty": ({"late": PENALTY}, None),
    "minutes of grace": ({"late": {"grace_minutes": 15}}, None),
    "a rule for unknown times": ({"late": PENALTY | {"if_time_unknown": 2}}, "80"),
    "no cost at any time": ({"late": {"percent_per_day": 0}}, "100"),
    "unknown times are on time": (EXTENSION | {"unknown_times_are_on_time": True}, "100"),
}


@pytest.mark.parametrize(("settings", "points"), CANVAS_LATE.values(), ids=CANVAS_LATE)
def test_a_file_that_canvas_calls_late_waits_if_it_matters_how_late(assign, settings, points):
    assign("canvas.csv", **settings)
    grade(download({ADA: GOOD, LATE_CLEO: GOOD}))
    assert (imported()["0"], imported().get("2")) == ("100", points)


@pytest.mark.parametrize(
    ("decision", "grades"), [("--leave-out", {"0": "100"}), ("--import-anyway", {"0": "100", "1": "0", "2": "0"})]
)
def test_grades_that_were_given_by_hand_outlast_the_first_import(assign, decision, grades):
    assign("canvas-graded-by-hand.csv")
    said = grade(download({ADA: GOOD, BEN: BAD, LATE_CLEO: GOOD}))
    assert imported() == {"0": "100"}
    assert waiting() == {"Ben Brandt": ["platform"], "Cleo Costa": ["platform"]}
    assert re.search("Ben Brandt.*75.00.*\n.*Cleo Costa.*90.00", said)
    assert "Next, import" in grade(decision, "platform")
    grade()
    assert imported() == grades


def test_a_grade_that_version_1_listed_as_replaceable_waits(assign):
    assign("canvas-graded-by-hand.csv")
    old = {"format": "raft_lab replaceable grades", "version": 1, "grades": {"Ben Brandt": ["75.00", "0"]}}
    Path("hw1/.saved").mkdir()
    Path("hw1/.saved/replaceable.json").write_text(json.dumps(old), encoding="utf-8")
    grade(download({ADA: GOOD, BEN: BAD}))
    assert waiting() == {"Ben Brandt": ["platform"]}


def test_a_grade_that_was_held_back_never_becomes_ours(assign):
    assign("canvas-graded-by-hand.csv")
    grade(download({ADA: GOOD, BEN: BAD}), "--leave-out", "platform")
    succeed("correct", "hw1", "Ben Brandt", TASK, 1)
    Path("new.csv").write_text(Path("hw1/class.csv").read_text("utf-8").replace("75.00", "0.00"), "utf-8")
    grade("--roster", "new.csv")
    assert imported() == {"0": "100"}


def test_a_student_stays_left_out_until_the_instructor_names_them(assign):
    assign("canvas-graded-by-hand.csv")
    grade(download({ADA: GOOD, BEN: BAD}), "--leave-out", "platform")
    assert "leaves out Ben Brandt" in grade("--roster", LISTS / "canvas.csv")
    assert "still counts for Ben Brandt. To change it, add --student" in grade("--import-anyway", "platform")
    assert imported() == {"0": "100"}
    grade("--import-anyway", "platform", "--student", "Ben Brandt")
    assert imported() == {"0": "100", "1": "0"}
    assert "still counts for Ben Brandt" in grade("--leave-out", "platform")


def test_points_typed_into_the_gradebook_wait(assign):
    assign("canvas.csv")
    grade(download({ADA: GOOD, BEN: BAD}))
    table = Path("hw1/gradebook.csv")
    table.write_text(table.read_text("utf-8").replace(",0\n", ",50\n"), "utf-8")
    type_into_grades("Ben Brandt,0,0,", "Ben Brandt,0,1,")
    type_into_grades("Ada Adler,3,3,", "Ada Adler,2,2,")
    said = grade()
    assert (waiting(), imported()) == ({"Ada Adler": ["typed"], "Ben Brandt": ["typed"]}, {})
    assert "1.5 as typed" in said


def test_a_worksheet_does_not_date_a_download_from_before_its_times(assign):
    assign("moodle-before.csv")
    grade(download(dict.fromkeys(IN_MOODLE[:2], GOOD), day=6))
    grade("--roster", LISTS / "moodle-fresh.csv")
    assert waiting() == {"Ben Brandt": ["time"]}
    assert imported() == {"1": "10"}


def test_accepting_a_time_accepts_only_the_present_points(assign):
    assign("canvas.csv", late=PENALTY)
    assert "counts as 1 day late" in grade(download({LATE_CLEO: GOOD}))
    grade("--import-anyway", "time")
    assert imported() == {"2": "90"}
    with Path("hw1/assignment.toml").open("a", encoding="utf-8") as settings:
        settings.write('[extensions]\n"Cleo Costa" = 2026-10-06T23:59:00\n')
    grade()
    assert imported() == {}


def test_an_answer_waits_if_our_own_solution_fails_with_the_seed(assign, monkeypatch):
    assign("canvas.csv", seed=7)
    monkeypatch.setattr("raft_lab.tools.grading.seeds._our_solution_passes", lambda *_: False)
    for new in ([download({ADA: GOOD, BEN: BAD})], []):
        grade(*new)
        assert waiting() == {"Ben Brandt": ["untested"]}
        assert imported() == {"0": "100"}


def test_a_decision_covers_neither_other_students_nor_later_files(assign):
    assign("canvas.csv")
    grade(download({BEN: BROKEN, CLEO: BROKEN}), "--gradescope", "scope")
    assert sorted(folder.name for folder in Path("scope").iterdir()) == [
        ".gitignore",
        "Ada Adler",
        "Dan Diaz",
        "Eva Evans",
    ]
    grade("--import-anyway", "untested", "--student", "Ben Brandt")
    assert imported() == {"1": "0"}
    succeed("correct", "hw1", "Cleo Costa", TASK, 3)
    grade(download({"brandtben_4101_2002_": answered("def may_write(seen")}, "later.zip"))
    assert imported() == {"2": "100"}


@pytest.mark.parametrize("typed", ["Ben Brandt,2,0,", "Ben Brandt,0,2,"], ids=["a task", "the total"])
def test_typed_points_wait_for_a_correction(assign, typed):
    assign("canvas.csv")
    grade(download({ADA: GOOD, BEN: BAD}))
    type_into_grades("Ben Brandt,0,0,", typed)
    for _ in range(2):
        grade()
        assert waiting() == {"Ben Brandt": ["typed"]}
        assert imported() == {"0": "100"}
    succeed("correct", "hw1", "Ben Brandt", TASK, 1.5)
    assert imported() == {"0": "100", "1": "50"}


def test_a_notebook_of_another_assignment_counts_only_if_its_stamp_is_added(assign):
    assign("canvas.csv")
    grade(download({ADA: GOOD, BEN: BAD}))
    resit = answered(RIGHT[TASK], "1111bbbb")
    said = grade(download({"adlerada_4100_2001_": resit, "brandtben_4101_2002_": resit, CLEO: resit}, "resit.zip"))
    assert imported() == {"0": "100"}
    assert 'stamps = ["0000aaaa", "1111bbbb"]' in said

    grade("--import-anyway", "notebook")
    assert imported() == {"0": "100", "1": "0"}

    settings = Path("hw1/assignment.toml")
    settings.write_text(settings.read_text("utf-8").replace('"0000aaaa"', '"0000aaaa", "1111bbbb"'), "utf-8")
    grade()
    assert imported() == {"0": "100", "1": "100", "2": "100"}


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="grading needs the sandbox")
def test_twelve_hand_ins_with_four_kinds_of_doubt_take_five_commands():
    """Both assignments have the same task and seed. Every notebook has lost its metadata and the ids of its cells."""
    rows = [f"Student {letter},{number},A,{'75' * (number == 1)}" for number, letter in enumerate("ABCDEFGHIJKL")]
    header = ["Student,ID,Section,Homework 1 (5501)", "Points Possible,,,100"]
    Path("class.csv").write_text("\n".join(header + rows), encoding="utf-8")
    options = ["--exercises", "up-to-date", "--seed", 0, "--deadline", DEADLINE, "--roster", "class.csv"]
    succeed("assign", "hw1", "--title", "Homework 1", *options)
    succeed("assign", "resit", *options)
    assert read_settings(Path("hw1")).stamps != read_settings(Path("resit")).stamps

    lesson = "01-leader-election.ipynb"

    def solved(folder: str) -> str:
        cells = json.loads(Path(folder, "students", lesson).read_text(encoding="utf-8"))["cells"]
        task = GRADED["up-to-date"]
        code = {one["id"]: "".join(one["source"]) for one in cells if one["cell_type"] == "code"}
        code[task.cell] = between(code[task.cell], task.solution)
        return notebook([cell(str(number), source) for number, source in enumerate(code.values())])

    renamed = solved("hw1").replace("LOG_IS_UP_TO_DATE.check(UpToDate)", "").replace("class UpToDate", "class Mine2")
    texts = [solved("hw1")] * 2 + [renamed, solved("resit")] + [solved("hw1")] * 7
    files = {f"student{'abcdefghijk'[number]}_{number}_90{number}_": text for number, text in enumerate(texts)}
    Path("mail.ipynb").write_text(solved("hw1"), encoding="utf-8")

    grade(download(files, notebook_name=lesson), "--roster", "class.csv")
    said = grade("mail.ipynb", "--student", "Student L")
    assert "4 grades wait" in said
    succeed("correct", "hw1", "Student C", "up-to-date", 1)
    said = grade("--import-anyway", "time", "notebook", "--leave-out", "platform")

    assert said.splitlines()[-1].startswith("Next, import")
    grades = {line["ID"]: line["Homework 1 (5501)"] for line in lines_of(Path("hw1/gradebook.csv")) if line["ID"]}
    assert grades == {"0": "100", "2": "50"} | {str(number): "100" for number in range(4, 12)}
