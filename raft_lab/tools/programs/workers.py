"""Share the tasks of a level among several cores. The results are the same for any number of workers.

This process is the first worker. Each other one is a new Python process, which reads pickled tasks from its stdin. That
needs neither `fork` nor a main module that can be imported again, so it also works on Windows and in a notebook.

A run that goes wrong refers to processes of the program, and cannot be sent. So another worker reports only that it
went wrong, and this process repeats it. It also takes over if another worker cannot start, or fails in any other way.
"""

import contextlib
import os
import pickle
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Generator, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import islice
from pathlib import Path
from typing import IO, Any, Self

from raft_lab.base.errors import FailureKind
from raft_lab.sim import Violation
from raft_lab.sim.invariants.registry import INVARIANTS
from raft_lab.tools.programs.processes.input_history import NotRepeatable, Runner
from raft_lab.tools.programs.server import Program
from raft_lab.tools.programs.tasks import Task, TaskResult

MAX_DEFAULT_WORKERS = 16  # each worker needs memory, and a level has too few runs to keep more of them busy
_AHEAD = 200  # how many tasks are handed out at once
_CPU_QUOTA = Path("/sys/fs/cgroup/cpu.max")  # in a container on Linux, "150000 100000" means one and a half cores
# The import path goes into the arguments, since programs would inherit a PYTHONPATH.
_START_WORKER = "import sys; sys.path[:] = sys.argv[1:]; from raft_lab.tools.programs.workers import serve; serve()"


def available_cores() -> int:
    """Return how many cores this process may use."""
    cores = os.process_cpu_count() or 1
    try:
        quota_us, period_us = map(int, _CPU_QUOTA.read_text(encoding="ascii").split())
    except (OSError, ValueError):  # there is no quota
        return cores
    return max(1, min(cores, round(quota_us / period_us)))


class Workers:
    """The processes that test one program. Use it in a `with` block, at whose end they all stop.

    Args:
        server: the program.
        count: how many workers there are, including this process. None means one for each available core.
    """

    def __init__(self, server: type[Program], count: int | None) -> None:
        self._server = server
        self._count = min(available_cores(), MAX_DEFAULT_WORKERS) if count is None else count
        self._others: list[_OtherWorker] = []
        self._threads: ThreadPoolExecutor | None = None  # each of them talks to one other worker
        self._of_thread = threading.local()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for other in self._others:
            other.kill()
        if self._threads is not None:
            self._threads.shutdown(cancel_futures=True)
        for other in self._others:
            other.wait_for_clean_up()
        if self._server.runner is not None:
            self._server.runner.stop()

    def results[R: TaskResult](self, tasks: Iterable[Task[R]]) -> Generator[R]:
        """Yield the result of each task in the order of the tasks, whichever is finished first.

        Raises:
            NotRepeatable: the program has done something else when a run was repeated.
        """
        threads = self._started_threads()
        if threads is None:
            yield from (task.perform(self._server) for task in tasks)
            return
        later_tasks = iter(tasks)
        jobs: deque[_Job[R]] = deque()
        try:
            while True:
                for task in islice(later_tasks, _AHEAD - len(jobs)):
                    jobs.append(_Job(task, threads.submit(self._ask_other_worker, task)))
                if not jobs:
                    return
                self._work_until_first_is_done(jobs)
                yield jobs.popleft().result(self._server)
        finally:
            for job in jobs:
                job.offer.cancel()

    def _work_until_first_is_done[R: TaskResult](self, jobs: "deque[_Job[R]]") -> None:
        """Do the earliest jobs that no other worker has begun. Do none after one that has gone wrong here."""
        for job in jobs:
            if jobs[0].offer.done():
                return
            if not job.is_taken and job.offer.cancel():
                job.do_here(self._server)
            if job.has_gone_wrong_here:
                return

    def _started_threads(self) -> ThreadPoolExecutor | None:
        """Start the other workers, unless they are running. Return their threads, or None if there are none."""
        if self._threads is None and self._count > 1 and (recipe := _recipe_for(self._server)):
            with contextlib.suppress(OSError):  # this machine allows no more processes, so fewer must do
                while len(self._others) < self._count - 1:
                    self._others.append(_OtherWorker())
            if self._others:
                arguments = (recipe, list(self._others))
                self._threads = ThreadPoolExecutor(len(self._others), initializer=self._adopt, initargs=arguments)
        return self._threads

    def _adopt(self, recipe: bytes, without_thread: "list[_OtherWorker]") -> None:
        """Give this thread a worker. The thread takes no task until that is ready, so no task waits for its start."""
        self._of_thread.worker = without_thread.pop()
        self._of_thread.worker.prepare(recipe)

    def _ask_other_worker[R: TaskResult](self, task: Task[R]) -> Any:
        return self._of_thread.worker.ask(task)


class _Job[R: TaskResult]:
    """A task that is on offer to the other workers. This process takes it by cancelling the offer.

    Attributes:
        offer: the answer of another worker; see `_answer`.
    """

    def __init__(self, task: Task[R], offer: "Future[Any]") -> None:
        self.offer = offer
        self._task = task
        self._done_here: R | Exception | None = None

    @property
    def is_taken(self) -> bool:
        """Whether any worker has begun it."""
        return self.offer.running() or self.offer.done()

    @property
    def has_gone_wrong_here(self) -> bool:
        """Whether this process has done it, and has met with an error or a run that goes wrong."""
        done = self._done_here
        return isinstance(done, Exception) or (done is not None and done.counterexample is not None)

    def do_here(self, server: type[Program]) -> None:
        """Do the task in this process. An error counts only once all earlier tasks have gone well, so it is kept."""
        try:
            self._done_here = self._task.perform(server)
        except Exception as error:
            self._done_here = error

    def result(self, server: type[Program]) -> R:
        """Wait for the result. If another worker could not send it, repeat the task."""
        answer: Any = self._done_here if self.offer.cancelled() else self.offer.result()
        if isinstance(answer, Exception):
            raise answer
        if answer is None or isinstance(answer, Violation):
            return self._repeat(server, expected=answer)
        result: R = answer
        return result

    def _repeat(self, server: type[Program], expected: Violation | None) -> R:
        result = self._task.perform(server)
        # A busy machine can cause a hang. So after one, the second try counts, as in the grader.
        if (
            expected is not None
            and result.counterexample is None
            and expected.failure_kind is not FailureKind.TIMED_OUT
        ):
            raise NotRepeatable(
                "A run went wrong, but not when it was repeated. A program must not use random numbers, the time, "
                f"threads that race, or files outside its working directory. The first time: {expected}",
                failure_kind=expected.failure_kind,
            )
        return result


def _recipe_for(server: type[Program]) -> bytes | None:
    """Return what another process needs to run the same program, or None if only this process can run it."""
    if server.runner is None or server.__bases__ != (Program,):  # a subclass may have methods of its own
        return None
    try:
        return pickle.dumps((server.runner.command, server.runner.start, server.__name__))
    except (pickle.PicklingError, AttributeError, TypeError):
        return None


def _names_of_invariants() -> list[str]:
    return [invariant.name for invariant in INVARIANTS]


class _OtherWorker:
    """Another Python process, which runs `serve`."""

    def __init__(self) -> None:
        self._is_usable = True
        # It gets a process group of its own, so that only we react to Ctrl-C.
        self._process = subprocess.Popen(  # noqa: S603
            [sys.executable, "-c", _START_WORKER, *map(str, sys.path)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            process_group=0 if os.name == "posix" else None,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )

    def prepare(self, recipe: bytes) -> None:
        """Let it start the program. It is of no use if our user has added invariants, which it would not check."""
        self._is_usable = self.ask(recipe) == _names_of_invariants()

    def ask(self, question: object) -> Any:
        """Send a question, and return the answer, or None if there is none."""
        assert self._process.stdin
        assert self._process.stdout
        if not self._is_usable:
            return None
        try:
            _send(question, self._process.stdin)
            return pickle.load(self._process.stdout)  # noqa: S301  our own worker has written this
        except Exception:  # it has ended, or the question cannot be pickled. Then the first worker does the task.
            self._is_usable = False
            return None

    def kill(self) -> None:
        """End it at once, and let its guard clean up. On Windows, it must finish its task and clean up itself."""
        if os.name == "posix":
            self._process.kill()

    def wait_for_clean_up(self) -> None:
        """Close its stdin, and wait until its programs and their disks are gone; see `guard`."""
        self._process.communicate()


def serve() -> None:
    """Be another worker: read which program to run, and then answer each task, until stdin is closed."""
    questions, answers = sys.stdin.buffer, sys.stdout.buffer
    with contextlib.suppress(EOFError, BrokenPipeError):
        command, start, name = pickle.loads(pickle.load(questions))  # noqa: S301  the first worker has written this
        server = Program.of(Runner(command, start), name)
        with Workers(server, count=1):
            _send(_names_of_invariants(), answers)
            while True:
                _send(_answer(pickle.load(questions), server), answers)  # noqa: S301


def _answer[R: TaskResult](task: Task[R], server: type[Program]) -> R | Violation | NotRepeatable:
    """Return the result of a task if all went well, or else what went wrong. Any other error ends this worker."""
    try:
        result = task.perform(server)
    except NotRepeatable as error:
        return error
    return result if result.counterexample is None else result.counterexample.violation


def _send(value: object, pipe: IO[bytes]) -> None:
    pipe.write(pickle.dumps(value))
    pipe.flush()
