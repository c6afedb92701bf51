"""A reader's copy of a lesson gets the lesson's corrections, and never loses their work."""

from __future__ import annotations

import pytest

from raft_lab.view.assets import bundle
from raft_lab.website.static_files import SITE_STATIC

SOLVED = [{"output_type": "stream", "name": "stdout", "text": "Solved"}]


@pytest.fixture(scope="module")
def call(browser):
    """Return a function that calls one of merge.js by its name."""
    page = browser.new_page()
    script = bundle(SITE_STATIC / "notebook/merge.js").replace("export ", "")
    page.add_script_tag(content=script)
    return lambda name, *arguments: page.evaluate(f"(all) => {name}(...all)", list(arguments))


def notebook(**sources):
    cells = [{"id": name, "source": source, "outputs": []} for name, source in sources.items()]
    return {"cells": cells, "metadata": {}}


def texts(copy):
    return [(cell["id"], cell["source"]) for cell in copy["cells"]]


def test_corrections_reach_only_the_cells_that_the_reader_has_left_alone(call):
    copy = call("freshCopy", notebook(intro="tpyo", task="draft", dropped="old", unwanted="x", gone="draft"))
    copy["cells"] = notebook(intro=["tp", "yo"], task="mine", added="1 + 1", dropped="old", gone="mine too")["cells"]
    fresh = call("freshCopy", notebook(title="new", intro="typo", hint="new", task="better draft", unwanted="y"))
    merged = call("updated", copy, fresh, [])
    expected = notebook(title="new", intro="typo", hint="new", task="mine", added="1 + 1", gone="mine too")
    assert texts(merged) == texts(expected)
    assert call("countOwnCells", merged) == 3
    assert call("updated", merged, fresh, []) == merged


def test_a_correction_keeps_a_solved_puzzle_but_a_new_answer_drops_the_old_verdict(call):
    copy = call("freshCopy", notebook(puzzle="PUZZLE", task="first answer"))
    for cell in copy["cells"]:
        cell["outputs"] = SOLVED
    fresh = call("freshCopy", notebook(puzzle="PUZZLE  # corrected", task="second answer"), ["task"])
    merged = call("updated", copy, fresh, ["task"])
    assert texts(merged) == texts(fresh)
    assert [cell["outputs"] for cell in merged["cells"]] == [SOLVED, []]


def test_a_puzzle_that_is_solved_on_the_page_reaches_a_cell_that_has_run_in_the_notebook(call):
    record = {"output_type": "display_data", "data": {"text/html": '<span hidden data-raft-lab-record-1="Abc=">'}}
    unsolved = {"output_type": "stream", "name": "stdout", "text": "Not solved yet"}
    copy, fresh = (call("freshCopy", notebook(puzzle="PUZZLE")) for _ in range(2))
    copy["cells"][0]["outputs"], fresh["cells"][0]["outputs"] = [unsolved], [record]
    merged = call("updated", copy, fresh, [])
    assert merged["cells"][0]["outputs"] == [unsolved, record]
    assert call("updated", merged, fresh, []) == merged


def test_a_reset_on_the_page_leaves_the_answer_in_the_notebook(call):
    copy = call("freshCopy", notebook(task="answer"), ["task"])
    copy["cells"][0]["outputs"] = SOLVED
    fresh = call("freshCopy", notebook(task="draft"))
    merged = call("updated", copy, fresh, [])
    assert merged["cells"] == call("updated", merged, fresh, [])["cells"] == copy["cells"]


def test_a_copy_that_does_not_remember_its_beginning_stays_as_it_is(call):
    fresh = call("freshCopy", notebook(intro="typo", task="draft"))
    copy = notebook(intro="tpyo", task="mine")
    assert call("updated", copy, fresh, []) == copy
    assert call("countOwnCells", copy) is None
    assert call("countOwnCells", call("updated", notebook(intro="typo", task="draft"), fresh, [])) == 0
