"""A student begins on one day, pulls an update, and goes on the next day. An instructor assigns and grades a lesson.

They share a clone, because its installation takes long. The student comes first, and finds it fresh.
"""

import json
import shutil
import sys

import pytest

from browser.driver import expect
from compatibility.coursework import rows_in
from journeys.checkouts import Checkout, command_in_the_readme, commit, git
from journeys.visits import STORY_OF_THE_SHOP, visiting
from lessons.using import reword, solve
from raft_lab.course.copies.notebook_files import is_still
from raft_lab.course.declarations.graded import GRADED

pytestmark = [pytest.mark.external, pytest.mark.skipif(sys.platform == "win32", reason="it types python3")]

TOUR, ELECTION, REPLICATION = "00-start-here.ipynb", "01-leader-election.ipynb", "02-log-replication.ipynb"
NEW = "This sentence is new."


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    return Checkout(tmp_path_factory.mktemp("clone"))


def begin_the_tour(visit):
    visit.expect_in_front(TOUR)
    assert not visit.has_run_code
    visit.click_still("start-two-lab")  # before the cell with the imports
    visit.expect_wrong_guess("start-two-lab", "As soon as", "Not until S1 is back")
    assert visit.has_run_code
    visit.click_still("start-backup-lab")
    visit.make_moves("start-backup-lab", *STORY_OF_THE_SHOP)


def play_five_minutes_of_the_tour(visit):
    """Also leave a story half played, for `compatibility/make_copy.py`."""
    begin_the_tour(visit)
    visit.click_still("start-three-lab")
    visit.make_moves("start-three-lab", "Cut S1 off", "Let S2 wait")


def do_half_of_lesson_01(visit):
    visit.cell("start-why").get_by_role("link", name="01 Leader election").click()
    visit.expect_in_front(ELECTION)
    visit.run_cell("l1-first-lab")
    visit.solve("tally")
    visit.page.keyboard.press("Escape")
    visit.page.keyboard.type("xdd")  # these keys cut a cell, and delete one
    visit.run_cell("l1-heal-ask")
    visit.predict("l1-heal-ask", "It is erased")
    visit.await_autosave()


def find_everything_as_it_was(visit):
    visit.expect_in_front(ELECTION)
    expect(visit.page.get_by_text("You guessed it")).to_be_in_viewport(timeout=60_000)
    notice = visit.page.locator(".raft-lab-notice")
    expect(notice).to_contain_text("python3 raft_lab lessons --fresh 01")
    notice.get_by_role("button", name="Close").click()
    expect(visit.cell("l1-tally-answer").locator(".jp-OutputArea")).to_contain_text("✓")
    assert not visit.has_run_code


def go_on(visit):
    visit.run_cell("l1-drive-step")  # it continues the cell above, which needs the imports of the first
    expect(visit.cell("l1-drive-step").locator(".jp-OutputArea")).to_contain_text("S3", timeout=60_000)
    visit.cell("l1-first-lab").get_by_role("button", name="Run this cell").click()
    expect(visit.cell("l1-first-lab")).not_to_contain_text("saved earlier")
    visit.run_cell("l1-part-1-map")
    visit.cell("l1-part-1-map").get_by_role("link", name="Go on to part 2").click()
    expect(visit.page.locator(".jp-mod-active").get_by_role("heading", name="Part 2")).to_be_in_viewport()
    visit.run_cell("l1-map")
    expect(visit.cell("l1-map")).to_contain_text(f"{GRADED['tally'].points:g} of 19 points")
    assert visit.map().splitlines()[0].endswith("✓·")  # the seat that she has sold twice in the tour


@pytest.mark.nightly
def test_the_second_day_is_as_good_as_the_first(browser, checkout):
    first_command = command_in_the_readme("first command")
    with checkout.sitting(first_command) as jupyter, visiting(browser, jupyter) as visit:
        begin_the_tour(visit)
        do_half_of_lesson_01(visit)
        printed = checkout.terminal
    assert "tested versions" not in printed  # they were available
    assert len(printed.splitlines()) <= 12, printed
    assert str(jupyter.root) in printed
    assert jupyter.url in printed
    assert "Ctrl-C" in printed
    assert "WARNING" not in printed
    assert "stopped" in checkout.terminal.removeprefix(printed)

    for lesson in (ELECTION, REPLICATION):
        reword(checkout.upstream / "lessons" / lesson, NEW)
    commit(checkout.upstream, "Improve two lessons")
    checkout.type("git pull")

    with checkout.sitting(first_command) as jupyter, visiting(browser, jupyter) as visit:
        find_everything_as_it_was(visit)
        go_on(visit)
    assert NEW in (jupyter.root / REPLICATION).read_text(encoding="utf-8")
    assert git(checkout.folder, "status", "--porcelain") == ""


def test_an_instructors_answers_reach_no_student_and_change_no_grade(checkout, tmp_path):
    task = GRADED["up-to-date"]
    if not (checkout.folder / "my-lessons").exists():  # this test runs alone
        with checkout.sitting(command_in_the_readme("first command")):
            pass
    reword(checkout.folder / "lessons" / ELECTION, "Welcome to CS 425.")
    for folder in ("my-lessons", "lessons"):
        solve(checkout.folder / folder / ELECTION, task.name)

    checkout.type("python3 raft_lab assign hw1 --lessons 01")

    handout = checkout.folder / "hw1" / "students" / ELECTION
    text = handout.read_text(encoding="utf-8")
    assert "Welcome to CS 425." in text
    assert all(is_still(output) for cell in json.loads(text)["cells"] for output in cell.get("outputs", []))
    assert task.solution.strip().splitlines()[-1] not in text

    for student in ("ada", "ben"):
        (tmp_path / "class" / student).mkdir(parents=True)
        shutil.copy(handout, tmp_path / "class" / student)
    solve(tmp_path / "class" / "ada" / ELECTION, task.name, run=False)
    shutil.make_archive(checkout.folder / "submissions", "zip", tmp_path / "class")

    checkout.type("python3 raft_lab grade hw1 submissions.zip")

    ada, ben = rows_in(checkout.folder / "hw1" / "grades.csv")
    assert (float(ada["points"]), ben["points"]) == (task.points, "0")
    assert ben["remarks"].count("not started") == ada["remarks"].count("not started") + 1


@pytest.mark.at_night(0)
@pytest.mark.parametrize(
    "chosen",
    [
        pytest.param(
            "-n0 tests/lessons/test_notebooks.py tests/grading/test_assign.py -k 'not runs_without'", id="some"
        ),
        pytest.param("", id="all", marks=pytest.mark.nightly),
    ],
)
def test_the_quick_tests_pass_with_used_originals(checkout, chosen):
    solve(checkout.folder / "lessons" / ELECTION, "up-to-date")
    assert " passed" in checkout.type(f"{command_in_the_readme('tests')} {chosen}")
