"""Group a class's wrong answers by the rule that they break. The class page, the lecture and mistakes.csv show them."""

import re
from collections import defaultdict
from typing import NamedTuple

from raft_lab.tools.grading.classroom.tables import as_csv
from raft_lab.tools.grading.marks.drafts import is_the_draft
from raft_lab.tools.grading.reporting.beliefs import ROLE_OF, is_excused
from raft_lab.tools.grading.results import (
    BEFORE_A_REMARK,
    MISTAKE_COLUMNS,
    TOO_LATE,
    Doubt,
    Mark,
    Result,
    Results,
    caught_by,
    is_written,
)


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
    """Return the mistakes of a class, the most frequent first. Excused students and drafts are left out."""
    groups: dict[tuple[str, str, bool], dict[str, Mark]] = defaultdict(dict)
    for result in results.results:
        if is_excused(result):
            continue
        for mark in result.marks:
            if mark.passed and BEFORE_A_REMARK in mark.summary:
                remark = mark.summary.partition(BEFORE_A_REMARK)[2]
                groups[mark.exercise, mark.rule or remark, True][result.student] = mark
            elif _shows_a_mistake(mark, result) and not is_the_draft(mark.exercise, mark.source, results.course):
                verdict = re.sub(r" \(line \d+.*", "", mark.summary)  # the line is different for each student
                groups[mark.exercise, mark.rule or mark.property or verdict, False][result.student] = mark
    found = [Misconception(exercise, rule, marks, passed) for (exercise, rule, passed), marks in groups.items()]
    return sorted(found, key=lambda one: (-len(one.marks), results.exercises.index(one.exercise), one.rule))


def table_of_misconceptions(results: Results) -> str:
    """Return the mistakes of a class as CSV, in the columns of `Results.table`."""
    rows = [list(MISTAKE_COLUMNS)]
    for exercise, rule, marks, has_passed in misconceptions(results):
        reason = f"Passed, with this remark: {rule}" if has_passed else rule
        layers = ", ".join(sorted({caught_by(mark.layer) for mark in marks.values() if mark.layer and not has_passed}))
        rows.append([exercise, results.course.title_of(exercise), reason, layers, str(len(marks)), ", ".join(marks)])
    return as_csv(rows)


def _shows_a_mistake(mark: Mark, result: Result) -> bool:
    """Work that is missing, late, unreadable or untested says nothing about what a student has understood."""
    if mark.exercise in ROLE_OF:  # an unfinished shift is no mistake, and beliefs.py counts its traps
        return False
    was_checked = result.has_submission and mark.started and not is_written(mark) and mark.doubt is not Doubt.UNTESTED
    return was_checked and not mark.passed and mark.summary not in (TOO_LATE, *result.unread)
