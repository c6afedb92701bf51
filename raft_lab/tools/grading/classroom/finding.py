"""Find the student whom an instructor means by a name, a first name, an ID or an email address."""

import re
from collections.abc import Collection
from difflib import SequenceMatcher

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.submissions.names import may_be_called, plain

_MAX_SUGGESTIONS = 3
_MAX_NAMESAKES_NAMED = 8
_MIN_SIMILARITY = 0.6


def find_student(asked: str, roster: Roster | None, others: Collection[str] = ()) -> str:
    """Return the name under which a student appears in the table.

    Args:
        asked: what the instructor wrote.
        roster: the class list, if there is one.
        others: further names in the table, such as those of submissions that match nobody on the list.

    Raises:
        RaftLabError: no student matches, or several do. The message has whole sentences, and suggests names.
    """
    students = students_meant(asked, roster, others)
    if len(students) == 1:
        return students[0]
    if students:
        names = listed([_described(student, roster) for student in students], _MAX_NAMESAKES_NAMED)
        raise RaftLabError(f'Several students are called "{asked}": {names}. Use a full name, ID or email address.')
    message = f'No student is called "{asked}".'
    if similar := similar_students(asked, roster, others):
        message += f" Did you mean {' or '.join(_described(student, roster) for student in similar)}?"
    raise RaftLabError(message)


def students_meant(asked: str, roster: Roster | None, others: Collection[str] = ()) -> list[str]:
    """Return the students with this whole name or ID. If there are none, return those whose names have its words."""
    if roster and (on_the_list := roster.students_called(asked)):
        return on_the_list
    if asked in others:
        return [asked]
    everyone = _everyone(roster, others)
    spellings = may_be_called(asked)
    if by_whole_name := [student for student in everyone if spellings & _spellings(student, roster)]:
        return by_whole_name
    words = _words(asked)
    return [student for student in everyone if words and words <= _words(_name(student, roster))]


def similar_students(asked: str, roster: Roster | None, others: Collection[str] = ()) -> list[str]:
    """Return the students whose names or IDs are closest to a misspelled one."""
    similarity = {}
    for student in _everyone(roster, others):
        spellings = _spellings(student, roster) | _words(_name(student, roster))
        similarity[student] = max((_similarity(plain(asked), spelling) for spelling in spellings), default=0.0)
    best = max([_MIN_SIMILARITY, *similarity.values()])
    return [student for student in similarity if similarity[student] == best][:_MAX_SUGGESTIONS]


def lasting_name(student: str, roster: Roster | None) -> str:
    """Return what to save for a student, so that `find_student` still finds that student after a namesake enrolls."""
    if roster and student in roster.people:
        addresses_first = sorted(roster.people[student].ids, key=lambda text: "@" not in text)
        return next((text for text in addresses_first if roster.students_called(text) == [student]), student)
    return student


def _similarity(typed: str, spelling: str) -> float:
    if sorted(typed) == sorted(spelling):  # difflib rates swapped letters too low in a short name
        return 1.0
    return SequenceMatcher(None, typed, spelling).ratio()


def _everyone(roster: Roster | None, others: Collection[str]) -> list[str]:
    return sorted({*roster.rows, *map(roster.listed_as, others)} if roster else others)


def _name(student: str, roster: Roster | None) -> str:
    return roster.people[student].name if roster and student in roster.people else student


def _words(name: str) -> set[str]:
    return {plain(word) for word in re.split(r"[\s,_-]+", name)} - {""}


def _spellings(student: str, roster: Roster | None) -> set[str]:
    """Return a student's whole names and IDs, as `plain` writes them. A name such as turingalan_1235 has both."""
    if roster and student in roster.people:
        return may_be_called(roster.people[student].name, *roster.people[student].ids)
    name, _, number = student.rpartition("_")
    return {plain(student), plain(name), plain(number)} - {""}


def _described(student: str, roster: Roster | None) -> str:
    identifier = lasting_name(student, roster)
    return student if identifier in student else f"{student} ({identifier})"
