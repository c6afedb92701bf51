"""The lessons in an editor that lacks our extension for JupyterLab, such as VS Code."""

import json
from pathlib import Path

import pytest

from course.kernel import Kernel
from lessons.originals import LESSONS
from raft_lab.course.copies.editor_settings import SETTINGS
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.copies.shipped import shipped_code
from raft_lab.course.copies.working_copy import WorkingCopy
from raft_lab.course.missing_cells import advice_on_a_missing_name

pytestmark = pytest.mark.slow

FILE = Path(".vscode", "settings.json")


def settings_in(folder):
    return json.loads((folder / FILE).read_bytes())


def test_the_checkout_and_the_readers_copy_keep_the_question_in_view(tmp_path):
    WorkingCopy(tmp_path, LESSONS).update()
    assert settings_in(tmp_path) == settings_in(Path(__file__).parents[2]) == SETTINGS


@pytest.mark.tools
def test_so_does_an_assignment(tmp_path):
    from raft_lab.tools.grading.assign import assign

    assign(LESSONS, tmp_path, ["01"])
    assert settings_in(tmp_path / "students") == SETTINGS


def test_a_readers_own_settings_stay(tmp_path):
    (tmp_path / FILE).parent.mkdir()
    (tmp_path / FILE).write_bytes(b"// mine\r\n{}")
    WorkingCopy(tmp_path, LESSONS).update()
    assert (tmp_path / FILE).read_bytes() == b"// mine\r\n{}"


@pytest.mark.parametrize(
    ("lesson", "cell", "line"),
    [
        ("01-leader-election", "l1-drive-step", "cluster = Cluster(3"),
        ("07-kubernetes", "l7-fence-lab", "def may_write(seen, token)"),
        ("14-your-raft", "l14-night-lab", "import capstone"),
    ],
)
def test_a_cell_that_cannot_run_first_names_the_one_that_it_needs(lesson, cell, line):
    with Kernel() as kernel:
        kernel.run("from raft_lab.course.scenes import kubernetes")
        kernel.run(source_of(shipped_code(lesson)[cell]))
        assert line in advice_on_a_missing_name(kernel.error)
        kernel.run("print(cluster)")  # the reader's own cell
        assert advice_on_a_missing_name(kernel.error) == ""
