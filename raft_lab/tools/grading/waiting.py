"""A grade that we doubt stays out of the import, and its feedback waits with it, until the doubt is settled.

Doubts are found again in every command, so a new fact settles one by itself. Otherwise, the instructor decides. A
decision covers one doubt about one student's present files, and so never hides a doubt that comes later.
"""

from enum import StrEnum, auto

from raft_lab.base.values import Value


class Kind(StrEnum):
    """Why a grade waits. Options and saved decisions contain these names."""

    WRITTEN = auto()
    TIME = auto()
    UNTESTED = auto()
    NOTEBOOK = auto()
    TYPED = auto()
    PLATFORM = auto()


REASONS = {
    Kind.WRITTEN: "a written answer has no points yet",
    Kind.TIME: "the time of a file decides the points, and is not known for sure",
    Kind.UNTESTED: "the grader could not judge an answer",
    Kind.NOTEBOOK: "a notebook is from another assignment",
    Kind.TYPED: "points were typed where they do not count",
    Kind.PLATFORM: "the platform has a grade that we did not give",
}


class Wait(Value):
    """One doubt about a student's grade.

    Attributes:
        kind: what is in doubt.
        about: the tasks, stamps or points in question.
    """

    kind: Kind
    about: tuple[str, ...] = ()
