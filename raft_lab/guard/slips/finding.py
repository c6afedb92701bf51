"""Find the slip in a student's line."""

from collections.abc import Iterator

from raft_lab.guard.reading import Line
from raft_lab.guard.slips.arguments import slips_in_arguments
from raft_lab.guard.slips.conditions import slips_in_expression
from raft_lab.guard.slips.statements import slips_in_statement


def slip_in(line: Line) -> str:
    """Say what is wrong with a line that is about to run or has just failed, and what would help. Or return ''."""
    return next(_slips_in(line), "")


def _slips_in(line: Line) -> Iterator[str]:
    for statement in line.statements:
        yield from slips_in_statement(statement, line)
        for part in statement.expressions():
            yield from slips_in_expression(part, line)
            yield from slips_in_arguments(part, line)
