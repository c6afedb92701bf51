"""Group a class's wrong answers by the rule that they break. The class page and the lecture both show these groups."""

import re
from collections import defaultdict
from typing import NamedTuple

from raft_lab.tools.grading.results import BEFORE_A_REMARK, TOO_LATE, Doubt, Mark, Result, Results, is_written


class Misconception(NamedTuple):
    """One mistake in one task.

    Attributes:
        exercise: the task's name.
        rule: the rule that the answers break. If the check names none, the broken property, or else its verdict.
        marks: the mark of each student who made this mistake, by name.
        has_passed: whether it is only a habit that does no harm, so that the answers have passed with a remark.
    """

    exercise: str
    rule: str
    marks: dict[str, Mark]
    has_passed: bool


def misconceptions(results: Results) -> list[Misconception]:
    """Return the mistakes of a class, the most frequent first."""
    groups: dict[tuple[str, str, bool], dict[str, Mark]] = defaultdict(dict)
    for result in results.results:
        for mark in result.marks:
            if mark.passed and BEFORE_A_REMARK in mark.summary:
                remark = mark.summary.partition(BEFORE_A_REMARK)[2]
                groups[mark.exercise, mark.rule or remark, True][result.student] = mark
            elif _shows_a_mistake(mark, result):
                verdict = re.sub(r" \(line \d+.*", "", mark.summary)  # the line is different for each student
                groups[mark.exercise, mark.rule or mark.property or verdict, False][result.student] = mark
    found = [Misconception(exercise, rule, marks, passed) for (exercise, rule, passed), marks in groups.items()]
    return sorted(found, key=lambda one: (-len(one.marks), results.exercises.index(one.exercise), one.rule))


def _shows_a_mistake(mark: Mark, result: Result) -> bool:
    """Work that is missing, late, unreadable or untested says nothing about what a student has understood."""
    was_checked = result.has_submission and mark.started and not is_written(mark) and mark.doubt is not Doubt.UNTESTED
    return was_checked and not mark.passed and mark.summary not in (TOO_LATE, *result.unread)
