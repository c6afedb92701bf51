"""Find out whether a student has begun an exercise, or handed in the draft unchanged.

An older assignment has handed out an earlier edition of a lesson. `earlier_cells.toml` has those of its cells that
matter here. Its drafts were typical mistakes, so in a newer assignment they are the student's own work.
"""

import ast
import re
import textwrap
import tomllib
import warnings
from functools import cache, lru_cache
from typing import NamedTuple

from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.course.copies.notebook_files import new_notebook, text_of, without_comment
from raft_lab.course.copies.shipped import shipped_code
from raft_lab.course.declarations.answer_cells import BEGIN, between, split
from raft_lab.course.declarations.nbgrader_cells import cell_for_the_line, plays
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.lessons.declaration import OWN_MODULES
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.submissions.forms import code_cells, text_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook


class HandedOut(NamedTuple):
    """What students get for an exercise.

    Attributes:
        answer_cell: the answer's cell with its draft, as it is in today's assignment.
        drafts: the bare code of that cell in all editions, from the lesson and as nbgrader releases it.
        cells: the bare code of the lesson's cells in all editions, including the drafts.
        texts: the lesson's text cells that show a function or class.
    """

    answer_cell: str
    drafts: set[str]
    cells: set[str]
    texts: set[str]


def begun(task: str, notebook: Notebook, course: Course = OURS) -> bool:
    """Return whether the student has changed the draft, or has added a cell that could be an answer."""
    original = handed_out(task, course)
    cells = {_bare_code(cell.source) for cell in notebook.cells}
    may_lack_it = course.tasks[task].is_challenge or has_only_the_lab(task, notebook, course)
    if cells.isdisjoint(original.drafts) and not may_lack_it:
        return True  # the draft was changed or deleted
    exercise = course.tasks[task].called  # such as REQUEST_VOTE
    answer = course.tasks[task].defines  # such as Mine
    own_cells = [cell.source for cell in notebook.cells if _bare_code(cell.source) not in original.cells]
    if any(re.search(rf"\b{exercise}\.check\((?!{answer}\b)\w", source) for source in own_cells):
        return True  # even in a comment, this suggests an answer with another name
    for method in getattr(course.tasks[task].exercise, "missing", ()):
        if any(re.search(rf"(\A\s*|\n)def {method}\(", code) for code in cells - original.cells):
            return True  # the student wrote the method without its class
    own_code = "\n".join(cells - original.cells)
    own_code = re.sub(rf"\b{exercise}\.check\({answer}\b", "", own_code)  # checking the draft again is no answer
    own_code = own_code.replace(f"{exercise}.play(", "")  # nor is opening a puzzle's lab
    # Another task's answer may use an attribute of the same name, such as `pod.may_take_over`.
    return re.search(rf"\b({exercise}|(?<!\.){answer})\b", own_code) is not None


def is_the_draft(task: str, source: str, course: Course = OURS) -> bool:
    """Return whether the code that was graded comes from a draft, unchanged or with a placeholder in its gap.

    The draft may be from any edition that was handed out. Comments, docstrings, layout and imports do not matter.
    """
    if task not in course.tasks or not source:
        return False
    original = handed_out(task, course)
    editions = [original.answer_cell, *_earlier_drafts(task, course)]
    drafts = [*editions, *original.drafts, *(between(cell, "pass") for cell in editions)]
    statements = _statements_in(source)
    if not statements:  # a draft need not be valid Python
        return any(_contains_code(draft, source) for draft in drafts)
    return any(statements <= _statements_in(draft) for draft in drafts)


def only_imports(source: str) -> bool:
    """Return whether code only has imports. It is tried as an answer, because `import *` may define any name."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return all(isinstance(one, ast.Import | ast.ImportFrom) for one in ast.parse(source).body)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return False


class _WithoutRemarks(ast.NodeTransformer):
    """Removes the statements that do nothing: docstrings, strings that serve as comments, `...` and `pass`."""

    def visit_Expr(self, node: ast.Expr) -> ast.Expr | None:
        return None if isinstance(node.value, ast.Constant) else node

    def visit_Pass(self, node: ast.Pass) -> None:
        return None


@lru_cache(maxsize=1024)
def _statements_in(source: str) -> frozenset[str]:
    """Return a cell's statements without their layout, except imports. Return none if the cell cannot be parsed."""
    try:
        with warnings.catch_warnings(action="ignore"):  # such as those about a student's backslashes
            tree = ast.parse(source)
        statements = _WithoutRemarks().visit(tree).body
        return frozenset(ast.dump(one) for one in statements if not isinstance(one, ast.Import | ast.ImportFrom))
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return frozenset()


def names_to_assign(task: str, course: Course = OURS) -> set[str]:
    """Return the names that the draft assigns between its marks. Defining them is the student's job."""
    lines = split(handed_out(task, course).answer_cell).draft
    try:
        draft = ast.parse(textwrap.dedent("\n".join(lines)))
    except SyntaxError:  # the marks may enclose only a part of a statement
        return set()
    return {node.id for node in ast.walk(draft) if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}


def _contains_code(text: str, source: str) -> bool:
    """Return whether a text contains these lines of code, apart from comments, blank lines and our imports."""
    code = _bare_code(source)
    return bool(code) and f"\n{code}\n" in f"\n{_bare_code(text)}\n"


def has_only_the_lab(task: str, notebook: Notebook, course: Course = OURS) -> bool:
    """Return whether a notebook has a puzzle's lab, but no cell for its line. The plain lessons are like that."""
    graded = course.tasks[task]
    has_the_lab = any(plays(graded, cell.source) for cell in notebook.cells)
    has_the_line = any(graded.cell in cell.names or graded.defines in cell.source for cell in notebook.cells)
    return has_the_lab and not has_the_line


@lru_cache(maxsize=256)
def handed_out(task: str, course: Course = OURS) -> HandedOut:
    """Read an exercise's draft from its lesson."""
    graded = course.tasks[task]
    lesson = _notebook_of(graded.lesson, course)
    cells = code_cells(f"{graded.lesson}.ipynb", lesson)
    if isinstance(graded.exercise, RunExercise):
        answer_cell = cell_for_the_line(graded)
    else:
        answer_cell = next(cell.source for cell in cells if graded.cell in cell.names)
    drafts = set()
    for draft in (answer_cell, *_earlier_drafts(task, course)):
        drafts |= {_bare_code(draft), _bare_code(_as_nbgrader_releases(draft))}
        if graded.is_capstone:
            drafts.update(map(_bare_code, _other_forms_of_page(draft)))
    others = [*(cell.source for cell in cells), *earlier(task, "others")]
    texts = {cell.source for cell in text_cells(lesson)}
    return HandedOut(answer_cell, drafts, {_bare_code(source) for source in others} | drafts, texts)


def _notebook_of(lesson: str, course: Course) -> bytes:
    """Return a lesson as students got it. Our own notebooks are no evidence: the instructor may have solved them."""
    if handout := course.handouts.get(lesson):
        return handout.notebook.encode()
    return text_of(new_notebook(list(shipped_code(lesson).values()))).encode()


def _as_nbgrader_releases(answer_cell: str) -> str:
    before, _, after = split(answer_cell)
    placeholder = before[-1].replace(BEGIN, "raise NotImplementedError()")  # indented like the mark
    return "\n".join([*before, placeholder, *after])


def _other_forms_of_page(answer_cell: str) -> list[str]:
    """Return the capstone's draft as a file of its own, and as nbgrader releases it."""
    page = "\n".join(split(answer_cell).draft)
    return [page, between(answer_cell, f"{page}\nraise NotImplementedError()")]


def _earlier_drafts(task: str, course: Course) -> list[str]:
    return earlier(task, "drafts") if course.has_earlier_drafts else []


def earlier(task: str, kind: str) -> list[str]:
    """Return an exercise's "drafts", "others" or "solutions" from earlier editions."""
    return _earlier_cells().get(task, {}).get(kind, [])


@cache
def _earlier_cells() -> dict[str, dict[str, list[str]]]:
    return tomllib.loads((PACKAGE / "tools/grading/marks/earlier_cells.toml").read_text(encoding="utf-8"))


def _bare_code(source: str) -> str:
    """Return a cell without comments, blank lines and imports from this package or from a lesson's checks."""
    lines = map(without_comment, source.split("\n"))
    left_out = ("from raft_lab", f"from {OWN_MODULES}")
    return "\n".join(line for line in lines if line and not line.lstrip(" \t").startswith(left_out))
