"""Each lesson runs, and its widgets draw without an error, keep to the frame, and can be seen whole.

A widget is measured when it opens, after a guess, at each key step, and at both ends of its run. The same run of the
cells tells whether the stored pictures are current, and whether each part works in a new kernel.
"""

import pytest

from lessons.cells import code_cells
from lessons.stills import ILLUSTRATED
from raft_lab import Cluster
from raft_lab.course.copies.notebook_files import STILL, stills_of
from raft_lab.view.site import Site
from view.fit import FIT_PROBLEMS, fit_problems
from view.gallery import LESSONS, NOTEBOOK_ON_A_LAPTOP, Shown, widgets_of
from view.test_one_frame import DEPARTURES

pytestmark = pytest.mark.browser

NUMBERS = sorted(path.name[:2] for path in LESSONS.glob("[0-9][0-9]-*.ipynb"))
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


def stored_fingerprints(lesson):
    [path] = LESSONS.glob(f"{lesson}-*.ipynb")
    return {cell["id"]: still["metadata"][STILL] for cell in code_cells(path) for still in stills_of(cell)}


@pytest.mark.sample(5)
@pytest.mark.parametrize("lesson", NUMBERS)
def test_each_widget_fits_a_laptop_and_larger_screens(lab, lesson):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    problems, fingerprints = {}, {} if lesson in ILLUSTRATED else None
    for cell, widget in widgets_of(lesson, fingerprints):
        shown = Shown(lab.page, widget)
        problems[cell, "its frame"] = [] if isinstance(widget, Site) else shown.read(DEPARTURES)
        for moment in shown.moments():
            problems[cell, moment] = shown.read(FIT_PROBLEMS, CONFUSIONS)
        for name, size in LARGER_NOTEBOOKS.items():
            shown.pretend_size(size)
            problems[cell, name] = shown.read(FIT_PROBLEMS)
    assert problems, "the lesson shows no widget"
    report = "\n".join(f"{cell}, {moment}: {found}" for (cell, moment), found in problems.items() if found)
    assert not report, report
    assert stored_fingerprints(lesson) == (fingerprints or {}), "run `python -m browser.stills` in the folder tests"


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


def test_a_lab_follows_a_pretended_window_as_it_follows_a_real_one(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    shown, desktop = Shown(lab.page, Cluster(5).lab()), LARGER_NOTEBOOKS["on a desktop"]
    stage = shown.root.locator(".rl-stage")
    on_a_laptop = stage.bounding_box()
    shown.pretend_size(desktop)
    pretended = stage.bounding_box()

    lab.page.set_viewport_size(desktop)
    Shown(lab.page, Cluster(5).lab())
    assert on_a_laptop != pretended == stage.bounding_box()
