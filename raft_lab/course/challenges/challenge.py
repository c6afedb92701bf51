"""Judge an answer by playing runs with it."""

import functools
import itertools
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any, ClassVar, NamedTuple

from raft_lab.base.errors import TOO_MUCH_WORK, HandlerError
from raft_lab.course.challenges.agents import Agent, Contestant, Conversation
from raft_lab.course.challenges.python_mistakes import advice_on
from raft_lab.course.challenges.transcript import HarmDone, Transcript
from raft_lab.course.exercises.allowed import not_allowed, packages_used
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.feedback.shrinking import shrunk
from raft_lab.course.exercises.own_methods import is_empty
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict, evidence, reminder_to_write
from raft_lab.guard.printing import silence
from raft_lab.guard.student_code import student_code
from raft_lab.sim.choices import Choices
from raft_lab.sim.switches.names import quote


class FaultScript(NamedTuple):
    """What the world does in a run.

    Attributes:
        events: the faults and other events. The script stays valid if any of them are left out.
        start: the situation in which the run begins, if that varies.
    """

    events: tuple[Any, ...]
    start: Any = None


class ChallengeRun(ABC):
    """One run of a challenge. Each challenge has its own subclass.

    Attributes:
        agent: runs the student's code.
        heading: what the transcript shows beside each step.
        brief_step: a brief check plays only every n-th script. A notebook's trial of the grader is such a check.
        script: what the world does.
        transcript: what has happened so far.
        failure: what has ended the run early, if anything.
    """

    agent: ClassVar[type[Agent]] = Agent
    heading: ClassVar[str]
    brief_step: ClassVar[int] = 1

    def __init__(self, contestant: Contestant, script: FaultScript) -> None:
        self.script = script
        self.transcript = Transcript(self.heading)
        self.failure: HarmDone | HandlerError | None = None
        self._contestant = contestant
        self._conversations: list[Conversation] = []

    @staticmethod
    @abstractmethod
    def scripts(choices: Choices) -> Iterator[FaultScript]:
        """Yield the scripts to play, the simplest first."""

    @abstractmethod
    def play(self) -> None:
        """Play the script. Raise `HarmDone` as soon as there is some."""

    def picture(self) -> str:
        """Return the run as HTML."""
        return self.transcript.html()

    def start_a_copy(self) -> Callable[..., Any]:
        """Start a new copy of the answer, and return a function that works like its agent's `respond`."""
        conversation = self._contestant.converse()
        self._conversations.append(conversation)
        next(conversation)
        return lambda *arguments: conversation.send(arguments)

    def finished(self) -> "ChallengeRun":
        """Play the script, note any failure, and return this run."""
        try:
            self.play()
        except (HarmDone, HandlerError) as failure:
            self.failure = failure
        finally:
            for conversation in self._conversations:
                conversation.close()
        return self


@dataclass(eq=False, repr=False)
class Challenge:
    """A task in which students write a small program. It passes if it does its job in every run.

    Attributes:
        points: how many points a right answer earns.

    Example:
        >>> from raft_lab.course import NEXT_STEP
        >>> def next_step(voters, learners, leader, healthy, caught_up, wanted):
        ...     return "wait"
        >>> NEXT_STEP.check(next_step).passed
        False
    """

    _run: type[ChallengeRun]
    _expected: str  # such as "function next_step"
    _right: str
    points: float = 10.0

    def __repr__(self) -> str:
        return f"<a challenge: give check() your {self._expected}>"

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return re.escape(self._right)

    @checks_an_answer
    def check(self, answer: Any, *, seed: int = 0) -> Verdict:
        """Run your program under faults. If it does harm or fails to do its job, show a short run in which it does.

        Args:
            answer: your class or function.
            seed: chooses the runs that are drawn at random.
        """
        if isinstance(answer, Contestant):
            return self._judge(answer, seed)
        if is_empty(answer):
            return reminder_to_write([answer.__name__])
        if refusal := self._refusal(answer):
            return Verdict(False, refusal)
        verdict = self._judge(self._contestant(answer), seed)
        return verdict if verdict.passed else replace(verdict, harm=advice_on(answer))

    def _judge(self, answer: Contestant, seed: int) -> Verdict:
        tried = 0
        scripts = self._run.scripts(Choices(self._expected, seed))
        step = self._run.brief_step if is_brief() else 1
        for tried, script in enumerate(itertools.islice(scripts, 0, None, step), start=1):
            with silence():
                run = self._run(answer, script).finished()
                if run.failure is None:
                    continue
                run = self._shortened(run, answer)
            self._run(answer, run.script).finished()  # so that the student's prints belong to the run that is shown
            return _verdict_on(run, tried)
        return Verdict(True, self._right, looked=evidence(f"{tried} runs"), points=self.points)

    def _refusal(self, answer: Any) -> str:
        """Return why an answer cannot be run, or ''."""
        if not callable(answer) or isinstance(answer, type) != self._expected.startswith("class"):
            return f"Give check() your {self._expected}."
        if "time" in packages_used(answer) and "sleep" in student_code(answer).names:
            return "`sleep` does not move the simulated time. Wait in the way that the draft shows."
        return not_allowed(answer)

    def _contestant(self, answer: Any) -> Contestant:
        return Contestant(functools.partial(self._run.agent.converse, answer))

    def _shortened(self, failed: ChallengeRun, contestant: Contestant) -> ChallengeRun:
        """Leave out the events that the failure does not need. An endless loop would make that slow."""
        if isinstance(failed.failure, HandlerError) and failed.failure.kind in TOO_MUCH_WORK:
            return failed
        shortest = failed

        def fails(events: tuple[Any, ...]) -> bool:
            nonlocal shortest
            run = self._run(contestant, failed.script._replace(events=events)).finished()
            if run.failure is not None:
                shortest = run
            return run.failure is not None

        shrunk(failed.script.events, fails)
        return shortest


def _verdict_on(run: ChallengeRun, tried: int) -> Verdict:
    failure = run.failure
    return Verdict(
        False,
        str(failure),
        looked=run.transcript.text(),
        picture=run.picture(),
        rule=quote(failure.rule) if isinstance(failure, HarmDone) and failure.rule else "",
        failure_kind=failure.kind if isinstance(failure, HandlerError) else None,
        layer=SITUATIONS,
        states=tried,
    )
