"""Bring in a newer class list without losing a student.

A student who has left keeps a row. So the student's quiz, corrections and extensions still have an owner, and the
student's group keeps what the student handed in. The same rule lets an instructor grade one section at a time.
"""

from pathlib import Path
from typing import NamedTuple

from raft_lab.tools.grading.classroom.class_list import Row
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.classroom.tables import as_csv, in_utf_8, is_utf_8
from raft_lab.tools.grading.earlier_readings import misread_name


class NewerList(NamedTuple):
    """A newer class list, followed by the students whom only the older one has.

    Attributes:
        roster: all these students.
        content: their list as a file.
        kept: the students whom only the older list has.
        added: those whom only the newer list has.
        renamed: the new name of each student whose name has changed, by the old one.
    """

    roster: Roster
    content: bytes
    kept: list[str]
    added: list[str]
    renamed: dict[str, str]


def merged(old: Roster, file: Path, encoding: str = "") -> NewerList:
    """Read a newer class list, and add the students whom it lacks."""
    new = Roster(file, encoding=encoding)
    same = _same_students(old, new)
    if encoding and not is_utf_8(file.read_bytes()):
        same = _misread_students(old, new, encoding) | same
    kept = [student for student in old.rows if student not in same]
    added = [student for student in new.rows if student not in same.values()]
    renamed = {before: now for before, now in same.items() if old.people[before].name != new.people[now].name}
    if not kept:
        return NewerList(new, in_utf_8(file, encoding), kept, added, renamed)
    table = new.table + [_in_new_columns(row, student, old, new) for student in kept for row in old.all_rows[student]]
    content = as_csv(table, formulas=True).encode("utf-8-sig")  # the platform must get its own cells back unchanged
    return NewerList(Roster(file, table, encoding), content, kept, added, renamed)


def _same_students(old: Roster, new: Roster) -> dict[str, str]:
    """Pair the students of two lists by their IDs, and the rest by their names. Two students may share a name."""
    by_id = {identifier: student for student in new.rows for identifier in new.own_ids(student)}
    same = {student: by_id[one] for student in old.rows for one in old.own_ids(student) if one in by_id}
    paired_by_id = set(same.values())
    for student, person in old.people.items():
        for name in (person.name, *person.ids):
            if matches := [other for other in new.students_called(name) if other not in paired_by_id]:
                same.setdefault(student, matches[0])
    return same


def _misread_students(old: Roster, new: Roster, encoding: str) -> dict[str, str]:
    """Pair the students whose names differ only because version 1 has read the older list as Windows-1252."""
    misread = {misread_name(student, encoding): student for student in new.rows}
    return {student: misread[student] for student in old.rows if student in misread}


def _in_new_columns(row: Row, student: str, old: Roster, new: Roster) -> Row:
    """Return a row of the older list in the columns of the newer one. The name and address may need other columns."""
    cells, person = old.by_title(row), old.people[student]
    moved = [cells.get(title, "") for title in new.titles]
    if {new.titles[column] for column in new.name_columns} != {old.titles[column] for column in old.name_columns}:
        for column in new.name_columns:
            moved[column] = person.name if column == new.name_columns[-1] else ""
    for column in new.id_columns:
        if not moved[column] and any("@" in other[column] for other in new.rows.values()):
            moved[column] = next((text for text in person.ids if "@" in text), "")
    return moved
