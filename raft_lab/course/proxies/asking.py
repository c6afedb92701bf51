"""Ask an answer for one step or call at a time, and read its replies with suspicion.

This is the side on which the checks run. They get values that were read from JSON, or a `HandlerError` with the same
message as in a notebook. `answer.py` is the other side.
"""

import operator
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from itertools import islice
from typing import Any, NamedTuple

from raft_lab import HandlerError, TraceError
from raft_lab.base.errors import FailureKind
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.protocol import BATCH, ProxyRequest, Rules, StepInput, read_failure_kind
from raft_lab.course.proxies.watches import OriginalWatches
from raft_lab.raft import Event, Outcome, State
from raft_lab.sim.saved import outcomes

SAMPLED = 100  # record the first 100 calls, then every 100th
NO_ANSWER = "It sent the grader something that is not an answer."

Here = Callable[[State, Event, int], Outcome | None]
"""Does a step in the grader's own process, or returns None if the step needs one of the answer's methods."""
Alike = Callable[[Any, Any], bool]
"""Compares two outcomes or failures."""


class AnswerFailure(NamedTuple):
    """How an answer has failed. Unlike an exception, it can be compared, and it keeps no frames alive.

    Attributes:
        message: what the student reads.
        kind: what the grader goes by; None for an ordinary error.
    """

    message: str
    kind: FailureKind | None = None

    def error(self) -> HandlerError:
        """Return the error that the answer would raise in a notebook."""
        return HandlerError(self.message, kind=self.kind)


class Ended(Exception):
    """The answer cannot be asked any longer, usually because its process is gone.

    Attributes:
        kind: whether the process was killed or has timed out; None for other endings.
    """

    def __init__(self, why: str, kind: FailureKind | None = None) -> None:
        super().__init__(why)
        self.kind = kind


class Asker(ABC):
    """The grader's end of a conversation with one answer.

    Attributes:
        known: every step that was asked for, and its outcome or failure.
        repeats: a sample of the calls so far. Each item repeats some of them with another `Asker`, and returns whether
            the results are the same.
    """

    def __init__(self) -> None:
        self.known: dict[StepInput, Outcome | AnswerFailure] = {}
        self.repeats: list[Callable[[Asker], bool]] = []
        self._call_count = 0

    @abstractmethod
    def exchange(self, request: tuple[Any, ...]) -> Any:
        """Send a request to the answer, and return its reply as it was read from JSON."""

    def give_up(self, why: str) -> Ended:
        """End the conversation, and return the error to raise."""
        return Ended(why)

    def ask(self, *request: Any) -> Any:
        """Send a `ProxyRequest` with its arguments, and return the reply.

        Raises:
            HandlerError: the answer has failed.
            Ended: its process is gone.
        """
        reply = self.exchange(request)
        if _is_failure(reply):
            raise _read_failure(reply).error()
        return reply

    # Steps

    def step(self, rules: Rules, state: State, event: Event, now: int, here: Here) -> Outcome:
        """Return what the answer does in a step. Ask it only once, and only if the step cannot be done `here`."""
        step = StepInput(rules, state, event, now)
        if step not in self.known and (local_outcome := here(state, event, now)):
            return local_outcome
        return self.outcome_of(step)

    def outcome_of(self, step: StepInput) -> Outcome:
        """Return what the answer does in a step. Ask it only once."""
        if step not in self.known:
            self._ask_for([step])
        outcome = self.known[step]
        if isinstance(outcome, AnswerFailure):
            raise outcome.error()
        return outcome

    def foresee(self, steps: Iterable[StepInput], here: Here) -> None:
        """Ask for many steps at once that will be needed soon, except for those that can be done `here`."""
        new_steps = [step for step in dict.fromkeys(steps) if step not in self.known]
        self._ask_for([step for step in new_steps if not here(step.state, step.event, step.now)])

    def does(
        self,
        steps: Mapping[StepInput, Outcome | AnswerFailure],
        to_the_end: bool = False,
        are_alike: Alike = operator.eq,
    ) -> bool:
        """Return whether the answer has the expected outcome in each of these steps.

        Args:
            steps: steps that need one of the answer's methods, each with the expected outcome or failure.
            to_the_end: whether the answer goes on after a step that fails.
            are_alike: compares the answer's outcome with the expected one.
        """
        remaining = iter(steps.items())
        while batch := dict(islice(remaining, BATCH)):
            self._ask_for([step for step in batch if step not in self.known], to_the_end)
            # If the answer stopped at a failure, the later steps are not known, and are compared as None.
            if not all(are_alike(self.known.get(step), expected) for step, expected in batch.items()):
                return False
        return True

    def _ask_for(self, steps: Sequence[StepInput], to_the_end: bool = False) -> None:
        """Ask for new steps, and add them to `known`. The answer stops at the first failure, unless `to_the_end`."""
        if not steps:
            return
        replies = self.ask(ProxyRequest.STEPS, steps, to_the_end)
        if not isinstance(replies, list) or not 0 < len(replies) <= len(steps):
            raise self.give_up(NO_ANSWER)
        self.known |= {step: _read_outcome(step.state, reply) for step, reply in zip(steps, replies, strict=False)}

    # Calls

    def value(self, *request: Any) -> Any:
        """Send a request for a call, and return its result. A generator stays in the answer's process."""
        reply = self.ask(*request)
        if isinstance(reply, dict) and type(reply.get("generator")) is int:
            return self._remote_generator(reply["generator"])
        try:
            return encoding.unpack(reply["value"])
        except (*encoding.DAMAGE, TraceError) as error:
            raise HandlerError(f"what it returned is not a valid value: {error}"[:400]) from None

    def call(self, arguments: tuple[Any, ...]) -> Any:
        """Call the answer, which is a function, and return the result."""
        result = self.value(ProxyRequest.CALL, arguments)
        if not isinstance(result, Generator):
            self._call_count += 1
            is_in_sample = self._call_count <= SAMPLED or self._call_count % SAMPLED == 0
            if is_in_sample:
                self.repeats.append(lambda other: other.gives(arguments, result))
        return result

    def _remote_generator(self, number: int) -> Generator[Any, Any, Any]:
        """Behave like a generator of the answer: pass on whatever is sent or thrown into this one."""
        watches = OriginalWatches()
        request = ProxyRequest.SEND
        outcome: Any = None
        while True:
            has_finished, value, *canceled = self.value(request, number, watches.numbered(outcome), watches.news())
            watches.cancel(canceled)
            if has_finished:
                return value
            try:
                request, outcome = ProxyRequest.SEND, (yield watches.restored(value))
            except Exception as error:
                request, outcome = ProxyRequest.THROW, error

    def gives(self, arguments: tuple[Any, ...], wanted: Any) -> bool:
        """Return whether the function returns `wanted` for these arguments."""
        try:
            return bool(self.call(arguments) == wanted)
        except HandlerError:
            return False


def _is_failure(reply: Any) -> bool:
    return isinstance(reply, dict) and set(reply) == {"error", "kind"}


def _read_failure(reply: Mapping[str, Any]) -> AnswerFailure:
    return AnswerFailure(str(reply["error"])[:2000], read_failure_kind(reply["kind"]))


def _read_outcome(before: State, reply: Any) -> Outcome | AnswerFailure:
    """Return the outcome of a step, or its failure."""
    if _is_failure(reply):
        return _read_failure(reply)
    try:
        return outcomes.unpack_outcome(before, reply, encoding.read)
    except (*encoding.DAMAGE, TraceError) as error:
        return AnswerFailure(f"a step left a value that does not fit into a server's state: {error}"[:400])
