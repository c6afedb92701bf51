"""The errors of histories."""

from raft_lab.base.errors import RaftLabError


class HistoryError(RaftLabError):
    """A history cannot be read, or makes no sense."""


class WrongFile(HistoryError):
    """The content of a history's file is wrong.

    Args:
        problem: what is wrong, in words.
        line: the number of the line that is wrong, or 0 if the problem concerns no single line.
    """

    def __init__(self, problem: str, line: int = 0) -> None:
        super().__init__(f"line {line}: {problem}" if line else problem)
