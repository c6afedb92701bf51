"""A student sees the whole of each widget: when it opens, after a guess, and at both ends of its run.

The lessons' tests in `tests/browser` check in JupyterLab that it comes into view.

Most of the time here is spent on waiting for the browser to paint. `settle` has already waited for three of the four
paintings that a layout needs, so a measurement waits for only one more.
"""

import pytest

from browser.driver import expect
from raft_lab.view.strips.card import RuleWithStrip
from repetitions import repetitions
from view.fit import fit_problems, phone_problems
from view.gallery import LESSONS, NOTEBOOK_ON_A_LAPTOP, PHONE, Shown, widgets_of

pytestmark = pytest.mark.browser

NUMBERS = sorted(path.name[:2] for path in LESSONS.glob("[0-9][0-9]-*.ipynb"))
COURSE, LATER_LESSONS = NUMBERS[:8], NUMBERS[8:]
SITE_MARGINS = 24
LARGER_NOTEBOOKS = {
    "without the file browser": {"width": 1250, "height": 529},
    "on a taller screen": {"width": 1072, "height": 660},
    "on a desktop": {"width": 1552, "height": 840},
}
CONFUSIONS = """(widget) => {
  const visible = (selector) => [...widget.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  const rivals = [...visible('.rl-server[data-role="leader"]'), ...visible(".rl-cell")];
  const clash = (one) => rivals.find(({ dataset: { index, term, hue } }) => {
    return index === one.dataset.index && term !== one.dataset.term && hue === one.dataset.hue;
  });
  const dark = visible(":is(.rl-main, .rl-primary):not([aria-disabled], [data-quiet], .pic-call)");
  const isUnanswered = visible(".rl-question:not([data-marked], :has(:checked))").length && !visible(".rl-goal").length;
  const tellsPast = /Next|Back to the lab/.test(dark[0]?.textContent);
  return [
    ...rivals.filter(clash).map(({ dataset }) => `term ${dataset.term} has the colour of its rival`),
    ...dark.slice(isUnanswered && !tellsPast ? 0 : 1).map((button) => `${button.textContent.trim()} is dark`),
  ];
}"""
"""Find conflicting terms in one colour, a second dark button, and one that invites the reader to skip a guess."""


@pytest.mark.usefixtures("fast_animations")
@pytest.mark.parametrize("lesson", [*COURSE, *repetitions(*LATER_LESSONS)])
def test_each_widget_fits_a_laptop_and_larger_screens(lab, lesson):
    problems = {}
    for cell, widget in widgets_of(lesson):
        lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
        shown = Shown(lab.page, widget)
        for moment in shown.moments():
            problems[cell, moment] = fit_problems(shown.root, paintings=1) + shown.root.evaluate(CONFUSIONS)
        for name, size in LARGER_NOTEBOOKS.items():
            lab.page.set_viewport_size(size)
            shown.settle()
            problems[cell, name] = fit_problems(shown.root, paintings=1)
    assert problems, "the lesson shows no widget"
    report = "\n".join(f"{cell}, {moment}: {found}" for (cell, moment), found in problems.items() if found)
    assert not report, report


@pytest.mark.usefixtures("fast_animations")
@pytest.mark.parametrize("lesson", ["00", "01", *repetitions("02", "07")])
def test_on_a_phone_a_press_and_its_effect_are_on_one_screen(lab, lesson):
    lab.page.set_viewport_size({**PHONE, "width": PHONE["width"] - SITE_MARGINS})
    problems = {}
    for cell, widget in widgets_of(lesson):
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
            problems |= {(cell, moment): phone_problems(shown.root, paintings=1) for moment in shown.moments()}
    assert problems, "the lesson shows no widget"
    assert {place: found for place, found in problems.items() if found} == {}


@pytest.mark.parametrize(
    ("content", "problem"),
    [
        ('<p style="height: 2000px">Ben</p>', "out of view"),
        ('<p style="height: 9px; overflow: auto">Ben</p>', "behind a scroll bar"),
        ('<p style="width: 9px; overflow: hidden">Ben</p>', "cut off"),
        ('<p style="font-size: 11px">Ben</p>', "has 11.0 px"),
        ('<svg width="50" viewBox="0 0 100 100"><text y="50" font-size="16">Ben</text></svg>', "has 8.0 px"),
    ],
)
def test_the_check_notices_what_a_reader_cannot_see(lab, content, problem):
    lab.page.set_content(f"<main>{content}</main>")
    assert problem in fit_problems(lab.page.locator("main"))[0]
