"""The map of the course in a real JupyterLab, on the day after it was saved."""

import nbformat
import pytest

from browser.driver import Page, expect
from browser.jupyter import Jupyter
from browser.notebook import Notebook, write_notebook
from course.student import copy_lessons
from lessons.running import run

pytestmark = pytest.mark.browser

YESTERDAY = """\
from raft_lab.course import course_map
from raft_lab.course.progress import tick

tick(0, "sold twice")
tick(0, "three servers")
course_map()"""


def test_an_untrusted_map_keeps_its_shape_and_opens_the_next_lesson(page: Page, jupyter: Jupyter) -> None:
    home = copy_lessons(jupyter.root / "with a map")
    path = write_notebook(home / "map.ipynb", YESTERDAY)
    book = nbformat.read(path, as_version=4)
    run(book, home)
    nbformat.write(book, path)

    the_map = Notebook(page, jupyter, path).cell("cell-0").locator(".raft-lab-map")
    expect(the_map).to_contain_text("You have 2 of")
    first, second = (
        the_map.get_by_role("link", name=name).bounding_box() for name in ("Start here", "Leader election")
    )
    assert first["y"] == second["y"]
    assert the_map.bounding_box()["height"] < 560

    the_map.get_by_role("link", name="Open lesson 01").click()
    expect(page.get_by_role("tab", name="01-leader-election.ipynb")).to_be_visible(timeout=60_000)
