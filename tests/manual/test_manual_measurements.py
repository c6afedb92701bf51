"""The page of measurements counts today's answers, and its made-up class hands in every task."""

import json
from pathlib import Path

from benchmarks.grading import hand_in, mixed
from course import answer_cells
from course.blind import blind_answers
from course.careful import CAREFUL
from course.right import RIGHT
from course.wrong import WRONG
from course.wrong_second import WRONG_TOO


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


def test_a_student_of_the_benchmark_answers_every_task(tmp_path: Path) -> None:
    written = mixed(0)
    hand_in(tmp_path, "ada", written)
    for name, task in answer_cells.SHORT_TASKS.items():
        notebook = json.loads((tmp_path / "ada" / f"{task.lesson}.ipynb").read_text(encoding="utf-8"))
        assert answer_cells.filled_in(task, written[name]) in [cell["source"] for cell in notebook["cells"]]
