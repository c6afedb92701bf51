"""A saved notebook carries its practice to another computer."""

import shutil
from functools import partial

import pytest

from browser.driver import expect
from browser.practising import MARKS, PRACTICES, answer
from raft_lab.course.progress import notebooks

pytestmark = pytest.mark.browser

CELLS = [f"from raft_lab import course\n({name} := course.{practice.call})" for name, practice in PRACTICES.items()]
ADVICE = "To go on, run this cell."


def each_practice(notebook):
    for number, (name, practice) in enumerate(PRACTICES.items()):
        yield name, practice, notebook.cell(f"cell-{number}").locator(practice.selector)


def test_a_reopened_practice_takes_no_answer_until_it_runs_and_then_has_its_marks(open_notebook, jupyter):
    notebook = open_notebook(*CELLS)
    marks = {}
    for name, practice, root in each_practice(notebook):
        data = partial(notebook.value, f"{name}.data")
        practice.respond(root, data, False)
        while "right" not in root.evaluate(MARKS):
            practice.respond(root, data, True)
        marks[name] = root.evaluate(MARKS)
    ticks = {file.stem for file in jupyter.root.glob("my_raft/ticks/*")}
    notebook.await_in_file(lambda saved: notebooks.ticks_of(saved) == ticks)

    shutil.rmtree(jupyter.root / "my_raft")
    notebook = notebook.reopen()

    for _, practice, root in each_practice(notebook):
        expect(root.locator(".rl-strip")).to_contain_text(ADVICE)
        expect(root.locator(".rl-strip-button:visible")).to_have_text(["Run this cell"])
        if practice.respond is answer:
            root.get_by_role("radio").first.press("Space")
            root.get_by_role("radio").first.press("Enter")
        for option in root.locator("button.shift-option").all():
            option.dispatch_event("click")
        expect(root.locator("[data-look=wrong], .rl-caption:has-text('Right')")).to_have_count(0)
        expect(root.get_by_role("button", name="Next")).to_have_count(0)
    notebook.run_all()
    for name, _, root in each_practice(notebook):
        expect(root).not_to_contain_text(ADVICE)
        assert root.evaluate(MARKS) == marks[name]
