"""An assignment's folder from version 1.1.0 gives the same grades, and continues its list of changes.

Ada was on time, Ben has a correction, Cleo's file came late by email, and Dan has an extension.
"""

import os
import shutil
from pathlib import Path

import pytest

from compatibility.coursework import command, rows_in
from compatibility.releases import release

SAVED = release("c3f801fa") / "saved" / "assignment"


def edit(file: Path, old: str, new: str) -> None:
    before, after = file.read_text(encoding="utf-8").split(old)
    file.write_text(before + new + after, encoding="utf-8")


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_an_assignment_keeps_its_grades_and_its_history(tmp_path):
    folder = shutil.copytree(SAVED, tmp_path / "hw1")
    edit(folder / "assignment.toml", "percent_per_day = 10", "percent_per_day = 20")

    command(tmp_path, "grade", "hw1", "--workers", "1")

    points = {row["student"]: row["points"] for row in rows_in(folder / "grades.csv")}
    assert points == {"Ada": "10", "Ben": "4", "Cleo": "8", "Dan": "10"}
    *earlier, change = rows_in(folder / "changes.csv")
    assert earlier == rows_in(SAVED / "changes.csv")
    assert (change["student"], change["old"], change["new"]) == ("Cleo", "9", "8")
    assert "rules for late work" in change["cause"]  # only the saved table knows the earlier penalty
    assert "file" not in change["cause"]  # the saved hashes of the hand-ins still match
