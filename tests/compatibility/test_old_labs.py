"""Labs that version 1.5 has saved in a student's notebook still play in today's JupyterLab, without running a cell."""

import shutil
import subprocess
import sys

import pytest

from browser.driver import expect
from browser.jupyter import own_env, running_jupyter
from compatibility.releases import release
from journeys.visits import visiting

pytestmark = pytest.mark.slow

TOUR = release("1a327280") / "saved" / "my-lessons" / "00-start-here.ipynb"


def test_a_student_finds_their_guess_and_finishes_a_saved_story(browser, tmp_path):
    """The cells' ids and the words below are in the frozen notebook, so they do not follow today's lessons."""
    with running_jupyter(tmp_path) as jupyter:
        file = shutil.copy(TOUR, jupyter.root)
        # The student's own Jupyter signed the notebook when it saved it.
        subprocess.run([sys.executable, "-m", "jupyter", "trust", file], env=own_env(tmp_path), check=True)
        with visiting(browser, jupyter) as visit:
            visit.page.wait_for_function("window.jupyterapp")
            visit.page.evaluate("async () => { await jupyterapp.restored; }")
            visit.open(TOUR.name)

            expect(visit.lab_in("start-backup-lab").root).to_contain_text("SOLD TWICE")
            expect(visit.choice("start-two-lab", "As soon as")).to_have_attribute("data-look", "wrong")
            visit.make_moves("start-three-lab", "Send Ben to S1", "Send Cleo to S2")
            assert not visit.has_run_code
