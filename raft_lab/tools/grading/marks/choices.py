"""Mark the answer to a multiple-choice question. It is read as data, so no code of the student runs.

Elsewhere, the best of a student's answers counts. Here that would reward handing in every option. So each notebook has
one answer, and several notebooks must agree.

An instructor may reorder the options after handing them out. So the answer's cell has a short hash of each option that
the student saw, and a letter stands for the option with its hash.
"""

import ast
import hashlib
import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import product

from raft_lab.course.exercises.choice import MAX_OPTIONS, Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.submissions.notebooks import Notebook

_MAX_ANSWER_CHARS = 200  # characters after the equals sign
_EMPTY = re.compile(r"""(["'])\s*\1\s*(#.*)?""")
_IN_BRACKETS = r"(?:[ \t]*[\[({][^\])}]{0,200}[\])}])"  # a list may take several lines
_OPTIONS_OF = "# Keep this line. It tells the grader the order of the options for {}:"
_CHANGED = "The options have changed since this notebook was handed out."
_PLEASE_LOOK = "The grader cannot tell which answer is meant, so an instructor should look at it."


def line_with_options(variable: str, choice: Choice) -> str:
    """Return the comment that records a question's options in the cell that defines `variable`."""
    return " ".join([_OPTIONS_OF.format(variable), *map(_hash_of, choice.options)])


def _hash_of(option: str) -> str:
    return hashlib.sha256(option.encode(errors="replace")).hexdigest()[:6]


def answer_in(task: Task, notebook: Notebook) -> str:
    """Return the code that a notebook assigns to the answer's name, or '' if it has no answer.

    The lowest assignment that is not empty counts. Those in the question's own cell come before all others.
    Without one, the last answer that was passed directly to the question's check counts, since the check accepts that.
    """
    assignment = re.compile(rf"^[ \t]*{task.defines}[ \t]*(?::[^=\n]{{1,40}})?=(?!=)({_IN_BRACKETS}?.*)$", re.MULTILINE)
    call = re.compile(rf"^[ \t]*{task.called}\.check\((?!\s*{task.defines}\s*[,)])(.*?)\)[ \t\r]*(?:#|$)", re.MULTILINE)
    own_cells = [cell for cell in notebook.cells if {task.cell, task.name}.intersection(cell.names)]
    for pattern, cells in product((assignment, call), (own_cells, notebook.cells)):
        values: list[str] = [value.strip() for cell in cells for value in pattern.findall(cell.source)]
        if written := [value for value in values if value and not _EMPTY.fullmatch(value)]:
            return written[-1][:_MAX_ANSWER_CHARS].encode(errors="replace").decode()
    return ""


def right_letters(task: Task) -> str:
    """Return the letters of a question's right options."""
    return str(_value_of(task.solution.partition("=")[2]))


def mark_of_choice(task: Task, choice: Choice, notebooks: Sequence[Notebook]) -> Mark:
    """Return the mark for a question that all these notebooks answer. It does not tell the right answer."""
    written = [answer_in(task, notebook) for notebook in notebooks]
    chosen = {_chosen_in(notebook, task, choice) for notebook in notebooks}
    source = "\n".join(f"{task.defines} = {code}" for code in dict.fromkeys(written))
    mark = Mark(task.name, 0.0, task.points, passed=False, summary="", notebook=notebooks[0].name, source=source)
    if len(chosen) > 1:
        return replace(mark, summary="The files that were handed in have different answers.", shown=_PLEASE_LOOK)
    [letters] = chosen
    if letters is None:
        return replace(mark, summary=_CHANGED, shown=_PLEASE_LOOK)
    if not letters:
        return replace(mark, summary=f"The answer cannot be read. {choice.instruction}", shown=_PLEASE_LOOK)
    mark = replace(mark, looked=task.explanation, source="")
    words = choice.in_words(letters)
    if letters != choice.letters_in(_value_of(written[0])):  # the student saw other letters
        words = " and ".join(f"“{choice.by_letter[letter]}”" for letter in letters)
    if letters != right_letters(task):
        return replace(mark, summary=f"The chosen answer is {words}. That is not right.")
    return replace(mark, summary=f"The chosen answer is {words}. That is right.", passed=True, points=task.points)


def _chosen_in(notebook: Notebook, task: Task, choice: Choice) -> str | None:
    """Return today's letters of the options that a notebook chooses.

    Return '' if the answer cannot be read, and None if a chosen option is gone. An option that was only reworded keeps
    its letter, provided that no other has moved.
    """
    answer = _value_of(answer_in(task, notebook))
    line = re.compile(rf"{re.escape(_OPTIONS_OF.format(task.defines))}((?: [0-9a-f]{{6}}\b){{2,{MAX_OPTIONS}}})")
    recorded = next(filter(None, (line.search(cell.source) for cell in notebook.cells)), None)
    if recorded is None:
        return choice.letters_in(answer)
    seen = replace(choice, options=tuple(recorded[1].split()))
    today = {_hash_of(option): letter for letter, option in choice.by_letter.items()}
    letters = seen.letters_in(answer)
    nothing_moved = all(today.get(option, letter) == letter for letter, option in seen.by_letter.items())
    if nothing_moved and len(seen.options) == len(choice.options):
        return letters
    options = [seen.by_letter[letter] for letter in letters]
    return "".join(sorted({today[option] for option in options})) if today.keys() >= set(options) else None


def _value_of(code: str) -> object:
    """Return the text that some code consists of, with a list of texts joined. Return None for any other code."""
    try:
        expression = ast.parse(code.strip(), mode="eval").body
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    items = expression.elts if isinstance(expression, ast.List | ast.Tuple | ast.Set) else [expression]
    texts = [item.value for item in items if isinstance(item, ast.Constant) and isinstance(item.value, str)]
    return " ".join(texts) if len(texts) == len(items) else None
