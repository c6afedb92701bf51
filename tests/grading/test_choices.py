"""A multiple-choice question has one answer, however a student writes it, and guessing them all earns nothing."""

import pytest

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = pytest.mark.slow

CHOICE = Choice(("none", "one", "two"), points=2)
COURSE = Course(
    {"four": Task("four", "Four servers", "week-1", "cell", "answer", CHOICE, 'answer = "B"', "checks", "FOUR")}
)


def file(code: str, *other_cells: str, handed_in: str = "") -> Notebook:
    cells = (Cell(("cell",), code), *(Cell((), other) for other in other_cells))
    return Notebook(f"week-1{handed_in}.ipynb", cells, handed_in=handed_in)


def mark_for(*files: Notebook):
    return grade_answer(Submission("ada", files), "four", course=COURSE)


@pytest.mark.parametrize("written", ['"B"', "'b'", '" B) "', '["B"]', '"B"  # not "A"', '"B"\r'])
def test_every_usual_spelling_is_read(written):
    assert mark_for(file(f"answer = {written}")).points == 2


@pytest.mark.parametrize("written", ["B", '"AB"', '"D"', '"one"', "2", "chr(66)", '"B', "(" * 500])
def test_an_answer_that_cannot_be_read_is_listed_for_the_instructor(written):
    mark = mark_for(file(f"answer = {written}"))
    assert (mark.points, mark.needs_a_look()) == (0, True)


@pytest.mark.parametrize(
    "code", ['answer: str = "B"', 'answer = [\n    "B",\n]', 'answer = ""\nFOUR.check("B")  # (sure)']
)
def test_an_answer_that_the_notebooks_check_accepts_is_read(code):
    assert mark_for(file(code)).points == 2


def test_a_renamed_answer_is_listed_but_the_draft_is_not():
    assert mark_for(file('mine = "B"\nFOUR.check(mine)')).needs_a_look()
    assert not mark_for(file('answer = ""\nFOUR.check(answer)\n# FOUR.check("B")')).started


def test_the_questions_own_cell_decides():
    assert mark_for(file('answer = "A"', 'answer = "B"', 'FOUR.check("B")')).points == 0
    assert mark_for(file('answer = ""', 'answer = "B"')).points == 2
    assert not mark_for(file('answer = ""')).started


def test_files_with_different_answers_earn_nothing():
    files = file('answer = "A"', handed_in="2026-10-01"), file('answer = "B"', handed_in="2026-10-02")
    assert (mark_for(*files).points, mark_for(*files).needs_a_look()) == (0, True)


def test_the_summary_says_why_an_answer_needs_a_look():
    results = Results((Result("ada", "key", (mark_for(file("answer = B")),)),), COURSE)
    assert results.to_check() == ["Look at these answers, because it is unclear what they choose: ada (four)."]


def test_the_notebooks_check_says_whether_the_grader_can_read_an_answer():
    assert str(CHOICE.check("a")).startswith("You chose A (none).")
    assert str(CHOICE.check("")).startswith("No answer yet.")
    assert (
        str(CHOICE.check("AB"))
        == "✗ The grader cannot read this answer. Write one letter between the quotes, from A to C."
    )
