"""On Binder, each kind of assignment says that nothing is kept, and hides our answers. No image is built here."""

import importlib
import json
import shutil
from pathlib import Path

import nbformat
import pytest

from grading.term_files import succeed
from lessons.originals import LESSONS
from raft_lab.course.copies.assigned import HAND_IN_CELL
from raft_lab.course.copies.notebook_files import code_cell, new_notebook
from raft_lab.guard.tracing.disclosure import NO_ANSWERS_FILE
from raft_lab.tools.grading.assign import PAGE_ON_PROGRAMS, assign
from raft_lab.tools.grading.quiz.answers import stray_moves
from raft_lab.tools.grading.submissions.notebooks import read_notebook
from raft_lab.tools.grading.submissions.written_cells import written_answers

pytestmark = pytest.mark.slow

WARNING = "Binder does not keep your work"
OWN_TASKS = """
from raft_lab.course import Homework

homework = Homework("homework-1")
homework.question("four", "Four servers", "How many may crash?", options=["1", "2"], right="1")
"""


@pytest.fixture
def receive(tmp_path, monkeypatch):
    """Return a function that runs Git's hook in a clone, and returns whether our answers are then out of sight."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.syspath_prepend(LESSONS.parent / "binder")
    hook = importlib.import_module("receive_homework")
    notes = tmp_path / "image" / "manual" / "lecture-notes.md"
    notes.parent.mkdir(parents=True)
    notes.touch()
    monkeypatch.setattr(hook, "LESSONS", tmp_path / "image")

    def received(clone):
        with monkeypatch.context() as patch:
            patch.chdir(clone)
            hook.main()
        assert (hook.LESSONS / NO_ANSWERS_FILE).exists() != notes.exists()
        return not notes.exists()

    return received


def cells_of(file):
    notebook = nbformat.read(file, 4)
    nbformat.validate(notebook)
    return notebook.cells


def answers_in(file):
    return written_answers((cell.id, cell.source) for cell in cells_of(file))


@pytest.mark.parametrize(
    "options",
    [
        ["--lessons", "01", "--part", "1"],
        ["--lessons", "01,09", "--part", "1", "--written"],
        ["--lessons", "01", "--part", "2", "--written"],
        ["--lessons", "homework-1", "--tasks", "my_tasks.py"],
    ],
    ids=" ".join,
)
def test_each_notebook_warns_at_both_ends_and_no_note_becomes_an_answer(receive, options):
    Path("my_tasks.py").write_text(OWN_TASKS, encoding="utf-8")
    succeed("assign", "hw", *options, "--seed", 0)
    before = {file: answers_in(file) for file in Path("hw/students").glob("*.ipynb")}

    assert receive("hw/students")
    assert before
    for file, answers in before.items():
        first, *_, last = [cell for cell in cells_of(file) if WARNING in cell.source]
        assert (cells_of(file)[0], last.id) == (first, "binder-end")
        assert answers_in(file) == answers


def test_a_quiz_warns_and_its_notes_are_no_moves(receive):
    Path("class.csv").write_text("Name\nAda\n", encoding="utf-8")
    succeed("assign", "quiz", "--quiz", "--roster", "class.csv")
    [sheet] = Path("quiz/students").glob("*.ipynb")

    assert receive("quiz/students")
    assert WARNING in cells_of(sheet)[0].source
    assert list(stray_moves(read_notebook(sheet))) == []


def test_a_program_warns_on_its_page(receive):
    succeed("assign", "hw", "--program", "node.py")
    assert receive("hw/students")
    assert WARNING in Path("hw/students", PAGE_ON_PROGRAMS).read_text(encoding="utf-8").splitlines()[0]


@pytest.mark.parametrize("stamp", ["", "0123abcd"])
def test_part_1_is_known_by_its_stamp_or_by_its_last_cell(receive, stamp):
    assign(LESSONS, Path("hw"), ["01"], stamp=stamp, part=1)
    file = Path("hw/students/01-leader-election.ipynb")
    notebook = nbformat.read(file, 4)
    notebook.cells = [cell for cell in notebook.cells if not (stamp and cell.id == HAND_IN_CELL)]
    nbformat.write(notebook, file)
    assert receive("hw/students")


def test_other_clones_keep_our_answers_and_only_notebooks_that_use_raft_lab_change(receive):
    clone = Path("clone")
    (clone / "manual").mkdir(parents=True)
    for name in ("01-leader-election.ipynb", PAGE_ON_PROGRAMS):
        shutil.copy(LESSONS / name, clone / name)
    without_ids = new_notebook([code_cell("only", "import raft_lab", {})]) | {"nbformat_minor": 4}
    del without_ids["cells"][0]["id"]
    (clone / "00-my-own.ipynb").write_text(json.dumps(without_ids), encoding="utf-8")
    (clone / "damaged.ipynb").write_text("raft_lab", encoding="utf-8")
    (clone / "other.ipynb").write_text(json.dumps(new_notebook([code_cell("only", "1", {})])), encoding="utf-8")
    before = {file: file.read_bytes() for file in clone.rglob("*.*")}

    assert not receive(clone)
    changed = sorted(file for file, content in before.items() if file.read_bytes() != content)
    assert [file.name for file in changed] == ["00-my-own.ipynb", "01-leader-election.ipynb"]
    assert all(WARNING in cells_of(file)[0].source for file in changed)
