"""A strip of lessons 01 to 05 draws what its captions speak of: an index, a lease, or a session's row."""

import re

import pytest

from raft_lab.course.clauses.catalogue import course_rules, find
from raft_lab.course.clauses.clause import UsualHarm
from raft_lab.course.pictures.strips.panel import description_of, drawing_of
from raft_lab.course.pictures.strips.strip import strips_of

pytestmark = pytest.mark.slow

RAFT_RULES = [rule for rule in course_rules() if rule.lesson <= "05"]
LEASE_READS, _ = find("Lease reads")
ABOUT_TIME = [clause for clause in LEASE_READS.clauses if clause.name != "an entry of its own term"]
NAMED_INDEX = re.compile(r"(?:entry|entries|index|up to|I have) (\d+)(?: (?:and|to) (\d+))?", re.IGNORECASE)
each_rule = pytest.mark.parametrize("rule", RAFT_RULES, ids=lambda rule: rule.name)


def indexes_shown(facts):
    places = max(row.places for row in facts.rows) if facts.first_index else 0
    return set(range(facts.first_index, facts.first_index + places))


def last_bars(strip):
    return [(bar.lane, bar.words, bar.start, bar.end) for bar in strip.panels[-1].facts.stopwatches.bars]


@each_rule
def test_a_panel_shows_every_index_that_its_caption_names(rule):
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        for strip in (strips.whole, strips.struck):
            for panel, caption in zip(strip.panels, strip.captions, strict=True):
                named = {int(index) for found in NAMED_INDEX.findall(" ".join(caption)) for index in found if index}
                assert named <= indexes_shown(panel.facts), caption


@each_rule
def test_an_entry_says_its_term_in_words_below_its_index(rule):
    for clause in rule.clauses:
        strips = strips_of(rule, clause)
        for panel in strips.struck.panels:
            drawing = drawing_of(panel, strips.layout, is_parting=False)
            terms = [slip.term for row in panel.facts.rows for slip in row.slips]
            assert all(drawing.count(f">term {term}<") >= terms.count(term) for term in terms)
            assert bool(indexes_shown(panel.facts)) == bool(terms)


def test_a_staged_wait_says_so():
    waits = [clause for rule in RAFT_RULES for clause in rule.clauses if clause.harm is UsualHarm.LONG_WAIT]

    assert [clause.name for clause in waits if "We staged" not in clause.reason] == []


LEASE, PROMISE = ("S1", "lease: 135 ms", 0, 135), ("S2", "promise", 0, 150)
SHORT_PROMISE = ("S2", "promise", 0, 60)


@pytest.mark.parametrize(
    ("name", "bars"),
    [
        ("ending in time", [("S1", "lease: 300 ms", 0, 300), PROMISE]),
        ("equal clock speeds", [("S1", "lease: 135 ms on a slow clock", 0, 270), PROMISE]),
        ("counting from the sending", [LEASE, ("S1", "lease: 135 ms", 160, 295), PROMISE]),
        ("surviving a restart", [LEASE, SHORT_PROMISE, ("S2", "lost in a restart", 60, 60)]),
        ("surviving a new term", [LEASE, SHORT_PROMISE, ("S2", "ended by term 2", 60, 60)]),
        ("ending at a transfer", [LEASE, SHORT_PROMISE, ("S2", "ended by a transfer", 60, 60)]),
    ],
)
def test_the_time_axis_shows_why_the_lease_outlasts_the_promise(name, bars):
    assert last_bars(strips_of(*find(f"Lease reads: {name}")).struck) == bars


def test_with_the_whole_rule_a_transfer_cuts_the_lease_short():
    bars = last_bars(strips_of(*find("Lease reads: ending at a transfer")).whole)

    assert bars[:2] == [("S1", "lease", 0, 60), ("S1", "ended by a transfer", 60, 60)]


@pytest.mark.parametrize("clause", ABOUT_TIME, ids=lambda clause: clause.name)
def test_mia_is_answered_only_while_the_drawn_lease_lasts(clause):
    strips = strips_of(LEASE_READS, clause)
    for strip in (strips.whole, strips.struck):
        facts = strip.panels[-1].facts
        [mia] = [customer for customer in facts.customers if customer.name == "Mia"]
        leases = [bar for bar in facts.stopwatches.bars if bar.words.startswith("lease")]
        lease_lasts = any(bar.start <= facts.stopwatches.now < bar.end for bar in leases)

        assert mia.is_waiting == (not lease_lasts)


@pytest.mark.parametrize(
    ("name", "position", "rows"),
    [
        ("Sessions: on every server", 0, [(("S2",), "#1, reply: seat 14"), (("S3",), "no number yet")]),
        ("Sessions: storing the reply", 0, [(("S2", "S3"), "#1, reply: none")]),
        ("Sessions: older numbers", 1, [(("S1", "S2", "S3"), "#2, reply: seat 15")]),
        ("Sessions: in snapshots", 0, [(("S1", "S2"), "no number yet"), (("S3",), "")]),
        ("Sessions expire: unknown sessions", 1, [(("S2", "S3"), "")]),
    ],
)
def test_a_strip_about_sessions_shows_dans_row(name, position, rows):
    strips = strips_of(*find(name))
    panel = strips.struck.panels[position]

    assert list(panel.facts.sessions) == rows
    for _, words in rows:
        assert (words or "no row") in drawing_of(panel, strips.layout, is_parting=False)
        assert (words or "none") in description_of(panel)
