"""Choose the folders in which Moodle expects feedback.

Moodle reads only the number in a folder's name. If groups hand in, that is the number of a group, which only the
download tells. A student's number could then be another group's, and all members see the same page.
"""

import re
from dataclasses import replace

from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.scores import ScoredResult, is_held_back
from raft_lab.tools.grading.submissions.names import allowed_on_windows


def pages_for_moodle(results: Results, roster: Roster) -> dict[str, Result]:
    """Return the result that each folder gets. A group's has the name of the group."""
    graded = _graded(results, roster)
    if not _is_for_groups(graded, roster):
        return {roster.moodle_folder(result.student): result for result in graded if not is_held_back(result)}
    pages: dict[str, Result] = {}
    for group, members in _groups_with_one_page(graded, roster).items():
        if any(map(is_held_back, members)):
            continue
        first = members[0]
        on_platform = first.on_platform if all(one.on_platform == first.on_platform for one in members) else ""
        name = re.sub(r"_\d+$", "", group)
        pages[f"{allowed_on_windows(group)}_assignsubmission_file"] = replace(
            first, student=name, on_platform=on_platform
        )
    return pages


def without_page_in_moodle(results: Results, roster: Roster) -> list[str]:
    """Return the students whom no folder reaches: they have other points than their group, or it handed in nothing."""
    graded = _graded(results, roster)
    if not _is_for_groups(graded, roster):
        return []
    reached = {one.student for members in _groups_with_one_page(graded, roster).values() for one in members}
    return [result.student for result in graded if result.student not in reached]


def _graded(results: Results, roster: Roster) -> list[Result]:
    """Return the results of the listed students who have work or a correction."""
    return [
        result
        for result in results.results
        if result.student in roster.rows and (result.has_submission or any(mark.corrected for mark in result.marks))
    ]


def _is_for_groups(graded: list[Result], roster: Roster) -> bool:
    """Return whether Moodle takes the numbers for those of groups. An instructor may also have added the column."""
    names = [name for result in graded if isinstance(result, ScoredResult) for name in result.filed_as]
    if any(map(roster.is_group_with_number, names)):
        return True
    return roster.is_worksheet and bool(roster.groups) and not any(re.search(r"_\d+$", name) for name in names)


def _groups_with_one_page(graded: list[Result], roster: Roster) -> dict[str, list[ScoredResult]]:
    """Return the members of each group in which all have the same marks, by its name and number in the download."""
    groups: dict[str, list[ScoredResult]] = {}
    for result in graded:
        if isinstance(result, ScoredResult):
            for name in filter(roster.is_group_with_number, result.filed_as):
                groups.setdefault(name, []).append(result)
    return {name: members for name, members in groups.items() if all(one.marks == members[0].marks for one in members)}
