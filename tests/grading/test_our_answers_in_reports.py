"""After the last deadline, a report shows our answer to each of our tasks that the student has missed."""

from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.own_tasks import write_example
from grading.prepared_marks import use_prepared_marks
from grading.term_files import NOTEBOOK, RIGHT, WRONG, succeed, write_assignment
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.received import held
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.reporting.our_answers import our_answers_for
from raft_lab.tools.grading.scores import ScoredMark, ScoredResult

DUE = {"deadline": "2027-01-05T23:59+00:00"}
OUR_CODE, OUR_REASON = "return True, token", "Each new leader has a higher token"


@pytest.fixture(autouse=True)
def _on_the_seventh_of_january(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(held, "now", lambda: datetime.fromisoformat("2027-01-07T12:00Z"))
    use_prepared_marks(monkeypatch)
    answers = {"may-write": WRONG["may-write"], "may-take-over": RIGHT["may-take-over"]}
    Path("ben").mkdir()
    cells = [cell(GRADED[task].cell, code) for task, code in answers.items()]
    Path("ben", NOTEBOOK).write_text(notebook(cells), encoding="utf-8")


@pytest.mark.parametrize(
    ("settings", "options", "is_shown"),
    [
        (DUE, [], True),
        (DUE | {"extensions": {"ben": "2027-01-08T23:59+00:00"}}, ["--release-answers"], False),
        (DUE | {"late": {"percent_per_day": 10, "last_day": 3}}, ["--show-solutions"], False),
        (DUE | {"late": {"percent_per_day": 0}}, [], False),
        (DUE | {"late": {"percent_per_day": 0}}, ["--show-solutions"], True),
        ({"deadline": "2027-02-01T23:59+00:00", "late": {"percent_per_day": 0}}, ["--show-solutions"], False),
        ({}, ["--release-answers"], False),
        ({}, ["--show-solutions"], True),
    ],
)
def test_our_answer_is_shown_only_when_nobody_can_hand_in(settings, options, is_shown):
    write_assignment(exercises=["may-write", "may-take-over"], release_answers=False, **settings)
    succeed("grade", "hw1", "ben", "--student", "ben", "--handed-in", "2027-01-05T10:00", *options)
    page = Path("hw1/reports/ben.html").read_text(encoding="utf-8")
    assert (OUR_CODE in page) == (OUR_REASON in page) == is_shown
    assert "unchanged_us" not in page  # he has solved that task


def test_gradescopes_autograder_never_shows_it():
    write_assignment(exercises=["may-write"], show_solutions=True, **DUE)
    succeed("grade", "hw1", "ben", "--student", "me", "--gradescope", "results")
    assert OUR_CODE not in Path("results/results.json").read_text(encoding="utf-8")


def missing_all_of(course):
    marks = tuple(ScoredMark(name, 0, 1, passed=False, summary="") for name in course.tasks)
    return ScoredResult("ben", "", marks, shows_solutions=True)


def test_each_of_our_tasks_has_an_answer_and_a_reason():
    answers = our_answers_for(missing_all_of(OURS), OURS)
    assert [name for name, answer in answers.items() if answer.code and answer.reason] == list(GRADED)
    assert not our_answers_for(replace(missing_all_of(OURS), is_excused=True), OURS)


def test_an_instructors_solutions_stay_private(tmp_path):
    course = course_of(write_example(tmp_path))
    assert our_answers_for(missing_all_of(course), course).keys() == GRADED.keys() < course.tasks.keys()
