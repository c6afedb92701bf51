"""The reports suit their readers: a student, an absent student, and the instructor."""

import pytest

from grading.own_tasks import EXAMPLE, write_example
from raft_lab.tools.grading.marks.choices import mark_of_choice
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.reporting.reports import class_page, student_page
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook

pytestmark = pytest.mark.slow

BLANK = Mark("tally", 0, 1, False, "", started=False)


def test_a_students_page_has_the_name_that_a_correction_needs():
    assert "<code>tally</code>" in student_page(Result("Ada", "key", (BLANK,)))


def test_one_point_is_singular():
    assert "<h1>Ada: 0 of 1 point</h1>" in student_page(Result("Ada", "key", (BLANK,)))


@pytest.mark.parametrize(("key", "is_absent"), [("", True), ("key", False)])
def test_both_pages_tell_a_missing_submission_from_an_empty_one(key, is_absent):
    result = Result("Ada", key, (BLANK,))
    assert ("No submission was found" in student_page(result)) == is_absent
    assert ("<td>no submission</td>" in class_page(Results((result,)), {})) == is_absent


@pytest.mark.parametrize(
    ("option", "html"),
    [
        ("`a < b` or <b>`c`", "<code>a &lt; b</code> or &lt;b&gt;<code>c</code>"),
        ("``a ` b``", "<code>a ` b</code>"),
        ("a lone `", "a lone `"),
    ],
)
def test_both_pages_show_the_code_in_a_chosen_option(tmp_path, option, html):
    tasks = EXAMPLE.replace('["None", "One", "Two"]', repr([option, "One"]))
    course = course_of(write_example(tmp_path, tasks))
    task = course.tasks["four-servers"]
    notebook = Notebook("homework-1.ipynb", (Cell((), f'{task.defines} = "A"'),))
    result = Result("Ada", "key", (mark_of_choice(task, task.exercise, [notebook]),))
    for page in student_page(result, course), class_page(Results((result,), course), {}):
        assert f"The chosen answer is A ({html}). That is not right." in page
