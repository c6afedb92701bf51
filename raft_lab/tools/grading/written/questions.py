"""Name the written questions of an assignment, and put them into the students' notebooks."""

import tomllib
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.course.copies.assigned import HAND_IN_CELL
from raft_lab.course.copies.notebook_files import Json, markdown_cell, source_of
from raft_lab.tools.grading.plain_text import without_accidental_markup
from raft_lab.tools.grading.submissions.written_cells import (
    CLOSING_CALL,
    HEADING,
    INSTRUCTION,
    PLACEHOLDER,
    answer_cell_of,
    marker_of,
    question_cell_of,
)

POINTS = 3.0
"""What a written answer is worth, unless the assignment's settings say otherwise."""


class OurQuestion(NamedTuple):
    """A question of ours, with what only instructors may see.

    Attributes:
        question: what students are asked.
        answer: an answer that earns all points.
        points: the parts of an answer that earn one point each.
        formerly: the words in which earlier versions asked it. Their assignments keep these.
    """

    question: str
    answer: str
    points: list[str]
    formerly: Sequence[str] = ()


def our_question(text: str) -> OurQuestion | None:
    """Return our question with this text. One that an instructor has written or changed has no model answer."""
    return next((ours for ours in _our_questions().values() if text in (ours.question, *ours.formerly)), None)


def _our_questions() -> dict[str, OurQuestion]:
    """Return our questions by the numbers of their lessons."""
    saved = tomllib.loads(Path(__file__).with_name("questions.toml").read_text(encoding="utf-8"))
    return {lesson: OurQuestion(**fields) for lesson, fields in saved.items()}


def named_questions(asked: Sequence[str], lessons: Sequence[str], saved: Collection[str] = ()) -> dict[str, str]:
    """Return the questions that the option --written asks for, by their names.

    Args:
        asked: the instructor's own questions, or the names of ours, such as "why-01". An empty text stands for
            ours, one for each lesson that has one.
        lessons: the names of the assignment's lessons.
        saved: the questions that the assignment has already. One of ours keeps the words that it has there.

    Raises:
        RaftLabError: ours are asked for, but none of the lessons has one.
    """
    ours = {
        number: next((text for text in one.formerly if text in saved), one.question)
        for number, one in _our_questions().items()
    }
    offered = {f"why-{lesson[:2]}": ours[lesson[:2]] for lesson in lessons if lesson[:2] in ours}
    if "" in asked and not offered:
        raise RaftLabError('only lessons 01 to 07 have a written question. Add your own: --written "Why …?"')
    questions = {name: text for name, text in offered.items() if name in asked or "" in asked}
    own = [text for text in asked if text and text not in offered]
    return questions | {f"written-{number}": question for number, question in enumerate(own, start=1)}


def questions_by_lesson(questions: Mapping[str, str], lessons: Sequence[str]) -> dict[str, dict[str, str]]:
    """Return each lesson's questions. "why-02" belongs to lesson 02, and any other question to the last lesson."""
    by_lesson: dict[str, dict[str, str]] = {}
    for name, question in questions.items():
        lesson = next((lesson for lesson in lessons if name == f"why-{lesson[:2]}"), lessons[-1])
        by_lesson.setdefault(lesson, {})[name] = question
    return by_lesson


def with_questions(notebook: Json, questions: Mapping[str, str]) -> Json:
    """Return a lesson with two more cells for each question. They stand before its closing cell, if it has one."""
    cells = list(notebook["cells"])
    is_closed = cells[-1].get("id") == HAND_IN_CELL or CLOSING_CALL.search(source_of(cells[-1]))
    closing = [cells.pop()] if is_closed else []
    for name, question in questions.items():
        cells += _cells_of(name, question)
    return {**notebook, "cells": cells + closing}


def _cells_of(name: str, question: str) -> list[Json]:
    text = "\n\n".join([HEADING, without_accidental_markup(question), INSTRUCTION, marker_of(name)])
    return [markdown_cell(question_cell_of(name), text), markdown_cell(answer_cell_of(name), PLACEHOLDER)]
