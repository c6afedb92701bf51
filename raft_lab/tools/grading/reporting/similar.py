"""Find students whose answers are the same apart from comments, layout and the names of variables.

Many students write the same short answer. So an answer counts more the fewer students gave it, and exercises to which
two students gave different answers count against a match. One exercise alone is never enough, except for a capstone
that has earned most of its points.
"""

import ast
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import field
from functools import lru_cache
from itertools import chain, combinations
from math import fsum, log2
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.base.words import counted, inflected
from raft_lab.course.declarations.answer_cells import between
from raft_lab.tools.grading.marks.drafts import earlier, handed_out
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.results import Mark, Results
from raft_lab.tools.grading.sandbox.fingerprint import fingerprint

PUBLISHED = "the published solution"
MODEL = "your model solution"  # of an instructor's own task
BY_CHANCE = "Equal answers do not prove copying: students who work alone often write the same short answer."
MARGIN = 4  # a match must be 2 ** MARGIN times rarer than one that a student would find in the class by chance

Answers = frozenset[tuple[str, str]]  # pairs of an exercise and the fingerprint of an answer to it


class SameAnswers(NamedTuple):
    """Several students who gave the same answers to these exercises. One of them may be `PUBLISHED` or `MODEL`."""

    exercises: list[str]
    students: list[str]


class Equal(Value):
    """How many answers to a task equal the published solution, apart from comments, layout and variables' names.

    Attributes:
        task: the task's name.
        equal: the number of students with such an answer.
        answers: the number of students who answered.
        course: the course that has the task. For an instructor's own task, its model solution is compared.
    """

    task: str
    equal: int
    answers: int
    course: Course = field(default=OURS, compare=False, repr=False)

    @property
    def is_published(self) -> bool:
        """Whether students could have read the solution."""
        return self.course.tasks[self.task].is_ours

    @property
    def length(self) -> str:
        """The length of the published solution in words. Short answers are often equal by chance."""
        lines = [line.strip() for line in self.course.tasks[self.task].solution.splitlines()]
        count = sum(1 for line in lines if line and not line.startswith("#"))
        return f"{count} {inflected(count, 'line')}"

    def __str__(self) -> str:
        solution = "the published one" if self.is_published else MODEL
        return f"{counted(self.equal, 'answer equals', 'answers equal')} {solution} ({self.length})"


def same_answers(results: Results) -> list[SameAnswers]:
    """Return the groups of students who gave the same rare answers. Large groups come first.

    The published solutions count as the answers of another student, and so do an instructor's model solutions.
    """
    answers = _answers_by_student(results)
    matches = []
    for shared in _unlikely_matches(list(answers.values())) | _shared_capstones(results, answers):
        shared_exercises = {exercise for exercise, _ in shared}
        exercises = [exercise for exercise in results.exercises if exercise in shared_exercises]
        students = [student for student, own in answers.items() if shared <= own]
        matches.append(SameAnswers(exercises, students))
    matches.sort(key=lambda match: (-len(match.students), -len(match.exercises), match.students))
    return _without_subgroups(matches)


def _without_subgroups(matches: Sequence[SameAnswers]) -> list[SameAnswers]:
    """Leave out each match whose students are all part of one earlier match."""
    groups: list[SameAnswers] = []
    for match in matches:
        is_part_of_a_group = any(set(match.students) <= set(group.students) for group in groups)
        if not is_part_of_a_group:
            groups.append(match)
    return groups


def _answers_by_student(results: Results) -> dict[str, Answers]:
    course = results.course
    tasks = [course.tasks[name] for name in results.exercises if name in course.tasks]
    answers = {PUBLISHED: frozenset((task.name, published(task.name, course)) for task in tasks if task.is_ours)}
    if own := frozenset((task.name, published(task.name, course)) for task in tasks if not task.is_ours):
        answers[MODEL] = own
    by_key = {result.key: result for result in results.results}  # the members of a group share a key, and count once
    for result in by_key.values():
        answers[result.student] = frozenset(
            (mark.exercise, _code_of(mark, course)) for mark in result.marks if mark.code
        )
    return answers


def _unlikely_matches(everyone: Sequence[Answers]) -> set[Answers]:
    """Return what two students have in common, for each pair with more than chance can explain.

    The evidence is counted in bits. An answer that one student in 2 ** n gave adds n bits, and each exercise with
    different answers takes away one.
    """
    with_answer = Counter(chain.from_iterable(everyone))
    with_exercise = Counter(exercise for exercise, _ in with_answer.elements())
    needed_bits = log2(len(everyone)) + MARGIN
    bits = {answer: log2(with_exercise[answer[0]] / count) for answer, count in with_answer.items()}
    answered = {answers: frozenset(dict(answers)) for answers in everyone}
    matches = set()
    for first, second in combinations(everyone, 2):
        same = first & second
        rarity_bits = fsum(bits[answer] for answer in same)
        different_count = len(answered[first] & answered[second]) - len(same)
        if rarity_bits - different_count >= needed_bits:
            matches.add(same)
    return matches


def _shared_capstones(results: Results, answers: Mapping[str, Answers]) -> set[Answers]:
    """Return each capstone that several students share, if it is too far along to be equal by chance."""
    course = results.course
    capstones = {name for name, task in course.tasks.items() if task.is_capstone}
    marks = [mark for result in results.results for mark in result.marks if mark.exercise in capstones]
    long_answers = {(mark.exercise, _code_of(mark, course)) for mark in marks if mark.points > mark.max_points / 2}
    with_answer = Counter(chain.from_iterable(answers.values()))
    return {frozenset([answer]) for answer in long_answers if with_answer[answer] > 1}


def equal_to_published(results: Results) -> list[Equal]:
    """Count the students' answers that equal the published solution, for each task that has such an answer.

    Unlike `same_answers`, this does not weigh how rare an answer is, so it also shows what most of a class did.
    """
    started = [mark for result in results.results for mark in result.marks if mark.started]
    course = results.course
    counts = []
    for task in results.exercises:
        if task not in course.tasks:  # a level has no published solution
            continue
        codes = [_code_of(mark, course) for mark in started if mark.exercise == task]
        if equal := codes.count(published(task, course)):
            counts.append(Equal(task, equal, len(codes), course))
    return counts


def _code_of(mark: Mark, course: Course) -> str:
    """Return the fingerprint of an answer. A solution that was published earlier counts as today's."""
    is_published = mark.code in map(_fingerprint_of, earlier(mark.exercise, "solutions"))
    return published(mark.exercise, course) if is_published else mark.code


def published(task: str, course: Course = OURS) -> str:
    """Return the fingerprint of the published solution, or of an instructor's model solution."""
    return _fingerprint_of(between(handed_out(task, course).answer_cell, course.tasks[task].solution))


@lru_cache(maxsize=256)
def _fingerprint_of(cell: str) -> str:
    definitions = [node for node in ast.parse(cell).body if not isinstance(node, ast.Expr)]  # no check and no print
    return fingerprint(definitions)
