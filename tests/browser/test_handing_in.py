"""A student passes a check in a real JupyterLab, deletes a helper and saves. The grader gives the same points."""

import json
import os

import pytest
from playwright.sync_api import expect

from raft_lab.grading.grader import grade

pytestmark = [
    pytest.mark.xdist_group("jupyterlab"),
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
