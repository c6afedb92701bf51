"""The cards of the rules on the page of all rules, which has no Python."""

import pytest

from browser.driver import Axe, expect
from raft_lab import course
from raft_lab.course.clauses.catalogue import course_rules

pytestmark = pytest.mark.slow

PAGE = "manual-course-rules.html"
LAPTOP = {"width": 1366, "height": 650}
RULES = course_rules()


def drawn(page):
    page.locator("html[data-drawn]").wait_for()
    return page


def card_of(page, rule):
    return page.get_by_role("region", name=f"The rule “{rule.name}”")


def test_the_page_is_small_and_stays_at_its_anchor_and_its_cards_work_without_python(open_page, server):
    page = drawn(open_page(f"{PAGE}#03-log-compaction", viewport=LAPTOP, color_scheme="dark"))
    expect(page.locator(".strip-name b")).to_have_text([rule.name for rule in RULES])
    expect(page.locator(".prose > p > strong:first-child")).to_have_count(0)
    expect(page.get_by_role("heading", name="03 Log compaction")).to_be_in_viewport()

    card_of(page, RULES[0]).get_by_role("button", name="Put it back").click()
    assert sum(size for _, size in server.sent) < 500_000
    expect(page.get_by_role("button", name="Open in the lab")).to_have_count(0)

    card = card_of(page, RULES[1])
    card.locator(".strip-clause").first.press("Enter")
    assert len({panel.bounding_box()["y"] for panel in card.locator(".strip-drawing").all()}) == 1
    expect(card).to_have_attribute("data-theme", "dark")
    assert Axe().run(page, ".rule-card:nth-child(-n + 3 of .rule-card)").response["violations"] == []


@pytest.mark.parametrize("missing", ["assets/outputs", "assets/strip"])
def test_if_the_cards_do_not_arrive_the_rules_can_still_be_read(open_page, server, missing):
    server.refused.append(missing)
    page = drawn(open_page(PAGE))

    expect(page.locator(".prose > p > strong:first-child")).to_have_count(len(course_rules()))


def screens_of(rule):
    """Yield the rule's name with each headline that a talk should show. The rule alone has none."""
    yield rule.name, None
    for clause in course.rule(rule.name).data["clauses"]:
        yield rule.name, clause["struck"]["headline"]
        yield rule.name, clause["whole"]["headline"]


def expect_on_screen(page, name, headline):
    card = page.locator(".strip-card[data-full-screen]")
    expect(card.locator(".strip-name b")).to_have_text([name])
    expect(card.locator(".rl-headline:visible")).to_have_text([headline] if headline else [])
    expect(card.locator(".rl-slide")).to_have_count(0)


def test_a_remote_goes_through_the_clauses_of_a_rule_to_the_next_one_and_back(open_page):
    page = drawn(open_page(PAGE, viewport=LAPTOP))
    screens = [*screens_of(RULES[0]), (RULES[1].name, None)]
    card_of(page, RULES[0]).get_by_role("button", name="Full screen").click()
    expect_on_screen(page, *screens[1])

    for screen in screens[2:]:
        page.keyboard.press("PageDown")
        expect_on_screen(page, *screen)
    for screen in reversed(screens[:-1]):
        page.keyboard.press("PageUp")
        expect_on_screen(page, *screen)

    page.keyboard.press("PageUp")
    expect(page.locator(".rl-slide h2")).to_contain_text(RULES[0].lesson)
