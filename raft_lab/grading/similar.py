"""Find students whose answers are the same apart from names and layout.

Many students write the same short answer. So an answer counts more the fewer students gave it, and exercises to which
two students gave different answers count against a match. One exercise alone is never enough.
"""

import ast
from collections import Counter
from functools import cache
from itertools import combinations
from math import log2

from raft_lab.base.values import Value
from raft_lab.grading.assign import solved
from raft_lab.grading.drafts import given
from raft_lab.grading.register import GRADED
from raft_lab.grading.results import Results
from raft_lab.grading.sandbox.fingerprint import fingerprint

PUBLISHED = "the published solution"
BY_CHANCE = "Equal answers do not prove copying: students who work alone often write the same short answer."
MARGIN = 4  # a match must be 2 ** MARGIN times rarer than one that a student would find in the class by chance


class Equal(Value):
    """How many answers to a task equal the published solution, apart from names, comments and layout.

    Attributes:
        task: the task's name.
        equal: the number of students with such an answer.
        answers: the number of students who answered.
    """

    task: str
    equal: int
    answers: int

    @property
    def length(self) -> str:
        """The length of the published solution in words. Short answers are often equal by chance."""
        lines = [line for line in GRADED[self.task].solution.splitlines() if line.strip()[:1] not in ("", "#")]
        return "1 line" if len(lines) == 1 else f"{len(lines)} lines"

    def __str__(self) -> str:
        if self.equal == 1:
            return f"1 answer equals the published one ({self.length})"
        return f"{self.equal} answers equal the published one ({self.length})"


def same_answers(results: Results) -> list[tuple[list[str], list[str]]]:
    """Return exercises to which several students gave the same answers, and these students. Large groups come first.

    The published solutions count as the answers of another student.
    """
    answers = {PUBLISHED: {name: published(name) for name in results.exercises if name in GRADED}}
    own_work = {one.key: one for one in results.results}.values()  # the members of a group share one key
    answers |= {one.student: {mark.exercise: mark.code for mark in one.marks if mark.code} for one in own_work}
    tried = Counter(name for own in answers.values() for name in own)
    known = Counter(answer for own in answers.values() for answer in own.items())
    found: set[frozenset[tuple[str, str]]] = set()
    for one, other in combinations(answers.values(), 2):
        same = one.items() & other.items()
        rarity = sum(log2(tried[answer[0]] / known[answer]) for answer in same)
        different = len(one.keys() & other.keys()) - len(same)
        if rarity - different >= log2(len(answers)) + MARGIN:
            found.add(frozenset(same))
    alike = [([who for who, own in answers.items() if shared <= own.items()], shared) for shared in found]
    groups: list[tuple[list[str], list[str]]] = []
    for students, shared in sorted(alike, key=lambda group: (-len(group[0]), -len(group[1]), group[0])):
        if not any({*students} <= {*others} for _, others in groups):
            groups.append(([name for name in results.exercises if name in dict(shared)], students))
    return groups


def equal_to_published(results: Results) -> list[Equal]:
    """Count the students' answers that equal the published solution, for each task that has such an answer.

    Unlike `same_answers`, this does not weigh how rare an answer is, so it also shows what most of a class did.
    """
    counts = []
    for task in (name for name in results.exercises if name in GRADED):
        marks = [mark for one in results.results for mark in one.marks if mark.exercise == task and mark.started]
        if equal := sum(mark.code == published(task) for mark in marks):
            counts.append(Equal(task, equal, len(marks)))
    return counts


@cache
def published(task: str) -> str:
    """Return the fingerprint of the published solution."""
    return fingerprint(ast.parse(solved(GRADED[task], given(task)[0])).body[:-1])  # without the check
