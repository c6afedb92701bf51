"""A made-up class for the benchmark of grading. Its answers come from our collections, and are model-labelled.

For each task, half of the students have answers with different syntax trees. Each of the others has the same code as a
classmate. A third of the answers are wrong. No two notebooks are equal, because every answer has its own comment.
"""

import ast
import json
import random
import zipfile
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from course import pages
from course.answer_cells import LESSONS, filled_in, source
from course.blind import with_blind_answers
from course.right import RIGHT
from course.wrong import WRONG
from course.wrong_second import WRONG_TOO
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.nbgrader_cells import with_nbgrader_cells
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import Task


class Answer(NamedTuple):
    """A cell with an answer, and the title and label that the answer has in its collection."""

    cell: str
    title: str
    is_right: bool


Class = dict[str, dict[str, Answer]]  # by student, and then by task


def made_up_class(size: int, tasks: Sequence[Task]) -> Class:
    """Return the answers of all students to these tasks. They depend only on the arguments."""
    students: Class = {f"student{number:03}": {} for number in range(size)}
    for place, task in enumerate(tasks):
        chance = random.Random(task.name)
        answers = []
        for number in range((size + 1) // 2):
            collection = _collections(task)[(place + number) % 3]
            answer = chance.choice(collection)
            answers.append(answer._replace(cell=_made_different(task, answer.cell, number)))
        answers += chance.choices(answers, k=size // 2)
        chance.shuffle(answers)
        for student, answer in zip(students, answers, strict=True):
            students[student][task.name] = answer._replace(cell=f"# Written by {student}\n{answer.cell}")
    return students


@cache
def _collections(task: Task) -> tuple[list[Answer], ...]:
    """Return our solution, the other right answers, and the wrong answers."""
    solution = {"our solution": task.solution}
    if task.is_capstone:
        right = pages.FINISHED | {name: pages.edited([name]) for name in pages.HABITS}
        wrong = {name: pages.edited(edits) for name, (_, edits) in pages.WRONG.items()}
    else:
        right = _with_blind_answers("right").get(task.name) or solution
        wrong = _with_blind_answers("wrong")[task.name] | WRONG_TOO.get(task.name, {})
    return tuple(
        [Answer(_cell_with(task, written), title, is_right) for title, written in collection.items()]
        for collection, is_right in ((solution, True), (right, True), (wrong, False))
    )


def _cell_with(task: Task, written: str) -> str:
    """Return the answer's cell. A capstone needs the imports above its draft."""
    return between(source(task), written) if task.is_capstone else filled_in(task, written)


@cache
def _with_blind_answers(kind: str) -> dict[str, dict[str, str]]:
    return with_blind_answers(kind, RIGHT if kind == "right" else WRONG)


def _made_different(task: Task, cell: str, number: int) -> str:
    """Change an answer's syntax tree, but not what it does, so that the grader cannot take it for a repetition."""
    statements = ast.parse(cell).body
    if isinstance(task.exercise, RunExercise):
        [moves] = (ast.literal_eval(node.value) for node in statements if isinstance(node, ast.Assign))
        return filled_in(task, f"{task.defines} = {moves + ' ' * number!r}")
    definition = next(node for node in reversed(statements) if getattr(node, "name", "") == task.defines)
    function = next((node for node in ast.walk(definition) if isinstance(node, ast.FunctionDef)), definition)
    first = function.body[0]
    lines = cell.splitlines()
    lines.insert(first.lineno - 1, f"{' ' * first.col_offset}variant = {number}")
    return "\n".join(lines)


def write_download(students: Class, tasks: Sequence[Task], download: Path) -> None:
    """Put each student's answers into the lessons' notebooks, and zip these as Canvas does."""
    with zipfile.ZipFile(download, "w", zipfile.ZIP_DEFLATED) as archive:
        for place, lesson in enumerate(dict.fromkeys(task.lesson for task in tasks)):
            plain = json.loads((LESSONS / f"{lesson}.ipynb").read_text(encoding="utf-8"))
            notebook = with_nbgrader_cells(plain, lesson)  # only these have cells for the answers to puzzles
            cells = {cell["id"]: cell for cell in notebook["cells"]}
            for user_id, (student, answers) in enumerate(students.items(), start=10_000):
                for task in tasks:
                    if task.lesson == lesson:
                        cells[task.cell]["source"] = answers[task.name].cell
                archive.writestr(f"{student}_{user_id}_{user_id}{place:02}_{lesson}.ipynb", json.dumps(notebook))
