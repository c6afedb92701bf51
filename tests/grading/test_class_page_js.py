"""On a laptop, the pages of a class of 100 show what matters without a search."""

from dataclasses import replace

import pytest

from browser.driver import expect
from browser.notebook import LAPTOP
from grading.test_lecture import OLD_LOG, ONCE, wrong
from raft_lab.course.lessons.graded import GRADED
from raft_lab.tools.grading.reporting.lecture import lecture_page
from raft_lab.tools.grading.reporting.reports import class_page
from raft_lab.tools.grading.results import Mark, Result, Results

OLD_TERM = "A server refuses requests from an older term."
RULES = [ONCE, ONCE, ONCE, ONCE, OLD_LOG, OLD_LOG, OLD_LOG, OLD_TERM, OLD_TERM, "A rarer mistake."]


@pytest.fixture(scope="module")
def results():
    """The class has had every task of the course, and the files of 20 students are unreadable."""
    passed = tuple(Mark(name, 1, 1, True, "Right.") for name in GRADED if name != "request-vote")
    students = [Result(f"Student {n}", str(n), (wrong(RULES[n % 10]), *passed)) for n in range(100)]
    unread = ("01-leader-election.pdf could not be read: it is a PDF; hand in the notebook itself (.ipynb).",)
    return Results((*students[:80], *(replace(student, unread=unread) for student in students[80:])))


def test_the_top_mistakes_and_all_doubtful_grades_are_within_two_screens(browser, results):
    page = browser.new_page(viewport=LAPTOP)
    page.set_content(class_page(results, {}))

    expect(page.locator(".top-mistakes li")).to_contain_text([ONCE, OLD_LOG, OLD_TERM])
    expect(page.locator(".top-mistakes")).to_be_in_viewport(ratio=1)
    expect(page.locator(".cases summary")).to_have_count(20)
    cases = page.locator(".cases").bounding_box()
    assert cases["y"] + cases["height"] <= 2 * LAPTOP["height"]


def test_the_lecture_shows_the_rule_only_after_its_question(browser, results):
    page = browser.new_page(viewport=LAPTOP)
    page.set_content(lecture_page(results, "Homework 1"))
    expect(page.locator(".code").first).to_be_in_viewport(ratio=1)
    expect(page.get_by_role("heading", name=ONCE)).not_to_be_in_viewport()

    page.keyboard.press("ArrowRight")

    expect(page.get_by_role("heading", name=ONCE)).to_be_in_viewport(ratio=1)
