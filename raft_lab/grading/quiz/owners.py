"""Which student a sheet was made for.

A student's puzzles follow from one identity: the email address, else an ID, else the name. Other rows of the class list
do not matter. The list that is used for grading may have more columns, so a student is also recognized by the others.
"""

import re
from collections import defaultdict

from raft_lab.base.errors import RaftLabError
from raft_lab.grading.class_list import ClassList
from raft_lab.grading.names import plain
from raft_lab.grading.quiz.secret import Secret


class Owners:
    """The students on a class list, and the tags by which the codes of a quiz name them.

    Raises:
        RaftLabError: nothing on the list tells two students apart.
    """

    def __init__(self, class_list: ClassList, secret: Secret) -> None:
        self._tags = {
            student: [secret.owner_tag(identity) for identity in _identities(class_list, student)]
            for student in class_list.people
        }
        sharing: defaultdict[str, set[str]] = defaultdict(set)
        for student, tags in self._tags.items():
            for tag in tags:
                sharing[tag].add(student)
        self._students = {tag: students.pop() for tag, students in sharing.items() if len(students) == 1}

        by_main_tag: dict[str, str] = {}
        for student in self._tags:
            first = by_main_tag.setdefault(self.tag_of(student), student)
            if first != student:
                raise RaftLabError(
                    f"{first} and {student} would get the same puzzles. "
                    "Give each of them an own value in a column called Email or ID"
                )
        self._students |= by_main_tag

    def tag_of(self, student: str) -> str:
        """Return the tag for a new sheet of a student."""
        return self._tags[student][0]

    def student_with(self, tag: str) -> str | None:
        """Return the student whom a tag stands for, or None if that student is not on the list."""
        return self._students.get(tag)


def _identities(class_list: ClassList, student: str) -> list[str]:
    """Return all that identifies a student, the most lasting first. Moodle's numbers change with each assignment."""
    ids = class_list.own_ids(student)
    addresses = [text for text in ids if "@" in text]
    others = [text for text in ids if "@" not in text]
    words = re.split(r"[\s,]+", class_list.people[student].name)
    name = " ".join(sorted(filter(None, map(plain, words))))
    return [*(f"id {text}" for text in addresses + others), f"name {name}"]
