"""Run a student's code beside a check. Only values and watches pass between them, so each can have its own process."""

from collections.abc import Callable, Generator
from contextlib import suppress
from typing import Any, NamedTuple

from raft_lab.base.errors import HandlerError, failure_kind_of
from raft_lab.guard.explaining import explain
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.guard.work_limit import limited

Conversation = Generator[Any, tuple[Any, ...]]
"""Receives the arguments of `Agent.respond`, and yields its results."""

_TRIES_TO_CLOSE = 10


class Contestant(NamedTuple):
    """An answer as a run sees it, whether it is in this process or in the grader's sandbox."""

    converse: Callable[[], Conversation]


class Agent:
    """Runs one copy of an answer. This class is for a plain function."""

    def __init__(self, answer: Any) -> None:
        self.answer = answer

    def respond(self, *arguments: Any) -> Any:
        """Pass a message from the check to the answer, and return the reply."""
        return self.answer(*arguments)

    def for_the_check(self, reply: Any) -> Any:
        """Return a reply with Python's own values in place of numpy's."""
        return without_numpy(reply)

    def close(self) -> None:
        """End whatever the answer has left unfinished."""

    def suggestion_for(self, error: BaseException) -> str:
        """Return how to repair an error of the answer, or '' for the usual suggestion."""
        return ""

    @classmethod
    def converse(cls, answer: Any) -> Conversation:
        """Respond to one message after another. Raise a `HandlerError` if the answer fails or loops."""
        agent = cls(answer)
        reply = None
        try:
            while True:
                arguments = yield reply
                reply = agent.for_the_check(limited(answer, "its turn", agent.respond, *arguments))
        except HandlerError:
            raise
        except (Exception, SystemExit) as error:
            explanation = explain(error, agent.suggestion_for(error))
            raise HandlerError(f"Your code fails: {explanation}", kind=failure_kind_of(error)) from None
        finally:
            agent.close()


class ProgramAgent(Agent):
    """Runs a function that yields requests.

    Attributes:
        arguments: what the function is called with.
    """

    def __init__(self, answer: Any) -> None:
        super().__init__(answer)
        self.arguments: tuple[Any, ...] = ()
        self._program: Generator[Any, Any, Any] | None = None

    def respond(self, *arguments: Any) -> Any:
        """Resume the program with a response or an error. Return whether it has ended, and what it has yielded."""
        [outcome] = arguments
        if self._program is None:
            program = self.answer(*self.arguments)
            if not isinstance(program, Generator):
                raise HandlerError("Your function sends no request, because it has no `yield`.")
            self._program = program
        resume: Callable[[Any], Any] = self._program.throw if isinstance(outcome, Exception) else self._program.send
        try:
            return False, resume(outcome)
        except (StopIteration, SystemExit):
            return True, None

    def for_the_check(self, reply: Any) -> Any:
        """Return the reply as it is. Instructions accept numpy's values, and searching each request would be slow."""
        return reply

    def close(self) -> None:
        """Close the program. Its `finally` or `except` blocks may yield again, so one try is not always enough."""
        if self._program is None:
            return
        for _ in range(_TRIES_TO_CLOSE):
            with suppress(Exception, SystemExit):
                limited(self.answer, "its end", self._program.close)
                return
