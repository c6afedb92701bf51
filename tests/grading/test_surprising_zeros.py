"""A zero that no check explains waits, and the command still fits on a screen."""

import json
import os
import zipfile
from pathlib import Path

import pytest

from grading.handed_in import cell, notebook
from grading.term_files import NOTEBOOK, RIGHT, WRONG, lines_of, succeed, waiting
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.submissions.written_cells import answer_cell_of

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

ETCD = "06-etcd.ipynb"


def filled_in(code, in_words):
    lesson = json.loads(Path("hw/students", NOTEBOOK).read_bytes())
    answers = {GRADED["may-write"].cell: code, answer_cell_of("why-07"): in_words}
    return json.dumps(
        lesson | {"cells": [one | {"source": answers.get(one["id"], one["source"])} for one in lesson["cells"]]}
    )


def test_a_missing_notebook_and_a_skipped_file_wait_but_untouched_work_does_not(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    succeed("assign", "hw", "--exercises=revisions,may-write", "--written=why-07")
    draft, complete = Path("hw/students", ETCD).read_text(encoding="utf-8"), filled_in(RIGHT["may-write"], "A fence.")
    solved = Path("hw/source/06-etcd", ETCD).read_text(encoding="utf-8")
    files = {
        "ada": {ETCD: solved, NOTEBOOK: complete, "glossary.md": "The whole folder was handed in."},
        "ben": {ETCD: solved, NOTEBOOK: filled_in(WRONG["may-write"], "No idea.")},
        "cleo": {ETCD: solved, NOTEBOOK: filled_in(RIGHT["may-write"], "")},
        "dan": {ETCD: draft, NOTEBOOK: complete, "answers.txt": "A revision counts writes."},
        "eve": {ETCD: draft, NOTEBOOK: complete},
        **{f"forgetful-{letter}": {NOTEBOOK: complete} for letter in "abcdefghijklmnop"},
    }
    with zipfile.ZipFile("all.zip", "w") as archive:
        for student, own in files.items():
            for name, text in own.items():
                archive.writestr(f"{student}/{name}", text)

    said = succeed("grade", "hw", "all.zip")

    def with_a_gap():
        return [student for student, reasons in waiting("hw").items() if "file" in reasons]

    assert with_a_gap() == ["dan", *(student for student in files if "-" in student)]
    assert len(said[said.index("Homework: ") :].splitlines()) <= 24
    assert [(line["exercise"], line["who"]) for line in lines_of(Path("hw/mistakes.csv"))] == [("may-write", "ben")]

    for student in ("dan", "forgetful-a"):
        succeed("correct", "hw", student, "revisions", 0)
    assert min(with_a_gap()) == "dan"  # his text may also belong to his written answer
    succeed("correct", "hw", "dan", "why-07", 2)
    assert min(with_a_gap()) == "forgetful-b"


def mark_for_figure_8(text):
    file = Notebook("02-log-replication.ipynb", code_cells("02.ipynb", text.encode()))
    return grade_answer(Submission("ada", (file,)), "figure-8")


LAB = "from raft_lab.course.tasks import FIGURE_8\n\ncluster = FIGURE_8.begin()\nFIGURE_8.play(cluster)"
SOLVED = "Solved, with 14 of 20 actions."


@pytest.mark.parametrize("outputs", [[], [{"data": {"text/plain": [f"✓ {SOLVED}"]}}]], ids=["cleared", "saved"])
def test_a_puzzle_whose_line_comes_from_moves_in_other_cells_needs_a_look(outputs):
    """The cells are those of fb2dd5f. The grader runs only what an answer names, so this cluster has not moved."""
    answer = cell(GRADED["figure-8"].cell, "my_run = FIGURE_8.check(cluster).way\nFIGURE_8_RUN.check(my_run)")
    cells = [cell("lab", LAB), cell("moves", 'cluster.crash("S1")'), answer | {"outputs": outputs}]

    mark = mark_for_figure_8(notebook(cells))

    assert (mark.points, mark.needs_a_look()) == (0, True)


@pytest.mark.parametrize(("summary", "needs_a_look"), [(SOLVED, True), ("Not solved yet, after 3 of 20.", False)])
def test_a_tick_that_only_an_old_lab_shows_needs_a_look(summary, needs_a_look):
    lab = cell("lab", LAB) | {"outputs": [{"data": {"application/vnd.jupyter.widget-view+json": {"model_id": "m"}}}]}
    draft = cell(GRADED["figure-8"].cell, 'my_run = ""\n\nFIGURE_8_RUN.check(my_run)')
    models = {"state": {"m": {"state": {"progress": {"summary": summary}}}}}
    saved = {"cells": [lab, draft], "metadata": {"widgets": {"application/vnd.jupyter.widget-state+json": models}}}

    assert mark_for_figure_8(json.dumps(saved)).needs_a_look() == needs_a_look
