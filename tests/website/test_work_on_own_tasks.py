"""An instructor's own lesson on a site: its checks run on the page, and the grader agrees with them."""

import json

import pytest

from browser.driver import expect
from grading.own_tasks import write_example
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.own.loading import course_of
from website import live
from website.reader import Bench, download, points_graded, points_shown

pytestmark = pytest.mark.nightly


@pytest.fixture(scope="module")
def tasks_file(tmp_path_factory):
    return write_example(tmp_path_factory.mktemp("own"))


@pytest.fixture(scope="module")
def live_site(tasks_file):
    folder = tasks_file.parent
    assign(live.LESSONS, folder / "course", ["homework-1"], tasks=tasks_file)
    cells = [
        {"cell_type": "code", "metadata": {"tags": ["editable"]}, "source": "1", "outputs": [], "execution_count": 1}
    ]
    without_ids = {"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 4}
    (folder / "course" / "students" / "old.ipynb").write_text(json.dumps(without_ids), encoding="utf-8")
    return live.build(folder / "site", lessons=folder / "course" / "students")


def test_the_solutions_earn_the_points_that_the_page_shows(open_page, tasks_file, tmp_path):
    page = open_page("homework-1.html")
    tasks = course_of(tasks_file).tasks_of("homework-1")
    for task in tasks:
        bench = Bench(page, task.cell)
        bench.write(task.solution)
        bench.run()
    download(page, tmp_path, "ada")

    questions = {"four-servers": 0, "on-disk": 0}
    all_points = {task.name: task.points for task in tasks}
    assert points_shown(page) == all_points | questions
    expect(page.locator("#my-work").get_by_text("Graded when you hand it in")).to_have_count(len(questions))
    assert points_graded(tmp_path, "homework-1", "--tasks", str(tasks_file)) == {"ada": all_points}


def test_the_cells_of_an_old_notebook_need_no_ids(open_page, tmp_path):
    page = open_page("old.html")
    Bench(page, "cell-0").field.fill("2")
    assert json.loads(download(page, tmp_path, "ada").read_text(encoding="utf-8"))["cells"][0]["source"] == ["2"]
