"""What the instructors' pages say of the tasks is true. `python -m course.test_instructors` in `tests` updates them."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from course.test_minutes import update_minutes
from lessons.sittings import LESSONS, sittings
from raft_lab.course.lessons.graded import GRADED

ROOT = Path(__file__).parents[2]
MANUAL = ROOT / "lessons" / "manual"
PAGES = (MANUAL / "teaching.md", ROOT / "README.md")


def up_to_date(page: str) -> str:
    """Return the page with its tables and counts as they should be."""
    page = with_rows(page, "| points |\n|---|---|---|---|\n", rows_of_tasks())
    page = with_rows(page, "| tasks | points |\n|---|---|--:|--:|\n", rows_of_lessons())
    points = sum(task.exercise.points for task in GRADED.values())
    page = re.sub(r"\d+ tasks, \d+ points", f"{len(GRADED)} tasks, {points:g} points", page)
    return re.sub(r"\b\d+ tasks\b", f"{len(GRADED)} tasks", page)


def with_rows(page: str, end_of_head: str, rows: list[str]) -> str:
    """Replace the rows of the table whose head ends with this text."""
    return re.sub(rf"(?<={re.escape(end_of_head)})(\|.*\n)+", "".join(rows), page)


def rows_of_tasks() -> list[str]:
    rows = []
    for task in GRADED.values():
        title = task.title[0].lower() + task.title[1:]
        rows.append(f"| {task.lesson[:2]} | {title} | `{task.name}` | {task.exercise.points:g} |\n")
    return rows


def rows_of_lessons() -> list[str]:
    rows = []
    total_minutes = 0
    for path in LESSONS:
        minutes = sittings(path)
        total_minutes += sum(minutes)
        points = [task.exercise.points for task in GRADED.values() if task.lesson == path.stem]
        tasks = f"{len(points)} | {sum(points):g}" if points else " | "
        rows.append(f"| [{title_of(path)}](../{path.name}) | {' + '.join(map(str, minutes))} | {tasks} |\n")
    total_points = sum(task.exercise.points for task in GRADED.values())
    return [*rows, f"| **all** | **{total_minutes / 60:.0f} hours** | **{len(GRADED)}** | **{total_points:g}** |\n"]


def title_of(lesson: Path) -> str:
    """Return a lesson's number and heading, such as "01 Leader election"."""
    heading = re.findall(r'"# (?:\d\d · )?(.*?)\\n', lesson.read_text(encoding="utf-8"))[0]
    return f"{lesson.stem[:2]} {heading}"


@pytest.mark.parametrize("path", PAGES, ids=lambda path: path.name)
def test_the_table_and_the_counts_are_those_of_the_exercises(path: Path) -> None:
    page = path.read_text(encoding="utf-8")
    assert f"{len(GRADED)} tasks" in page
    assert page == up_to_date(page), "run `python -m course.test_instructors` in the folder tests"


@pytest.mark.parametrize("path", LESSONS, ids=lambda path: path.stem)
def test_a_lesson_fits_into_sittings_and_has_notes_for_the_lecture(path: Path) -> None:
    assert max(sittings(path)) <= 45
    assert "(glossary.md)" in path.read_text(encoding="utf-8")
    assert f"## {path.stem[:2]} " in (MANUAL / "lecture-notes.md").read_text(encoding="utf-8")


@pytest.mark.slow
def test_the_run_of_each_exam_question_proves_its_answer() -> None:
    exam = (ROOT / "raft_lab" / "course" / "exam-questions.md").read_text(encoding="utf-8")
    runs = re.findall(r"(?s)```python\n(.*?)```", exam)
    assert len(runs) == exam.count("\n## ") == len(LESSONS)
    for code in runs:
        assert "assert " in code
        exec(code, {})


def test_no_file_that_is_copied_to_students_has_an_answer_to_an_exam_question() -> None:
    """The students' copies, the site and the wheel are all made from these two folders."""
    exam = (ROOT / "raft_lab" / "course" / "exam-questions.md").read_text(encoding="utf-8")
    answers = [answer[:60].encode() for answer in re.findall(r"</summary>\s+(.+)", exam)]
    assert len(answers) == len(LESSONS)
    for path in [*(ROOT / "lessons").rglob("*"), *(ROOT / "raft_lab").rglob("*")]:
        content = path.read_bytes() if path.is_file() else b""
        is_left_out = path.name == "exam-questions.md"  # of both wheels; see test_packaging.py
        assert is_left_out or [answer for answer in answers if answer in content] == [], path


def test_the_first_page_leads_to_it() -> None:
    lesson = (ROOT / "lessons" / "00-start-here.ipynb").read_text(encoding="utf-8")
    assert re.search(r"\((for-instructors|manual/teaching)\.md\)", lesson)


if __name__ == "__main__":
    update_minutes()
    for path in PAGES:
        path.write_text(up_to_date(path.read_text(encoding="utf-8")), encoding="utf-8")
