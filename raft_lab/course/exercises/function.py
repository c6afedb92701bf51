"""Exercises in which students write one plain function. It is checked case by case."""

import functools
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.raft.guard.numpy_values import without_numpy
from raft_lab.raft.guard.step import where_it_failed
from raft_lab.raft.guard.work_limit import limited

Case = Callable[[Callable[..., Any]], str]
"""Calls the student's function, and returns what is wrong with the result, or ''. A second line has the details."""


def is_truth_value(value: Any) -> bool:
    """Return whether a value is True or False. Those of numpy count, too."""
    return isinstance(without_numpy(value), bool)


@dataclass(eq=False)
class FunctionExercise:
    """Write one function."""

    name: str
    cases: Callable[[int], Iterator[Case]]  # yields the cases, smallest first, for a seed
    right: str  # the verdict on a right answer, in one sentence
    points: float = 3.0

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return re.escape(self.right)

    @checks_an_answer
    def check(self, answer: Callable[..., Any], *, seed: int = 0) -> Verdict:
        """Return whether the function is right, and if not, the smallest case in which it is wrong."""
        if not callable(answer) or isinstance(answer, type):
            return Verdict(False, f"Give check() your function {self.name}.")
        if refusal := not_allowed(answer):
            return Verdict(False, refusal)
        tried = 0
        for tried, case in enumerate(self.cases(seed), start=1):
            if wrong := self._tried(answer, case):
                said, _, details = wrong.partition("\n")
                return Verdict(False, said, looked=details, layer=SITUATIONS, states=tried)
        return Verdict(True, self.right, looked=f"The check tried {tried:,} cases.", points=self.points)

    def _tried(self, answer: Callable[..., Any], case: Case) -> str:
        asked: list[str] = []
        stopped: list[str] = []  # why the function was stopped; a simulation may treat this as the crash of a pod

        @functools.wraps(answer)
        def noted(*arguments: Any) -> Any:
            asked[:] = (f"{argument!r:.200}" for argument in arguments)
            try:
                return without_numpy(limited(answer, "your function", answer, *arguments))
            except HandlerError as error:
                stopped.append(str(error))
                raise

        try:
            said = case(noted)
        except (Exception, SystemExit) as error:
            said = f"{self.name}({', '.join(asked)}) fails: {where_it_failed(error)}"[:600]
        return stopped[0] if stopped else said
