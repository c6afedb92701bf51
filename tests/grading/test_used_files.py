"""Students get the modules and pictures of an instructor's notebook, but never her solutions."""

import shutil
from pathlib import Path

import pytest

from grading.handed_in import notebook
from grading.own_tasks import filled_in, hand_in, kernel_in
from grading.term_files import succeed
from lessons.originals import LESSONS
from lessons.using import editing
from raft_lab.course.copies.notebook_files import code_cell, markdown_cell, source_of, versions_in
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.own import trial
from raft_lab.tools.grading.own.loading import read_tasks
from raft_lab.tools.grading.own.solutions import files_for_own, revealing_cells
from raft_lab.tools.grading.submissions.folders import Folders
from raft_lab.tools.website import publishing
from systems import needs_a_sandbox

pytestmark = pytest.mark.slow

SOLUTION = "return number_of_servers // 2 + 1"
TASKS = f"""
from raft_lab import Cluster
from raft_lab.course import FunctionExercise, Homework, Puzzle, ever

def cases(seed):
    yield lambda quorum: "" if (quorum(3), quorum(4), quorum(9)) == (2, 3, 5) else "That is no majority."

def stop_s1(cluster):
    cluster.crash("S1")

QUORUM = FunctionExercise("quorum", cases, right="Right.", points=2)
ONE_IS_DOWN = {{"A server is down.": ever(lambda world: world.crashed)}}
DOWN = Puzzle(task="Stop one.", begin=lambda: Cluster(3), milestones=ONE_IS_DOWN, budget=1, hint="")
WEEK = Homework("week", notebook="mine.ipynb")
DRAFT = "def quorum(number_of_servers):\\n    # YOUR CODE\\n    return 1\\n    # END OF YOUR CODE"
WEEK.exercise("quorum", "Quorum", "How many?", check=QUORUM, draft=DRAFT, solution="{SOLUTION}")
LATER = Homework("later")
LATER.puzzle("down", "Down", "Stop a server.", check=DOWN, solution=stop_s1)
"""


@pytest.fixture(autouse=True)
def _in_her_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def without_a_trial(monkeypatch):
    """Let `assign` hand out her tasks without trying them in the sandbox."""
    monkeypatch.setattr(trial, "_try_in_the_sandbox", lambda *_: None)
    monkeypatch.setattr(trial, "_unnoticed_changes", lambda *_: "")


def write_lesson(files, code="", text=""):
    """Write her files, and return those that the lesson uses."""
    mine = notebook([markdown_cell("text", text), code_cell("code", code, {})])
    for name, content in {"my_tasks.py": TASKS, "mine.ipynb": mine, **files}.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(content, encoding="utf-8")
    return files_for_own("week", read_tasks("my_tasks.py"))


@pytest.mark.parametrize(
    "code", ["import labs", "%pip list\nfrom labs import *", "import labs\nx = <your guess>", "%aimport labs"]
)
def test_imports_are_followed_through_modules_and_packages(code):
    files = {
        "labs.py": "def show():\n    from parts import ring",
        "parts/__init__.py": "",
        "parts/ring.py": "import labs, json\nfrom .words import PICTURE",
        "parts/words.py": "PICTURE = 'ring.png'",
        "ring.png": "",
    }
    assert write_lesson(files | {"parts/unused.py": ""}, code).given.keys() == files.keys()


@pytest.mark.parametrize(
    "text",
    [
        '![A ring](art/a%20ring.png "Its title")',
        "![](<./art/a ring.png>)",
        "![A ring][1]\n\n[1]: art/a%20ring.png",
        "<IMG width=300\n src='art/a ring.png?v=2'>",
    ],
)
def test_only_the_pictures_that_are_shown_are_handed_out(text):
    others = "<!-- ![](key.png) --> `![](key.png)` ![](attachment:key.png) ![](https://example.org/key.png)"
    used = write_lesson({"art/a ring.png": "", "key.png": ""}, text=f"{text}\n\n{others}")
    assert (list(used.given), used.left_out) == (["art/a ring.png"], {})


def test_a_star_brings_the_modules_that_a_package_lists():
    files = {"parts/__init__.py": "__all__ = ['ring']", "parts/ring.py": ""}
    assert write_lesson(files | {"parts/unused.py": ""}, "from parts import *").given.keys() == files.keys()


PRIVATE = {
    "my_tasks": TASKS,
    "an_older_copy": TASKS.replace(SOLUTION, "return 2").replace("S1", "S2"),
    "renamed": "def needed(number_of_servers):\n    return (number_of_servers//2) + 1  # a majority",
    "rewritten": "def quorum(n):\n    return 1 + n // 2",
    "commented_out": "# def quorum(n):\n#     return 1 + n // 2",
    "in_a_comment": f"# {SOLUTION}",
    "of_a_later_puzzle": "def demo(cluster):\n    cluster.crash('S1')",
    "marked": "# BEGIN SOLUTION",
}


@pytest.mark.parametrize("module", PRIVATE)
def test_a_module_with_a_solution_stays_private_even_if_another_imports_it(module):
    used = write_lesson({"labs.py": f"import {module}", f"{module}.py": PRIVATE[module]}, "import labs")
    assert (list(used.given), list(used.left_out)) == (["labs.py"], [f"{module}.py"])


def test_all_that_is_left_out_is_named():
    tasks = 'from raft_lab.course import Homework\nWEEK = Homework("week", notebook="mine.ipynb")'
    files = {"my_tasks.py": tasks, "times.csv": "", "broken.py": "def"}
    write_lesson(files, "import my_tasks, broken, lost_module\nopen('times.csv')", "![](../up.png) ![](lost.png)")
    said = succeed("assign", "hw", "--tasks", "my_tasks.py", "--lessons", "week")
    for name in (*files, "lost_module", "../up.png", "lost.png"):
        assert f"uses {name}, but students do not get it" in said
        assert not Path("hw/students", name).exists()
    assert "Warning: week uses my_tasks.py" in said


@pytest.mark.parametrize("kind", ["renamed", "rewritten", "commented_out", "in_a_comment", "of_a_later_puzzle"])
def test_a_cell_of_her_notebook_that_has_a_solution_is_named(kind):
    write_lesson({}, f"%pip list\n{PRIVATE[kind]}")
    assert [number for number, _ in revealing_cells("week", read_tasks("my_tasks.py"))] == [2]


@pytest.mark.parametrize("wanted", [[], ["01"]])
def test_her_markdown_file_is_handed_out_with_its_picture_only_if_a_lesson_links_to_it(wanted):
    lessons = Path(shutil.copytree(LESSONS, "mine"))
    (lessons / "answers.md").write_text("It steps down.", encoding="utf-8")
    (lessons / "notes.md").write_text("Übung ![A ring](ring.png)", encoding="utf-8-sig")
    (lessons / "ring.png").write_bytes(b"\x89PNG")
    with editing(lessons / "01-leader-election.ipynb") as lesson:
        lesson["cells"].append(markdown_cell("mine", "Read [my notes](./notes.md). <!-- [Later](answers.md) -->"))

    assign(lessons, Path("hw"), wanted)

    assert Path("hw/students/notes.md").read_text(encoding="utf-8") == "Übung ![A ring](ring.png)"
    assert Path("hw/students/ring.png").read_bytes() == b"\x89PNG"
    assert not Path("hw/students/answers.md").exists()


def test_neither_a_data_file_nor_an_edited_copy_is_ignored_in_silence(without_a_trial):
    write_lesson({"labs.py": "TITLE = 'old'", "times.csv": ""}, "import labs\nopen('times.csv')")
    command = ("assign", "hw", "--tasks", "my_tasks.py", "--lessons", "week")
    assert "Warning" not in succeed(*command)
    assert "uses times.csv, but students do not get it" in succeed("assign", "hw")

    Path("hw/labs.py").write_text("TITLE = 'new'", encoding="utf-8")
    assert "labs.py, but this command has not used it" in succeed(*command)


@pytest.mark.parametrize("name", ["grades.csv", "Lecture.html", "class.csv", "reports/ring.png"])
def test_her_originals_are_used_if_grading_needs_the_name_of_a_file(name, without_a_trial):
    write_lesson({name: "hers"}, text=f"[Look]({name})")
    succeed("assign", "hw", "--tasks", "my_tasks.py", "--lessons", "week")

    assert not Path("hw", name).exists()
    assert 'own_tasks = "../my_tasks.py"' in Path("hw/assignment.toml").read_text(encoding="utf-8")


def test_she_is_warned_if_she_later_adds_such_a_file_to_the_copy(without_a_trial):
    write_lesson({}, text="[Look](grades.csv)")
    assert "Warning" not in succeed("assign", "hw", "--tasks", "my_tasks.py", "--lessons", "week")

    Path("hw/grades.csv").write_text("hers", encoding="utf-8")
    assert "grades.csv, but grading needs that place" in succeed("assign", "hw")


def test_our_lessons_lack_nothing_and_do_not_mention_nbgrader():
    remarks = []
    assign(LESSONS, Path("hw"), say=remarks.append)
    assert remarks == []
    for file in Path("hw/students").glob("*.ipynb"):
        assert not any("nbgrader" in source_of(cell) for cell in versions_in(file)[0]["cells"])


def test_a_module_that_is_handed_back_is_no_student():
    module = write_lesson({"week_miller.py": ""}, "import week_miller").given["week_miller.py"]
    hand_in(Path("in/ada/week_lovelace.ipynb"), {})
    Path("in/ada/week_miller.py").write_text(module, encoding="utf-8")
    assert list(Folders(Path("in"), ["week"]).students) == ["ada"]


def test_the_site_gets_only_modules_that_were_handed_out():
    used = write_lesson({"labs.py": ""}, "import labs, my_tasks")
    Path("labs.py").write_text(used.given["labs.py"], encoding="utf-8")
    publishing._copy_lessons(Path(), [Path("mine.ipynb")], Path("site"))
    assert [file.name for file in Path("site").glob("*.py")] == ["labs.py"]


@needs_a_sandbox
def test_a_lesson_with_a_module_is_handed_out_solved_and_graded():
    files = {"labs.py": "TWO = 2\ndef show():\n    print('What is a quorum?')", "ring.png": ""}
    write_lesson(files, "import labs\nfrom labs import *\nlab = labs.show()", "![](ring.png)")
    succeed("assign", "hw", "--tasks", "my_tasks.py", "--lessons", "week")
    students = Path("hw/students").absolute()
    shutil.rmtree(students)
    succeed("assign", "hw")  # from the copies in that folder
    assert all((students / name).is_file() and Path("hw/source/week", name).is_file() for name in files)

    hand_in(Path("in/ada/week.ipynb"), filled_in(students / "week.ipynb", {"quorum": SOLUTION}))
    bens = filled_in(students / "week.ipynb", {"quorum": SOLUTION.replace("2", "TWO")})
    with kernel_in(students) as kernel:
        for cell in bens["cells"]:
            if cell["cell_type"] == "code":
                cell["outputs"] = kernel.run(cell["source"])["outputs"]
    hand_in(Path("in/ben/week.ipynb"), bens)
    shutil.copytree(students, "in/cleo")
    succeed("grade", "hw", "in", "--workers", "1")

    rows = Path("hw/grades.csv").read_text(encoding="utf-8").splitlines()[1:]
    assert [row.split(",")[:2] for row in rows] == [["ada", "2"], ["ben", "2"], ["cleo", "0"]]
    assert "No task is answered in what we received: week.ipynb." in Path("hw/reports/cleo.html").read_text("utf-8")
