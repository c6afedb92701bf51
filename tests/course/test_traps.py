"""Traps are dealt like cards, and a missed one comes back twice."""

from itertools import pairwise

import pytest

from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.traps import Traps

NAMES = ("a", "b", "c", "d")


def dealt_until_passed(traps, misses=()):
    """Answer until all traps are passed, and miss the questions at these places."""
    dealt = []
    while not traps.are_passed:
        name = traps.next_name()
        traps.record(name, is_right=len(dealt) not in misses)
        dealt.append(name)
    return dealt


def test_right_answers_meet_each_trap_once_and_in_any_order():
    orders = {tuple(dealt_until_passed(Traps(NAMES, Dice(seed)))) for seed in range(200)}
    assert {tuple(sorted(order)) for order in orders} == {NAMES}
    assert len(orders) == 24


@pytest.mark.parametrize("seed", range(10))
def test_a_missed_trap_comes_back_twice_after_the_others(seed):
    dealt = dealt_until_passed(Traps(NAMES, Dice(seed)), misses={0})
    assert sorted(dealt[:4]) == list(NAMES)
    assert dealt[4:] == [dealt[0]] * 2


def test_a_miss_undoes_half_a_repayment_but_a_passed_trap_stays_passed():
    traps = Traps(NAMES, Dice(1))
    for name, answers in {"a": [True, False], "b": [False, True, False], "c": [False, True]}.items():
        for is_right in answers:
            traps.record(name, is_right=is_right)
    assert traps.owed == {"a": 0, "b": 2, "c": 1, "d": 1}
    assert traps.half_passed == 1


@pytest.mark.parametrize("seed", range(10))
def test_a_question_that_waits_covers_one_owed_answer(seed):
    traps = Traps(NAMES, Dice(seed))
    traps.owed.update(a=1, b=2, c=0, d=0)
    assert [traps.next_name(avoid=["a", "b"]) for _ in range(3)] == ["b"] * 3


def test_dealing_goes_on_evenly_and_without_a_repeat_once_all_are_passed():
    traps = Traps(NAMES, Dice(1))
    dealt = dealt_until_passed(traps) + [traps.next_name() for _ in range(396)]
    assert all(first != second for first, second in pairwise(dealt))
    assert [dealt.count(name) for name in NAMES] == [100] * 4


def test_a_single_trap_is_dealt_again_and_again():
    assert dealt_until_passed(Traps(["a"], Dice(1)), misses={0}) == ["a"] * 3
