"""Show what a student's code can do before a task, and what it can do for the first time after it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.course.exercises.verdict import Verdict, with_remark
from raft_lab.course.folders import folder_of
from raft_lab.course.progress.growing import Work, grown_up_to, name_of, why_unfit, work_up_to
from raft_lab.course.progress.stack import FUNCTIONS, Function, Stack, function_task, stack_up_to
from raft_lab.course.progress.unwritten import METHODS
from raft_lab.course.staging.directing import has_equal_logs
from raft_lab.guard.printing import silence
from raft_lab.raft import Server
from raft_lab.sim import Cluster, Step, World

if TYPE_CHECKING:  # a check imports this module
    from raft_lab.course.exercises.exercise import Exercise

SEED = 4
_NAMED_TASKS = 2  # of one lesson; more are only counted


def three_servers(server: type[Server], seed: int) -> Cluster:
    """Return a cluster in which nothing has happened yet."""
    return Cluster(3, server=server, seed=seed)


def with_a_leader(server: type[Server], seed: int) -> Cluster:
    """Return a cluster whose servers have elected a leader, and agree on its first entry."""
    cluster = three_servers(server, seed)
    first_step(cluster, lambda world: has_equal_logs(world) and cluster.leader, within_ms=5000)
    return cluster


def taking_over(prepared: Callable[[], Cluster]) -> Callable[[type[Server], int], Cluster]:
    """Return a function with which the student's servers begin where a scenario of ours has ended."""
    return lambda server, seed: Cluster.at(replace(prepared().world, behaviour=server), seed=seed)


def first_step(cluster: Cluster, condition: Callable[[World], object], within_ms: int = 1000) -> Step | None:
    """Let time pass, and return the first step after which a condition is true; or None if there is none."""
    return cluster.run_until(lambda: bool(condition(cluster.world)), at_most_ms=within_ms)


def sell(cluster: Cluster, customer: str, seat: int) -> Step | None:
    """Let a customer order a seat. Return the step with the ticket, or None if there is none."""
    cluster.order(customer, seat)
    return first_step(cluster, lambda world: world.customers.tickets(customer), within_ms=600)


class Milestone(NamedTuple):
    """What works for the first time after a task. Each lesson has its own, in `milestones.py`.

    Attributes:
        before: what happens without the task's answer.
        after: what happens with it.
        play: lets a cluster try. It returns the step to show if that has worked, and otherwise None.
        begin: makes that cluster from a class and a seed.
    """

    before: str
    after: str
    play: Callable[[Cluster], Step | None]
    begin: Callable[[type[Server], int], Cluster] = three_servers


def milestone_of(task: str) -> Milestone:
    """Return the milestone of one of the tasks from which the student's Raft grows."""
    [lesson] = [number for number, tasks in METHODS.items() if task in tasks]
    milestone: Milestone = folder_of(lesson).load("milestones").MILESTONES[task]
    return milestone


def my_lab(up_to: Any) -> Verdict:
    """Show a run of your code as it is after a task. Our code stands in for earlier tasks that you skipped.

    Args:
        up_to: a task of lessons 01 to 07, such as `TALLY`. Your latest answer to it runs, even if it is wrong.

    Raises:
        RaftLabError: if it is no such task, or if your code stops with an error.

    Example:
        >>> from raft_lab import course
        >>> course.my_lab(up_to=course.START_ELECTION)
        So far, the election timers run out, and nothing happens.
    """
    shown: object
    if task := function_task(up_to):
        stack = stack_up_to(up_to)
        shown, sentence, is_reached = _played_on(stack, task)
        work, is_written = stack.work, task in stack.own
    elif name_of(up_to):
        work = work_up_to(up_to)
        shown, sentence, is_reached = _played(up_to, work)
        is_written = up_to in work.answers
    else:
        raise RaftLabError(f"up_to is a task of lessons 01 to 07, such as TALLY, and not {up_to!r:.60}")
    summary = sentence if is_reached or not is_written else "Your answer does not get there yet."
    return _showing(shown, Verdict(False, summary, is_reminder=True, _news=_whose(work)))


def on_the_stack(verdict: Verdict, exercise: object, answer: Function) -> Verdict:
    """Give the verdict on a right function or an empty draft the run of its milestone, if that can be played."""
    task = function_task(exercise)
    try:
        stack = stack_up_to(exercise)
        stack.own.pop(task, None)
        if verdict.passed:
            stack.own[task] = answer
        shown, sentence, is_reached = _played_on(stack, task)
    except Exception:  # no answer, however odd, may lose its verdict over a picture
        return verdict
    if not verdict.passed:
        return _showing(shown, replace(verdict, _news=f"{sentence} {_whose(stack.work)}"))
    return _showing(shown, replace(verdict, _milestone=sentence, _news=_whose(stack.work))) if is_reached else verdict


def _played_on(stack: Stack, task: str) -> tuple[object, str, bool]:
    """Return what a function's milestone shows, its sentence, and whether it is reached."""
    [lesson] = [number for number, tasks in FUNCTIONS.items() if task in tasks]
    milestone = folder_of(lesson).load("milestones").MILESTONES[task]
    with silence():
        shown, is_reached = milestone.play(stack, SEED)
    return shown, milestone.after if is_reached else f"So far, {milestone.before}", is_reached


def _showing(run: object, verdict: Verdict) -> Verdict:
    return replace(verdict, _cluster=run) if isinstance(run, Cluster) else replace(verdict, _widget=run)


def with_the_milestone(verdict: Verdict, exercise: Exercise, answer: type[Server]) -> Verdict | None:
    """Give the verdict on a right answer or an empty draft the run of its milestone. Return None if that fails."""
    work = work_up_to(exercise)
    work.answers.pop(exercise, None)
    if verdict.passed:
        work.answers[exercise] = answer
    try:
        cluster, sentence, is_reached = _played(exercise, work)
    except RaftLabError:
        return None
    if not verdict.passed:
        return replace(verdict, _cluster=cluster, _news=f"{sentence} {_whose(work)}")
    if not is_reached or cluster.violations:
        return None
    if (later := why_unfit(exercise, answer, lesson=max(METHODS))) not in verdict.remark:
        verdict = with_remark(verdict, later)
    return replace(verdict, _cluster=cluster, _milestone=sentence, _news=_whose(work))


def _played(exercise: Exercise, work: Work) -> tuple[Cluster, str, bool]:
    """Return the run of a task's milestone, its sentence, and whether it is reached."""
    milestone = milestone_of(name_of(exercise))
    cluster = milestone.begin(grown_up_to(exercise, work.answers), SEED)
    with silence():
        step = milestone.play(cluster)
    if step is not None:
        cluster.goto(step)
    elif not (cluster.violations or any(cluster.world.customers.all_visits())):  # watch it from the start
        cluster.goto(cluster.tape.start)
    return cluster, milestone.after if step else f"So far, {milestone.before}", step is not None


def _whose(work: Work) -> str:
    """Name the tasks for which our code stands in, and say why if the student has passed them."""
    skipped = []
    for number, tasks in (*METHODS.items(), *FUNCTIONS.items()):
        titles = [f"“{item.title}”" for item, reason in work.lent.items() if item.name in tasks and not reason]
        skipped += [f"{len(titles)} tasks of lesson {number}"] if len(titles) > _NAMED_TASKS else titles
    sentences = [f"Our code stands in for what you have not passed yet: {names(skipped)}."] if skipped else []
    sentences += [f"Our code stands in for your “{item.title}”. {why}" for item, why in work.lent.items() if why]
    return " ".join(sentences)
