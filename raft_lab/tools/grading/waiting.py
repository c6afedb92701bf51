"""A grade is final, or it waits: then it stays out of the import, and so does its feedback, until the doubt is settled.

Doubts are found again in every command, so a new fact settles one by itself. Otherwise, the instructor decides. A
decision covers one doubt about one student's present files, and so never hides a doubt that comes later.
"""

from enum import StrEnum, auto

from raft_lab.base.values import FrozenMap, Value


class Kind(StrEnum):
    """Why a grade waits. Options and saved decisions contain these names."""

    WRITTEN = auto()
    TIME = auto()
    UNTESTED = auto()
    FILE = auto()
    CORRECTION = auto()
    NOTEBOOK = auto()
    TYPED = auto()
    PLATFORM = auto()


REASONS = {
    Kind.WRITTEN: "a written answer has no points yet",
    Kind.TIME: "the time of a file decides the points, and is not known for sure",
    Kind.UNTESTED: "the grader could not judge an answer",
    Kind.FILE: "an answer may be in a place that the grader could not read",
    Kind.CORRECTION: "an answer may be newer than your instructor's correction",
    Kind.NOTEBOOK: "a notebook is from another assignment",
    Kind.TYPED: "points were typed where they do not count",
    Kind.PLATFORM: "the platform has a grade that we did not give",
}
"""What the student's report says. The instructor reads `Wait.why`."""


class Wait(Value):
    """One doubt about a student's grade.

    Attributes:
        kind: what is in doubt.
        about: the tasks, stamps or points in question. A saved decision has a hash of them.
        why: the reason, in whole sentences.
        otherwise: which other totals are possible, such as "12 if on time, 0 if too late".
        tasks: those whose points would settle it.
        files: the names of the files whose time would settle it, by the id of their hand-in.
        missing_notebooks: for each task whose whole notebook is missing, the name of that file.
    """

    kind: Kind
    about: tuple[str, ...] = ()
    why: str = ""
    otherwise: str = ""
    tasks: tuple[str, ...] = ()
    files: FrozenMap[str, str] = FrozenMap()
    missing_notebooks: FrozenMap[str, str] = FrozenMap()
