"""Split an answer's cell at its marks, and put the solution between them."""

from typing import NamedTuple

from raft_lab.course.lessons.declaration import Task

# The marks in an answer's cell, between which students write
BEGIN = "# YOUR CODE"
END = "# END OF YOUR CODE"
_DELETE_THE_STUB = "# Write your methods in the class above, and delete the line below that raises an error."


class AnswerCell(NamedTuple):
    """The lines of an answer's cell.

    Attributes:
        before: the lines up to and including the mark `BEGIN`.
        draft: the lines between the marks.
        after: the mark `END` and the lines below it.
    """

    before: list[str]
    draft: list[str]
    after: list[str]


def solved(task: Task, cell: str) -> str:
    """Return the answer's cell without its marks, and with its draft as a comment, followed by the solution.

    The capstone's draft stays code, because students extend it. Its solution defines the same names again.
    """
    before, draft, after = split(cell)
    *above, begin_mark = before
    _, *below = after
    indent = begin_mark.removesuffix(BEGIN)
    kept = [*draft, "", _DELETE_THE_STUB] if task.is_capstone else _as_comment(draft, indent)
    solution = ["# BEGIN SOLUTION", *task.solution.splitlines(), "# END SOLUTION"]
    indented = [(indent + line).rstrip() for line in kept + solution]
    return "\n".join([*above, *indented, *below])


def _as_comment(draft: list[str], indent: str) -> list[str]:
    lines = [f"#     {line.removeprefix(indent)}" for line in draft if line.strip()]
    return ["# A draft:", *lines] if lines else []


def between(cell: str, written: str) -> str:
    """Return a cell with `written`, which has no indentation, in place of the draft between its marks."""
    before, _, after = split(cell)
    indent = before[-1].removesuffix(BEGIN)
    lines = [(indent + line).rstrip() for line in written.strip("\n").splitlines()]
    return "\n".join([*before, *lines, *after])


def split(cell: str) -> AnswerCell:
    """Split an answer's cell at its marks. Raise a `ValueError` if it does not have exactly two."""
    lines = cell.splitlines()
    marks = [number for number, line in enumerate(lines) if line.strip() in (BEGIN, END)]
    if len(marks) != 2:
        raise ValueError(f"the cell of an answer needs one {BEGIN!r} and one {END!r}, but it has {len(marks)} marks")
    begin, end = marks
    return AnswerCell(lines[: begin + 1], lines[begin + 1 : end], lines[end:])
