"""Record a function. A generator has a turn between any two `yield`s, and a plain function one for each round."""

import ast
from collections.abc import Callable, Generator, Sequence
from functools import partial
from typing import Any, NamedTuple

from raft_lab.guard.printing import silence
from raft_lab.guard.tracing.building import TraceBuilder, trace_from
from raft_lab.guard.tracing.recording import Recorder, record
from raft_lab.guard.tracing.source import own_parts
from raft_lab.guard.tracing.trace import Trace, Visit
from raft_lab.guard.work_limit import limited

_MAX_CHARS = 160  # of a request


class Turn(NamedTuple):
    """What a function has done when it yields, ends, or has finished a round of its loop.

    Attributes:
        request: what it has yielded, in words; or ''.
        visits: the lines that have run since the latest round of its loop began.
        waiting: the line with the `yield` at which it waits, and then the lines that have called that one.
        moment: values with a later moment were read after this turn, when those lines went on.
        trace: all lines of the function, also those of later turns; or None if it was not recorded.
    """

    request: str = ""
    visits: tuple[Visit, ...] = ()
    waiting: tuple[Visit, ...] = ()
    moment: int = 0
    trace: Trace | None = None


class Followed(Generator[Any, Any, Any]):
    """The program that a function creates, with its lines recorded. Its attribute `turn` is its latest `Turn`.

    It behaves the same, but is much slower, so use it only for the run that is shown.
    """

    def __init__(self, function: Callable[..., Generator[Any, Any, Any]], *arguments: Any) -> None:
        self._function = function
        self._builder = TraceBuilder()
        with record(function):
            self._program = function(*arguments)
        self.turn = Turn()

    def send(self, value: Any) -> Any:
        """Resume the program with a response, and return what it yields."""
        return self._take_turn(partial(self._program.send, value))

    def throw(self, *error: Any) -> Any:
        """Raise an error where the program waits, and return what it yields."""
        return self._take_turn(partial(self._program.throw, *error))

    def _take_turn(self, resume: Callable[[], Any]) -> Any:
        recorder, request = Recorder(), ""
        try:
            with silence(), record(self._function, recorder):
                yielded = resume()
            request = str(yielded)[:_MAX_CHARS] or repr(yielded)
            return yielded
        finally:
            self.turn = self._turn_with(self._builder.add(recorder.recording()), request)

    def _turn_with(self, new: list[Visit], request: str) -> Turn:
        earlier = self.turn
        if earlier.waiting and new and _begins_a_round(new[0]):  # the line that waited has ended its round
            visits = (earlier.waiting[0], *new)
        else:
            visits = _latest_round(earlier.visits, new)
        yields = (visit for visit in reversed(visits) if _has_a_yield(visit))
        line = next(yields, None) if request else None
        waiting = (line, *line.call.callers()) if line else ()
        moments = (each.moment for visit in visits for values in visit.seen.values() for each in values)
        return Turn(request, visits, waiting, max(moments, default=earlier.moment), self._builder.trace)


def turns_of_a_call(function: Callable[..., object], *arguments: Any) -> tuple[object, list[Turn]]:
    """Call a plain function. Return its result, and a turn for each round of its own `for` loops, or else one."""
    with silence(), record(function) as recorder:
        result = limited(function, "your function", function, *arguments)
    trace = trace_from(recorder.recording())
    rounds: list[list[Visit]] = [[]]
    for visit in trace.visits:
        is_a_round = isinstance(visit.node, ast.For) and visit.call.caller is None
        if is_a_round and any(each.node is visit.node for each in rounds[-1]):
            rounds.append([])
        rounds[-1].append(visit)
    return result, [Turn(visits=tuple(visits), trace=trace) for visits in rounds]


def _latest_round(earlier: Sequence[Visit], new: list[Visit]) -> tuple[Visit, ...]:
    """Return a turn's lines, after those of earlier turns in the same round."""
    rounds = [place for place, visit in enumerate(earlier) if _begins_a_round(visit)]
    is_new_round = any(_begins_a_round(visit) and visit.node is earlier[at].node for visit in new for at in rounds)
    if is_new_round:
        return (*earlier[-1:], *new)
    return (*earlier[max(rounds, default=0) :], *new)


def _begins_a_round(visit: Visit) -> bool:
    """Return whether a line is the head of a loop that waits for something."""
    return isinstance(visit.node, ast.While | ast.For) and any(map(_is_a_yield, ast.walk(visit.node)))


def _has_a_yield(visit: Visit) -> bool:
    return visit.node is not None and any(map(_is_a_yield, own_parts(visit.node)))


def _is_a_yield(node: ast.AST) -> bool:
    return isinstance(node, ast.Yield | ast.YieldFrom)
