"""On a lesson's page, a written question has a field. Its answer is kept, and the grader finds it in the download."""

import json

import pytest

from browser.driver import Axe, expect
from raft_lab.course.copies.notebook_files import markdown_cell, new_notebook
from raft_lab.tools.grading.submissions.notebooks import read_notebook
from raft_lab.tools.grading.submissions.written_cells import PLACEHOLDER, answer_cell_of
from raft_lab.tools.grading.written.questions import with_questions
from raft_lab.tools.website.content.written import with_cells_for_answers
from website.reader import download
from website.test_work import FILL_STORAGE, FORBID_STORAGE

pytestmark = pytest.mark.slow

LESSON = "12-sell-seat-14-twice"
ANSWER = 'Two <b>majorities</b> share "a" server.\n\nÜbrigens: 2 < 3 ✓'
ASKED = with_questions(new_notebook([markdown_cell("title", "# Votes")]), {"one": "Why?", "two": "How?"})


@pytest.fixture
def page(open_page, server):
    """A phone with a dark theme, which gets no Python."""
    server.refused.append("python/")
    return open_page("glossary.html", viewport={"width": 390, "height": 700}, color_scheme="dark")


def field_on(page, server):
    page.goto(f"{server.address}{LESSON}.html")
    field = page.get_by_label("Your written answer 1 of 2")
    expect(field).to_be_editable()
    return field


def answers_in_download(page, folder):
    """Return what the grader reads for both questions, which begins with the question."""
    found = {
        cell.names[0]: cell.as_written for cell in read_notebook(download(page, folder, "ada")).cells if cell.names
    }
    return [found[answer_cell_of(name)] for name in ("written-1", "written-2")]


def test_an_answer_comes_back_reaches_other_tabs_and_is_in_the_download(page, server, tmp_path):
    field = field_on(page, server)
    expect(page.get_by_text("Double-click here")).to_have_count(0)
    standings = page.locator("#my-work .tasks li > span")
    expect(standings).to_have_text(["Not answered yet"] * 2)
    assert answers_in_download(page, tmp_path) == ["Why wait?", "Why vote?"]

    field.press_sequentially(ANSWER)
    expect(standings).to_have_text(["Graded when you hand it in", "Not answered yet"])
    assert Axe().run(page, context=".written, #my-work").response["violations"] == []
    assert field.evaluate("(field) => field.getBoundingClientRect().right < innerWidth")
    expect(field_on(page, server)).to_have_value(ANSWER)
    assert answers_in_download(page, tmp_path) == [f"Why wait?\n\n{ANSWER}", "Why vote?"]

    field_on(page.context.new_page(), server).fill("")
    expect(field).to_have_value("")
    assert answers_in_download(page, tmp_path) == ["Why wait?", "Why vote?"]


@pytest.mark.parametrize("refusal", [FORBID_STORAGE, FILL_STORAGE], ids=["forbidden", "full"])
def test_the_field_says_if_the_browser_does_not_save_and_the_download_has_the_answer(page, server, tmp_path, refusal):
    page.add_init_script(refusal)
    field_on(page, server).fill(ANSWER)
    expect(page.locator(".written [role=status]").first).to_contain_text("does not let the page save")
    assert answers_in_download(page, tmp_path)[0] == f"Why wait?\n\n{ANSWER}"


def test_work_from_an_earlier_version_of_the_lesson_becomes_no_part_of_an_answer(page, server, tmp_path):
    for cell, source in (("gone", "pods = 5"), (answer_cell_of("gone"), "A fence.")):
        item = [f"raft-lab-work-1 /raft/ draft {LESSON} {cell}", json.dumps({"source": source, "original": ""})]
        page.evaluate("([key, text]) => localStorage.setItem(key, text)", item)
    field_on(page, server)

    assert answers_in_download(page, tmp_path) == ["Why wait?", "Why vote?"]
    cells = json.loads(download(page, tmp_path, "ada").read_bytes())["cells"]
    types = {"".join(cell["source"]): cell["cell_type"] for cell in cells}
    assert (types["pods = 5"], types["A fence."]) == ("code", "markdown")


@pytest.mark.parametrize(
    "edited",
    [
        ASKED["cells"],
        [cell for cell in ASKED["cells"] if cell["source"] != [PLACEHOLDER]],
        [cell | {"id": f"pasted-{place}"} if place else cell for place, cell in enumerate(ASKED["cells"])],
    ],
    ids=["unchanged", "without the answers' cells", "with other ids"],
)
def test_each_question_gets_a_cell_for_its_answer_after_an_instructors_edit(edited):
    assert with_cells_for_answers(ASKED | {"cells": edited}) == ASKED
