"""Answers to the tasks of lessons 01 to 07, which a language model wrote from the empty drafts before it saw any check.

Each task has a TOML file, in which `code` is the text between the marks. A mistake has a label (model-labelled):

    unsafe   it can break a promise to a customer
    stuck    it is safe, but can lose progress
    error    Python or the guard refuses it

A safe answer with `remark = true` passes, and gets a remark. An answer with `relabelled` had another label at first,
and that key says why it has changed.
The checks have been improved with these answers since, so a new measurement needs new answers.
"""

import tomllib
from functools import cache
from pathlib import Path
from typing import Any

from course import answer_cells
from raft_lab.course.declarations.graded import GRADED

FILES = {file.stem: file for file in sorted(Path(__file__).parent.glob("*.toml"))}


@cache
def written(task: str, kind: str) -> dict[str, dict[str, Any]]:
    """Return the tables of a task's "right" or "wrong" answers, by their names."""
    return {answer["name"]: answer for answer in tomllib.loads(FILES[task].read_text(encoding="utf-8"))[kind]}


def class_of(task: str, code: str) -> Any:
    """Return the class or function that the task's cell defines with this code between its marks."""
    return answer_cells.handed_in(GRADED[task], code)


def right(task: str) -> dict[str, Any]:
    """Return the right answers to a task, such as "tally", by their names."""
    answers = written(task, "right").items()
    return {name: class_of(task, answer["code"]) for name, answer in answers}


def wrong(task: str) -> dict[str, Any]:
    """Return the mistakes in a task, by their names."""
    return {name: class_of(task, answer["code"]) for name, answer in written(task, "wrong").items()}
