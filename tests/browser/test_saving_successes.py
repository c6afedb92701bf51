"""What a reader has solved is in the file at once. A plain JupyterLab would wait two minutes."""

import pytest

from browser.driver import expect
from browser.key_steps import under_more
from browser.notebook import write_notebook
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.copies.shipped import shipped_code
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.browser

IMPORTS = "from raft_lab.course.scenes import clients"
TOGGLE_AUTOSAVE = "jupyterapp.commands.execute('docmanager:toggle-autosave')"
# Tests close a notebook without asking, and JupyterLab would report a save that is under way as failed.
FINISH_SAVING = """async () => {
  const { context } = jupyterapp.shell.currentWidget;
  context.save = async () => {};
  for (const _save of ["running", "waiting"]) {
    await context.raftLabSaving;
    await new Promise(requestAnimationFrame);
  }
}"""


@pytest.fixture
def lesson_with(open_notebook, page):
    """Open and run a lesson with "Autosave Documents", which is off in the other tests."""

    def opened(*cells):
        notebook = open_notebook(IMPORTS, *cells)
        page.evaluate(TOGGLE_AUTOSAVE)
        return notebook

    yield opened
    page.evaluate(FINISH_SAVING)
    page.evaluate(TOGGLE_AUTOSAVE)


def await_saved(notebook, text, times=1):
    for _ in range(300):
        if notebook.path.read_bytes().count(text.encode()) >= times:
            return
        notebook.page.wait_for_timeout(100)
    raise AssertionError(f"the file still lacks {text}")


def test_a_passed_task_is_saved(lesson_with):
    task = next(iter(GRADED.values()))
    notebook = lesson_with("pass")

    notebook.rewrite("cell-1", between(source_of(shipped_code(task.lesson)[task.cell]), task.solution))

    await_saved(notebook, "data-raft-lab-record")


def test_a_reached_goal_is_saved(lesson_with):
    notebook = lesson_with("from raft_lab import Cluster\nCluster(3).lab(goal=lambda run: bool(run.world.crashed))")

    notebook.lab().choose("S1", "Crash")

    await_saved(notebook, '"solved": true')


def test_solved_histories_and_sliders_outlive_a_shutdown(lesson_with, page):
    notebook = lesson_with("clients.monday()", "clients.mias_evening()", "clients.noor_attacks_the_lease()")
    for cell in ("cell-1", "cell-2"):
        notebook.cell(cell).get_by_role("button", name="impossible").click()
    under_more(notebook.cell("cell-1"), "Show the answer").click()
    notebook.cell("cell-3").get_by_role("slider", name="runs slow").fill("55")
    await_saved(notebook, '"is_solved": true', times=3)

    page.evaluate(FINISH_SAVING)
    notebook = notebook.reopen()

    for cell, headline in (("cell-1", "✓"), ("cell-2", "✗"), ("cell-3", "stale read")):
        expect(notebook.cell(cell).locator(".rl-headline")).to_contain_text(headline, timeout=60_000)
    expect(notebook.cell("cell-3").get_by_role("slider", name="runs slow")).to_have_value("55")


def test_a_success_neither_overwrites_another_window_nor_asks_about_it(lesson_with, page):
    notebook = lesson_with("pass")
    write_notebook(notebook.path, IMPORTS, "from_the_other_window = True")

    with page.expect_response(lambda response: f"contents/{notebook.path.name}?" in response.url):
        notebook.rewrite("cell-1", "print('✓')")
    page.wait_for_timeout(500)

    assert page.locator(".jp-Dialog").count() == 0
    assert "from_the_other_window" in notebook.path.read_text(encoding="utf-8")
