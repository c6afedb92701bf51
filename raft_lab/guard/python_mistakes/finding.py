"""Find the mistake in a student's line."""

from collections.abc import Iterator

from raft_lab.guard.python_mistakes.arguments import mistakes_in_arguments
from raft_lab.guard.python_mistakes.conditions import mistakes_in_expression
from raft_lab.guard.python_mistakes.statements import mistakes_in_statement
from raft_lab.guard.reading import Line


def mistake_in(line: Line) -> str:
    """Say what is wrong with a line that is about to run or has just failed, and what would help. Or return ''."""
    return next(_mistakes_in(line), "")


def _mistakes_in(line: Line) -> Iterator[str]:
    for statement in line.statements:
        yield from mistakes_in_statement(statement, line)
        for part in statement.expressions():
            yield from mistakes_in_expression(part, line)
            yield from mistakes_in_arguments(part, line)
