"""The page of measurements counts today's answers, and its made-up class hands in every task."""

import ast
from collections import Counter
from pathlib import Path

import pytest

from benchmarks.made_up_class import made_up_class, write_download
from check.changes import CHANGES
from course import answer_cells
from course.blind import blind_answers
from course.careful import CAREFUL
from course.right import RIGHT
from course.wrong import WRONG
from course.wrong_second import WRONG_TOO
from raft_lab.tools.grading.submissions.submission import submissions

pytestmark = pytest.mark.slow

TASKS = list(answer_cells.SHORT_TASKS.values())


def test_the_page_counts_our_collections_of_answers() -> None:
    page = (answer_cells.LESSONS / "manual" / "measurements.md").read_text(encoding="utf-8")
    right, careful, wrong, wrong_too = (sum(map(len, bank.values())) for bank in (RIGHT, CAREFUL, WRONG, WRONG_TOO))
    blind_right, blind_wrong = blind_answers("right"), blind_answers("wrong")
    refused, missed = (sum("misjudged" in answer for answer in answers) for answers in (blind_right, blind_wrong))
    assert (
        f"| the {len(answer_cells.SHORT_TASKS)} solutions, and {right + careful + len(blind_right)} right answers"
        in page
    )
    assert f"| all but {refused} pass" in page
    assert f"| {len(blind_wrong)} nearly right answers" in page
    assert f"| all but {missed} are caught" in page
    assert f"| {wrong + wrong_too} wrong answers" in page


def test_the_page_counts_the_answers_of_fuzz() -> None:
    page = (answer_cells.LESSONS / "manual" / "measurements.md").read_text(encoding="utf-8")
    counts = Counter((change["label"], change.get("is_undecided", False)) for change in CHANGES.values())
    assert f"the {len(CHANGES)} changes" in page
    for label in ("unsafe", "stuck", "safe"):
        assert f"| {label} | {counts[label, False]} | {counts[label, True]} |" in page


def test_half_of_the_made_up_answers_have_different_syntax_trees() -> None:
    students = made_up_class(12, TASKS)
    for task in answer_cells.SHORT_TASKS:
        cells = {answers[task].cell for answers in students.values()}
        assert len(cells) == 12
        assert len({ast.dump(ast.parse(cell)) for cell in cells}) == 6


def test_a_student_of_the_benchmark_answers_every_task(tmp_path: Path) -> None:
    students = made_up_class(2, TASKS)
    write_download(students, TASKS, tmp_path / "submissions.zip")
    for answers, submission in zip(students.values(), submissions(tmp_path / "submissions.zip"), strict=True):
        handed_in = {cell.source for notebook in submission.notebooks for cell in notebook.cells}
        assert {answers[task].cell for task in answer_cells.SHORT_TASKS} <= handed_in
