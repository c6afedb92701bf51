"""What the README tells people to paste works as it stands."""

from __future__ import annotations

import re
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pytest
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell, new_notebook
from packaging.requirements import Requirement

from lessons.running import run

ROOT = Path(__file__).parents[1]
README = (ROOT / "README.md").read_text(encoding="utf-8")

pytestmark = pytest.mark.xdist_group("readme")


@pytest.fixture(scope="module")
def cells(tmp_path_factory: pytest.TempPathFactory) -> list[NotebookNode]:
    """The README's blocks of Python with their outputs, after they have run as a notebook in an empty folder."""
    blocks = re.findall(r"```python\n(.*?)```", README, flags=re.DOTALL)
    notebook = new_notebook(cells=[new_code_cell(block) for block in blocks])
    run(notebook, tmp_path_factory.mktemp("readme"))
    return notebook.cells


@pytest.mark.parametrize(
    ("code", "shown"),
    [
        ("Cluster(5, seed=7)", "set x 1(1)✓"),
        ("server=Generous", "Election Safety is broken"),
        ("replay(", "Election Safety is broken"),
        ('store.get("color")', "red"),
        ("serve.kubernetes", "kubectl --kubeconfig"),
        ('invariant("Few Terms"', "Few Terms is broken"),
    ],
)
def test_the_python_runs_from_top_to_bottom(cells: list[NotebookNode], code: str, shown: str) -> None:
    [cell] = [cell for cell in cells if code in cell.source]
    assert shown in "".join(output.get("text") or output.data["text/plain"] for output in cell.outputs)


def test_the_commands_for_windows_are_those_for_other_systems() -> None:
    others = block_after("<!-- tests -->").split(" && ")
    translated = [line.replace("python3", "py").replace(".venv/bin/", ".\\.venv\\Scripts\\") for line in others]
    assert block_after("<!-- tests on Windows -->").splitlines() == translated


def test_the_link_to_binder_opens_the_first_lesson_and_needs_no_tag() -> None:
    [link] = map(urlsplit, re.findall(r"(?m)^\[binder\]: (.*)$", README))
    assert link.path.endswith("/HEAD")
    assert parse_qs(link.query) == {"urlpath": ["lab/tree/lessons/00-start-here.ipynb"]}
    assert (ROOT / "lessons" / "00-start-here.ipynb").is_file()


def test_the_line_for_colab_installs_what_all_lessons_need() -> None:
    [asked] = map(Requirement, re.findall(r'%pip install "(.*?)"', README))
    assert (asked.name, asked.extras) == ("raft_lab", {"serve"})
    assert asked.url.startswith("git+https://")


def test_the_first_command_and_the_tests_are_those_that_ci_runs() -> None:
    assert block_after("<!-- first command -->") == "python3 raft_lab lessons"
    assert block_after("<!-- tests -->").endswith("-m pytest")


def block_after(marker: str) -> str:
    """Return the fenced block that follows a marker in the README."""
    found = re.search(re.escape(marker) + r"\s*```\w+\n(.*?)\n```", README, flags=re.DOTALL)
    assert found, f"README.md has no command after {marker}"
    return found[1]
