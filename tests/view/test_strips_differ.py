"""A strip's pictures carry its story: they differ from each other, nothing in them is cut, and only harm is loud."""

import re
from collections import defaultdict

import pytest

from raft_lab.course.clauses.catalogue import course_rules, find
from raft_lab.course.pictures.strips.figure import figure
from raft_lab.course.pictures.strips.panel import drawing_of
from raft_lab.course.pictures.strips.strip import strips_of
from raft_lab.view.palette import ALARM

pytestmark = pytest.mark.slow

CLAUSES = {rule.name_of(clause): (rule, clause) for rule in course_rules() for clause in rule.clauses}
each_rule = pytest.mark.parametrize("rule", course_rules(), ids=lambda rule: rule.name)

SHARE_ONE_RUN = []


def without_its_clock(panel):
    facts = panel.facts
    bars = facts.stopwatches.bars if facts.stopwatches else ()
    column = re.sub(r"^at [\d.]+ s$", "", facts.column)
    return repr(panel._replace(facts=facts._replace(column=column, stopwatches=bars)))


@each_rule
def test_no_two_panels_of_a_strip_differ_only_in_their_clock(rule):
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        for strip in (strips.struck, strips.whole):
            panels = [without_its_clock(panel) for panel in strip.panels]
            assert len(set(panels)) == len(panels), rule.name_of(clause)


def test_only_clauses_that_share_a_run_have_the_same_strip():
    by_strip = defaultdict(list)
    for name, (rule, clause) in CLAUSES.items():
        by_strip[tuple(map(without_its_clock, strips_of(rule, clause).struck.panels))].append(name)

    assert [names for names in by_strip.values() if names[1:]] == SHARE_ONE_RUN


@each_rule
def test_no_label_is_cut_off_in_a_wide_font(rule):
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        for panel in (*strips.struck.panels, *strips.whole.panels):
            assert "…" not in drawing_of(panel, strips.layout, is_parting=False), rule.name_of(clause)


@pytest.mark.parametrize(
    ("name", "is_loud"),
    [
        ("One vote per term: one candidate", True),
        ("ReadIndex: a new round", True),
        ("One vote per term: the same yes", False),
        ("Releasing: erasing its name", False),
        ("Leases: attached keys", False),
    ],
)
def test_only_a_broken_promise_gets_the_loudest_banner(name, is_loud):
    banner = re.compile(rf'<rect [^>]*fill="{ALARM}"')
    assert bool(banner.search(figure(*find(name)))) == is_loud
