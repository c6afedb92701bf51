"""`raft-lab assign --sheet` writes a sheet to print, and a separate key."""

import re
from html import unescape
from pathlib import Path

import pytest

from raft_lab.cli import main
from raft_lab.course.problems.still import slide_svg
from raft_lab.tools.grading.quiz.printed import sheet_problems, write_sheet


@pytest.mark.slow
def test_only_the_key_has_the_answers_and_the_seed(tmp_path: Path) -> None:
    assert main(["assign", str(tmp_path), "--sheet", "5", "--seed", "987654"]) == 0
    (sheet,) = (file.read_text(encoding="utf-8") for file in tmp_path.glob("students/*"))
    (key,) = (unescape(file.read_text(encoding="utf-8")) for file in tmp_path.glob("key-*"))
    problems = sheet_problems(5, 987654)
    assert re.findall(r"\d\. <b>(.)</b>", key) == ["ABCD"[problem.answer] for problem in problems]
    for problem in problems:
        assert slide_svg(problem.shown) in sheet
        assert problem.given in unescape(sheet)
        for secret in ("987654", 'class="right"', problem.question.options[problem.answer].because, *problem.proof):
            assert secret in key
            assert secret not in unescape(sheet)


@pytest.mark.slow
def test_sheets_share_a_folder_and_an_edited_one_is_kept(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    first = write_sheet(tmp_path, 1, seed=1)
    assert write_sheet(tmp_path, 1, seed=1) == first
    assert write_sheet(tmp_path, 1, seed=2) != first
    first.sheet.write_text("edited", encoding="utf-8")
    assert main(["assign", str(tmp_path), "--sheet", "1", "--seed", "1"]) == 1
    assert "choose another folder" in capsys.readouterr().err
    assert first.sheet.read_text(encoding="utf-8") == "edited"


@pytest.mark.slow
def test_by_default_no_student_can_make_the_key(tmp_path: Path) -> None:
    seeds = set()
    for folder in (tmp_path / "mine", tmp_path / "a student's"):
        assert main(["assign", str(folder), "--sheet", "1"]) == 0
        (key,) = folder.glob("key-*")
        seeds.update(re.findall(r"Seed (\d+)", key.read_text(encoding="utf-8")))
    assert len(seeds) == 2


@pytest.mark.parametrize("other", ["--quiz", "--lessons=01"])
def test_a_sheet_refuses_the_options_of_other_assignments(tmp_path: Path, other: str) -> None:
    assert main(["assign", str(tmp_path), "--sheet", "5", other]) == 1
    assert not list(tmp_path.iterdir())
