"""A student begins on one day, pulls an update, and finishes on the next."""

import sys

import pytest

from browser.driver import expect
from journeys.checkouts import Checkout, command_in_the_readme, commit, git
from journeys.visits import STORY_OF_THE_SHOP, visiting
from lessons.using import reword

pytestmark = [pytest.mark.external, pytest.mark.skipif(sys.platform == "win32", reason="it types python3")]

TOUR, ELECTION, REPLICATION = "00-start-here.ipynb", "01-leader-election.ipynb", "02-log-replication.ipynb"
NEW = "This sentence is new."


def play_five_minutes_of_the_tour(visit):
    visit.expect_in_front(TOUR)
    assert not visit.has_run_code
    visit.click_still("start-two-lab")  # before the cell with the imports
    visit.expect_wrong_guess("start-two-lab", "As soon as", "Not until S1 is back")
    assert visit.has_run_code
    visit.click_still("start-backup-lab")
    visit.make_moves("start-backup-lab", *STORY_OF_THE_SHOP)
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

    visit.open(TOUR)
    expect(visit.lab_in("start-backup-lab").root).to_contain_text("SOLD TWICE")
    expect(visit.choice("start-two-lab", "As soon as")).to_have_attribute("data-look", "wrong")
    assert not visit.has_run_code


def finish(visit):
    visit.make_moves("start-three-lab", "Send Ben to S1", "Send Cleo to S2")
    visit.await_autosave()
    visit.open(ELECTION)
    visit.run_cell("l1-drive-step")  # it continues the cell above, which needs the imports of the first
    expect(visit.cell("l1-drive-step").locator(".jp-OutputArea")).to_contain_text("S3", timeout=60_000)
    visit.cell("l1-first-lab").get_by_role("button", name="Run this cell").click()
    expect(visit.cell("l1-first-lab")).not_to_contain_text("saved earlier")
    visit.solve("up-to-date")
    visit.solve("request-vote")
    visit.run_cell("l1-map")
    expect(visit.cell("l1-map")).to_contain_text("12 of 12 points")
    assert visit.map().splitlines()[0].endswith("✓✓")


def test_the_second_day_is_as_good_as_the_first(browser, tmp_path):
    checkout = Checkout(tmp_path)
    first_command = command_in_the_readme("first command")
    with checkout.sitting(first_command) as jupyter, visiting(browser, jupyter) as visit:
        play_five_minutes_of_the_tour(visit)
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
        finish(visit)
    assert NEW in (jupyter.root / REPLICATION).read_text(encoding="utf-8")
    assert git(checkout.folder, "status", "--porcelain") == ""
