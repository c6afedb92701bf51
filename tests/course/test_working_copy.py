"""A reader's copy follows the originals, and never loses their work."""

import json

import pytest

from course.student import copy_lessons
from lessons.using import cell_in, editing, reword, solve
from raft_lab import RaftLabError
from raft_lab.base.lessons_folder import LEDGER
from raft_lab.course.copies.notebook_files import code_cell
from raft_lab.course.copies.working_copy import News, WorkingCopy
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells

LESSON = "01-leader-election.ipynb"


@pytest.fixture
def original(tmp_path):
    return copy_lessons(tmp_path / "lessons", "01") / LESSON


@pytest.fixture
def start(tmp_path, original):
    """Returns the copy as a new start of the command finds it."""
    return lambda: WorkingCopy(tmp_path / "mine", original.parent)


@pytest.fixture
def mine(start):
    start().update()
    return start().folder / LESSON


def only_open_it(file):
    with editing(file) as notebook:
        notebook["metadata"]["language_info"]["version"] = "3.13.1"
        notebook["cells"].append(code_cell("added-by-shift-enter", "", {}))
        notebook["cells"][0]["source"] = "".join(notebook["cells"][0]["source"])
    file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))


def run_a_cell(file):
    with editing(file) as notebook:
        cell_in(notebook, "l1-map")["outputs"] = [{"output_type": "stream", "name": "stdout", "text": "✓"}]


def type_an_answer(file):
    solve(file, "tally", run=False)


def take_a_note(file):
    reword(file, "Ask about this.")


def test_a_lesson_that_was_only_opened_is_renewed(start, original, mine):
    only_open_it(mine)
    reword(original, "New.")
    assert start().update() == News(renewed=[LESSON])
    assert json.loads(mine.read_bytes()) == json.loads(original.read_bytes())


@pytest.mark.slow
@pytest.mark.parametrize("work", [run_a_cell, type_an_answer, take_a_note])
@pytest.mark.parametrize("loses_the_ledger", [False, True])
def test_a_changed_lesson_stays_and_is_named_once_it_has_a_new_version(start, original, mine, work, loses_the_ledger):
    work(mine)
    before = mine.read_bytes()
    assert start().update() == News()

    reword(original, "New.")
    if loses_the_ledger:
        mine.with_name(LEDGER).write_text("[", encoding="utf-8")

    assert start().update() == start().update() == News(outdated=[LESSON])
    assert mine.read_bytes() == before


def test_an_assigned_notebook_is_neither_called_outdated_nor_replaced(start, original, mine):
    with editing(mine) as notebook:
        notebook.update(with_nbgrader_cells(notebook, mine.stem))
    reword(original, "New.")
    assert start().update() == News()
    with pytest.raises(RaftLabError, match="is an assignment"):
        start().start_over(LESSON)


@pytest.mark.slow
def test_each_fresh_start_keeps_the_version_before_it(start, mine):
    fresh = mine.read_bytes()
    versions = {}
    for work in (type_an_answer, take_a_note):
        work(mine)
        content = mine.read_bytes()
        versions[start().start_over(LESSON)] = content

    assert list(versions) == ["01-leader-election (old).ipynb", "01-leader-election (old 2).ipynb"]
    assert {name: mine.with_name(name).read_bytes() for name in versions} == versions
    assert mine.read_bytes() == fresh
    assert start().start_over(LESSON) == ""


def test_a_fresh_lesson_has_no_answer_from_a_used_original(start, original, mine):
    fresh = mine.read_bytes()
    type_an_answer(original)
    mine.unlink()
    start().update()
    assert mine.read_bytes() == fresh


def test_damaged_files_are_named_and_stay(start, original, mine):
    mine.write_text("{", encoding="utf-8")
    assert start().update() == News(damaged=[LESSON])
    original.write_text("[]", encoding="utf-8")
    assert start().update() == News(without_original=[LESSON])
    assert mine.read_text(encoding="utf-8") == "{"


def test_work_in_both_folders_is_kept_twice_and_comes_only_once(start, original, mine):
    take_a_note(mine)
    type_an_answer(original)

    [arrived] = start().bring_work_from(original.parent)

    assert mine.with_name(arrived).read_bytes() == original.read_bytes()
    assert b"Ask about this." in mine.read_bytes()
    mine.with_name(arrived).unlink()
    assert start().bring_work_from(original.parent) == []


def test_only_changed_text_counts_as_rewording(start, mine):
    type_an_answer(mine)
    assert not start().is_reworded(LESSON)
    take_a_note(mine)
    assert start().is_reworded(LESSON)


def test_no_copy_is_made_among_the_originals(original):
    with pytest.raises(RaftLabError, match="among the original lessons"):
        WorkingCopy(original.parent / "mine", original.parent)
