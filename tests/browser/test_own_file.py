"""JupyterLab opens the student's file at the section of a pass, and at a line of the workbench."""

import pytest

from browser.driver import expect
from course.answer_cells import solved
from raft_lab.course.declarations.graded import GRADED

pytestmark = pytest.mark.browser

FAILING = """\
from pathlib import Path
from raft_lab import Cluster, course
file = Path("my_raft/my_raft.py")
file.write_text(file.read_text().replace("self.voted_for = self.id", "self.voted_for = self.name"))
Cluster(3, server=course.my_shop()).lab(show="code")"""
LINE_OF_THE_CURSOR = "() => getSelection().anchorNode.parentElement.closest('.jp-FileEditor .cm-line')?.textContent"


def await_cursor_in(page, words):
    page.wait_for_function(f"(words) => ({LINE_OF_THE_CURSOR})()?.includes(words)", arg=words)


def test_a_link_finds_its_section_after_it_has_moved_and_the_workbench_finds_its_line(open_notebook):
    notebook = open_notebook(solved(GRADED["tally"]), "", "")
    page = notebook.page
    link = notebook.cell("cell-0").locator(".rl-verdict").get_by_role("link", name="my_raft.py")

    def return_to_the_notebook():
        page.locator(".lm-DockPanel-tabBar .lm-TabBar-tab", has_text=".ipynb").click()

    link.click()
    await_cursor_in(page, "01 Count the votes")

    return_to_the_notebook()
    notebook.rewrite("cell-1", solved(GRADED["start-election"]))
    notebook.run_cell("cell-1")
    notebook.cell("cell-0").locator(".rl-verdict").get_by_role("link", name="my_raft.py").click()
    await_cursor_in(page, "01 Count the votes")
    expect(page.locator(".jp-FileEditor")).to_contain_text("self.voted_for = self.id")

    return_to_the_notebook()
    notebook.rewrite("cell-2", FAILING)
    notebook.run_cell("cell-2")
    workbench = notebook.cell("cell-2").locator(".raft-lab")
    workbench.get_by_role("button", name="Step").first.click()
    workbench.get_by_role("button", name="Edit line").click()
    await_cursor_in(page, "self.name")
