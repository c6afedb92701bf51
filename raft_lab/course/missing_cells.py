"""Spare a student the `NameError` when an earlier cell has not run: repeat its imports, or name that cell."""

import ast
import contextlib
import linecache
import re
import sys
import traceback
from collections.abc import Collection, Iterator, Sequence

from raft_lab.base.browser import on_a_page
from raft_lab.base.errors import RaftLabError


class EarlierCellNeeded(RaftLabError):
    """A cell continues another one, which has not run since the kernel started."""

    def _render_traceback_(self) -> list[str]:
        """Let a notebook show only the message. No code is at fault, so a traceback would mislead."""
        return [str(self)]


def needs(*variables: str, made_in: str) -> None:
    """Check that an earlier cell of the notebook has made the variables that this cell uses.

    Args:
        *variables: their names.
        made_in: the heading of the section whose cell makes them.

    Raises:
        EarlierCellNeeded: a `RaftLabError`, if one of them is missing, as after a restart of the kernel. The message
            names the section.
        TypeError: if there is no name, or something other than a name.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.course import needs
        >>> shop = Cluster(3)
        >>> needs("shop", made_in="Ada opens her shop")
    """
    if not variables or not all(isinstance(name, str) and name.isidentifier() for name in variables):
        raise TypeError('give the name of each variable in quotes, as in needs("shop", "store", made_in="A heading")')
    cell = sys._getframe(1)  # `inspect.stack` would look through all loaded modules
    for variable in variables:
        if variable in cell.f_globals or variable in cell.f_locals:
            continue
        if on_a_page():  # the page has run that cell, but the reader has changed it
            raise EarlierCellNeeded(f"This needs `{variable}`, which the code under “{made_in}” must define.")
        raise EarlierCellNeeded(
            f"This cell continues an earlier one. Run the cell under “{made_in}”, which makes `{variable}`. "
            "Then run this cell again."
        )


def advice_on_a_missing_name(error: BaseException) -> str:
    """If a lesson's cell lacks a name, say which cell makes it. Otherwise return ''. This works in any editor."""
    if not (isinstance(error, NameError) and error.name):
        return ""
    from raft_lab.course.copies.notebook_files import source_of  # only this error needs the lessons' code
    from raft_lab.course.copies.shipped import shipped_code, shipped_lessons

    *_, (frame, _) = traceback.walk_tb(error.__traceback__)
    failing = "".join(linecache.getlines(frame.f_code.co_filename)).strip()
    name = re.escape(error.name)
    definition = re.compile(rf"^(?:{name} =|(?:def|class) {name}\b|(?:from \S+ )?import .*\b{name}\b)[^#\n]*", re.M)
    for lesson in shipped_lessons():
        cells = [source_of(cell).strip() for cell in shipped_code(lesson).values()]
        if failing in cells and (lines := definition.findall("\n".join(cells[: cells.index(failing)]))):
            return f"First run the cell further up that has the line `{lines[-1].strip()}`. Then run this one again."
    return ""


def import_missing(words: Collection[str], imports: Sequence[str]) -> None:
    """Give a notebook the imported names that its next cell uses. `jupyter/labextensions/raft-lab-lessons` calls this.

    Names that the notebook already has keep their values.

    Args:
        words: all words in the code of that cell.
        imports: the import statements of the cells above it, from the top down.
    """
    variables = sys._getframe(1).f_globals
    for statement in reversed(imports):  # the nearest one counts
        with contextlib.suppress(SyntaxError, ImportError):  # a reader's slip, which its own cell reports
            for name, code in _one_by_one(statement):
                if name in words and name not in variables:
                    exec(code, variables)  # noqa: S102  only an import, from the notebook that the reader is running


def _one_by_one(statement: str) -> Iterator[tuple[str, str]]:
    """Yield each name that a statement imports, with code that imports only this name."""
    match ast.parse(statement).body:
        case [ast.Import(names=aliases) | ast.ImportFrom(names=aliases) as node, *_]:
            for alias in aliases:
                node.names = [alias]
                yield alias.asname or alias.name.partition(".")[0], ast.unparse(node)
