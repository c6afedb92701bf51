"""The map's minutes are those of the lessons. `python -m course.test_instructors` in `tests` updates them."""

import pytest

from lessons.cells import LESSONS
from lessons.sittings import minutes_of_parts
from raft_lab.course.progress.outline import MINUTES, stops

pytestmark = pytest.mark.slow

HEADER = "# About how many minutes each part of a lesson takes. To update them: cd tests && python -m renew\n"


def counted() -> dict[str, list[int]]:
    """Return the minutes of each lesson's parts, rounded to the nearest five."""
    return {path.stem: [max(5, 5 * round(part / 5)) for part in minutes_of_parts(path)] for path in LESSONS}


def update_minutes() -> None:
    lines = [f"{lesson} = {parts}\n" for lesson, parts in counted().items()]
    MINUTES.write_text("".join([HEADER, *lines]), encoding="utf-8")


def test_the_map_has_about_the_minutes_of_the_lessons():
    about = {lesson: pytest.approx(parts, abs=5) for lesson, parts in counted().items()}
    assert {stop.notebook: list(stop.parts) for stop in stops()} == about, HEADER
