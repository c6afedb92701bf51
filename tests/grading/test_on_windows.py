"""What the grader does differently on Windows. These tests run on every system."""

import shutil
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
    assert main(["grade", str(write_assignment(tmp_path / "hw1")), str(tmp_path / "in")]) == 1
    assert "grading needs Linux or macOS; on Windows, use WSL" in capsys.readouterr().err


@pytest.mark.slow
def test_no_file_of_a_quiz_has_a_forbidden_character(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Name\n?ukasz Núñez\n", encoding="utf-8")

    assert main(["assign", "quiz", "--quiz", "--roster", "class.csv"]) == 0
    assert main(["grade", "quiz", shutil.copytree("quiz/students", "in")]) == 0

    assert list(Path("quiz/reports").glob("*ukasz*"))
    assert [file for file in tmp_path.rglob("*") if "?" in file.name] == []
