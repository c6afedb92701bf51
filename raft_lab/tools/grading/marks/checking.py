"""Check an answer and turn the verdict into a mark. The check runs here, the answer in a process of its own."""

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, cast

from raft_lab import HandlerError
from raft_lab.base.errors import TOO_MUCH_WORK, FailureKind
from raft_lab.check.compare.purity import as_bag
from raft_lab.check.counterexample import Counterexample
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.feedback.harms import without_the_class
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies.asking import NO_ANSWER, AnswerFailure, Ended
from raft_lab.course.proxies.protocol import Description, ProxyRequest, StepInput, read_failure_kind
from raft_lab.course.proxies.proxy import verdict_on
from raft_lab.raft import Outcome
from raft_lab.tools.grading.marks.jobs import CheckAnswer, Checked, FindAnswers, Grading, Searched
from raft_lab.tools.grading.marks.precedents import Beginning, Precedent, follow, precedents_for, remember
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.results import BEFORE_A_REMARK, MAX_CODE_CHARS, UNTESTED, Doubt, Mark
from raft_lab.tools.grading.sandbox.excerpt import Excerpt
from raft_lab.tools.grading.sandbox.fork_server import JUDGES, REPEATS
from raft_lab.tools.grading.sandbox.sandbox import Exchange, Sandbox
from raft_lab.tools.programs.processes.machine import MachineFault, refuse_shortage

REPEATED_STEPS = 500  # about how many steps are repeated in a new process, in which sets have another order
ENDLESS = "Comes to an End"  # the property that an answer breaks if it never ends or stops replying
NOT_THE_SAME = (
    "In two processes, it did different things for the same state and event. A handler may use nothing but self and "
    "the message: no random numbers, clock or globals, and not the order of a set (use sorted(…), min(…) or max(…))."
)
NOT_THE_SAME_VALUE = (
    "In two processes, it returned different things for the same arguments. A function may use nothing but its "
    "arguments: no random numbers, clock or globals, and not the order of a set (use sorted(…), min(…) or max(…))."
)
_OR_THE_ANSWER = "If this always happens at the same answer, move that file away and grade it by hand"
_ADDRESS = re.compile(" at 0x[0-9a-f]+")  # an object's address in memory, which differs each time


def find_answers(job: FindAnswers, grading: Grading) -> Searched:
    """Search a notebook in a sandbox, since parsing a student's code is part of the risk."""

    def search() -> Searched:
        with Sandbox(JUDGES, grading.silence_s) as sandbox:
            _import_checks(sandbox, job.exercises[0], grading.course)
            return Searched(sandbox.ask(ProxyRequest.FIND, job.cells, job.exercises, job.count))

    try:
        return _with_second_chance(search)
    except (Ended, HandlerError) as error:
        return Searched({}, trouble=f"The grader could not read the notebook's code. {error}")
    except (MemoryError, OSError) as error:
        refuse_shortage(error)
        raise


def check_answer(job: CheckAnswer, grading: Grading) -> Checked:
    """Check an answer. Raise a `MachineFault` if this machine cannot do that."""
    checker = _Checker(job, grading)
    try:
        return _with_second_chance(checker.check)
    except Ended as ended:
        has_timed_out = ended.kind is FailureKind.TIMED_OUT
        if checker.is_bare and not has_timed_out:  # its process ends at the first error
            return Checked(mark=None)
        return Checked(refused(checker.task, str(ended), is_endless=has_timed_out), is_repeatable=False)


def refused(task: Task, reason: str, is_endless: bool = False) -> Mark:
    """Return a mark without points that gives the reason, and asks the instructor to look at the answer."""
    mark = _without_addresses(Mark(task.name, 0.0, task.points, passed=False, summary=reason))
    return replace(mark, property=ENDLESS if is_endless else "", shown=UNTESTED, doubt=Doubt.UNTESTED)


def _with_second_chance[Result](attempt: Callable[[], Result]) -> Result:
    """Try again if the sandbox's process was killed or silent, since the machine may have been busy or asleep."""
    try:
        return attempt()
    except Ended as ended:
        if ended.kind not in (FailureKind.KILLED, FailureKind.TIMED_OUT):
            raise
    try:
        return attempt()
    except Ended as ended:
        if ended.kind is FailureKind.KILLED:
            raise MachineFault(f"{ended}. {_OR_THE_ANSWER}") from None
        raise


def _import_checks(sandbox: Sandbox, task: str, course: Course) -> None:
    if handout := course.handouts.get(course.tasks[task].lesson):  # the answer's process must never see a solution
        sandbox.ask(ProxyRequest.IMPORT_CHECKS, handout.module, handout.checks)


class _Checker:
    """Checks one answer. It does not know whose answer that is."""

    def __init__(self, job: CheckAnswer, grading: Grading) -> None:
        self.task = grading.course.tasks[job.exercise]
        self.code = job.code
        self.is_bare = isinstance(job.code, Excerpt) and job.code.is_bare
        self.grading = grading

    def check(self, candidates: Sequence[Precedent] | None = None) -> Checked:
        """Check the answer in a new sandbox.

        Args:
            candidates: the precedents that earlier attempts have left to try; None in the first attempt.

        Raises:
            Ended: the answer's process is gone.
            MachineFault: this machine cannot check the answer.
        """
        with Sandbox(JUDGES, self.grading.silence_s) as sandbox:
            try:
                return self._check_in(sandbox, candidates)
            except HandlerError as error:
                mark = refused(self.task, str(error), is_endless=error.kind in TOO_MUCH_WORK)
            except (Ended, MachineFault):
                raise
            except Exception as error:  # an error in the check must not affect other marks
                refuse_shortage(error)
                culprit = "raft_lab" if self.task.is_ours else "the instructor's task"
                mark = refused(self.task, f"The check itself failed, which is a bug in {culprit}: {error!r}"[:300])
        return Checked(mark=None) if self.is_bare else Checked(mark, is_repeatable=False)

    def _check_in(self, sandbox: Sandbox, candidates: Sequence[Precedent] | None) -> Checked:
        reply = self._load(sandbox, describe=True)
        if not isinstance(reply, dict):
            raise HandlerError(NO_ANSWER)
        description = cast(Description, reply)
        if self.is_bare and any(description.get(error) for error in ("failed", "refused", "impure")):
            return Checked(mark=None)
        fingerprint = str(description.pop("fingerprint", ""))[:MAX_CODE_CHARS]
        is_steady = description.pop("is_steady", False) is True
        beginning = Beginning(self.task, self.grading.seed, is_brief(), json.dumps(description))
        if candidates is None:
            candidates = precedents_for(beginning)
        if fitting := [candidate for candidate in candidates if candidate.beginning == beginning]:
            precedent, undecided = follow(sandbox, fitting)
            sandbox.close()
            if precedent is None or not (is_steady or self._repeats(precedent.repetition)):
                return self.check(undecided)
        else:
            precedent = self._whole_check(sandbox, description, beginning)
        checked = precedent.checked
        if checked.mark is None or not checked.is_repeatable:
            return checked
        remember(precedent)
        return replace(checked, mark=replace(checked.mark, code=fingerprint))

    def _whole_check(self, sandbox: Sandbox, description: Description, beginning: Beginning) -> Precedent:
        """Check an answer that has been loaded. The result must depend only on `beginning` and on the replies."""
        sandbox.start_transcript()
        verdict = verdict_on(self.task, description, sandbox, self.grading.seed)
        if verdict.summary == description.get("impure"):  # the check has not run, so it could not reword this
            verdict = replace(verdict, summary=without_the_class(verdict.summary, str(description.get("name"))))
        mark = _without_addresses(mark_of(self.task, verdict))
        if sandbox.trouble:
            raise Ended(*sandbox.trouble)
        difference, repetition = self._differs_elsewhere(sandbox)
        if difference:
            checked = Checked(refused(self.task, difference), is_repeatable=False)
        else:
            checked = self._with_causes(mark, verdict, description, sandbox)
        return Precedent(beginning, sandbox.transcript, repetition, checked)

    def _with_causes(self, mark: Mark, verdict: Verdict, description: Description, sandbox: Sandbox) -> Checked:
        """Return a mark together with what is known about the causes of its failure."""
        if mark.passed:
            return Checked(mark)
        failures = _failures_in(verdict)
        if not failures.isdisjoint(TOO_MUCH_WORK):  # so that tables list all endless answers together
            mark = replace(mark, property=ENDLESS)
        # A puzzle's line can be empty here, if code takes it from a cluster that the student has moved by hand.
        has_a_line = description.get("kind") == "value" and not verdict.is_reminder
        is_replayed_puzzle = isinstance(self.task.exercise, RunExercise) and has_a_line
        # The check of purity tries cases, too.
        is_endless = description.get("impure") and read_failure_kind(description.get("failure_kind"))
        return Checked(
            mark,
            shows_a_mistake=bool(mark.layer or sandbox.known or is_endless or is_replayed_puzzle),
            reached_step_limit=FailureKind.STEP_LIMIT in failures,
            obstacle="" if mark.points else str(sandbox.ask(ProxyRequest.OBSTACLE) or "")[:300],
        )

    def _load(self, sandbox: Sandbox, describe: bool) -> Any:
        _import_checks(sandbox, self.task.name, self.grading.course)
        request = ProxyRequest.LOAD if isinstance(self.code, Excerpt) else ProxyRequest.LOAD_RECORDED
        return sandbox.ask(request, self.code, self.task.name, describe)

    @contextmanager
    def _second_process(self) -> Iterator[Sandbox]:
        """Load the answer in a process whose sets have another order."""
        with Sandbox(REPEATS, self.grading.silence_s) as second:
            self._load(second, describe=False)
            yield second

    def _differs_elsewhere(self, first: Sandbox) -> tuple[str, Sequence[Exchange]]:
        """Repeat a sample in a second process. Return what to say if results differ, or '', and the transcript."""
        if self.task.is_capstone:  # a page may make any safe choice, so the order of its sets does not matter
            return "", ()
        steps = _sample_of(first.known)
        if not (first.repeats or steps):  # there is nothing to repeat, as for a plain value
            return "", ()
        with self._second_process() as second:
            second.start_transcript()
            if first.repeats:  # the answer is a function, and these are its calls
                difference = "" if all(repeat(second) for repeat in first.repeats) else NOT_THE_SAME_VALUE
            else:  # it is a class of servers
                difference = "" if second.does(steps, to_the_end=True, are_alike=_are_alike) else NOT_THE_SAME
        return difference, second.transcript

    def _repeats(self, repetition: Sequence[Exchange]) -> bool:
        """Return whether the answer agrees with a precedent in a second process, too."""
        if not repetition:
            return True
        with self._second_process() as second:
            return all(exchange in second.ask_again([exchange.request]) for exchange in repetition)


def _sample_of(steps: Mapping[StepInput, Outcome | AnswerFailure]) -> dict[StepInput, Outcome | AnswerFailure]:
    """Return evenly spread steps, without those that were refused because the earlier ones had used up the time."""
    stride = max(1, len(steps) // REPEATED_STEPS)
    spread = list(steps.items())[::stride]
    return {step: outcome for step, outcome in spread if not _had_no_time(outcome)}


def _had_no_time(outcome: Outcome | AnswerFailure) -> bool:
    return isinstance(outcome, AnswerFailure) and outcome.kind is FailureKind.TOTAL_LIMIT


def _are_alike(first: Outcome | AnswerFailure | None, second: Outcome | AnswerFailure | None) -> bool:
    """Compare two outcomes as a notebook's check does. Messages may leave in any order, such as that of a set."""
    if isinstance(first, AnswerFailure) or isinstance(second, AnswerFailure):  # an error may name an address
        return _ADDRESS.sub("", repr(first)) == _ADDRESS.sub("", repr(second))
    return first == second or as_bag(first) == as_bag(second)


def _failures_in(verdict: Verdict) -> set[FailureKind]:
    """Return how the answer's code has failed in the check, in the verdict's situation, and in its run."""
    violation = verdict.counterexample.violation if verdict.counterexample else None
    return {
        part.failure_kind for part in (verdict, verdict.difference, violation) if part is not None and part.failure_kind
    }


def _without_addresses(mark: Mark) -> Mark:
    """Remove addresses in memory, so that equal mistakes look equal."""
    return replace(mark, summary=_ADDRESS.sub("", mark.summary), found=_ADDRESS.sub("", mark.found))


def mark_of(exercise: Task | str, verdict: Verdict, course: Course = OURS) -> Mark:
    """Return the mark for a verdict on an exercise or level. It contains the run that breaks the answer, if any."""
    if isinstance(exercise, str):
        name, max_points = exercise, course.points[exercise]
        points = verdict.points / OURS.points[name] * max_points
    else:
        name, max_points = exercise.name, exercise.points
        points = exercise.scaled(verdict.points)
    mark = Mark(
        exercise=name,
        points=points,
        max_points=max_points,
        passed=verdict.passed,
        summary=f"{verdict.summary}{BEFORE_A_REMARK}{verdict.remark}" if verdict.remark else verdict.summary,
        layer=verdict.layer,
        states=verdict.states,
        looked=verdict.looked,
        rule=verdict.rule,
    )
    if difference := verdict.difference:
        mark = replace(
            mark,
            rule=difference.rule or verdict.rule,  # reports and slides show it beside this situation
            situation=difference.situation,
            expected=difference.expected,
            found=difference.found,
        )
    if run := verdict.counterexample:
        mark = replace(
            mark,
            property="" if verdict.passed else run.violation.invariant,
            steps=tuple(sentence.strip() for sentence in run.sentences()),
            run=playable(run),
        )
    if isinstance(exercise, Task) and exercise.is_played and not verdict.passed:
        mark = replace(mark, found=verdict.looked, looked="")  # the steps of its run
    if isinstance(verdict, CapstoneVerdict):
        mark = replace(mark, found=f"{verdict.where}\n\n{verdict.harm}".strip())
    return mark


def playable(run: Counterexample) -> Mapping[str, Any]:
    """Return a run in the form that a report plays in the browser."""
    from raft_lab.view.lab import page

    cluster = run.cluster()
    cluster.goto(0)
    return page.recording(cluster, title=run.violation.reason)
