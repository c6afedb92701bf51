"""`--lessons`: what is given out and what is graded is what was named, and nothing else."""

import json
import os
import re
from pathlib import Path

import pytest

from course.answer_cells import SHORT_TASKS
from dead_links import dead_links
from grading.term_files import lines_of, raft_lab, read_settings, succeed, write_assignment
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.base.terminal import own_command
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.assignment.settings.settings_file import has_settings

pytestmark = pytest.mark.slow


def files(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*.ipynb"))


def test_assign_writes_the_lessons_that_were_named_and_says_how_to_grade_them(tmp_path, capsys):
    assert main(["assign", str(tmp_path / "course"), "--lessons", "01,06", "--seed", "20260901"]) == 0
    assert files(tmp_path / "course") == [
        "source/01-leader-election/01-leader-election.ipynb",
        "source/06-etcd/06-etcd.ipynb",
        "students/01-leader-election.ipynb",
        "students/06-etcd.ipynb",
    ]
    assert (tmp_path / "course" / "students" / "glossary.md").is_file()
    said = capsys.readouterr().out
    assert "Course has lessons 01 and 06: 8 tasks, 28 points." in said
    assert said.endswith(own_command("grade", tmp_path / "course", "DOWNLOAD.zip") + "\n")


def test_no_assignment_tells_students_how_to_load_the_answer_to_the_capstone(tmp_path):
    assert "%load" in (original_lessons() / "08-break-it.ipynb").read_text(encoding="utf-8")
    assert main(["assign", str(tmp_path), "--lessons", "08"]) == 0
    for notebook in tmp_path.rglob("*.ipynb"):
        text = notebook.read_text(encoding="utf-8")
        assert "%load" not in text
        assert "Change any line" not in text


def test_the_command_for_moodle_asks_for_a_worksheet_with_the_times(tmp_path, capsys):
    worksheet = tmp_path / "worksheet.csv"
    worksheet.write_text("Identifier,Full name,Grade,Last modified (submission)\nParticipant 1,Ada,,-\n", "utf-8")
    assert main(["assign", str(tmp_path / "hw1"), "--lessons", "01", "--roster", str(worksheet)]) == 0
    assert capsys.readouterr().out.endswith("DOWNLOAD.zip --roster WORKSHEET.csv\n")


def test_a_second_assign_without_lessons_keeps_those_of_the_folder(tmp_path):
    assert main(["assign", str(tmp_path), "--lessons", "01"]) == 0
    assert main(["assign", str(tmp_path)]) == 0
    assert [file.name for file in (tmp_path / "students").glob("*.ipynb")] == ["01-leader-election.ipynb"]


def test_with_all_lessons_students_get_those_without_exercises_too_and_no_link_leads_nowhere(tmp_path, capsys):
    assert main(["assign", str(tmp_path), "--lessons", "all"]) == 0
    assert "has lessons 01, 02, 03, 04, 05, 06, 07, 08 and 11:" in capsys.readouterr().out
    students = tmp_path / "students"
    links = {link for path in students.glob("*.ipynb") for link in re.findall(r"\]\(([^):]+)\)", path.read_text())}
    assert {"00-start-here.ipynb", "09-sounds-right.ipynb"} < {path.name for path in students.iterdir()}
    assert "01-leader-election.ipynb" in links
    assert not (tmp_path / "source" / "14-your-raft").exists()  # nbgrader would add its points to the total
    to_other_files = [link for link in links if not link.startswith("#")]
    assert [link for link in to_other_files if not (students / link.partition("#")[0]).is_file()] == []
    assert (students / "skeletons" / "raft.go").is_file()
    assert not (students / "for-instructors.md").exists()
    assert not any("for-instructors" in path.read_text(encoding="utf-8") for path in students.glob("[!.]*.*"))


def test_the_seed_and_the_solutions_are_in_the_instructors_copies_only(tmp_path):
    assert main(["assign", str(tmp_path), "--lessons", "01", "--seed", "20260901"]) == 0
    students = (tmp_path / "students" / "01-leader-election.ipynb").read_text()
    source = (tmp_path / "source" / "01-leader-election" / "01-leader-election.ipynb").read_text()
    assert "20260901" in source
    assert "BEGIN SOLUTION" in source
    assert "20260901" not in students
    assert "BEGIN SOLUTION" not in students


@pytest.mark.parametrize(("wanted", "graded"), [("13", []), ("00,03,13", ["03"])])
def test_a_lesson_without_exercises_is_handed_out_but_not_graded(tmp_path, capsys, wanted, graded):
    assert main(["assign", str(tmp_path), "--lessons", wanted]) == 0
    assert sorted(path.name[:2] for path in tmp_path.glob("students/*.ipynb")) == wanted.split(",")
    assert [path.name[:2] for path in tmp_path.glob("source/*")] == graded
    assert "with nothing to hand in" in capsys.readouterr().out
    assert (list(read_settings(tmp_path).lessons) if has_settings(tmp_path) else []) == graded


@pytest.mark.parametrize("wanted", ["99", "01,banana", "00,99"])
def test_assign_knows_its_lessons_and_writes_nothing_of_others(tmp_path, capsys, wanted):
    assert main(["assign", str(tmp_path / "course"), "--lessons", wanted]) == 1
    error = capsys.readouterr().err
    assert error.startswith("raft-lab: there is no lesson")
    assert error.count("\n") == 1
    assert not (tmp_path / "course").exists()


@pytest.mark.parametrize(
    ("more", "said"),
    [(["--seed", "-4"], "the seed must not be negative"), (["--lessons", "01"], "is a file; name another place")],
    ids=["seed", "place"],
)
def test_assign_says_what_is_wrong_and_writes_nothing(tmp_path, capsys, more, said):
    (tmp_path / "file").touch()
    assert main(["assign", str(tmp_path / ("course" if "--seed" in more else "file")), *more]) == 1
    error = capsys.readouterr().err
    assert said in error
    assert error.count("\n") == 1
    assert [path.name for path in tmp_path.iterdir()] == ["file"]


def contents(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def test_two_homeworks_one_after_the_other_give_the_same_notebooks_as_both_at_once(tmp_path, capsys):
    for lesson in ("01", "02", "01"):
        assert main(["assign", str(tmp_path / "term"), "--lessons", lesson, "--seed", "7"]) == 0
    assert "kept" not in capsys.readouterr().out
    assert main(["assign", str(tmp_path / "both"), "--lessons", "01,02", "--seed", "7"]) == 0
    for folder in ("term", "both"):
        (tmp_path / folder / "assignment.toml").unlink()  # it describes a folder's first assignment
        for file in (tmp_path / folder / "students").glob("*.ipynb"):
            file.write_bytes(re.sub(rb'\\n",\s*"# raft_lab assignment \w+', b"", file.read_bytes()))  # its own stamp
    assert contents(tmp_path / "term") == contents(tmp_path / "both")


@pytest.mark.parametrize(
    "name",
    ["students/01-leader-election.ipynb", "students/glossary.md", "source/01-leader-election/01-leader-election.ipynb"],
)
def test_an_edited_file_is_kept_and_named_and_the_next_lesson_is_added(tmp_path, capsys, name):
    assert main(["assign", str(tmp_path), "--lessons", "01", "--seed", "7"]) == 0
    path = tmp_path / name
    edited = path.read_bytes().replace(b"leader", b"boss")
    path.write_bytes(edited)
    assert main(["assign", str(tmp_path), "--lessons", "01,02", "--seed", "7"]) == 0
    assert f"were kept as they are: {path}. To get a new copy" in capsys.readouterr().out
    assert path.read_bytes() == edited
    assert (tmp_path / "students" / "02-log-replication.ipynb").is_file()


@pytest.mark.sample(1)
@pytest.mark.parametrize(("first", "second"), [("7", "8"), ("7", "0"), ("0", "7")])
def test_a_lesson_is_not_assigned_again_with_another_seed(tmp_path, capsys, first, second):
    assert main(["assign", str(tmp_path), "--lessons", "02", "--seed", first]) == 0
    before = contents(tmp_path)
    assert main(["assign", str(tmp_path), "--lessons", "01,02", "--seed", second]) == 1
    assert f"was made with the seed {first}, not {second}. To keep it, use --seed {first}." in capsys.readouterr().err
    assert contents(tmp_path) == before
    assert main(["assign", str(tmp_path), "--lessons", "01", "--seed", second]) == 0


@pytest.mark.sample(3)
@pytest.mark.parametrize("lesson", sorted({task.lesson[:2] for task in GRADED.values()}))
def test_a_single_lesson_comes_with_all_pages_that_links_lead_to(tmp_path, lesson):
    assert main(["assign", str(tmp_path), "--lessons", lesson]) == 0
    students = tmp_path / "students"
    texts = [path.read_text(encoding="utf-8") for path in students.glob("[!.]*.*")]
    links = {link for text in texts for link in re.findall(r"\]\(([^):#]+)[#)]", text)}
    assert [link for link in links if not link.endswith(".ipynb") and not (students / link).is_file()] == []


@pytest.fixture
def empty_handed(tmp_path):
    """One student, whose notebook holds nothing."""
    folder = tmp_path / "submissions" / "alice"
    folder.mkdir(parents=True)
    text = json.dumps({"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5})
    (folder / "06-etcd.ipynb").write_text(text)
    return folder.parent


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
@pytest.mark.parametrize("named", ["06,07", "06-etcd,07-kubernetes"])
def test_grade_takes_the_exercises_of_the_lessons_that_were_named(empty_handed, tmp_path, named):
    succeed(
        "grade", write_assignment(tmp_path / "hw1", lessons=named.split(","), tasks_added_in_2_1=True), empty_handed
    )
    [row] = lines_of(tmp_path / "hw1/grades.csv")
    of_these = [graded.name for graded in SHORT_TASKS.values() if graded.lesson[:2] in ("06", "07")]
    assert list(row)[1:6] == of_these == ["revisions", "increment", "may-write", "may-take-over", "elector"]
    assert row["max_points"] == "20"


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_grade_adds_single_exercises_to_those_of_a_lesson(empty_handed, tmp_path):
    succeed("grade", write_assignment(tmp_path / "hw1", lessons=["07"], exercises=["has-quorum"]), empty_handed)
    assert list(lines_of(tmp_path / "hw1/grades.csv")[0])[1:4] == ["has-quorum", "may-write", "may-take-over"]


def test_grade_knows_its_lessons(empty_handed, tmp_path):
    exit_code, said = raft_lab("grade", write_assignment(tmp_path / "hw1", lessons=["09"]), empty_handed)
    assert exit_code == 1
    assert "there is no lesson '09' with tasks" in said
    assert not (tmp_path / "hw1/grades.csv").exists()


def test_students_get_only_the_pages_that_their_lessons_need(tmp_path):
    assert main(["assign", str(tmp_path), "--lessons", "02"]) == 0
    students = tmp_path / "students"
    assert sorted(file.relative_to(students).as_posix() for file in students.rglob("[!.]*.*")) == [
        ".vscode/settings.json",
        "02-log-replication.ipynb",
        "figure-2.md",
        "glossary.md",
        "manual/course-rules.md",
        "manual/course.md",
        "where-to-unpack.md",
    ]
    assert dead_links(students / "manual") == []


def test_students_who_write_programs_get_their_part_of_the_manual_without_dead_links(tmp_path):
    assert main(["assign", str(tmp_path), "--program", "raft.py"]) == 0
    students = tmp_path / "students"
    pages = {path.name for path in (students / "manual").iterdir()}

    assert {"README.md", "course.md", "write-your-own-raft.md"} <= pages
    assert (students / "manual/reference/python.md").is_file()
    assert not pages & {"lecture-notes.md", "your-own-tasks.md", "teaching.md", "exams.md"}
    assert (students / "skeletons/raft.go").is_file()
    assert "## For instructors" not in (students / "manual/README.md").read_text(encoding="utf-8")
    assert dead_links(students / "manual") == []


def test_the_next_assignment_finds_the_manual_as_it_would_write_it(tmp_path, capsys):
    for lesson in ("02", "03"):
        assert main(["assign", str(tmp_path), "--lessons", lesson]) == 0
    assert "These files differ" not in capsys.readouterr().out


def test_an_instructors_own_progress_among_the_students_files_is_pointed_out(tmp_path, capsys):
    progress = tmp_path / "students" / "my_raft"
    progress.mkdir(parents=True)
    assert main(["assign", str(tmp_path), "--lessons", "02"]) == 0
    assert f"Remove {progress} before you hand out the folder." in capsys.readouterr().out


def test_a_page_for_instructors_from_an_earlier_version_is_pointed_out(tmp_path, capsys):
    page = tmp_path / "students" / "for-instructors.md"
    page.parent.mkdir()
    page.write_text("## Exam questions")
    assert main(["assign", str(tmp_path), "--lessons", "02"]) == 0
    assert f"Remove {page} before you hand out the folder." in capsys.readouterr().out
    assert page.is_file()


def test_an_edited_file_is_kept_if_the_folder_is_named_with_a_tilde(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(tmp_path))
    assign(original_lessons(), tmp_path / "course", ["01"])
    edited = tmp_path / "course" / "students" / "01-leader-election.ipynb"
    edited.write_text("edited", encoding="utf-8")

    assign(original_lessons(), Path("~/course"), ["01"])

    assert edited.read_text(encoding="utf-8") == "edited"
