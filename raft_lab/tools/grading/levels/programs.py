"""Judge a student's program at a level. `confined.py` runs it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import FailureKind, HandlerError
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.proxies.encoding import DAMAGE
from raft_lab.tools.grading.levels.confined import RESTRICTIONS, confined_copy, mentions_a_refusal
from raft_lab.tools.grading.marks.checking import playable
from raft_lab.tools.grading.register import LEVEL_OF, POINTS
from raft_lab.tools.grading.results import FAILED, NOT_REACHED, PASSED, ScenarioMark
from raft_lab.tools.programs import levels, server
from raft_lab.tools.programs.attempts import Attempt
from raft_lab.tools.programs.processes import input_history
from raft_lab.tools.programs.processes.machine import MachineFault
from raft_lab.tools.programs.reporting.reports import lines_of_run, verdict_of
from raft_lab.tools.programs.scenarios.results import ScenarioResult

BAD_LUCK = (FailureKind.KILLED, FailureKind.TIMED_OUT, FailureKind.NOT_STARTED)
"""The failures that a busy machine can cause. The one that is most surely its fault comes first."""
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
        if verdict.failure_kind in BAD_LUCK:  # give it a second chance
            verdict = _attempt(copy.runner(), exercise, seed)
    if verdict.failure_kind is FailureKind.KILLED:  # a confined program cannot send a signal, so it is not to blame
        raise MachineFault("something else ended a program. If this machine is short of memory, use fewer workers")
    summary = copy.without_its_path(verdict.summary)
    if mentions_a_refusal(summary):
        summary += f"\n{RESTRICTIONS} To try this yourself, add --as-graded to raft-lab fuzz."
    scenarios = tuple(replace(one, reason=copy.without_its_path(one.reason)) for one in verdict.scenarios)
    return replace(verdict, summary=summary, scenarios=scenarios, story=copy.without_its_path(verdict.story))


def _bad_luck_in(attempt: Attempt) -> FailureKind | None:
    """Return a failure that the machine may have caused, in the run that goes wrong or in any scenario; or None."""
    runs = [attempt.counterexample, *(scenario.counterexample for scenario in attempt.scenarios)]
    failures = {run.violation.failure_kind for run in runs if run is not None}
    return next((kind for kind in BAD_LUCK if kind in failures), attempt.failure_kind)


def _attempt(runner: input_history.Runner, exercise: str, seed: int) -> LevelVerdict:
    """Run a level once, and then stop the program."""
    try:
        program = server.Program.of(runner, "program")
        # The grader has workers and a progress bar of its own.
        attempt = levels.attempt(program, LEVEL_OF[exercise], seed, levels.RUNS, workers=1, progress=False)
        return replace(_verdict_on(attempt, exercise), failure_kind=_bad_luck_in(attempt))
    except HandlerError as error:
        summary = f"The program did not start properly. {error}"
        if error.kind is FailureKind.NOT_STARTED:
            summary += f" {_FOREIGN}"
        return LevelVerdict(False, summary, failure_kind=error.kind)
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
