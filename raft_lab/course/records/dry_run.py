"""Let the grader's own code judge a recorded program, inside the student's kernel.

Only the process boundary is missing. The answer gets the same requests, its replies are converted to JSON and back,
and the same limits on its work apply. The kernel's rights and its version of Python stay as they are.
A handler has just passed its whole check, so it only repeats some of the situations, and none of the searches.
A challenge with long runs repeats only some of them.
"""

import builtins
import contextlib
import functools
import io
import threading
from collections.abc import Iterator
from typing import Any

from raft_lab import HandlerError
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.answer import Answerer
from raft_lab.course.proxies.asking import Asker, Ended
from raft_lab.course.proxies.proxy import verdict_on
from raft_lab.course.records.program import run_program


class _InThisProcess(Asker):
    """Asks an answer that runs in this process."""

    def __init__(self, answerer: Answerer) -> None:
        super().__init__()
        self.answerer = answerer

    def exchange(self, request: tuple[Any, ...]) -> Any:
        with _without_files():
            return encoding.loads(self.answerer.reply(*request))


@contextlib.contextmanager
def _without_files() -> Iterator[None]:
    """Refuse to open files in this thread, as the grader's process does. A library may try it for the answer."""
    real_open = builtins.open
    thread = threading.get_ident()

    def refuse(*arguments: Any, **options: Any) -> Any:
        if threading.get_ident() == thread:
            raise PermissionError("an answer may not open files")
        return real_open(*arguments, **options)

    builtins.open = io.open = refuse
    try:
        yield
    finally:
        builtins.open = io.open = real_open


@functools.lru_cache(maxsize=64)
def rehearse(task: Task, program: str, seed: int, is_costly: bool = False) -> Verdict:
    """Return the grader's verdict on a program that `program_of` has written.

    If the answer `is_costly`, repeat the whole check, to see whether it stays within the grader's limit on all work.
    """
    try:
        answerer = Answerer(run_program(program))
        description = encoding.loads(encoding.dumps(answerer.describe(task)))
        with contextlib.nullcontext() if is_costly else briefly():
            return verdict_on(task, description, _InThisProcess(answerer), seed)
    except (HandlerError, Ended) as error:
        return Verdict(False, str(error))
    except Exception as error:
        return Verdict(False, f"{type(error).__name__}: {error}")
