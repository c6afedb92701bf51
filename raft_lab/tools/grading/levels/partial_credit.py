"""Give partial credit to a program that fails a level, but passes some of the level's named scenarios.

The credit follows from the marks alone. So an instructor can turn it on or off without running any program again.
"""

import math
from dataclasses import replace

from raft_lab.tools.grading.results import PASSED, Mark, Result

SHARE_OF_SCENARIOS = 0.5  # they test only a few cases, so they must never earn most of a level's points


def with_partial_credit(result: Result) -> Result:
    """Return a student's result, in which the scenarios of each failed level have earned their points."""
    return replace(result, marks=tuple(map(_credited, result.marks)))


def _credited(mark: Mark) -> Mark:
    passed = len(mark.passed_scenarios())
    if mark.passed or not passed:
        return mark
    basics = mark.scenarios[0]
    if basics.outcome != PASSED:  # a program that lacks the level's subject passes some other scenarios by default
        return replace(mark, credit=f"Partial credit needs the level's first scenario, “{basics.name}”.")
    exact_points = mark.max_points * SHARE_OF_SCENARIOS * passed / len(mark.scenarios)
    points = math.floor(round(100 * exact_points, 6)) / 100  # rounded down to hundredths, despite floating-point errors
    credit = f"Partial credit: the program passed {passed} of {len(mark.scenarios)} scenarios."
    if passed == len(mark.scenarios):
        credit += " But a random run went wrong."
    return replace(mark, points=points, credit=credit)
