"""What every lesson has: its explanations in the open, what the student can now do, and in 01 to 07 an experiment."""

import re

import nbformat
import pytest

from lessons.cells import LESSONS, code_cells

pytestmark = pytest.mark.slow

FOLD = re.compile(r"<details>\s*<summary>(.*?)</summary>.*?</details>", flags=re.DOTALL)
ON_RAFT = LESSONS[:6]
WITH_AN_EXPERIMENT = LESSONS[1:8]


def text_of(lesson):
    cells = nbformat.read(lesson, as_version=4).cells
    return "\n\n".join(cell.source for cell in cells if cell.cell_type == "markdown")


def each_of(lessons):
    return pytest.mark.parametrize("lesson", lessons, ids=lambda lesson: lesson.stem)


@each_of(LESSONS)
def test_only_hints_and_self_tests_are_folded(lesson):
    summaries = FOLD.findall(text_of(lesson))

    assert len(summaries) == text_of(lesson).count("<details")
    assert [summary for summary in summaries if not re.search(r"\b[Hh]int|^Test yourself:", summary)] == []


@pytest.mark.parametrize(
    "term",
    [
        "failure model",
        "strong leader",
        "strong consistency",
        "Election Safety",
        "Leader Append-Only",
        "Log Matching",
        "Leader Completeness",
        "State Machine Safety",
    ],
)
def test_the_terms_of_an_exam_are_named_outside_any_fold(term):
    assert any(term in FOLD.sub("", text_of(lesson)) for lesson in ON_RAFT)


@each_of(LESSONS)
def test_a_lesson_says_what_the_student_can_now_do(lesson):
    assert "## What you can do now" in text_of(lesson)


@each_of(WITH_AN_EXPERIMENT)
def test_an_experiment_goes_from_a_guess_through_pandas_and_plotly_to_one_run(lesson):
    parts = {cell.id.partition("-experiment-")[2]: cell.source for cell in code_cells(lesson)}
    order = ["guess", "table", "chart", "run"]

    assert [part for part in parts if part in order] == order
    assert "import pandas as pd" in parts["table"]
    assert "import plotly.express as px" in parts["chart"]
    assert "trial(" in parts["run"]


@each_of(LESSONS)
def test_the_site_knows_which_cells_its_pages_cannot_run(lesson):
    for cell in code_cells(lesson):
        if re.search(r"\b(pandas|plotly|ipywidgets)\b", cell.source):
            assert "needs-notebook" in cell.metadata.get("tags", []), cell.id
