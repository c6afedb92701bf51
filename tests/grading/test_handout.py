"""The handout decides which tasks count, whatever the instructor deletes, and whatever others hand in."""

import json
import random
import re
import shutil
from pathlib import Path

import pytest

from compatibility.releases import release, releases_since
from grading.played import played
from grading.term_files import lines_of, raft_lab, read_settings, succeed, write_assignment
from lessons.using import cell_in, editing
from raft_lab.base.lessons_folder import original_lessons
from raft_lab.course.copies.notebook_files import markdown_cell, source_of
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.commands.handed_out import refuse_tasks_that_students_lack
from raft_lab.tools.grading.assignment.commands.old_folders import converted_settings
from raft_lab.tools.grading.assignment.settings.settings_file import settings_in
from raft_lab.tools.grading.register import SHIFTS
from raft_lab.tools.grading.submissions.progress import shifts_in
from systems import needs_a_sandbox

pytestmark = [pytest.mark.slow, needs_a_sandbox]

ELECTION, KUBERNETES = "01-leader-election.ipynb", "07-kubernetes.ipynb"
MY_TASKS = """
from raft_lab.course import FunctionExercise, Homework

EXTRA = Homework("extra", "Our own questions")
EXTRA.question("four-servers", "Four servers", "How many may crash?", options=["None", "One"], right="One")

def cases(seed):
    yield lambda majority: "" if majority(4) == 3 else "That is no majority."

MAJORITY = FunctionExercise("majority", cases, right="Right.", points=2)
DRAFT = "def majority(size):\\n    # YOUR CODE\\n    return 1\\n    # END OF YOUR CODE"
EXTRA.exercise("majority", "A majority", "How many?", check=MAJORITY, draft=DRAFT, solution="return size // 2 + 1")
"""
OWN_ANSWERS = {"own-four-servers-answer": 'answer_four_servers = "B"', "own-majority-answer": "return size // 2 + 1"}


@pytest.fixture(autouse=True)
def lessons(tmp_path, monkeypatch):
    """The lessons of a checkout that the instructor may edit. Commands run in another folder."""
    checkout = tmp_path / "checkout"
    shutil.copytree(original_lessons(), checkout / "lessons", ignore=shutil.ignore_patterns("skeletons"))
    (checkout / "raft_lab").mkdir()
    (checkout / "pyproject.toml").touch()
    monkeypatch.setattr("raft_lab.course.copies.edited.original_lessons", lambda: checkout / "lessons")
    monkeypatch.setattr("raft_lab.course.copies.edited._installed_from", lambda: None)
    monkeypatch.chdir(tmp_path)
    Path("my_tasks.py").write_text(MY_TASKS, encoding="utf-8")
    return checkout / "lessons"


def delete(file, *names):
    """Delete the cells that have the code of these tasks or shifts."""

    def is_of(name, code):
        return name in shifts_in(code) if name in SHIFTS else f"{GRADED[name].called}." in code

    with editing(file) as notebook:
        code = [cell for cell in notebook["cells"] if cell["cell_type"] == "code"]
        gone = [cell for cell in code if any(is_of(name, source_of(cell)) for name in names)]
        notebook["cells"] = [cell for cell in notebook["cells"] if cell not in gone]


def place(file, task, at=-1):
    with editing(file) as notebook:
        notebook["cells"].insert(at, markdown_cell(f"place-of-{task}", f"TASK: {task}"))


def hand_in(student, solves=lambda _: True, folder="in"):
    """Hand in each notebook of hw1, with our solution in the cell of each task that the student `solves`."""
    answers = {task.cell: task.solution for task in GRADED.values()} | OWN_ANSWERS
    Path(folder, student).mkdir(parents=True, exist_ok=True)
    for file in Path("hw1/students").glob("*.ipynb"):
        with editing(shutil.copyfile(file, Path(folder, student, file.name))) as notebook:
            for cell in notebook["cells"]:
                if cell["id"] in answers and solves(cell["id"]):
                    cell["source"] = between(source_of(cell), answers[cell["id"]])


def grades():
    rows = lines_of(Path("hw1/grades.csv"))
    return {row["student"]: (float(row["points"]), float(row["max_points"])) for row in rows}


def counting():
    settings = read_settings(Path("hw1"))
    return list(settings.max_points(settings.course(Path("hw1"))))


# --- What assign records ---


@pytest.mark.parametrize("options", [(), ("--part", 1), ("--tasks", "my_tasks.py")])
def test_an_assignment_needs_lessons_or_exercises(options):
    outcome = raft_lab("assign", "hw1", *options)

    assert outcome.exit_code == 1
    assert "--lessons" in outcome.text
    assert not Path("hw1").exists()


def test_a_task_that_is_deleted_from_a_lesson_stays_deleted_and_does_not_count(lessons):
    delete(lessons / ELECTION, "tally")

    said = succeed("assign", "hw1", "--lessons", "01", "--part", 2)

    assert "tally" not in counting()
    assert "up-to-date" in counting()
    assert "do not count: tally" in said
    assert "TALLY" not in next(Path("hw1/students").glob("*.ipynb")).read_text(encoding="utf-8")


@pytest.mark.parametrize(("task", "options"), [("shift-voter", ("--part", 1)), ("tally", ("--exercises", "tally"))])
def test_assign_writes_nothing_if_a_lesson_lacks_what_was_asked_for(lessons, task, options):
    delete(lessons / ELECTION, task)

    outcome = raft_lab("assign", "hw1", "--lessons", "01", *options)

    assert outcome.exit_code == 1
    assert task in outcome.text
    assert not Path("hw1").exists()


def test_assign_stops_at_a_conflict_in_a_lesson_that_it_hands_out(lessons):
    first, second, rest = (lessons / ELECTION).read_text(encoding="utf-8").split("\n", 2)
    conflict = f"<<<<<<< HEAD\n{second}\n=======\n{second}\n>>>>>>> upstream/main"
    (lessons / ELECTION).write_text(f"{first}\n{conflict}\n{rest}", encoding="utf-8")

    outcome = raft_lab("assign", "hw1", "--lessons", "01")

    assert outcome.exit_code == 1
    assert f"conflict in {lessons / ELECTION}" in outcome.text
    assert not Path("hw1").exists()
    succeed("assign", "hw1", "--lessons", "07")


# --- Edits after assign ---


@pytest.mark.parametrize("remedy", ["assign", "weight"])
def test_a_task_that_is_deleted_from_the_students_folder_stops_grading_until_it_does_not_count(remedy):
    succeed("assign", "hw1", "--lessons", "07", "--exercises", "may-take-over,may-write")
    delete(Path("hw1/students", KUBERNETES), "may-write")
    hand_in("ada")

    outcome = raft_lab("grade", "hw1", "in")
    assert outcome.exit_code == 1
    assert "may-write = 0" in outcome.text
    assert not Path("hw1/grades.csv").exists()

    settings = Path("hw1/assignment.toml")
    text = settings.read_text(encoding="utf-8")
    if remedy == "weight":
        settings.write_text(f"{text}[points]\nmay-write = 0\n", encoding="utf-8")
    else:
        settings.write_text(text.replace('"may-take-over", "may-write"]', '"may-take-over"]', 1), encoding="utf-8")
        succeed("assign", "hw1")
    succeed("grade", "hw1", "in")
    shutil.rmtree("hw1/students")
    succeed("grade", "hw1")
    assert grades() == {"ada": (GRADED["may-take-over"].points,) * 2}


def test_a_new_copy_brings_no_deleted_task_back():
    succeed("assign", "hw1", "--lessons", "07")
    delete(Path("hw1/students", KUBERNETES), "may-write")
    succeed("assign", "hw1")
    shutil.rmtree("hw1/students")

    succeed("assign", "hw1")

    assert counting() == ["may-take-over", "elector"]


def test_a_grade_waits_for_a_task_that_may_have_been_deleted_unnoticed():
    succeed("assign", "hw1", "--lessons", "07", "--tasks", "my_tasks.py")
    delete(Path("hw1/students", KUBERNETES), "may-write")
    hand_in("ada")
    shutil.rmtree("hw1/students")

    succeed("grade", "hw1", "in")

    assert [line["task or file"] for line in lines_of(Path("hw1/waiting.csv"))][1:] == ["may-write"]


def test_a_shift_that_is_commented_out_does_not_count():
    succeed("assign", "hw1", "--lessons", "01", "--part", 1)
    file = Path("hw1/students", ELECTION)
    file.write_text(file.read_text(encoding="utf-8").replace("course.practice(", "# course.practice("), "utf-8")
    hand_in("ada")

    assert "shift-voter = 0" in raft_lab("grade", "hw1", "in").text


def test_a_deleted_question_stops_grading_too():
    succeed("assign", "hw1", "--lessons", "07", "--written")
    with editing(Path("hw1/students", KUBERNETES)) as notebook:
        notebook["cells"] = [cell for cell in notebook["cells"] if "why-07" not in cell["id"]]
    hand_in("ada")

    assert "why-07 = 0" in raft_lab("grade", "hw1", "in").text


def test_a_blank_written_answer_is_a_final_zero_even_without_the_students_folder():
    succeed("assign", "hw1", "--lessons", "07", "--written")
    hand_in("ada")
    with editing(Path("in/ada", KUBERNETES)) as notebook:  # a comment in her code might be her written answer
        elector = cell_in(notebook, GRADED["elector"].cell)
        elector["source"] = between(source_of(elector), re.sub(" +#.*", "", GRADED["elector"].solution))
    shutil.copy("hw1/students/manual/course.md", "in/ada")
    shutil.rmtree("hw1/students")

    assert "wait" not in succeed("grade", "hw1", "in")
    assert grades() == {"ada": (11, 14)}


def test_a_lesson_that_is_added_to_the_settings_counts_once_it_is_handed_out():
    succeed("assign", "hw1", "--lessons", "01", "--part", 1)
    settings = Path("hw1/assignment.toml")
    settings.write_text(settings.read_text(encoding="utf-8").replace('["01"]', '["01", "07"]'), encoding="utf-8")
    hand_in("ada")

    assert "07-kubernetes" in raft_lab("grade", "hw1", "in").text
    succeed("assign", "hw1")
    assert {SHIFTS[name].notebook for name in counting()} == {"01-leader-election", "07-kubernetes"}


# --- Own tasks in our lessons ---


@pytest.mark.parametrize("lessons_named", ["07", "07,extra"])
def test_own_tasks_stand_in_a_part_of_our_lesson(lessons, lessons_named):
    place(lessons / KUBERNETES, "four-servers")
    place(lessons / KUBERNETES, "majority")

    succeed("assign", "hw1", "--tasks", "my_tasks.py", "--lessons", lessons_named, "--part", 2)

    [notebook] = Path("hw1/students").glob("*.ipynb")
    assert "TASK:" not in notebook.read_text(encoding="utf-8")
    assert "size // 2" not in "".join(file.read_text("utf-8") for file in Path("hw1/students").glob("*.[ip]*"))
    assert Path("hw1/students/checks_extra.py").exists()
    hand_in("ada", solves=OWN_ANSWERS.__contains__)
    succeed("grade", "hw1", "in")
    assert grades() == {"ada": (3, 3 + sum(GRADED[name].points for name in counting() if name in GRADED))}


def test_a_task_without_a_place_in_the_part_stays_in_its_own_notebook(lessons):
    place(lessons / ELECTION, "four-servers", at=1)
    place(lessons / ELECTION, "majority")

    succeed("assign", "hw1", "--tasks", "my_tasks.py", "--lessons", "01,extra", "--part", 1)

    assert counting() == ["shift-voter", "four-servers", "majority"]
    assert cell_in(json.loads(Path("hw1/students", ELECTION).read_bytes()), "own-four-servers-answer")
    assert "four-servers" not in Path("hw1/students/extra.ipynb").read_text(encoding="utf-8")


@pytest.mark.parametrize(("task", "options"), [("majority", ()), ("majoriti", ("--tasks", "my_tasks.py"))])
def test_the_place_of_an_unknown_task_never_reaches_students(lessons, task, options):
    place(lessons / ELECTION, task)

    outcome = raft_lab("assign", "hw1", "--lessons", "01", *options)

    assert outcome.exit_code == 1
    assert f"TASK: {task}" in outcome.text


# --- Older folders ---


def test_an_older_folder_without_lessons_asks_for_them_or_keeps_those_of_its_last_grading():
    succeed("assign", "hw1", "--lessons", "07", "--seed", 0)
    hand_in("ada")
    as_in_2_0 = {"version": "2.0", "extra_tasks": False, "stamps": list(read_settings(Path("hw1")).stamps)}
    write_assignment(**as_in_2_0)
    assert 'lessons = ["01"]' in raft_lab("grade", "hw1", "in").text

    write_assignment(**as_in_2_0, lessons=["07"])
    succeed("grade", "hw1", "in")
    before = grades()["ada"]
    write_assignment(**as_in_2_0, points={"tally": 9})
    hand_in("ben", folder="later")
    shutil.copy(original_lessons() / ELECTION, "later/ben")
    succeed("grade", "hw1", "later")

    assert grades()["ada"] == before
    assert read_settings(Path("hw1")).lessons == ("07",)


@pytest.mark.parametrize("version", releases_since("c3f801fa"))
def test_the_tasks_are_found_in_the_notebooks_of_each_release(version):
    for file in (release(version) / "saved").rglob("assignment.toml"):
        settings = settings_in(converted_settings(file.parent), file)
        refuse_tasks_that_students_lack(settings, settings.course(file.parent), file.parent)


# --- Any handout, and any class ---

CHEAP = ("up-to-date", "tally", "may-take-over", "may-write")


@pytest.mark.sample(2)
@pytest.mark.parametrize("seed", range(12))
def test_full_work_earns_the_maximum_and_no_grade_depends_on_a_classmate(lessons, seed):
    dice = random.Random(seed)
    of_lessons = [name for name, task in GRADED.items() if f"{task.lesson}.ipynb" in (ELECTION, KUBERNETES)]
    kept = [dice.choice(CHEAP[:2]), dice.choice(CHEAP[2:])]
    deleted_later = [name for name in CHEAP if name not in kept and dice.random() < 0.4]
    deleted = [name for name in of_lessons if name not in (*kept, *deleted_later) and dice.random() < 0.7]
    for file in (ELECTION, KUBERNETES):
        delete(lessons / file, *deleted)
    succeed("assign", "hw1", "--lessons", "01,07", "--part", dice.choice([2, 2, 1]))
    for file in Path("hw1/students").glob("*.ipynb"):
        delete(file, *deleted_later)
    succeed("assign", "hw1")
    hand_in("ada")
    for file in Path("in/ada").glob("*.ipynb") if read_settings(Path("hw1")).part == 1 else ():
        played(file).save(file)
    hand_in("ben", solves=lambda _: dice.random() < 0.5)
    succeed("grade", "hw1", "in")
    before = grades()

    hand_in("cleo", folder="later")
    for stray in dice.sample(sorted(original_lessons().glob("*.ipynb")), 3):
        shutil.copy(stray, "later/cleo")
    Path("later/cleo/broken.ipynb").write_text("{", encoding="utf-8")
    succeed("grade", "hw1", "later")

    assert set(counting()).isdisjoint({*deleted, *deleted_later})
    assert before["ada"][0] == before["ada"][1] > 0
    assert {student: grades()[student] for student in before} == before
