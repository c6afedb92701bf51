"""Recognize the students who have another name than in the last table, so that nothing seems to be removed or new."""

from collections import defaultdict
from collections.abc import Mapping

from raft_lab.tools.grading.assignment.publishing.last_table import StudentRow
from raft_lab.tools.grading.classroom.roster import Roster

Rows = Mapping[str, StudentRow]


def new_names(old_rows: Rows, new_rows: Rows, roster: Roster, known: Mapping[str, str]) -> dict[str, str]:
    """Return the new name of each student whose row has moved, by the old one.

    Args:
        old_rows: the last table.
        new_rows: the new table.
        roster: today's class list.
        known: the new names that a newer class list has shown. If the instructor has edited the list itself, a student
            is recognized by another spelling of the name, or else by the work.
    """
    added = {student: row for student, row in new_rows.items() if student not in old_rows and student in roster.rows}
    earlier_names = defaultdict(list)
    for student, row in old_rows.items():
        if student in new_rows:
            continue
        listed = known.get(student) or roster.listed_as(student)
        with_that_work = [name for name, new in added.items() if row.hand_ins and _work_in(new) == _work_in(row)]
        candidates = [listed] if listed in added else with_that_work
        if len(candidates) == 1:
            earlier_names[candidates[0]].append(student)
    return {earlier[0]: name for name, earlier in earlier_names.items() if len(earlier) == 1}


def under_new_names(old_rows: Rows, new_rows: Rows, renamed: Mapping[str, str]) -> dict[str, StudentRow]:
    """Return the rows of the last table, as if the students had had their new names then."""
    rows = {}
    for student, row in old_rows.items():
        name = renamed.get(student, student)
        has_the_same_files = student in renamed and _work_in(row) == _work_in(new_rows[name])
        # A hand-in's hash may depend on its student's name.
        rows[name] = row._replace(hand_ins=new_rows[name].hand_ins) if has_the_same_files else row
    return rows


def _work_in(row: StudentRow) -> tuple[list[str], dict[str, str]]:
    """Return when a student has handed in files, and hashes of the answers in them."""
    times = sorted(time for _, time in row.hand_ins)
    return times, {task: cell.account.all_answers for task, cell in row.cells.items()}
