"""The core works in a copy of the project from which raft_lab/tools has been deleted."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
NOT_CORE = [ROOT / "raft_lab" / path for path in ("tools", "cli", "__main__.py", "kube/lease_tool.py")]
"""The tools, and what calls them."""
IMPORT_ALL = """
import importlib, pathlib, raft_lab

assert pathlib.Path(raft_lab.__file__).parent.samefile("raft_lab")
for file in pathlib.Path("raft_lab").rglob("*.py"):
    importlib.import_module(".".join(file.with_suffix("").parts).removesuffix(".__init__"))
"""


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    """A folder with the core and the lessons."""

    def left_out(folder: str, names: list[str]) -> list[str]:
        return [name for name in names if Path(folder, name) in NOT_CORE]

    for folder in ("raft_lab", "lessons"):
        shutil.copytree(ROOT / folder, tmp_path / folder, ignore=left_out)
    for file in ("pyproject.toml", "README.md"):
        shutil.copy(ROOT / file, tmp_path)
    return tmp_path


def run_python(folder: Path, *arguments: str) -> None:
    """Run Python with the raft_lab in `folder`, and check that it succeeds."""
    environment = os.environ | {"PYTHONPATH": str(folder)}
    done = subprocess.run([sys.executable, *arguments], cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_every_module_of_the_core_can_be_imported(copy: Path) -> None:
    run_python(copy, "-c", IMPORT_ALL)


@pytest.mark.nightly
def test_the_quick_tests_of_the_core_pass(copy: Path) -> None:
    """They include a run of each lesson, except for 06 and 07, which serve a cluster."""
    shutil.copytree(ROOT / "tests", copy / "tests", ignore=shutil.ignore_patterns("__pycache__"))
    run_python(copy, "-m", "pytest", "--core", "--suite=quick", "--tb=short")
