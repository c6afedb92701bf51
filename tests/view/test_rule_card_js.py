"""The rule card on a plain page, for a student who has finished lessons 01 and 02."""

import re

import pytest

from browser.driver import expect
from raft_lab.course import rule_card
from raft_lab.course.card.contents import contents
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP
from view.picture_page import show

pytestmark = pytest.mark.browser

RULE_4 = contents().rules[3]


@pytest.fixture
def card(blank_page):
    picture = rule_card()
    picture.rules = [{**rule, "isFound": rule["lesson"] != "03"} for rule in picture.rules]
    blank_page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    show(blank_page, picture).add_style_tag(content="body { margin: 4px 0 }")
    return blank_page


def test_a_missing_rule_holds_back_its_words_and_its_promises_until_all_are_shown(card):
    solid_promises = card.locator(".card-promise:not([data-missing]) > b")
    card.get_by_role("button", name=RULE_4.question).press("Enter")
    expect(card.locator(".rl-caption")).to_contain_text("in lesson 03")
    expect(solid_promises).to_have_count(0)  # all build on Election Safety, which needs rule 4

    card.get_by_role("button", name="Show all rules").click()

    expect(card.locator(".rl-caption")).to_contain_text(RULE_4.exact)
    expect(solid_promises).to_have_count(5)
    for tile in card.locator(".card-tile").all():
        tile.dispatch_event("click")
        assert fit_problems(card.locator(".raft-lab")) == [], tile.inner_text()


def test_all_exact_words_are_printed_on_one_page(card):
    card.get_by_role("button", name="Show all rules").click()
    card.get_by_role("button", name="Print").click()
    expect(card.frame_locator("iframe").locator(".card-printed")).to_contain_text(RULE_4.exact)

    card.set_content(card.frames[1].content())

    for paper in ("A4", "Letter"):
        assert re.findall(rb"/Count (\d+)", card.pdf(format=paper)) == [b"1"]
