"""Trace a step of a run. A step is a pure function, so it can be repeated at any later time."""

import contextlib
import random
import re
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import batched, chain
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import HandlerError
from raft_lab.guard.reading import attribute_of
from raft_lab.guard.student_code import Binding, is_written_by_student, package_of, student_code
from raft_lab.guard.tracing.trace import Trace
from raft_lab.guard.tracing.tracer import traced
from raft_lab.raft import Server
from raft_lab.sim.actions import Action, Deliver
from raft_lab.sim.same_outcome import is_same_outcome, outcome_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

NO_CODE = "No server’s code runs in this step."
_NOT_PYTHON = "These servers do not run here, so the lab cannot show their code."
_USES_UP = "The lab cannot show this step’s code: to repeat the step would use up your iterator `{name}`."
_DIFFERS = (
    "The lab cannot show this step’s code, because the code now does something else in the same situation. "
    "Has it been edited, or does it use chance, the time or a global variable?"
)
_IS_IMPURE = "This code uses chance or changes a global variable, so some values may differ from those of the run."
_MAX_VALUES = 5000  # outside the server, whose changes are undone
_MAX_KEPT = 400  # traces
_traces: "WeakKeyDictionary[Step, Trace]" = WeakKeyDictionary()
_kept: "WeakKeyDictionary[Step, Trace]" = WeakKeyDictionary()


def keep_trace(step: "Step") -> None:
    """Trace a step now, and keep that for as long as the step exists. After an edit, it could not be traced again."""
    _kept[step] = trace_of(step)


def trace_of(step: "Step") -> Trace:
    """Return the lines that ran in a step. If they cannot be known, the trace says why."""
    if step.parent is None or step.action is None or not step.action.actor:
        return Trace(obstacle=NO_CODE)
    if step in _kept:
        return _kept[step]
    if step not in _traces:
        if len(_traces) >= _MAX_KEPT:
            del _traces[next(iter(_traces))]
        now = step.schedule.timing.local(step.action.actor, step.schedule.now_us)
        trace, again = trace_of_action(step.parent.world, step.action, now)
        has_run = again is not None or trace.visits
        _traces[step] = Trace(obstacle=_DIFFERS) if has_run and not _is_same(step, step.action, again) else trace
    return _traces[step]


def trace_of_action(world: World, action: Action, now: int = 0) -> tuple[Trace, Transition | None]:
    """Return the lines that an action would run, and its effect. If a handler fails, it has no effect."""
    server: Any = world.behaviour
    is_a_class = isinstance(server, type) and issubclass(server, Server)
    if not is_a_class or ServerTraits(server).program:
        return Trace(obstacle=_NOT_PYTHON), None
    bindings = () if is_all_ours(server) else student_code(server).bindings
    if used_up := [name for _, name, value in bindings if isinstance(value, Iterator) and not hasattr(value, "write")]:
        return Trace(obstacle=_USES_UP.format(name=used_up[0])), None
    effects: list[Transition] = []
    message = type(action.message).__name__ if isinstance(action, Deliver) else ""
    errors: list[str] = []

    def perform() -> None:
        try:
            effects.append(action.perform(world, now))
        except HandlerError as error:
            errors.append(str(error))

    with _without_side_effects(server, bindings) as undone:
        trace = traced(perform, message=message)
    if errors:
        _note_the_error(trace, errors[0])
    if not trace.obstacle and (undone or not trace.calls):
        trace.obstacle = _IS_IMPURE if trace.calls else NO_CODE
    return trace, next(iter(effects), None)


def _note_the_error(trace: Trace, error: str) -> None:
    """The lab finds some mistakes only after the line that made them. Its error then names that line."""
    place = re.search(r"line (\d+) of (\w+)", error)
    named = [each for each in trace.visits if place and (str(each.number), each.call.function.name) == place.groups()]
    if field := re.search(r" set (self\.\w+)\b", error):  # this error names a field, and no line
        named = named or [each for each in trace.visits if each.text.lstrip().startswith(field[1])]
        error = error if ": " in error else f": {error}"
    if named and not any(visit.error for visit in named):
        for visit in trace.visits:
            visit.error = ""
        named[-1].error = f"HandlerError: {error.partition(': ')[2].partition(' (line ')[0]}"


def _is_same(step: "Step", action: Action, again: Transition | None) -> bool:
    usual = outcome_of(action, step.transition)
    return again is not None and is_same_outcome(usual, outcome_of(action, again), step.world.behaviour)


@contextlib.contextmanager
def _without_side_effects(server: type, bindings: Sequence[Binding]) -> Iterator[list[Callable[[], object]]]:
    """Afterwards, undo what a student's code has done to chance and to all that it can name, and list these repairs."""
    repairs: list[Callable[[], object]] = []
    found: dict[int, tuple[Any, list[Any]]] = {}
    values = [*server.__mro__, *(each.value for each in bindings)] if bindings else []
    dice = {each: each.getstate() for each in (random, *values) if each is random or type(each) is random.Random}  # noqa: S311
    for value in values:  # it grows by what these contain
        if id(value) not in found and (content := _content_of(value, server)) is not None:
            found[id(value)] = value, content
            values += content[: max(0, _MAX_VALUES - len(values))]
    try:
        yield repairs
    finally:
        repairs += (partial(each.setstate, state) for each, state in dice.items() if each.getstate() != state)
        for names, name, value in bindings:
            if type(names) is dict and names.get(name) is not value:
                repairs.append(partial(names.__setitem__, name, value))
        for value, content in found.values():
            if [*map(id, _content_of(value, server) or ())] != [*map(id, content)]:
                repairs.append(partial(_put_back, value, content))
        for repair in repairs:
            repair()


def _content_of(value: Any, server: type) -> list[Any] | None:
    """Return the objects in a value, or None if it is of no interest. Names and their values take turns."""
    kind = type(value)
    if issubclass(kind, dict) or kind in (list, tuple, set, deque):
        return [*chain.from_iterable(dict.items(value))] if issubclass(kind, dict) else list(value)
    if not is_written_by_student(value, package_of(server)):
        return None
    if issubclass(kind, type):
        return [each for pair in vars(value).items() if not pair[0].startswith("__") for each in pair]
    return [attribute_of(value, "__dict__")]


def _put_back(value: Any, content: list[Any]) -> None:
    if isinstance(value, type):
        for name, member in batched(content, 2, strict=True):
            if vars(value).get(name) is not member:
                setattr(value, name, member)
    elif isinstance(value, list | set | dict | deque):
        value.clear()
        refill: Any = value.extend if isinstance(value, list | deque) else value.update
        refill(dict(batched(content, 2, strict=True)) if isinstance(value, dict) else content)
