"""Ask an answer for one step or call at a time, and read its replies with suspicion.

This is the side on which the checks run. They get values that were read from JSON, or a `HandlerError` with the same
message as in a notebook. `answer.py` is the other side.
"""

import operator
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from itertools import islice
from typing import Any

from raft_lab import HandlerError, TraceError
from raft_lab.grading.sandbox import protocol
from raft_lab.grading.sandbox.protocol import BATCH, Asked, Rules
from raft_lab.raft import Event, Outcome, State
from raft_lab.sim.saved import outcomes

SAMPLED = 100  # record the first 100 calls, then every 100th
Here = Callable[[State, Event, int], Outcome | None]  # does a step in the grader; None if it needs the answer's methods
Alike = Callable[[Any, Any], bool]  # compares two outcomes or error messages
NO_ANSWER = "It sent the grader something that is not an answer."


class Ended(Exception):
    """The answer cannot be asked any longer, usually because its process is gone. The message says why."""


class Asker(ABC):
    """The grader's end of a conversation with one answer."""

    def __init__(self) -> None:
        self.known: dict[Asked, Outcome | str] = {}  # every step that was asked for, and its outcome or error message
        self.repeats: list[Callable[[Asker], bool]] = []  # whether some calls have the same results in another one
        self._called = 0

    @abstractmethod
    def exchange(self, request: tuple[Any, ...]) -> Any:
        """Send a request to the answer, and return its reply as it was read from JSON."""

    def give_up(self, why: str) -> Ended:
        """End the conversation, and return the error to raise."""
        return Ended(why)

    def ask(self, *request: Any) -> Any:
        """Send a request, and return the reply. Raise a `HandlerError` if the answer fails, `Ended` if it is gone."""
        said = self.exchange(request)
        if isinstance(said, dict) and set(said) == {"error"}:
            raise HandlerError(str(said["error"])[:2000])
        return said

    # Steps

    def step(self, rules: Rules, state: State, event: Event, now: int, here: Here) -> Outcome:
        """Return what the answer does in a step. Ask it once for each, and only if the step cannot be done `here`."""
        asked = (rules, state, event, now)
        if asked not in self.known:
            if done := here(state, event, now):
                return done
            self._ask_for([asked])
        found = self.known[asked]
        if isinstance(found, str):
            raise HandlerError(found)
        return found

    def foresee(self, steps: Iterable[Asked], here: Here) -> None:
        """Ask for many steps at once that will be needed soon, except for those that can be done `here`."""
        self._ask_for([asked for asked in dict.fromkeys(steps) if asked not in self.known and not here(*asked[1:])])

    def does(
        self, steps: Mapping[Asked, Outcome | str], to_the_end: bool = False, are_alike: Alike = operator.eq
    ) -> bool:
        """Return whether the answer has these outcomes. Each of the steps must need one of its methods."""
        left = iter(steps.items())
        while batch := dict(islice(left, BATCH)):
            self._ask_for([asked for asked in batch if asked not in self.known], to_the_end)
            if not all(are_alike(self.known.get(asked), outcome) for asked, outcome in batch.items()):
                return False
        return True

    def _ask_for(self, steps: Sequence[Asked], to_the_end: bool = False) -> None:
        """Ask for new steps. Stop at the first that fails, unless `to_the_end`."""
        if not steps:
            return
        said = self.ask("steps", steps, to_the_end)
        if not isinstance(said, list) or not 0 < len(said) <= len(steps):
            raise self.give_up(NO_ANSWER)
        self.known |= {asked: self._outcome(asked[1], one) for asked, one in zip(steps, said, strict=False)}

    def _outcome(self, state: State, said: Any) -> Outcome | str:
        if isinstance(said, dict) and set(said) == {"error"}:
            return str(said["error"])[:2000]
        try:
            return outcomes.unpack_outcome(state, said, protocol.read)
        except (*protocol.DAMAGE, TraceError) as error:
            return f"a step left a value that does not fit into a server's state: {error}"[:400]

    def value(self, *request: Any) -> Any:
        """Send a request whose reply is a value, or a program that runs there."""
        said = self.ask(*request)
        if isinstance(said, dict) and type(number := said.get("program")) is int:
            return self._program(number)
        try:
            return protocol.unpack(said["value"])
        except (*protocol.DAMAGE, TraceError) as error:
            raise HandlerError(f"what it returned is not a valid value: {error}"[:400]) from None

    def call(self, arguments: tuple[Any, ...]) -> Any:
        """Return the result of a function; see `value`."""
        given = self.value("call", arguments)
        if not isinstance(given, Generator):
            self._called += 1
            if self._called <= SAMPLED or self._called % SAMPLED == 0:
                self.repeats.append(lambda other: other.gives(arguments, given))
        return given

    def _program(self, number: int) -> Generator[Any, Any, Any]:
        """Run a generator of the answer, one request at a time."""
        how, value = "send", None
        while True:
            what, given = self.value("go_on", number, how, value)
            if what == "done":
                return given
            try:
                how, value = "send", (yield given)
            except Exception as error:
                how, value = "throw", error

    def gives(self, arguments: tuple[Any, ...], wanted: Any) -> bool:
        """Return whether a function has this result."""
        try:
            return bool(self.call(arguments) == wanted)
        except HandlerError:
            return False

    def says(self, calls: Sequence[tuple[tuple[Any, ...], bool]]) -> bool:
        """Return whether a function has these results. Each call has its arguments and the right result."""
        for first in range(0, len(calls), BATCH):
            asked, right = zip(*calls[first : first + BATCH], strict=True)
            try:
                said = self.value("calls", asked)
            except HandlerError:
                return False
            if said != list(right) or not all(type(one) is bool for one in said):
                return False
        self.repeats.append(lambda other: other.says(calls[: 2 * BATCH]))
        return True
