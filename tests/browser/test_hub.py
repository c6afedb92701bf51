"""A hub whose JupyterLab has another environment than the kernels, and none of the extensions that we need."""

from __future__ import annotations

import json
import re
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from pathlib import Path

import pytest

from browser.driver import Browser, expect
from browser.jupyter import LESSONS, Jupyter, running_jupyter
from browser.notebook import Notebook, write_notebook

pytestmark = [
    pytest.mark.nightly,
    pytest.mark.skipif(sys.platform == "win32", reason="JupyterHub does not run on Windows"),
]

LAB = "from raft_lab import Cluster\ncluster = Cluster(3)\ncluster.run_until(leader=True)\ncluster.lab(show='ring')"
CHART = "cluster.timeline()"


@pytest.fixture
def hub(tmp_path: Path) -> Iterator[Jupyter]:
    """JupyterLab in a new environment, with kernels in ours.

    The new environment borrows our Python packages, so that nothing is downloaded. It does not get our extensions,
    because JupyterLab looks for them below the prefix of its own environment.
    """
    environment = tmp_path / "hub"
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", environment], check=True)
    [packages] = environment.glob("lib/*/site-packages")
    (packages / "borrowed.pth").write_text(sysconfig.get_path("purelib"), encoding="utf-8")

    kernel = environment / "share" / "jupyter" / "kernels" / "python3" / "kernel.json"
    kernel.parent.mkdir(parents=True)
    command = [sys.executable, "-m", "ipykernel_launcher", "-f", "{connection_file}"]
    kernel.write_text(json.dumps({"argv": command, "display_name": "Python", "language": "python"}), encoding="utf-8")

    application = f"--app-dir={Path(sys.prefix, 'share', 'jupyter', 'lab')}"
    with running_jupyter(tmp_path, environment / "bin" / "python", application) as running:
        yield running


def students_cell() -> str:
    """Return the cell that the instructors' page tells students to run."""
    section = (LESSONS / "manual" / "hosting.md").read_text(encoding="utf-8").partition(" on JupyterHub\n")[2]
    return re.findall(r"```python\n(.*?)```", section, flags=re.DOTALL)[0]


def test_labs_and_charts_say_what_to_do_and_appear_after_the_students_cell(browser: Browser, hub: Jupyter) -> None:
    page = browser.new_page(viewport={"width": 1400, "height": 1600}, reduced_motion="reduce")
    page.route("https://cdn.plot.ly/*", lambda route: route.abort())  # without its extension, a chart tries that
    notebook = Notebook(page, hub, write_notebook(hub.root / "hub.ipynb", LAB, CHART, students_cell()))
    notebook.run_all()
    expect(notebook.cell("cell-0")).to_contain_text("This is only a preview.")
    expect(notebook.cell("cell-1")).to_contain_text("This chart cannot be drawn here.")
    expect(notebook.cell("cell-2")).to_contain_text("reload the page")

    notebook.save()
    notebook.reload()
    notebook.run_all()  # this runs the student's cell a second time

    assert notebook.errors() == []
    expect(notebook.cell("cell-1").locator(".js-plotly-plot .bars").first).to_be_visible()
    expect(page.get_by_text("This chart cannot be drawn here.")).to_have_count(0)
    notebook.cell("cell-0")
    assert notebook.lab().press_step() == notebook.value("cluster.now.id")
    page.close()
