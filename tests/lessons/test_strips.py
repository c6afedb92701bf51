"""The lessons state the card's rules, in the card's words."""

import re

import nbformat
import pytest

from lessons.cells import LESSONS
from lessons.strips import OPENING, current_text, numbers_in
from raft_lab.course.card.contents import contents

pytestmark = pytest.mark.slow

CELLS = [(path.name[:2], cell) for path in LESSONS for cell in nbformat.read(path, as_version=4).cells]


def test_each_rule_is_stated_once_and_in_its_lesson():
    stated = [(number, lesson) for lesson, cell in CELLS for number in numbers_in(cell)]

    assert sorted(stated) == [(rule.number, rule.lesson) for rule in contents().rules]


def test_the_strips_are_current():
    outdated = [cell.id for _, cell in CELLS if current_text(cell) not in ("", cell.source)]

    assert outdated == [], "run `python -m lessons.strips` in tests"


def test_strips_without_a_number_have_the_same_look():
    openings = {tag for _, cell in CELLS for tag in re.findall(r"<[^>]*rule-strip[^>]*>", cell.source)}

    assert openings == {OPENING}
