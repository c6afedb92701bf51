"""Judge a student's program at a level. `confined.py` runs it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.proxies.encoding import DAMAGE
from raft_lab.grading.checking import playable
from raft_lab.grading.confined import RESTRICTIONS, confined_copy, mentions_a_refusal
from raft_lab.grading.register import LEVEL_OF, POINTS
from raft_lab.grading.results import FAILED, NOT_REACHED, PASSED, ScenarioMark
from raft_lab.programs import levels, lives, process, server
from raft_lab.programs.attempts import Attempt
from raft_lab.programs.machine import MachineFault
from raft_lab.programs.reporting.reports import lines_of_run, verdict_of
from raft_lab.programs.scenarios.results import ScenarioResult

# Parts of the messages about a program that has failed
_KILLED = "ended with exit code -9"
_NOT_STARTED = "could not start"
_BAD_LUCK = (process.HANGS, _NOT_STARTED, _KILLED)  # a busy machine can cause these
_FOREIGN = "Was it built for the grader's system? If it is a script, does its #! line name an interpreter there?"


class LevelVerdict(Verdict, repr=False):
    """The verdict on a program at a level.

    Attributes:
        scenarios: how it did in each of the level's named scenarios. There are none if it could not be judged.
        story: the run that goes wrong, as `raft-lab fuzz` prints it; or ''.
        recording: all steps of that story, in the form that the browser plays; or None.
    """

    scenarios: tuple[ScenarioMark, ...] = ()
    story: str = ""
    recording: Mapping[str, Any] | None = None


def judge(files: Sequence[tuple[str, bytes]], exercise: str, seed: int) -> LevelVerdict:
    """Return the verdict on a program at a level.

    Args:
        files: the name and content of the program, followed by those of the files beside it.
        exercise: the name of the level, such as "level-1".
        seed: chooses the random runs.

    Raises:
        MachineFault: this machine cannot run the program, which is not the student's fault.
    """
    with confined_copy(files) as copy:
        verdict = _attempt(copy.runner(), exercise, seed)
        if _mentions(verdict, _BAD_LUCK):  # give it a second chance
            verdict = _attempt(copy.runner(), exercise, seed)
    if _mentions(verdict, [_KILLED]):  # a confined program cannot send a signal, so it was not the student
        raise MachineFault("something else ended a program. If this machine is short of memory, use fewer workers")
    summary = copy.without_its_path(verdict.summary)
    if mentions_a_refusal(summary):
        summary += f"\n{RESTRICTIONS} To try this yourself, add --as-graded to raft-lab fuzz."
    scenarios = tuple(replace(one, reason=copy.without_its_path(one.reason)) for one in verdict.scenarios)
    return replace(verdict, summary=summary, scenarios=scenarios, story=copy.without_its_path(verdict.story))


def _mentions(verdict: LevelVerdict, phrases: Sequence[str]) -> bool:
    """Return whether one of the phrases is in the summary, or in the reason why a scenario failed."""
    texts = [verdict.summary, *(scenario.reason for scenario in verdict.scenarios if scenario.outcome == FAILED)]
    return any(phrase in text for phrase in phrases for text in texts)


def _attempt(runner: lives.Runner, exercise: str, seed: int) -> LevelVerdict:
    """Run a level once, and then stop the program."""
    try:
        program = server.Program.of(runner, "program")
        # The grader has workers and a progress bar of its own.
        attempt = levels.attempt(program, LEVEL_OF[exercise], seed, levels.RUNS, workers=1, progress=False)
        return _verdict_on(attempt, exercise)
    except HandlerError as error:
        if _NOT_STARTED in str(error):
            return LevelVerdict(False, f"The program did not start properly. {error} {_FOREIGN}")
        return LevelVerdict(False, f"The program did not start properly. {error}")
    except DAMAGE as error:  # one odd program must not stop the grading of a class
        return LevelVerdict(False, f"The check itself failed, which is a bug in raft_lab: {error!r}"[:300])
    finally:
        runner.stop()


def _verdict_on(attempt: Attempt, exercise: str) -> LevelVerdict:
    scenarios = tuple(map(_mark_of_scenario, attempt.scenarios))
    if attempt.passed:
        summary = f"Nothing went wrong in {attempt.runs} runs."
        return LevelVerdict(True, summary, points=POINTS[exercise], scenarios=scenarios)
    if run := attempt.counterexample:
        # Both are made now, since they may have to start the program again.
        story = "\n".join(lines_of_run(run))
        recording = playable(attempt.whole_run or run)
        return LevelVerdict(
            False, verdict_of(run), counterexample=run, scenarios=scenarios, story=story, recording=recording
        )
    return LevelVerdict(False, attempt.failure)  # for example, it is not repeatable, so its scenarios prove nothing


def _mark_of_scenario(result: ScenarioResult) -> ScenarioMark:
    if result.passed:
        return ScenarioMark(result.name, PASSED)
    if result.counterexample is not None:
        return ScenarioMark(result.name, FAILED, verdict_of(result.counterexample))
    return ScenarioMark(result.name, NOT_REACHED, result.not_reached)
