"""What the grader does differently on Windows. This test runs on every system."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from grading.handed_in import RIGHT, hand_in
from grading.term_files import write_assignment
from raft_lab.cli import main
from raft_lab.tools.grading.assignment.commands import updating

WINDOWS = SimpleNamespace(name="nt")


def test_grading_code_is_refused_with_advice(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(updating, "os", WINDOWS)
    hand_in(tmp_path / "in", "ada", RIGHT)
    assert main(["grade", str(write_assignment(tmp_path / "hw1", lessons=["01"])), str(tmp_path / "in")]) == 1
    assert "grading needs Linux or macOS; on Windows, use WSL" in capsys.readouterr().err
