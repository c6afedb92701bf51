"""The cards of the rules: on the page of all rules, which has no Python, and on a lesson's page."""

import pytest

from browser.driver import Axe, expect
from browser.talk import MOST_PRESSES, WORDS_AT_REST
from raft_lab import course
from raft_lab.sim.clauses.catalogue import course_rules

pytestmark = pytest.mark.slow

PAGE = "manual-course-rules.html"
LAPTOP = {"width": 1366, "height": 650}
RULES = course_rules()


def drawn(page):
    page.locator("html[data-drawn]").wait_for()
    return page


def card_of(page, rule):
    return page.get_by_role("region", name=f"The rule “{rule.name}”")


def test_each_card_replaces_its_rules_paragraph_and_the_page_stays_at_its_anchor(open_page):
    page = drawn(open_page(f"{PAGE}#03-log-compaction", viewport=LAPTOP))

    expect(page.locator(".strip-name b")).to_have_text([rule.name for rule in RULES])
    expect(page.locator(".prose > p > strong:first-child")).to_have_count(0)
    expect(page.get_by_role("heading", name="03 Log compaction")).to_be_in_viewport()


def test_the_keyboard_opens_a_strip_whose_panels_are_side_by_side(open_page):
    page = drawn(open_page(PAGE, viewport=LAPTOP, color_scheme="dark"))
    card = card_of(page, RULES[1])

    card.locator(".strip-clause").first.press("Enter")

    assert len({panel.bounding_box()["y"] for panel in card.locator(".strip-drawing").all()}) == 1
    expect(card).to_have_attribute("data-theme", "dark")
    assert Axe().run(page, ".rule-card").response["violations"] == []


def test_the_page_is_small_and_offers_nothing_that_needs_python(open_page, server):
    page = drawn(open_page(PAGE))

    card_of(page, RULES[0]).get_by_role("button", name="Put it back").click()

    assert sum(size for _, size in server.sent) < 500_000
    expect(page.get_by_role("button", name="Open in the lab")).to_have_count(0)


@pytest.mark.parametrize("missing", ["assets/outputs", "assets/strip"])
def test_if_the_cards_do_not_arrive_the_rules_can_still_be_read(open_page, server, missing):
    server.refused.append(missing)
    page = drawn(open_page(PAGE))

    expect(page.locator(".prose > p > strong:first-child")).to_have_count(len(course_rules()))


@pytest.mark.nightly
def test_the_cards_work_offline(open_page, server):
    page = open_page("manual.html", service_workers="allow")
    page.locator("html[data-kept-pages]").wait_for()
    server.dropped.append("")

    page.goto(server.address + PAGE)

    expect(drawn(page).locator(".strip-card")).to_have_count(len(RULES))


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


@pytest.mark.sample(1)
@pytest.mark.parametrize("lesson", sorted({rule.lesson for rule in RULES}))
def test_a_remote_goes_through_all_clauses_of_a_lesson_and_back(open_page, lesson):
    rules = [rule for rule in RULES if rule.lesson == lesson]
    screens = [screen for rule in rules for screen in screens_of(rule)]
    page = drawn(open_page(PAGE, viewport=LAPTOP))
    card_of(page, rules[0]).get_by_role("button", name="Full screen").click()
    expect_on_screen(page, *screens[1])

    for screen in screens[2:]:
        page.keyboard.press("PageDown")
        expect_on_screen(page, *screen)
    for screen in reversed(screens[:-1]):
        page.keyboard.press("PageUp")
        expect_on_screen(page, *screen)

    page.keyboard.press("PageUp")
    expect(page.locator(".rl-slide h2")).to_contain_text(lesson)


@pytest.mark.nightly
def test_in_a_lesson_the_remote_gets_past_the_labs_and_strikes_out_every_clause(open_page):
    rules = [rule for rule in RULES if rule.lesson == "01"]
    unseen = {(rule.name, clause.words) for rule in rules for clause in rule.clauses}
    page = drawn(open_page("01-leader-election.html", viewport=LAPTOP))
    page.get_by_role("button", name="Full screen").first.click()
    page.locator("html[data-python=ready]").wait_for()
    name_and_clause = page.locator(".strip-card[data-full-screen] :is(.strip-name b, [aria-pressed=true])")

    for _ in range(MOST_PRESSES):
        page.keyboard.press("PageDown")
        page.evaluate(WORDS_AT_REST)
        unseen.discard(tuple(name_and_clause.all_inner_texts()))
        if not unseen:
            break

    assert unseen == set()


def test_in_a_lesson_on_raft_a_card_opens_its_lab_without_the_large_packs(open_page, server):
    server.refused += ["python/second", "python/rest"]
    card = card_of(drawn(open_page("01-leader-election.html")), RULES[0])

    card.locator(".strip-clause").first.click()
    card.get_by_role("button", name="Open in the lab").click()

    card.locator(".raft-lab[data-step]").wait_for()
