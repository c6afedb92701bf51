"""The gradebook respects what the class list says about the assignment: its column, its maximum, and excuses."""

from pathlib import Path

import pytest

from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.reporting import gradebook
from raft_lab.tools.grading.reporting.gradebook_column import NoGradebook, about_the_column, column_for
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults

CANVAS = """\
Student,ID,Section,HW 11 (5500),HW 1 (5501),Homework 2: Logs (5502),Login server (5503),Current Score
,,,Manual Posting,,,,
    Points Possible,,,10.00,100.00,20.00,0.00,(read only)
Ada,101,A,EX,,20.00,,
Ben,102,A,,EX,12.00,,
"""
WORKSHEET = """\
Identifier,Full name,Grade,Maximum grade,Grade can be changed
Participant 11,Ada,,100.00,Yes
Participant 12,Ben,,100.00,No
"""
RESULTS = Results(
    (
        Result("Ada", "a key", (Mark("tally", 4, 4, True, "Right."),)),
        Result("Ben", "a key", (Mark("tally", 1, 4, False, "Wrong."),)),
    )
)


def listed(folder: Path, text: str) -> ClassList:
    (folder / "class.csv").write_text(text, encoding="utf-8")
    return ClassList(folder / "class.csv")


@pytest.mark.parametrize("title", ["HW 1", "hw1", "Homework #01", "HW 1 (5501)", "Its earlier name (5501)"])
@pytest.mark.parametrize("text", [CANVAS, CANVAS.replace(",", ";").replace(".", ",")], ids=["English", "German"])
def test_a_perfect_answer_gets_the_maximum_of_the_existing_column(tmp_path: Path, text: str, title: str) -> None:
    class_list = listed(tmp_path, text)
    assert gradebook.as_table(class_list, RESULTS, title).splitlines() == [
        "Student,ID,Section,HW 1 (5501)",
        "Points Possible,,,100",
        "Ada,101,A,100",
    ]
    assert gradebook.remarks(class_list, RESULTS, title) == [
        'In Canvas, the points go to the column "HW 1 (5501)". Its maximum is 100, so 4 becomes 100.',
        "These students are excused in Canvas, and the import leaves them so: Ben.",
    ]


def test_an_excused_student_keeps_the_points_in_the_table_with_a_remark(tmp_path: Path) -> None:
    scored = ScoredResults(tuple(ScoredResult(one.student, one.key, one.marks) for one in RESULTS.results))
    _, ada, ben = gradebook.as_on_platform(listed(tmp_path, CANVAS), scored, "HW 1").csv().splitlines()
    assert "Excused" not in ada
    assert ben.startswith("Ben,1,")
    assert "Excused in Canvas" in ben


@pytest.mark.parametrize(
    ("title", "suggestion"), [("hw2", "Homework 2: Logs"), ("Homwork 1", "HW 1"), ("HW 1.1", "HW 1"), ("HW 3", None)]
)
def test_a_new_column_is_announced_with_the_one_that_may_be_meant(
    tmp_path: Path, title: str, suggestion: str | None
) -> None:
    announcement, *suggestions, _ = about_the_column(listed(tmp_path, CANVAS), title, 4)
    assert f'no assignment "{title}"' in announcement
    expected = [f'If you mean "{suggestion}", change the title in assignment.toml to that.'] if suggestion else []
    assert suggestions == expected


def test_of_two_similar_titles_only_the_exact_one_is_chosen(tmp_path: Path) -> None:
    class_list = listed(tmp_path, CANVAS.replace("HW 11", "Homework 1"))
    assert column_for(class_list, "HW 1").header == "HW 1 (5501)"
    with pytest.raises(NoGradebook, match=r'to "Homework 1 \(5500\)" or "HW 1 \(5501\)"'):
        column_for(class_list, "hw1")


def test_a_missing_maximum_is_not_guessed(tmp_path: Path) -> None:
    text = "\n".join(line for line in CANVAS.splitlines() if "Points Possible" not in line)
    with pytest.raises(NoGradebook, match="Points Possible"):
        column_for(listed(tmp_path, text), "HW 1")


def test_extra_credit_is_not_converted_to_zero(tmp_path: Path) -> None:
    table = gradebook.as_table(listed(tmp_path, CANVAS), RESULTS, "Login server")
    assert table.splitlines()[1:] == ["Points Possible,,,0", "Ada,101,A,4", "Ben,102,A,1"]


def test_points_that_the_import_would_replace_are_named(tmp_path: Path) -> None:
    remarks = gradebook.remarks(listed(tmp_path, CANVAS), RESULTS, "Homework 2: Logs")
    assert remarks[-1].endswith(": Ben (12.00 -> 5).")


def test_a_grade_that_moodle_has_locked_is_named(tmp_path: Path) -> None:
    assert gradebook.remarks(listed(tmp_path, WORKSHEET), RESULTS, "HW 1")[-1].endswith("or overridden: Ben.")


def test_a_scale_in_moodle_is_refused(tmp_path: Path) -> None:
    text = WORKSHEET.replace("Maximum grade", "Scale").replace("100.00", '"Fail\nPass"')
    with pytest.raises(NoGradebook, match=r"a scale \(Fail, Pass\)"):
        gradebook.as_table(listed(tmp_path, text), RESULTS, "HW 1")


def test_other_platforms_get_no_old_grades_or_comments_back(tmp_path: Path) -> None:
    blackboard = "Name,Username,Quiz 1 [Total Pts: 10 Score] |7,Feedback to Learner\nAda,ada1,7,Good\n"
    assert gradebook.as_table(listed(tmp_path, blackboard), RESULTS, "HW 1") == "Name,Username,HW 1\nAda,ada1,4\n"
