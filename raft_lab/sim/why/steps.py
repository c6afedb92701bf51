"""Trace a step of a run. A step is a pure function, so it can be repeated at any later time."""

import contextlib
import random
from collections import deque
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any
from weakref import WeakKeyDictionary

from raft_lab.base.authorship import is_all_ours
from raft_lab.guard.student_code import student_code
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
    with _without_side_effects(bindings):
        trace = traced(lambda: effects.append(action.perform(world, now)), message=message)
    if not (trace.calls or trace.obstacle):
        trace.obstacle = NO_CODE
    return trace, next(iter(effects), None)


def _is_same(step: "Step", action: Action, again: Transition | None) -> bool:
    if again is None:
        return False
    return is_same_outcome(outcome_of(action, step.transition), outcome_of(action, again), step.world.behaviour)


@contextlib.contextmanager
def _without_side_effects(bindings: Any) -> Iterator[None]:
    """Afterwards, undo what a student's code has done to chance, and to the global variables that it names."""
    with contextlib.ExitStack() as undoing:
        undoing.callback(random.setstate, random.getstate())
        for namespace, name, value in bindings:
            if type(namespace) is dict and name in namespace:
                undoing.callback(namespace.__setitem__, name, value)
            if isinstance(value, random.Random):  # noqa: S311  it only restores one
                undoing.callback(value.setstate, value.getstate())
            elif isinstance(value, list | set | dict | deque):
                undoing.callback(_put_back, value, value.copy())
        yield


def _put_back(collection: Any, content: Any) -> None:
    if len(collection) != len(content) or collection != content:
        collection.clear()
        (collection.extend if isinstance(collection, list | deque) else collection.update)(content)
