"""Write the notebook of an instructor's lesson. It has the same kinds of cells as our lessons."""

import json
import re
from collections.abc import Sequence

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import in_points
from raft_lab.course.copies.notebook_files import Json, code_cell, markdown_cell, new_notebook, source_of
from raft_lab.course.declarations.answer_cells import BEGIN, END
from raft_lab.course.declarations.nbgrader_cells import nbgrader_metadata
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.exercises.puzzle import Puzzle
from raft_lab.course.homework import Homework
from raft_lab.tools.grading.marks.choices import line_with_options
from raft_lab.tools.grading.own.declared import OwnTask
from raft_lab.tools.grading.plain_text import (
    as_code_block,
    as_written_with_code,
    without_accidental_markup,
    without_html,
)

ANSWER_CELL = re.compile(r"own-(?P<task>.+)-answer")
_CELL_OF_A_TASK = re.compile(r"own-(?P<task>.+)-(text|lab|hint|answer)")
WRITTEN_CELL = re.compile(r"cell-(?P<number>\d+)")  # the id of a cell that the instructor has written
_PLACE_OF_A_TASK = re.compile(r"(?:#\s*)?TASK:\s*(?P<task>\S+)", re.IGNORECASE)
SECRET = re.compile(r"BEGIN (SOLUTION|HIDDEN TESTS|MARK SCHEME)")  # nbgrader's marks


def answer_cell_of(task: str) -> str:
    """Return the id of the cell in which students answer the task with this name."""
    return f"own-{task}-answer"


def task_of_cell(cell: Json) -> str:
    """Return the name of the own task to which a cell belongs, or ''."""
    found = _CELL_OF_A_TASK.fullmatch(cell["id"])
    return found["task"] if found else ""


def task_placed_by(cell: Json) -> str:
    """Return the name in a cell that says only "TASK: " and that name, or ''."""
    place = _PLACE_OF_A_TASK.fullmatch(source_of(cell).strip())
    return place["task"] if place else ""


def notebook_of(homework: Homework, module: str, points: Sequence[tuple[OwnTask, float]], written: str | None) -> str:
    """Return a lesson's notebook as JSON.

    Args:
        homework: the lesson.
        module: the name of the module with its checks.
        points: its tasks in order, each with what it is worth.
        written: the instructor's own notebook as JSON, or None.

    Raises:
        RaftLabError: the instructor's notebook is damaged, contains secrets, or has a place for an unknown task.
    """
    unplaced = {task.declared.name: _cells_of(task, module, worth) for task, worth in points}
    cells = []
    title = markdown_cell("title", f"# {as_written_with_code(homework.title)}")
    own_cells = [title] if written is None else _cleaned_cells(written)
    for cell in own_cells:
        name = task_placed_by(cell)
        if not name:
            cells.append(cell)
        elif name in unplaced:
            cells += unplaced.pop(name)
        else:
            raise RaftLabError(f"a cell says 'TASK: {name}', but the lesson has no such task, or has placed it before")
    for task_cells in unplaced.values():
        cells += task_cells
    return json.dumps(new_notebook(cells))


def _cleaned_cells(written: str) -> list[Json]:
    """Return the cells of a notebook with new ids, and without their outputs, which may show answers."""
    try:
        cells = [_cleaned(cell, number) for number, cell in enumerate(json.loads(written)["cells"], 1)]
    except (ValueError, LookupError, TypeError, AttributeError):
        raise RaftLabError("it is not a Jupyter notebook, or it is damaged") from None
    for number, cell in enumerate(cells, 1):
        if secret := SECRET.search("".join(cell["source"])):
            raise RaftLabError(f"cell {number} has {secret[0]!r}, but students get every cell as it is")
    return cells


def _cleaned(cell: Json, number: int) -> Json:
    cleaned = {**cell, "id": f"cell-{number}", "source": "".join(cell["source"]).splitlines(keepends=True)}
    cleaned["metadata"] = {key: value for key, value in cell["metadata"].items() if key not in ("id", "execution")}
    if cell["cell_type"] == "code":
        cleaned |= {"execution_count": None, "outputs": []}
    return cleaned


def _cells_of(task: OwnTask, module: str, points: float) -> list[Json]:
    """Return the cells of a task: its text, and then its draft, its lab, or the place for a question's answer."""
    declared, check = task.declared, task.declared.check
    worth = in_points(points)
    paragraphs = [f"## {as_written_with_code(declared.title)} ({worth})", without_accidental_markup(declared.text)]
    importing = f"from {module} import {task.called}"
    if isinstance(check, Puzzle):
        cells = [code_cell(f"own-{declared.name}-lab", f"{importing}\n\n{task.called}.play()", {})]
        if check.hint:
            words = without_accidental_markup(without_html(check.hint))
            hint = f"<details><summary>Hint</summary>\n\n{words}\n\n</details>"
            cells.append(markdown_cell(f"own-{declared.name}-hint", hint))
    elif isinstance(check, Choice):
        paragraphs += [_options_of(check), check.instruction]
        importing += f"\n\n{line_with_options(task.defines, check)}"
        cells = [_answer_cell(task, [importing, f'{BEGIN}\n{task.defines} = ""\n{END}'])]
    else:
        cells = [_answer_cell(task, [importing, declared.draft])]
    return [markdown_cell(f"own-{declared.name}-text", "\n\n".join(filter(None, paragraphs))), *cells]


def _options_of(choice: Choice) -> str:
    """Return a question's options as Markdown. If the layout of one matters, all are code, so that none stands out."""
    options = choice.by_letter.items()
    if any("\n" in option.rstrip() or option.startswith((" ", "\t")) for option in choice.options):
        return "\n\n".join(f"**{letter}:**\n\n{as_code_block(option)}" for letter, option in options)
    return "\n".join(f"- **{letter}:** {as_written_with_code(option)}" for letter, option in options)


def _answer_cell(task: OwnTask, paragraphs: Sequence[str]) -> Json:
    code = "\n\n".join([*paragraphs, f"{task.called}.check({task.defines})"])
    name = task.declared.name
    return code_cell(answer_cell_of(name), code, nbgrader_metadata(name, is_answer=True))
