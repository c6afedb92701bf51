"""The site's pages read like essays: they speak only of what they offer, and each of their links leads somewhere."""

import json
import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest

import needs
from browser.driver import Axe, expect
from lessons.proofreading import ONLY_IN_A_NOTEBOOK
from raft_lab.base.instructors_pages import NOT_FOR_STUDENTS
from website import live

pytestmark = pytest.mark.slow

HEADER = ["index.html#lessons", "game.html", "play.html", "manual.html", "teach.html"]
READ_THEIR_ADDRESS = ("game.html", "play.html", "embed.html", "notebook.html")  # to them, a # begins no anchor


class Page(HTMLParser):
    """The links and the anchors in some HTML."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.links: list[str] = []
        self.anchors: list[str] = []
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        self.links += [value for name, value in attrs if name in ("href", "src")]
        self.anchors += [value for name, value in attrs if name == "id"]


def recorded_outputs(page: Path) -> list[dict]:
    files = re.findall('data-recorded="(.*?)"', page.read_text(encoding="utf-8"))
    return [output for file in files for output in json.loads((page.parent / file).read_bytes())]


def texts_in(value: object) -> list[str]:
    """Return all sentences in some JSON, without their markup."""
    if isinstance(value, str):
        return [re.sub(r"<style.*?</style>|<[^>]*>", " ", value, flags=re.DOTALL)] if " " in value else []
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else []
    return [text for part in parts for text in texts_in(part)]


def broken_links(site: Path) -> list[str]:
    """Return the inner links of all pages and their recorded outputs that lead to no file, or to no anchor in it."""
    pages = {}
    for path in site.glob("*.html"):
        outputs = [output.get("data", {}).get("text/html", "") for output in recorded_outputs(path)]
        pages[path.name] = Page(path.read_text(encoding="utf-8") + "".join(outputs))
    broken = []
    for name, page in pages.items():
        for link in map(urlsplit, page.links):
            file = unquote(link.path) or name
            if link.scheme or file.startswith("lab/"):  # these builds have no JupyterLite
                continue
            needs_anchor = link.fragment and file not in READ_THEIR_ADDRESS
            if not (site / file).is_file() or (needs_anchor and unquote(link.fragment) not in pages[file].anchors):
                broken.append(f"{name}: {link.geturl()}")
    return broken


def check_lessons(site: Path) -> None:
    for path in site.glob("[0-9][0-9]-*.html"):
        page = Page(path.read_text(encoding="utf-8"))
        cells = json.loads((site / "files" / f"{path.stem}.ipynb").read_bytes())["cells"]
        experiment = [f"/{cell['id']}" for cell in cells if "needs-notebook" in cell["metadata"].get("tags", [])]
        expected = [f"notebook.html#{path.stem}{place}" for place in (*experiment[:1], "")]
        assert [link for link in page.links if link.startswith("notebook.html")] == expected
        assert len(set(page.anchors)) == len(page.anchors), path.name
        assert [text for text in texts_in(recorded_outputs(path)) if ONLY_IN_A_NOTEBOOK.search(text)] == []


def test_no_link_is_broken_although_lessons_were_left_out(live_site):
    assert broken_links(live_site) == []


def test_a_lesson_links_to_its_notebook_and_its_experiment_and_its_pictures_do_not_speak_of_cells(live_site):
    check_lessons(live_site)


@pytest.mark.nightly
@pytest.mark.external
def test_the_same_is_true_of_the_whole_course(tmp_path):
    needs.package("deno")
    whole_site = live.build(tmp_path)
    assert broken_links(whole_site) == []
    check_lessons(whole_site)


def test_each_page_but_the_embedded_ones_has_the_header(live_site):
    for path in live_site.glob("*.html"):
        if path.stem not in ("embed", "notebook"):
            header = re.search('<header class="site-header">.*?</header>', path.read_text(encoding="utf-8"), re.DOTALL)
            assert Page(header[0]).links == ["#main", "index.html", *HEADER], path.name


def test_no_page_with_answers_is_on_the_site_and_nothing_links_to_one(live_site):
    names = [name.removesuffix(".md") for name in NOT_FOR_STUDENTS]
    links = [link for path in live_site.glob("*.html") for link in Page(path.read_text(encoding="utf-8")).links]
    for name in names:
        assert list(live_site.rglob(f"*{name}.*")) == []
        assert [link for link in links if f"{name}." in link] == []


def test_figure_2_links_to_the_code_that_it_asks_us_to_read(live_site):
    assert "code-election.html" in Page((live_site / "figure-2.html").read_text(encoding="utf-8")).links
    assert "on_request_vote" in (live_site / "code-election.html").read_text(encoding="utf-8")


def scroll_like_safari(page) -> None:
    no_anchoring = "* { overflow-anchor: none; }"
    page.route(
        "**/essay.*.css", lambda route: route.fulfill(response=(css := route.fetch()), body=css.text() + no_anchoring)
    )


@pytest.mark.nightly
def test_a_link_to_a_heading_stays_there_while_the_pictures_above_it_are_drawn(open_page, server):
    page = open_page("manual.html", viewport={"width": 390, "height": 800})
    scroll_like_safari(page)
    page.goto(server.address + "01-leader-election.html#Noor-picks-the-candidate")
    page.locator("html[data-drawn]").wait_for(state="attached")
    heading = page.get_by_role("heading", name="Noor picks the candidate")
    expect(heading).to_be_in_viewport()
    assert re.findall(r".*\b(?:cells?|kernel|recording)\b.*", page.locator("main").inner_text()) == [
        page.locator(".notebook-link").inner_text()
    ]

    page.get_by_text("Contents", exact=True).click()
    page.get_by_role("link", name="Noor sets the timers").click()
    expect(page.get_by_role("heading", name="Noor sets the timers")).to_be_in_viewport()
    expect(page.get_by_role("link", name="Previous lesson")).to_have_attribute("href", "00-start-here.html")
    expect(page.get_by_role("link", name="Next lesson")).to_have_attribute("href", "07-kubernetes.html")


@pytest.mark.nightly
def test_a_reader_who_has_jumped_ahead_stays_there_while_the_pictures_above_are_drawn(open_page, server):
    page = open_page("manual.html", viewport={"width": 390, "height": 800})
    scroll_like_safari(page)
    held = []
    page.route("**/outputs.*.json", lambda route: held.append(route))
    page.goto(server.address + "01-leader-election.html")
    page.get_by_text("Contents", exact=True).click()
    page.get_by_role("link", name="Noor picks the candidate").click()
    heading = page.get_by_role("heading", name="Noor picks the candidate")
    expect(heading).to_be_in_viewport()
    top = heading.bounding_box()["y"]

    page.route("**/outputs.*.json", lambda route: route.continue_())
    for route in held:
        route.continue_()
    page.locator("html[data-drawn]").wait_for(state="attached")
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    assert heading.bounding_box()["y"] == pytest.approx(top, abs=20)


@pytest.mark.sample(1)
@pytest.mark.parametrize(("width", "scheme"), [(1280, "light"), (390, "dark")])
def test_pages_fit_the_screen_and_axe_finds_nothing(open_page, server, width, scheme):
    page = open_page("00-start-here.html", viewport={"width": width, "height": 800}, color_scheme=scheme)
    page.locator("html[data-drawn]").wait_for(state="attached")
    page.keyboard.press("Tab")
    expect(page.get_by_role("link", name="Skip to the content")).to_be_focused()

    for name in ("", "manual.html", "teach.html"):
        if name:
            page.goto(server.address + name)
        assert Axe().run(page).response["violations"] == []
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert page.locator(".site-header").bounding_box()["height"] <= 56, "the header has two lines"
