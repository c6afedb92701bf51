"""Choose the folders in which Moodle expects feedback.

Moodle reads only the number in a folder's name. If groups hand in, that is the number of a group, which only the
download tells. A student's number could then be another group's, and all members see the same page.
"""

import re
from dataclasses import replace

from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.scores import ScoredResult


def pages_for_moodle(results: Results, roster: Roster) -> dict[str, Result]:
    """Return the result that each folder gets. A group's has the name of the group."""
    graded = _graded(results, roster)
    if not (groups := _groups(graded, roster)):
        return {roster.moodle_folder(result.student): result for result in graded}
    return {
        f"{group}_assignsubmission_file": replace(members[0], student=re.sub(r"_\d+$", "", group))
        for group, members in groups.items()
        if _have_the_same_page(members)
    }


def without_page_in_moodle(results: Results, roster: Roster) -> list[str]:
    """Return the students whom no folder reaches: they have other points than their group, or it handed in nothing."""
    graded = _graded(results, roster)
    groups = _groups(graded, roster)
    reached = {one.student for members in groups.values() if _have_the_same_page(members) for one in members}
    return [result.student for result in graded if groups and result.student not in reached]


def _graded(results: Results, roster: Roster) -> list[Result]:
    """Return the results of the listed students who have work or a correction."""
    return [
        result
        for result in results.results
        if result.student in roster.rows and (result.has_submission or any(mark.corrected for mark in result.marks))
    ]


def _groups(graded: list[Result], roster: Roster) -> dict[str, list[Result]]:
    """Return the members of each group that has handed in to Moodle, by its name and number in the download."""
    groups: dict[str, list[Result]] = {}
    for result in graded:
        for name in result.filed_as if isinstance(result, ScoredResult) else ():
            if roster.is_group_with_number(name):
                groups.setdefault(name, []).append(result)
    return groups


def _have_the_same_page(members: list[Result]) -> bool:
    first, *others = members
    return all(replace(other, student=first.student) == first for other in others)
