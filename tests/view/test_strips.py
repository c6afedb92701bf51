"""A rule with its strips: as text, as a figure, and in a browser."""

import re
from itertools import cycle, groupby
from xml.etree import ElementTree

import pytest

from raft_lab import RaftLabError, course
from raft_lab.course.clauses.catalogue import course_rules, find
from raft_lab.course.pictures.strips.facts import Tally
from raft_lab.course.pictures.strips.strip import strips_of
from raft_lab.view import palette
from raft_lab.view.assets import STATIC
from view.gallery import NOTEBOOK_ON_A_LAPTOP, PHONE, Shown

pytestmark = pytest.mark.slow

each_rule = pytest.mark.parametrize("rule", course_rules(), ids=lambda rule: rule.name)
LONGEST_OF_EACH_LESSON = [
    max(rules, key=lambda rule: len(rule.text)) for _, rules in groupby(course_rules(), lambda rule: rule.lesson)
]


def test_the_panels_show_the_facts_of_their_runs():
    strips = strips_of(*find("Joint consensus: each list"))
    _, sold, last = strips.struck.panels

    assert strips.parting == 1
    assert strips.whole.panels[1].tallies == [Tally("old", 1, 3), Tally("new", 3, 5)]
    assert sold.tallies == [Tally("merged", 3, 5)]
    assert [row.name for row in last.facts.rows if row.leads] == ["S1", "S2"]
    assert [slip.words for slip in last.facts.rows[3].slips] == ["", "Cleo"]
    assert (last.facts.tears, [customer.seat for customer in last.facts.customers]) == ((3,), ["14", "14"])
    assert (sold.facts.is_disaster, last.facts.is_disaster) == (False, True)


def test_a_row_shows_the_list_that_its_server_uses_and_not_that_of_its_log():
    strips = strips_of(*find("The latest list counts: committed or not"))
    whole, struck = (strip.panels[1].facts.rows[3] for strip in (strips.whole, strips.struck))

    assert whole.slips == struck.slips
    assert (whole.aside, struck.aside) == ("new", "old")


@each_rule
def test_the_text_tells_both_runs_of_every_clause(rule):
    text = str(course.rule(rule.name))

    assert rule.text in text
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        told = [
            *strips.struck.captions,
            *strips.whole.captions[strips.parting :],
            (strips.struck.headline, clause.reason),
        ]
        assert all(f"{headline} {reason}" in text for headline, reason in told)


@pytest.mark.parametrize("rule", LONGEST_OF_EACH_LESSON, ids=lambda rule: rule.name)
def test_a_figure_has_the_rule_and_its_captions_and_cuts_nothing_short(rule, tmp_path):
    for clause, struck in zip(rule.clauses, cycle([True, False])):
        file = course.rule(rule.name_of(clause)).save_svg(tmp_path / "strip.svg", struck=struck)
        texts = ElementTree.parse(file).iterfind(".//{*}text")
        words = " ".join("".join(text.itertext()) for text in texts)
        strips = strips_of(rule, clause)

        assert rule.text in words
        assert all(reason in words for _, reason in (strips.struck if struck else strips.whole).captions)
        assert "…" not in words
        assert ("line-through" in file.read_text(encoding="utf-8")) is struck


@each_rule
def test_a_rules_name_alone_opens_no_strip(rule):
    assert course.rule(rule.name).data["opens_with"] is None


def test_the_dark_theme_exchanges_only_colours_of_the_palette():
    exchanged = re.findall(r'="(#\w+)"\]', (STATIC / "game/strip_panels.css").read_text(encoding="utf-8"))

    assert set(exchanged) == {palette.FLOOR, palette.ALARM_GROUND, palette.SOFT, palette.OFF, palette.ACCENT}


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("Fenzing", "did you mean 'Fencing'"),
        ("slow disk", "has no card"),
        ("Joint consensus: all", "each list"),
        (4, "by its name"),
    ],
)
def test_a_name_without_strips_leads_to_those_with_some(name, message):
    with pytest.raises(RaftLabError, match=message):
        course.rule(name)


# In a browser

BOXES = """(root) => [root, ...root.querySelectorAll(".strip-drawing")]
  .map((element) => element.getBoundingClientRect().toJSON())"""


@pytest.fixture
def show(lab_in_motion):
    def show(name, viewport=NOTEBOOK_ON_A_LAPTOP):
        lab_in_motion.page.set_viewport_size(viewport)
        return Shown(lab_in_motion.page, course.rule(name))

    return show


def headline_of(shown):
    return shown.root.locator(".rl-headline").first.inner_text()


def test_the_keyboard_strikes_out_a_clause_and_puts_it_back(show):
    shown = show("Joint consensus")
    clause = shown.page.get_by_role("button", name="a majority of each list")
    assert shown.root.locator(".strip-panels").count() == 0

    clause.press("Enter")
    assert (clause.get_attribute("aria-pressed"), "sold twice" in headline_of(shown)) == ("true", True)
    assert "Cleo has a ticket for seat 14" in shown.root.locator(".strip-drawing").nth(2).get_attribute("aria-label")

    clause.press("Space")
    assert (clause.get_attribute("aria-pressed"), "only once" in headline_of(shown)) == ("false", True)


def test_the_strips_of_the_longest_rules_fit_a_laptop_and_stay_in_their_place(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    for rule in LONGEST_OF_EACH_LESSON:
        shown = Shown(lab.page, course.rule(rule.name))
        for clause in rule.clauses[:2]:
            shown.press(clause.words, exact=True)
            widget, *struck = shown.read(BOXES)
            assert widget["height"] <= NOTEBOOK_ON_A_LAPTOP["height"] - 8, clause.words
            assert len({box["y"] for box in struck}) == 1, clause.words

            shown.press("Put it back")
            assert shown.read(BOXES)[1:] == struck, clause.words


def test_a_clients_clause_shows_its_line_of_code_and_offers_no_lab(show):
    shown = show("Leases: attached keys")

    assert shown.root.locator("del").inner_text() == 'Put("lock", customer, lease=lease.id)'
    assert shown.root.locator("ins").inner_text() == 'Put("lock", customer)'
    assert shown.page.get_by_role("button", name="Open in the lab").count() == 0


def test_on_a_phone_the_panels_are_below_each_other(show):
    shown = show("The latest list counts: committed or not", PHONE)
    boxes = [panel.bounding_box() for panel in shown.root.locator(".strip-drawing").all()]

    assert len({box["x"] for box in boxes}) == 1
    assert shown.page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]


def test_the_run_opens_in_a_lab_in_which_the_reader_can_go_another_way(show):
    shown = show("Joint consensus: both lists")
    shown.page.get_by_role("button", name="Open in the lab").click()
    shown.settle()
    cluster = shown.widget._lab.cluster
    assert cluster.world.cuts

    shown.page.get_by_role("button", name="Heal all").click()
    shown.settle()
    assert (cluster.world.cuts, cluster.world.behaviour.rules_off) == (frozenset(), ("Joint consensus: both lists",))

    shown.page.get_by_role("button", name="Back to the rule").click()
    assert "sold twice" in headline_of(shown)
