"""The manual on the site. test_essays.py checks its links, together with those of all other pages."""

import re

import pytest

from browser.driver import Axe, expect
from dead_links import dead_links
from raft_lab.base import lessons_folder
from raft_lab.tools.website.addresses import addresses_in
from raft_lab.tools.website.manual.copying import copy_manual, public_pages
from raft_lab.tools.website.manual.navigation import entries_of
from raft_lab.tools.website.manual.prose import ManualProse
from website.test_essays import Page

PHONE = {"width": 390, "height": 800}


def test_each_page_lists_itself_and_the_guides_and_has_no_anchor_twice_and_no_comment(live_site):
    addresses = addresses_in(live_site / "files")
    pages = {addresses[file] for file in public_pages()} | {"glossary.html", "figure-2.html"}
    guides = {name for name in pages if not name.startswith("manual-python-")}
    for name in pages:
        html = (live_site / name).read_text(encoding="utf-8")
        listed = set(Page(re.search('<nav class="manual-side".*?</nav>', html, re.DOTALL)[0]).links)
        assert {name, *guides} <= listed <= pages
        anchors = Page(html).anchors
        assert len(set(anchors)) == len(anchors), name
        assert not re.search(r"<!--|&lt;!--(?![^<]*</(code|span)>)", html), name


def test_the_copy_for_the_full_notebook_has_no_dead_link(live_site):
    assert dead_links(live_site / "files/manual") == []


@pytest.mark.parametrize(
    ("link", "repository", "expected"),
    [
        ("[it](../../README.md#install)", "", "it"),
        ("[it](../../README.md#install)", "ada/raft", "[it](https://github.com/ada/raft/blob/HEAD/README.md#install)"),
        ("[it](../03-left-out.ipynb)", "ada/raft", "it"),
        ("[it](lecture-notes.md#one)", "ada/raft", "it (in the repository: `lessons/manual/lecture-notes.md`)"),
    ],
)
def test_a_link_to_something_that_the_site_lacks_is_not_dead(tmp_path, monkeypatch, link, repository, expected):
    (tmp_path / "_lessons/manual").mkdir(parents=True)
    (tmp_path / "_lessons/manual/README.md").write_text(link)
    monkeypatch.setattr(lessons_folder, "PACKAGE", tmp_path)
    (tmp_path / "files").mkdir()

    copy_manual(tmp_path / "files", repository)

    assert (tmp_path / "files/manual/README.md").read_text() == expected


@pytest.mark.slow
def test_an_instructors_own_pages_keep_their_addresses(tmp_path):
    for name in ("teach.md", "grading.md"):
        (tmp_path / name).touch()
    copy_manual(tmp_path, "")
    expected = {
        "teach.md": "teach.html",
        "grading.md": "grading.html",
        "manual/README.md": "manual.html",
        "manual/teaching.md": "manual-teaching.html",
        "manual/grading.md": "manual-grading.html",
        "manual/reference/rules.md": "manual-rules.html",
    }
    assert expected.items() <= addresses_in(tmp_path).items()


def test_the_pages_come_in_the_order_of_the_contents_and_those_that_nothing_lists_come_last():
    sources = {
        "manual/README.md": "## Guides\n| [`B`](b.md) | see [A](a.md) |",
        "manual/a.md": "",
        "manual/b-more.md": "",
        "manual/b.md": "- [More of B](b-more.md)",
    }
    entries = entries_of(sources, dict.fromkeys(sources, "Title"))
    assert [(entry.words, entry.group, entry.parent) for entry in entries] == [
        ("Contents", "", ""),
        ("B", "Guides", ""),
        ("More of B", "Guides", "manual/b.md"),
        ("Title", "More", ""),
    ]


def test_only_a_table_with_sentences_is_rearranged_on_phones():
    table = "| name | meaning |\n|---|--:|\n| a | {} |\n"
    assert "wordy" not in ManualProse({}).to_html(table.format("12"))
    wordy = ManualProse({}).to_html(table.format("many words " * 10))
    assert re.findall('(?:class|data-column)="(.*?)"', wordy) == ["table", "wordy", "name", "meaning"]


def test_the_keyboard_alone_searches_and_only_then_is_the_index_loaded(open_page, server):
    page = open_page("manual.html")
    assert not any("manual-index" in path for path, _ in server.sent)

    page.keyboard.press("/")
    page.keyboard.type("xyzzy")
    expect(page.get_by_role("status")).to_contain_text("No section has")
    page.get_by_role("searchbox").fill("How do I teach on JupyterHub?")
    page.keyboard.press("ArrowDown")
    expect(page.get_by_role("dialog").get_by_role("link").first).to_be_focused()
    assert Axe().run(page, "dialog").response["violations"] == []
    page.keyboard.press("Enter")

    expect(page).to_have_url(f"{server.address}manual-hosting.html#teach-on-jupyterhub")
    expect(page.locator(".manual-headings [aria-current]")).to_have_text("Teach on JupyterHub")


def test_a_pasted_error_message_is_found_and_a_repeated_word_counts_once(open_page):
    page = open_page("manual.html")
    page.keyboard.press("/")
    links = page.get_by_role("dialog").get_by_role("link")

    page.get_by_role("searchbox").fill("ModuleNotFoundError: No module named 'raft_lab'")
    expect(links.filter(has_text="If something fails")).to_be_visible()

    page.get_by_role("searchbox").fill("leader leader")
    twice = links.all_inner_texts()
    page.get_by_role("searchbox").fill("leader " * 10)
    assert links.all_inner_texts() == twice


def test_on_a_phone_the_bar_leads_to_pages_and_headings_and_the_reference_fits(open_page, server):
    page = open_page("manual.html", viewport=PHONE, color_scheme="dark")
    page.get_by_role("button", name="Pages").click()
    page.locator('.manual-pages [href="manual-hosting.html"]').click()
    page.get_by_role("button", name="On this page").click()
    page.locator(".manual-headings").get_by_text("Teach on Binder").click()
    expect(page.locator(".manual-headings")).to_be_hidden()
    heading, bar = page.locator("#teach-on-binder").bounding_box(), page.locator(".manual-bar").bounding_box()
    assert bar["y"] == 0
    assert bar["height"] <= heading["y"] < 100

    for name in ("manual-commands.html", "manual-python-cluster.html"):
        page.goto(server.address + name)
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"], name


@pytest.mark.nightly
@pytest.mark.at_night(2, per="width")
@pytest.mark.parametrize("file", sorted(public_pages()))
@pytest.mark.parametrize(("width", "scheme"), [(1280, "dark"), (390, "light")])
def test_each_page_fits_the_screen_and_axe_finds_nothing(open_page, live_site, file, width, scheme):
    address = addresses_in(live_site / "files")[file]
    page = open_page(address, viewport={"width": width, "height": 800}, color_scheme=scheme)
    assert Axe().run(page).response["violations"] == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width
