"""A student plays an assigned first part in a real JupyterLab, saves it, and gets her points."""

import json
import shutil

import pytest

from browser.driver import expect
from browser.notebook import Notebook
from grading.term_files import lines_of, succeed
from raft_lab.tools.grading import grade

pytestmark = pytest.mark.browser

LESSON = "01-leader-election.ipynb"
SHIFT = 'next(one for one in __import__("gc").get_objects() if type(one).__name__ == "Shift")'
RIGHT_KEY = f'next(option["button"] + 1 for option in {SHIFT}.data["decision"]["options"] if option["is_right"])'


def cells_in(notebook):
    return [(cell["cell_type"], "".join(cell["source"])) for cell in notebook["cells"]]


def test_a_played_and_saved_first_part_gets_its_points(page, jupyter, tmp_path):
    succeed("assign", tmp_path / "prep", "--lessons", "01", "--part", 1)
    folder = shutil.copytree(tmp_path / "prep" / "students", jupyter.root / tmp_path.name)
    notebook = Notebook(page, jupyter, folder / LESSON)
    cells = cells_in(json.loads(notebook.path.read_bytes()))
    for cell in ("l1-first-lab", "l1-heal-ask"):
        notebook.run_cell(cell)
    question = notebook.cell("l1-heal-ask")
    question.get_by_role("radio").first.press("Space")
    question.get_by_role("button", name="Find out").press("Enter")
    notebook.await_in_file(lambda saved: '"rightKeys"' in json.dumps(saved))

    notebook.run_cell("l1-shift-voter")
    shift = page.locator(".shift")
    for passed in range(8):
        expect(shift).to_contain_text(f"{passed} of 8 traps passed", timeout=60_000)
        expect(shift.locator("button.shift-option").first).to_be_visible()
        for key in ("ArrowDown", str(notebook.value(RIGHT_KEY))):  # JupyterLab has shortcuts on the same keys
            shift.press(key)
        expect(shift).to_contain_text(f"{passed + 1} of 8 traps passed")
        page.keyboard.press("Enter")
    expect(shift).to_contain_text("You have earned its tick")
    assert (folder / "my_raft" / "ticks" / "lesson_01_shift_voter.json").is_file()
    assert cells_in(notebook.save()) == cells

    (tmp_path / "in").mkdir()
    shutil.copy(notebook.path, tmp_path / "in" / f"ada_{LESSON}")
    succeed("grade", tmp_path / "prep", tmp_path / "in")
    assert [(row["student"], row["shift-voter"]) for row in lines_of(tmp_path / "prep" / "grades.csv")] == [
        ("ada", "2")
    ]
    [mark] = grade(tmp_path / "in", exercises=["shift-voter"], progress=False).results[0].marks
    assert [trap.was_right_at_first for trap in mark.traps] == [True] * 8
    assert len(mark.guesses) == 1
