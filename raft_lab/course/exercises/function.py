"""Exercises in which students write one plain function. It is checked case by case."""

import functools
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import FailureKind, HandlerError, failure_kind_of
from raft_lab.base.words import counted
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict, evidence
from raft_lab.guard.explaining import explain
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.guard.tracing.listing import lines_run
from raft_lab.guard.work_limit import limited

Case = Callable[[Callable[..., Any]], str]
"""Calls the student's function, and returns what is wrong with the result, or ''. A second line has the details."""

_BEFORE_THE_RULE = "\nRule: "
_MAX_CHARS = 1_500  # of an error, with the arguments of the call


class CaseFailure(str):
    """What a case returns in place of a plain text if the student's function has failed.

    Attributes:
        kind: how it has failed, or None for an ordinary error.
    """

    kind: FailureKind | None

    def __new__(cls, text: str, kind: FailureKind | None = None) -> Self:
        failure = super().__new__(cls, text)
        failure.kind = kind
        return failure


def with_rule(mistake: str, rule: str) -> str:
    """Return what a case has found, with the rule that it breaks. A notebook shows the rule only on request."""
    return f"{mistake}{_BEFORE_THE_RULE}{rule}"


@dataclass(eq=False)
class FunctionExercise:
    """An exercise in which students write one plain function.

    Attributes:
        name: the name of that function.
        cases: yields the cases to try for a seed, the smallest first. A case calls the student's function, and returns
            what is wrong with the result, or ''. If that text has a second line, it is shown as the details.
        right: the verdict on a right answer, in one sentence.
        points: how many points a right answer earns.

    Example:
        >>> from raft_lab.course import MAY_WRITE
        >>> def may_write(seen, token):
        ...     return False, seen
        >>> print(MAY_WRITE.check(may_write).headline)
        ✗ Writes arrive with the tokens 1. Token 1 is from the newest leader, but your function refuses its write.
    """

    _harm: ClassVar[str] = ""  # why a mistake in this function can hurt
    _times: ClassVar[tuple[str, ...]] = ()  # the arguments and their fields that are microseconds

    name: str
    cases: Callable[[int], Iterator[Case]]
    right: str
    points: float = 3.0

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return re.escape(self.right)

    @checks_an_answer
    def check(self, answer: Callable[..., Any], *, seed: int = 0) -> Verdict:
        """Return whether the function is right, and if not, the smallest case in which it is wrong.

        Args:
            answer: your function. If it raises an error, the verdict says so.
            seed: chooses the cases that are drawn at random.
        """
        if not callable(answer) or isinstance(answer, type):
            return Verdict(False, f"Give check() your function {self.name}.")
        if refusal := not_allowed(answer):
            return Verdict(False, refusal)
        watched = _WatchedAnswer(answer)
        tried = 0
        for tried, case in enumerate(self.cases(seed), start=1):
            if mistake := self._mistake_in(case, watched):
                seen, _, rule = str(mistake).partition(_BEFORE_THE_RULE)
                summary, _, details = seen.partition("\n")
                kind = mistake.kind if isinstance(mistake, CaseFailure) else None
                verdict = Verdict(
                    False, summary, looked=details, rule=rule, layer=SITUATIONS, states=tried, failure_kind=kind
                )
                harm = "" if isinstance(mistake, CaseFailure) else self._harm  # an error needs no such reason
                if kind not in (None, FailureKind.STEP_LIMIT) or is_ours(answer):  # the grader's proxy has no lines
                    return replace(verdict, harm=harm)
                code = lines_run(
                    functools.partial(case, watched.function),
                    answer,
                    last_call=True,
                    times=self._times,
                    within=watched.function.__code__,
                )
                return replace(verdict, harm=harm, code=tuple(code))
        return Verdict(True, self.right, looked=evidence(self._cases_text(tried)), points=self.points)

    def _cases_text(self, count: int) -> str:
        """Say what a right answer has passed, given the number of cases."""
        return counted(count, "case")

    def _argument_text(self, argument: object) -> str:
        """Return an argument of a call that has raised an error."""
        return f"{argument!r:.200}"

    def _mistake_in(self, case: Case, watched: "_WatchedAnswer") -> str:
        """Try one case. Return what is wrong, or ''."""
        watched.latest_arguments = []
        try:
            mistake = case(watched.function)
        except (Exception, SystemExit) as error:
            arguments = ", ".join(self._argument_text(argument) for argument in watched.latest_arguments)
            text = f"{self.name}({arguments}) fails: {explain(error)}"
            mistake = CaseFailure(text[:_MAX_CHARS], failure_kind_of(error))
        # A case may hide that the answer was stopped: a simulation treats the error as the crash of a pod.
        return mistake if watched.why_stopped is None else watched.why_stopped


class _WatchedAnswer:
    """Calls a student's function with a limit on its work, and notes what an error message needs.

    Attributes:
        function: what to call in place of the answer. It has the answer's name, which messages may show.
        latest_arguments: the arguments of the latest call, as they were before it.
        why_stopped: the message of the first `HandlerError`, such as that for an endless loop; None if there was none.
    """

    def __init__(self, answer: Callable[..., Any]) -> None:
        self.function = self._guarded(answer)
        self.latest_arguments: list[Any] = []
        self.why_stopped: str | None = None

    def _guarded(self, answer: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(answer)
        def guarded(*arguments: Any) -> Any:
            self.latest_arguments = [_copied(argument) for argument in arguments]
            try:
                return without_numpy(limited(answer, "your function", answer, *arguments))
            except HandlerError as error:
                if self.why_stopped is None:
                    self.why_stopped = CaseFailure(str(error), error.kind)
                raise

        return guarded


def _copied(value: Any) -> Any:
    """Copy lists, sets and dicts, which an answer may change before it fails. Formatting them would take longer."""
    kind = type(value)
    if kind is dict:
        return {key: _copied(item) for key, item in value.items()}
    return kind(map(_copied, value)) if kind in (list, set) else value
