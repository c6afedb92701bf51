"""An instructor's lesson may use parts of Jupyter's Markdown that our own lessons do not use."""

import re

import nbformat
import pytest

from grading.odd_texts import CODE, OPTIONS, TITLE, odd_notebook
from raft_lab.tools.grading.plain_text import without_accidental_markup, without_html
from raft_lab.tools.website.content.lesson_pages import read_lesson
from raft_lab.tools.website.content.prose import Prose, words_in


def to_html(markdown: str) -> str:
    return Prose({}, "week-1.ipynb").to_html(markdown).strip()


def formulas_in(text: str) -> list[str]:
    return [words_in(formula) for formula in re.findall(r"<math.*?</math>", text)]


@pytest.mark.parametrize(
    ("markdown", "formulas"),
    [
        (r"$\lfloor n/2 \rfloor$ of $\{S_1, S_2\}$, and $ t' > t $", ["⌊n/2⌋", "{S1,S2}", "t′>t"]),
        ("$$\na\n+ b\n=\nc\n$$", ["a+b=c"]),
        (r"\\(a\\) and \\[b\\]", ["a", "b"]),
        (r"\begin{align*}a&=b\\[2pt]c&=d\end{align*}", ["a=bc=d"]),
        ("| size | why |\n|---|---|\n| $|Q|$ | `$` |", ["|Q|"]),
        ("<div>$a<b$</div>", ["a<b"]),
        (r"$\text{<commit_index>}$", ["<commit_index>"]),
        ("$\\newcommand{\\q}{Q}$\n\n$\\q$", ["", "Q"]),
        (r"$\DeclareMathOperator{\maj}{maj}$ $\maj$", ["", "maj"]),
        (r"$\mbox{if}x$ and $\text{if$x_1>1$}$", ["ifx", "ifx1>1"]),
        (r"$$a \tag{1}$$ \begin{align}b\\c \tag{2}\end{align}", ["a(1)", "bc(2)"]),
        (r"\begin{eqnarray}a&=&b\end{eqnarray}", ["a=b"]),
        (r"\begin{equation}\begin{split}a&=b\\&=c\end{split}\end{equation}", ["a=b=c"]),
    ],
)
def test_formulas_are_drawn(markdown, formulas):
    assert formulas_in(to_html(markdown)) == formulas


@pytest.mark.parametrize(
    ("markdown", "expected"),
    [
        ("$5 for Ben, $7 for Cleo", "$5 for Ben, $7 for Cleo"),
        (r"\$a and \\$b", "$a and $b"),
        ("`$a` or `$b`", "<code>$a</code> or <code>$b</code>"),
        ("    echo $a < $b", "echo $a &lt; $b"),
        ("- ```\n  echo $a $b\n  ```", "echo $a $b"),
        ("a $\n\nb $", "<p>a $</p>\n<p>b $</p>"),
        ("[there](https://example.org/$a$b)", 'href="https://example.org/$a$b"'),
    ],
)
def test_other_dollar_signs_stay(markdown, expected):
    assert expected in to_html(markdown)


def test_a_heading_with_a_formula_is_readable_in_the_contents():
    prose = Prose({})
    assert formulas_in(prose.to_html("## Why $2f+1$?")) == ["2f+1"]
    assert prose.headings[0].words == "Why 2f+1?"


def test_a_formula_that_cannot_be_drawn_shows_its_source_and_is_named(caplog):
    assert to_html(r"$\nonsense<b$") == r"<p><code>$\nonsense&lt;b$</code></p>"
    assert r"week-1.ipynb: the formula $\nonsense<b$ cannot be drawn" in caplog.text


@pytest.mark.parametrize(
    ("markdown", "expected"),
    [("~~two~~", "<del>two</del>"), ("- [x] log[x]", "☑ log[x]"), ("> | a |\n> |---|\n> | b |", "<td>b</td>")],
)
def test_githubs_additions_to_markdown_work(markdown, expected):
    assert expected in to_html(markdown)


@pytest.mark.parametrize("sentence", ["See {0}.", "({0})", "**{0}**", "[{0}]({0})", '<a href="{0}">{0}</a>'])
def test_an_address_becomes_one_link(sentence):
    address = "https://example.org/wiki/Raft_(algorithm)"
    assert re.findall('href="(.*?)"', to_html(sentence.format(address))) == [address]


def test_each_cell_shows_the_pictures_that_were_pasted_into_it(tmp_path):
    def cell(source, name, media_type, content):
        return nbformat.v4.new_markdown_cell(source, attachments={name: {media_type: content}})

    cells = [
        cell("![one](attachment:image.png)", "image.png", "image/png", "AAAA"),
        cell("<img width=40 src='attachment:image.png'>", "image.png", "image/png", ["BB\n", "BB"]),
        cell("![three](attachment:my%20Größe.svg)", "my Größe.svg", "image/svg+xml", "<svg/>"),
    ]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), tmp_path / "week-1.ipynb")
    texts = read_lesson(tmp_path / "week-1.ipynb", {}).texts

    assert re.findall('src="(.*?)"', "".join(texts.values())) == [
        "data:image/png;base64,AAAA",
        "data:image/png;base64,BBBB",
        "data:image/svg+xml,%3Csvg/%3E",
    ]


@pytest.mark.parametrize("address", ["attachment:lost.png", "lost.png"])
def test_a_picture_that_the_site_lacks_is_named(address, caplog):
    Prose({}, "week-1.ipynb").cell_to_html(f"![a log]({address})", {})
    assert "the picture lost.png" in caplog.text


def test_a_hint_keeps_its_angle_brackets_in_words_and_in_code():
    assert words_in(to_html(without_html("Compare <term>: `a < b`"))) == "Compare <term>: a < b"


def test_a_hint_keeps_its_formulas():
    assert formulas_in(to_html(without_html("Use $f < n$."))) == ["f<n"]


@pytest.mark.parametrize("text", ["The <term> of a List<Entry>", "2*f+1 or (a)*(b)", "If a<b and c>d", "<last index>"])
def test_a_tasks_text_loses_no_characters(text):
    assert words_in(to_html(without_accidental_markup(text))) == text


@pytest.mark.parametrize(
    "markdown",
    [
        "*one*, **two**, (*three*) and the *n*th",
        'x<sub>1</sub><br><img src="a.png"> <https://example.org> <a@example.org>',
        r"`2*f <term>` $2*f$ $$a<b>c$$ \begin{align*}2*f\end{align*} 2\*f",
        "```\n2*f\n```\n\n    <term>\n\n    2*f",
    ],
)
def test_a_tasks_text_keeps_its_intended_markup(markdown):
    assert without_accidental_markup(markdown) == markdown


def test_titles_and_options_reach_the_page_as_written(tmp_path):
    (tmp_path / "odd.ipynb").write_text(odd_notebook(), encoding="utf-8")
    lesson = read_lesson(tmp_path / "odd.ipynb", {})
    page = "".join(lesson.texts.values())

    headings = [heading.words for heading in lesson.headings]
    assert headings == [TITLE, f"{TITLE} (1 point)", "The method __init__ (1 point)"]
    assert [words_in(option) for option in re.findall("</strong> (.*)</li>", page)] == OPTIONS
    assert [words_in(code).rstrip() for code in re.findall("<pre.*?</pre>", page, re.DOTALL)] == CODE
