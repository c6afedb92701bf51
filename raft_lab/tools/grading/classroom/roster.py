"""Decide which student on the class list each submission belongs to, and who handed in nothing."""

import copy
import html
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from raft_lab.tools.grading.classroom.class_list import NUMBER_COLUMNS, ClassList, Platform, Row, comparable_id
from raft_lab.tools.grading.classroom.name_order import without_suffixes
from raft_lab.tools.grading.classroom.tables import restored_id
from raft_lab.tools.grading.submissions.names import fits_damaged, may_be_called, plain, resembles, student_of

_GROUP_NAME = re.compile(r"(project|lab)?[ _]?(group|team|gruppe)[ _]?(\d+|[a-z])", re.IGNORECASE)
_VERSION = re.compile(r"0?\d")  # the number in ada_2 is not an ID


class _NameAndId(NamedTuple):
    """The two parts of a submission's name such as leekim_1237, or "Kate Lee_kl@uni.edu"."""

    name: str
    id: str

    @classmethod
    def parse(cls, text: str) -> "_NameAndId | None":
        match = re.fullmatch(r"(.+?)_(\d+|\S+@\S+)", text)
        return cls(*match.groups()) if match else None

    def __str__(self) -> str:
        return f"{self.name}_{self.id}"

    @property
    def platform(self) -> Platform:
        """The platform that writes names like this one: leekim_99 is Canvas's, and "Lee Kim_99" is Moodle's."""
        text = str(self)
        return Platform.CANVAS if text == text.lower() and " " not in text else Platform.MOODLE

    @property
    def is_from_gradescope(self) -> bool:
        """Whether this is like "Kate Lee_kl@uni.edu". In kate_kl@uni.edu, the underscore is part of an address."""
        return "@" in self.id and " " in self.name


class Roster(ClassList):
    """A class list that can match the names of submissions with its students. See `ClassList` for what it has read."""

    def __init__(self, path: Path, table: list[Row] | None = None, encoding: str = "") -> None:
        super().__init__(path, table, encoding)
        self._by_spelling = self._spelled({student: self.names_of(student) for student in self.people})
        # These spellings count only if they are nobody's name on the list.
        short_names = {student: {without_suffixes(self._name_as_listed(row))} for student, row in self.rows.items()}
        self._by_other_spelling = self._spelled_otherwise(short_names)
        self._by_id: dict[str, list[str]] = {}
        for student, person in self.people.items():
            for identifier in set(map(comparable_id, person.ids)):
                self._by_id.setdefault(identifier, []).append(student)
        self._by_platforms_number: dict[str, list[str]] = {}
        if title := NUMBER_COLUMNS.get(self.platform):
            for student, row in self.rows.items():
                number = re.sub(r"^\D+", "", row[self.titles.index(title)])  # Moodle writes "Participant 501"
                self._by_platforms_number.setdefault(number, []).append(student)
        # Submissions that have the name of a listed student but are someone else's, each with that student; see `among`
        self._namesakes: dict[str, str] = {}

    def names_of(self, student: str) -> set[str]:
        """Return a student's label and name. Platforms name files after the list, where a suffix may be elsewhere."""
        return {student, self.people[student].name, self._name_as_listed(self.rows[student])}

    def with_earlier_names(self, names: Mapping[str, set[str]]) -> "Roster":
        """Return a class list on which students also match these names, unless another student now has one of them."""
        roster = copy.copy(self)
        roster._by_other_spelling = self._by_other_spelling | self._spelled_otherwise(names)
        return roster

    def _spelled_otherwise(self, names: Mapping[str, set[str]]) -> dict[str, list[str]]:
        return self._spelled({student: own - self.names_of(student) for student, own in names.items()})

    def _spelled(self, names: Mapping[str, set[str]]) -> dict[str, list[str]]:
        """Return the students by each way in which a file may spell one of their names."""
        by_spelling: dict[str, list[str]] = {}
        for student, own in names.items():
            ids = self.people[student].ids
            for spelling in {spelling for name in own for spelling in may_be_called(name, *ids)}:
                by_spelling.setdefault(spelling, []).append(student)
        return by_spelling

    # Matching one name

    def students_called(self, name: str) -> list[str]:
        """Return the students who match a name, an ID, an email address or the name of a submission.

        A submission such as leekim_1237 has a name and a number. It matches a student who has both. Otherwise, the
        number decides if it is one of the list's IDs. The name alone decides last. A number never gives
        one student the work that has exactly the name of another.
        """
        if name in self.rows:
            return [name]
        filed_as = _filed_as(name)
        if filed_as in self._namesakes:
            return []
        if students := self._exactly(filed_as):
            return students
        if name_and_id := _NameAndId.parse(filed_as):
            return self._by_name_and_id(name_and_id)
        return self._with_id(filed_as) or self._despite_damage(filed_as)

    def listed_as(self, name: str) -> str:
        """Return the name on the list for a submission, or its own name if it does not match exactly one student."""
        students = self.students_called(name)
        return students[0] if len(students) == 1 else name

    def cells(self, name: str, column: str) -> list[str]:
        """Return what a column says about the student of a submission, or about each member of its group."""
        if column not in self.titles:
            return []
        position = self.titles.index(column)
        return [row[position] for student in self.owners(name) for row in self.all_rows[student]]

    def _by_name_and_id(self, submission: _NameAndId) -> list[str]:
        """Return the students who match a submission that has both a name and an ID."""
        is_group = bool(self._members(str(submission)) or _GROUP_NAME.fullmatch(submission.name))
        if is_group:
            return []  # the number is only that of the member who handed in
        by_id = self._with_id_of(submission)
        if self._is_decided_by_id(submission):
            if not by_id:
                return list(filter(self.is_unknown_to_platform, self._exactly(submission.name)))
            if self.is_worksheet and self.groups:  # the number may be that of a group which has a new name
                by_id = [student for student in by_id if self._resembles(student, submission.name)]
            return [] if self._contradiction(submission) else by_id
        # The number may be from another system and equal an ID by chance, so the name must not contradict it.
        by_name = self._exactly(submission.name) or self._despite_damage(submission.name)
        if by_name:
            by_both = [student for student in by_name if student in by_id]
            return by_both if by_both else by_name  # the ID can only choose among students with this name
        return [student for student in by_id if self._resembles(student, submission.name)]

    def _resembles(self, student: str, name: str) -> bool:
        return resembles(self.people[student].name, name) or student in self._exactly(name)

    def _is_decided_by_id(self, submission: _NameAndId) -> bool:
        """Return whether only a student with the submission's ID can match it, even if another has its name."""
        if self._has_number_of_this_platform(submission):
            return True  # on the list's own platform, another number means another student with that name
        if submission.is_from_gradescope:
            return bool(self._with_id_of(submission))  # an email address decides only if it is on the list
        return False

    def _has_number_of_this_platform(self, submission: _NameAndId) -> bool:
        return submission.platform is self.platform and submission.id.isdigit()

    def _with_id_of(self, submission: _NameAndId) -> list[str]:
        """Return the students who have the submission's ID. A platform's own number counts only in its own column."""
        if not self._has_number_of_this_platform(submission):
            return self._with_id(submission.id)
        return list(self._by_platforms_number.get(submission.id, ()))

    def _contradiction(self, submission: _NameAndId) -> str:
        """Return a sentence if a submission has the name of one student on the list and the ID of another, or ''."""
        by_name = self._exactly(submission.name)
        by_id = self._with_id_of(submission)
        if not by_name or not by_id or set(by_name) & set(by_id):
            return ""
        return f"{submission} has the name of {' and '.join(by_name)}, but the ID of {' and '.join(by_id)}."

    def _exactly(self, text: str) -> list[str]:
        """Return the students who have this name or ID, apart from accents, punctuation and the order of words."""
        spelling = plain(text)
        return list(self._by_spelling.get(spelling) or self._by_other_spelling.get(spelling, []))

    def _with_id(self, text: str) -> list[str]:
        """Return the students who have this ID in any column."""
        return list(self._by_id.get(comparable_id(restored_id(text)), ()))

    def _despite_damage(self, name: str) -> list[str]:
        """Return the students whose names on the list are this one, apart from letters that were lost."""
        if name.isascii():
            return []
        return [student for student, person in self.people.items() if fits_damaged(person.name, name)]

    def _members(self, name: str) -> list[str]:
        """Return the members of the group after which a submission is named, or an empty list."""
        filed_as = _filed_as(name)
        without_id = re.sub(r"_\d+$", "", filed_as)
        for text in (plain(without_id), plain(filed_as)):  # a final number may be a member's ID, or the group's own
            matching = [members for group, members in self.groups.items() if text in _names_in_files(group)]
            if len(matching) == 1:
                return matching[0]
        return []

    def owners(self, name: str, group_work: bool = False) -> list[str]:
        """Return the students on the list who get the points of a submission.

        These are the members of the group after which it is named, or its one student. With `group_work`, they are all
        members of that student's group.
        """
        students = self.students_called(name)
        if len(students) != 1:
            return self._members(name)
        if group_work:
            for members in self.groups.values():
                if students[0] in members:
                    return members
        return students

    # Matching all submissions

    def among(self, names: Iterable[str]) -> "Roster":
        """Return the class list for these submissions, on which no student gets the work of a namesake.

        If several IDs of one platform match a student, only the one that is on the list still matches.
        """
        roster = copy.copy(self)
        roster._namesakes = dict(self._namesakes)
        for (student, _), submissions in self._by_student_and_platform(names).items():
            numbers = {str(submission).rpartition("_")[2] for submission in submissions}
            if len(numbers) == 1:  # they are all from the same person
                continue
            for submission in submissions:
                has_the_students_id = student in self._with_id_of(submission) + self._exactly(str(submission))
                if not has_the_students_id:
                    roster._namesakes[str(submission)] = student
        return roster

    def _by_student_and_platform(self, names: Iterable[str]) -> dict[tuple[str, Platform], set[_NameAndId]]:
        """Group the submissions that have an ID and match exactly one student."""
        groups = defaultdict(set)
        for name in names:
            students = self.students_called(name)
            submission = _NameAndId.parse(_filed_as(name))
            if submission and len(students) == 1 and not _VERSION.fullmatch(submission.id):
                groups[students[0], submission.platform].add(submission)
        return groups

    def doubts(self, names: Iterable[str]) -> Iterator[str]:
        """Yield remarks about submissions whose name and ID do not agree with the list, and say who gets the points."""
        for name in names:
            filed_as = _filed_as(name)
            submission = _NameAndId.parse(filed_as)
            if student := self._namesakes.get(filed_as):
                yield (
                    f"{name} counts for nobody: submissions with different IDs have the name of {student}, "
                    "and this ID is not in that student's row."
                )
            elif submission and (contradiction := self._contradiction(submission)):
                owners = " and ".join(self.owners(name)) or "nobody"
                yield f"{contradiction} It counts for {owners}. Check the IDs on the class list."

    def matched_by_id(self, names: Iterable[str]) -> dict[str, str]:
        """Return the submissions that match a student who has another name on the list, each with that student."""
        matches = {}
        for name in names:
            student = self.listed_as(name)
            without_id = name.rpartition("_")[0]
            matches_by_name = any(student in self._by_spelling.get(plain(text), ()) for text in (name, without_id))
            if student != name and not matches_by_name:
                matches[name] = student
        return matches

    # Feedback

    def is_group_with_number(self, name: str) -> bool:
        """Return whether a submission is named like Moodle's "Team 1_7": a group on the list, and then its number."""
        submission = _NameAndId.parse(name)
        if not (submission and submission.id.isdigit()) or self.students_called(name):
            return False
        return any(plain(submission.name) in _names_in_files(group) for group in self.groups)

    def moodle_folder(self, student: str) -> str:
        """Return the name of the folder by which Moodle knows a student of its grading worksheet."""
        participant = re.sub(r"\D", "", self.rows[student][self.titles.index("identifier")])
        name = " ".join(re.findall(r"[^\W_]+", student))[:50]  # Moodle expects the number after the first underscore
        return f"{name}_{participant}_assignsubmission_file_"


def _filed_as(name: str) -> str:
    """Return the student's name and ID in a name that a platform has made. Return any other name unchanged."""
    return student_of(name, lessons=())


def _names_in_files(group: str) -> tuple[str, ...]:
    """Return the possible names of a group's files, as `plain` writes them."""
    if group.isdigit():
        return group, f"group{group}"
    return plain(group), plain(html.escape(group, quote=False))  # Moodle turns R&D into Ramp;D
