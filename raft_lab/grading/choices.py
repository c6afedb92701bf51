"""Mark the answer to a multiple-choice question. It is read as data, so no code of the student runs.

Elsewhere, the best of a student's answers counts. Here that would reward handing in every option. So each notebook has
one answer, and several notebooks must agree.
"""

import ast
import re
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.grading.notebooks import Notebook
from raft_lab.grading.results import Mark

_LONGEST_ANSWER = 200  # characters after the equals sign
_EMPTY = re.compile(r"""(["'])\s*\1\s*(#.*)?""")
_PLEASE_LOOK = "The grader cannot tell which answer is meant, so an instructor should look at it."


def answer_in(task: Task, notebook: Notebook) -> str:
    """Return the code that a notebook assigns to the answer's name, or '' if it has no answer.

    The lowest assignment that is not empty counts. Those in the question's own cell come before all others.
    """
    assignment = re.compile(rf"^[ \t]*{task.defines}[ \t]*=(?!=)(.*)$", re.MULTILINE)
    own_cells = [cell for cell in notebook.cells if {task.cell, task.name}.intersection(cell.names)]
    for cells in (own_cells, notebook.cells):
        values: list[str] = [value.strip() for cell in cells for value in assignment.findall(cell.source)]
        if written := [value for value in values if value and not _EMPTY.fullmatch(value)]:
            return written[-1][:_LONGEST_ANSWER].encode(errors="replace").decode()
    return ""


def right_letters(task: Task) -> str:
    """Return the letters of a question's right options."""
    return str(_value_of(task.solution.partition("=")[2]))


def mark_of_choice(task: Task, choice: Choice, notebooks: Sequence[Notebook]) -> Mark:
    """Return the mark for a question that all these notebooks answer. It does not tell the right answer."""
    written = [answer_in(task, notebook) for notebook in notebooks]
    chosen = {choice.letters_in(_value_of(code)) for code in written}
    source = "\n".join(f"{task.defines} = {code}" for code in dict.fromkeys(written))
    mark = Mark(task.name, 0.0, task.points, passed=False, summary="", notebook=notebooks[0].name, source=source)
    if len(chosen) > 1:
        return replace(mark, summary="The files that were handed in have different answers.", shown=_PLEASE_LOOK)
    [letters] = chosen
    if not letters:
        return replace(mark, summary=f"The answer cannot be read. {choice.instruction}", shown=_PLEASE_LOOK)
    mark = replace(mark, looked=task.explanation, source="")
    if letters != right_letters(task):
        return replace(mark, summary=f"You chose {choice.in_words(letters)}. That is not the right answer.")
    return replace(
        mark, summary=f"You chose {choice.in_words(letters)}. That is right.", passed=True, points=task.points
    )


def _value_of(code: str) -> object:
    """Return the text that some code consists of, with a list of texts joined. Return None for any other code."""
    try:
        expression = ast.parse(code.strip(), mode="eval").body
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    items = expression.elts if isinstance(expression, ast.List | ast.Tuple | ast.Set) else [expression]
    texts = [item.value for item in items if isinstance(item, ast.Constant) and isinstance(item.value, str)]
    return " ".join(texts) if len(texts) == len(items) else None
