"""On a laptop, the pages of a class of 100 show what matters without a search."""

from dataclasses import replace

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from grading.test_lecture import OLD_LOG, ONCE, class_of, wrong
from raft_lab import Cluster
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.reporting.lecture import lecture_page
from raft_lab.tools.grading.reporting.reports import class_page
from raft_lab.tools.grading.results import Mark, Result, fields_of
from raft_lab.tools.grading.scores import ScoredMark, ScoredResult, ScoredResults
from raft_lab.tools.grading.waiting import Kind, Wait
from raft_lab.view.lab.page import recording

pytestmark = pytest.mark.browser

OLD_TERM = "A server refuses requests from an older term."
RULES = [ONCE, ONCE, ONCE, ONCE, OLD_LOG, OLD_LOG, OLD_LOG, OLD_TERM, OLD_TERM, "A rarer mistake."]


@pytest.fixture(scope="module")
def results():
    """The class has had every task of the course, and the files of 20 students are unreadable."""
    passed = tuple(Mark(name, 1, 1, True, "Right.") for name in GRADED if name != "request-vote")
    students = [Result(f"Student {n}", str(n), (wrong(RULES[n % 10]), *passed)) for n in range(100)]
    unread = "01-leader-election.pdf could not be read: it is a PDF; hand in the notebook itself (.ipynb)."
    waits = (Wait(Kind.FILE, why=unread, otherwise="up to 91"),)
    scores = [
        ScoredResult(one.student, one.key, tuple(ScoredMark(**fields_of(mark, Mark)) for mark in one.marks))
        for one in students
    ]
    return ScoredResults((*scores[:80], *(replace(student, waits=waits) for student in scores[80:])))


def test_the_top_mistakes_and_all_doubtful_grades_are_within_two_screens(browser, results):
    page = browser.new_page(viewport=LAPTOP)
    page.set_content(class_page(results, {}))

    expect(page.locator(".top-mistakes li")).to_contain_text([ONCE, OLD_LOG, OLD_TERM])
    expect(page.locator(".top-mistakes")).to_be_in_viewport(ratio=1)
    expect(page.locator(".waiting code")).to_have_count(20)
    cases = page.locator(".waiting").bounding_box()
    assert cases["y"] + cases["height"] <= 2 * LAPTOP["height"]


def test_the_lecture_shows_the_rule_only_after_its_question(browser, results):
    page = browser.new_page(viewport=LAPTOP)
    page.set_content(lecture_page(results, "Homework 1"))
    expect(page.locator(".code").first).to_be_in_viewport(ratio=1)
    expect(page.get_by_role("heading", name=ONCE)).not_to_be_in_viewport()

    page.keyboard.press("ArrowRight")

    expect(page.get_by_role("heading", name=ONCE)).to_be_in_viewport(ratio=1)


def test_the_remote_plays_a_run_to_its_harm_before_it_turns_the_slide(browser):
    cluster = Cluster(3)
    cluster.step(30)
    cluster.goto(0)
    with_run = wrong(run=recording(cluster, title="S1 and S2 both lead term 1."))
    marks = class_of(Ada=with_run, Ben=with_run, Cleo=with_run, Dan=wrong(OLD_LOG), Eva=wrong(OLD_LOG))
    page = browser.new_page(viewport={"width": 1280, "height": 720})
    page.set_content(lecture_page(marks, "Homework 1"))
    lab, outcome = page.locator(".raft-lab"), page.get_by_role("heading", name="S1 and S2 both lead", level=1)
    expect(lab).to_have_attribute("data-cursor", "0")

    page.keyboard.press("PageDown")
    expect(lab).to_have_attribute("data-playing", "true")
    page.keyboard.press("PageDown")
    expect(lab).to_have_attribute("data-step", "30")
    for part in (outcome, lab, page.get_by_role("heading", name=ONCE)):
        expect(part).to_be_in_viewport(ratio=0.99)

    for key, part in [
        ("PageDown", page.locator(".code").last),
        ("PageUp", outcome),
        ("PageUp", page.locator(".code").first),
    ]:
        page.keyboard.press(key)
        expect(part).to_be_in_viewport()
    page.close()
