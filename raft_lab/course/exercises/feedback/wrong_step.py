"""Add to a verdict on a handler what its wrong step shows: the situation of an error, and the lines that ran."""

from dataclasses import replace
from functools import partial

from raft_lab.base.authorship import is_ours
from raft_lab.base.errors import FailureKind, HandlerError
from raft_lab.check.compare.differences import Difference, failure_in, stepped
from raft_lab.check.compare.situations.situation import Situation
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.guard.step import latest_failure
from raft_lab.guard.tracing.listing import lines_run
from raft_lab.raft import Server
from raft_lab.sim import Step
from raft_lab.sim.switches.switching import switched


def on_an_error(verdict: Verdict, failure: Difference) -> Verdict:
    """Return a verdict whose summary is an error, with the situation in which it is raised."""
    situation = replace(failure, found="your code stops with this error.")
    return replace(verdict, difference=situation, failure_kind=failure.failure_kind)


def with_the_wrong_step(verdict: Verdict, answer: type[Server]) -> Verdict:
    """Add the lines that run in the wrong step. The grader's proxy has no such lines."""
    if verdict.passed or is_ours(answer):
        return verdict
    verdict = _with_the_failed_step(verdict, answer)
    difference = verdict.difference
    if difference is None or difference.failure_kind not in (None, FailureKind.STEP_LIMIT):
        return verdict
    again = difference._again
    if verdict.counterexample and difference.step_number:  # the difference has that step with other commands
        step = verdict.counterexample.cluster().history[difference.step_number]
        again = partial(_take_again, step)
    elif again is None and difference.step:
        again = partial(stepped, switched(answer, on=difference.rules_on), difference.step)
    code = lines_run(again, answer) if again else ()
    return replace(verdict, code=tuple(code))


def _take_again(step: Step) -> None:
    assert step.action
    assert step.parent
    step.action.perform(step.parent.world, step.schedule.timing.local(step.action.actor, step.schedule.now_us))


def _with_the_failed_step(verdict: Verdict, answer: type[Server]) -> Verdict:
    """If a run or a search has met an error, add the situation of that step."""
    failed = latest_failure.get()
    if verdict.difference or failed is None or not issubclass(failed.cls, answer):
        return verdict
    if failed.message not in verdict.summary:
        return verdict
    situation = Situation(failed.state, failed.event, failed.now)
    failure = failure_in(situation, failed.cls, HandlerError(failed.message, kind=verdict.failure_kind))
    return on_an_error(verdict, replace(failure, _again=partial(stepped, failed.cls, situation)))
