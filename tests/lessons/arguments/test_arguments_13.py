"""What lesson 13 says about the logs that its reader examines is true."""

import pytest

from lessons.cells import changed, run_alone, source_of
from raft_lab import examine


def test_the_longest_log_wins_only_if_it_ends_in_a_later_term():
    source = source_of("l13-winning-logs")

    assert "S1" not in run_alone(source).winners
    assert "S1" in run_alone(changed(source, "1 1 1 1 /", "1 1 1 3 /")).winners


@pytest.mark.parametrize("of_s4", ["1", "1 2"])
def test_even_with_a_fourth_copy_only_entry_1_is_safe(of_s4):
    examined = examine(f"1 2 4 / 1 2 / 1 2 / {of_s4} / 1 3")

    assert "S5" in examined.winners
    assert list(examined.safe.values()) == [[1]] * 5


@pytest.mark.parametrize(("of_s5", "can_occur"), [("1 3", True), ("1 3 2", False), ("1 3 4", False)])
def test_which_logs_are_possible(of_s5, can_occur):
    assert examine(f"1 2 4 / 1 2 / 1 2 / 1 / {of_s5}").can_occur is can_occur


@pytest.mark.parametrize(("logs", "is_safe"), [("1 2 4 / 1 2 4 / 1 2 /", False), ("1 2 4 / 1 2 4 / 1 2 4 /", True)])
def test_bens_order_is_safe_once_three_servers_have_the_no_op(logs, is_safe):
    answer = run_alone(changed(source_of("l13-own-logs"), "1 2 4 / 1 2 / 1 2 /", logs))
    assert (2 not in answer.can_be_lost["S1"]) == is_safe
