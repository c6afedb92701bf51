"""Check an answer and turn the verdict into a mark. The check runs here, the answer in a process of its own."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, cast

from raft_lab import HandlerError
from raft_lab.base.errors import TOO_MUCH_WORK, FailureKind
from raft_lab.check.counterexample import Counterexample
from raft_lab.compare.purity import as_bag
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.exercises.puzzle import RunExercise
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies.asking import NO_ANSWER, AnswerFailure, Ended
from raft_lab.course.proxies.protocol import Description, Request, StepInput, read_failure_kind
from raft_lab.course.proxies.proxy import verdict_on
from raft_lab.raft import Outcome
from raft_lab.tools.grading.marks.drafts import is_the_draft, names_to_assign
from raft_lab.tools.grading.register import OURS, Course
from raft_lab.tools.grading.results import MAX_CODE_CHARS, UNTESTED, Doubt, Mark
from raft_lab.tools.grading.sandbox.fork_server import JUDGES, REPEATS
from raft_lab.tools.grading.sandbox.obstacles import OUT_OF_WORK, UNDEFINED
from raft_lab.tools.grading.sandbox.sandbox import Sandbox
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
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
_WHILE_LOOP = re.compile(r"^[ \t]*while\b", re.MULTILINE)
_ADDRESS = re.compile(" at 0x[0-9a-f]+")  # an object's address in memory, which differs each time


@dataclass
class AnswerChecker:
    """Marks the answers to one exercise in the cells of one notebook, or one answer that a check has recorded.

    Only the answer's process parses the notebook. So the checker learns how many answers there are, and what their code
    is, from the description that this process sends after it has loaded one.

    Attributes:
        task: the exercise.
        notebook: the file with the answers.
        seed: chooses the random cases.
        silence_s: how long to wait for each reply.
        known: the marks of the student's answers so far, by their digests. These are not checked again.
        recorded: the program to mark instead of the cells, or ''.
        course: the course that has the exercise.
        answer_count: how many answers the notebook has, according to the last description.
        digest: a hash of the answer that is being marked. Copies of an answer have the same one.
        fingerprint: the code in the last description, without its names and layout.
        source: the same code as the student wrote it.
    """

    task: Task
    notebook: Notebook
    seed: int
    silence_s: float
    known: Mapping[str, Mark] = field(default_factory=dict)
    recorded: str = ""
    course: Course = OURS
    answer_count: int = field(default=1, init=False)
    digest: str = field(default="", init=False)
    fingerprint: str = field(default="", init=False)
    source: str = field(default="", init=False)

    def digest_and_mark(self, number: int) -> tuple[str, Mark]:
        """Return an answer's digest, and its mark with its file and code. Answers are numbered from 0."""
        self.digest = f"{self.notebook.name} {number}"  # unless the answer's process sends a better one
        mark = _without_addresses(self._mark_with_second_chance(number))
        return self.digest, replace(mark, notebook=self.notebook.name, code=self.fingerprint, source=self.source)

    def _mark_with_second_chance(self, number: int) -> Mark:
        """Try again if the answer's process was killed or silent, since the machine may have been busy or asleep."""
        try:
            return self.mark(number)
        except Ended as ended:
            if ended.kind not in (FailureKind.KILLED, FailureKind.TIMED_OUT):
                return self.refused(str(ended))
        try:
            return self.mark(number)
        except Ended as ended:
            if ended.kind is FailureKind.KILLED:
                raise MachineFault(f"{ended}. {_OR_THE_ANSWER}") from None
            return self.refused(str(ended), is_endless=ended.kind is FailureKind.TIMED_OUT)

    def mark(self, number: int) -> Mark:
        """Check one answer in a new sandbox.

        Raises:
            Ended: the answer's process is gone.
            MachineFault: this machine cannot check the answer.
        """
        with Sandbox(JUDGES, self.silence_s) as sandbox:
            try:
                return self._mark_in(sandbox, number)
            except HandlerError as error:
                return self.refused(str(error), is_endless=error.kind in TOO_MUCH_WORK)
            except (Ended, MachineFault):
                raise
            except Exception as error:  # an error in the check must not affect other marks
                refuse_shortage(error)
                culprit = "raft_lab" if self.task.is_ours else "the instructor's task"
                return self.refused(f"The check itself failed, which is a bug in {culprit}: {error!r}"[:300])

    def _mark_in(self, sandbox: Sandbox, number: int) -> Mark:
        reply = self._load(sandbox, number, describe=True)
        if not isinstance(reply, dict):
            return self.refused(NO_ANSWER)
        description = cast(Description, reply)
        self._remember(description)
        if self.digest in self.known:
            return self.known[self.digest]
        verdict = verdict_on(self.task, description, sandbox, self.seed)
        mark = mark_of(self.task, verdict)
        if sandbox.trouble:
            raise Ended(*sandbox.trouble)
        if difference := self._differs_elsewhere(sandbox, number):
            return self.refused(difference)
        failures = _failures_in(verdict)
        if not mark.passed and not failures.isdisjoint(
            TOO_MUCH_WORK
        ):  # so that tables list all endless answers together
            mark = replace(mark, property=ENDLESS)
        started = description.get("started") is not False  # the key is there only if no answer was found
        if started and not mark.passed and not mark.points:
            remark = self._doubt_about(mark, failures, description, sandbox)
            mark = replace(mark, shown=remark, doubt=Doubt.UNTESTED if remark else None)
        return replace(mark, started=started, note=str(description.get("note", ""))[:200])

    def _doubt_about(self, mark: Mark, failures: set[FailureKind], description: Description, sandbox: Sandbox) -> str:
        """Return why an instructor should look at an answer without points, or '' if it is known to be wrong."""
        if cause := description.get("left_out") or self._obstacle(failures, sandbox):
            return f"{UNTESTED} {str(cause)[:300]}".encode(errors="replace").decode()
        is_replayed_puzzle = isinstance(self.task.exercise, RunExercise) and description.get("kind") == "value"
        # The check of purity tries cases, too.
        is_endless = description.get("impure") and read_failure_kind(description.get("failure_kind"))
        if mark.layer or is_endless or is_replayed_puzzle or is_the_draft(self.task.name, self.source, self.course):
            return ""
        return UNTESTED

    def _obstacle(self, failures: set[FailureKind], sandbox: Sandbox) -> str:
        """Return why a right answer could have failed as this one did, or ''."""
        if FailureKind.STEP_LIMIT in failures and not _WHILE_LOOP.search(self.source):
            return OUT_OF_WORK  # a `for` loop usually ends, so the answer may just be slow
        obstacle = str(sandbox.ask(Request.OBSTACLE) or "")
        own_mistakes = map(UNDEFINED.format, names_to_assign(self.task.name, self.course))
        return "" if obstacle in own_mistakes else obstacle

    def _load(self, sandbox: Sandbox, number: int, describe: bool) -> Any:
        if handout := self.course.handouts.get(self.task.lesson):  # the answer's process must never see a solution
            sandbox.ask(Request.IMPORT_CHECKS, handout.module, handout.checks)
        if self.recorded:
            return sandbox.ask(Request.LOAD_RECORDED, self.recorded, self.task.name, describe)
        without_output = [Cell(cell.names, cell.source) for cell in self.notebook.cells]
        return sandbox.ask(Request.LOAD, without_output, self.task.name, number, describe)

    def _remember(self, description: Description) -> None:
        """Keep what a description says about the code. A student's code can forge it, so limit each part."""
        count = description.get("answers")
        self.answer_count = count if isinstance(count, int) else 1
        self.fingerprint = str(description.get("fingerprint", ""))[:MAX_CODE_CHARS]
        source = str(description.get("source", ""))[:MAX_CODE_CHARS]
        self.source = source.encode(errors="replace").decode()  # half of a surrogate pair could not be saved
        self.digest = str(description.get("digest", self.digest))[:100]

    def refused(self, reason: str, is_endless: bool = False) -> Mark:
        """Return a mark without points that gives the reason, and asks the instructor to look at the answer."""
        mark = Mark(self.task.name, 0.0, self.task.points, passed=False, summary=reason)
        return replace(mark, property=ENDLESS if is_endless else "", shown=UNTESTED, doubt=Doubt.UNTESTED)

    def _differs_elsewhere(self, first: Sandbox, number: int) -> str:
        """Repeat a sample in a process whose sets have another order. Return what to say if results differ, or ''."""
        if self.task.is_capstone:  # a page may make any safe choice, so the order of its sets does not matter
            return ""
        if first.repeats:  # the answer is a function, and these are its calls
            with Sandbox(REPEATS, self.silence_s) as second:
                self._load(second, number, describe=False)
                gives_the_same = all(repeat(second) for repeat in first.repeats)
            return "" if gives_the_same else NOT_THE_SAME_VALUE
        if steps := _sample_of(first.known):  # it is a class of servers
            with Sandbox(REPEATS, self.silence_s) as second:
                self._load(second, number, describe=False)
                does_the_same = second.does(steps, to_the_end=True, are_alike=_are_alike)
            return "" if does_the_same else NOT_THE_SAME
        return ""  # there is nothing to repeat, as for a plain value


def _sample_of(steps: Mapping[StepInput, Outcome | AnswerFailure]) -> dict[StepInput, Outcome | AnswerFailure]:
    """Return evenly spread steps, without those that were refused because the earlier ones had used up the time."""
    stride = max(1, len(steps) // REPEATED_STEPS)
    spread = list(steps.items())[::stride]
    return {step: outcome for step, outcome in spread if not _had_no_time(outcome)}


def _had_no_time(outcome: Outcome | AnswerFailure) -> bool:
    return isinstance(outcome, AnswerFailure) and outcome.kind is FailureKind.TOTAL_LIMIT


def _are_alike(first: Outcome | AnswerFailure | None, second: Outcome | AnswerFailure | None) -> bool:
    """Compare two outcomes as a notebook's check does. Messages may leave in any order, such as that of a set."""
    if isinstance(first, AnswerFailure) or isinstance(second, AnswerFailure):
        return first == second
    return as_bag(first) == as_bag(second)


def _failures_in(verdict: Verdict) -> set[FailureKind]:
    """Return how the answer's code has failed in the check, in the verdict's situation, and in its run."""
    violation = verdict.counterexample.violation if verdict.counterexample else None
    return {part.failure_kind for part in (verdict, verdict.difference, violation) if part and part.failure_kind}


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
        summary=verdict.summary,
        layer=verdict.layer,
        states=verdict.states,
        looked=verdict.looked,
        rule=verdict.rule,
    )
    if difference := verdict.difference:
        mark = replace(
            mark,
            rule=verdict.rule or difference.rule,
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
    if isinstance(verdict, CapstoneVerdict):
        mark = replace(mark, found=f"{verdict.where}\n\n{verdict.harm}".strip())
    return mark


def playable(run: Counterexample) -> Mapping[str, Any]:
    """Return a run in the form that a report plays in the browser."""
    from raft_lab.view.lab import page

    cluster = run.cluster()
    cluster.goto(0)
    return page.recording(cluster, title=run.violation.reason)
