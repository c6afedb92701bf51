"""Accessibility of the pictures of lessons 06, 07 and 10: axe finds nothing, and the keyboard can play them."""

from __future__ import annotations

import pytest

from browser.driver import expect
from raft_lab.course.scenes import etcd, incident
from raft_lab.view.elections.widget import ElectorsLab
from raft_lab.view.widget import Picture
from view.access import violations
from view.lab_page import DARK, LIGHT, LabPage

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("fast_animations")]


MAX_TABS = 30
in_both_themes = pytest.mark.parametrize("css", [LIGHT, DARK], ids=["light", "dark"])


def show(lab: LabPage, widget: Picture | ElectorsLab, css: str = LIGHT) -> None:
    state = {name: value for name, value in widget.get_state().items() if not name.startswith("_")}
    script = widget.script if isinstance(widget, Picture) else "elections/electors.js"
    lab.show_widget(script, state, css)


def press_with_the_keyboard(lab: LabPage, *labels: str) -> None:
    """Tab to each of these buttons, and press Enter. The focus must stay in the picture afterwards."""
    for label in labels:
        for _ in range(MAX_TABS):
            if lab.page.locator("button:focus", has_text=label).count():
                break
            lab.page.keyboard.press("Tab")
        else:
            pytest.fail(f"Tab does not reach {label}")
        lab.page.keyboard.press("Enter")
        expect(lab.page.locator(".raft-lab :focus")).to_have_count(1)


@pytest.mark.sample(1)
@in_both_themes
def test_the_keyboard_beats_the_lock_and_axe_finds_nothing_on_the_way(lab: LabPage, css: str) -> None:
    show(lab, etcd.the_last_rehearsal(), css)

    press_with_the_keyboard(lab, "grant", "put lock", "free?", "get lock", "Freeze")
    press_with_the_keyboard(lab, "Let 5 s pass")
    expect(lab.page.get_by_role("button", name="grant")).to_be_focused()  # the pressed button is gone
    press_with_the_keyboard(lab, "grant", "put lock", "free?", "get lock", "print Cleo")
    press_with_the_keyboard(lab, "Wake up", "print Ben")
    expect(lab.page.locator(".rl-caption")).to_contain_text("Ben's worker lost the lock while it was frozen")
    assert violations(lab.page) == []


def test_a_log_hides_its_fault_and_its_question_until_the_keyboard_finds_the_clue(lab: LabPage) -> None:
    show(lab, incident.every_write_fails(), DARK)
    revealed = lab.page.locator("[data-fault], .rl-question")

    press_with_the_keyboard(lab, "peer etcd-2 became inactive")
    expect(revealed).to_have_count(0)

    press_with_the_keyboard(lab, "More", "Show the answer")
    expect(lab.page.locator(".pic-lane", has_text="silent")).to_have_count(2)
    expect(lab.page.get_by_role("radio")).to_have_count(3)
    assert violations(lab.page) == []


def test_the_mailer_misses_three_sales_until_the_keyboard_bumps_the_revision(lab: LabPage) -> None:
    show(lab, incident.the_mailer_reconnects())
    lab.page.get_by_role("radio").first.press("Space")
    press_with_the_keyboard(lab, "Find out", "Next", "Next")
    expect(lab.button("Restore with --bump-revision")).to_be_visible(timeout=60_000)
    expect(lab.page.get_by_text("no email")).to_have_count(3)
    assert violations(lab.page) == []

    press_with_the_keyboard(lab, "--bump-revision", "Next")
    expect(lab.page.get_by_text("revision 1006")).to_be_visible(timeout=60_000)
    expect(lab.page.get_by_text("no email")).to_have_count(0)
