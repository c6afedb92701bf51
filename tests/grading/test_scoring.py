"""Grades follow from marks by arithmetic: deadlines, penalties, weights, groups and corrections."""

import json
import time
from dataclasses import replace
from datetime import datetime
from itertools import permutations

import pytest

from grading.handed_in import RIGHT, submission
from raft_lab import RaftLabError
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.assignment.arithmetic.remarks import remarks_before_grading
from raft_lab.tools.grading.assignment.arithmetic.scoring import scored
from raft_lab.tools.grading.assignment.settings.settings import Correction, Late, Settings
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import TOO_LATE, Mark, Result
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

TASK = "request-vote"  # it is worth 5 points
at = datetime.fromisoformat
SETTINGS = Settings(
    exercises=(TASK,),
    deadline=at("2026-10-05T23:59-05:00"),
    late=Late(grace_minutes=15, percent_per_day=10, last_day=3, if_time_unknown=2),
)
EARLY, IN_TIME, DAY_1, DAY_2, DAY_4 = (f"2026-10-0{day} 12:00" for day in (4, 5, 6, 7, 9))
CHOICE = Choice(("none", "one", "two"), points=2)
QUESTIONS = Course({"four": Task("four", "Four", "week-1", "cell", "answer", CHOICE, 'answer = "B"', "checks", "FOUR")})


def answer(when, points=5, student="Ada", file="a.ipynb", **fields):
    """Return a hand-in and its result."""
    code = f"earns = {points}"
    mark = Mark(TASK, points, 5, points == 5, "The verdict.", notebook=file, source=code, **fields)
    return Submission(student, (Notebook(file, (Cell((), code),), handed_in=when),)), Result(student, "key", (mark,))


def pdf(when):
    file = Notebook("a.pdf", trouble="it is a PDF", handed_in=when)
    mark = Mark(TASK, 0, 5, False, file.complaint())
    return Submission("Ada", (file,)), Result("Ada", "key", (mark,), (file.complaint(),))


def option(when, letter, student="Ada"):
    files = Submission(student, (Notebook("week-1.ipynb", (Cell(("cell",), f'answer = "{letter}"'),), handed_in=when),))
    return files, Result(student, "key", (grade_answer(files, "four", course=QUESTIONS),))


def grades(*marked, roster=None, course=OURS, **changes):
    hand_ins, results = zip(*marked, strict=True)
    return scored(hand_ins, results, replace(SETTINGS, **changes), roster, course)


def ada(*marked, **changes):
    return grades(*marked, **changes).results[0]


@pytest.fixture
def roster(tmp_path):
    text = "Name,Email,Group\nAda,ada@uni.edu,7\nBen,ben@uni.edu,7\nKim Lee,lee@uni.edu,8\nKim Wu,wu@uni.edu,8\n"
    (tmp_path / "class.csv").write_text(text, encoding="utf-8")
    return Roster(tmp_path / "class.csv")


# --- Late work ---


@pytest.mark.slow
@pytest.mark.parametrize(
    ("when", "points"),
    [
        ("2026-10-06T00:14:59", 5),  # the last second of the grace
        ("2026-10-06 00:15", 4.5),
        ("2026-10-06 23:59", 4.5),
        ("2026-10-07 00:00", 4),  # the grace does not move later days
        ("2026-10-08 23:59", 3.5),
        ("2026-10-09 00:00", 0),
        ("2026-10-06T05:14:59Z", 5),
        ("2026-10-06T05:15:00Z", 4.5),
        ("6 October 2026", 4.5),
        ("7 October 2026", 4),
        (ON_TIME, 5),
        (LATE, 4),
        ("", 5),
    ],
)
def test_each_day_that_has_begun_costs_a_part_of_the_points(when, points):
    assert ada(answer(when)).points == points


def test_a_penalty_takes_at_most_all_points():
    assert ada(answer(DAY_4), late=Late(percent_per_day=30)).points == 0


def test_work_that_came_too_late_gets_no_verdict():
    result = ada(answer(DAY_1, shown="Look."), late=None)
    assert (result.points, result.has_uncounted_files) == (0, True)
    assert (result.marks[0].summary, result.marks[0].passed, result.marks[0].shown) == (TOO_LATE, False, "")


@pytest.mark.skipif(not hasattr(time, "tzset"), reason="Windows cannot change the zone of a process")
@pytest.mark.parametrize("zone", ["JST-9", "PST8"])
def test_the_zone_of_the_computer_does_not_matter(zone):
    work = answer("2026-10-06T05:15:00Z"), answer("2026-10-05 23:00", student="Ben")
    expected = grades(*work)
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TZ", zone)
            time.tzset()
            assert grades(*work) == expected
    finally:
        time.tzset()


@pytest.mark.parametrize(
    ("extension", "when", "points"),
    [
        ("2026-10-08T23:59-05:00", DAY_2, 5),
        ("2026-10-08T23:59-05:00", DAY_4, 4.5),
        ("2026-10-08T23:59-05:00", LATE, 5),
        ("2026-10-09T04:59Z", "2026-10-09 01:00", 4.5),  # the same moment in another zone
        ("2026-11-08T23:59-06:00", "2026-11-09 00:30", 4.5),  # in winter time
        ("2026-10-01T23:59-05:00", IN_TIME, 5),
    ],
)
def test_days_count_from_a_students_own_deadline(roster, extension, when, points):
    assert ada(answer(when), roster=roster, extensions={"ada@uni.edu": at(extension)}).points == points


@pytest.mark.parametrize(("when", "waits"), [("23:30-06:00", True), ("22:30-06:00", False), ("23:30", False)])
def test_a_penalty_that_may_come_from_a_clock_change_waits(when, waits):
    result = ada(answer(f"2026-11-08T{when}"), extensions={"ada": at("2026-11-08T23:59-05:00")})
    assert bool(result.waits) == waits


@pytest.mark.parametrize(("when", "is_named"), [(DAY_1, True), (IN_TIME, False)])
def test_an_extension_that_does_not_cover_a_partners_files_is_named(roster, when, is_named):
    settings = replace(SETTINGS, group_work=True, extensions={"ben": at("2026-10-08T23:59-05:00")})
    remarks = remarks_before_grading([answer(when)[0]], settings, roster, OURS)
    assert ("The extension for Ben does not cover the late files that Ada" in remarks[-1]) == is_named


# --- Several hand-ins ---


@pytest.mark.parametrize(
    ("work", "best", "latest"),
    [
        ([answer(EARLY), answer(IN_TIME, 0)], 5, 0),
        ([answer(IN_TIME), answer(DAY_1, 0)], 5, 5),
        ([answer(IN_TIME, 4.2), answer(DAY_2)], 4.2, 4.2),
        ([answer(IN_TIME, 0), answer(DAY_1), answer(DAY_2)], 4.5, 4.5),
        ([answer(IN_TIME, 1), answer(DAY_4)], 1, 1),
        ([answer(EARLY), answer(IN_TIME, 0, started=False)], 5, 5),  # a draft is no answer
        ([answer(EARLY), pdf(IN_TIME)], 5, 5),
        ([answer(""), answer(IN_TIME, 0)], 5, 5),  # either may be the latest
        ([answer(ON_TIME, file="ada_12_99_a.ipynb"), answer(ON_TIME, 0, file="ada_12_100_a.ipynb")], 5, 0),
    ],
)
def test_the_best_or_latest_answer_counts_in_any_order(work, best, latest):
    for counts, points in (("best", best), ("latest", latest)):
        first, *others = (ada(*order, counts=counts) for order in permutations(work))
        assert first.points == points
        assert all(other == first for other in others)


def test_a_right_answer_hides_a_doubt_only_if_that_cannot_change_the_points():
    doubtful = answer(EARLY, 0, shown="The notebook shows a tick.")
    assert ada(doubtful, answer(DAY_1)).marks[0].needs_a_look()
    assert not ada(doubtful, answer(IN_TIME)).marks[0].needs_a_look()


def test_an_unreadable_file_is_named_until_a_later_one_replaces_it():
    assert not ada(pdf(ON_TIME), answer(DAY_1)).unread
    assert ada(pdf(ON_TIME), answer(DAY_4)).unread
    assert ada(pdf(EARLY), answer(IN_TIME, 0, started=False)).unread
    assert ada(answer(EARLY, 0), pdf(IN_TIME)).unread


@pytest.mark.parametrize(
    ("letters", "counts", "points", "needs_a_look"),
    [
        ({EARLY: "A", IN_TIME: "B"}, "best", 2, True),  # the pages may have gone out early
        ({EARLY: "B", IN_TIME: "A"}, "best", 0, False),
        ({"": "A", IN_TIME: "B"}, "best", 0, True),
        ({EARLY: "B", IN_TIME: "b"}, "best", 2, False),
        ({EARLY: "A", IN_TIME: "B"}, "latest", 2, True),
        ({IN_TIME: "A", DAY_1: "B"}, "best", 0, True),
        ({IN_TIME: "A", DAY_1: "C"}, "best", 0, False),
        ({DAY_1: "A", "2026-10-06 18:00": "B"}, "best", 0, True),
        ({DAY_1: "A", "": "B"}, "best", 2, True),
        ({IN_TIME: "A", DAY_1: "B"}, "latest", 0, True),
        ({IN_TIME: "B", DAY_1: "A"}, "best", 2, False),
        ({IN_TIME: "", DAY_1: "B"}, "best", 1.8, False),
    ],
)
def test_trying_several_options_of_a_question_does_not_pay(letters, counts, points, needs_a_look):
    work = [option(when, letter) for when, letter in letters.items()]
    (mark,) = ada(*work, course=QUESTIONS, exercises=(), counts=counts).marks
    assert (mark.points, mark.needs_a_look()) == (points, needs_a_look)


@pytest.mark.parametrize(
    ("sender", "counts", "points"), [("Ada", "best", 0), ("Ada", "latest", 2), ("Ben", "best", 0), ("Ben", "latest", 0)]
)
def test_a_second_try_with_an_extension_or_by_a_partner_needs_a_look(roster, sender, counts, points):
    work = option(IN_TIME, "A"), option(DAY_1, "B", sender)
    rules = {"group_work": True, "counts": counts, "extensions": {"ada": at("2026-10-08T23:59-05:00")}}
    (mark,) = ada(*work, course=QUESTIONS, exercises=(), roster=roster, **rules).marks
    assert (mark.points, mark.needs_a_look()) == (points, True)


def test_a_group_that_tries_several_options_is_named(roster):
    work = option(EARLY, "A"), option(EARLY, "B", "Ben")
    assert ada(*work, course=QUESTIONS, exercises=(), roster=roster, group_work=True).marks[0].needs_a_look()


def test_a_group_shares_its_best_result_but_not_a_correction(roster):
    work = answer(EARLY, 1), answer(DAY_1, student="Ben")
    results = grades(*work, roster=roster, group_work=True, corrections=(Correction("ben", TASK, 2),))
    assert [result.points for result in results.results] == [4.5, 2, 0, 0]


# --- Weights and corrections ---


@pytest.mark.parametrize(("weight", "points"), [(6, 5.4), (0.25, 0.23), (1.15, 1.04)])
def test_points_are_weighted_and_rounded_to_hundredths(weight, points):
    result = ada(answer(DAY_1), exercises=(TASK, "tally"), points={TASK: weight, "tally": 0})
    assert (result.points, result.max_points, len(result.marks)) == (points, weight, 1)


def test_a_correction_gives_final_points():
    results = grades(answer(DAY_1, 1), points={TASK: 10}, corrections=(Correction("ada", TASK, 5),))
    assert results.results[0].points == 5


@pytest.mark.parametrize("before", [answer(EARLY, 0), pdf(EARLY)])
def test_only_a_better_answer_after_a_correction_waits(before):
    corrections = (Correction("ada", TASK, 1, answers=ada(before).marks[0].account.all_answers),)
    assert not ada(before, corrections=corrections).waits
    assert not ada(before, answer(DAY_1, 0.5), corrections=corrections).waits
    [wait] = ada(before, answer(DAY_1), corrections=corrections).waits
    assert (wait.kind, wait.otherwise) == ("correction", "up to 4.5")


@pytest.mark.parametrize(("points", "waits"), [(0, False), (5, True)])
def test_a_correction_that_names_no_answers_waits_if_it_lowers_the_points(points, waits):
    assert bool(ada(answer(EARLY, points), corrections=(Correction("ada", TASK, 1),)).waits) == waits


def test_the_same_answer_in_a_new_file_is_no_new_answer():
    corrections = (Correction("ada", TASK, 1, answers=ada(answer(EARLY)).marks[0].account.all_answers),)
    assert not ada(answer(EARLY), answer(DAY_1, file="b.ipynb"), corrections=corrections).waits


@pytest.mark.parametrize(
    ("slip", "message"),
    [
        ({"corrections": (Correction("bne", TASK, 1),)}, "Did you mean Ben"),
        ({"corrections": (Correction("kim", TASK, 1),)}, "Several students"),
        ({"corrections": (Correction("ben", TASK, 4),), "points": {TASK: 3}}, "request-vote is worth 3"),
        ({"extensions": {"bne": at("2026-10-08T23:59Z")}}, "Did you mean Ben"),
    ],
)
def test_a_slip_stops_the_command_before_grading(roster, slip, message):
    with pytest.raises(RaftLabError, match=message):
        remarks_before_grading([], replace(SETTINGS, **slip), roster, OURS)


def test_without_a_class_list_an_extension_waits_for_its_student():
    settings = replace(SETTINGS, extensions={"cleo": at("2026-10-08T23:59Z")})
    (remark,) = remarks_before_grading([answer(EARLY)[0]], settings, None, OURS)
    assert remark == 'An extension has no effect until a submission matches it. No student is called "cleo".'


# --- What people read ---


def test_the_student_can_follow_the_arithmetic(tmp_path):
    extensions = {"ada": at("2026-10-07T23:59-05:00")}
    result = ada(
        answer(DAY_4), points={TASK: 6}, extensions=extensions, corrections=(Correction("ada", TASK, 5, "Flu"),)
    )
    for text in (student_page(result), result.gradescope(), student_page(Result.load(result.save(tmp_path / "ada")))):
        assert "The deadline was extended to 2026-10-07 23:59." in text
        assert "worth 6 points instead of 5." in text
        assert "The answer earns 6 points. It counts as 2 days late, which costs 20% and leaves 4.8." in text
        assert "Corrected from 4.8 to 5 points: Flu" in text


def test_a_sum_has_no_floating_point_error():
    marks = (Mark(TASK, 3.2, 4, True, ""), Mark("tally", 6.4, 8, True, ""))
    assert json.loads(Result("Ada", "key", marks).gradescope())["score"] == 9.6


def test_the_class_page_has_the_title_and_says_why_a_grade_waits():
    page = class_page(grades(pdf(EARLY), title="<b> Homework"), {})
    assert "<h1>&lt;b&gt; Homework: 1 submission</h1>" in page
    assert "it is a PDF" in page


def test_a_crash_is_not_called_a_broken_property():
    result = ada(answer(EARLY, 0, property="No Handler Fails", steps=("1. S1 times out.",)))
    assert "No Handler Fails" not in student_page(result) + result.gradescope()


@pytest.mark.slow
def test_students_do_not_learn_the_seed():
    seed = 738104562913377
    votes_twice = RIGHT[TASK].replace("self.voted_for = m.src", "pass")
    mark = grade_answer(submission(TASK, votes_twice), TASK, seed)
    result = Result("Ada", "key", (mark,))
    assert mark.run
    assert str(seed) not in student_page(result) + result.gradescope()
    assert "seed" not in json.dumps(mark.run)
