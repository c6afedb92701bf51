"""Lessons 00 to 07 are stored with pictures, which show no answer and count as nobody's work."""

import json

import pytest

from lessons.cells import COURSE, TOUR, code_cells
from lessons.stills import MOST_BYTES, subjects_of
from lessons.using import editing, reword
from raft_lab import Cluster
from raft_lab.course.copies import unused
from raft_lab.course.copies.notebook_files import STILL, code_cell, new_notebook, stills_of
from raft_lab.course.copies.working_copy import News, WorkingCopy
from raft_lab.sim import Step

pytestmark = pytest.mark.slow


@pytest.fixture
def original(tmp_path):
    """Lesson 01 in a checkout of its own."""
    for folder in ("lessons", "raft_lab"):
        (tmp_path / folder).mkdir()
    (tmp_path / "pyproject.toml").touch()
    file = tmp_path / "lessons" / COURSE[0].name
    file.write_bytes(COURSE[0].read_bytes())
    return file


def first_lab(notebook):
    return next(cell for cell in notebook["cells"] if cell["cell_type"] == "code")


@pytest.mark.parametrize("lesson", [TOUR, *COURSE], ids=lambda path: path.stem)
def test_the_pictures_are_small_and_have_words(lesson):
    """`view/test_lessons_fit.py` runs the lessons, and checks that the pictures are current."""
    stills = [still for cell in code_cells(lesson) for still in stills_of(cell)]

    assert stills
    assert all(still["metadata"]["image/png"]["alt"] for still in stills)
    assert lesson.stat().st_size < MOST_BYTES


def test_a_picture_is_outdated_if_only_its_caption_has_changed(monkeypatch):
    cells = [code_cell("lab", "from raft_lab import Cluster\nCluster(3).lab()", {})]
    another_sentence = Cluster(3).crash("S1").sentence
    for subject in subjects_of(new_notebook(cells)):
        before = subject.fingerprint()
        with monkeypatch.context() as reworded:
            reworded.setattr(Step, "sentence", another_sentence)
            after = subject.fingerprint()
    assert after != before


def test_a_result_that_would_be_an_answer_is_covered():
    shows_a_result = "from IPython.display import HTML\nHTML('14')"
    cells = [
        code_cell("task", f"seat = 14\n{shows_a_result}", {"nbgrader": {}}),
        code_cell("uses-the-task", f"seat\n{shows_a_result}", {}),
        code_cell("l1-experiment-chart", shows_a_result, {}),
        code_cell("question", shows_a_result, {"tags": ["guess-first"]}),
        code_cell("example", shows_a_result, {}),
    ]
    assert [subject.cell["id"] for subject in subjects_of(new_notebook(cells)) if subject.outputs] == ["example"]


@pytest.mark.parametrize("has_worked", [False, True])
def test_a_new_picture_is_no_news_and_reaches_only_an_untouched_copy(original, tmp_path, has_worked):
    copy = WorkingCopy(tmp_path / "mine", original.parent)
    copy.update()
    mine = copy.folder / original.name
    if has_worked:
        reword(mine, "A note of mine.")
    with editing(original) as notebook:
        first_lab(notebook)["outputs"][0]["data"]["image/png"] = "the new picture"

    assert copy.update() == News()
    assert copy.has_work_in(original.name) is has_worked
    assert (b"the new picture" in mine.read_bytes()) is not has_worked


def test_the_teachers_own_code_is_not_handed_out_with_the_picture_of_ours(original):
    with editing(original) as notebook:
        first_lab(notebook).update(source="Cluster(7).lab()", metadata={"tags": ["hand-out"]})

    assert first_lab(unused.notebook_to_hand_out(original, print))["outputs"] == []


@pytest.mark.tools
def test_the_grader_takes_no_picture_for_a_result():
    from raft_lab.tools.grading.submissions.forms import code_cells

    def result_of(metadata):
        output = {"data": {"image/png": "", "text/plain": "✓ Solved, in 3 actions."}, "metadata": metadata}
        notebook = new_notebook([code_cell("puzzle", "PUZZLE.play()", {}) | {"outputs": [output]}])
        [cell] = code_cells("lesson.ipynb", json.dumps(notebook).encode())
        return cell.shown

    assert result_of({})
    assert not result_of({STILL: "a hash"})
