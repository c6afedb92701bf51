"""Do every exercise in a page's Python. Its verdicts must be those of this Python, and the grader must agree."""

import json
import linecache

import nbformat
import pytest

import needs
from browser.driver import expect
from course.answer_cells import CHALLENGES
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.own_raft.sections import SECTIONS
from raft_lab.course.progress.answers import memory
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.website.content.cells import cell_on_page
from raft_lab.tools.website.recording import CANNOT_RUN
from website import live
from website.reader import PATIENCE_MS, Bench, at_night_only, download, expect_to_see, points_graded, points_shown
from website.test_essays import broken_links, check_lessons

pytestmark = pytest.mark.nightly

LESSONS = sorted({task.lesson for task in GRADED.values()})
WITH_A_MILESTONE = {section.task for section in SECTIONS if not section.is_extra}
SEED = 20260901


@pytest.fixture
def live_site(lesson, tmp_path):
    """A site without a repository, with the students' copy of one lesson, as `raft-lab assign` makes it."""
    needs.package("deno")
    assign(live.LESSONS, tmp_path / "course", seed=SEED, challenges=CHALLENGES)
    return live.build(tmp_path / "site", [lesson[:2]], tmp_path / "course" / "students", repository="")


@pytest.fixture
def verdict_here(monkeypatch):
    """Return a function that runs an exercise's code in this Python, and returns the verdict as text."""

    def run(source):
        definitions, _, check = source.rpartition("\n")
        monkeypatch.setitem(linecache.cache, "<answer>", (0, None, source.splitlines(keepends=True), "<answer>"))
        names = {"__name__": "__main__"}
        exec(compile(definitions, "<answer>", "exec"), names)
        return str(eval(check, names))

    yield run
    memory.clear()


def verdict_on_page(page, task):
    saved = page.evaluate("(key) => localStorage[key]", f"raft-lab-work-1 /raft/ result {task.lesson} {task.cell}")
    return next(output["data"]["text/plain"] for output in json.loads(saved)["outputs"] if "data" in output)


@pytest.mark.parametrize("lesson", at_night_only("04", LESSONS))
def test_drafts_and_solutions_get_the_same_verdicts_everywhere(open_page, live_site, verdict_here, tmp_path, lesson):
    assert broken_links(live_site) == []
    check_lessons(live_site)
    assert "run the cell with" not in (live_site / f"{lesson}.html").read_text(encoding="utf-8")  # see `on_page`

    page = open_page(f"{lesson}.html")
    tasks = [task for task in GRADED.values() if task.lesson == lesson]
    shown = {}
    for student in ("drafts", "solutions"):
        for task in tasks:
            is_puzzle = isinstance(task.exercise, RunExercise)
            bench = Bench(page, task.cell)
            if student == "solutions":
                bench.write(task.solution)
            elif is_puzzle:  # its draft is an empty line
                continue
            bench.run()
            source = bench.field.input_value()
            imports = f"from raft_lab.course import {task.called}\n" if is_puzzle else ""
            paragraphs = verdict_on_page(page, task).split("\n\n")
            if task.name in WITH_A_MILESTONE:  # only a notebook or a page plays it, and tells it below the headline
                del paragraphs[1]
            assert "\n\n".join(paragraphs) == verdict_here(imports + source), task.name
        shown[student] = points_shown(page)
        download(page, tmp_path, student)

    assert shown["solutions"] == {task.name: task.points for task in tasks}
    assert (
        points_graded(tmp_path, lesson[:2], "--seed", str(SEED), "--exercises", ",".join(shown["solutions"])) == shown
    )

    page.reload()  # a new Python must find all that the other cells need
    page.wait_for_selector("html[data-drawn]")
    page.keyboard.press("Shift")  # until the reader does something, the page returns to its last place
    cells = nbformat.read(live_site / "files" / f"{lesson}.ipynb", as_version=4).cells
    runnable = [cell for cell in cells if cell.cell_type == "code" and CANNOT_RUN not in cell.metadata.get("tags", [])]
    for cell in (cell_on_page(cell, cells) for cell in runnable):
        root = page.locator(f"#{cell.id}")
        if cell.kind == "experiment":
            Bench(page, cell.id).run()
        elif cell.kind == "figure" and (cell.continues or cell.reads):
            root.evaluate("(cell) => cell.scrollIntoView()")
            expect(root.locator(".output").last).to_be_visible(timeout=PATIENCE_MS)
        expect(root.locator(".output.error, [data-kind=trouble]")).to_have_count(0)
    expect_to_see(page, f"l{int(lesson[:2])}-map", f"Lesson {lesson[:2]}: {sum(task.points for task in tasks):g} of")
