"""The page of rules is made from the lessons."""

import pytest
from nbformat.v4 import new_markdown_cell

from lessons.rules_page import PAGE, rules_page, section_of

pytestmark = pytest.mark.slow


def test_a_rule_comes_with_what_goes_wrong_without_it():
    cells = [
        new_markdown_cell("# 01 · Voting\n\n> **One vote.** Vote once.\n\n> A mere quotation."),
        new_markdown_cell("| rule | without it |\n|---|---|\n| One vote | Two leaders. |", id="l1-revise"),
    ]

    heading, _, *rules = section_of(cells, "01-voting.ipynb")

    assert heading == "## 01 Voting"
    assert rules == ["**One vote.** Vote once.", "> *Without it:* Two leaders."]


def test_the_page_has_the_present_rules():
    assert PAGE.read_text(encoding="utf-8") == rules_page(), "run `python -m renew` in the folder tests"
