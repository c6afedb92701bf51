"""The zip file of a class is graded like the folder that it unpacks into."""

from __future__ import annotations

import os
import shutil
import stat
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import succeed, write_assignment
from raft_lab import RaftLabError
from raft_lab.cli.dispatch import main
from raft_lab.tools.grading import grader as grading
from raft_lab.tools.grading.submissions import downloads
from raft_lab.tools.grading.submissions.submission import submission_of, submissions

pytestmark = pytest.mark.slow

WORK = notebook([cell("a", "x = 1")])
ALAN, ADA = "turingalan_1235_5679_06-etcd.ipynb", "leeada_LATE_1236_5680_06-etcd.ipynb"


def download(folder: Path, files: dict[str | zipfile.ZipInfo, str | bytes], name: str = "submissions.zip") -> Path:
    with zipfile.ZipFile(folder / name, "w") as archive:
        for inner, content in files.items():
            archive.writestr(inner, content)
    return folder / name


def handed_in(path: Path) -> dict[str, list[str]]:
    return {own.student: [file.name for file in own.notebooks if file.cells] for own in submissions(path)}


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_results_of_the_zip_file_are_reused_for_its_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write_assignment(exercises=["revisions"])
    path = download(tmp_path, {ALAN: WORK, ADA: WORK})
    succeed("grade", "hw1", "submissions.zip")
    table = Path("hw1/grades.csv").read_text(encoding="utf-8-sig")
    assert [line.partition(",")[0] for line in table.splitlines()] == ["student", "leeada_1236", "turingalan_1235"]

    shutil.rmtree("hw1/downloads")
    with zipfile.ZipFile(path) as archive:
        archive.extractall("unpacked")
    monkeypatch.setattr(grading, "work_for_mark", lambda *_: pytest.fail("an answer was graded again"))
    succeed("grade", "hw1", "unpacked")
    assert Path("hw1/grades.csv").read_text(encoding="utf-8-sig") == table


def test_a_students_own_zip_file_in_the_download_is_read(tmp_path: Path) -> None:
    own = download(tmp_path, {"hw/06-etcd.ipynb": WORK}, "own.zip").read_bytes()
    path = download(tmp_path, {"leeada_12_56_hw.zip": own})
    assert handed_in(path) == {"leeada_12": ["leeada_12_56_hw.zip/hw/06-etcd.ipynb"]}


def test_what_a_file_manager_adds_is_left_out(tmp_path: Path) -> None:
    link = zipfile.ZipInfo("submissions/bob/06-etcd.ipynb")
    link.external_attr = stat.S_IFLNK << 16
    files = {"submissions\\ada\\06-etcd.ipynb": WORK, "__MACOSX/submissions/._ada": "", "submissions/.DS_Store": ""}
    assert handed_in(download(tmp_path, {**files, link: "../ada/06-etcd.ipynb"})) == {"ada": ["06-etcd.ipynb"]}


def test_names_in_utf_8_are_read_although_the_zip_file_does_not_say_so(tmp_path: Path) -> None:
    path = download(tmp_path, {"Zo??/06-etcd.ipynb": WORK})
    path.write_bytes(path.read_bytes().replace(b"Zo??", "Zoë".encode()))
    assert [*handed_in(path)] == ["Zoë"]


@pytest.mark.parametrize(
    "name",
    [
        "leeada_12_56_raft.py",
        "group_7_12_56_raft.py",
        "Ada Lee_12_assignsubmission_file_/raft.py",
        "HW_1_20231234_attempt_2026-10-05-09-30-00_raft.py",
        "12-5 - Ada Lee - 6 October 2026 0930 - raft.py",
    ],
)
def test_programs_are_found(tmp_path: Path, name: str) -> None:
    (submission,) = submissions(download(tmp_path, {name: "print()"}), programs=["raft.py"])
    assert submission.notebooks[0].files[0] == ("raft.py", b"print()")


def test_one_student_may_hand_in_a_zip_file_or_a_notebook(tmp_path: Path) -> None:
    (tmp_path / "06-etcd.ipynb").write_text(WORK)
    for path in (download(tmp_path, {"06-etcd.ipynb": WORK}), tmp_path / "06-etcd.ipynb"):
        assert submission_of(path, "me") == submission_of(tmp_path / "06-etcd.ipynb", "me")
        assert submission_of(path, "me").notebooks[0].cells


@pytest.mark.parametrize("student", ["turingalan_1235", "Alan Turing", "1235"])
def test_one_student_of_a_download_gets_nobody_elses_work(tmp_path: Path, student: str) -> None:
    path = download(tmp_path, {ALAN: WORK, ADA: WORK})
    assert [file.name for file in submission_of(path, student).notebooks] == [ALAN]


def test_a_student_who_is_not_in_the_download_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RaftLabError, match="the work of 2 students, and 'bob' is not exactly one of them"):
        submission_of(download(tmp_path, {ALAN: WORK, ADA: WORK}), "bob")


@pytest.mark.parametrize("damage", ["cut short", "changed"])
def test_a_damaged_download_is_nobodys_grade(tmp_path: Path, damage: str) -> None:
    path = download(tmp_path, {ALAN: WORK})
    whole = path.read_bytes()
    path.write_bytes(whole[:-30] if damage == "cut short" else whole.replace(b"x = 1", b"x = 2"))
    with pytest.raises(RaftLabError, match=r"submissions\.zip cannot be read .* Download it again"):
        submissions(path)


@pytest.mark.parametrize("limit", ["MAX_FILES", "MAX_UNPACKED_BYTES"])
def test_a_download_that_is_too_large_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, limit: str) -> None:
    monkeypatch.setattr(downloads, limit, 1)
    with pytest.raises(RaftLabError, match="Unpack it, and grade the folder"):
        submissions(download(tmp_path, {ALAN: WORK, ADA: WORK}))


def test_dated_files_in_a_students_own_zip_file_are_not_a_class(tmp_path: Path) -> None:
    own = download(tmp_path, {"lesson_01_2026_10_05.ipynb": WORK, "lesson_07_2026_10_05.ipynb": WORK}, "own.zip")
    assert len(handed_in(download(tmp_path, {"leeada_12_56_hw.zip": own.read_bytes()}))["leeada_12"]) == 2
    assert len(submission_of(own, "ada").notebooks) == 2


def test_a_class_inside_another_zip_file_stops_the_command(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    inner = download(tmp_path, {ALAN: WORK, ADA: WORK})
    outer = download(tmp_path, {inner.name: inner.read_bytes()}, "outer.zip")
    assert main(["grade", str(write_assignment(tmp_path / "hw1", lessons=["01"])), str(outer)]) == 1
    assert "contains the work of several students. Unpack it" in capsys.readouterr().err
