"""What the instructors' pages say of the tasks is true. `python -m renew` in `tests` updates them."""

from __future__ import annotations

import math
import re
from pathlib import Path

import pytest

from course.test_minutes import update_minutes
from lessons.cells import LESSONS
from raft_lab.course import course_map
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress.outline import Stop, stops

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
MANUAL = ROOT / "lessons" / "manual"
PAGES = (MANUAL / "teaching.md", ROOT / "README.md")
SHORT_TASKS = [task for task in GRADED.values() if not (task.is_capstone or task.is_challenge)]
CAPSTONE = "14-your-raft"
SLOWER = 5 / 3  # how much longer a slower student takes; a guess, which teaching.md states


def up_to_date(page: str) -> str:
    """Return the page with its tables and counts as they should be."""
    page = with_rows(page, "| points |\n|---|---|---|---|\n", rows_of_tasks())
    page = with_rows(page, "| tasks | points |\n|---|---|---|--:|--:|\n", rows_of_lessons())
    page = re.sub(r"(?<=\| hours \| points \|\n\|---\|---\|--:\|--:\|\n)(\|.*\n)+", rows_of_weeks, page)
    for name, lessons in parts_of_the_course().items():
        page = re.sub(rf"(?<={name} takes )\d+ to \d+ hours", hours_of(lessons), page)
    points = sum(task.exercise.points for task in SHORT_TASKS)
    page = re.sub(r"\d+ tasks, \d+ points", f"{len(SHORT_TASKS)} tasks, {points:g} points", page)
    return re.sub(r"\b\d+ tasks\b", f"{len(SHORT_TASKS)} tasks", page)


def with_rows(page: str, end_of_head: str, rows: list[str]) -> str:
    """Replace the rows of the table whose head ends with this text."""
    return re.sub(rf"(?<={re.escape(end_of_head)})(\|.*\n)+", "".join(rows), page)


def rows_of_tasks() -> list[str]:
    rows = []
    for task in GRADED.values():
        title = task.title[0].lower() + task.title[1:]
        rows.append(f"| {task.lesson[:2]} | {title} | `{task.name}` | {task.exercise.points:g} |\n")
    return rows


def parts_of_the_course() -> dict[str, list[Stop]]:
    return {"course": [stop for stop in stops() if part_of(stop) == "course"], "all": list(stops())}


def part_of(stop: Stop) -> str:
    if stop.is_optional:
        return "further"
    return "tour" if stop.number == "00" else "course"


def hours_of(lessons: list[Stop]) -> str:
    hours = sum(stop.minutes for stop in lessons) / 60
    return f"{math.ceil(hours)} to {math.ceil(SLOWER * hours)} hours"


def tasks_and_points(lessons: list[Stop]) -> str:
    points = [item.points for stop in lessons for item in stop.items if item.task and not item.task.is_challenge]
    return f"{len(points)} | {sum(points):g}" if points else " | "


def rows_of_lessons() -> list[str]:
    rows = []
    for stop in stops():
        link = f"[{stop.name}](../{stop.notebook}.ipynb)"
        minutes = ", then ".join(f"{part} to {5 * round(SLOWER * part / 5)}" for part in stop.parts)
        rows.append(f"| {link} | {part_of(stop)} | {minutes} | {tasks_and_points([stop])} |\n")
    for name, lessons in parts_of_the_course().items():
        rows.append(f"| **{name}** | | **{hours_of(lessons)}** | {tasks_and_points(lessons)} |\n")
    return rows


def rows_of_weeks(schedule: re.Match[str]) -> str:
    """Return the rows of a schedule, with the hours and the points of each week's lessons."""
    rows = []
    for week, numbers in re.findall(r"(?m)^\| (\d+) \| (.+?) \|", schedule[0]):
        lessons = [stop for stop in stops() if stop.number in numbers.split(", ")]
        half_hours = sum(stop.minutes for stop in lessons) / 30
        hours = f"{round(half_hours) / 2:g} to {round(SLOWER * half_hours) / 2:g}"
        points = sum(item.points for stop in lessons for item in stop.items if item.task and not item.task.is_challenge)
        rows.append(f"| {week} | {numbers} | {hours} | {points:g} |\n")
    return "".join(rows)


@pytest.mark.parametrize("path", PAGES, ids=lambda path: path.name)
def test_the_table_and_the_counts_are_those_of_the_exercises(path: Path) -> None:
    page = path.read_text(encoding="utf-8")
    assert f"{len(SHORT_TASKS)} tasks" in page
    assert page == up_to_date(page), "run `python -m renew` in the folder tests"


def test_the_short_course_is_offered_with_its_true_time() -> None:
    assert 180 < sum(stop.parts[0] for stop in parts_of_the_course()["course"]) < 240
    texts = ROOT / "raft_lab" / "tools" / "website" / "texts.toml"
    for path in (*PAGES, texts, MANUAL / "course.md", ROOT / "lessons" / "00-start-here.ipynb"):
        assert "short course, in under four hours" in path.read_text(encoding="utf-8"), path
    assert "01 to 07, in under four hours" in course_map()._repr_html_()


def test_the_schedule_and_the_lecture_notes_follow_the_path() -> None:
    notes = (MANUAL / "lecture-notes.md").read_text(encoding="utf-8")
    assert re.findall(r"(?m)^## (\d\d) ", notes) == [stop.number for stop in stops()]
    teaching = (MANUAL / "teaching.md").read_text(encoding="utf-8")
    [rows] = re.findall(r"(?m)^\| the course in \d+ weeks .*\n((?:\|.*\n)+)", teaching)
    planned = " ".join(row.split("|")[2] for row in rows.splitlines())
    assert re.findall(r"\b\d\d\b", planned) == [stop.number for stop in stops() if not stop.is_optional]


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
