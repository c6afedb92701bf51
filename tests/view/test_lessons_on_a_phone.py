"""The site shows the lessons' widgets on phones, too."""

import pytest

from browser.driver import expect
from raft_lab.course.pictures.strips.card import RuleWithStrip
from repetitions import repetitions
from view.fit import PHONE_PROBLEMS, fit_problems
from view.gallery import PHONE, Shown, first_of_each_kind, widgets_of

pytestmark = pytest.mark.browser

SITE_MARGINS = 24


@pytest.mark.parametrize("lesson", ["00", "01", *repetitions("02", "07")])
def test_on_a_phone_a_press_and_its_effect_are_on_one_screen(lab, lesson, request):
    lab.page.set_viewport_size({**PHONE, "width": PHONE["width"] - SITE_MARGINS})
    problems, widgets = {}, widgets_of(lesson)
    for cell, widget in widgets if request.node.get_closest_marker("nightly") else first_of_each_kind(widgets):
        # The card of rules is a page to read.
        if cell.endswith("-own-logs"):  # its answers are a page to read, too, so a press scrolls back to the logs
            root = Shown(lab.page, widget).root
            root.locator(".ex-stories button").last.click()
            expect(root.locator(".ex-logs")).to_be_in_viewport(ratio=0.9)
        elif isinstance(widget, RuleWithStrip):  # its panels are below each other, so its button follows the reader
            root = Shown(lab.page, widget).root
            root.locator(".strip-clause").first.click()
            for panel in root.locator(".strip-drawing").all():
                panel.evaluate("(panel) => panel.scrollIntoView()")
                expect(root.locator(".rl-band-buttons button").first).to_be_in_viewport(ratio=1)
            problems[cell, "opened"] = [found for found in fit_problems(root) if "out of view" not in found]
        elif not cell.endswith("-card"):
            shown = Shown(lab.page, widget)
            problems |= {(cell, moment): shown.read(PHONE_PROBLEMS) for moment in shown.moments()}
    assert problems, "the lesson shows no widget"
    assert {place: found for place, found in problems.items() if found} == {}
