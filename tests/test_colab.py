"""raft_lab works with the packages that Google Colab has, and replaces none of them.

These tests download the versions in colab-versions.txt. They use neither Colab itself nor its page.
"""

from __future__ import annotations

import subprocess
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook

from environments import new_environment, uv
from lessons.running import run

TESTS = Path(__file__).parent
ROOT = TESTS.parent
VERSIONS = TESTS / "colab-versions.txt"
PYTHON_OF_COLAB = "3.13"
KERNEL = "like-colab"
LESSONS = sorted((ROOT / "lessons").glob("*.ipynb"))

pytestmark = pytest.mark.external


@pytest.fixture(scope="module")
def colab(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """An environment that had Colab's packages, and then got what the manual's line for Colab installs."""
    folder = tmp_path_factory.mktemp("colab")
    python = new_environment(folder, PYTHON_OF_COLAB)
    install = ("pip", "install", "--quiet", "--python", python)
    uv(*install, "--requirements", VERSIONS)
    uv(*install, "--refresh-package", "raft_lab", f"raft_lab[serve] @ {ROOT.as_uri()}")
    subprocess.run([python, "-m", "ipykernel", "install", "--sys-prefix", "--name", KERNEL], check=True)
    return folder


@pytest.fixture(autouse=True)
def _kernel_like_colab(colab: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("JUPYTER_PATH", str(colab / "share" / "jupyter"))
    monkeypatch.setenv("IPYTHONDIR", str(colab / "ipython"))
    monkeypatch.setenv("PLOTLY_RENDERER", "colab")  # plotly chooses it if it finds Colab's own package


def shown_by(folder: Path, *cells: str) -> list[dict[str, str]]:
    """Run these cells, and return each output of the last one, by media type."""
    book = new_notebook(cells=[new_code_cell(cell) for cell in cells])
    run(book, folder, kernel=KERNEL)
    return [output.data for output in book.cells[-1].outputs]


@pytest.mark.nightly
def test_installing_replaces_no_package(colab: Path) -> None:
    of_colab = {line for line in VERSIONS.read_text(encoding="utf-8").splitlines() if not line.startswith("#")}
    assert of_colab - set(uv("pip", "freeze", "--python", colab).splitlines()) == set()


@pytest.mark.nightly
def test_every_widget_is_shown_with_its_preview(tmp_path: Path) -> None:
    module = (TESTS / "view" / "every_widget.py").read_text(encoding="utf-8")
    *shown, count = shown_by(tmp_path, module, "widgets = every_widget()", "display(*widgets)\nlen(widgets)")

    widgets = [output for output in shown if "application/vnd.jupyter.widget-view+json" in output]
    assert len(widgets) == int(count["text/plain"])
    assert [widget["text/plain"] for widget in widgets if "text/html" not in widget] == []


def test_in_jupyterlab_the_old_plotly_adds_no_scripts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("PLOTLY_RENDERER")
    shown = shown_by(tmp_path, "from raft_lab import Cluster\nCluster(3).timeline()")
    assert [set(output) for output in shown] == [{"application/vnd.plotly.v1+json", "text/html", "text/plain"}]


@pytest.mark.nightly
@pytest.mark.parametrize("path", LESSONS, ids=lambda path: path.stem)
def test_a_lesson_runs_without_errors(path: Path, tmp_path: Path) -> None:
    run(nbformat.read(path, as_version=4), tmp_path, kernel=KERNEL)
