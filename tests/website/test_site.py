"""The lessons as a static site: Python runs in the browser, without a server and without a CDN."""

from __future__ import annotations

import email
import gzip
import re
import shutil
import sys
import zipfile
from collections import defaultdict
from contextlib import ExitStack
from itertools import groupby
from pathlib import Path

import pytest
from axe_playwright_python.sync_playwright import Axe
from packaging.requirements import Requirement
from playwright.sync_api import expect

from raft_lab import RaftLabError
from raft_lab.website import story
from raft_lab.website.publishing import publish
from raft_lab.website.wheel import build_wheel
from website.lessons import CELLS, count_pythons, run_lesson, served
from website.pyodide import assemble

LESSONS = Path(__file__).parents[2] / "lessons"
ADD_A_CELL = """(source) => {
  const { content, context } = jupyterapp.shell.currentWidget;
  content.model.sharedModel.addCell({ cell_type: "code", source });
  return context.save();
}"""
MY_ANSWER = """\
from raft_lab.course import MAY_WRITE

record = MAY_WRITE.check(lambda seen, token: (token >= (seen or 0), max(seen or 0, token))).record
assert record.program and not record.warning, record"""
pytestmark = pytest.mark.xdist_group("browser tab")
needs_jupyterlite = pytest.mark.skipif(
    sys.version_info < (3, 12) or shutil.which("npm") is None, reason="JupyterLite needs Python 3.12, and Pyodide npm"
)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("site")
    publish(LESSONS, folder / "site", ["00", "06", "12"], assemble(folder / "pyodide"), "ada/course")
    return folder / "site"


@pytest.fixture(scope="module")
def address(site):
    with served(site) as address:
        yield address


@pytest.fixture
def visit(browser, address):
    """Return a function that opens a page in a new browser profile, in which time passes only when the test says so."""
    with ExitStack() as stack:

        def opened(name="", **settings):
            page = stack.enter_context(browser.new_context(**settings)).new_page()
            page.asked = []
            page.on("request", lambda request: page.asked.append(request.url))
            if not name:
                page.clock.install(time=0)
                page.clock.pause_at(1000)
            page.goto(address + name)
            return page

        yield opened


def roles(page):
    return [server.get_attribute("data-role") for server in page.locator(".server").all()]


def test_the_story_is_what_raft_does():
    recorded = story.frames(defaultdict(str))
    told = {
        "sold": [["leader", True], ["follower", True], ["follower", False]],
        "refused": [["crashed", True], ["follower", True], ["candidate", False]],
        "safe": [["crashed", True], ["leader", True], ["follower", True]],
        "alone": [["crashed", True], ["crashed", True], ["candidate", True]],
    }
    for name, servers in told.items():
        for number in range(3):
            assert [*recorded[f"{name} {number}"]["servers"].values()] == servers[-number:] + servers[:-number]
    links = {link for frame in recorded.values() for link in (frame["next"], frame["crash"], *frame["picks"].values())}
    assert links - {""} == recorded.keys()


@needs_jupyterlite
def test_the_first_page_is_small_and_says_what_it_is(visit, site, address):
    page = visit(service_workers="block")
    assert "Raft" in page.title()
    assert page.get_attribute("[property='og:image']", "content") == "https://ada.github.io/course/preview.png"
    files = [site / (url.removeprefix(address) or "index.html") for url in page.asked]
    assert sum(len(gzip.compress(file.read_bytes())) for file in files) < 150_000
    assert not [*site.rglob("for-instructors*")]
    assert "for-instructors" not in (site / "files" / "00-start-here.ipynb").read_text(encoding="utf-8")


@needs_jupyterlite
def test_the_story_loops_until_it_is_paused(visit):
    page = visit()
    leaders = []
    for _ in range(40):
        leaders += [roles(page).index("leader")] if "leader" in roles(page) else []
        page.clock.run_for(2000)
    assert [leader for leader, _ in groupby(leaders)][:4] == [0, 1, 2, 0]
    page.get_by_role("button", name="Pause").click()
    before = page.inner_text(".story")
    page.clock.run_for(60_000)
    assert page.inner_text(".story") == before


@needs_jupyterlite
def test_a_visitor_who_prefers_no_motion_crashes_the_leader_and_chooses_the_next(visit):
    page = visit(reduced_motion="reduce", viewport={"width": 390, "height": 664})
    page.clock.run_for(60_000)
    crash = page.get_by_role("button", name="Crash the leader")
    expect(crash).to_be_in_viewport(ratio=1)
    place = crash.bounding_box()
    assert roles(page) == ["leader", "follower", "follower"]
    crash.click()
    assert roles(page) == ["crashed", "follower", "follower"]
    page.locator("#S3").click()
    expect(page.get_by_role("status")).to_contain_text("S2 refuses")
    again = page.get_by_role("button", name=re.compile("Crash the (next )?leader")).bounding_box()
    assert again == place  # the button stays under the finger


@needs_jupyterlite
def test_a_lesson_plays_and_asks_without_python(visit):
    page = visit("06-etcd.html", reduced_motion="reduce")
    page.locator(".raft-quiz").first.get_by_role("radio").first.check()
    expect(page.locator(".rq-feedback").first).to_be_visible()
    assert "mybinder.org/v2/gh/ada/course" in page.locator(".note a").first.get_attribute("href")
    assert page.locator("#l6-first-page").inner_html().count("lightgreen") == 0  # only the next cell puts it
    page = visit("00-start-here.html", reduced_motion="reduce")
    lab = page.locator("#start-two-lab .raft-lab[data-step]")
    step = int(lab.get_attribute("data-step"))
    lab.get_by_role("button", name="Step", exact=True).click()  # the cell did not run this far
    expect(lab).to_have_attribute("data-step", str(step + 1))
    assert not any("/lab/" in url or "pyodide" in url for url in page.asked)


@needs_jupyterlite
@pytest.mark.parametrize("name", ["index.html", "00-start-here.html"])
@pytest.mark.parametrize(("width", "theme"), [(1280, "light"), (1280, "dark"), (390, "light"), (390, "dark")])
def test_everybody_can_read_the_pages(visit, name, width, theme):
    page = visit(name, viewport={"width": width, "height": 800}, color_scheme=theme, reduced_motion="reduce")
    expect(page.locator("[data-widget] > pre")).to_have_count(0)
    assert Axe().run(page).response["violations"] == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


@needs_jupyterlite
def test_two_lessons_run_with_one_python_at_a_time_and_then_offline(site, browser):
    with browser.new_context() as context:
        page = context.new_page()
        pythons = count_pythons(page)
        with served(site) as address:
            page.goto(address)
            page.evaluate("navigator.serviceWorker.ready.then(() => true)")
            cells = run_lesson(page, address, "00-start-here")
            page.frames[1].evaluate(ADD_A_CELL, MY_ANSWER)
            cells += run_lesson(page, address, "06-etcd")
        page.goto(f"{address}glossary.html")  # the server is gone, and this page was never opened
        assert page.inner_text("h1") == "Glossary"
        cells += run_lesson(page, address, "00-start-here")
    assert len(cells) > 20
    assert cells[-1]["source"] == MY_ANSWER
    assert [cell for cell in cells if cell["error"] or not cell["ran"]] == []
    assert pythons == [1, 1, 1]


@needs_jupyterlite
@pytest.mark.repetition
def test_a_click_on_a_recorded_game_starts_python_for_that_cell_alone(address, browser):
    with browser.new_context() as context:
        page = context.new_page()
        page.goto(f"{address}12-sell-seat-14-twice.html")
        page.locator('#l12-own-run [data-move="timer S2"]').click()
        page.get_by_role("status").filter(has_text="Run a cell with ▶").wait_for(timeout=180_000)
        notebook = page.frames[1]
        notebook.locator('[data-move="timer S2"]').click()
        expect(notebook.locator(".rl-game")).to_contain_text("1 move", timeout=60_000)
        assert sum(cell["ran"] for cell in notebook.evaluate(CELLS)) == 1


def test_the_wheel_needs_only_what_the_first_cell_needs(tmp_path):
    with zipfile.ZipFile(build_wheel(tmp_path / "wheel")) as wheel:
        names = wheel.namelist()
        [metadata] = [wheel.read(name).decode() for name in names if name.endswith("/METADATA")]
    assert "raft_lab/view/lab/parts.toml" in names
    assert not any("__pycache__" in name for name in names)
    needs = [Requirement(line) for line in email.message_from_string(metadata).get_all("Requires-Dist")]
    in_a_tab = {need.name for need in needs if not need.marker or need.marker.evaluate({"sys_platform": "emscripten"})}
    assert in_a_tab == {"anywidget", "ipywidgets", "lazy-loader", "rpds-py"}


def test_what_cannot_be_published_is_said_at_once(tmp_path):
    if sys.version_info < (3, 12):
        with pytest.raises(RaftLabError, match=r"needs Python 3\.12"):
            publish(LESSONS, tmp_path / "site")
        return
    with pytest.raises(RaftLabError, match="there is no lesson '77'; there are 00, 01"):
        publish(LESSONS, tmp_path / "site", ["77"])
    with pytest.raises(RaftLabError, match="OWNER/REPO"):
        publish(LESSONS, tmp_path / "site", repository="https://github.com/ada/course")
    with pytest.raises(RaftLabError, match=r"has no pyodide-lock\.json"):
        publish(LESSONS, tmp_path / "site", pyodide=tmp_path)
    (tmp_path / "notes.txt").write_text("mine")
    with pytest.raises(RaftLabError, match="is not empty"):
        publish(LESSONS, tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == ["notes.txt"]
