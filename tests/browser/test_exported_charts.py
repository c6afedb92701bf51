"""A notebook that nbconvert has turned into a page still shows its charts."""

from importlib.resources import files

import pytest
from nbconvert import HTMLExporter
from nbformat.v4 import new_code_cell, new_notebook

from browser.driver import expect
from lessons.running import run

pytestmark = pytest.mark.browser

PLOTLY = (files("plotly") / "package_data" / "plotly.min.js").read_bytes()
CELL = """\
from raft_lab import Cluster
cluster = Cluster(["1", "2", "10"])
cluster.run(500)
cluster.timeline()"""


@pytest.fixture(scope="module")
def exported(tmp_path_factory) -> str:
    book = new_notebook(cells=[new_code_cell(CELL)])
    run(book, tmp_path_factory.mktemp("export"))
    html, _ = HTMLExporter().from_notebook_node(book)
    return html


def opened(browser, html: str, has_internet: bool):
    page = browser.new_page()
    page.route("**/*", lambda route: route.abort())
    if has_internet:
        headers = {"Access-Control-Allow-Origin": "*", "Content-Type": "text/javascript"}
        page.route("https://cdn.plot.ly/*", lambda route: route.fulfill(body=PLOTLY, headers=headers))
    page.set_content(html)
    return page


def test_the_chart_is_drawn_and_its_names_stay_names(browser, exported):
    page = opened(browser, exported, has_internet=True)
    expect(page.locator(".ytick")).to_have_text(["10", "2", "1"])
    expect(page.get_by_text("cannot be drawn")).to_have_count(0)


def test_offline_the_page_says_what_is_missing(browser, exported):
    page = opened(browser, exported, has_internet=False)
    expect(page.get_by_text("needs JavaScript and the internet")).to_be_visible()
