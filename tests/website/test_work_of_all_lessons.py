"""Do every exercise in a page's Python. Its verdicts must be those of this Python, and the grader must agree."""

import json
import linecache

import nbformat
import pytest

from browser.driver import expect
from course.answer_cells import CHALLENGES
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.graded import GRADED
from raft_lab.course.progress.answers import memory
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.website.content.cells import cell_on_page
from raft_lab.tools.website.recording import CANNOT_RUN
from sim.told import S1, S3
from website import live
from website.reader import PATIENCE_MS, Bench, download, expect_to_see, points_graded, points_shown, solve

pytestmark = pytest.mark.nightly

LESSONS = sorted({task.lesson for task in GRADED.values()})
SEED = 20260901


@pytest.fixture
def live_site(whole_site):
    return whole_site


@pytest.fixture
def assigned_site(lesson, server, tmp_path):
    """Serve a site with the students' copy of one lesson, as `raft-lab assign` makes it."""
    assign(live.LESSONS, tmp_path / "course", seed=SEED, challenges=CHALLENGES)
    server.sites[live.PREFIX] = live.build(tmp_path / "site", [lesson[:2]], tmp_path / "course" / "students")
    return tmp_path / "site"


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


@pytest.mark.at_night(1)
@pytest.mark.parametrize("lesson", LESSONS)
def test_drafts_and_solutions_get_the_same_verdicts_everywhere(
    open_page, assigned_site, verdict_here, tmp_path, lesson
):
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
            assert verdict_on_page(page, task) == verdict_here(imports + source), task.name
        shown[student] = points_shown(page)
        download(page, tmp_path, student)

    assert shown["solutions"] == {task.name: task.points for task in tasks}
    assert (
        points_graded(tmp_path, lesson[:2], "--seed", str(SEED), "--exercises", ",".join(shown["solutions"])) == shown
    )

    page.reload()  # a new Python must find all that the other cells need
    page.wait_for_selector("html[data-drawn]")
    page.keyboard.press("Shift")  # until the reader does something, the page returns to its last place
    cells = nbformat.read(assigned_site / "files" / f"{lesson}.ipynb", as_version=4).cells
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


def test_a_puzzle_that_is_solved_by_clicks_counts_after_a_reload(open_page, tmp_path):
    page = open_page("03-log-compaction.html")
    lab = page.locator("#l3-behind-puzzle")

    def choose(server, action, result):
        lab.locator(f'[data-server="{server}"]').click()
        lab.get_by_role("menuitem", name=action).first.click()
        expect_to_see(page, "l3-behind-puzzle", result)

    def wait_until(result):
        lab.get_by_role("button", name="Next event", exact=True).click()
        expect_to_see(page, "l3-behind-puzzle", result)

    choose("S3", "Crash", S3.crashes().headline)
    lab.get_by_role("button", name="Ben wants seat 14").press("Enter")
    lab.get_by_role("menuitem", name="Order seat 14 at S1").click()
    expect_to_see(page, "l3-behind-puzzle", "after 2 of 10 actions")
    wait_until("Ben gets his ticket")
    choose("S1", "Compact", S1.compacts().headline)
    choose("S3", "Restart", S3.restarts().headline)
    wait_until("“Download my work” includes your solution.")
    page.reload()

    expect_to_see(page, "l3-behind-puzzle", "You have solved this puzzle, and earned 3 of 3 points.")
    download(page, tmp_path, "ada")
    shown = points_shown(page)  # with the challenge, which is graded only if it is named
    assert points_graded(tmp_path, "03", "--exercises", ",".join(shown)) == {"ada": shown}
    line = Bench(page, GRADED["left-behind"].cell)
    line.run()
    expect(line.outputs).to_contain_text("raft-lab-way:")


def test_the_finale_runs_what_has_passed_in_another_tab(open_page):
    finale = open_page("05-client-access.html")
    solve(finale, "sessions")
    expect_to_see(finale, "l5-finale-lab", "1 of the")
    other_tab = finale.context.new_page()
    other_tab.goto(finale.url.replace("05-client-access", "01-leader-election"))

    solve(other_tab, "request-vote")
    expect_to_see(other_tab, "l1-build-lab", "Your rule refused S5, so Ben keeps his seat")

    finale.bring_to_front()
    expect_to_see(finale, "l5-finale-lab", "Opening night, with 2 of your handlers")
