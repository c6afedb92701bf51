"""Which student a file belongs to, in the folders that instructors make and platforms give them."""

from __future__ import annotations

import shutil
from pathlib import Path
from unicodedata import normalize

import pytest

from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.submissions.folders import Folders
from raft_lab.tools.grading.submissions.submission import submissions

LESSONS = ["01-leader-election", "07-kubernetes"]
FIRST, LAST = "01-leader-election.ipynb", "07-kubernetes.ipynb"
GRADESCOPE = """\
---
submission_3001:
  :submitters:
  - :name: Ada Lovelace
    :sid: '700001'
    :email: ada@uni.edu
  :created_at: 2026-10-05 20:44:44.558420000 Z
  :score: 5.0
submission_3002:
  :submitters:
  - :name: Zoë O'Brien
    :sid:
    :email: zoe@uni.edu
  - :name: Kim Lee
    :sid: '700003'
    :email: kim@uni.edu
  :created_at: 2026-10-06 07:44:44.558420000 Z
"""


def hand_in(root: Path, *files: str) -> Path:
    """Write empty notebooks, and Gradescope's list. A path that ends in a slash is an empty folder."""
    for file in files:
        path = root / file
        (path if file.endswith("/") else path.parent).mkdir(parents=True, exist_ok=True)
        if not file.endswith("/"):
            path.write_text(GRADESCOPE if file.endswith(".yml") else "{}", encoding="utf-8")
    return root


OWN_FOLDERS = {
    "ada, bob, cy": [f"ada/{FIRST}", f"bob/{LAST}", "cy/", "README.md", "README.txt"],
    "ada": [f"ada/homework/{FIRST}", f"ada/lesson 1/{FIRST}", f"ada/lesson 2/{LAST}"],
    "ada, bob": [f"ada/homework/{FIRST}", f"bob/lesson 1/{FIRST}", f"bob/lesson 2/{LAST}"],
    "zoe": [f"zoe/{LAST}", f"zoe/mine/{LAST}", f"zoe/with bob/{LAST}"],
    "alan": [f"alan/turingalan_1235_5679_{LAST}", f"alan/{FIRST}"],
    "1, 2, hw1": [f"1/{LAST}", f"2/{LAST}", f"hw1/{LAST}"],
    "07-kubernetes (1), 07-kubernetes (2)": [f"07-kubernetes ({number})/{LAST}" for number in (1, 2)],
}
COURSES = {
    "ada, bob, cy": [f"Section A/ada/{LAST}", f"Section A/bob/{LAST}", f"Section B/cy/{LAST}"],
    "1, 2, s77": [f"Section A/1/{LAST}", f"Section A/2/{LAST}", f"Section B/s77/{LAST}"],
    "ada, bob, dan, eve": [f"CS1/{day}/{LAST}" for day in ("Monday/ada", "Monday/bob/hw", "Friday/dan", "Friday/eve")],
    "bob, cy, dan, eve": [f"CS101/{LAST}", *(f"CS101/{name}/{LAST}" for name in ("bob", "cy", "dan", "eve"))],
    "ada, bob": [f"HW1/ada/{FIRST}", f"HW1/bob/{FIRST}", f"HW2/ada/{LAST}"],
    "cy, dan": [f"Homework 1 (1)/Homework 1/cy/{LAST}", "Homework 1 (1)/Homework 1/dan/"],
    "eve, zoe": [f"01-leader-election/eve/{FIRST}", f"01-leader-election/zoe/{FIRST}"],
    "ada, zoe": ["Homework 1/ada.ipynb", "Homework 1/zoe.zip"],
    "bob, zoe": [f"CS101/bob_{LAST}", f"CS101/zoe_{LAST}"],
    "Jean-Luc Picard, Zoë": [f"HW 1/Jean-Luc Picard/{LAST}", normalize("NFD", f"HW 1/Zoë/{LAST}")],
    "Lovelace, Ada, O'Brien, Zoë": [f"Homework 1/Lovelace, Ada/{LAST}", f"Homework 1/O'Brien, Zoë/{LAST}"],
}
PLATFORMS = {
    "Zoë Müller_72": [f"CS101-Raft-888/Zoë Müller_72_assignsubmission_file_/{LAST}"],  # Moodle
    "Kim Lee_71, Kim Lee_72": [
        f"CS1-Homework 7-888/Kim Lee_{number}_assignsubmission_file_/x.py" for number in (71, 72)
    ],
    "Bo Li_7": [f"CS1-HW-8/Group 3-Bo Li_7_assignsubmission_file_/{LAST}"],
    "leeada_12, turingalan_13": [f"Fall/turingalan_13_56_{LAST}", "Fall/leeada_LATE_12_57_x.ipynb"],  # Canvas
    "leeada_12, parkdan_33": [f"leeada_12_56_{LAST}", f"late/parkdan_LATE_33_4_{LAST}"],
    "anon_h9Jk2, anon_x1Yz3": [f"anon_h9Jk2_56_{LAST}", "anon_h9Jk2_57_y.ipynb", "LATE_anon_x1Yz3_58_x.ipynb"],
    "ada7, bob": [
        f"gradebook_CS1/HW 1_{who}_attempt_2026-10-05-09-30-00_{LAST}" for who in ("ada7", "bob")
    ],  # Blackboard
    "ada, j_smith": [f"Leader_Election_{who}_attempt_2026-10-05-09-30-00_{LAST}" for who in ("ada", "j_smith")],
    "Ada Lee_12, Bo Li_13": [  # Brightspace
        f"HW Download Oct 6, 2026/{who} - Oct 5, 2026 930 AM/{LAST}" for who in ("12-9 - Ada Lee", "13-9 - Bo Li")
    ],
    "Ada Lovelace_700001, Kim Lee_700003, Zoë O'Brien_zoe@uni.edu": [  # Gradescope
        f"assignment_9001_export/{file}"
        for file in ("submission_metadata.yml", f"submission_3001/{LAST}", f"submission_3002/hw/{LAST}")
    ],
    "ada, bob": [f"submitted/ada/07-kubernetes/{LAST}", f"submitted/bob/07-kubernetes/{LAST}"],  # nbgrader
    "Ada Lee, Bo Li": [f"Submitted files/{who}/HW 1/Version 1/{LAST}" for who in ("Ada Lee", "Bo Li")],  # Teams
    "hw-1-ada, hw-1-bob": [f"hw-1-submissions/hw-1-{who}/{LAST}" for who in ("ada", "bob")],  # GitHub Classroom
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("students", "files"), [*OWN_FOLDERS.items(), *COURSES.items(), *PLATFORMS.items()], ids=lambda one: str(one[0])
)
def test_each_file_goes_to_the_student_whose_it_is(tmp_path: Path, students: str, files: list[str]) -> None:
    folder = hand_in(tmp_path / "submissions", *files)
    assert ", ".join(sorted(Folders(folder, LESSONS).students)) == students
    zipped = shutil.make_archive(str(folder), "zip", folder)
    assert submissions(zipped, LESSONS) == submissions(folder, LESSONS)


@pytest.mark.parametrize("usernames", [["ada"], ["s_ada", "s_bob"]])
def test_the_class_list_tells_where_blackboards_title_ends(tmp_path: Path, usernames: list[str]) -> None:
    (tmp_path / "class.csv").write_text("\n".join(["Username", *usernames]))
    files = [f"Leader_Election_{who}_attempt_2026-10-05-09-30-00_{LAST}" for who in usernames]
    found = Folders(hand_in(tmp_path / "class", *files), LESSONS, Roster(tmp_path / "class.csv"))
    assert sorted(found.students) == usernames


def test_names_that_leave_it_open_are_pointed_out_and_a_class_list_decides(tmp_path: Path) -> None:
    (tmp_path / "class.csv").write_text("Name\nAda Lee\nBo Li\n")
    root = hand_in(tmp_path / "class", "CS101/Ada Lee/a.zip", "CS101/Bo Li/b.zip")
    assert [*Folders(root, LESSONS).doubts()] == [
        "Names that may belong to one student or to several: CS101. To decide it, add --roster CLASS.csv."
    ]
    listed = Folders(root, LESSONS, Roster(tmp_path / "class.csv"))
    assert (sorted(listed.students), [*listed.doubts()]) == (["Ada Lee", "Bo Li"], [])


def test_gradescopes_list_tells_who_handed_in_and_when(tmp_path: Path) -> None:
    found = Folders(hand_in(tmp_path, "submission_metadata.yml", f"submission_3002/{LAST}"), LESSONS)
    assert {student: files[0][2] for student, files in found.students.items()} == dict.fromkeys(
        ("Kim Lee_700003", "Zoë O'Brien_zoe@uni.edu"), "2026-10-06 07:44:44.558420000 Z"
    )


def test_equal_names_in_two_sections_are_pointed_out(tmp_path: Path) -> None:
    found = Folders(hand_in(tmp_path, f"Section A/Kim Lee/{FIRST}", f"Section B/Kim Lee/{LAST}"), LESSONS)
    assert [name for name, *_ in found.students["Kim Lee"]] == [FIRST, LAST]
    assert found.unclear == {"Kim Lee"}


def test_a_few_copies_are_one_students_but_pointed_out(tmp_path: Path) -> None:
    found = Folders(hand_in(tmp_path, *(f"ada/{folder}{LAST}" for folder in ("", "mine/", "bobs/"))), LESSONS)
    assert [*found.students] == [*found.unclear] == ["ada"]


@pytest.mark.parametrize(
    "name",
    [
        "lesson_0{}_2026_10_05",
        "hw_{}_2_final",
        "raft-lab_{}_2026_10_05",
        "notes_{}_10_2026",
        "notes_2026100{}_0930_final",
        "stone_2023123{}_07_kubernetes",
    ],
)
def test_dates_and_numbers_in_a_students_own_names_are_no_ids(tmp_path: Path, name: str) -> None:
    files = [f"{student}/{name.format(number)}.ipynb" for student in ("ada", "bob") for number in (1, 7)]
    assert sorted(Folders(hand_in(tmp_path, *files), LESSONS).students) == ["ada", "bob"]


def test_files_that_were_named_by_hand_keep_the_students_number(tmp_path: Path) -> None:
    (tmp_path / "class.csv").write_text("Name,ID\nBob Stone,20231234\nAda Lee,20231235\n")
    files = ["CS101/stone_20231234_07_kubernetes.ipynb", "CS101/lee_20231235_07_kubernetes.ipynb"]
    found = Folders(hand_in(tmp_path / "class", *files), LESSONS, Roster(tmp_path / "class.csv"))
    assert sorted(found.students) == ["lee_20231235", "stone_20231234"]


@pytest.mark.parametrize("is_zipped", [False, True])
def test_the_folder_with_a_students_progress_names_no_student(tmp_path: Path, is_zipped: bool):
    progress = ["my_raft/README.md", "my_raft/lesson_01_tally.py", "my_raft/ticks/lesson_00_sold_twice.json"]
    files = [f"1/{FIRST}", f"2/{FIRST}", "2/my_raft/raft.py", *progress, *(f"1/{file}" for file in progress)]
    root = hand_in(tmp_path / "class", *files)
    if is_zipped:
        root = Path(shutil.make_archive(str(root), "zip", root))
    students = Folders(root, LESSONS).students
    assert {student: len(files) for student, files in students.items()} == {"1": 1, "2": 2}


def test_the_checks_of_an_own_lesson_name_no_student(tmp_path: Path) -> None:
    names = ["solved_elections.ipynb", "checks_elections.py"]
    for file in ["checks_elections.py", *(f"{student}/{name}" for student in ("ada", "bob") for name in names)]:
        (tmp_path / file).parent.mkdir(exist_ok=True)
        (tmp_path / file).write_text("{}", encoding="utf-8")
    folders = Folders(tmp_path, ["elections"])
    assert (sorted(folders.students), list(folders.others), folders.unclear) == (
        ["ada", "bob"],
        ["checks_elections.py"],
        set(),
    )
