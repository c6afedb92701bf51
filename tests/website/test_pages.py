"""The site's own pages. Unlike the rest of the site, they can be written without JupyterLite."""

import re

import pytest

from raft_lab.tools.website.github import address_on_github_pages

pytestmark = pytest.mark.slow


def test_links_lead_to_pages_unless_the_lesson_was_left_out(live_site):
    page = (live_site / "01-leader-election.html").read_text(encoding="utf-8")
    assert "02 Log replication" in page
    assert "02-log-replication" not in page
    assert '<a href="01-leader-election.html">' in (live_site / "00-start-here.html").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("repository", "address"),
    [("Ada/course", "https://ada.github.io/course/"), ("Ada/Ada.github.io", "https://ada.github.io/")],
)
def test_link_previews_find_their_picture_on_github_pages(repository, address):
    assert address_on_github_pages(repository) == address


def test_only_pages_that_open_no_links_may_show_pictures_from_other_sites(live_site):
    def allows_other_sites(page):
        html = (live_site / f"{page}.html").read_text(encoding="utf-8")
        return "https:" in re.search('"Content-Security-Policy" content="(.*?)"', html)[1]

    pages = ["index", "play", "embed", "game", "01-leader-election", "glossary"]
    assert list(filter(allows_other_sites, pages)) == ["01-leader-election", "glossary"]
