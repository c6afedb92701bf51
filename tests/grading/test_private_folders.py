"""Git ignores an assignment's folder, and only its owner can read its secrets. `students/` can still be published."""

import os
import shutil
import stat
import subprocess
from pathlib import Path

import pytest

import needs
from grading.handed_in import hand_in
from grading.term_files import RIGHT, raft_lab, succeed, write_assignment
from raft_lab.tools.grading.privacy import make_private
from systems import ON_WINDOWS, needs_a_sandbox

pytestmark = [pytest.mark.slow, pytest.mark.external]


@pytest.fixture(autouse=True)
def _in_a_checkout(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copy(Path(__file__).parents[2] / ".gitignore", tmp_path)
    Path("class.csv").write_text("Name,Email\nAda,ada@uni.edu\n", encoding="utf-8")
    earlier = os.umask(0o022)
    yield
    os.umask(earlier)


def added_by_git(folder: str) -> set[str]:
    for words in (["init"], ["add", "-A"], ["ls-files"]):
        output = subprocess.check_output([needs.program("git"), *words], cwd=folder, text=True)
    return set(output.splitlines())


def readable_by_others(folder: Path) -> set[Path]:
    found = set()
    for path in folder.iterdir():
        if path.stat().st_mode & (stat.S_IRGRP | stat.S_IROTH):
            found |= readable_by_others(path) if path.is_dir() else {path}
    return found


def check_that_only_the_students_copies_are_public() -> None:
    assert added_by_git(".") == {".gitignore"}
    copies = {path for path in Path("hw1/students").rglob("*") if path.is_file()}
    if not ON_WINDOWS:
        assert Path("hw1").stat().st_mode & stat.S_IXOTH
        assert readable_by_others(Path("hw1")) == copies
    assert {Path("hw1/students", name) for name in added_by_git("hw1/students")} == copies


@pytest.mark.parametrize(
    "options",
    [
        "--lessons 07 --seed 0 --roster class.csv",
        "--lessons 00",
        "--program raft.py",
        "--sheet 1",
        "--quiz --paper 5 --roster class.csv",
    ],
)
def test_all_that_assign_makes_is_private(options):
    succeed("assign", "hw1", *options.split())
    check_that_only_the_students_copies_are_public()


def test_an_exam_on_paper_alone_is_private():
    succeed("assign", "exam", "--paper", 1, "--roster", "class.csv")
    assert not readable_by_others(Path("exam"))


@needs_a_sandbox
def test_an_old_folder_becomes_private_when_it_is_graded():
    write_assignment(exercises=["may-write"], version="1.9")
    Path("hw1/students/README.md").write_text("Homework 1", encoding="utf-8")
    hand_in(Path("submissions"), "ada", {"may-write": RIGHT["may-write"]})
    succeed("grade", "hw1", "submissions", "--roster", "class.csv", "--gradescope", "scope")
    check_that_only_the_students_copies_are_public()
    assert Path("scope/Ada/results.json").exists()
    assert not readable_by_others(Path("scope"))


def test_a_folder_with_other_files_is_not_hidden_for_gradescope():
    write_assignment(exercises=["may-write"])
    assert "a folder of its own" in raft_lab("grade", "hw1", "--gradescope", ".").text
    assert "*" not in Path(".gitignore").read_text(encoding="utf-8").splitlines()


def test_the_instructors_own_rules_for_git_stay():
    Path("hw1").mkdir()
    Path("hw1/.gitignore").write_bytes(b"*.log")
    make_private(Path("hw1"))
    make_private(Path("hw1"))
    first, _comment, last = Path("hw1/.gitignore").read_bytes().splitlines()
    assert (first, last) == (b"*.log", b"*")
