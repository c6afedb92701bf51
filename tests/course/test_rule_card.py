"""The card agrees with the engine, and a student's ticks turn its questions into rules."""

import pytest

from course.student import copy_lessons, new_kernel
from raft_lab import INVARIANTS, RULES
from raft_lab.course import TALLY, Verdict, rule_card
from raft_lab.course.card.contents import contents
from raft_lab.course.progress import remember

CARD = contents()
STEPS_TO_LEADER_COMPLETENESS = ("A Quorum Has It", "Commit Rule")


def test_its_promises_are_the_invariants_of_figure_3():
    of_figure_3 = {(one.name, one.section) for one in INVARIANTS if one.section.startswith("Figure 3")}

    assert {(promise.name, f"Figure 3, {promise.section}") for promise in CARD.promises} == of_figure_3


def test_a_rule_keeps_a_promise_that_rests_on_it():
    assert [rule.number for rule in CARD.rules] == list(range(1, 15))
    for rule in CARD.rules:
        promises = [promise.name for promise in CARD.promises if rule.number in promise.rules]
        assert rule.keeps in (promises or [""])


def test_a_switch_has_the_section_and_the_promise_of_its_rule():
    switches = {switch.name: switch for switch in RULES if not switch.optional}
    for rule in (rule for rule in CARD.rules if rule.switch):
        switch = switches[rule.switch]
        promise = "Leader Completeness" if switch.protects in STEPS_TO_LEADER_COMPLETENESS else switch.protects
        assert (rule.section, rule.keeps) == (switch.section, promise)


@pytest.mark.slow
def test_a_passed_task_earns_its_rules_for_good(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01")):
        assert "6. When has it won?" in rule_card().text
        remember(TALLY, "a line", Verdict(True, "Solved.", points=3))

    with new_kernel(tmp_path):
        card = rule_card()

    assert [rule["number"] for rule in card.rules if rule["isFound"]] == [1, 5, 6]
    assert "6. It leads once a majority" in card.text
