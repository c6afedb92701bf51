"""Build a student's file from answers, without a notebook and without checking them."""

import random
from functools import cache

from course import from_empty
from course.answer_cells import handed_in
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.own_raft import keeping, program
from raft_lab.course.own_raft.later_lessons import why_unfit
from raft_lab.course.own_raft.sections import BY_TASK, OF_THE_RAFT
from raft_lab.course.own_raft.text import layout
from raft_lab.course.progress import answers

TASKS = [section.task for section in OF_THE_RAFT]
"""The tasks of lessons 01 to 05, from which the Raft grows."""
PASSED = Verdict(True, "It passed.", points=5)


def exercise(task):
    return GRADED[task].exercise


@cache
def solution(task):
    return handed_in(GRADED[task], GRADED[task].solution)


def solutions(tasks=TASKS):
    return {task: solution(task) for task in tasks}


def mixture(number):
    """Return a right answer for each task. The first mixtures use each answer once, and the others are random."""
    choice, answers = random.Random(number).choice, {}
    for task in TASKS:
        fitting = [answer for answer in from_empty.right(task).values() if not why_unfit(BY_TASK[task], answer)]
        answers[task] = fitting[number] if number < len(fitting) else choice(fitting)
    return answers


def pass_all(answers_by_task):
    """Let the kernel remember these answers as if they had passed."""
    for task, answer in answers_by_task.items():
        answers.remember(exercise(task), answer, PASSED)


def text_with(answers_by_task, text=None):
    """Return the text of a file that these answers have joined, in this order."""
    text = text or layout.blank()
    for task, answer in answers_by_task.items():
        text = keeping.checked_join(text, BY_TASK[task], _module_of(task, answer)).file
    return text


def file_with(answers_by_task):
    return program.run(text_with(answers_by_task))


def shop_with(answers_by_task):
    return file_with(answers_by_task).defined("MyShop")


@cache
def whole_text():
    """Return the file of a student who has our solutions for lessons 01 to 05."""
    return text_with(solutions())


@cache
def _module_of(task, answer):
    return answers.module_for(keeping.item_of(BY_TASK[task]), answer)
