"""The capstone on its page: a long answer is checked and kept, and the later labs run it."""

import pytest

import needs
from browser.driver import expect
from course.pages import PLAIN
from lessons.cells import code_cells
from raft_lab.tools.website.content.cells import cell_on_page
from website import live
from website.reader import Bench, expect_to_see, points_shown


@pytest.fixture
def live_site(tmp_path):
    needs.package("deno")
    return live.build(tmp_path, ["14"])


def test_the_later_labs_follow_the_readers_page():
    cells = code_cells(live.LESSONS / "14-your-raft.ipynb")
    on_page = {cell.id: cell_on_page(cell, cells) for cell in cells}

    assert on_page["l14-raft-answer"].task.points == 20
    assert on_page["l14-shop-lab"].continues == ("l14-raft-answer",)
    for demo in ("l14-colour-story", "l14-pods-story"):
        assert on_page[demo].continues == ("l14-raft-answer", "l14-shop-lab")  # which has the imports
    assert on_page["l14-night-lab"].reads == on_page["l14-compare-pages"].reads == "answers"


@pytest.mark.nightly
def test_a_reader_writes_raft_and_returns_to_it(open_page):
    page = open_page("14-your-raft.html")
    answer = Bench(page, "l14-raft-answer")
    answer.write(PLAIN)
    answer.root.evaluate("(cell) => cell.scrollIntoView()")
    expect(answer.root.get_by_role("button", name="Check", exact=True)).to_be_in_viewport()
    answer.run()
    assert points_shown(page) == {"your-raft": 20}

    page.reload()
    page.wait_for_selector("html[data-drawn]")
    page.keyboard.press("Shift")  # until the reader does something, the page returns to its last place
    expect_to_see(page, "l14-night-lab", "on your code alone")
    expect_to_see(page, "l14-compare-pages", "Raft on one page")
    expect_to_see(page, "l14-shop-lab", "Your code plays every part.")
    expect_to_see(page, "l14-colour-story", "your code")
    expect(page.locator(".output.error, [data-kind=trouble]")).to_have_count(0)
