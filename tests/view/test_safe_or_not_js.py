"""The practice "Safe or not?" on a plain page, with this process as its kernel."""

import pytest

from browser.driver import expect
from raft_lab.course import safe_or_not
from raft_lab.course.safety.changes import raft_changes
from raft_lab.course.safety.standing import QuestionDealer
from raft_lab.course.safety.stock import unsafe_questions
from view.fit import fit_problems, phone_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, PHONE, Shown

pytestmark = pytest.mark.browser

ON_A_LAPTOP, ON_A_PHONE = (NOTEBOOK_ON_A_LAPTOP, fit_problems), (PHONE, phone_problems)
IN_CI = {
    "The commit rule: its own term": ON_A_LAPTOP,
    "Joint consensus: each list": ON_A_PHONE,
    "The election restriction: equal logs": ON_A_LAPTOP,
}
CASES = [
    pytest.param(
        change,
        *window,
        id=f"{change.name}-{window[0]['width']}",
        marks=[] if change.name in IN_CI else [pytest.mark.nightly],
    )
    for change in raft_changes()
    for window in ([IN_CI[change.name]] if change.name in IN_CI else [ON_A_LAPTOP, ON_A_PHONE])
]


def longest_question_about(change):
    fitting = (one for one in unsafe_questions() if one.change == change or change.is_safe)
    starts = [one for one in fitting if one.change.subject == change.subject]
    return max(starts, key=lambda one: len(one.history))._replace(change=change)


@pytest.mark.at_night(16)
@pytest.mark.parametrize(("change", "size", "problems"), CASES)
def test_a_reader_who_is_stuck_gets_to_the_next_question_and_every_view_fits(lab, monkeypatch, change, size, problems):
    monkeypatch.setattr(QuestionDealer, "deal", lambda *_: longest_question_about(change))
    lab.page.set_viewport_size(size)
    shown = Shown(lab.page, safe_or_not(seed=1))
    caption = shown.root.locator(".rl-caption")

    def press(name):
        shown.press(name)
        if (skip := shown.root.get_by_role("button", name="Skip")).count():
            shown.click(skip)
        is_strip_on_a_phone = size == PHONE and shown.root.locator(".strip-panels").count()  # its panels need scrolling
        assert [one for one in problems(shown.root) if not (is_strip_on_a_phone and "too far apart" in one)] == []

    expect(shown.root.get_by_text(change.text)).to_be_visible()
    assert problems(shown.root) == []
    press("Hint")
    expect(caption).to_contain_text("If the change is unsafe, one way")
    expect(shown.root.get_by_role("button", name="Show all")).to_be_focused()
    press("Show all")
    expect(caption).to_contain_text(change.reason)
    if change.clauses:
        press("See its cost" if change.is_safe else "See another run")
        expect(shown.root.locator(".strip-panels")).to_be_visible()
    press("Next")
    expect(shown.root.locator(".strip-panels")).to_have_count(0)
    expect(shown.root.get_by_role("button", name="It is safe")).to_be_visible()
