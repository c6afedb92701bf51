"""`raft-lab assign` saves an assignment's settings once, and never changes or ignores them without a word."""

import shutil
from pathlib import Path

import pytest

from grading.handed_in import notebook
from grading.own_tasks import write_example
from grading.term_files import read_settings
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.cli.dispatch import main
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.assignment.commands.creating import plan_for
from raft_lab.tools.grading.assignment.commands.own_copy import edited_originals
from raft_lab.tools.grading.assignment.settings.settings_file import read_text

pytestmark = pytest.mark.slow

HW1 = Path("hw1")
TASKS = Path("my_tasks.py")
FIRST = "--lessons 01 --deadline 2026-10-05T23:59-05:00 --roster list.csv"


@pytest.fixture(autouse=True)
def desk(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("list.csv").write_text("Name;Email\nZoë Ng;zoe@uni.edu\nBen Li;ben@uni.edu\n", encoding="utf-8-sig")
    Path("other.csv").write_text("Name\nAda\n", encoding="utf-8")
    TASKS.write_text('POINTS = {"tally": 7}', encoding="utf-8")


@pytest.fixture
def assigning(capsys):
    def run(options: str, exit_code: int = 0) -> str:
        assert main(["assign", "hw1", *options.split()]) == exit_code
        return "".join(capsys.readouterr()).replace("\\", "/")

    return run


@pytest.fixture
def without_manual(monkeypatch):
    """Copying the manual takes most of the command's time."""
    monkeypatch.setattr("raft_lab.tools.grading.assign.pages_for_students", lambda *_, **__: {})


def test_a_new_assignment_has_a_secret_seed_that_students_do_not_get(assigning):
    said = assigning(FIRST)
    assert said.splitlines()[:4] == [
        "Homework 1 has lesson 01: 6 tasks, 19 points, 2 students.",
        "It is due on Monday, 5 October 2026, at 23:59 (UTC-5).",
        "Give students the folder hw1/students/. They put all homework into one course folder, where their Raft grows. "
        "Keep the rest private: it has your secret seed.",
        "To set a late penalty or other points, edit hw1/assignment.toml.",
    ]
    assert (HW1 / "class.csv").read_bytes() == Path("list.csv").read_bytes()
    seed = str(read_settings(HW1).seed)
    files = [file for file in HW1.rglob("*") if file.is_file() and seed.encode() in file.read_bytes()]
    assert sorted(file.parts[1] for file in files) == ["assignment.toml", "source"]
    assert len(seed) == 12
    assert seed not in said


@pytest.mark.usefixtures("without_manual")
@pytest.mark.parametrize(("year", "has_passed"), [(2020, True), (2099, False)])
def test_a_deadline_in_the_past_gets_a_remark(assigning, year, has_passed):
    assert ("has already passed" in assigning(f"--lessons 01 --deadline {year}-10-05T23:59")) == has_passed


def test_a_program_comes_with_its_guide_and_the_skeletons(assigning):
    said = assigning("--program raft.py --levels 1,2 --partial-credit --latest --title Project")
    assert "Project is a program: 2 levels, 10 points." in said
    settings = read_settings(HW1)
    assert (settings.program, settings.partial_credit, settings.counts) == (("raft.py",), True, "latest")
    assert (HW1 / "students/manual/write-your-own-raft.md").is_file()
    assert (HW1 / "students/skeletons/raft.go").is_file()


def test_a_quiz_takes_a_newer_class_list(assigning):
    assert "is a quiz: 3 puzzles, 9 points, 1 student." in assigning("--quiz --roster other.csv")
    Path("other.csv").write_text("Name,Section\nAda,1\n", encoding="utf-8")
    assert "hw1/class.csv was replaced" in assigning("--quiz --roster other.csv")
    assert (HW1 / read_settings(HW1).class_list).read_bytes() == Path("other.csv").read_bytes()


def test_single_tasks_bring_only_their_lesson(assigning, without_manual):
    others = "up-to-date, request-vote, start-election, higher-term, heartbeats"
    assert f"do not count: {others}." in assigning("--exercises tally")
    assert [file.name for file in HW1.glob("students/*.ipynb")] == ["01-leader-election.ipynb"]


@pytest.mark.parametrize(
    "options", ["--deadline 10/5/2026", "--group-work", "--levels 1", "--exercises taly", "--lessons 00 --latest"]
)
def test_a_slip_creates_nothing(assigning, options):
    assigning(options, exit_code=1)
    assert not HW1.exists()


def test_further_commands_leave_the_settings_alone_and_say_so(assigning, without_manual):
    said = assigning(FIRST)
    text = read_text(HW1)
    assert assigning(FIRST) == said
    assert "write deadline = 2026-10-06T23:59:00-05:00 there" in assigning("--deadline 2026-10-06", exit_code=1)
    assert "has another class list" in assigning("--roster other.csv", exit_code=1)
    said = assigning("--lessons 02 --seed 5")
    assert "was not changed, and differs from this command in: lessons, seed" in said
    assert " assign NEW_FOLDER --lessons 02 --seed 5" in said
    assert (HW1 / "students/02-log-replication.ipynb").is_file()
    assert read_text(HW1) == text


def test_a_forgotten_deadline_and_class_list_are_filled_in(assigning, without_manual):
    assigning("--lessons 01")
    seed = read_settings(HW1).seed
    assert "now has deadline = 2026-10-05T23:59:00-05:00" in assigning(FIRST)
    settings = read_settings(HW1)
    assert (settings.deadline.day, settings.class_list, settings.seed) == (5, "class.csv", seed)


@pytest.mark.parametrize("seed", [0, 77])
def test_a_folder_from_an_earlier_version_keeps_its_seed_and_its_files(assigning, without_manual, seed):
    assign(original_lessons(), HW1, ["01"], seed)
    shutil.copy("other.csv", HW1 / "class.csv")
    assert ("The seed 0 is public" in assigning(FIRST)) == (seed == 0)
    assert (read_settings(HW1).seed, read_settings(HW1).class_list) == (seed, "class-2.csv")


def test_own_tasks_move_with_the_folder(tmp_path):
    plan_for(HW1, {"lessons": ("elections",)}, None, write_example(tmp_path)).save()
    Path("archive").mkdir()
    moved = HW1.rename("archive/hw1")
    assert "elections" in read_settings(moved).course(moved).lessons


def test_an_edit_of_the_original_tasks_is_pointed_out_until_they_are_assigned_again(assigning, without_manual):
    assert "From now on, edit the copy." in assigning("--lessons 01 --tasks my_tasks.py")
    TASKS.write_text('POINTS = {"tally": 8}', encoding="utf-8")
    [remark] = edited_originals(HW1)
    assert "my_tasks.py, but grading uses its copy" in remark
    assert "hw1/tasks.py was replaced" in assigning("--lessons 01 --tasks my_tasks.py")
    assert list(edited_originals(HW1)) == []


def test_an_edit_of_the_copy_is_never_replaced(assigning, without_manual):
    assigning("--lessons 01 --tasks my_tasks.py")
    (HW1 / "tasks.py").write_text('POINTS = {"tally": 8}', encoding="utf-8")
    assert list(edited_originals(HW1)) == []
    assert "differs from this command in: own_tasks" in assigning("--lessons 01 --tasks my_tasks.py")
    assert read_settings(HW1).course(HW1).points["tally"] == 8


def test_assigning_again_does_not_give_away_later_homework(assigning, without_manual):
    code = 'from raft_lab.course import Homework\nLATER = Homework("later", "Next week")'
    TASKS.write_text(f'{code}\nLATER.question("q", "Q", "?", options=["1", "2"], right="1")', encoding="utf-8")
    assigning("--lessons 01 --tasks my_tasks.py")
    assigning("")
    assert [file.name for file in HW1.glob("students/*.ipynb")] == ["01-leader-election.ipynb"]


def test_points_that_the_notebooks_do_not_show_are_named(assigning, without_manual):
    assigning("--lessons 01")
    (HW1 / "assignment.toml").write_text(f"{read_text(HW1)}[points]\ntally = 9\n", encoding="utf-8")
    assert "which their notebooks do not show: tally = 9." in assigning("--lessons 01")


def test_tasks_that_read_another_file_stay_beside_it(assigning, without_manual):
    Path("points").write_text("8", encoding="utf-8")
    code = 'import pathlib\nPOINTS = {"tally": int(pathlib.Path(__file__).with_name("points").read_bytes())}'
    TASKS.write_text(code, encoding="utf-8")
    assert "leave that file where it is" in assigning("--lessons 01 --tasks my_tasks.py")
    assert read_settings(HW1).own_tasks == "../my_tasks.py"


def test_an_own_lesson_without_tasks_is_only_handed_out(assigning, without_manual):
    Path("text.ipynb").write_text(notebook([{"cell_type": "markdown", "metadata": {}, "source": "Read."}]), "utf-8")
    TASKS.write_text('from raft_lab.course import Homework\nTEXT = Homework("reading", notebook="text.ipynb")', "utf-8")
    assert "with nothing to hand in" in assigning("--lessons reading --tasks my_tasks.py")
    assert (HW1 / "students/reading.ipynb").is_file()


def test_the_students_folder_cannot_become_an_assignment(assigning, without_manual):
    assigning("--lessons 01")
    before = set(HW1.rglob("*"))
    assert main(["assign", "hw1/students", "--lessons", "01"]) != 0
    assert set(HW1.rglob("*")) == before
