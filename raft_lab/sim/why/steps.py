"""Give each step of a run its trace.

A step of a user's class is recorded while a cluster takes it, so looking at it runs nothing. A step of our own classes
is a pure function, so it is repeated when somebody looks. So is a user's step that has no recording, as in a loaded
file, but only if that changes none of the user's data. A repetition is shown only if it has the step's outcome.
"""

import re
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple
from weakref import WeakKeyDictionary

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import HandlerError
from raft_lab.guard.checks_at_work import is_checking
from raft_lab.guard.printing import printing_to
from raft_lab.guard.side_effects import changes_only_its_server
from raft_lab.guard.student_code import student_code
from raft_lab.guard.tracing.building import trace_from
from raft_lab.guard.tracing.recording import PrintsOf, Recorder, Recording, record
from raft_lab.guard.tracing.trace import Trace
from raft_lab.raft import Server
from raft_lab.sim.actions import Action, Deliver
from raft_lab.sim.same_outcome import is_same_outcome, outcome_of
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

if TYPE_CHECKING:
    from raft_lab.sim.tape import Step

NO_CODE = "No server’s code runs in this step."
REPEATED = "This step was not recorded, so the lab has repeated it. The outcome is the same, but the values are new."
_NOT_PYTHON = "These servers do not run here, so the lab cannot show their code."
_NOT_REPEATED = (
    "This step was not recorded. The lab does not repeat it, because your code may change something outside its "
    "server, such as a global variable or a file."
)
_DIFFERS = (
    "This step was not recorded, and the code now does something else in the same situation. "
    "Has it been edited, or does it use the time or a global variable?"
)
_MAX_KEPT = 400  # traces


class _Failure(NamedTuple):
    """An action whose handler has failed. It led to no step that could keep its recording."""

    world: World
    action: Action
    recording: Recording
    error: str


_recordings: "WeakKeyDictionary[Step, Recording]" = WeakKeyDictionary()
_failures: deque[_Failure] = deque(maxlen=4)
_traces: "WeakKeyDictionary[Step, Trace]" = WeakKeyDictionary()


# While a step is taken


def recorded(world: World, action: Action, now: int, to_step: "Callable[[Transition], Step]") -> "Step":
    """Do an action of a user's class, and make a step of its effect. Keep the lines that ran while that step exists.

    Args:
        world: the world before the action.
        action: an action with an `actor`.
        now: the time on that server's clock, in microseconds.
        to_step: makes the step. What it calls, such as an invariant, is not recorded.
    """
    server: Any = world.behaviour
    if not _runs_here(server) or student_code(server).opens_a_debugger:  # its user should step through plain code
        return to_step(action.perform(world, now))
    recorder = Recorder()
    try:
        with record(server, recorder, with_ours=True):
            done = action.perform(world, now)
    except HandlerError as error:
        _failures.appendleft(_Failure(world, action, recorder.recording(), str(error)))
        raise
    while _failures and (repaired := _failure_of(world, action)):
        _failures.remove(repaired)
    step = to_step(done)
    _recordings[step] = recorder.recording()
    return step


def _runs_here(server: object) -> bool:
    return isinstance(server, type) and issubclass(server, Server) and not ServerTraits(server).program


def _failure_of(world: World, action: Action) -> _Failure | None:
    return next((each for each in tuple(_failures) if each.world is world and each.action == action), None)


# When somebody looks


def recording_of(step: "Step") -> Recording | None:
    """Return what was recorded while a step was taken, or None."""
    return _recordings.get(step)


def trace_of(step: "Step") -> Trace:
    """Return the lines that ran in a step. If they cannot be known, the trace says why."""
    if step.parent is None or step.action is None or not step.action.actor:
        return Trace(obstacle=NO_CODE)
    if (trace := _traces.get(step)) is None:
        recording = _recordings.get(step)
        trace = _repeated(step, step.parent.world, step.action) if recording is None else _built(recording, step.action)
        if trace.obstacle not in (_NOT_REPEATED, _DIFFERS):  # the user may yet remove the cause
            if len(_traces) >= _MAX_KEPT:
                del _traces[next(iter(_traces))]
            _traces[step] = trace
    return trace


def trace_of_action(world: World, action: Action, now: int = 0) -> tuple[Trace, Transition | None]:
    """Return the lines that an action would run, and its effect. If a handler fails, it has no effect.

    If a cluster has just failed at this action, these are the lines of that attempt. Otherwise, the action is tried,
    but only if that changes none of the user's data.
    """
    if failure := _failure_of(world, action):
        return _built(failure.recording, action, failure.error), None
    server: Any = world.behaviour
    if not _runs_here(server):
        return Trace(obstacle=_NOT_PYTHON), None
    if not (is_checking() or changes_only_its_server(server)):
        return Trace(obstacle=_NOT_REPEATED), None
    recorder, done, failed = Recorder(), None, ""
    with record(server, recorder, with_ours=True), printing_to(PrintsOf(recorder)), suppress(Exception, SystemExit):
        try:
            done = action.perform(world, now)
        except HandlerError as error:
            failed = str(error)
    trace = _built(recorder.recording(), action, failed)
    trace.is_repeated = True
    return trace, done


def _repeated(step: "Step", world: World, action: Action) -> Trace:
    trace, again = trace_of_action(world, action, step.schedule.timing.local(action.actor, step.schedule.now_us))
    if again is None and not trace.visits:
        return trace
    usual = outcome_of(action, step.transition)
    if again is None or not is_same_outcome(usual, outcome_of(action, again), step.world.behaviour):
        return Trace(obstacle=_DIFFERS)
    server: Any = world.behaviour
    if trace.calls and not is_all_ours(server):
        trace.obstacle = f"{REPEATED} {trace.obstacle}".strip()
    return trace


def _built(recording: Recording, action: Action, error: str = "") -> Trace:
    trace = trace_from(recording, type(action.message).__name__ if isinstance(action, Deliver) else "")
    if error:
        _note_the_error(trace, error)
    if not (trace.calls or trace.obstacle):
        trace.obstacle = NO_CODE
    return trace


def _note_the_error(trace: Trace, error: str) -> None:
    """The lab finds some mistakes only after the line that made them. Its error then names that line."""
    place = re.search(r"line (\d+) of (\w+)", error)
    named = [each for each in trace.visits if place and (str(each.number), each.call.function.name) == place.groups()]
    cause = error.partition(": ")[2].partition(" (line ")[0]
    if not named and (field := re.search(r"\w+ set (self\.\w+)\b.*?(?=\. |$)", error)):  # it names no line
        named, cause = [each for each in trace.visits if each.text.lstrip().startswith(field[1])], field[0]
    if named and not any(visit.error for visit in named):
        for visit in trace.visits:
            visit.error = ""
        named[-1].error = f"HandlerError: {cause}"
