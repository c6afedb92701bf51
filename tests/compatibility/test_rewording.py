"""Our sentences are only for people: with other words, the program decides the same."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import raft_lab
from compatibility.rewording import copy_reworded

pytestmark = pytest.mark.slow

PACKAGE = Path(raft_lab.__file__).parent
TESTS = Path(__file__).parents[1]


def sample_from(checkout: Path, folder: Path) -> dict:
    """Run `decisions.py` in a new folder, with the package that is in `checkout`."""
    folder.mkdir()
    environment = os.environ | {"PYTHONPATH": f"{checkout}{os.pathsep}{TESTS}"}
    command = [sys.executable, "-m", "compatibility.decisions"]
    return json.loads(subprocess.check_output(command, cwd=folder, env=environment))


@pytest.mark.nightly
def test_no_verdict_grade_or_exit_code_depends_on_our_sentences(tmp_path: Path) -> None:
    copy_reworded(PACKAGE, tmp_path / "raft_lab")
    shutil.copytree(PACKAGE.parent / "lessons", tmp_path / "raft_lab" / "_lessons")  # as in a wheel

    reworded = sample_from(tmp_path, tmp_path / "reworded")
    original = sample_from(PACKAGE.parent, tmp_path / "original")

    assert set(reworded["sentences"]).isdisjoint(original["sentences"])
    assert reworded["decisions"] == original["decisions"]
