"""If a limit makes the grader skip some of a student's work, the instructor is told. No one gets another's work."""

import os
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import RIGHT, cell, hand_in, notebook
from grading.term_files import succeed, write_assignment
from raft_lab import RaftLabError
from raft_lab.tools.grading.levels.programs import LevelVerdict
from raft_lab.tools.grading.marks import marking
from raft_lab.tools.grading.results import TOO_MANY, Result, Results
from raft_lab.tools.grading.submissions.notebooks import MAX_NOTEBOOKS, TOO_MANY_FILES, Notebook
from raft_lab.tools.grading.submissions.submission import Submission, submission_of, submissions

OTHER = notebook([cell("notes", "print(1)")])


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("in/ada").mkdir(parents=True)


def write_files(pattern: str, count: int, text: str = OTHER) -> None:
    for number in range(count):
        Path("in/ada", pattern.format(number)).write_text(text, encoding="utf-8")


def troubles(**options) -> list[str]:
    (ada,) = submissions("in", **options)
    return [file.trouble for file in ada.notebooks if file.trouble]


@pytest.mark.slow
@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_every_output_says_that_an_answer_after_the_last_file_was_skipped():
    write_files("00-{}.ipynb", MAX_NOTEBOOKS)
    hand_in(Path("in"), "ada", {"has-quorum": RIGHT["has-quorum"]})
    Path("class.csv").write_text("Name\nada\n", encoding="utf-8")

    said = succeed("grade", write_assignment(exercises=["has-quorum"]), "in", "--roster", "class.csv")

    assert "04-membership-changes.ipynb could not be read" in said
    for file in ("grades.csv", "reports/index.html", "reports/ada.html"):
        text = Path("hw1", file).read_text(encoding="utf-8")
        assert f"04-membership-changes.ipynb could not be read: {TOO_MANY_FILES}." in text
    assert "ada" not in Path("hw1/gradebook.csv").read_text(encoding="utf-8")  # a 0 would look final


@pytest.mark.slow
@pytest.mark.parametrize("more", [0, 1])
@pytest.mark.parametrize("pattern", ["{}.ipynb", "{}.py", "notes-{}.txt"])
def test_skipped_files_are_reported_only_beyond_the_limit(pattern, more):
    write_files(pattern, MAX_NOTEBOOKS + more)
    assert troubles() == [TOO_MANY_FILES] * more


def test_a_notebook_after_an_archive_with_many_scripts_is_reported():
    with zipfile.ZipFile("in/ada/a.zip", "w") as archive:
        for number in range(MAX_NOTEBOOKS):
            archive.writestr(f"library/{number}.py", "pass")
    write_files("homework.html", 1, "<html><pre>pass</pre>")
    assert troubles() == [TOO_MANY_FILES]


@pytest.mark.slow
@pytest.mark.parametrize("more", [0, 1])
def test_skipped_programs_are_reported_only_beyond_the_limit(more, monkeypatch):
    monkeypatch.setattr("raft_lab.tools.grading.submissions.program_files.MAX_NOTEBOOKS", 5)
    write_files("raft-{}.py", 5 + more, "")
    assert troubles(programs=["raft.py"]) == [TOO_MANY_FILES] * more


def test_copies_of_a_program_do_not_hide_another_one(monkeypatch):
    verdicts = {b"wrong": LevelVerdict(False, "It is wrong."), b"right": LevelVerdict(True, "It is right.", points=5)}
    monkeypatch.setattr(marking, "judge", lambda files, *_: verdicts[files[0][1]])
    texts = [b"wrong"] * 200 + [b"right"]
    programs = tuple(Notebook("raft.py", files=(("raft.py", text),)) for text in texts)
    assert marking.grade_answer(Submission("ada", programs), "level-1").passed


def test_the_instructor_is_told_of_answers_that_were_not_graded(monkeypatch):
    monkeypatch.setattr(marking, "judge", lambda *_: LevelVerdict(False, "It is wrong."))
    write_files("raft-{}.py", marking.MAX_ANSWERS + 1, "")
    (ada,) = submissions("in", programs=["raft.py"])
    results = Results((Result("ada", "key", (marking.grade_answer(ada, "level-1"),)),))

    assert results.to_check() == ["Look at these answers, because there are too many to grade them all: ada (level-1)."]
    assert TOO_MANY in results.csv()


@pytest.mark.parametrize("path", ["{}/01-leader-election.ipynb", "{}_01-leader-election.ipynb"])
def test_one_student_is_not_given_the_answers_of_the_whole_class(path):
    for student in ("ben", "cleo"):
        file = Path("class", path.format(student))
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(OTHER, encoding="utf-8")
    assert len(submission_of("class", "ben").notebooks) == 1
    with pytest.raises(RaftLabError, match="Did you mean ben"):
        submission_of("class", "bne")
    assert len(submission_of("class", "me").notebooks) == 2
    assert len(submission_of(Path("class").rename("ben"), "ben").notebooks) == 2  # it is Ben's own folder
