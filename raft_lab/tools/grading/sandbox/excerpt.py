"""The part of a notebook that an answer's process gets. It sees nothing else, so equal excerpts earn equal marks."""

from collections.abc import Sequence
from typing import NamedTuple, TypedDict

from raft_lab.base.values import Value


class Chosen(NamedTuple):
    """A statement on which an answer depends.

    Attributes:
        cell: the number of its cell.
        number: its number in that cell.
        is_guess: whether it may fail; see `Statement`.
    """

    cell: int
    number: int
    is_guess: bool


class Located(TypedDict):
    """An answer in the reply to FIND. No student's code has run in the process that sends it.

    Attributes:
        statements: the fields of each `Chosen` statement, in order.
        bare: these statements without comments and layout, or None if the answer must run as it was written.
        alone: which of them are left without the notebook's other cells, or None if that would prove nothing.
        value: the expression for the answer, usually a name.
        cell: the number of the cell with that expression.
        line: the line in which it begins.
        compiler_flags: what the notebook imports from `__future__`.
        source: the answer's code, as the student wrote it.
        digest: a hash of that code without its layout, which tells a student's answers apart.
        fingerprint: the code without its names and layout, for the list of similar answers.
    """

    statements: list[tuple[int, int, bool]]
    bare: list[str] | None
    alone: list[int] | None
    value: str
    cell: int
    line: int
    compiler_flags: int
    source: str
    digest: str
    fingerprint: str


class Found(TypedDict, total=False):
    """What the reply to FIND says about one task. It has either `answers` or `missing`.

    Attributes:
        answers: the different answers, the most likely one first.
        note: a remark for the report about where they were found.
        left_out: a sentence about code that looks like an answer or its helper, but is not graded.
        left_out_cell: the number of the cell with that code, if there is any.
        invalid_cell: the number of a cell whose answer cannot be graded because of a syntax error, or None.
        missing: why the notebook has no answer.
        started: whether the student has tried.
    """

    answers: list[Located]
    note: str
    left_out: str
    left_out_cell: int
    invalid_cell: int | None
    missing: str
    started: bool


class Excerpt(Value):
    """The code of one answer.

    Attributes:
        cells: the code of each cell. Cells that the answer does not need are empty.
        statements: the statements to run, in order.
        value: the expression for the answer. Blank lines before it give it its line number.
        cell: the number of the cell with that expression.
        compiler_flags: what the notebook imports from `__future__`.
        is_bare: whether comments and layout were removed. No message may then name a line.
    """

    cells: tuple[str, ...]
    statements: tuple[Chosen, ...]
    value: str
    cell: int
    compiler_flags: int
    is_bare: bool


def without_other_cells(answer: Located) -> Located | None:
    """Return an answer as it is without the notebook's other cells, or None if that would prove nothing."""
    kept, codes = answer["alone"], answer["bare"]
    if kept is None:
        return None
    alone = answer.copy()
    alone["statements"] = [answer["statements"][number] for number in kept]
    alone["bare"] = None if codes is None else [codes[number] for number in kept]
    return alone


def bare(answer: Located) -> Excerpt | None:
    """Return an answer in a form that depends only on its syntax trees, or None if it must run as it was written."""
    if answer["bare"] is None:
        return None
    cells = (*answer["bare"], answer["value"])  # each statement gets a cell of its own
    statements = tuple(Chosen(cell, 0, is_guess) for cell, (_, _, is_guess) in enumerate(answer["statements"]))
    return Excerpt(cells, statements, answer["value"], len(cells) - 1, answer["compiler_flags"], is_bare=True)


def as_written(answer: Located, cells: Sequence[str]) -> Excerpt:
    """Return an answer with the student's own lines, given the code of all cells in the notebook."""
    statements = tuple(Chosen(*fields) for fields in answer["statements"])
    needed = {answer["cell"], *(statement.cell for statement in statements)}
    kept = tuple(cells[number] if number in needed else "" for number in range(max(needed) + 1))
    lines_above = answer["line"] - 1
    padding = "\n" * lines_above  # so that an error names the same line as in the student's cell
    value = padding + answer["value"]
    return Excerpt(kept, statements, value, answer["cell"], answer["compiler_flags"], is_bare=False)
