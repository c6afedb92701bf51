"""Late work: what platforms tell about it, and what a deadline changes."""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.scored_files import due_at, scored_folder
from grading.term_files import DEADLINE, RIGHT, succeed, waiting, write_assignment
from raft_lab import RaftLabError
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.arithmetic.choosing import THE_LATEST
from raft_lab.tools.grading.assignment.arithmetic.remarks import remarks_before_grading
from raft_lab.tools.grading.classroom.dates import read_deadline
from raft_lab.tools.grading.classroom.deadlines import as_text, read_time
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.marks.marking import IN_FILES
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.scores import ScoredResult
from raft_lab.tools.grading.submissions.submission import Submission, submissions

pytestmark = pytest.mark.slow

DUE = "2026-10-05 23:59"
CANVAS, LATE = "leeada_12_56_07-kubernetes.ipynb", "leeada_LATE_12_57_07-kubernetes.ipynb"
BLACKBOARD = "Homework 1_ada_attempt_2026-10-{}_07-kubernetes.ipynb"
BRIGHTSPACE = "12-56 - Ada Lee - Oct {} - 07-kubernetes.ipynb"


def handed_in(folder: Path, *names: str) -> Submission:
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(notebook([cell("a", "x = 1")]))
    (submission,) = submissions(folder)
    return submission


def class_list(folder: Path, text: str) -> Path:
    (folder / "class.csv").write_text(text, encoding="utf-8")
    return folder / "class.csv"


def result_for(folder: Path, name: str, due: str = DUE, listed: str = "") -> ScoredResult:
    """Return the first student's result for a file with this name. `listed` is the text of a class list."""
    handed_in(folder / "work", name)
    return scored_folder(folder / "work", due_at(due), class_list(folder, listed) if listed else None).results[0]


@pytest.mark.parametrize(
    ("text", "read"),
    [
        ("2026-10-05T23:59", DUE),
        ("2026-10-05", DUE),
        ("5 Oct 2026 23:59", DUE),
        ("05.10.2026 23:59", DUE),
        ("Oct 5, 2026 11:59 PM", DUE),
        ("2026-10-05T23:59+02:00", "2026-10-05 21:59"),
        ("2026-10-05-09-30-15", "2026-10-05 09:30"),  # Blackboard
        ("Oct 5, 2026 100 AM", "2026-10-05 01:00"),  # Brightspace
        ("Monday, 5 October 2026, 9:30 AM", "2026-10-05 09:30"),  # Moodle
        ("2026-10-05 21:59:44.558420000 Z", "2026-10-05 21:59"),  # Gradescope
        ("Tuesday, October 6, 2026, 9:30 AM", "2026-10-06 09:30"),  # Moodle in the United States
        ("Tuesday, 6 October 2026, 21:30", "2026-10-06 21:30"),
        ("Tuesday, October 6, 2026, 12:05\u202fAM", "2026-10-06 00:05"),
        ("6 October 2026 1230 PM", "2026-10-06 12:30"),  # Brightspace in Ireland
        ("Sept. 6th, 2026 at 5 p.m.", "2026-09-06 17:00"),
        ("05-Oct-26", DUE),  # Excel
        ("2026/10/05", DUE),
        ("10/25/2026 11:00 PM", "2026-10-25 23:00"),
        ("25/10/2026 23:00", "2026-10-25 23:00"),
        ("10/10/2026", "2026-10-10 23:59"),
        ("10/5/2026 23:59", ""),  # in October or in May
        ("10-05-2026", ""),
        ("2026-10-05T23:59-05", ""),  # a time zone, or seconds
        ("2026-10-05+02:00", ""),
        ("2026-10-05-05:00", ""),
        ("2026-10-05T23:59-05:00", "2026-10-06 04:59"),
        ("25/10/26", ""),  # in 2025 or in 2026
        ("31 September 2026", ""),
        ("5 Oct 2026 13:00 AM", ""),
        ("5 Oct 2026 23:59 EST", ""),
        ("6 Deireadh Fómhair 2026", ""),
    ],
)
def test_times_are_read_as_platforms_and_instructors_write_them(text: str, read: str) -> None:
    when = read_time(text)
    if read:
        assert (as_text(when) if isinstance(when, datetime) else f"{when} 23:59") == read
    else:
        assert when is None
        with pytest.raises(RaftLabError, match="is not clear: write it like 2026-10-05T23:59"):
            read_deadline(text)


@pytest.mark.parametrize(
    ("name", "due", "remark"),
    [
        (CANVAS, "", ""),
        (LATE, "", "Handed in late"),
        (BLACKBOARD.format("06-09-10-00"), "", ""),
        (CANVAS, DUE, ""),
        (LATE, DUE, "Handed in late and not counted"),
        (BLACKBOARD.format("05-23-59-59"), DUE, ""),
        (BLACKBOARD.format("06-00-00-00"), DUE, "Handed in late (2026-10-06 00:00) and not counted"),
        (BRIGHTSPACE.format("5, 2026 1159 PM"), DUE, ""),
        (BRIGHTSPACE.format("6, 2026 930 AM"), DUE, "Handed in late (2026-10-06 09:30) and not counted"),
        ("12-5 - Ada Lee - 5 October 2026 1159 PM/a.ipynb", DUE, ""),
        ("12-5 - Ada Lee - 6 October 2026 930 AM/a.ipynb", DUE, "Handed in late (2026-10-06 09:30) and not counted"),
        ("12-5 - Ada Lee - 5 October 2026 0930 - a.ipynb", "2026-10-05 12:00", ""),
        ("12-5 - Ada Lee - 5 October 2026/a.ipynb", "2026-10-05 12:00", "Counted, although the time is not known"),
        ("group_a_LATE_12_56_07-kubernetes.ipynb", DUE, "Handed in late and not counted"),
        ("Ada Lee_7_assignsubmission_file_/a.ipynb", DUE, "Counted, although the time is not known"),
    ],
)
def test_only_a_deadline_takes_points_and_every_late_file_is_named(
    tmp_path: Path, name: str, due: str, remark: str
) -> None:
    result = result_for(tmp_path, name, due)
    assert result.remarks == ((f"{remark}: {Path(name).name}.",) if remark else ())
    assert result.has_uncounted_files == ("not counted" in remark)


@pytest.mark.parametrize(("counts", "points", "note"), [("best", 3, IN_FILES), ("latest", 0, THE_LATEST)])
def test_the_report_says_which_version_counts(tmp_path: Path, counts: str, points: int, note: str) -> None:
    for day, allowed in (("04", "seen is None or token >= seen"), ("05", "False")):
        code = f"def may_write(seen, token):\n    ok = {allowed}\n    return ok, token if ok else seen"
        (tmp_path / BLACKBOARD.format(f"{day}-12-00-00")).write_text(notebook([cell("a", code)]))
    (mark,) = scored_folder(tmp_path, due_at(DUE, "may-write", counts)).results[0].marks
    assert mark.points == points
    assert mark.note.endswith(note)


def test_a_damaged_version_is_reported_although_an_earlier_one_has_the_same_name(tmp_path: Path) -> None:
    first, second = (f"12-56 - Ada Lee - Oct {day}, 2026 930 AM/07-kubernetes" for day in (3, 4))
    handed_in(tmp_path, f"{first}.ipynb", f"{second}.ipynb")
    (tmp_path / f"{first}.pdf").write_text("%PDF")
    (tmp_path / f"{second}.ipynb").write_text('{"cells": [')
    (ada,) = submissions(tmp_path)
    (damaged,) = (one for one in ada.notebooks if one.trouble)
    assert "was the upload cut short?" in damaged.trouble


def test_the_class_list_has_extensions_and_moodles_times(tmp_path: Path) -> None:
    worksheet = (
        "Full name,Identifier,Deadline,Last modified (submission)\n"
        'Ada Lee,Participant 7,2026-10-07,"Tuesday, 6 October 2026, 9:30 AM"\n'
        'Bo Li,Participant 8,,"Tuesday, 6 October 2026, 9:30 AM"\n'
    )
    ada = result_for(tmp_path / "ada", "Ada Lee_7_assignsubmission_file_/a.ipynb", listed=worksheet)
    assert (ada.was_late, ada.remarks) == (False, ("The deadline was extended to 2026-10-07 23:59.",))
    handed_in(tmp_path / "bo", "Bo Li_8_assignsubmission_file_/a.ipynb")
    _, bo = scored_folder(tmp_path / "bo", due_at(DUE), class_list(tmp_path, worksheet)).results
    assert bo.remarks == ("Handed in late (2026-10-06 09:30) and not counted: a.ipynb.",)


def test_a_group_has_the_latest_extension_of_its_members(tmp_path: Path) -> None:
    listed = "Name,Group,Deadline\nAda Lee,7,9 Oct 2026\nBo Li,7,12 Oct 2026\n"
    ada = result_for(tmp_path, "HW_group7_attempt_2026-10-11-09-00-00_a.ipynb", listed=listed)
    assert (ada.has_submission, ada.was_late) == (True, False)


def test_an_extension_that_can_mean_two_days_stops_the_command(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="on the class list, for Ada Lee, the deadline '10/7/2026' is not clear"):
        result_for(tmp_path, "Ada Lee/a.ipynb", listed="Name,Deadline\nAda Lee,10/7/2026\n")


def test_the_command_names_the_students_whose_time_is_not_known(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text(
        "Identifier,Full name,Last modified (submission)\n"
        'Participant 7,Ada Lee,"Monday, October 5, 2026, 9:30 AM"\n'
        "Participant 8,Bo Li,10/6/2026 9:30\n"
        "Participant 9,Cy Wu,-\n",
        encoding="utf-8",
    )
    Path("work").mkdir()
    for name in ("Ada Lee_7", "Bo Li_8", "Cy Wu_9"):
        Path("work", f"{name}_assignsubmission_file_a.ipynb").write_text(
            notebook([cell(GRADED["may-write"].cell, RIGHT["may-write"])]), encoding="utf-8"
        )
    write_assignment(exercises=["may-write"])
    assert "not known" not in succeed("grade", "hw1", "work", "--roster", "class.csv")
    said = succeed("grade", write_assignment(exercises=["may-write"], class_list="class.csv", deadline=DEADLINE))
    assert waiting() == {"Ada Lee": ["time"], "Bo Li": ["time"], "Cy Wu": ["time"]}  # the worksheet is stale
    assert "The time “10/6/2026 9:30” cannot be read" in said


def test_the_instructor_is_told_that_canvas_decides_what_is_late(tmp_path: Path) -> None:
    (remark,) = remarks_before_grading([handed_in(tmp_path, CANVAS)], due_at(DUE), None, OURS)
    assert remark.endswith("check that Canvas has the same due date.")


OWN_NAMES = [
    "stone_20231234_07_kubernetes",
    "kubernetes_2026_10_07",
    "hw_7_2_final",
    "stone_late_2023_07_k",
    "bob_12_34_k",
]


@pytest.mark.parametrize("own_name", [*OWN_NAMES, "bob_LATE_12_34_k", "HW_bob_attempt_2026-10-01-09-30-00_k"])
@pytest.mark.parametrize(("day", "too_late"), [(4, False), (7, True)])
def test_moodles_worksheet_decides_however_the_student_named_the_file(
    tmp_path: Path, own_name: str, day: int, too_late: bool
) -> None:
    worksheet = f"Identifier,Full name,Last modified (submission)\nParticipant 13,Bob Stone,{day} October 2026 09:30\n"
    submission = handed_in(tmp_path / "work", f"Bob Stone_13_assignsubmission_file/{own_name}.ipynb")
    assert submission.notebooks[0].handed_in == ""
    (bob,) = scored_folder(tmp_path / "work", due_at(DUE), class_list(tmp_path, worksheet)).results
    assert bob.has_uncounted_files == too_late


@pytest.mark.parametrize("own_name", OWN_NAMES)
def test_a_students_own_name_for_a_file_tells_no_time(tmp_path: Path, own_name: str) -> None:
    result = result_for(tmp_path, f"bob/{own_name}.ipynb")
    assert result.remarks == (f"Counted, although the time is not known: {own_name}.ipynb.",)


@pytest.mark.parametrize("name", [LATE, BLACKBOARD.format("06-09-10-00")])
def test_a_late_file_stays_late_if_it_is_sorted_into_a_folder(tmp_path: Path, name: str) -> None:
    assert result_for(tmp_path, f"ada/{name}").has_uncounted_files


@pytest.mark.parametrize(
    ("listed", "name", "too_late"),
    [
        (["2026-09-20"], BLACKBOARD.format("04-09-30-00"), False),
        (["2026-09-20"], LATE, True),
        ([DUE], LATE, True),
        (["2026-10-09"], LATE, False),
        (["2026-10-09", "-"], BLACKBOARD.format("07-09-30-00"), False),
    ],
)
def test_only_a_later_date_is_an_extension_and_a_second_row_keeps_it(
    tmp_path: Path, listed: list[str], name: str, too_late: bool
) -> None:
    text = "Name,Username,Deadline\n" + "".join(f"Ada Lee,ada,{day}\n" for day in listed)
    assert result_for(tmp_path, name, listed=text).has_uncounted_files == too_late


def test_the_instructor_is_told_which_dates_on_the_list_have_an_effect(tmp_path: Path) -> None:
    file = class_list(tmp_path, "Name,Deadline,Extension\nAda Lee,2026-10-09,\nBo Li,2026-09-20,\nCy Wu,-,2 days\n")
    assert remarks_before_grading([], due_at(""), Roster(file), OURS) == [
        "The column Deadline of the class list has no effect without a deadline, so all late work counts."
    ]
    assert remarks_before_grading([], due_at(DUE), Roster(file), OURS) == [
        "The column Extension of the class list has no effect. If it has extensions, rename it to Deadline.",
        "These students have an extension: Ada Lee (2026-10-09 23:59).",
        "These dates on the class list are before the deadline, so they have no effect: Bo Li (2026-09-20 23:59).",
    ]


def test_the_summary_names_late_versions_and_files_that_are_missing_from_the_download(tmp_path: Path) -> None:
    file = class_list(tmp_path, "Name,Last modified (submission)\nAda,-\nBo,5 October 2026 09:30\nCy,-\n")
    handed_in(tmp_path / "work", BLACKBOARD.format("04-09-30-00"), BLACKBOARD.format("07-09-30-00"))
    hw1 = write_assignment(tmp_path / "hw1", exercises=["tally"], deadline=DEADLINE)
    said = succeed("grade", hw1, tmp_path / "work", "--roster", file)
    assert "1 of 3 students handed in" in said
    assert "too late to count from Ada." in said
    assert "no file matches them: Bo." in said
