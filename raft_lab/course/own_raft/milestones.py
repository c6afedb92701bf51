"""Show what a student's code can do before a task, and what it can do for the first time after it."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.course.exercises.verdict import Verdict, with_remark
from raft_lab.course.folders import folder_of
from raft_lab.course.own_raft import keeping
from raft_lab.course.own_raft.keeping import OwnFile
from raft_lab.course.own_raft.later_lessons import in_the_way, why_unfit
from raft_lab.course.own_raft.sections import BY_TASK, OF_THE_RAFT, SECTIONS, Section, offer_to_borrow, section_of
from raft_lab.course.own_raft.servers import Trial, ending_at, latest_trial, varied
from raft_lab.course.own_raft.stack import Function, Stack, stack_up_to
from raft_lab.course.staging.directing import has_equal_logs
from raft_lab.guard.printing import silence
from raft_lab.raft import Server
from raft_lab.sim import Cluster, Step, World
from raft_lab.sim.shop.server import Shop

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
    milestone: Milestone = folder_of(BY_TASK[task].lesson).load("milestones").MILESTONES[task]
    return milestone


def my_lab(up_to: Any) -> Verdict:
    """Show a run of your code as it is after a task. It borrows our code for earlier tasks that you skipped.

    Args:
        up_to: a task of lessons 01 to 07, such as `TALLY`. Your latest answer to it runs, even if it is wrong.

    Raises:
        RaftLabError: if it is no such task, or if your code stops with an error.

    Example:
        >>> from raft_lab import course
        >>> course.my_lab(up_to=course.START_ELECTION)
        So far, the election timers run out, and nothing happens.
    """
    section = section_of(up_to)
    if section is None or section.is_extra:
        raise RaftLabError(f"up_to is a task of lessons 01 to 07, such as TALLY, and not {up_to!r:.60}")
    shown: object
    trial = latest_trial(up_to)
    if section.is_in_class:
        file = keeping.own_file()
        shown, sentence, is_reached = _played(section, ending_at(section, file.run(), trial))
    else:
        stack = stack_up_to(up_to)
        file = stack.file
        shown, sentence, is_reached = _played_on(stack, section)
    is_written = trial is not None or file.run().is_own(section)
    summary = sentence if is_reached or not is_written else "Your answer does not get there yet."
    failure = "This runs the answer that you checked last, which has failed. " if trial and trial.has_failed else ""
    return _with_the_run(
        shown, Verdict(False, summary, is_reminder=True)._showing(news=failure + _whose(file, section))
    )


def on_the_stack(verdict: Verdict, exercise: object, answer: Function) -> Verdict:
    """Give the verdict on a right function or an empty draft the run of its milestone, if that can be played."""
    section = section_of(exercise)
    assert section is not None
    try:
        stack = stack_up_to(exercise)
        stack.own.pop(section.task, None)
        if verdict.passed:
            stack.own[section.task] = answer
        shown, sentence, is_reached = _played_on(stack, section)
    except RaftLabError as error:
        return verdict._showing(news=f"Your etcd cannot show this task yet. {error}")
    except Exception:  # no answer, however odd, may lose its verdict over a picture
        return verdict
    whose = _whose(stack.file, section)
    if not verdict.passed:
        return _with_the_run(shown, verdict._showing(news=f"{sentence} {whose}"))
    return _with_the_run(shown, verdict._showing(milestone=sentence, news=whose)) if is_reached else verdict


def _played_on(stack: Stack, section: Section) -> tuple[object, str, bool]:
    """Return what a function's milestone shows, its sentence, and whether it is reached."""
    milestone = folder_of(section.lesson).load("milestones").MILESTONES[section.task]
    with silence():
        shown, is_reached = milestone.play(stack, SEED)
    return shown, milestone.after if is_reached else f"So far, {milestone.before}", is_reached


def _with_the_run(run: object, verdict: Verdict) -> Verdict:
    return verdict._showing(cluster=run) if isinstance(run, Cluster) else verdict._showing(widget=run)


def with_the_milestone(verdict: Verdict, section: Section, answer: type[Server]) -> Verdict:
    """Give the verdict on a right answer or an empty draft the run of its milestone, if that can be played."""
    try:
        file = keeping.own_file()
        if not verdict.passed:
            unwritten = OF_THE_RAFT[OF_THE_RAFT.index(section) :]
            cluster, sentence, _ = _played(section, varied(Shop, file.run(), unwritten=unwritten))
            return verdict._showing(cluster=cluster, news=f"{sentence} {_whose(file, section)}")
        if (later := why_unfit(section, answer)) not in verdict.remark:
            verdict = with_remark(verdict, later)
        return _after_a_pass(verdict, Trial(section, answer), file)
    except RaftLabError as error:  # for a pass, `passing.py` says what is wrong with the file
        return verdict if verdict.passed else verdict._showing(news=str(error))


def _after_a_pass(verdict: Verdict, trial: Trial, file: OwnFile) -> Verdict:
    """Show what works now. If earlier sections keep that from working, show how they fail."""
    section, program = trial.section, file.run()

    def play(borrowed: Sequence[Section]) -> tuple[Cluster | None, str]:
        """Return the run, and what goes wrong in it."""
        server = ending_at(section, program, trial, borrowed)
        try:
            cluster, _, is_reached = _played(section, server)
        except RaftLabError as error:
            return None, f"stops. {error}"
        if cluster.violations:
            return cluster, f"breaks “{cluster.violations[0][1].invariant}”."
        return cluster, "" if is_reached else "does not show its result."

    cluster, trouble = play(())
    if not trouble:
        return verdict._showing(cluster=cluster, milestone=milestone_of(section.task).after, news=_whose(file, section))
    earlier = [each for each in OF_THE_RAFT[: OF_THE_RAFT.index(section)] if program.is_own(each)]
    culprits = in_the_way(earlier, lambda borrowed: not play(borrowed)[1])
    if not culprits:
        return verdict
    titles = names([f"“{culprit.title}”" for culprit in culprits])
    offers = [offer for offer in map(offer_to_borrow, culprits) if offer not in trouble]
    remark = " ".join([f"This answer is fine, but with your {titles}, the run of this task {trouble}", *offers])
    return with_remark(verdict, remark)._showing(cluster=cluster)


def _played(section: Section, server: type[Server]) -> tuple[Cluster, str, bool]:
    """Return the run of a task's milestone, its sentence, and whether it is reached."""
    milestone = milestone_of(section.task)
    with silence():
        cluster = milestone.begin(server, SEED)
        step = milestone.play(cluster)
    if step is not None:
        cluster.goto(step)
    elif not (cluster.violations or any(cluster.world.customers.all_visits())):  # watch it from the start
        cluster.goto(cluster.tape.start)
    return cluster, milestone.after if step else f"So far, {milestone.before}", step is not None


def _whose(file: OwnFile, last: Section) -> str:
    """Name the earlier tasks for which our code stands in, and say why if the student has passed them."""
    program = file.run()
    borrowed = [each for each in SECTIONS[: SECTIONS.index(last)] if not (each.is_extra or program.is_own(each))]
    skipped = []
    for lesson in dict.fromkeys(section.lesson for section in borrowed):
        titles = [f"“{each.title}”" for each in borrowed if each.lesson == lesson and each not in file.left_out]
        skipped += [f"{len(titles)} tasks of lesson {lesson}"] if len(titles) > _NAMED_TASKS else titles
    sentences = [f"Your Raft borrows our code for {names(skipped)}."] if skipped else []
    left_out = [section for section in borrowed if section in file.left_out]
    sentences += [f"It borrows ours for your “{section.title}”. {file.left_out[section]}" for section in left_out]
    return " ".join(sentences)
