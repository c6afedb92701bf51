"""Mark many answers, and do each different job only once.

Only this process decides what is shared, and only it saves anything. So workers need no common disk.
"""

from collections import deque
from collections.abc import Generator, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, BrokenExecutor, Executor, Future, wait
from dataclasses import dataclass, field
from functools import partial

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.levels.confined import unprotected_programs
from raft_lab.tools.grading.marks.jobs import Checked, FindAnswers, Grading, Job, JobOutcome, JudgeProgram, Work
from raft_lab.tools.grading.marks.marking import run_job
from raft_lab.tools.grading.marks.saved import SavedMarks
from raft_lab.tools.grading.result_keys import check_key
from raft_lab.tools.grading.results import Mark
from raft_lab.tools.grading.sandbox.consent import refuse_unprotected
from raft_lab.tools.grading.sandbox.sandbox import unprotected

AHEAD = 64  # the number of jobs that are handed to an executor in advance


@dataclass
class Unmarked:
    """One exercise in one hand-in, while it is being marked.

    Attributes:
        hand_in: the number of the hand-in.
        name: what messages call it, such as "tally of ada".
        work: computes the mark.
        checks: the checks that it has asked for so far.
        is_repeatable: whether the outcomes of all its jobs so far were repeatable.
    """

    hand_in: int
    name: str
    work: Work[Mark]
    checks: list[Job] = field(default_factory=list)
    is_repeatable: bool = True


def _run_if_protected(job: Job, grading: Grading, name: str) -> JobOutcome:
    """Check the sandbox on the machine that does the job, because a cluster may get new workers at any time."""
    if not grading.without_sandbox:
        refuse_unprotected(unprotected_programs() if isinstance(job, JudgeProgram) else unprotected())
    return run_job(job, grading, name)


class SharedJobs:
    """Runs jobs in an executor, or in this process if that is None, and gives each outcome to all that need it."""

    def __init__(self, grading: Grading, saved: SavedMarks, executor: Executor | None) -> None:
        self._grading = grading
        self._saved = saved
        self._executor = executor
        self._outcomes: dict[Job, JobOutcome] = {}
        self._running: dict[Future[JobOutcome], Job] = {}
        self._waiting: dict[Job, list[Unmarked]] = {}  # each job runs on behalf of the first in its list
        self._ready: deque[tuple[Unmarked, JobOutcome | None]] = deque()  # each with the outcome that resumes it

    def marks(self, answers: Iterable[Unmarked]) -> Generator[tuple[Unmarked, Mark]]:
        """Yield each answer with its mark, as soon as that is available."""
        try:
            for answer in answers:
                self._ready.append((answer, None))
                yield from self._work_until(running=AHEAD - 1)
            yield from self._work_until(running=0)
        except BrokenExecutor as error:
            raise RaftLabError(
                f"a grading process was killed or has failed ({error.__cause__ or error}). Start grading again: saved "
                "results are not graded twice. If it has printed no error, try fewer workers, which need less memory"
            ) from error
        finally:
            for future in self._running:
                future.cancel()

    def _work_until(self, running: int) -> Iterator[tuple[Unmarked, Mark]]:
        """Resume answers until all of them wait, and at most this many jobs are running."""
        while self._ready or len(self._running) > running:
            if not self._ready:
                for future in wait(self._running, return_when=FIRST_COMPLETED).done:
                    self._finish(self._running.pop(future), future.result())
            answer, outcome = self._ready.popleft()
            try:
                job = answer.work.send(outcome)
            except StopIteration as finished:
                yield answer, finished.value
            else:
                self._ask(job, answer)

    def _ask(self, job: Job, answer: Unmarked) -> None:
        outcome = self._outcomes.get(job)
        if not isinstance(job, FindAnswers):
            answer.checks.append(job)
            outcome = outcome or self._saved.check(check_key(job, self._grading))
        if outcome:
            self._ready.append((answer, outcome))
        elif job in self._waiting:
            self._waiting[job].append(answer)
        else:
            self._start(job, [answer])

    def _start(self, job: Job, waiting: list[Unmarked]) -> None:
        self._waiting[job] = waiting
        run = partial(_run_if_protected, job, self._grading, waiting[0].name)
        if self._executor is None:
            self._finish(job, run())
        else:
            self._running[self._executor.submit(run)] = job

    def _finish(self, job: Job, outcome: JobOutcome) -> None:
        first, *others = self._waiting.pop(job)
        first.is_repeatable &= outcome.is_repeatable
        self._ready.append((first, outcome))
        if outcome.is_repeatable:
            self._outcomes[job] = outcome
            self._ready.extend((answer, outcome) for answer in others)
            if isinstance(outcome, Checked) and not isinstance(job, FindAnswers):
                self._saved.add_check(check_key(job, self._grading), outcome)
        elif others:  # one student's bad luck must not cost the others their points
            self._start(job, others)
