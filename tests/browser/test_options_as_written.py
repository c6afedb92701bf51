"""In a real JupyterLab, students see an instructor's titles and options as they were written."""

import nbformat
import pytest

from browser.driver import expect
from browser.notebook import Notebook
from grading.odd_texts import CODE, OPTIONS, TITLE, odd_notebook

pytestmark = pytest.mark.browser

ANSWERED_AND_ASKED = f"""
from raft_lab.course import Option, Question, ask
from raft_lab.course.exercises.choice import Choice

texts = {[*OPTIONS, *CODE]!r}
display(Choice(texts, takes_several=True).check("ABCDEFGHIJKL"))
ask(Question("Which one?", tuple(Option(text, True, "It is right.") for text in texts)))
"""


def test_neither_markdown_nor_mathjax_changes_an_option(page, jupyter):
    content = nbformat.reads(odd_notebook(), as_version=4)
    texts = [cell for cell in content.cells if cell.cell_type == "markdown"]
    content.cells = [*texts, nbformat.v4.new_code_cell(ANSWERED_AND_ASKED)]
    nbformat.write(content, jupyter.scratch)
    notebook = Notebook(page, jupyter, jupyter.scratch)

    question = notebook.cell("own-words-text")
    expect(question.locator("mjx-container")).to_have_count(1)  # the formula in the question's text
    expect(question.locator("h2")).to_contain_text(TITLE)
    assert [item.partition(": ")[2] for item in question.locator("li").all_inner_texts()] == OPTIONS
    blocks = notebook.cell("own-code-text").locator("pre code")
    expect(blocks).to_have_count(len(CODE))
    assert [code.rstrip() for code in blocks.all_text_contents()] == CODE

    notebook.run_all()
    choices = page.locator(".rl-choice label > span")
    choices.last.scroll_into_view_if_needed()
    assert choices.all_inner_texts() == [*OPTIONS, *CODE]
    repeated = page.locator(".raft-verdict").inner_text()
    assert [option for option in [*OPTIONS, *CODE] if option not in repeated] == []
