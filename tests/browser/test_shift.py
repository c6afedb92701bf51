"""A shift in a real JupyterLab, whose shortcuts use the same keys."""

import pytest

from browser.driver import expect
from browser.notebook import Notebook, write_notebook

pytestmark = pytest.mark.browser

CODE = 'from raft_lab import course\nshift = course.practice("joint")\nshift'
RIGHT_KEY = 'next(option["button"] + 1 for option in shift.data["decision"]["options"] if option["is_right"])'


def test_the_keys_finish_a_shift_across_a_reload_and_leave_the_notebook_alone(page, jupyter, tmp_path):
    folder = jupyter.root / tmp_path.name  # it gets the reader's progress
    folder.mkdir()
    notebook = Notebook(page, jupyter, write_notebook(folder / "shift.ipynb", CODE))
    notebook.run_all()
    shift = page.locator(".shift")
    for passed in range(6):
        if passed == 2:
            notebook.save()
            notebook.reload()
        expect(shift).to_contain_text(f"{passed} of 6 traps passed", timeout=60_000)
        expect(shift.get_by_role("button", name="Commit")).to_be_visible()
        for key in ("ArrowDown", str(notebook.value(RIGHT_KEY))):
            shift.press(key)
        expect(shift).to_contain_text(f"{passed + 1} of 6 traps passed")
        page.keyboard.press("Enter")

    expect(shift).to_contain_text("You have earned its tick")
    assert (folder / "my_raft" / "ticks" / "lesson_04_shift_joint.json").is_file()
    assert next((cell["cell_type"], "".join(cell["source"])) for cell in notebook.save()["cells"]) == ("code", CODE)
