"""Name the written questions of an assignment, and put them into the students' notebooks."""

import tomllib
from collections.abc import Mapping, Sequence
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.course.lessons.nbgrader_cells import Json, markdown_cell
from raft_lab.tools.grading.plain_text import without_accidental_markup
from raft_lab.tools.grading.submissions.written_cells import CLOSING_CALL, PLACEHOLDER, answer_cell_of, marker_of

POINTS = 3.0
"""What a written answer is worth, unless the assignment's settings say otherwise."""


def named_questions(asked: Sequence[str], lessons: Sequence[str]) -> dict[str, str]:
    """Return the questions that the option --written asks for, by their names.

    Args:
        asked: the instructor's own questions. An empty text stands for ours, one for each lesson that has one.
        lessons: the names of the assignment's lessons.

    Raises:
        RaftLabError: ours are asked for, but none of the lessons has one.
    """
    questions = {}
    if "" in asked:
        ours = tomllib.loads(Path(__file__).with_name("questions.toml").read_text(encoding="utf-8"))
        questions = {f"why-{lesson[:2]}": ours[lesson[:2]] for lesson in lessons if lesson[:2] in ours}
        if not questions:
            raise RaftLabError('only lessons 01 to 07 have a written question. Add your own: --written "Why …?"')
    own = filter(None, asked)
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
    place = len(cells) - (CLOSING_CALL in "".join(cells[-1]["source"]))
    cells[place:place] = [cell for name, question in questions.items() for cell in _cells_of(name, question)]
    return {**notebook, "cells": cells}


def _cells_of(name: str, question: str) -> list[Json]:
    paragraphs = [
        "## Written question",
        without_accidental_markup(question),
        "Answer in a few sentences, in the cell below. Your instructor reads them, and gives the points.",
        marker_of(name),
    ]
    return [markdown_cell(f"written-{name}", "\n\n".join(paragraphs)), markdown_cell(answer_cell_of(name), PLACEHOLDER)]
