"""A lecturer copies the lesson in your-own-lesson.md and assigns it. A student solves it, and gets all points."""

import os
import runpy
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from compatibility.coursework import rows_in
from grading.own_tasks import LESSONS, filled_in, hand_in, kernel_in
from grading.test_own_tasks import command
from manual.examples import examples_of

pytestmark = pytest.mark.slow

BLOCKS = examples_of((LESSONS / "manual" / "your-own-lesson.md").read_text(encoding="utf-8"))
ASSIGN, GRADE = (block.code for block in BLOCKS if block.language == "sh")


def copy_the_lesson(folder: Path) -> None:
    cells = []
    for block in BLOCKS:
        if "file" in block.comments:
            (folder / block.comments["file"]).write_text(block.code, encoding="utf-8")
        elif block.language == "python":
            cells.append(new_code_cell(block.code))
        elif block.language == "markdown":
            cells.append(new_markdown_cell(block.code))
    nbformat.write(new_notebook(cells=cells), folder / "my-comeback.ipynb")


def work_through(students: Path) -> dict:
    """Write the function, solve the puzzle in its lab, and return the notebook as it is saved."""
    content = filled_in(students / "comeback.ipynb", {"votes": "return (size + 2) // 2"})
    with kernel_in(students) as kernel:
        for cell in content["cells"]:
            if cell["cell_type"] != "code" or cell["id"].endswith("-points"):
                continue
            if cell["id"] == "own-take-over-lab":
                kernel.run(cell["source"].replace("TAKE_OVER_RUN.play", "lab = TAKE_OVER_RUN.play"))
                kernel.run('lab.cluster.partition({"S1"}); lab.cluster.run(600)')
            cell["outputs"] = kernel.run(cell["source"])["outputs"]
            assert kernel.error is None
    return content


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("lecturer")
    copy_the_lesson(folder)
    command(folder, ASSIGN)
    return folder


def test_the_answer_to_the_prediction_is_true(tmp_path: Path) -> None:
    copy_the_lesson(tmp_path)
    labs = runpy.run_path(str(tmp_path / "comeback_labs.py"))
    cluster = labs["prediction"]().cluster
    assert (cluster.leader, cluster["S1"].current_term, cluster["S3"].current_term) == ("S1", 1, 3)

    labs["reconnect"](cluster)
    assert (cluster["S1"].is_leader, cluster["S1"].current_term) == (False, 3)


def test_only_the_module_has_the_answer_and_no_file_has_a_solution(folder: Path) -> None:
    files = [file for file in (folder / "hw1/students").iterdir() if file.is_file()]

    def files_with(text: bytes) -> list[str]:
        return [file.name for file in files if text in file.read_bytes()]

    assert files_with(b"right=True") == ["comeback_labs.py"]
    assert files_with(b"isolate_s1") == []
    assert files_with(b"size // 2 + 1") == []


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_a_student_who_solves_the_lesson_gets_all_points(folder: Path) -> None:
    hand_in(folder / "submissions/ada/comeback.ipynb", work_through(folder / "hw1/students"))
    command(folder, GRADE)

    [ada] = rows_in(folder / "hw1/grades.csv")
    assert (ada["points"], ada["max_points"]) == ("5", "5")
