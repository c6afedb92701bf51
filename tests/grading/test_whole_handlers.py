"""Students write the answers of lessons 01 to 07 from empty drafts. The grader judges them as a notebook does."""

import ast
import json
import re
import shutil
import tomllib
from itertools import pairwise
from pathlib import Path

import pytest

from course import answer_cells
from lessons.originals import LESSONS
from raft_lab.course.copies.notebook_files import source_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.tools.grading import grade
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.register import ADDED_IN_2_1, OURS
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission
from systems import needs_a_sandbox

pytestmark = [pytest.mark.slow, needs_a_sandbox]

COURSE = ["01", "02", "03", "04", "05", "06", "07"]
TASKS = [task for task in OURS.default_tasks.values() if task.lesson[:2] in COURSE]
BANKS = Path(answer_cells.__file__).with_name("from_empty")


def mark_of(task, written):
    """Grade the whole lesson, with this answer in its cell."""
    sources = {cell.id: cell.source for cell in answer_cells.cells(task) if cell.cell_type == "code"}
    sources[task.cell] = answer_cells.filled_in(task, written)
    cells = tuple(Cell((cell_id,), source) for cell_id, source in sources.items())
    return grade_answer(Submission("ada", (Notebook(f"{task.lesson}.ipynb", cells),)), task.name)


def answers_to_added_tasks():
    """Yield the answers of the banks. Only the first right and the first wrong one run outside the night."""
    for name in sorted(ADDED_IN_2_1):
        for kind, answers in tomllib.loads((BANKS / f"{name}.toml").read_text(encoding="utf-8")).items():
            for number, answer in enumerate(answers):
                marks = [pytest.mark.nightly] if number else []
                yield pytest.param(GRADED[name], answer["code"], id=f"{name}-{kind}-{number}", marks=marks)


@pytest.mark.parametrize("name", sorted(ADDED_IN_2_1))
def test_the_solution_of_an_added_task_earns_its_points(name):
    mark = mark_of(GRADED[name], GRADED[name].solution)
    assert (mark.points, mark.shown) == (GRADED[name].points, "")


@pytest.mark.parametrize(("task", "written"), list(answers_to_added_tasks()))
def test_an_added_task_gets_the_verdict_of_the_notebook(task, written):
    verdict, mark = answer_cells.verdict_on(task.name, written), mark_of(task, written)
    assert (mark.points, mark.passed) == (verdict.points, verdict.passed)
    if verdict.is_reminder:  # a notebook only reminds of an empty method, whereas the grader says what goes wrong
        assert mark.layer
    elif "set(self.id)" not in written:  # which mistake shows first then depends on the order of a set
        assert mark.layer == verdict.layer
        assert mark.summary.startswith(re.sub(" at 0x[0-9a-f]+", "", verdict.summary))


def test_an_error_that_names_an_address_in_memory_is_a_final_zero():
    mark = mark_of(GRADED["start-election"], "self.voted_for = self")
    assert (mark.points, mark.shown) == (0, "")
    assert "voted_for" in mark.summary


@pytest.mark.parametrize("name", ["heartbeats", "send-entries"])
@pytest.mark.parametrize("other", [0, 1])
@pytest.mark.parametrize("is_deleted", [False, True], ids=["empty", "deleted"])
def test_one_of_two_methods_earns_nothing(name, other, is_deleted):
    task = GRADED[name]
    methods = ast.parse(task.solution)
    assert {method.name for method in methods.body} == set(task.exercise.asked)
    if is_deleted:
        del methods.body[other]
    else:
        methods.body[other].body = [ast.Pass()]

    mark = mark_of(task, ast.unparse(methods))

    assert (mark.points, mark.started) == (0, True)
    assert answer_cells.verdict_on(name, ast.unparse(methods)).points == 0


@pytest.fixture(scope="module", params=[0, 2], ids=["whole", "part-2"])
def students(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("course")
    assign(LESSONS, folder, COURSE, part=request.param)
    return folder / "students"


def test_an_untouched_handout_has_every_task_and_none_is_started(students, tmp_path):
    for file in students.glob("*.ipynb"):
        shutil.copy(file, tmp_path)
    (result,) = grade(tmp_path, student="ada", progress=False).handed_in().results
    assert {mark.exercise for mark in result.marks} == {task.name for task in TASKS}
    assert [mark.exercise for mark in result.marks if mark.started or mark.shown] == []


def test_no_file_of_a_handout_has_a_solution(students):
    """Single lines may occur, because the comments of a draft show how to call each helper."""
    texts = [file.read_text(encoding="utf-8") for file in students.rglob("*.md")]
    texts += [source_of(cell) for file in students.glob("*.ipynb") for cell in json.loads(file.read_bytes())["cells"]]
    handed_out = "".join("".join(texts).split())

    assert "BEGINSOLUTION" not in handed_out
    for task in TASKS:
        lines = ["".join(line.split()) for line in task.solution.splitlines() if line.strip()]
        pieces = lines[1:-1] if isinstance(task.exercise, RunExercise) else map("".join, pairwise(lines))
        assert [piece for piece in ("".join(lines), *pieces) if piece in handed_out] == [], task.name


def test_a_handout_keeps_the_choosers_the_folded_text_and_the_optional_sections(students):
    for copy in students.glob("0[1-7]*.ipynb"):
        (original,) = LESSONS.glob(f"{copy.name[:2]}-*.ipynb")
        ids = [cell["id"] for cell in json.loads(original.read_bytes())["cells"]]
        second_part = ids[ids.index(f"l{copy.name[1]}-part-2") :]
        wanted = [cell for cell in second_part if "-challenge-" not in cell]

        assert f"l{copy.name[1]}-rules" in wanted
        assert [cell["id"] for cell in json.loads(copy.read_bytes())["cells"] if cell["id"] in wanted] == wanted
