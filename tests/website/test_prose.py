"""Markdown becomes the text of a page."""

import re

import nbformat
import pytest

from raft_lab.tools.website.content.prose import Heading, Prose
from raft_lab.tools.website.content.wording import worded_for_page
from raft_lab.tools.website.errors import CannotPublish

pytestmark = pytest.mark.slow

ADDRESSES = {
    "glossary.md": "glossary.html",
    "02-next.ipynb": "02-next.html",
    "week 1.md": "week 1.html",
    "manual/logs.md": "manual-logs.html",
    "skeletons/raft.go": "files/skeletons/raft.go",
}


def to_html(markdown: str) -> str:
    return Prose(ADDRESSES).to_html(markdown).strip()


def text_cell(source: str, on_page: object) -> nbformat.NotebookNode:
    cell = nbformat.v4.new_markdown_cell(source, id="intro")
    cell.metadata["on_page"] = on_page
    return cell


def test_a_page_has_its_own_words_where_the_metadata_says_so():
    cell = text_cell("Run the cell, and guess.", {"Run the cell, and guess": "Guess"})
    assert worded_for_page(cell, "01-short.ipynb") == "Guess."


def test_a_reworded_cell_appears_as_it_is():
    assert worded_for_page(text_cell("Run this cell.", {"Run the cell": "Look"}), "01-short.ipynb") == "Run this cell."


@pytest.mark.parametrize("on_page", ["Look", ["Run", "Look"], {"Run": None}])
def test_metadata_of_another_shape_stops_the_build(on_page):
    with pytest.raises(CannotPublish, match="must look like"):
        worded_for_page(text_cell("Run", on_page), "01-short.ipynb")


def test_a_heading_has_the_anchors_of_github_and_of_jupyterlab():
    assert re.findall('id="(.*?)"', to_html("### Build it: Ada's `vote`")) == [
        "build-it-adas-vote",
        "Build-it:-Ada&#x27;s-vote",
    ]


def test_equal_headings_get_different_anchors_also_in_different_cells():
    prose = Prose({})
    page = prose.to_html("# Title\n## A hint") + prose.to_html("## A hint\n# Again")
    anchors = re.findall('id="(.*?)"', page)

    assert prose.headings == [
        Heading(1, "Title", "title"),
        Heading(2, "A hint", "a-hint"),
        Heading(2, "A hint", "a-hint-1"),
        Heading(2, "Again", "again"),
    ]
    assert len(set(anchors)) == len(anchors)
    assert "<h1" not in page


def test_headings_that_differ_only_in_letter_case_share_no_anchor():
    assert re.findall('id="(.*?)"', to_html("## Play\n## `play`")) == ["play", "Play", "play-1"]


def test_comments_are_left_out():
    assert to_html("<!-- a > b -->\n\nOne<!-- c --> `<!-- d -->`") == "<p>One <code>&lt;!-- d --&gt;</code></p>"


@pytest.mark.parametrize(
    ("address", "expected"),
    [
        ("glossary.md", '<a href="glossary.html">there</a>'),
        ("02-next.ipynb#Figure-8", '<a href="02-next.html#Figure-8">there</a>'),
        ("03-left-out.ipynb#Figure-8", "there"),
        ("manual/logs.md#exit-codes", '<a href="manual-logs.html#exit-codes">there</a>'),
        ("week%201.md", '<a href="week%201.html">there</a>'),
        ("skeletons/raft.go", '<a href="files/skeletons/raft.go">there</a>'),
        ("https://example.org/README.md", '<a href="https://example.org/README.md">there</a>'),
    ],
)
def test_links_lead_to_pages(address, expected):
    assert to_html(f"[there]({address})") == f"<p>{expected}</p>"


def test_quotation_marks_are_curved_except_in_code():
    assert to_html('"*Ada*\'s turn," she says. "Try `crash("S1")`\'s **way**" in 5 ms') == (
        "<p>“<em>Ada</em>’s turn,” she says. “Try <code>crash(&quot;S1&quot;)</code>’s <strong>way</strong>”"
        " in 5\N{NO-BREAK SPACE}ms</p>"
    )
    assert "“" not in to_html('```python\ncrash("S1")\n```')


@pytest.mark.parametrize("tag", ["code", "kbd", "pre", "samp"])
def test_code_in_an_instructors_html_stays_as_it_is(tag):
    code = f"<{tag}>names = ['S1'] or [ ]</{tag}>"
    assert code in to_html(code)


def test_empty_brackets_become_a_check_box_except_in_code():
    assert "☐ Try <code>[ ]</code>" in to_html("- [ ] Try `[ ]`")


def test_code_in_an_unknown_language_is_escaped():
    assert to_html("```nonsense\n<b>\n```") == '<pre class="code"><code>&lt;b&gt;\n</code></pre>'
