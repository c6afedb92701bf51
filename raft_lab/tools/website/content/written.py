"""The written questions of an assignment. On a lesson's page, a field takes the place of the cell for each answer."""

from collections.abc import Sequence
from typing import Any

from raft_lab.course.copies.notebook_files import Json, markdown_cell, source_of
from raft_lab.tools.grading.submissions.written_cells import (
    INSTRUCTION,
    PLACEHOLDER,
    answer_cell_of,
    question_cell_of,
    written_answers,
)

_INSTRUCTION_ON_A_PAGE = "Answer in a few sentences. Your instructor reads them, and gives the points."


def with_cells_for_answers(notebook: Json) -> Json:
    """Return a notebook in which each question and its answer have the ids by which the page's scripts know them.

    An instructor who edits the students' copy can lose an id by pasting the cell, or can delete the answer's cell.
    """
    cells = list(notebook["cells"])
    ids = {cell.get("id") for cell in cells}
    for place, cell in reversed(list(enumerate(cells))):
        name = _question_of(cell)
        if not name or cell.get("id") == answer_cell_of(name):
            continue
        if question_cell_of(name) not in ids:
            cells[place] = {**cell, "id": question_cell_of(name)}
        if answer_cell_of(name) not in ids:
            if place + 1 < len(cells) and source_of(cells[place + 1]).strip() == PLACEHOLDER:
                del cells[place + 1]
            cells.insert(place + 1, markdown_cell(answer_cell_of(name), PLACEHOLDER))
        ids |= {question_cell_of(name), answer_cell_of(name)}
    return {**notebook, "cells": cells}


def labels_of_fields(cells: Sequence[Any]) -> dict[str, str]:
    """Return the label of each field, by the id of the answer's cell."""
    ids = [cell["id"] for cell in cells if cell.get("id") == answer_cell_of(_question_of(cell))]
    if len(ids) == 1:
        return {ids[0]: "Your written answer"}
    return {cell_id: f"Your written answer {number} of {len(ids)}" for number, cell_id in enumerate(ids, start=1)}


def without_words_on_cells(text: str) -> str:
    """Return a text without our advice on how to answer in a notebook. An instructor's own words stay."""
    return text.replace(INSTRUCTION, _INSTRUCTION_ON_A_PAGE).replace(PLACEHOLDER, "")


def _question_of(cell: Json) -> str:
    """Return the name of the question that a text cell asks or answers, as the grader sees it, or ''."""
    if cell["cell_type"] != "markdown":
        return ""
    return next(iter(written_answers([(cell.get("id", ""), source_of(cell))])), "")
