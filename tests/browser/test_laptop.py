"""JupyterLab on a common laptop, with the file browser open: scrolling, and full screen."""

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP, Notebook, waiting_cell, write_notebook
from view.fit import await_fit, await_output_at_lower_edge

pytestmark = pytest.mark.browser

LAB = "from raft_lab import Cluster\nCluster(3).lab(show=[])"
LONG_CELL = "pass\n" * 60
IMPORTS = "from raft_lab import Cluster, Leader, course\ncluster = Cluster(3, seed=4)\ncluster.run(500)\n"
VERDICT = """
class Hasty(course.ADVANCE_COMMIT_INDEX.base):
    def advance_commit_index(self):
        if isinstance(self.role, Leader):
            self.commit_index = max(self.commit_index, self.quorum_min(self.match_index))
            self.apply_committed()
course.ADVANCE_COMMIT_INDEX.check(Hasty)"""
SCROLL_TOP = "document.querySelector('.jp-WindowedPanel-outer').scrollTop"


@pytest.fixture
def start(page, jupyter):
    """Return a function that presses Shift+Enter in a cell with some code, between two long cells."""

    def started(code):
        page.set_viewport_size(LAPTOP)
        path = write_notebook(jupyter.scratch, LONG_CELL, code, LONG_CELL)
        notebook = Notebook(page, jupyter, path)
        notebook.cell("cell-1").locator(".jp-InputPrompt").click()
        page.keyboard.press("Shift+Enter")
        return notebook

    return started


def scroll_up(page, pixels):
    """Turn the wheel, and return where the notebook is then."""
    goal = page.evaluate(SCROLL_TOP) - pixels
    page.mouse.wheel(0, -pixels)
    page.wait_for_function(f"{SCROLL_TOP} === {goal}")
    return goal


def test_a_new_lab_comes_into_view_and_then_lets_the_reader_scroll(page, start):
    lab = start(LAB).lab()
    await_fit(lab.root)
    place = scroll_up(page, 200)
    lab.root.get_by_role("button", name="More").dispatch_event("click")
    page.wait_for_timeout(1000)
    assert page.evaluate(SCROLL_TOP) == place


def test_a_reader_who_scrolls_away_from_a_running_cell_stays_there(page, jupyter, start):
    notebook = start("import os\n" + waiting_cell("os.path.exists('go-on')") + "\n" + LAB)
    page.wait_for_timeout(1000)
    place = scroll_up(page, 900)
    (jupyter.root / "go-on").touch()
    notebook.await_idle()
    page.locator(".raft-lab[data-step]").wait_for(state="attached")
    page.wait_for_timeout(1000)
    assert page.evaluate(SCROLL_TOP) == place


def test_each_kind_of_output_ends_at_the_lower_edge_and_a_verdict_appears_once(page, jupyter):
    page.set_viewport_size(LAPTOP)
    outputs = IMPORTS + "cluster.lab()", "print(cluster)", "cluster['S1']", "course.course_map('01', part=1)", VERDICT
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, LONG_CELL, *outputs, LONG_CELL))
    for name, cell, widget in notebook.run_one_by_one():
        if widget:
            await_fit(widget, name)
        await_output_at_lower_edge(cell, name)
        if name == f"cell-{len(outputs)}":
            cell.get_by_role("button", name="match_index is").first.click()
            for part in (".rl-strip .rl-wb-trail", ".rl-verdict", ".rl-band"):
                expect(cell.locator(part)).to_be_in_viewport(ratio=0.99)

    cell = notebook.cell(f"cell-{len(outputs)}")
    expect(cell.get_by_text("✗").filter(visible=True)).to_have_count(1)
    rule = cell.locator(".rl-verdict details").first
    rule.locator("summary").click()
    expect(rule).to_contain_text("its own term", use_inner_text=True)


def test_a_low_lab_stays_in_view_with_the_cell_that_steps_it(page, jupyter):
    page.set_viewport_size(LAPTOP)
    cells = IMPORTS + "cluster.crash(cluster.leader)\ncluster.lab(show='ring', height=340)", "cluster.step()"
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, LONG_CELL, *cells, LONG_CELL))
    notebook.cell("cell-1").locator(".cm-content").click()
    page.keyboard.press("Shift+Enter")
    lab = notebook.lab()
    before = lab.step

    page.keyboard.press("Control+Enter")

    lab.expect_step(before + 1)
    expect(page.locator(".jp-mod-active .cm-line")).to_be_in_viewport(ratio=1)
    expect(page.locator(".jp-mod-active .jp-OutputArea-output")).to_be_in_viewport()
    expect(lab.root).to_be_in_viewport(ratio=1)


def test_a_guess_is_marked_when_its_chart_comes_into_view_and_a_changed_chart_marks_nothing(page, jupyter):
    page.set_viewport_size(LAPTOP)
    cells = IMPORTS + "course.ask('01-range')", LONG_CELL, "cluster.timeline()", LONG_CELL
    notebook = Notebook(page, jupyter, write_notebook(jupyter.scratch, *cells))
    for name, cell, _ in notebook.run_one_by_one():
        if name == "cell-2":
            cell.locator(".js-plotly-plot .main-svg").first.wait_for()
            await_output_at_lower_edge(cell)
    choices = notebook.cell("cell-0").locator(".rl-choice")
    right, wrong = choices.filter(has_text="150 to 160"), choices.filter(has_text="150 to 1000")
    for choice in (right, wrong):  # until the chart decides, the guess can change
        choice.get_by_role("radio").check()
    expect(wrong).to_have_attribute("data-look", "guess")
    expect(right).to_have_attribute("data-look", "open")

    chart = notebook.cell("cell-2")
    expect(chart.get_by_role("status")).to_contain_text("Not quite.")
    expect(right).to_have_attribute("data-look", "right")

    notebook.run_cell("cell-2")
    expect(chart.locator(".js-plotly-plot")).to_be_visible()
    expect(chart.get_by_role("status")).to_have_count(0)
