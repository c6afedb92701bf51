"""Follow a run of the student's elector for the workbench, and draw its pods on lanes.

A request takes milliseconds, and a pause takes seconds. So each event gets the same room, and ticks show the time.
"""

import ast
import bisect
import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from raft_lab.course.lessons.kubernetes.challenge.own_elector import Period
from raft_lab.course.lessons.kubernetes.checks.blame import Blame
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Lane
from raft_lab.course.pictures.programs.causes import conditions_of, is_a_decision, why_it_ran
from raft_lab.course.pictures.programs.run import Lanes, ProgramRun, ProgramStep, step_with
from raft_lab.course.pictures.programs.turns import Followed, Turn
from raft_lab.guard.tracing.source import own_parts
from raft_lab.guard.tracing.trace import Visit
from raft_lab.kv import Pause
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.responses import PutResponse, RangeResponse, TxnResponse
from raft_lab.sim.why.cause import Cause

_IN_VIEW = 13  # events
_MAX_EVENTS = 400  # the latest ones
_MAX_PODS = 4


class _Event(NamedTuple):
    """A pod's turn, a fault that hits it, or the arrival of its request, after which the Lease names `words`."""

    kind: Literal["turn", "fault", "arrival"]
    pod: str
    time_s: float
    words: str
    outcome: object = None
    turn: Turn = Turn()
    frozen_s: float = 0


class Turns:
    """The events of a run, in order.

    Attributes:
        time_s: returns the run's time.
        holder: returns the name in the Lease, for a run that does not call `arrive` itself; otherwise None.
        blame: what has ended the run, or None.
    """

    def __init__(self) -> None:
        self.time_s: Callable[[], float] = float
        self.holder: Callable[[], str] | None = None
        self.blame: Blame | None = None
        self._events: list[_Event] = []
        self._turns: dict[str, Turn] = {}

    def following(self, elector: Callable[[Any], Program]) -> Callable[[Any], Program]:
        """Return an elector that behaves the same, and notes each of its turns."""

        def followed(pod: Any) -> Program:
            program, outcome, yielded = Followed(elector, pod), None, None
            while True:
                if self.holder and outcome is not None:
                    self.arrive(pod.name, self.holder())
                news = _news_of(yielded, outcome)
                try:
                    yielded = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
                except StopIteration:
                    return
                finally:
                    self._turns[pod.name] = program.turn
                    self._events.append(
                        _Event("turn", pod.name, self.time_s(), f"{pod.name} {news}", outcome, program.turn)
                    )
                try:
                    outcome = yield yielded
                except Exception as error:
                    outcome = error

        return followed

    def arrive(self, pod: str, holder: str) -> None:
        """Note that etcd has carried out a pod's request, and whom the Lease names now."""
        self._events.append(_Event("arrival", pod, self.time_s(), holder))

    def disturb(self, pod: str, sentence: str, frozen_s: float = 0) -> None:
        """Note a fault, and for how long it freezes the pod."""
        self._events.append(_Event("fault", pod, self.time_s(), sentence, None, self._turns.get(pod, Turn()), frozen_s))

    def run(self, work: Mapping[str, Sequence[Period]], harm: str = "") -> ProgramRun:
        """Return the run so far. Without `harm`, it opens when the first pod starts to work."""
        pods = list(dict.fromkeys(event.pod for event in self._events))[-_MAX_PODS:]
        events = [event for event in self._events if event.pod in pods][-_MAX_EVENTS:]
        times = [event.time_s for event in events]
        end = len(events) + 2
        hues = {pod: f"pod-{number % 3}" for number, pod in enumerate(pods)}
        parts: list[Part] = [*_holders(events, hues, end), *_messages(events)]
        starts = []
        for pod, period in [(name, period) for name in pods for period in work.get(name, ())]:
            first = bisect.bisect_left(times, period.begin_s)
            starts.append(next((at for at in range(first, len(events)) if events[at][:2] == ("turn", pod)), first))
            until = end if period.end_s > times[-1] else bisect.bisect_left(times, period.end_s)
            parts.append(Bar(pod, starts[-1], until, "solid", "works", hue=hues[pod], has_crown=True))
        parts += _freezes(events, end)
        steps = [
            ProgramStep(event.pod, at, f"At {event.time_s:.1f} s: {event.words}", event.turn)
            for at, event in enumerate(events)
            if event.kind != "arrival"
        ]
        if harm:
            faults = [event for event in events if event.kind == "fault"]
            caption = f"It goes wrong here. Earlier, at {faults[0].time_s:.1f} s: {faults[0].words}" if faults else harm
            steps.append(ProgramStep(events[-1].pod, len(events) - 0.7, caption, self._turns[events[-1].pod]))
        first_work = (number for number, step in enumerate(steps) if step.at >= min(starts, default=0))
        lanes = [Lane(name, hue=hues.get(name, "none"), height=30, gap=44) for name in (pods[0], "etcd", *pods[1:])]
        picture = Lanes(lanes, Axis(-1, end, _ticks(times)), parts, _IN_VIEW)
        cause = _cause_of(self.blame, events, steps) if self.blame else None
        return ProgramRun(
            "Your elector", steps, picture, start=len(steps) - 1 if harm else next(first_work), cause=cause
        )


def _ticks(times: Sequence[float]) -> list[tuple[float, str]]:
    """Return a tick wherever the time has another label, but at most for every third event."""
    ticks: list[tuple[float, str]] = []
    for at, time_s in enumerate(times):
        label = f"{time_s:.1f} s"
        if not ticks or (label != ticks[-1][1] and at >= ticks[-1][0] + 3):
            ticks.append((at, label))
    return ticks


def _freezes(events: Sequence[_Event], end: float) -> Iterator[Bar]:
    for at, event in enumerate(events):
        if event.frozen_s:
            later = (
                place for place, other in enumerate(events) if other.time_s >= event.time_s + event.frozen_s - 0.05
            )
            yield Bar(event.pod, at, next(later, end), "dark", "frozen", note=f"{event.frozen_s:g} s")


def _cause_of(blame: Blame, events: Sequence[_Event], steps: Sequence[ProgramStep]) -> Cause | None:
    """Return the lines behind a request, a deadline, or the last decision of a pod that only waits."""
    turns = [event.turn for event in reversed(events) if event[:2] == ("turn", blame.pod)]
    if blame.deed == "request":
        turn = next((each for each in turns if each.waiting and str(blame.request).startswith(each.request)), None)
        if turn is None:
            return None
        line, words = turn.waiting[0], f"{blame.pod} yields `{turn.request}`"
        # If the Lease has changed since the pod decided, the request's own condition should have stopped it.
        is_up_to_date = _read_at_s(blame.pod, next(iter(conditions_of(line)), line), events) >= blame.renewed_at_s
        return why_it_ran(steps, step_with(steps, turn), line, words, begins_with_the_condition=is_up_to_date)
    is_wanted = _sets_the_deadline if blame.deed == "deadline" else is_a_decision
    ended = ((turn, visit) for turn in reversed(turns) for visit in turn.visits if visit not in turn.waiting)
    found = max((pair for pair in ended if is_wanted(pair[1])), key=lambda pair: pair[1].index, default=None)
    if found is None:
        return None
    turn, line = found
    deed = "sets its deadline" if blame.deed == "deadline" else "tests a condition for the last time in this run"
    return why_it_ran(steps, step_with(steps, turn), line, f"{blame.pod} {deed}")


def _sets_the_deadline(visit: Visit) -> bool:
    parts = own_parts(visit.node) if visit.node else ()
    return any(isinstance(part, ast.Attribute) and part.attr == "work_until" for part in parts)


def _read_at_s(pod: str, line: Visit, events: Sequence[_Event]) -> float:
    """Return when etcd last carried out a request of this pod before a line ran."""
    earlier = itertools.takewhile(lambda event: line not in event.turn.visits, events)
    return max((event.time_s for event in earlier if event[:2] == ("arrival", pod)), default=0)


def _news_of(yielded: object, outcome: object) -> str:
    """Say why a pod goes on, as the rest of a sentence that begins with its name."""
    match outcome:
        case RangeResponse(kvs=[lease]):
            return f"reads “{lease.value.decode(errors='replace')}”, with the mod_revision {lease.mod_revision}."
        case TxnResponse(succeeded=False):
            return "hears that its condition has failed."
        case TxnResponse() | PutResponse():
            return "hears that its write has succeeded."
        case Exception():
            return f"gets the error {type(outcome).__name__}."
    if yielded is None:
        return "starts."
    return "ends its pause." if isinstance(yielded, Pause) else "goes on."


def _holders(events: Sequence[_Event], hues: Mapping[str, str], end: float) -> Iterator[Bar]:
    arrivals = [(-1, ""), *((at, event.words) for at, event in enumerate(events) if event.kind == "arrival")]
    changes = [next(same) for _, same in itertools.groupby(arrivals, key=lambda arrival: arrival[1])]
    for (begin, name), (until, _) in itertools.pairwise([*changes, (end, "")]):
        yield Bar("etcd", begin, until, "solid" if name else "off", name or "nobody", hue=hues.get(name, "none"))


def _messages(events: Sequence[_Event]) -> Iterator[Part]:
    """Yield an arrow for each request that has arrived and for its answer, and a mark for each fault and error."""
    sent: dict[str, tuple[int, str]] = {}
    arrived: dict[str, int] = {}
    for at, (kind, pod, _, _, outcome, turn, frozen_s) in enumerate(events):
        if kind == "arrival":
            arrived[pod] = at
            if pod in sent:
                yield Message(pod, "etcd", sent[pod][0], at, sent[pod][1])
        elif kind == "fault":
            if not frozen_s:
                yield Mark(pod, at, "fault", look="harmful", anchor="middle")
        else:
            sent[pod] = (at, turn.request.partition(" ")[0])
            if isinstance(outcome, Exception):
                yield Mark(pod, at, type(outcome).__name__, anchor="middle")
            elif outcome is not None and pod in arrived:
                has_failed = isinstance(outcome, TxnResponse) and not outcome.succeeded
                yield Message("etcd", pod, arrived.pop(pod), at, look="faint", fate="refused" if has_failed else "")
