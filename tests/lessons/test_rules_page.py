"""The lessons, their tables for revision and the page of all rules agree with the catalogue in `course/clauses`."""

import re

import nbformat
import pytest

from lessons.cells import COURSE, parts_of, rules_in
from lessons.rules_page import PAGE, rules_page
from raft_lab.course.clauses.catalogue import course_rules, find

pytestmark = pytest.mark.slow

each_lesson = pytest.mark.parametrize("lesson", COURSE, ids=lambda lesson: lesson.stem)
ROW = re.compile(r"(?m)^\| (.+?) \| (.+?) \|$")


def cells_of(lesson):
    return nbformat.read(lesson, as_version=4).cells


def rules_of(lesson):
    return [rule for rule in course_rules() if rule.lesson == lesson.name[:2]]


def cards_in(cells):
    return [find(name) for cell in cells if cell.cell_type == "code" for name in rules_in(cell.source)]


@each_lesson
def test_a_lesson_has_one_card_for_each_of_its_rules(lesson):
    """A first part may show a single clause's strip. The second part then need not repeat that card."""
    *first_parts, last_part = parts_of(lesson)
    strips = [card for part in first_parts for card in cards_in(part)]
    cards = [card.rule for card in cards_in(last_part)]
    shown = [card.rule for card in strips]

    assert all(card.clause for card in strips)
    assert cards == [rule for rule in rules_of(lesson) if rule in cards or rule not in shown]


@each_lesson
def test_the_table_for_revision_has_the_catalogues_harms(lesson):
    [table] = [cell.source for cell in cells_of(lesson) if cell.id.endswith("-revise")]
    _heading, *rows = ROW.findall(table)

    assert dict(rows) == {rule.name: rule.without for rule in rules_of(lesson)}


def test_the_page_has_the_present_rules():
    assert PAGE.read_text(encoding="utf-8") == rules_page(), "run `python -m renew` in the folder tests"
