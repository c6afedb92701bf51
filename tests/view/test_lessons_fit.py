"""A student sees the whole of each widget: when it opens, after a guess, and at both ends of its run.

The lessons' tests in `tests/browser` check in JupyterLab that it comes into view.
"""

import pytest

from view.fit import fit_problems
from view.gallery import LESSONS, NOTEBOOK_ON_A_LAPTOP, Shown, widgets_of

LARGER_NOTEBOOKS = {
    "without the file browser": {"width": 1250, "height": 529},
    "on a taller screen": {"width": 1072, "height": 660},
    "on a desktop": {"width": 1552, "height": 840},
}


@pytest.mark.sample(5)
@pytest.mark.usefixtures("fast_animations")
@pytest.mark.parametrize("lesson", sorted(path.name[:2] for path in LESSONS.glob("[0-9][0-9]-*.ipynb")))
def test_each_widget_fits_a_laptop_and_larger_screens(lab, lesson):
    problems = {}
    for cell, widget in widgets_of(lesson):
        lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
        shown = Shown(lab.page, widget)
        for moment in shown.moments():
            problems[cell, moment] = fit_problems(shown.root)
        for name, size in LARGER_NOTEBOOKS.items():
            lab.page.set_viewport_size(size)
            shown.settle()
            problems[cell, name] = fit_problems(shown.root)
    assert problems, "the lesson shows no widget"
    report = "\n".join(f"{cell}, {moment}: {found}" for (cell, moment), found in problems.items() if found)
    assert not report, report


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
