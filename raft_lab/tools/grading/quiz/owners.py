"""Which student a sheet was made for.

A student's puzzles follow from one identity: the email address, else an ID, else the name. Other rows of the class list
do not matter. A later list may have more columns, so a student is also recognized by the other identities. If it lacks
the one from which the puzzles follow, the quiz's handout tells which other identities that student had.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_whole
from raft_lab.course.quiz.codes import codes_in
from raft_lab.tools.grading.classroom.class_list import ClassList
from raft_lab.tools.grading.quiz.secret import Secret
from raft_lab.tools.grading.submissions.names import plain

SHEETS = "students"
HANDOUT = "handout.csv"


class Owners:
    """The students on a class list, and the tags by which the codes of a quiz name them.

    Args:
        class_list: the students.
        secret: the secret of the quiz.
        folder: the folder of the quiz, which may have a handout and sheets.

    Attributes:
        secret: that secret.
        found_by_handout: the students who got their sheets under an address, ID or name that is not on this list.

    Raises:
        RaftLabError: nothing on the list tells two students apart.
    """

    def __init__(self, class_list: ClassList, secret: Secret, folder: Path | None = None) -> None:
        self.secret = secret
        self.found_by_handout: list[str] = []
        all_tags = {student: _tags_of(student, class_list, secret) for student in class_list.people}
        self._tags = {student: tags[0] for student, tags in all_tags.items()}
        self._students = _without_ambiguous((tag, student) for student, tags in all_tags.items() for tag in tags)
        self._students |= _by_main_tag(self._tags)
        if folder:
            self._learn_from(dict(_handed_out(folder, secret)))

    def tag_of(self, student: str) -> str:
        """Return the tag from which a student's puzzles follow."""
        return self._tags[student]

    def student_with(self, tag: str) -> str | None:
        """Return the student whom a tag stands for, or None if that student is not on the list."""
        return self._students.get(tag)

    def remarks(self) -> Iterator[str]:
        """Yield what the instructor should know about the class list."""
        if self.found_by_handout:
            yield (
                "These students got their sheets under an address or ID that is not on this class list. "
                f"Their names or other IDs in {HANDOUT} identify them: {', '.join(self.found_by_handout)}."
            )

    def _learn_from(self, handed_out: dict[str, list[str]]) -> None:
        """Give each student the sheet that was handed out, if just one sheet and one student fit each other."""
        with_known_sheet = {student: tag for tag in handed_out if (student := self.student_with(tag))}
        fitting = _without_ambiguous(
            (tag, student)
            for tag, other_tags in handed_out.items()
            for student in map(self.student_with, other_tags)
            if student and tag not in self._students
        )
        for student, tag in _without_ambiguous((student, tag) for tag, student in fitting.items()).items():
            if student not in with_known_sheet:
                self._students[tag] = student
                self._tags[student] = tag
                self.found_by_handout.append(student)
        self._tags |= with_known_sheet


def _without_ambiguous(pairs: Iterable[tuple[str, str]]) -> dict[str, str]:
    """Return pairs as a dictionary. Leave out the keys that come with different values."""
    values: defaultdict[str, set[str]] = defaultdict(set)
    for key, value in pairs:
        values[key].add(value)
    return {key: found.pop() for key, found in values.items() if len(found) == 1}


def _by_main_tag(tags: dict[str, str]) -> dict[str, str]:
    students: dict[str, str] = {}
    for student, tag in tags.items():
        first = students.setdefault(tag, student)
        if first != student:
            raise RaftLabError(
                f"{first} and {student} would get the same puzzles. "
                "Give them different values in a column called Email or ID"
            )
    return students


def _handed_out(folder: Path, secret: Secret) -> Iterator[tuple[str, list[str]]]:
    """Yield the tag on each sheet, and all tags of its student in the handout. Skip what is missing or damaged."""
    try:
        handout = ClassList(folder / HANDOUT)
    except (OSError, RaftLabError):
        return
    for student, row in handout.rows.items():
        try:
            codes = codes_in(read_whole(folder / SHEETS / handout.by_title(row)["file"]))
        except (KeyError, OSError, Unreadable):
            continue
        if codes and secret.has_sealed(codes[0]):
            yield codes[0].owner, _tags_of(student, handout, secret)


def _tags_of(student: str, class_list: ClassList, secret: Secret) -> list[str]:
    """Return a tag for each identity, the most lasting first. Moodle's numbers change with each assignment."""
    ids = class_list.own_ids(student)
    addresses = [text for text in ids if "@" in text]
    others = [text for text in ids if "@" not in text]
    words = re.split(r"[\s,]+", class_list.people[student].name)
    name = " ".join(sorted(filter(None, map(plain, words))))
    identities = [*(f"id {text}" for text in addresses + others), f"name {name}"]
    return [secret.owner_tag(identity) for identity in identities]
