"""The five kinds of practice question, and how a seed becomes a question.

The seed first chooses a case, such as the place of the right option. Then the kind tries random histories until one
fits that case. So the tricky cases, which few histories have, come up as often as the plain ones.
"""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from raft_lab.course.problems import (
    after_append_entries,
    can_they_occur,
    how_far_to_commit,
    what_can_be_lost,
    who_can_win,
)
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.problem import Problem

MAX_ATTEMPTS = 2000
"""After this many histories, a seed gets its case's spare question. A test checks that every case has one."""


class ProblemKind(NamedTuple):
    """A kind of question.

    Attributes:
        title: its name for the reader.
        cases: what a seed chooses from.
        attempt: returns a question for a case, or None if its random history does not fit.
    """

    title: str
    cases: Sequence[Any]
    attempt: Callable[[Dice, Any], Problem | None]

    def search(self, dice: Dice, case: object) -> Problem | None:
        """Return the first question that fits the case, or None after `MAX_ATTEMPTS`."""
        for _ in range(MAX_ATTEMPTS):
            if problem := self.attempt(dice, case):
                return problem
        return None

    def spare(self, case: object) -> Problem:
        """Return a fixed question that fits the case."""
        problem = self.search(Dice("spare"), case)
        assert problem is not None, case
        return problem


KINDS = {
    "win": ProblemKind("Who can win?", who_can_win.CASES, who_can_win.attempt),
    "append": ProblemKind("After an AppendEntries", after_append_entries.CASES, after_append_entries.attempt),
    "commit": ProblemKind("How far to commit?", how_far_to_commit.CASES, how_far_to_commit.attempt),
    "lost": ProblemKind("What can be lost?", what_can_be_lost.CASES, what_can_be_lost.attempt),
    "occur": ProblemKind("Can these logs occur?", can_they_occur.CASES, can_they_occur.attempt),
}


def make_problem(kind: str, seed: int) -> Problem:
    """Return a question of one of the `KINDS`. The same seed gives the same question on every computer.

    Raises:
        ValueError: there is no such kind.
    """
    if kind not in KINDS:
        raise ValueError(f"there is no kind of question {kind!r}; there are {', '.join(KINDS)}")
    dice = Dice(kind, seed)
    case = dice.choice(KINDS[kind].cases)
    return KINDS[kind].search(dice, case) or KINDS[kind].spare(case)
