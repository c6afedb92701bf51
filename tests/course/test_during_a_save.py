"""Jupyter empties a notebook's file while it saves it. A cell that runs just then must still find what was saved."""

import json

import pytest

from course.kernel import Kernel
from course.student import copy_lessons, new_kernel, solve
from raft_lab.course import course_map
from raft_lab.course.copies import notebook_files
from raft_lab.course.copies.notebook_files import code_cell, markdown_cell, new_notebook, saved_text, text_of
from raft_lab.course.exercises.withholding import is_assigned
from raft_lab.course.progress import folder
from raft_lab.course.quiz import cell as quiz_cell

OLD, NEW = (text_of(new_notebook([markdown_cell("a", words)])) for words in ("✓ old", "✓ new"))


def saving(file):
    from jupyter_server.services.contents.fileio import atomic_writing

    return atomic_writing(str(file), text=False)


@pytest.mark.slow
def test_the_map_and_a_quiz_find_the_records_of_a_notebook_that_is_being_saved(tmp_path, monkeypatch):
    home = copy_lessons(tmp_path / "lessons")
    file = home / "07-kubernetes (1).ipynb"
    with Kernel() as kernel:
        solved = {**code_cell("a", "", {}), **solve(kernel, "may-write")}
    file.write_text(json.dumps(new_notebook([solved])), encoding="utf-8")
    monkeypatch.setattr(folder, "running_notebook", lambda: file)
    with new_kernel(home), saving(file):
        assert [item.name for card in course_map().cards for item in card.done] == ["may-write"]
        assert [record.task for record in quiz_cell._saved_records()] == ["may-write"]


@pytest.mark.slow
def test_an_assignment_that_is_being_saved_is_still_an_assignment(tmp_path):
    graded = {**markdown_cell("a", ""), "metadata": {"nbgrader": {"grade_id": "a", "grade": True}}}
    file = tmp_path / "homework.ipynb"
    file.write_text(text_of(new_notebook([graded])), encoding="utf-8")
    with saving(file):
        assert is_assigned(file)


@pytest.mark.slow
@pytest.mark.parametrize("old", [OLD, json.dumps(json.loads(OLD))], ids=["saved", "uploaded"])
def test_the_old_text_counts_until_the_new_one_is_complete(tmp_path, old):
    file = tmp_path / "lesson.ipynb"
    file.write_bytes(old.encode())
    with saving(file) as written:
        for byte in NEW.rstrip().encode():
            assert saved_text(file) == old
            written.write(bytes([byte]))
            written.flush()
        assert saved_text(file) == NEW.rstrip()


def test_a_save_can_end_between_two_looks(tmp_path, monkeypatch):
    file = tmp_path / "lesson.ipynb"
    file.touch()
    read_whole = notebook_files.read_whole

    def read_and_end_the_save(path):
        text = read_whole(path)
        file.write_bytes(NEW.encode())
        return text

    monkeypatch.setattr(notebook_files, "read_whole", read_and_end_the_save)
    assert saved_text(file) == NEW
