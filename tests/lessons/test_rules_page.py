"""The lessons, their tables for revision and the page of all rules agree with the catalogue in `raft_lab/clauses`."""

import re

import nbformat
import pytest

from lessons.cells import CARD, COURSE
from lessons.rules_page import PAGE, rules_page
from raft_lab.clauses.catalogue import course_rules, find

pytestmark = pytest.mark.slow

each_lesson = pytest.mark.parametrize("lesson", COURSE, ids=lambda lesson: lesson.stem)
ROW = re.compile(r"(?m)^\| (.+?) \| (.+?) \|$")


def cells_of(lesson):
    return nbformat.read(lesson, as_version=4).cells


def rules_of(lesson):
    return [rule for rule in course_rules() if rule.lesson == lesson.name[:2]]


@each_lesson
def test_a_lesson_has_one_card_for_each_of_its_rules(lesson):
    code = "\n".join(cell.source for cell in cells_of(lesson) if cell.cell_type == "code")

    assert [find(name).rule for name in CARD.findall(code)] == rules_of(lesson)


@each_lesson
def test_the_table_for_revision_has_the_catalogues_harms(lesson):
    [table] = [cell.source for cell in cells_of(lesson) if cell.id.endswith("-revise")]
    _heading, *rows = ROW.findall(table)

    assert dict(rows) == {rule.name: rule.without for rule in rules_of(lesson)}


def test_the_page_has_the_present_rules():
    assert PAGE.read_text(encoding="utf-8") == rules_page(), "run `python -m renew` in the folder tests"
