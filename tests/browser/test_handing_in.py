"""A student works in a real JupyterLab and saves. The grader gives the points that the notebook showed."""

import json
import os
import shutil

import pytest

from browser.driver import expect
from raft_lab.tools.grading.grader import grade

pytestmark = [
    pytest.mark.browser,
    pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS"),
]

HELPER = "def is_new(seen, token):\n    return token >= (seen or 0)"
ANSWER = """\
from raft_lab.course import MAY_WRITE

def may_write(seen, token):
    return is_new(seen, token), max(seen or 0, token)

MAY_WRITE.check(may_write)"""
WITHOUT_SOURCE = f"exec({HELPER!r})\nMAY_WRITE.check(may_write)"


def test_the_saved_notebook_gets_the_points_that_it_showed(open_notebook, tmp_path):
    notebook = open_notebook(HELPER, ANSWER, WITHOUT_SOURCE)
    expect(notebook.page.get_by_text("save the notebook with this output")).to_have_count(1)
    expect(notebook.page.get_by_role("alert").filter(has_text="source code of is_new cannot be found")).to_be_visible()
    saved = notebook.save()
    saved["cells"] = saved["cells"][1:2]
    (tmp_path / "ada.ipynb").write_text(json.dumps(saved), encoding="utf-8")
    assert grade(tmp_path, exercises=["may-write"], progress=False).results[0].points == 3


PUZZLE = "from raft_lab.course import LEFT_BEHIND_RUN\n\nLEFT_BEHIND_RUN.play()"
EMPTY_LINE = 'my_run = ""\nLEFT_BEHIND_RUN.check(my_run)'
ALL_BUT_THE_LAST_STEPS = """
from raft_lab.course.declarations.graded import GRADED
exec(GRADED["left-behind"].solution, solution := {})
beginning = solution["my_run"].replace("way:2", "way:1").rpartition(";step:")[0]
Out[max(Out)].cluster.follow_way(beginning)
"""


def solve_by_clicks(notebook):
    lab = notebook.lab()
    for _ in range(60):
        if lab.root.get_by_text("Solved, with").count():
            return
        lab.press_step()
    raise AssertionError("the steps did not solve the puzzle")


def mark_of(notebook, folder):
    (folder / "ada.ipynb").write_text(json.dumps(notebook.save()), encoding="utf-8")
    return grade(folder, exercises=["left-behind"], progress=False).results[0].marks[0]


def restart(notebook):
    notebook.page.evaluate("() => window.jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
    notebook.await_session()


@pytest.mark.nightly
def test_a_puzzle_that_is_solved_in_its_lab_counts_whatever_happens_next(open_notebook, jupyter, tmp_path):
    notebook = open_notebook(PUZZLE)
    assert not mark_of(notebook, tmp_path).started
    notebook.kernel(ALL_BUT_THE_LAST_STEPS)
    solve_by_clicks(notebook)
    assert mark_of(notebook, tmp_path).points == 3
    expect(notebook.page.get_by_text("hand it in")).to_be_hidden()

    notebook.reload()
    assert mark_of(notebook, tmp_path).points == 3
    restart(notebook)
    assert mark_of(notebook, tmp_path).points == 3
    notebook.run_all()
    expect(notebook.lab().root).to_contain_text("Your earlier solution still counts.")
    assert mark_of(notebook, tmp_path).points == 3

    shutil.rmtree(jupyter.root / "my_raft")  # as if the notebook were on another computer
    restart(notebook)
    notebook.run_all()
    assert mark_of(notebook, tmp_path).points == 3


@pytest.mark.nightly
def test_a_puzzle_that_is_solved_after_a_reload_counts_too(open_notebook, tmp_path):
    notebook = open_notebook(PUZZLE, EMPTY_LINE)
    notebook.kernel(ALL_BUT_THE_LAST_STEPS.replace("max(Out)", "min(Out)"))
    notebook.save()
    notebook.reload()
    solve_by_clicks(notebook)
    assert mark_of(notebook, tmp_path).points == 3

    expect(notebook.cell("cell-1")).not_to_contain_text("✗")
    notebook.run_cell("cell-1")
    expect(notebook.cell("cell-1")).to_contain_text("You have solved this puzzle.")
    expect(notebook.cell("cell-1")).to_contain_text("raft-lab-way:")
