"""Tell the grader where the answers in a notebook are. This parses a student's code, but runs none of it."""

import ast
import contextlib
from itertools import islice

from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.results import MAX_CODE_CHARS
from raft_lab.tools.grading.sandbox.definitions import AnswerInCells, NotebookAnswers
from raft_lab.tools.grading.sandbox.excerpt import Found, Located
from raft_lab.tools.grading.sandbox.fingerprint import fingerprint

_MAX_BARE_CHARS = 100_000  # longer answers run as they were written, so that the reply stays small


def located(notebook: NotebookAnswers, task: Task, count: int) -> Found:
    """Describe the first `count` different answers in a notebook."""
    different: dict[str, AnswerInCells] = {}
    for answer in notebook.answers:
        different.setdefault(answer.digest(), answer)
    answers = [_located(answer, notebook, task) for answer in islice(different.values(), count)]
    found = Found(answers=answers, note=notebook.note, left_out="")
    if notebook.left_out:
        found["left_out"], found["left_out_cell"], is_invalid = notebook.left_out
        found["invalid_cell"] = found["left_out_cell"] if is_invalid else None
    return found


def _located(answer: AnswerInCells, notebook: NotebookAnswers, task: Task) -> Located:
    bare = [statement.code for statement in answer.depends]
    # The capstone's verdict quotes the student's lines even if they raise no error.
    runs_as_written = task.is_capstone or sum(map(len, bare)) > _MAX_BARE_CHARS
    without_names = ""
    with contextlib.suppress(Exception):  # such as a RecursionError: it must never cost points
        without_names = fingerprint(statement.node for statement in answer.depends)
    return Located(
        statements=[(statement.cell, statement.number, statement.is_guess) for statement in answer.depends],
        bare=None if runs_as_written else bare,
        alone=answer.alone(),
        value=ast.unparse(answer.value),
        cell=answer.cell,
        line=answer.value.lineno,
        compiler_flags=notebook.compiler_flags,
        source=notebook.source_of(answer)[:MAX_CODE_CHARS],
        digest=answer.digest(),
        fingerprint=without_names[:MAX_CODE_CHARS],
    )
