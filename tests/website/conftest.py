"""One site with live pages for all tests of this folder."""

import re
from contextlib import ExitStack

import nbformat
import pytest

import needs
from browser.fast_forward import fast_forward
from browser.practising import PRACTICES
from lessons.using import editing
from raft_lab.tools.grading.written.questions import with_questions
from website import live

CELLS = re.compile(
    "start-(backup|two)-lab|tour-frozen-story"
    "|l1-(first-lab|drive-.*|heal-ask|split-lab|dead-lab|rules|experiment-.*)"
    "|l7-(demo-page|first-lab|drive-pods|one-lab|experiment-guess|takeover|token-ask|fence-lab|stack-scene)"
    "|l12-.*|.*-(answer|map)"
)
"""The code cells that tests use. All others would only make the build and the pages slow."""


def for_tests(files):
    """Keep only the text and `CELLS`. Put each kind of practice on the short page of lesson 12."""
    for file in files.glob("*.ipynb"):
        with editing(file) as lesson:
            lesson["cells"] = [one for one in lesson["cells"] if "outputs" not in one or CELLS.fullmatch(one["id"])]
    with editing(files / "12-sell-seat-14-twice.ipynb") as lesson:
        for name in ("shift", "drill"):
            lesson["cells"].insert(-1, nbformat.v4.new_code_cell(f"course.{PRACTICES[name].call}", id=name))
        lesson |= with_questions(lesson, {"written-1": "Why wait?", "written-2": "Why vote?"})  # as in an assignment


@pytest.fixture(scope="session")
def live_site(tmp_path_factory):
    """The folder of a site with some lessons, but without JupyterLite."""
    needs.package("deno")
    return live.build(tmp_path_factory.mktemp("live"), ["00", "01", "07", "12"], edit=for_tests)


@pytest.fixture
def server(live_site):
    with live.serving(live_site) as server:
        yield server


@pytest.fixture
def open_page(browser, server):
    """Return a function that opens a page of that site in a new profile. An error in a script fails the test."""
    errors = []
    with ExitStack() as stack:

        def opened(name="", **settings):
            settings = {"reduced_motion": "reduce", "service_workers": "block", **settings}
            page = fast_forward(stack.enter_context(browser.new_context(**settings))).new_page()
            page.set_default_timeout(90_000)
            page.on("pageerror", lambda error: errors.append(str(error)))
            page.goto(server.address + name)
            return page

        yield opened
    assert errors == []
