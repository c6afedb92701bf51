"""The map's minutes are those of the lessons. `python -m course.test_instructors` in `tests` updates them."""

import tomllib

import pytest

from lessons.cells import LESSONS
from lessons.sittings import sittings
from raft_lab.course.progress.outline import MINUTES, stops

pytestmark = pytest.mark.slow

HEADER = "# About how many minutes each lesson takes. To update them: cd tests && python -m course.test_instructors\n"


def counted() -> str:
    """Return the content of minutes.toml. The minutes are rounded to the nearest five."""
    lines = [f"{path.stem} = {max(5, 5 * round(sum(sittings(path)) / 5))}\n" for path in LESSONS]
    return "".join([HEADER, *lines])


def update_minutes() -> None:
    MINUTES.write_text(counted(), encoding="utf-8")


def test_the_map_has_about_the_minutes_of_the_lessons():
    assert {stop.notebook: stop.minutes for stop in stops()} == pytest.approx(tomllib.loads(counted()), abs=5), HEADER
