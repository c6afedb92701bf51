"""The five kinds of practice question, and how a seed becomes a question.

The seed first chooses a case, such as the place of the right option. Then the kind tries random histories until one
fits that case. So the tricky cases, which few histories have, come up as often as the plain ones.
"""

from collections.abc import Callable, Mapping, Sequence
from types import ModuleType
from typing import Any, NamedTuple

from raft_lab.course.problems import (
    after_append_entries,
    can_they_occur,
    how_far_to_commit,
    what_can_be_lost,
    who_can_win,
)
from raft_lab.course.problems.dice import Dice
from raft_lab.course.problems.options import Trap
from raft_lab.course.problems.problem import Problem

MAX_ATTEMPTS = 2000
"""After this many histories, a seed gets its case's spare question. A test checks that every case has one."""


class ProblemKind(NamedTuple):
    """A kind of question.

    Attributes:
        title: its name for the reader.
        cases: what a seed chooses from.
        attempt: returns a question for a case, or None if its random history does not fit.
        traps: its main false beliefs. Without a seed, the student must pass a question about each.
    """

    title: str
    cases: Sequence[Any]
    attempt: Callable[[Dice, Any], Problem | None]
    traps: Mapping[str, Trap]

    def narrowed_to(self, belief: str) -> "ProblemKind":
        """Return this kind with only the questions of one trap."""
        trap = self.traps[belief]

        def attempt(dice: Dice, case: object) -> Problem | None:
            problem = self.attempt(dice, case)
            if problem and belief in problem.misconceptions and problem.answer in trap.places:
                return None if problem.has_falling_option else problem
            return None

        return self._replace(cases=trap.cases, attempt=attempt)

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


def _kind(title: str, module: ModuleType) -> ProblemKind:
    return ProblemKind(title, module.CASES, module.attempt, module.TRAPS)


KINDS = {
    "win": _kind("Who can win?", who_can_win),
    "append": _kind("After an AppendEntries", after_append_entries),
    "commit": _kind("How far to commit?", how_far_to_commit),
    "lost": _kind("What can be lost?", what_can_be_lost),
    "occur": _kind("Can these logs occur?", can_they_occur),
}


def make_problem(kind: str, seed: int, trap: str = "") -> Problem:
    """Return a question of one of the `KINDS`. The same seed gives the same question on every computer.

    If `trap` is one of the kind's traps, that false belief leads to one of the wrong options.

    Raises:
        ValueError: there is no such kind.
    """
    if kind not in KINDS:
        raise ValueError(f"there is no kind of question {kind!r}; there are {', '.join(KINDS)}")
    dice = Dice(kind, seed)
    wanted = KINDS[kind].narrowed_to(trap) if trap else KINDS[kind]
    case = dice.choice(wanted.cases)
    return wanted.search(dice, case) or wanted.spare(case)
