"""The lessons' widgets work on phones, too, on the site and in JupyterLab."""

import json
from itertools import takewhile

import pytest

from browser.driver import expect
from lessons.stills import parts_in
from raft_lab.course.lessons.clients.pictures import read_index
from raft_lab.course.lessons.tour.scenes.systems import two_transactions
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.pictures.strips.card import RuleWithStrip
from repetitions import repetitions
from view.fit import FIT_PROBLEMS, ILLEGIBLE_TEXTS, PHONE_PROBLEMS, fit_problems, illegible_texts
from view.gallery import (
    LESSONS,
    NOTEBOOK_ON_A_LAPTOP,
    NOTEBOOK_ON_A_PHONE,
    PHONE,
    Shown,
    first_of_each_kind,
    widgets_of,
)
from view.reader import every_moment

pytestmark = pytest.mark.browser

ACCENT = "var(--rl-accent)"
ROOMS = {"phone": NOTEBOOK_ON_A_PHONE, "laptop": NOTEBOOK_ON_A_LAPTOP}
TEXT = '<text x="10" y="30" font-size="16">Ben</text>'


@pytest.mark.parametrize("lesson", ["00", "01", *repetitions("02", "07")])
def test_on_a_phone_a_press_and_its_effect_are_on_one_screen(lab, lesson, request):
    lab.page.set_viewport_size({**PHONE, "width": NOTEBOOK_ON_A_PHONE["width"]})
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
        elif "code" in getattr(widget, "options", {}).get("show", ()):  # so is a step's code, and the band lies over it
            shown = Shown(lab.page, widget)
            for moment in shown.moments():
                problems[cell, moment] = [found for found in fit_problems(shown.root) if "out of view" not in found]
                shown.root.evaluate("(root) => { root.dataset.inUse = ''; root.scrollIntoView(); }")
                for part in (".rl-strip", ".rl-band"):
                    expect(shown.root.locator(part)).to_be_in_viewport(ratio=0.99)
                servers, band = (shown.root.locator(part).bounding_box() for part in (".rl-wb-servers", ".rl-band"))
                assert servers["y"] + servers["height"] <= band["y"], (cell, moment)
        elif not cell.endswith("-card"):
            shown = Shown(lab.page, widget)
            problems |= {(cell, moment): shown.read(PHONE_PROBLEMS) for moment in shown.moments()}
    assert problems, "the lesson shows no widget"
    assert {place: found for place, found in problems.items() if found} == {}


def widgets_of_first_part(lesson):
    [path] = LESSONS.glob(f"{lesson}-*.ipynb")
    cells = {cell["id"] for cell, _ in parts_in(json.loads(path.read_bytes()))[0]}
    return takewhile(lambda pair: pair[0] in cells, widgets_of(lesson))


def unreadable_texts(shown):
    """Return each problem with the first moment that has it. The reader may scroll the page."""
    problems = {}
    for moment in every_moment(shown):
        for problem in shown.read(FIT_PROBLEMS, ILLEGIBLE_TEXTS):
            if not problem.endswith("px are out of view"):
                problems.setdefault(problem, moment)
    return problems


@pytest.mark.parametrize("room", ["phone", *repetitions("laptop")])
@pytest.mark.parametrize("lesson", ["07", *repetitions("00", "01", "02", "03", "04", "05", "06")])
def test_no_text_of_a_first_part_is_cut_off_or_covered(lab, lesson, room):
    lab.page.set_viewport_size(ROOMS[room])
    problems = {cell: unreadable_texts(Shown(lab.page, widget)) for cell, widget in widgets_of_first_part(lesson)}
    assert problems, "the lesson shows no widget"
    assert {cell: found for cell, found in problems.items() if found} == {}


@pytest.mark.parametrize("room", ROOMS)
def test_a_log_says_in_a_whole_word_that_a_transaction_has_failed(lab, room):
    lab.page.set_viewport_size(ROOMS[room])
    shown = Shown(lab.page, two_transactions())
    for _ in shown.moments():
        assert illegible_texts(shown.root) == []
    expect(shown.root.locator("[data-failed] .rl-cell-state")).to_have_text(["failed"] * 3)


def test_an_arrow_without_room_for_its_words_gets_a_short_form(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_PHONE)
    shown = Shown(lab.page, lanes_picture(read_index.scene()))
    with_rule = (moment for moment in every_moment(shown) if "side-1" in moment)
    labels = {shown.root.locator(f"text[fill='{ACCENT}']", has_text="new").text_content().strip() for _ in with_rule}
    assert labels == {"new heartbeat", "new"}


@pytest.mark.parametrize(
    ("content", "problems"),
    [
        ("<p>SOLD…</p>", ['"SOLD…" is shortened']),
        ('<p>Ben</p><p style="margin-top: -36px">Cleo</p>', ['"Cleo" is printed over "Ben"']),
        (f'<svg>{TEXT}<text x="20" y="34">Cleo</text></svg>', ['"Cleo" is printed over "Ben"']),
        (f'<svg class="hall">{TEXT}<circle cx="36" cy="26" r="9" /></svg>', ['"Ben" is covered by circle in .hall']),
        (
            '<p style="margin-top: 2000px">Ben</p><p class="ticket" style="position: relative; top: -36px; '
            'height: 30px; background: gold"></p>',
            ['"Ben" is covered by p in .ticket'],
        ),
        ('<button style="width: 20px">Restart</button>', ['"Restart" sticks out of its button']),
        (f'<svg><circle r="90" />{TEXT}<circle r="90" opacity="0.2" /><text x="10" y="46">Cleo</text></svg>', []),
    ],
)
def test_the_check_notices_what_a_reader_cannot_read(lab, content, problems):
    lab.page.set_content(f"<main>{content}</main>")
    assert illegible_texts(lab.page.locator("main")) == problems
