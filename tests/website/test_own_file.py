"""On the site, a pass leads to its place in my_raft.py, and the last scene opens the reader's lines on another day."""

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from raft_lab.course.declarations.graded import GRADED
from website.reader import PATIENCE_MS, Bench, download

pytestmark = pytest.mark.browser

FENCE = GRADED["may-write"]


def test_a_pass_and_the_last_scene_show_the_readers_lines(open_page, tmp_path):
    page = open_page(f"{FENCE.lesson}.html", viewport=LAPTOP)
    bench = Bench(page, FENCE.cell)
    bench.write(FENCE.solution.replace("return True, token", "return True, token  # my own words"))
    bench.run()
    page.locator(f"#{FENCE.cell}").get_by_role("link", name="my_raft.py").click()
    expect(page.locator("#my-raft-may-write").get_by_text("# my own words")).to_be_in_viewport()
    download(page, tmp_path, "ada")

    elsewhere = open_page(f"{FENCE.lesson}.html", viewport=LAPTOP)
    with elsewhere.expect_file_chooser() as chooser:
        elsewhere.get_by_role("button", name="Load my work", exact=True).press("Enter")
    chooser.value.set_files(next(tmp_path.rglob("*.ipynb")))
    expect(elsewhere.locator("#my-work .loaded")).to_contain_text(".ipynb")
    scene = elsewhere.locator("#l7-stack-scene")
    scene.evaluate("(cell) => cell.scrollIntoView()")
    scene.get_by_role("button", name="3 lines of yours").click(timeout=PATIENCE_MS)
    expect(scene.get_by_role("dialog")).to_contain_text("# my own words")
    elsewhere.keyboard.press("Escape")
    expect(scene.get_by_role("dialog")).to_have_count(0)
