"""What the grader does differently on Windows. These tests run on every system."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from raft_lab.cli import main
from raft_lab.earlier.grade_options import command
from raft_lab.tools.grading.submissions import names

WINDOWS = SimpleNamespace(name="nt")


def test_grading_code_is_refused_with_advice(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(command, "os", WINDOWS)
    assert main(["grade", str(tmp_path), "--out", str(tmp_path / "grades.csv")]) == 1
    assert "grading needs Linux or macOS; on Windows, use WSL" in capsys.readouterr().err


def test_no_file_of_a_quiz_has_a_forbidden_character(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(names, "os", WINDOWS)
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Name\n?ukasz Núñez\n", encoding="utf-8")

    assert main(["assign", "quiz", "--quiz", "--roster", "class.csv"]) == 0
    assert main(["grade", "quiz/students", "--quiz", "quiz", "--roster", "class.csv", "--reports", "reports"]) == 0

    assert list(Path("reports").glob("*ukasz*"))
    assert [file for file in tmp_path.rglob("*") if "?" in file.name] == []
